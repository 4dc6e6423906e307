package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"
	"syscall"
	"time"
)

// waiting returns a handler that says when it has begun, and waits until it may end.
func waiting() (handler http.HandlerFunc, begun, mayEnd chan bool) {
	begun, mayEnd = make(chan bool, 9), make(chan bool)
	return func(w http.ResponseWriter, _ *http.Request) {
		begun <- true
		<-mayEnd
		fmt.Fprint(w, "late")
	}, begun, mayEnd
}

func timeouts() {
	handler, begun, _ := waiting()
	_, base, _ := serve(handler)
	do := func(ctx context.Context, client *http.Client) (*http.Response, error) {
		r, _ := http.NewRequestWithContext(ctx, http.MethodPut, base, nil)
		return client.Do(r)
	}
	ctx, cancel := context.WithCancel(context.Background())
	go func() {
		<-begun
		cancel()
	}()
	show(do(ctx, http.DefaultClient))
	show(do(ctx, http.DefaultClient))
	ctx, cancel = context.WithTimeout(context.Background(), 50*time.Millisecond)
	defer cancel()
	show(do(ctx, &http.Client{Timeout: time.Minute}))
	// Two real timers race for the rest of this error's text.
	_, err := do(context.Background(), &http.Client{Timeout: 50 * time.Millisecond})
	fmt.Println(err.(net.Error).Timeout(), strings.Contains(err.Error(), "Client.Timeout exceeded"))
	slow := &http.Transport{ResponseHeaderTimeout: 50 * time.Millisecond}
	show(do(context.Background(), &http.Client{Transport: slow}))
}

func stops() {
	for _, isGentle := range []bool{true, false} {
		handler, begun, mayEnd := waiting()
		server, base, ended := serve(handler)
		_, err := net.Listen("tcp", strings.TrimPrefix(base, "http://"))
		fmt.Println(errors.Is(err, syscall.EADDRINUSE))
		answered := make(chan error)
		go func() {
			_, err := http.Get(base)
			answered <- err
		}()
		if <-begun; isGentle {
			ctx, cancel := context.WithTimeout(context.Background(), 20*time.Millisecond)
			fmt.Println(server.Shutdown(ctx))
			cancel()
		} else {
			fmt.Println(server.Close())
		}
		close(mayEnd)
		fmt.Println(<-ended, <-answered == nil, server.Shutdown(context.Background()))
		fmt.Println(server.ListenAndServe())
		show((&http.Client{Transport: &http.Transport{}}).Get(base))
	}
	fmt.Println(http.ListenAndServe("7000", nil))

	begun, ended := make(chan bool), make(chan error)
	server, base, _ := serve(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		close(begun)
		<-r.Context().Done()
		ended <- r.Context().Err()
	}))
	go http.Get(base)
	<-begun
	fmt.Println(server.Close())
	fmt.Println(<-ended)
}
