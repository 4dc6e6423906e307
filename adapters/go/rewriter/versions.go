// The versions of a client that the tests cover. A newer one may retry or time out in a way that
// our patches hide, so the runtime refuses it unless the user accepts that with a setting.

package main

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// Only as many parts of a version count as `newest` has. client-go and etcd have two, since each of
// their large releases raises only the second number.
type testedRange struct {
	module         string // as the newest tested version names itself
	oldest, newest string
}

var majorSuffix, digits = regexp.MustCompile(`/v\d+$`), regexp.MustCompile(`\d+`)

// newer returns the module's version if it is a later release of the tested one; else "".
func (t testedRange) newer(m *module) string {
	if m == nil ||
		majorSuffix.ReplaceAllString(m.Path, "") != majorSuffix.ReplaceAllString(t.module, "") {
		return ""
	} else if m.Replace != nil && m.Replace.Path == m.Path { // a fork has numbers of its own
		m = m.Replace
	}
	if strings.HasSuffix(m.Version, "+incompatible") { // client-go 12 came before 0.17
		return ""
	}
	parts := append(digits.FindAllString(m.Version, 2), "0", "0")
	for i, limit := range strings.Split(t.newest, ".") {
		if must(strconv.Atoi(parts[i])) > must(strconv.Atoi(limit)) {
			return m.Version
		} else if parts[i] != limit {
			break
		}
	}
	return ""
}

// noteVersions finds the client's modules that are newer than the tested ones.
func (p *project) noteVersions(c *client) {
	for _, t := range c.tested {
		for _, importPath := range sortedKeys(p.listed) {
			if m := p.listed[importPath].Module; t.newer(m) != "" {
				p.untested = append(p.untested, fmt.Sprintf(
					"%s %s is newer than the tested versions, %s to %s.x", m.Path, t.newer(m), t.oldest,
					t.newest))
				c.move(t.module, m.Path)
				break
			}
		}
	}
}

// move treats a new major version, which has an import path of its own, as the tested one.
func (c *client) move(from, to string) {
	c.moves = append(c.moves, from, to)
	for _, patterns := range [][]string{c.asItIs, c.rewritten, c.spreads} {
		for i := range patterns {
			patterns[i] = c.moved(patterns[i])
		}
	}
	for _, byPath := range []map[string]string{c.patches, c.refused} {
		for _, key := range sortedKeys(byPath) {
			byPath[c.moved(key)] = byPath[key]
		}
	}
}

func (c *client) moved(text string) string { return strings.NewReplacer(c.moves...).Replace(text) }

// blameVersions is deferred around a build, which fails if a patch no longer fits.
func (p *project) blameVersions() {
	if p.untested == nil {
		return
	}
	cause := recover()
	if text, ok := cause.(failure); ok {
		fail("%s, which may be why the build fails:\n%s", strings.Join(p.untested, "; "), text)
	} else if cause != nil {
		panic(cause)
	}
}
