// Package standin is the root of the stand-ins. A stand-in lies at the import path of a real
// package, such as standin/net/http, and replaces some of its names. Each of these names behaves as
// the real package documents it, so comments here only explain differences.
//
// The rewriter replaces each name that a stand-in exports. It leaves all other names as they are,
// or refuses them. A function OfT wraps a real *T in a value with other methods, and the rewriter
// sends each method call of T through it. A stand-in with an init function is linked whenever its
// real package is. The names in a file whole.go count only in the build with whole clients.
package standin
