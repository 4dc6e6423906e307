// Plays the rounds against the server at the address in its argument.
package main

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"regexp"
	"time"

	"github.com/redis/go-redis/v9"

	"example.com/elector/probe"
)

// A word in a command says what happens to its reply, or to the server.
var (
	faults  = regexp.MustCompile(`(lost|once|mute|slow)_\w+`)
	roles   = regexp.MustCompile(`become_(replica|primary)`)
	hasLost = map[string]bool{}
)

// A server that follows itself is a replica that keeps its data.
func become(role string) {
	host, port, _ := net.SplitHostPort(os.Args[1])
	if role == "primary" {
		host, port = "no", "one"
	}
	client := redis.NewClient(&redis.Options{Addr: os.Args[1]})
	defer client.Close()
	if err := client.Do(context.Background(), "replicaof", host, port).Err(); err != nil {
		panic(err)
	}
}

type faulty struct {
	net.Conn
	word, fault string
	broken      error // go-redis may read again
}

func (c *faulty) Write(bytes []byte) (int, error) {
	if c.word, c.fault = string(faults.Find(bytes)), ""; c.word != "" {
		c.fault = c.word[:4]
	}
	if role := roles.FindSubmatch(bytes); role != nil {
		become(string(role[1]))
	}
	return c.Conn.Write(bytes)
}

func (c *faulty) Read(bytes []byte) (int, error) {
	if c.broken != nil {
		return 0, c.broken
	} else if c.fault == "slow" {
		c.fault = ""
		time.Sleep(2 * time.Second)
	}
	count, err := c.Conn.Read(bytes)
	if c.fault == "mute" {
		c.broken = os.ErrDeadlineExceeded
	} else if c.fault == "lost" || c.fault == "once" && !hasLost[c.word] {
		hasLost[c.word], c.broken = true, io.EOF
	} else {
		return count, err
	}
	return 0, c.broken
}

func main() {
	options := redis.Options{Addr: os.Args[1], ReadTimeout: 20 * time.Second, MinRetryBackoff: -1,
		Dialer: func(_ context.Context, network, address string) (net.Conn, error) {
			c, err := net.Dial(network, address)
			return &faulty{Conn: c}, err
		}}
	for _, steps := range probe.Rounds() {
		fmt.Println(probe.Play(options, steps))
	}
}
