package http

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"scrutineer/sched"
	"scrutineer/state"
)

// Code may set the timeout before each request, and a call with a deadline can end in more ways.
func TestTheStateHasTheTimeoutOfATransport(t *testing.T) {
	transport := &http.Transport{MaxIdleConns: 3}
	sched.Restart()
	state.AddRoot("transport", &transport)
	if text := state.Text(); !strings.Contains(text, `"transport":null`) {
		t.Errorf("a transport without a timeout is in the state: %s", text)
	}
	transport.ResponseHeaderTimeout = time.Second
	if text := state.Text(); !strings.Contains(text, `"ResponseHeaderTimeout":"1s"`) {
		t.Errorf("the state lacks the timeout: %s", text)
	}
}
