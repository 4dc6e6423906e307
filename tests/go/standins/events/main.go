// Signals, writes and dials that fail, addresses, and the codecs and connections of net/rpc.
package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"os"
	"os/signal"
	"syscall"
	"time"

	"standins/events/outside"
)

func signals() {
	one, all := make(chan os.Signal, 1), make(chan os.Signal, 99)
	show := func(name string, number syscall.Signal) {
		outside.Signal(name, number)
		got := 0
		for len(all) > 0 {
			if <-all == number { // Go's runtime sends signals of its own
				got++
			}
		}
		fmt.Println(name, len(one), got, signal.Ignored(number))
	}
	signal.Notify(one, syscall.SIGUSR1)
	signal.Notify(one, syscall.SIGUSR2)
	signal.Notify(all)
	show("SIGTERM", syscall.SIGTERM)
	show("SIGUSR1", syscall.SIGUSR1)
	show("SIGUSR2", syscall.SIGUSR2)
	fmt.Println(<-one)
	signal.Ignore(syscall.SIGUSR1)
	show("SIGUSR1", syscall.SIGUSR1)
	signal.Reset(syscall.SIGUSR1)
	fmt.Println(signal.Ignored(syscall.SIGUSR1))
	signal.Notify(all, syscall.SIGUSR1)
	show("SIGUSR1", syscall.SIGUSR1)
	signal.Stop(one)
	show("SIGUSR2", syscall.SIGUSR2)
	signal.Reset(syscall.SIGWINCH)
	show("SIGWINCH", syscall.SIGWINCH)

	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGHUP)
	show("SIGTERM", syscall.SIGTERM)
	fmt.Println(ctx.Err())
	show("SIGHUP", syscall.SIGHUP)
	fmt.Println(ctx.Err())
	stop()
	ctx, stop = signal.NotifyContext(context.Background(), syscall.SIGHUP)
	stop()
	fmt.Println(ctx.Err())
}

// The numbers of the errors differ, since no test can fill a real disk.
func writes() {
	show := func(count int, err error) {
		text, _ := os.ReadFile("a")
		fmt.Printf("%d %s %s %q\n", count, err.(*fs.PathError).Op, err.(*fs.PathError).Path, text)
	}
	var count int
	var err error
	_ = os.WriteFile("a", []byte("old"), 0o600)
	f, _ := os.OpenFile("a", os.O_WRONLY|os.O_APPEND, 0)
	outside.WithoutRoom(1, func() { count, err = f.WriteString("more") })
	show(count, err)
	outside.WithoutRoom(2, func() { err = os.WriteFile("a", []byte("new"), 0o600) })
	show(0, err)
	fmt.Println(f.WriteString("again"))
}

func dials() {
	past, cancel := context.WithDeadline(context.Background(), time.Unix(1, 0))
	defer cancel()
	cancelled, cancelNow := context.WithCancel(context.Background())
	cancelNow()
	within := func(ctx context.Context) func(string) error {
		return func(to string) error { _, err := new(net.Dialer).DialContext(ctx, "tcp", to); return err }
	}
	for _, dial := range []func(string) error{
		func(to string) error { _, err := net.Dial("tcp", to); return err },
		func(to string) error { _, err := http.Get("http://" + to); return err },
		within(past), within(cancelled),
	} {
		err := outside.DialClosedPort(dial)
		fmt.Println(errors.Is(err, syscall.ECONNREFUSED), errors.Is(err, context.Canceled),
			errors.Is(err, context.DeadlineExceeded), os.IsTimeout(err))
	}
}

func main() {
	signals()
	writes()
	dials()
	codecs()
	connections()
	addresses()
}
