// Seeded random operations on a few names and open files, with all results and errors.
package main

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"sort"
	"syscall"
)

var seed uint64

// Package rand has a stand-in of its own.
func below(n int) int {
	seed = seed*6364136223846793005 + 1442695040888963407
	return int(seed>>33) % n
}

func pick[T any](all ...T) T { return all[below(len(all))] }

func name() string { return "top/" + pick("a", "a", "b", "b", "d", "d/a", "d/e", "d/e/a", "./a") }
func data() []byte { return []byte(pick("", "x", "term=1", "a longer line\n")) }

func show(values ...any) {
	for i, value := range values {
		if err, ok := value.(error); ok {
			values[i] = fmt.Sprintf("%T %v %v %v", err, err, os.IsNotExist(err), os.IsExist(err))
		}
	}
	fmt.Printf("%q\n", fmt.Sprintln(values...))
}

func describe(i fs.FileInfo, err error) any {
	if err != nil {
		return err
	} else if i.IsDir() {
		return i.Name() + "/"
	}
	return fmt.Sprint(i.Name(), " ", i.Size(), i.Mode().IsRegular())
}

func onNames() {
	a, b := name(), name()
	switch below(9) {
	case 0:
		show("write", os.WriteFile(a, data(), 0o600))
	case 1:
		text, err := os.ReadFile(a)
		show("read", string(text), err)
	case 2:
		show("rename", os.Rename(a, b))
	case 3:
		show("remove", os.Remove(a))
	case 4:
		show("mkdir", os.Mkdir(a, 0o700))
	case 5:
		show("mkdirall", os.MkdirAll(a, 0o700))
	case 6:
		show("stat", describe(os.Stat(a)))
	case 7:
		show("truncate", os.Truncate(a, int64(below(9))))
	case 8:
		// The name of the failing call differs between releases of Go.
		show("removeall", errors.Is(os.RemoveAll(a), syscall.ENOTDIR))
	}
}

func onFile(f *os.File) {
	buffer := make([]byte, below(6))
	if i, err := f.Stat(); err == nil && i.IsDir() {
		show("folder", f.Sync(), f.Close())
		return
	}
	switch below(12) {
	case 0, 1, 2:
		show(f.Write(data()))
	case 3, 4:
		count, err := f.Read(buffer)
		show("read", string(buffer[:count]), err)
	case 5:
		count, err := f.ReadAt(buffer, int64(below(9)))
		show("readat", string(buffer[:count]), err)
	case 6:
		show(f.WriteAt(data(), int64(below(9))))
	case 7, 8:
		show(f.Seek(int64(below(9)-3), pick(io.SeekStart, io.SeekCurrent, io.SeekEnd)))
	case 9:
		show("truncate", f.Truncate(int64(below(9)-1)))
	case 10:
		i, err := f.Stat()
		show("sync", f.Sync(), err != nil || describe(i, nil) == "")
	case 11:
		show("close", f.Close())
	}
}

func main() {
	for round := 0; round < 60; round++ {
		seed = uint64(round)
		show(round, os.RemoveAll("top"), os.Mkdir("top", 0o700))
		var open [2]*os.File
		for step := 0; step < 100; step++ {
			slot := &open[below(len(open))]
			if kind := below(10); kind < 3 {
				onNames()
			} else if kind < 5 || *slot == nil {
				var err error
				*slot, err = os.OpenFile(name(), pick(os.O_RDONLY, os.O_WRONLY, os.O_RDWR, os.O_RDWR)|
					pick(0, os.O_CREATE, os.O_CREATE, os.O_CREATE|os.O_EXCL)|
					pick(0, 0, os.O_TRUNC, os.O_APPEND, os.O_SYNC), 0o600)
				show("open", err)
			} else {
				onFile(*slot)
			}
		}
		var all []string
		show(filepath.Walk("top", func(name string, i fs.FileInfo, err error) error {
			text, _ := os.ReadFile(name)
			all = append(all, fmt.Sprint(name, describe(i, err), string(text)))
			return nil
		}), all, sort.StringsAreSorted(all))
	}
}
