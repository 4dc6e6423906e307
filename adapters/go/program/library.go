// A service on a library of consensus runs mostly that library's code. Its author looks for a
// mistake in the service, so reports prefer the service's lines.

package program

import (
	"path"
	"strings"
)

// Library is empty unless the build has patched such a library.
var Library struct {
	Name string
	Loop string // Of the library's goroutines, only the one with this name tells why a node hangs.
	Path string // The import paths of the library's packages begin with this text.

	ReliesOn func() []string // The settings and the latest start decide these assumptions.
}

func (p *Package) isOfLibrary() bool {
	return Library.Path != "" && p != nil && strings.HasPrefix(p.Path, Library.Path)
}

// IsInLibrary reports whether the line is in a package of the Library.
func (l Line) IsInLibrary() bool { return packageOf(l.File).isOfLibrary() }

// IsInLibrary reports whether the site is in a package of the Library.
func (s *Site) IsInLibrary() bool { return s.isIn((*Package).isOfLibrary) }

// IsInDependency reports whether the site is in a module that Go has downloaded.
func (s *Site) IsInDependency() bool {
	return s.isIn(func(p *Package) bool { return strings.Contains(p.Folder, "@v") })
}

// PoolPaths lists the beginnings of the import paths of a database's rewritten clients.
var PoolPaths []string

// IsInPool reports whether the site is in one of these clients, or in a whole one. Its line would
// tell the user nothing.
func (s *Site) IsInPool() bool {
	return s.isIn(func(p *Package) bool {
		for _, one := range PoolPaths {
			if strings.HasPrefix(p.Path, one) {
				return true
			}
		}
		return p.IsClient
	})
}

func (s *Site) isIn(fits func(*Package) bool) bool {
	folder, _ := path.Split(s.Where)
	for i := range Packages {
		if p := &Packages[i]; p.ShortFolder == folder && fits(p) {
			return true
		}
	}
	return false
}
