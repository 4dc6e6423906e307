package kubernetes

import (
	"encoding/json"
	"testing"
)

func TestASimulationRefusesAnOrphanWhoseBitFitsAgain(t *testing.T) {
	store := newNumbered()
	ask := func(src, verb string, last reply, want string) reply {
		t.Helper()
		body, _ := json.Marshal(call{Type: verb, Bit: last.Bit, Version: last.Version})
		answer, _ := store.Serve(src, body)
		if got := answer.(reply).Type; got != want {
			t.Fatalf("the %s gets %s", verb, got)
		}
		return answer.(reply)
	}
	first := ask("n1", "Create", reply{Version: noVersion}, "OK")
	second := ask("n1", "Update", first, "OK")
	ask("n2", "Update", ask("n2", "Get", reply{}, "OK"), "OK")
	third := ask("n1", "Get", second, "OK")
	if third.Bit != first.Bit {
		t.Fatal("the bit does not fit again")
	}
	ask("n1", "Update", first, "Conflict")
	ask("n1", "Update", third, "OK")
}
