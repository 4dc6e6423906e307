// Package tally has the name of a library of metrics, but it holds the vote.
package tally

type Box struct{ Cast bool }
