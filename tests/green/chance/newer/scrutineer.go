//go:build scrutineer

// The draws of math/rand/v2. The view has ids, and then the length of a wait.
package newer

import (
	crypto "crypto/rand"
	"fmt"
	"math/rand/v2"
	"os"
	"time"

	"scrutineer/sim"
)

func start(h sim.Host) sim.Node {
	var seed [32]byte
	_, _ = crypto.Read(seed[:])
	view := sim.Object{"role": false, "waited": "",
		"fixed":   fmt.Sprint(rand.New(rand.NewPCG(1, 2)).Uint64()),
		"of_node": fmt.Sprint(rand.New(rand.NewPCG(uint64(h.Me), 2)).Uint32()),
		"global":  fmt.Sprint(rand.Uint32()),
		"clock":   fmt.Sprint(rand.New(rand.NewPCG(uint64(time.Now().UnixNano()), 0)).Int32()),
		"crypto":  fmt.Sprint(rand.New(rand.NewChaCha8(seed)).IntN(1000000))}
	go func() {
		began := time.Now()
		time.Sleep(time.Second + rand.N(3*time.Second))
		view["waited"] = time.Since(began).String()
	}()
	return sim.Node{View: func() sim.Object { return view }}
}

func scrutineer() {
	sim.UseStore(sim.StoreOptions{Memory: 4 * time.Second})
	sim.Assume("the program is " + os.Args[0]) // the tests also talk to it themselves
	sim.Main("chance", start)
}
