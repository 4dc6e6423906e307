// Package standin has, at the path of a standard package, the names that take the place of that
// package's own. The rewriter reads these folders: it replaces each name that they export, and
// leaves all other names as they are, or refuses them (rewriter/foreign.go).
package standin
