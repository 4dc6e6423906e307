// Where miniredis differs from Redis.

package store

// mended runs a command as Redis would, and returns the reply in RESP.
func mended(c Command) string {
	return Engine(append([]string{c.Name}, allUnescaped(c.Args)...), nil)
}
