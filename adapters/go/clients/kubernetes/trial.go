//go:build scrutineer

package kubernetes

import (
	"encoding/json"

	"scrutineer/jsonbuf"
)

// Only the trial of a build asks this process to be the store. That trial must reach the leader's
// code, so every write succeeds.
type trialStore map[string]*record

func (s trialStore) Serve(_ string, body []byte) (any, bool) {
	var call message
	if json.Unmarshal(body, &call) == nil && call.Record != nil {
		s[call.Name] = call.Record
	} else if s[call.Name] == nil {
		return message{Type: "NotFound"}, false
	}
	return message{Type: "OK", Bit: 1 - call.Bit, Record: s[call.Name]}, false
}

func (trialStore) Tick()                {}
func (trialStore) State() any           { return nil }
func (trialStore) View() jsonbuf.Object { return nil }
