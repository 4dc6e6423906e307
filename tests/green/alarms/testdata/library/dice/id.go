package dice

import (
	"fmt"
	"math/rand"
	"time"
)

func Name(seed int64) string { return fmt.Sprint(rand.New(rand.NewSource(seed)).Int63()) }

func Random() string { return Name(time.Now().UnixNano()) }
