// This file works out which files a crash leaves.

package disk

import (
	"path"
	"strings"

	"scrutineer/lists"
)

// An Image maps the path of each file to its content, or to true for a log. The path of an empty
// folder ends in "/".
type Image = map[string]any

// Mount makes the disk of a new incarnation. All that has survived counts as synced.
func Mount(image Image) {
	Root, hasChanged, missedFolders = NewFolder(), false, nil
	Root.add(Temporary[1:]+"/", "")
	for name, content := range image {
		Root.add(name, content)
	}
}

func (n *Inode) add(name string, content any) {
	first, rest, isFolder := strings.Cut(name, "/")
	if isFolder && n.Entries[first] == nil {
		n.Entries[first] = NewFolder()
	} else if !isFolder {
		text, isText := content.(string)
		n.Entries[first] = &Inode{Data: text, IsLog: !isText}
		n.Entries[first].syncContent()
	}
	n.syncContent()
	if rest != "" {
		n.Entries[first].add(rest, content)
	}
}

func (n *Inode) syncContent() {
	if LosesPower {
		n.syncedData, n.syncedEntries = n.Data, nil
		for name := range n.Entries {
			n.syncEntry(name)
		}
	}
}

func (n *Inode) syncEntry(name string) {
	if n.syncedEntries == nil {
		n.syncedEntries = map[string]*Inode{}
	}
	n.syncedEntries[name] = n.Entries[name]
}

// Sync makes the data of a file durable, or the names in a folder. It also syncs the path from the
// root to this inode, as Linux's file systems do, although POSIX does not promise it.
func (n *Inode) Sync() {
	if LosesPower {
		n.syncContent()
		Root.syncPathTo(n)
	}
}

func (n *Inode) syncPathTo(end *Inode) bool {
	for name, one := range n.Entries {
		if one == end || one.syncPathTo(end) {
			n.syncEntry(name)
			return true
		}
	}
	return false
}

// A Loss says whether a crash drops the unsynced names, the unsynced data, or both.
type Loss struct {
	OfNames, OfData bool
}

// Losses returns the possible losses of a crash, the worst first. A file system may store a new
// name before the data behind it, and so leave an empty file.
func Losses() []Loss {
	if LosesPower {
		return []Loss{{true, true}, {false, true}, {false, false}}
	}
	return []Loss{{}}
}

// Image returns the files that remain after this loss.
func (l Loss) Image() Image {
	image := Image{}
	l.walk(Root, "", image, map[*Inode]bool{})
	delete(image, Temporary[1:]+"/")
	return image
}

// walk adds an inode to the image. If a folder and its parent have swapped places, the synced names
// may form a cycle. No file system puts a folder inside itself, so the walk skips its own
// ancestors.
func (l Loss) walk(n *Inode, name string, image Image, isInside map[*Inode]bool) {
	entries, data := n.Entries, n.Data
	if l.OfNames {
		entries = n.syncedEntries
	}
	if l.OfData {
		data = n.syncedData
	}
	isEmpty := true
	isInside[n] = true
	for below, one := range entries {
		if !isInside[one] {
			isEmpty = false
			l.walk(one, path.Join(name, below), image, isInside)
		}
	}
	switch delete(isInside, n); {
	case n.IsLog:
		image[name] = true
	case !n.IsFolder():
		image[name] = data
	case isEmpty && name != "":
		image[name+"/"] = ""
	}
}

// Lost returns the paths that this loss changes.
func (l Loss) Lost() []string {
	whole, left, lost := Loss{}.Image(), l.Image(), map[string]bool{}
	for _, image := range []Image{whole, left} {
		for name := range image {
			if whole[name] != left[name] && !strings.HasSuffix(name, "/") {
				lost[name] = true
			}
		}
	}
	return lists.SortedKeys(lost)
}
