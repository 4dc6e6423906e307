// Package named is a dependency with a go.mod of its own. It is rewritten.
package named

// Readers is generic, so it is compiled with the package that calls it.
func Readers[T any](values ...T) (readers []func() T) {
	for _, v := range values {
		readers = append(readers, func() T { return v })
	}
	return readers
}
