// Package query answers small questions about Go's syntax, types and names. Its functions need no
// knowledge of the project.
package query

import (
	"sort"
	"strings"
)

// HasName reports whether a space-separated list contains the name. An entry "Type.*" matches the
// type and all its methods.
func HasName(list, name string) bool {
	typeName, _, _ := strings.Cut(name, ".")
	return strings.Contains(" "+list+" ", " "+name+" ") ||
		strings.Contains(" "+list, " "+typeName+".*")
}

// SortedKeys returns the keys of a map in ascending order, so that output does not vary.
func SortedKeys[T any](set map[string]T) (keys []string) {
	for key := range set {
		keys = append(keys, key)
	}
	sort.Strings(keys)
	return keys
}
