package http

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"syscall"

	"scrutineer/hook"
	"scrutineer/network"
	"scrutineer/program"
	"scrutineer/sched"
	contexts "scrutineer/standin/context"
	"scrutineer/state"
)

func init() {
	state.Accompany[http.Transport]("ResponseHeaderTimeout")
	usual := Routed(&http.Transport{})
	program.AtStart(func() {
		http.DefaultClient, http.DefaultTransport = &http.Client{}, usual
		if program.Build.HasWholeClients {
			http.DefaultTransport = usualForStore()
		}
	})
}

// Routed diverts the requests of a real transport to the simulation. Packages that are not
// rewritten need that.
func Routed(t *http.Transport) *http.Transport {
	// An empty map switches HTTP/2 off.
	t.TLSNextProto = map[string]func(string, *tls.Conn) http.RoundTripper{}
	t.RegisterProtocol("http", foreignTransport{t})
	t.RegisterProtocol("https", foreignTransport{t})
	return t
}

type foreignTransport struct{ of *http.Transport }

// RoundTrip accepts only the requests of our own client, whose transport a dependency may wrap. A
// real client would use the real clock.
func (t foreignTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Context().Value(ourClient{}) == nil {
		sched.Admit()
		if network.IsNobody(r.URL.Host) {
			return nil, &net.OpError{Op: "dial", Net: "tcp", Err: syscall.ECONNREFUSED}
		} else if !network.IsStore(r.URL.Host) {
			network.Number(r.URL.Host) // Rewriting the package would not help with an unknown host.
		}
		sched.Refuse("a package that runs as it is makes an HTTP request for " + r.URL.String() +
			"; " + program.AdviceOnCaller())
	}
	return transport{t.of}.roundTrip(r.Context(), r)
}

type ourClient struct{}

type transport struct{ *http.Transport }

func OfTransport(t *http.Transport) transport { return transport{t} }

func (t transport) RoundTrip(r *http.Request) (*http.Response, error) {
	if t.ResponseHeaderTimeout <= 0 || network.IsStore(r.URL.Host) {
		return t.roundTrip(r.Context(), r)
	}
	ctx, cancel := contexts.WithTimeout(r.Context(), t.ResponseHeaderTimeout)
	defer cancel()
	answer, err := t.roundTrip(ctx, r)
	if err == context.DeadlineExceeded && r.Context().Err() == nil {
		err = errNoHeaders
	}
	return answer, err
}

type timeout string

const errNoHeaders = timeout("net/http: timeout awaiting response headers")

func (t timeout) Error() string { return string(t) }
func (timeout) Timeout() bool   { return true }
func (timeout) Temporary() bool { return true }

func (timeout) Is(other error) bool {
	return other == context.DeadlineExceeded && program.Build.Toolchain >= 23
}

var usualPorts = map[string]string{"http": "80", "https": "443"}

func (t transport) roundTrip(ctx context.Context, r *http.Request) (*http.Response, error) {
	text, err := readAll(r.Body)
	port := usualPorts[r.URL.Scheme]
	if err != nil {
		return nil, err
	} else if port == "" {
		return nil, fmt.Errorf("unsupported protocol scheme %q", r.URL.Scheme)
	} else if r.URL.Host == "" {
		return nil, errors.New("http: no Host in request URL")
	} else if r.URL.Port() != "" {
		port = r.URL.Port()
	}
	sent := request{r.Method, r.Host, r.URL.RequestURI(), r.URL.Scheme == "https", r.Header, text}
	if sent.Method == "" {
		sent.Method = http.MethodGet
	}
	if sent.Host == "" {
		sent.Host = r.URL.Host
	}
	address := net.JoinHostPort(r.URL.Hostname(), port)
	if network.IsStore(address) {
		return route{t.Transport, r.URL.Scheme, address}.roundTrip(r, text)
	} else if err := network.Dial(ctx, address); err != nil {
		return nil, err
	}
	received, err := network.Exchange(ctx, protocol, address,
		network.Packet{Name: sent.name(), Shown: shown(text, sent.Method, sent.URI), Envelope: sent})
	if err != nil {
		return nil, err
	}
	var got response
	if received.Envelope(&got); got.Status == 0 {
		return nil, io.EOF
	}
	answer := &http.Response{Status: fmt.Sprint(got.Status, " ", http.StatusText(got.Status)),
		StatusCode: got.Status, Proto: "HTTP/1.1", ProtoMajor: 1, ProtoMinor: 1, Header: got.Header,
		Body: &body{rest: got.Body, isCut: got.IsCut, ofResponse: true}, Request: r}
	answer.ContentLength, err = strconv.ParseInt(got.Header.Get("Content-Length"), 10, 64)
	if err != nil && allowsBody(got.Status) {
		answer.ContentLength = -1
	}
	return answer, nil
}

type client struct{ *http.Client }

func OfClient(c *http.Client) client { return client{c} }

// A countingTransport serves one request and its redirects. It puts their number into the state.
type countingTransport struct {
	through  http.RoundTripper
	requests int
}

func (j *countingTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	j.requests++
	return hook.Wrapped(j.through, OfTransport).RoundTrip(r)
}

var sending = &program.Site{Where: "http.Client.Do", Names: []string{"journey"}}

// Do lets the real client follow redirects and keep cookies. It takes over only the timeout, which
// would use the real clock.
func (c client) Do(r *http.Request) (*http.Response, error) {
	j := &countingTransport{through: c.Transport}
	if j.through == nil {
		j.through = http.DefaultTransport
	}
	frame := sched.Enter()
	defer frame.Leave()
	frame.At(sending, &j)
	ctx := r.Context()
	if c.Timeout > 0 {
		var cancel func()
		// The timeout also covers the reads of a body that the store streams.
		if ctx, cancel = contexts.WithTimeout(ctx, c.Timeout); !network.IsStore(r.URL.Host) {
			defer cancel()
		}
	}
	untimed := http.Client{Transport: j, CheckRedirect: c.CheckRedirect, Jar: c.Jar}
	answer, err := untimed.Do(r.WithContext(context.WithValue(ctx, ourClient{}, true)))
	if failure, ok := err.(*url.Error); ok && ctx.Err() != nil && r.Context().Err() == nil {
		failure.Err = timeout(failure.Err.Error() + " (Client.Timeout exceeded while awaiting headers)")
	}
	return answer, err
}

func (c client) send(method, address string, header http.Header, content io.Reader,
) (*http.Response, error) {
	r, err := http.NewRequest(method, address, content)
	if err != nil {
		return nil, err
	}
	r.Header = header
	return c.Do(r)
}

func (c client) Get(address string) (*http.Response, error) {
	return c.send(http.MethodGet, address, http.Header{}, nil)
}

func (c client) Head(address string) (*http.Response, error) {
	return c.send(http.MethodHead, address, http.Header{}, nil)
}

func (c client) Post(address, kind string, content io.Reader) (*http.Response, error) {
	return c.send(http.MethodPost, address, http.Header{"Content-Type": {kind}}, content)
}

func (c client) PostForm(address string, form url.Values) (*http.Response, error) {
	return c.Post(address, "application/x-www-form-urlencoded", strings.NewReader(form.Encode()))
}

func Get(to string) (*http.Response, error)  { return client{http.DefaultClient}.Get(to) }
func Head(to string) (*http.Response, error) { return client{http.DefaultClient}.Head(to) }

func Post(address, kind string, content io.Reader) (*http.Response, error) {
	return client{http.DefaultClient}.Post(address, kind, content)
}

func PostForm(address string, form url.Values) (*http.Response, error) {
	return client{http.DefaultClient}.PostForm(address, form)
}
