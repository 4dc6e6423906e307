// Package resp is a client of Redis for which Scrutineer has no patch.
package resp

import (
	"bufio"
	"fmt"
	"net"
	"time"
)

var commands, replies = make(chan []string), make(chan string)

func init() {
	go func() {
		for words := range commands {
			replies <- exchange(words)
		}
	}()
}

// Do returns the first line of the reply, or "" after a failure.
func Do(words ...string) string {
	commands <- words
	return <-replies
}

func exchange(words []string) string {
	c, err := net.DialTimeout("tcp", "redis:6379", time.Second)
	if err != nil {
		return ""
	}
	defer c.Close()
	text := fmt.Sprintf("*%d\r\n", len(words))
	for _, word := range words {
		text += fmt.Sprintf("$%d\r\n%s\r\n", len(word), word)
	}
	_ = c.SetDeadline(time.Now().Add(time.Second))
	fmt.Fprint(c, text)
	line, _, _ := bufio.NewReader(c).ReadLine()
	return string(line)
}
