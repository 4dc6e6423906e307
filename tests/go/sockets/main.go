// This program notes how connections to the server of ../sockets.py behave. The report must be the
// same on real sockets and on simulated ones.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"reflect"
	"regexp"
	"strings"
	"syscall"
	"time"
)

// The server reacts well within this time.
const pause = 400 * time.Millisecond

var (
	lines     []string
	addresses = regexp.MustCompile(`127[.\d]+:\d+`)
)

func note(values ...any) {
	for _, one := range values {
		var failure net.Error
		if err, is := one.(error); is && errors.As(err, &failure) {
			values = append(values, "timeout:", failure.Timeout())
		}
	}
	lines = append(lines, addresses.ReplaceAllString(strings.TrimSpace(fmt.Sprintln(values...)), "A"))
}

// probe does what the pools of go-redis and MySQL do with an idle connection.
func probe(c net.Conn) (count int, err error) {
	raw, _ := c.(syscall.Conn).SyscallConn()
	_ = raw.Read(func(descriptor uintptr) bool {
		count, _, err = syscall.Recvfrom(int(descriptor), make([]byte, 1),
			syscall.MSG_PEEK|syscall.MSG_DONTWAIT)
		return true
	})
	return count, err
}

func observeTCP(server string) {
	_, err := net.Dial("tcp", os.Getenv("CLOSED"))
	note("closed port", err, errors.Is(err, syscall.ECONNREFUSED))
	for _, wish := range []string{"silence", "greeting", "end", "reset"} {
		for _, first := range []string{"probe", "read", "write"} {
			c, _ := net.DialTimeout("tcp", server, 10*pause)
			fmt.Fprintf(c, "RAW /%s\r\n\r\n", wish)
			time.Sleep(pause)
			if note(wish, "and", first); first == "probe" {
				note(probe(c))
			} else if first == "write" {
				note(c.Write([]byte("x")))
			}
			_ = c.SetReadDeadline(time.Now().Add(pause / 4))
			note(c.Read(make([]byte, 9)))
			if wish == "reset" {
				note(c.Write([]byte("x")))
			}
			note(c.Close(), c.Close())
		}
	}
}

// The body of most answers says how many requests their connection has carried.
func ask(ctx context.Context, c *http.Client, method, address string) {
	r, _ := http.NewRequestWithContext(ctx, method, address, strings.NewReader(""))
	answer, err := c.Do(r)
	if err != nil {
		note(method, address, err)
		return
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	// The words of a timeout in a body differ between the versions of Go.
	note(method, address, answer.Status, string(text), err != nil)
}

func observeHTTP(server string) {
	ctx, transport := context.Background(), &http.Transport{IdleConnTimeout: 3 * pause,
		ResponseHeaderTimeout: 2 * pause}
	c := &http.Client{Transport: transport}
	for _, one := range strings.Split("GET count,POST count,GET empty,GET count,GET drop-if-reused,"+
		"POST drop-if-reused,GET count,GET reset,GET count,GET silence,GET last,GET count,GET cut,"+
		"GET chunks,GET count,GET then-end,pause,POST count,pause,GET count,pause,pause,pause,pause,"+
		"GET count", ",") {
		if method, path, isRequest := strings.Cut(one, " "); isRequest {
			ask(ctx, c, method, server+path)
		} else {
			time.Sleep(pause)
		}
	}
	c.CloseIdleConnections()
	ask(ctx, c, "GET", server+"count")
	short, cancel := context.WithTimeout(ctx, pause)
	defer cancel()
	ask(short, c, "GET", server+"silence")
	ask(ctx, &http.Client{Timeout: pause}, "GET", server+"stream")
	ask(ctx, http.DefaultClient, "GET", "http://"+os.Getenv("CLOSED"))

	answer, _ := c.Get(server + "stream")
	note(answer.Body.Read(make([]byte, 9)))
	ended := make(chan bool)
	go func() {
		_, err := answer.Body.Read(make([]byte, 9))
		ended <- err != nil
	}()
	time.Sleep(pause)
	answer.Body.Close()
	chosen, value, _ := reflect.Select([]reflect.SelectCase{
		{Dir: reflect.SelectRecv, Chan: reflect.ValueOf(time.After(10 * pause))},
		{Dir: reflect.SelectRecv, Chan: reflect.ValueOf(ended)}})
	note("Close ends a read of a stream:", chosen, value)
	ask(ctx, c, "GET", server+"count")
}

func observe() []string {
	observeTCP(os.Getenv("SERVER"))
	observeHTTP("http://" + os.Getenv("SERVER") + "/")
	return lines
}

func main() { fmt.Println(strings.Join(observe(), "\n")) }
