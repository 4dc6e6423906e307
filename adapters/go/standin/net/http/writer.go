package http

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"strconv"
	"time"

	"scrutineer/sched"
)

// A writer is an http.ResponseWriter. It sends when the real one would: at a Flush, when its buffer
// is full, and when the handler returns. Each message has the whole response so far, because the
// client may receive no other.
type writer struct {
	header, sentHeader http.Header
	status             int
	body               string
	isHead, hasFlushed bool
	isComplete         bool
	send               func(sent response, shownStatus any) `state:"-"`
}

const (
	chunkSize  = 2048 // A longer body gets no Content-Length.
	bufferSize = 4096
)

func allowsBody(status int) bool {
	return status != http.StatusNoContent && status != http.StatusNotModified
}

func (w *writer) Header() http.Header { return w.header }

func (w *writer) WriteHeader(status int) {
	if w.status != 0 {
		return
	} else if status < 100 || status > 999 {
		panic("invalid WriteHeader code " + strconv.Itoa(status))
	} else if status >= http.StatusOK {
		w.status, w.sentHeader = status, w.header.Clone()
	}
}

func (w *writer) promised() (length int, isKnown bool) {
	length, err := strconv.Atoi(w.sentHeader.Get("Content-Length"))
	return length, err == nil
}

func (w *writer) Write(data []byte) (int, error) {
	w.WriteHeader(http.StatusOK)
	if length, isKnown := w.promised(); isKnown && len(w.body)+len(data) > length {
		return 0, http.ErrContentLength
	} else if len(data) > 0 && !allowsBody(w.status) {
		return 0, http.ErrBodyNotAllowed
	}
	before := len(w.body)
	if w.body += string(data); len(w.body)/bufferSize > before/bufferSize {
		w.Flush()
	}
	return len(data), nil
}

func (w *writer) Flush() {
	w.WriteHeader(http.StatusOK)
	w.sendAll(false)
	w.hasFlushed = true
}

func (w *writer) finish() {
	w.WriteHeader(http.StatusOK)
	_, isKnown := w.promised()
	if !isKnown && !w.hasFlushed && len(w.body) <= chunkSize && allowsBody(w.status) &&
		(!w.isHead || w.body != "") {
		w.sentHeader.Set("Content-Length", strconv.Itoa(len(w.body)))
	}
	w.sendAll(true)
}

func (w *writer) sendAll(hasReturned bool) {
	if w.isComplete {
		return
	}
	if _, hasKind := w.sentHeader["Content-Type"]; !hasKind && w.body != "" && !w.hasFlushed {
		w.sentHeader.Set("Content-Type", http.DetectContentType([]byte(w.body)))
	}
	sent := response{Status: w.status, Header: w.sentHeader, Body: w.body}
	length, isKnown := w.promised()
	if w.isHead || !allowsBody(w.status) {
		sent.Body = ""
	} else {
		sent.IsCut = isKnown && len(w.body) < length || !isKnown && !hasReturned
	}
	var status any
	if w.isComplete = !sent.IsCut; sent.IsCut {
		status = strconv.Itoa(w.status) + ", flushed"
	} else if w.status != http.StatusOK {
		status = w.status
	}
	w.send(sent, status)
}

// These methods are for http.ResponseController. They do nothing, because the network may lose any
// response anyway.
func (*writer) SetReadDeadline(time.Time) error  { return nil }
func (*writer) SetWriteDeadline(time.Time) error { return nil }
func (*writer) EnableFullDuplex() error          { return nil }

func (w *writer) WriteString(text string) (int, error) { return w.Write([]byte(text)) }

func (w *writer) ReadFrom(r io.Reader) (int64, error) { return io.Copy(struct{ io.Writer }{w}, r) }

func (*writer) CloseNotify() <-chan bool { return nil }

func (*writer) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	sched.Refuse("a hijacked connection is a raw socket, which is not simulated; let the adapter " +
		"replace the function that sends (sim.Replace) by one that uses sim.Call")
	return nil, nil, nil
}
