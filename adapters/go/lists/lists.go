// Package lists has a few functions on slices. Go 1.19 has no package slices.
package lists

import "sort"

// Without removes the first occurrence of an element, in place.
func Without[T comparable](all []T, one T) []T {
	for i := range all {
		if all[i] == one {
			return append(all[:i], all[i+1:]...)
		}
	}
	return all
}

// WithLast appends the element, or moves it to the end if the list has it already.
func WithLast[T comparable](all []T, one T) []T { return append(Without(all, one), one) }

// Index returns the position of an element, or -1.
func Index[T comparable](all []T, one T) int {
	for i := range all {
		if all[i] == one {
			return i
		}
	}
	return -1
}

// Has reports whether the list contains the element.
func Has[T comparable](all []T, one T) bool { return Index(all, one) >= 0 }

// SortedKeys returns the keys of a map in ascending order, or nil if it has none.
func SortedKeys[V any](all map[string]V) (keys []string) {
	for key := range all {
		keys = append(keys, key)
	}
	sort.Strings(keys)
	return keys
}
