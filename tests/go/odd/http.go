//go:build scrutineer

package odd

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"strings"
	"time"

	"scrutineer/sim"
)

// Each node serves /raft/7/vote, and n1 calls f once.
func (n *node) overHTTP(handler http.HandlerFunc, f func()) {
	http.Handle("/raft/7/vote", handler)
	go func() { panic(http.ListenAndServe(":7000", nil)) }()
	if n.host.Me == 0 {
		later(f)
	}
}

func vote(ctx context.Context, client *http.Client, address string) (*http.Response, error) {
	r, _ := http.NewRequestWithContext(ctx, "POST", "http://"+address+"/raft/7/vote",
		strings.NewReader(`{"Term":1,"type":"pre"}`))
	return client.Do(r)
}

func (n *node) asks(address string, handler http.HandlerFunc) {
	n.overHTTP(handler, func() {
		if r, err := vote(context.Background(), http.DefaultClient, address); err == nil {
			n.seen = fmt.Sprint(r.StatusCode)
		}
	})
}

func init() {
	silent := func(http.ResponseWriter, *http.Request) {}
	for _, flushes := range []bool{false, true} {
		flushes := flushes
		oddities[fmt.Sprint("flushes ", flushes)] = func(n *node) {
			n.View = func() sim.Object {
				return sim.Object{"seen": n.seen, "saved": textOf("a") != "none"}
			}
			n.asks("n2:7000", func(w http.ResponseWriter, _ *http.Request) {
				if fmt.Fprint(w, `{"granted":true}`); flushes {
					w.(http.Flusher).Flush()
				}
				_ = os.WriteFile("a", nil, 0o600)
			})
		}
	}
	oddities["other port"] = func(n *node) { n.asks("n2:8000", silent) }
	oddities["other path"] = func(n *node) { n.asks("n2:7000", http.NotFound) }
	oddities["handler panics"] = func(n *node) {
		n.asks("n2:7000", func(http.ResponseWriter, *http.Request) { panic("slip") })
	}
	oddities["hijacks"] = func(n *node) {
		n.asks("n1:7000", func(w http.ResponseWriter, _ *http.Request) {
			_, _, _ = w.(http.Hijacker).Hijack()
		})
	}
	oddities["sends the time"] = func(n *node) {
		n.overHTTP(func(w http.ResponseWriter, r *http.Request) {
			fmt.Fprint(w, time.Now().Format(time.RFC3339))
			n.seen = "done"
			n.expect(r.FormValue("id") == "12345678901")
		}, func() {
			for now := range time.Tick(time.Second) {
				query := fmt.Sprint("?id=12345678901&at=", now.UnixMilli())
				_, _ = http.Get("http://n2:7000/raft/7/vote" + query)
			}
		})
	}
	oddities["saves again"] = func(n *node) {
		if n.seen = textOf("a"); n.seen == "none" {
			_ = os.WriteFile("a", []byte("1"), 0o600)
			n.overHTTP(silent, func() {
				if _, err := vote(context.Background(), http.DefaultClient, "n2:7000"); err == nil {
					_ = os.WriteFile("a", []byte("1"), 0o600)
				}
			})
		}
	}
	oddities["one call fails"] = func(n *node) {
		count, lastFailed := 0, false
		n.overHTTP(silent, func() {
			for _, query := range []string{"?first", "?last"} {
				go func(query string) {
					if _, err := http.Get("http://n2:7000/raft/7/vote" + query); err != nil {
						count, lastFailed = count+1, lastFailed || query == "?last"
					}
				}(query)
			}
		})
		n.View = func() sim.Object { return sim.Object{"seen": fmt.Sprint(count, lastFailed)} }
	}
	oddities["times out"] = func(n *node) {
		n.overHTTP(silent, func() {
			_, err := vote(context.Background(), &http.Client{Timeout: time.Second}, "n2:7000")
			n.expect(!os.IsTimeout(err))
		})
	}
	// The reply alone changes nothing, but only a call that has had it is safe from its context.
	oddities["is cancelled"] = func(n *node) {
		ctx, cancel := context.WithCancel(context.Background())
		n.overHTTP(silent, func() {
			time.AfterFunc(time.Minute, func() {
				cancel()
				n.seen = "cancelled"
				time.AfterFunc(time.Minute, func() { n.seen += " long ago" })
			})
			_, err := vote(ctx, http.DefaultClient, "n2:7000")
			if errors.Is(err, context.Canceled) {
				n.seen = "noticed"
			} else if err == nil && ctx.Err() != nil {
				n.seen = "bad"
			}
		})
	}
}
