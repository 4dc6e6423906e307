// This file plays one connection for a client that has no retries, and sends MULTI and WATCH as
// plain commands.

package link

import (
	"context"
	"strconv"
	"time"

	"scrutineer/sched"
)

// A Connection stays broken after its first failure.
type Connection struct {
	Target Target
	Broken error

	unsent, queued []Command
	isQueueing     bool
	replies        []string
	session        *Session
}

// Send buffers a command that the client has written in RESP.
func (c *Connection) Send(written string) { c.unsent = append(c.unsent, Parse(written)) }

// Flush runs the buffered commands, and returns how many replies are unread.
func (c *Connection) Flush(ctx context.Context, timeout time.Duration) int {
	for ; len(c.unsent) > 0 && c.Broken == nil; c.unsent = c.unsent[1:] {
		reply, err := c.run(&Exchange{Context: ctx, Pool: Begin(), Heeds: HeedsAll, Timeout: timeout,
			Target: c.Target}, c.unsent[0])
		if err != nil {
			c.Close(err)
		} else {
			c.replies = append(c.replies, reply)
		}
	}
	return len(c.replies)
}

// Receive returns the oldest unread reply in RESP.
func (c *Connection) Receive() (reply string, err error) {
	if len(c.replies) == 0 {
		if c.Broken == nil {
			sched.Refuse("Receive waits, but the store never sends by itself; " + Replace)
		}
		return "", c.Broken
	}
	reply, c.replies = c.replies[0], c.replies[1:]
	return reply, nil
}

// Close lets each later call fail with this error.
func (c *Connection) Close(err error) {
	if c.endTransaction(); c.Broken == nil {
		c.Broken = err
	}
}

func (c *Connection) endTransaction() {
	if c.session != nil {
		own().slots &^= 1 << c.session.slot
	}
	c.session, c.queued, c.isQueueing = nil, nil, false
}

func (c *Connection) run(e *Exchange, command Command) (string, error) {
	switch name := command.Name; {
	case c.isQueueing && name == "EXEC":
		return c.commit(e)
	case c.isQueueing && name != "DISCARD":
		c.queued = append(c.queued, command)
		return "+QUEUED\r\n", nil
	case c.isQueueing, name == "UNWATCH":
		c.endTransaction()
	case name == "MULTI":
		c.isQueueing = true
	case name == "SELECT" && len(command.Args) == 1:
		c.Target.Database, _ = strconv.Atoi(command.Args[0]) // Any other word means the first.
	case name != "AUTH":
		if name == "WATCH" && c.session == nil {
			c.session = &Session{}
		}
		e.Session = c.session
		return e.Run([]Command{command}, false)
	}
	return "+OK\r\n", nil
}

func (c *Connection) commit(e *Exchange) (string, error) {
	defer c.endTransaction()
	e.Session = c.session
	replies, err := e.Run(c.queued, true)
	if err == Aborted {
		return "-" + err.Error() + "\r\n", nil
	}
	return replies, err
}
