// Package filepath walks the files in package disk.
package filepath

import (
	"io/fs"
	"path/filepath"
	"strings"

	"scrutineer/standin/os"
)

// anyPath is a file system that also accepts absolute paths, so that io/fs can do the walking.
type anyPath struct{}

func (anyPath) Stat(name string) (fs.FileInfo, error) { return os.Lstat(name) }

func (anyPath) Open(name string) (fs.File, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	return f, nil
}

func Abs(name string) (string, error) { return filepath.Join("/", name), nil }

func EvalSymlinks(name string) (string, error) {
	if _, err := os.Lstat(name); err != nil {
		return "", err
	}
	return filepath.Clean(name), nil
}

func Glob(pattern string) ([]string, error) {
	// The working folder is the root, so an absolute pattern only adds a slash to each name.
	below := strings.TrimPrefix(pattern, "/")
	names, err := fs.Glob(anyPath{}, below)
	if err != nil {
		return nil, filepath.ErrBadPattern
	}
	for i := range names {
		names[i] = strings.TrimSuffix(pattern, below) + names[i]
	}
	return names, nil
}

func WalkDir(root string, visit fs.WalkDirFunc) error { return fs.WalkDir(anyPath{}, root, visit) }

func Walk(root string, visit filepath.WalkFunc) error {
	return WalkDir(root, func(name string, entry fs.DirEntry, err error) error {
		var information fs.FileInfo
		if err == nil {
			information, err = entry.Info()
		}
		return visit(name, information, err)
	})
}
