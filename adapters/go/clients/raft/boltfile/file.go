// Package boltfile keeps a store of raft-boltdb as one file of the simulated disk, so that code
// which looks for that file, or removes it, works. A transaction is one write.
package boltfile

import (
	"errors"
	"io/fs"
	"syscall"

	"scrutineer/disk"
	"scrutineer/sched"
)

// These have the texts of bolt's own errors.
var (
	errInvalid  = errors.New("invalid database")
	errNotOpen  = errors.New("database not open")
	errReadOnly = errors.New("database is in read-only mode")
)

// Options are the options of raft-boltdb that change its behaviour.
type Options struct {
	Path             string
	NoSync, ReadOnly bool
}

// A File is an open store.
type File struct {
	options  Options
	inode    *disk.Inode
	isClosed bool

	content Content `state:"-"` // This is the parsed form of `text`.
	text    string  `state:"-"`

	// If the write after a cut of its log's end fails, raft forgets that cut and never catches up. No
	// service can mend that, so this write succeeds.
	hasCutLog bool
}

// Open makes the file if it is missing. The list has the files that the node has opened before.
func Open(options Options, others []*File) (*File, error) {
	at, err := disk.Find(options.Path)
	switch {
	case err == syscall.ENOENT && !options.ReadOnly:
		disk.MissFolder(options.Path)
	case err != nil:
	case at.IsFolder():
		err = syscall.EISDIR
	case at.Inode == nil && options.ReadOnly:
		err = syscall.ENOENT
	case at.Inode == nil || at.Data == "":
		at.Inode, err = create(options.Path, at)
	}
	if err != nil {
		return nil, &fs.PathError{Op: "open", Path: options.Path, Err: err}
	}
	for _, other := range others {
		if other.inode == at.Inode && !other.isClosed && !(options.ReadOnly && other.options.ReadOnly) {
			sched.Refuse(options.Path + " is open already, so bolt would wait for its lock; pass one " +
				"BoltStore as both stores, or use two files")
		}
	}
	f := &File{options: options, inode: at.Inode}
	if _, err := f.Read(); err != nil {
		return nil, err
	}
	return f, nil
}

func create(path string, at disk.Place) (*disk.Inode, error) {
	if err := disk.Fails("create", path, syscall.ENOSPC); err != nil {
		return nil, err
	} else if at.Inode == nil {
		at.Inode = &disk.Inode{}
		at.Put(at.Inode)
	}
	at.Data = header
	at.Sync() // Bolt syncs a new file even with NoSync.
	disk.Changed("creates", path)
	return at.Inode, nil
}

// Close may be called twice.
func (f *File) Close() { f.isClosed = true }

// Read returns content that the caller must not change. The view may read even a closed store.
func (f *File) Read() (Content, error) {
	if sched.Touch(); f.isClosed && !sched.IsOutside() {
		return Content{}, errNotOpen
	} else if f.text != f.inode.Data {
		content, isStore := Parse(f.inode.Data)
		if !isStore {
			return Content{}, errInvalid
		}
		f.content, f.text = content, f.inode.Data
	}
	return f.content, nil
}

// Update runs a transaction. If `change` or the write fails, the file stays as it is.
func (f *File) Update(change func(*Content) error) error {
	content, err := f.Read()
	if f.options.ReadOnly {
		return errReadOnly
	} else if err != nil {
		return err
	}
	content = content.clone()
	if err := change(&content); err != nil {
		return err
	}
	if !f.hasCutLog {
		if err := disk.Fails("write", f.options.Path, syscall.ENOSPC); err != nil {
			return &fs.PathError{Op: "write", Path: f.options.Path, Err: err}
		}
	}
	f.hasCutLog = content.LastIndex() < f.content.LastIndex()
	text := content.text()
	if text == f.text && (f.options.NoSync || !disk.LosesPower) {
		return nil // Each start stores its term again, which needs no crash point.
	}
	if f.content, f.text, f.inode.Data = content, text, text; !f.options.NoSync {
		f.inode.Sync()
	}
	disk.Changed("writes", f.options.Path)
	return nil
}

// Sync makes the transactions of a store with NoSync durable.
func (f *File) Sync() error {
	err := disk.Fails("sync", f.options.Path, syscall.EIO)
	if err == nil && disk.LosesPower {
		f.inode.Sync()
		disk.Changed("syncs", f.options.Path)
	}
	return err
}
