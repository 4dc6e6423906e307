// The versions of a client that the tests cover. A newer one may retry or time out in a way that
// our patches hide, so the runtime refuses it unless the user accepts that with a setting.

package patch

import (
	"regexp"
	"strconv"
	"strings"

	"scrutineer/rewriter/query"
	"scrutineer/rewriter/try"
)

type Module struct {
	Path, Version, GoVersion string
	Replace                  *Module
}

// Only as many parts of a version count as `newest` has. client-go and etcd have two, since each of
// their large releases raises only the second number.
type testedRange struct {
	Module         string // as the newest tested version names itself
	Oldest, Newest string
}

var majorSuffix, digits = regexp.MustCompile(`/v\d+$`), regexp.MustCompile(`\d+`)

// Newer returns the module's version if it is a later release of the tested one; else "".
func (t testedRange) Newer(m *Module) string {
	if m == nil ||
		majorSuffix.ReplaceAllString(m.Path, "") != majorSuffix.ReplaceAllString(t.Module, "") {
		return ""
	} else if m.Replace != nil && m.Replace.Path == m.Path { // a fork has numbers of its own
		m = m.Replace
	}
	if strings.HasSuffix(m.Version, "+incompatible") { // client-go 12 came before 0.17
		return ""
	}
	parts := append(digits.FindAllString(m.Version, 2), "0", "0")
	for i, limit := range strings.Split(t.Newest, ".") {
		if try.Must(strconv.Atoi(parts[i])) > try.Must(strconv.Atoi(limit)) {
			return m.Version
		} else if parts[i] != limit {
			break
		}
	}
	return ""
}

// Move treats a new major version, which has an import path of its own, as the tested one.
func (c *Client) Move(from, to string) {
	c.moves = append(c.moves, from, to)
	for _, patterns := range [][]string{c.NotRewritten, c.Rewritten, c.RewritesImporters} {
		for i := range patterns {
			patterns[i] = c.Moved(patterns[i])
		}
	}
	for _, byPath := range []map[string]string{c.Patches, c.Refused} {
		for _, key := range query.SortedKeys(byPath) {
			byPath[c.Moved(key)] = byPath[key]
		}
	}
}

func (c *Client) Moved(text string) string { return strings.NewReplacer(c.moves...).Replace(text) }
