// Package query answers small questions about Go's syntax, types and names. Its functions need no
// knowledge of the project.
package query

import "strings"

// HasName reports whether a space-separated list contains the name. An entry "Type.*" matches the
// type and all its methods.
func HasName(list, name string) bool {
	typeName, _, _ := strings.Cut(name, ".")
	return strings.Contains(" "+list+" ", " "+name+" ") ||
		strings.Contains(" "+list, " "+typeName+".*")
}
