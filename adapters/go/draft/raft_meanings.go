// This file guesses what each option of a service on hashicorp/raft means, by its name, its default
// and its help.

package draft

import (
	"regexp"
	"strings"
)

type meaning int

const (
	unknown meaning = iota
	ownID
	ownAddress
	ownHost
	ownPort
	bootstraps  // This switch is on at the first node.
	joinAddress // The other nodes ask here to be added.
	peerList
	folder
)

// A server is one of the ports of a node.
type server int

const (
	ofAny server = iota
	ofRaft
	ofHTTP // This port is for clients, and may also speak gRPC.
)

var (
	wordBoundary = regexp.MustCompile(`([a-z\d])([A-Z])|([A-Z])([A-Z][a-z])`)
	punctuation  = strings.NewReplacer("-", "_", ".", "_")
)

// snakeCase turns "raftHTTPAddr" into "raft_http_addr".
func snakeCase(name string) string {
	return punctuation.Replace(strings.ToLower(wordBoundary.ReplaceAllString(name, "$1${3}_$2$4")))
}

func (o *option) endsWith(words string) bool { return matches("(.*_)?("+words+")", o.words) }
func (o *option) hasWord(words string) bool  { return o.endsWith("(" + words + ")(_.*)?") }

func (o *option) guessMeaning() meaning {
	const first = "bootstrap(ped)?|boot|init(ial)?|leader|master|first|seed|primary|single|founder"
	isAddress := matches(`(https?://)?[\w.-]*:\d+`, o.usual)
	switch {
	case o.hasWord("metrics?|debug|pprof|prometheus|gateway|gw|grpcgw|tls|cert|level|timeout|" +
		"interval|delay|attempts|max|retries|expect|redis|serf|gossip"):
	case o.isBool && o.hasWord(first) || o.endsWith("bootstrap|is_(leader|master|first)") &&
		!o.isNumber && !matches(".*addr.*", o.usage):
		return bootstraps
	case o.isBool, o.endsWith("(conf|config|cfg)(_?(file|path))?"):
	case o.hasWord("(join|seed|leader|master|bootstrap)(addr(ess)?|url)?") && !o.endsWith("id"):
		return joinAddress
	case o.endsWith("peers?|members|cluster|nodes|servers|voters|(peer|cluster)_?(addrs|list)|"+
		"peer_addresses") && !o.isNumber:
		return peerList
	case o.endsWith(".*(dir|directory|folder)|data|storage|store|volume|(data|raft|storage)_?path"):
		if o.isNumber || o.endsWith("storage|store") && o.usual != "" {
			break // This may be the kind of store.
		}
		return folder
	case o.endsWith(".*port") && !isAddress && !o.endsWith("transport"):
		return ownPort
	case o.endsWith("(node|server|raft|local|peer|my)?_?(id|name)|node") && !isAddress &&
		!o.hasWord("cluster|bucket|db|service|app|file"):
		return ownID
	case o.isNumber:
	case o.endsWith("host(name)?|ip"):
		return ownHost
	case isAddress || o.endsWith(".*(addr|address|bind|listen|advertise|endpoint)|raft|http|grpc|api"):
		return ownAddress
	}
	return unknown
}

// guessServer looks at the name first, because the help of each option may mention Raft.
func (o *option) guessServer() server {
	for k, text := range []string{o.words, o.usage} {
		switch {
		case matches(`.*(http|grpc|api|\brest|web|client).*|h_?(addr|port)`, text):
			return ofHTTP
		case matches(".*(raft|cluster|peer|tcp|transport|advertise|internal).*|r_?(addr|port)", text):
			return ofRaft
		case k == 0 && matches(".*(server|service|app).*", text) && !matches(".*raft.*", o.usage):
			return ofHTTP
		}
	}
	return ofAny
}

func assignMeanings(all []*option) {
	for _, o := range all {
		o.words = snakeCase(o.name)
		if o.meaning = o.guessMeaning(); o.isOfServer() {
			o.server = o.guessServer()
		}
	}
	has := func(s server, m meaning) bool {
		return firstOf(all, func(o *option) bool { return o.server == s && o.meaning == m }) != nil
	}
	// An address or a port without a clue is for clients if Raft has another one.
	unnamed := ofRaft
	if has(ofRaft, ownAddress) || has(ofRaft, ownPort) {
		unnamed = ofHTTP
	}
	for _, o := range all {
		if o.server == ofAny && (o.meaning == ownAddress || o.meaning == ownPort) {
			o.server = unnamed
		}
	}
	for _, o := range all {
		if o.meaning == ownAddress && has(o.server, ownPort) && !strings.Contains(o.usual, ":") {
			o.meaning = ownHost
		}
	}
}

func (o *option) isOfServer() bool {
	return o.meaning == ownAddress || o.meaning == ownHost || o.meaning == ownPort
}
