// Package disk holds the files of a node in memory, and knows which of them survive a crash. The
// stand-in of package os builds on it. There are no links, owners, permissions or times, and the
// working folder is the root.
package disk

import (
	"fmt"
	"path"
	"strings"
	"syscall"

	"scrutineer/lists"
	"scrutineer/node"
	"scrutineer/program"
	"scrutineer/sched"
	"scrutineer/step"
	"scrutineer/trail"
)

// An Inode is a file or a folder.
type Inode struct {
	Data    string
	Entries map[string]*Inode // Entries is nil for a file.
	IsLog   bool              // Writes are dropped, because a log would grow for ever.

	// These fields are used only if LosesPower is set.
	syncedData    string
	syncedEntries map[string]*Inode
}

var (
	// Root is the top folder of the current incarnation.
	Root = NewFolder()
	// LosesPower says whether a crash may drop what was not synced.
	LosesPower bool

	// These describe the current step.
	hasChanged    bool
	missedFolders map[string]string // Each folder maps to the line that did not find it.
)

// Temporary is the one folder that a new disk has.
const Temporary = "/tmp"

func init() { Mount(nil) }

// NewFolder returns an empty folder that has no name yet.
func NewFolder() *Inode { return &Inode{Entries: map[string]*Inode{}} }

// IsFolder reports whether the inode is a folder. The inode may be nil.
func (n *Inode) IsFolder() bool { return n != nil && n.Entries != nil }

// Names returns the sorted names in a folder.
func (n *Inode) Names() []string { return lists.SortedKeys(n.Entries) }

// A Place is a name in a folder. Its Inode is nil if nothing has that name.
type Place struct {
	Folder *Inode
	Name   string
	*Inode
}

// Find resolves a path. It fails if one of the folders in the path is missing.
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

// Existing is like Find, but also fails if the last name is missing.
func Existing(name string) (Place, error) {
	at, err := Find(name)
	if err == nil && at.Inode == nil {
		err = syscall.ENOENT
	}
	return at, err
}

// Put links an inode under the name. With nil, it removes the name.
func (p Place) Put(n *Inode) {
	if p.Folder.Entries[p.Name] = n; n == nil {
		delete(p.Folder.Entries, p.Name)
	}
}

// Changed is called after each operation that changes the disk. A crash may come there.
func Changed(verb, name string) {
	what := ""
	if trail.Watching {
		what = trail.DidHere(verb+" "+name, trail.ChangesDisk)
	}
	hasChanged = true
	step.CrashPoint(what)
}

// Fails is called before each operation that changes or syncs the disk. It returns `number` if the
// search lets the operation fail. The operation must then change nothing.
func Fails(verb, name string, number syscall.Errno) error {
	if sched.Fails(step.WriteFault, verb, name) {
		return number
	}
	return nil
}

// MissFolder records that a file could not be created because its folder is missing.
func MissFolder(file string) {
	if node.Current.HasHadTrouble { // A failed Mkdir may be the cause.
		return
	} else if missedFolders == nil {
		missedFolders = map[string]string{}
	}
	missedFolders[path.Dir(file)] = program.Callers()
}

// EndStep refuses the code if a missed folder still does not exist. A real machine would have it,
// and code that ignores the error would be checked without its disk. EndStep also reports whether
// the step has changed the disk.
func EndStep() (hasWritten bool) {
	for _, folder := range lists.SortedKeys(missedFolders) {
		if _, err := Existing(folder); err != nil {
			node.MarkUnsupported(fmt.Sprintf("%s: the folder %s does not exist, since the disk "+
				"starts empty; let the adapter call os.MkdirAll", missedFolders[folder], folder))
		}
	}
	hasWritten, hasChanged, missedFolders = hasChanged, false, nil
	return hasWritten
}
