// This file corrects the replies in which miniredis differs from Redis.

package store

import (
	"strconv"
	"strings"
)

// runAsRedis runs a command as Redis would, and returns the reply in RESP.
func runAsRedis(c Command) string {
	reply := Engine(append([]string{c.Name}, allUnescaped(c.Args)...), nil)
	switch {
	case strings.HasPrefix(reply, "-ERR invalid expire time"):
		if c.Name == "GETEX" && read(c.Args[0]).Kind != "string" { // Redis looks at the key first.
			return runAsRedis(Command{Name: "GET", Args: c.Args[:1]})
		}
		return "-ERR invalid expire time in '" + strings.ToLower(c.Name) + "' command\r\n"
	case c.Name == "HINCRBY" && strings.HasPrefix(reply, "-ERR value is not"):
		if _, err := strconv.ParseInt(c.Args[2], 10, 64); err == nil {
			return "-ERR hash value is not an integer\r\n"
		}
	case c.Name == "HINCRBYFLOAT" && strings.HasPrefix(reply, "-ERR value is not"):
		if _, err := strconv.ParseFloat(c.Args[2], 64); err == nil {
			return "-ERR hash value is not a float\r\n"
		}
	}
	return reply
}
