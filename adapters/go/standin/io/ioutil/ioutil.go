// Package ioutil has the old names for some functions of package os.
package ioutil

import (
	"io/fs"

	"scrutineer/standin/os"
)

var ReadFile, WriteFile, TempDir = os.ReadFile, os.WriteFile, os.MkdirTemp

func ReadDir(name string) ([]fs.FileInfo, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	return f.Readdir(-1)
}
