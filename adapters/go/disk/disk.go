// Package disk has the files of a node, and says what a crash leaves of them. The stand-ins of os
// make Linux's errors on top of it. There are no links, owners, permissions or times, and the
// working folder is the root.
package disk

import (
	"fmt"
	"path"
	"sort"
	"strings"
	"syscall"

	"scrutineer/sched"
)

// An Inode is a file or a folder.
type Inode struct {
	Data    string
	Entries map[string]*Inode // nil for a file
	IsLog   bool              // what is written here is dropped, since it would have no end

	// Only with a loss of power.
	syncedData    string
	syncedEntries map[string]*Inode
}

var (
	// Root is the disk of the current life.
	Root = NewFolder()
	// LosesPower says whether a crash may drop what was not synced.
	LosesPower bool
	// AfterChange is called at each place where a crash may come. Its text is only for traces.
	AfterChange = func(what string) {}

	missedFolders map[string]string // with the line that has missed each, in this step
)

// Temporary is the one folder that a new disk has.
const Temporary = "/tmp"

func init() { Mount(nil) }

// NewFolder returns an empty folder that has no name yet.
func NewFolder() *Inode { return &Inode{Entries: map[string]*Inode{}} }

// IsFolder is false for nil too.
func (n *Inode) IsFolder() bool { return n != nil && n.Entries != nil }

// Names returns the entries of a folder in their order.
func (n *Inode) Names() []string { return namesIn(n.Entries) }

func namesIn[T any](entries map[string]T) (names []string) {
	for name := range entries {
		names = append(names, name)
	}
	sort.Strings(names)
	return names
}

// A Place is a name in a folder. Its Inode is nil if nothing has that name.
type Place struct {
	Folder *Inode
	Name   string
	*Inode
}

// Find fails if a folder on the way is missing.
func Find(name string) (Place, error) {
	sched.Admit()
	sched.Poll()
	sched.Touch()
	at := Place{Inode: Root}
	if name == "" {
		return at, syscall.ENOENT
	}
	isSlash := func(c rune) bool { return c == '/' }
	for _, part := range strings.FieldsFunc(path.Clean("/"+name), isSlash) {
		if at.Inode == nil {
			return at, syscall.ENOENT
		} else if !at.IsFolder() {
			return at, syscall.ENOTDIR
		}
		at = Place{at.Inode, part, at.Entries[part]}
	}
	if strings.HasSuffix(name, "/") && at.Inode != nil && !at.IsFolder() {
		return at, syscall.ENOTDIR
	}
	return at, nil
}

// Existing also fails if the name itself is missing.
func Existing(name string) (Place, error) {
	at, err := Find(name)
	if err == nil && at.Inode == nil {
		err = syscall.ENOENT
	}
	return at, err
}

// Put gives the name to an inode; nil removes it.
func (p Place) Put(n *Inode) {
	if p.Folder.Entries[p.Name] = n; n == nil {
		delete(p.Folder.Entries, p.Name)
	}
}

// Changed comes after each operation that changes the disk.
func Changed(verb, name string) {
	what := ""
	if sched.Watching {
		what = sched.DidHere(verb+" "+name, sched.ChangesDisk)
	}
	AfterChange(what)
}

// Fails comes before each operation that changes or syncs the disk. It returns `number` if the
// search lets the operation fail, which then changes nothing.
func Fails(verb, name string, number syscall.Errno) error {
	if sched.Fails(sched.WriteFault, verb, name) {
		return number
	}
	return nil
}

// MissFolder notes that a file could not be made for want of its folder.
func MissFolder(file string) {
	if sched.Live.HasHadTrouble { // the code may have failed to make it
		return
	} else if missedFolders == nil {
		missedFolders = map[string]string{}
	}
	missedFolders[path.Dir(file)] = sched.Callers()
}

// EndStep refuses a step that has not made such a folder. A real machine would have it, and code
// that ignores the error would be checked without its disk.
func EndStep() {
	for _, folder := range namesIn(missedFolders) {
		if _, err := Existing(folder); err != nil {
			sched.Live.Unsupported = fmt.Sprintf("%s: the folder %s does not exist, since the disk "+
				"starts empty; let the adapter call os.MkdirAll", missedFolders[folder], folder)
		}
	}
	missedFolders = nil
}
