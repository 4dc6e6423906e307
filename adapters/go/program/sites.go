package program

import (
	"path"
	"strconv"
	"strings"
)

// A Site is a place at which a goroutine may wait or start, or at which a closure is made.
type Site struct {
	Where   string   // Where is a line such as "node.go:37", or describes a site of the runtime.
	Order   int      // Order numbers all sites of the program. A site of the runtime has 0.
	Key     uint32   // Key identifies a site of the source even after most edits of its file.
	Name    string   // Only a line's later sites have a name, such as "node.go:37#2".
	Names   []string // Names lists the live variables. A leading & marks one that may change.
	Starts  string   // A go statement here calls this function.
	Unlocks bool     // The goroutine that starts here unlocks what its parent has locked.

	TouchesLater bool // The statement may access shared data after its wait.
}

// IsBefore gives all sites a fixed order.
func (s *Site) IsBefore(other *Site) bool {
	return s.Order < other.Order || s.Order == other.Order && s.Where < other.Where
}

// UniqueName distinguishes the site from others on the same line.
func (s *Site) UniqueName() string {
	if s.Name == "" {
		return s.Where
	}
	return s.Name
}

// IsInSource reports whether the site is in rewritten code, as opposed to the runtime.
func (s *Site) IsInSource() bool { return s.Order > 0 }

// IsInAdapter reports whether the site is in the file that calls sim.Main.
func (s *Site) IsInAdapter() bool {
	file, _ := s.position()
	return file == path.Base(AdapterFile)
}

func (s *Site) position() (file string, line int) {
	file, number, _ := strings.Cut(s.Where, ":")
	line, _ = strconv.Atoi(number)
	return file, line
}

// Line returns the full path and the line of a site in rewritten code.
func (s *Site) Line() (_ Line, isKnown bool) {
	file, line := s.position()
	folder, name := path.Split(file)
	for _, p := range Packages {
		if p.ShortFolder == folder && line > 0 {
			return Line{File: path.Join(p.Folder, name), Line: line}, true
		}
	}
	return Line{}, false
}
