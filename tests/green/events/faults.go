//go:build scrutineer

package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net"
	"net/http"
	"net/rpc"
	"os"
	"os/signal"
	"syscall"
	"time"
)

func textOf(name string) string {
	text, _ := os.ReadFile(name)
	return string(text)
}

func save() error {
	if err := os.MkdirAll("data", 0o700); err != nil && isFixed {
		return err
	}
	if err := os.WriteFile("data/new", []byte("1"), 0o600); err != nil && isFixed {
		return err
	}
	return os.Rename("data/new", "data/vote")
}

func init() {
	cases["write"] = func(n *node) {
		later(func() { n.expect(save() != nil || textOf("data/vote") == "1") })
	}
	cases["write at the start"] = func(n *node) {
		n.expect(save() != nil || textOf("data/vote") == "1")
	}
	cases["sync"] = func(n *node) {
		later(func() {
			f, _ := os.Open(".")
			n.expect(!errors.Is(f.Sync(), syscall.EIO))
		})
	}
	for name, dial := range map[string]func() error{
		"net":  func() error { _, err := net.DialTimeout("tcp", "n2:7000", time.Second); return err },
		"rpc":  func() error { _, err := rpc.DialHTTP("tcp", "n2:7000"); return err },
		"http": func() error { _, err := http.Get("http://n2:7000/"); return err },
	} {
		dial := dial
		cases["dial by "+name] = func(n *node) {
			go http.ListenAndServe(":7000", http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
			later(func() { n.expect(n.me > 0 || !errors.Is(dial(), syscall.ECONNREFUSED)) })
		}
	}
	cases["signal to a channel"] = func(n *node) {
		c := make(chan os.Signal, 1)
		signal.Notify(c, os.Interrupt, syscall.SIGHUP)
		if isFixed {
			signal.Reset(syscall.SIGHUP)
		}
		go func() { n.expect(<-c != syscall.SIGHUP) }()
	}
	cases["signal to a context"] = func(n *node) {
		ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
		go func() {
			defer stop()
			<-ctx.Done()
			n.expect(false)
		}()
	}
	cases["fatal after a signal"] = func(n *node) {
		c := make(chan os.Signal, 1)
		signal.Notify(c, syscall.SIGTERM)
		go func() { log.Fatal(<-c) }()
	}
	for name, end := range map[string]func(error){
		"fatal":     func(err error) { log.Fatal(err) },
		"panic":     func(err error) { panic(err) },
		"quote":     func(err error) { panic(fmt.Sprint("cannot save: ", err)) },
		"assertion": func(error) { panic("two leaders") },
		"nil":       func(error) { _ = *(*node)(nil) },
	} {
		end := end
		cases[name+" after a failure"] = func(*node) {
			later(func() {
				if err := os.Mkdir("data", 0o700); err != nil && !os.IsExist(err) {
					end(err)
				}
			})
		}
	}
}
