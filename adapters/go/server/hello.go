package server

import (
	"encoding/json"
	"strings"

	"scrutineer/choice"
	"scrutineer/clock"
	"scrutineer/coverage"
	"scrutineer/datastore"
	"scrutineer/disk"
	"scrutineer/jsonbuf"
	"scrutineer/loggers"
	"scrutineer/network"
	"scrutineer/node"
	"scrutineer/program"
	"scrutineer/sched"
	"scrutineer/settings"
)

// options holds the values of the runtime's own settings.
type options struct {
	clock.Settings
	Undo          bool
	PowerLoss     bool `json:"power_loss"`
	PreemptsStart bool `json:"preempt_start"`
	MaxHandlers   int  `json:"max_handlers"`
	MaxWrites     int  `json:"max_writes"`
}

// A session lasts from one hello to the next, whose settings may lead the same history elsewhere.
type session struct {
	options      options
	settingsText string // The text has the values of all settings, including the adapter's.
	explains     bool   // The answers go into a trace.

	sentDigests   map[uint64]bool          // Scrutineer has received the texts of these states.
	keptHistories map[uint64]bool          // The last step of these histories needs no undo.
	choiceCounts  map[uint64]choice.Counts // The keys come from usualHistory.
}

func declarations() jsonbuf.Object {
	declared := jsonbuf.Object{
		"undo": jsonbuf.Object{"default": true, "for_progress": false,
			"sentence": "a reply that changes nothing, such as a vote that comes too late, " +
				"counts as lost; this saves most states"},
		"power_loss": jsonbuf.Object{"default": false,
			"sentence": "a crash may also drop what the files have not synced"},
		"preempt_start": jsonbuf.Object{"default": false, "optional": true,
			"sentence": "the goroutines that a start leaves behind begin in any order, and at any time"},
		"max_handlers": jsonbuf.Object{"default": 1, "min": 1, "max": 8,
			"sentence": "handlers that wait at one node, at most"},
		"max_writes": jsonbuf.Object{"default": 1, "min": 0, "max": 8,
			"sentence": "writes of a client to the leader of one term, at most"}}
	clock.Current().DeclareSettings(declared)
	return declared
}

// optionsOf reads the declared settings from the values of a hello, which may lack some.
func optionsOf(declared jsonbuf.Object, given json.RawMessage) (o options) {
	var values jsonbuf.Object
	_ = json.Unmarshal(given, &values) // The first hello has no settings.
	own := jsonbuf.Object{}
	for name, declaration := range declared {
		if own[name] = values[name]; own[name] == nil {
			own[name] = declaration.(jsonbuf.Object)["default"]
		}
	}
	text, _ := json.Marshal(own) // Numbers, strings and booleans always marshal.
	if err := json.Unmarshal(text, &o); err != nil {
		panic(err)
	}
	return o
}

func (s *server) hello(r *request) []byte {
	declared := declarations()
	s.session = session{options: optionsOf(declared, r.Settings), settingsText: string(r.Settings),
		explains: r.Explain, sentDigests: map[uint64]bool{}, keptHistories: map[uint64]bool{},
		choiceCounts: map[uint64]choice.Counts{}}
	settings.Apply(declared, r.Settings)
	clock.Configure(s.options.Settings)
	sched.FollowsClients = r.Explain
	disk.LosesPower = s.options.PowerLoss
	if len(r.Nodes) > 0 {
		node.Count = len(r.Nodes)
	}
	hidden := append(append([]string{"in_reply_to", "service"}, datastore.Hides()...),
		network.Hidden...)
	answer := jsonbuf.Object{"version": 1, "name": s.adapter.Name, "sentence": "ordinary Go",
		"settings": declared, "assumes": s.assumptions(), "hides": hidden, "coverage": "go",
		"events": true, "waits": true, "digests": true, "simulation": true, "clients": true}
	if program.Library.ReliesOn != nil {
		s.tryStart()
	}
	if all := program.ReliesOn(); len(all) > 0 {
		answer["relies_on"] = all
	}
	if all := settings.Warnings(); all != nil {
		answer["warns"] = all
	}
	clock.Current().Announce(answer)
	datastore.Announce(answer)
	text, _ := json.Marshal(answer)
	return text
}

// tryStart lets the library see its configuration. The real start reports whatever goes wrong.
func (s *server) tryStart() {
	defer coverage.Rewind(coverage.Count())
	if s.apply(&request{Type: "start"}, forReplay); !live.hasBegun {
		s.apply(&request{Name: clock.Current().FirstEvent()}, forReplay)
	}
}

// assumptions returns what a report lists under "rests on".
func (s *server) assumptions() []string {
	ofClock, ofTimeouts := clock.Current().Assumptions()
	all := append(append(program.Assumptions(), ofClock...), datastore.Assumptions()...)
	add := func(applies bool, texts ...string) {
		if applies {
			all = append(all, texts...)
		}
	}
	build, leftOut := program.Build, s.leftOut()
	all = append(all, "the code does not depend on which slices share an array, or on what a "+
		"pending defer has evaluated")
	add(node.AssumedOfExits() != "", node.AssumedOfExits())
	add(build.HasFiles, "a write that fails writes nothing")
	all = append(all, ofTimeouts...)
	add(build.HasServers, "a handler does not learn that its caller has gone, and TLS refuses nobody")
	add(build.HasSockets, "a read of a socket never joins or cuts writes, and a write never waits",
		"in a search, no listener notices a dial that neither reads nor writes")
	add(build.HasFiles && !disk.LosesPower,
		"a crash keeps all that was written to files, synced or not (power_loss=true drops that)")
	add(disk.LosesPower, "a loss of power drops all data that is not synced or none, no write is "+
		"torn, and what a restart finds counts as synced")
	add(len(leftOut) > 0,
		"the code does not depend on what is left out: "+strings.Join(leftOut, ", "))
	add(build.Foreign != "", "these packages run as they are, and use no goroutine or clock that "+
		"matters: "+build.Foreign)
	add(build.SharedIDs != "", "no id comes from the random globals of these packages, which all "+
		"nodes share unless //scrutineer:rewrite names them: "+build.SharedIDs)
	add(build.HasOtherVersions, "the dependencies in the GOPATH behave as the versions in go.mod, "+
		"which are not installed")
	return all
}

func (s *server) leftOut() []string {
	all := append([]string(nil), s.adapter.LeaveOut...)
	for _, importPath := range loggers.Declared {
		all = append(all, "package "+importPath)
	}
	for _, one := range program.Packages {
		if loggers.Has(one.Path, true) {
			all = append(all, "package "+one.Path)
		}
	}
	return all
}
