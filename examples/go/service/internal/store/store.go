// Package store keeps a node's vote in a file.
package store

import (
	"encoding/json"
	"log"
	"os"
	"path/filepath"
)

// State is what a node must remember after a crash.
type State struct {
	Term     int    `json:"term"`
	VotedFor string `json:"voted_for"`
}

// File is the state file in one folder.
type File struct{ folder, name string }

// Open returns the zero state at a first start.
func Open(folder string) (File, State) {
	check(os.MkdirAll(folder, 0o700))
	f, state := File{folder, filepath.Join(folder, "state.json")}, State{}
	text, err := os.ReadFile(f.name)
	if !os.IsNotExist(err) {
		check(err)
	}
	if len(text) > 0 {
		check(json.Unmarshal(text, &state))
	}
	return f, state
}

// Save replaces the file in one step, and returns when a loss of power cannot undo that.
func (f File) Save(state State) {
	file, err := os.Create(f.name + ".new")
	check(err)
	check(json.NewEncoder(file).Encode(state))
	check(file.Sync())
	check(file.Close())
	check(os.Rename(file.Name(), f.name))
	folder, err := os.Open(f.folder)
	check(err)
	check(folder.Sync())
	check(folder.Close())
}

// A node that cannot keep its vote must not go on.
func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
