package query

import (
	"sort"
	"strings"
)

func HasName(list, name string) bool {
	typeName, _, _ := strings.Cut(name, ".")
	return strings.Contains(" "+list+" ", " "+name+" ") ||
		strings.Contains(" "+list, " "+typeName+".*")
}

func SortedKeys[T any](set map[string]T) (keys []string) {
	for key := range set {
		keys = append(keys, key)
	}
	sort.Strings(keys)
	return keys
}
