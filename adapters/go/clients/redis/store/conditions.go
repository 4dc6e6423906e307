// Redis 8.4 has added the conditions IFEQ and IFNE to SET and DELEX. The engine lacks them.

package store

import "strings"

// cutCondition returns the command without its IFEQ or IFNE, and that condition as a function. The
// function is nil if the command has no condition.
func (c Command) cutCondition() (Command, func(entry) bool) {
	first, hasConditions := map[string]int{"SET": 2, "DELEX": 1}[c.Name]
	for i := first; hasConditions && i+1 < len(c.Args); i++ {
		option, value := strings.ToUpper(c.Args[i]), c.Args[i+1]
		if option == "IFEQ" || option == "IFNE" {
			c.Args = append(c.Args[:i:i], c.Args[i+2:]...)
			return c, func(old entry) bool {
				return (old.Kind == "string" && old.Parts[0] == value) == (option == "IFEQ")
			}
		}
	}
	return c, nil
}

// hasUnsupportedCondition finds conditions on digests, and combinations that Redis rejects.
func (c Command) hasUnsupportedCondition() bool {
	rest, test := c.cutCondition()
	return c.Name == "DELEX" && len(rest.Args) != 1 || c.Name == "SET" &&
		(rest.HasOption("IFEQ", "IFNE", "IFDEQ", "IFDNE") || test != nil && rest.HasOption("NX", "XX"))
}

// withoutCondition returns an older command that has the same effect and reply on the present keys.
// If the command changes nothing, it may return the reply instead.
func (c Command) withoutCondition() (_ Command, reply string) {
	c, test := c.cutCondition()
	if c.Name == "DELEX" {
		c.Name = "DEL"
	}
	if test == nil {
		return c, ""
	}
	old := read(c.Args[0])
	hasOtherType := old.Kind != "string" && old.Kind != "none"
	switch {
	case hasOtherType && c.Name == "DEL":
		return c, "-ERR Key should be of string type if conditions are specified\r\n"
	case hasOtherType:
		c.Args = append(c.Args, "NX", "GET")
	case test(old):
	case c.Name == "DEL":
		return c, ":0\r\n"
	case old.Kind == "none":
		c.Args = append(c.Args, "XX")
	default:
		c.Args = append(c.Args, "NX")
	}
	return c, ""
}
