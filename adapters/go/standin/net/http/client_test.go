package http

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"scrutineer/sched"
)

// Code may set the timeout before each request, and a call with a deadline can end in more ways.
func TestTheStateHasTheTimeoutOfATransport(t *testing.T) {
	transport := &http.Transport{MaxIdleConns: 3}
	sched.Restart()
	sched.Roots = []sched.Global{{Name: "transport", Address: &transport}}
	if state := sched.State(); !strings.Contains(state, `"transport":null`) {
		t.Errorf("a transport without a timeout is in the state: %s", state)
	}
	transport.ResponseHeaderTimeout = time.Second
	if state := sched.State(); !strings.Contains(state, `"ResponseHeaderTimeout":"1s"`) {
		t.Errorf("the state lacks the timeout: %s", state)
	}
}
