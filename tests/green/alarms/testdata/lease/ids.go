package lease

import (
	"os"
	"sync"

	"example.com/library/dice"
	"example.com/library/early"
	"example.com/library/global"
	"example.com/library/lazy"
	"example.com/library/names"
	"example.com/library/single"
	"github.com/google/uuid"
)

var (
	identity = uuid.Must(uuid.NewRandom())
	derived  = names.Prefixed(identity.String())
	plain    = names.Random()
	rolled   = dice.Random()
	host, _  = os.Hostname()
	ofHost   = names.Prefixed(host)

	once           sync.Once
	ofOnce, ofInit string

	seeded = dice.Name(1)
	parsed = uuid.MustParse("00000000-0000-4000-8000-000000000001")
)

func init() { ofInit = names.Random() }

var ids = map[string]func() string{
	"must":    func() string { return identity.String() },
	"derived": func() string { return derived },
	"plain":   func() string { return plain },
	"rolled":  func() string { return rolled },
	"host":    func() string { return ofHost },
	"init":    func() string { return ofInit },
	"once": func() string {
		once.Do(func() { ofOnce = names.Random() })
		return ofOnce
	},
	"their_global": func() string { return global.ID },
	"their_init":   early.ID,
	"their_once":   lazy.ID,
	"their_object": single.This.ID,

	// These are the same in each process.
	"seeded": func() string { return seeded },
	"parsed": func() string { return parsed.String() },
}
