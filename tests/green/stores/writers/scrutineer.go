//go:build scrutineer

// Does what the variables n1 and n2 say. writers.py does the same in Python.
package writers

import (
	"context"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"scrutineer/sim"
)

func scrutineer() {
	store := sim.UseStore(sim.StoreOptions{Lease: "lease", Protected: "data"})
	scripts := []string{os.Getenv("n1"), os.Getenv("n2")}
	sim.Main("writers", func(h sim.Host) sim.Node {
		var saved int64
		script := scripts[h.Me]
		if h.Load(&saved); saved > 0 {
			script = fmt.Sprint(saved)
		}
		go func() {
			ctx := context.Background()
			for _, word := range strings.Fields(script) {
				switch token, _ := strconv.ParseInt(word, 10, 64); {
				case word == "take":
					saved, _ = store.Acquire(ctx, "lease", sim.Address(h.Me), time.Second)
				case word == "wait":
					time.Sleep(time.Second)
				case word == "read":
					_, _ = store.Get(ctx, "other")
				case token > 0:
					_, _ = store.SetFenced(ctx, "data", word, token)
				default:
					_ = store.Set(ctx, "data", word, 0)
				}
			}
		}()
		return sim.Node{Disk: func() any { return saved },
			View: func() sim.Object { return sim.Object{"role": false} }}
	})
}
