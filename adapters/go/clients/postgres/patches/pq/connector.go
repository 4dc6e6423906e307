//go:build scrutineer

// This patch lets a Connector open the connections of pq.go.

package pq

import (
	"context"
	"database/sql/driver"

	"scrutineer/state"
)

func init() { state.KeepOnly[Connector]("simName") }

func NewConnector(name string) (*Connector, error) { return &Connector{simName: name}, nil }

func (c *Connector) Connect(context.Context) (driver.Conn, error) { return Open(c.simName) }
