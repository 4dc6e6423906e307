package lazy

import (
	"sync"

	"example.com/library/names"
)

var (
	once sync.Once
	id   string
)

func ID() string {
	once.Do(func() { id = names.Random() })
	return id
}
