// Package standin has, at the path of a standard package, the names that take the place of that
// package's own. The rewriter reads these folders: it replaces each name that they export, and
// leaves all other names as they are, or refuses them (rewriter/foreign.go). A function OfT wraps a
// real *T in a value with other methods, and the rewriter sends each method of T through it. A
// stand-in with an init function is linked whenever its real package is.
package standin
