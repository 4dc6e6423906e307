// Requests and responses on loopback, with their headers and errors.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/url"
	"os"
	"regexp"
	"strings"
	"syscall"
)

var port = regexp.MustCompile(`127\.0\.0\.1:\d+`)

func show(r *http.Response, err error) {
	if err != nil {
		var timed net.Error
		fmt.Printf("%T %s timeout %v, deadline %v, canceled %v, refused %v\n", err,
			port.ReplaceAllString(err.Error(), "HOST"), errors.As(err, &timed) && timed.Timeout(),
			errors.Is(err, context.DeadlineExceeded), errors.Is(err, context.Canceled),
			errors.Is(err, syscall.ECONNREFUSED))
		return
	}
	text, err := io.ReadAll(r.Body)
	r.Header.Del("Date")
	fmt.Printf("%s %s %d %v %.200q %d %v %v\n", r.Status, r.Proto, r.ContentLength, r.Header, text,
		len(text), err, r.Body.Close())
}

func serve(handler http.Handler) (*http.Server, string, chan error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		log.Fatal(err)
	}
	server, ended := &http.Server{Handler: handler}, make(chan error, 1)
	server.ErrorLog = log.New(io.Discard, "", 0)
	go func() { ended <- server.Serve(listener) }()
	return server, "http://" + listener.Addr().String(), ended
}

func echo(w http.ResponseWriter, r *http.Request) {
	value := r.FormValue("v")
	text, err := io.ReadAll(r.Body)
	r.Header.Del("Accept-Encoding")
	host, _, _ := net.SplitHostPort(r.RemoteAddr)
	fmt.Fprintln(w, r.Method, r.URL, r.RequestURI, value, string(text), err, r.ContentLength, host)
	fmt.Fprintf(w, "%T", r.Context().Value(http.LocalAddrContextKey))
	w.Header().Set("Late", "is lost")
	fmt.Println(port.ReplaceAllString(fmt.Sprint(r.Header, r.Host), "HOST"))
}

var handlers = map[string]http.HandlerFunc{
	"/empty":  func(http.ResponseWriter, *http.Request) {},
	"/error":  func(w http.ResponseWriter, _ *http.Request) { http.Error(w, "stale", 409) },
	"/moved":  func(w http.ResponseWriter, r *http.Request) { http.Redirect(w, r, "/echo", 307) },
	"/circle": func(w http.ResponseWriter, r *http.Request) { http.Redirect(w, r, "/circle", 302) },
	"/panic":  func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "half"); panic("slip") },
	"/long":   func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintf(w, "%3000s", "x") },
	"/binary": func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "\xff\x00") },
	"/members": func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `{"type":1,"service":2}`)
	},
	"/nothing": func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusNoContent)
		fmt.Println(w.Write([]byte("x")))
	},
	"/short": func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Length", "3")
		fmt.Fprint(w, "ab")
	},
	"/flushed": func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, "one")
		w.(http.Flusher).Flush()
		fmt.Fprint(w, "two")
	},
	"/cut": func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, "one")
		w.(http.Flusher).Flush()
		panic(http.ErrAbortHandler)
	},
}

type signing struct{ next http.RoundTripper }

func (s signing) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Set("signed", "yes")
	return s.next.RoundTrip(r)
}

type embedding struct{ http.Client }

type embeddingTransport struct{ *http.Transport }

type embeddingServer struct{ *http.Server }

func main() {
	http.HandleFunc("/echo", echo)
	for path, handler := range handlers {
		http.Handle(path, handler)
	}
	_, base, _ := serve(nil)
	// A POST is never repeated on a new connection.
	for _, path := range strings.Fields("echo?v=1 empty error moved circle panic long binary " +
		"members nothing short flushed cut absent") {
		show(http.Post(base+"/"+path, "application/json", strings.NewReader(`{"term":1}`)))
	}
	show(http.Get(base + "/echo?v=%2F+x"))
	show(http.Head(base + "/error"))
	show(http.PostForm(base+"/echo", url.Values{"v": {"form"}}))
	show(http.Post(base+"/echo", "text/plain", nil))
	show(http.Get("n1/vote"))
	show(http.Get("http:///vote"))

	for _, next := range []http.RoundTripper{http.DefaultTransport, &http.Transport{},
		http.DefaultTransport.(*http.Transport).Clone(), embeddingTransport{&http.Transport{}}} {
		var client interface {
			Get(string) (*http.Response, error)
		} = &http.Client{Transport: signing{next}}
		show(client.Get(base + "/echo"))
	}
	own := embedding{}
	own.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	get := own.Get
	show(get(base + "/moved"))
	var hidden interface {
		Get(string) (*http.Response, error)
	} = &own
	show(hidden.Get(base + "/moved"))

	fmt.Println(os.WriteFile("snapshot", []byte("data"), 0o600))
	files, other, _ := serve(http.FileServer(http.Dir(".")))
	for _, name := range []string{"/snapshot", "/absent"} {
		r, err := http.Get(other + name)
		fmt.Println(r.Status, r.ContentLength, err, r.Body.Close())
	}
	fmt.Println(io.Closer(embeddingServer{files}).Close(), files.ListenAndServe())
	timeouts()
	stops()
}
