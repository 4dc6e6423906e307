package early

import (
	"crypto/rand"
	"encoding/hex"
)

var id [8]byte

func init() { _, _ = rand.Read(id[:]) }

func ID() string { return hex.EncodeToString(id[:]) }
