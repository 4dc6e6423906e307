// Package diary is a logger that no list knows.
package diary

type Diary struct{ Lines int }
