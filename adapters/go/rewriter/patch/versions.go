// This file compares a client's version with the tested ones. A newer version may retry or time out
// in a way that our patches hide, so the runtime refuses it unless a setting allows it.

package patch

import (
	"regexp"
	"strconv"
	"strings"

	"scrutineer/lists"
	"scrutineer/rewriter/try"
)

// A Module holds what `go list` reports about a package's module.
type Module struct {
	Path, Version, GoVersion string
	Replace                  *Module
}

// A testedRange gives the tested versions of a module. A limit is a major version like "9", or has
// two parts for libraries like client-go, whose large releases raise only the second number.
type testedRange struct {
	Module         string // The module has this path in the newest tested version.
	Oldest, Newest string
}

var majorSuffix, digits = regexp.MustCompile(`/v\d+$`), regexp.MustCompile(`\d+`)

// release returns the version of the module's code. It returns "" if the version is unknown, or
// cannot be compared with the library's usual version numbers.
func (m *Module) release() string {
	switch {
	case m == nil:
		return ""
	case m.Replace != nil && m.Replace.Path == m.Path:
		return m.Replace.release()
	case m.Replace != nil: // A fork or a local folder has no known release.
		return ""
	case strings.HasSuffix(m.Version, "+incompatible"):
		// These numbers mislead: client-go 12 came before 0.17.
		return ""
	}
	return m.Version
}

// compareVersions returns a positive number if the version is above the limit, and a negative one
// if it is below. It compares only as many parts as the limit has, so "v3.7.5" equals "3.7".
func compareVersions(version, limit string) int {
	parts := append(digits.FindAllString(version, 2), "0", "0")
	for i, part := range strings.Split(limit, ".") {
		if parts[i] != part {
			return try.Must(strconv.Atoi(parts[i])) - try.Must(strconv.Atoi(part))
		}
	}
	return 0
}

// Newer returns the module's version if it is a later release of the tested module, and otherwise
// "". A fork counts as the version that it replaces.
func (t testedRange) Newer(m *Module) string {
	if m == nil ||
		majorSuffix.ReplaceAllString(m.Path, "") != majorSuffix.ReplaceAllString(t.Module, "") {
		return ""
	} else if m.Replace != nil && m.Replace.Path != m.Path {
		m = &Module{Version: m.Version}
	}
	if compareVersions(m.release(), t.Newest) > 0 {
		return m.release()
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
	for _, key := range lists.SortedKeys(c.Patches) {
		c.Patches[c.Moved(key)] = c.Patches[key]
	}
	for _, key := range lists.SortedKeys(c.Refused) {
		c.Refused[c.Moved(key)] = c.Refused[key]
	}
}

// Moved replaces the import paths of tested modules in a text by the paths given to Move.
func (c *Client) Moved(text string) string { return strings.NewReplacer(c.moves...).Replace(text) }
