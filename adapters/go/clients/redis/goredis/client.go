//go:build scrutineer

// This patch replaces the connections of go-redis by package link. The commands, their parsers and
// the user's hooks still run. Our names begin with sim, so they do not collide with the library's.

package redis

import (
	"bytes"
	"context"
	"reflect"
	"strings"

	"scrutineer/clients/redis/link"
	"scrutineer/sched"
	simstate "scrutineer/state"
)

func init() {
	simstate.KeepOnly[Client]("baseClient", "hooksMixin", "hooks", "ctx")
	simstate.KeepOnly[baseClient]("opt", "connPool", "hooksMixin")
	simstate.KeepOnly[Options]("Addr", "DB", "Protocol", "MaxRetries", "MinRetryBackoff",
		"MaxRetryBackoff", "ReadTimeout", "ContextTimeoutEnabled")
	simstate.KeepOnly[Script]("hash")
}

type simPool struct {
	simPooler `state:"-"` // This nil interface only supplies the methods.
	pool      *link.Pool
	session   *link.Session
}

func simBase(given *Options) *baseClient {
	fields := reflect.ValueOf(given).Elem()
	for _, name := range strings.Fields("OnConnect Limiter ClientSideCache ClientSideCacheConfig") {
		if field := fields.FieldByName(name); field.IsValid() && !field.IsZero() {
			sched.Refuse("go-redis's option " + name + " is not supported, since the client has no " +
				"connections; let the adapter make a client without it")
		}
	}
	options := simClone(given)
	options.Addr = "127.0.0.1:6379" // The method init would resolve a host name.
	options.init()
	if options.Addr = given.Addr; given.Addr == "" {
		options.Addr = "localhost:6379"
	}
	return &baseClient{opt: options, connPool: &simPool{pool: link.Begin()}}
}

func (c *baseClient) simPool() *simPool {
	p, isOurs := c.connPool.(*simPool)
	if !isOurs {
		sched.Refuse("a single connection of go-redis is not supported; use the client itself, or " +
			link.Replace)
	}
	return p
}

func (c *baseClient) Close() error {
	p := c.simPool()
	err := p.pool.Closed
	if p.session == nil {
		p.pool.Closed = simErrClosed
	}
	return err
}

type simBatch int

const (
	simAlone simBatch = iota
	simPipeline
	simTransaction
)

func (c *baseClient) simRun(ctx context.Context, cmds []Cmder, batch simBatch) error {
	replies, err := c.simReplies(ctx, cmds, batch)
	for _, cmd := range cmds {
		if err == link.Aborted && simKeepsQueueErrors && link.IsWrite(cmd.Name()) {
			simSetErr(cmd, simParsed(link.ReadOnly))
		}
	}
	if rejection, ok := err.(link.Rejection); ok {
		err = simParsed(rejection)
	} else if err == nil && batch == simTransaction {
		if _, replies, _ = strings.Cut(replies, "\r\n"); replies == "" && len(cmds) > 0 {
			err = TxFailedErr
		}
	}
	if err != nil {
		setCmdsErr(cmds, err)
		return err
	}
	simReader.Reset(strings.NewReader(replies))
	for _, cmd := range cmds {
		simSetErr(cmd, cmd.readReply(simReader))
	}
	return cmdsFirstErr(cmds)
}

// Newer versions give a command the error with which the server has refused to queue it.
var simKeepsQueueErrors = true

func simParsed(rejection link.Rejection) error {
	simReader.Reset(strings.NewReader("-" + string(rejection) + "\r\n"))
	return new(StatusCmd).readReply(simReader)
}

func (c *baseClient) simReplies(ctx context.Context, cmds []Cmder, batch simBatch) (string, error) {
	sched.Admit()
	var commands []link.Command
	for _, cmd := range cmds {
		var written bytes.Buffer
		writer := simWriter(&written)
		if err := writeCmd(writer, cmd); err != nil {
			return "", err
		} else if old, isBuffered := any(writer).(interface{ Flush() error }); isBuffered {
			_ = old.Flush() // A Buffer never fails.
		}
		commands = append(commands, link.Parse(written.String()))
	}
	o, p := c.opt, c.simPool()
	exchange := link.Exchange{Context: ctx, Pool: p.pool, Session: p.session, Heeds: o.simHeeds(),
		Target:  link.Target{Server: o.Addr, Database: o.DB, Protocol: o.simProtocol()},
		Timeout: o.ReadTimeout, Retries: o.MaxRetries,
		MinBackoff: o.MinRetryBackoff, MaxBackoff: o.MaxRetryBackoff,
		FailsWithFirst: batch == simAlone || simPipelineFailsWithFirst}
	return exchange.Run(commands, batch == simTransaction)
}
