// The numbers of math/rand stay in their ranges, and a fixed seed gives its real numbers as ids.
package main

import (
	"fmt"
	"math/rand"
	"sort"
	"time"
)

func main() {
	rand.Seed(time.Now().UnixNano())
	ok := true
	for i := 0; i < 20; i++ {
		n, wide, f := rand.Intn(5), rand.Int63n(1<<40), rand.Float64()
		ok = ok && n >= 0 && n < 5 && wide >= 0 && wide < 1<<40 && f >= 0 && f < 1
	}
	fmt.Println(ok, rand.Int31n(1), rand.Int() >= 0)
	order := rand.Perm(5)
	rand.Shuffle(len(order), func(i, j int) { order[i], order[j] = order[j], order[i] })
	sort.Ints(order)
	fmt.Println(order)
	var a, b *rand.Rand = rand.New(rand.NewSource(1)), rand.New(rand.NewSource(1))
	fmt.Println(a.Int63() == b.Int63(), a.Intn(3) < 3)
	letters, bytes := make([]byte, 8), make([]byte, 8)
	a.Seed(42)
	for i := range letters {
		letters[i] = "abcdefghijklmnopqrstuvwxyz"[a.Intn(26)]
	}
	_, _ = a.Read(bytes)
	fmt.Println(string(letters), bytes, a.Uint32(), a.Intn(1000000), fmt.Sprint(a.Float64()))
	defer func() { fmt.Println(recover()) }()
	rand.Intn(0)
}
