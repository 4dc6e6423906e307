// Files through the packages that build on os, and the corners that random operations miss.
package main

import (
	"bufio"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"io/ioutil"
	"os"
	"path/filepath"
	"strings"
)

func main() {
	fmt.Println(os.MkdirAll("data/n1/", 0o700), os.MkdirAll("", 0o700), os.RemoveAll(""))
	f, err := os.CreateTemp("data/n1", "state-*.tmp")
	fits, _ := filepath.Match("data/n1/state-*.tmp", f.Name())
	buffered := bufio.NewWriter(f)
	fmt.Println(err, fits, gob.NewEncoder(buffered).Encode([]int{1, 2}), buffered.Flush(), f.Close())
	fmt.Println(os.Rename(f.Name(), "data/n1/state"), errors.Is(f.Close(), os.ErrClosed))
	var back []int
	f, _ = os.Open("data/n1/state")
	fmt.Println(gob.NewDecoder(f).Decode(&back), back)
	other, _ := os.Create("data/copy")
	fmt.Println(io.Copy(other, strings.NewReader("one\ntwo\n")))
	fmt.Println(ioutil.WriteFile("data/old", []byte("x"), 0o600), os.Chmod("data/none", 0o600))
	fmt.Println(ioutil.ReadFile("data/old/"))
	fmt.Println(os.ReadFile(""))
	fmt.Println(os.CreateTemp("data", "a/b"))

	entries, err := os.ReadDir("data")
	older, _ := ioutil.ReadDir("data")
	for i, one := range entries {
		fmt.Println(one.Name(), one.IsDir(), one.Type(), older[i].Name(), err)
	}
	_, err = os.ReadDir("data/old")
	fmt.Println(err != nil)
	folder, _ := os.Open("data")
	for _, count := range []int{2, 2, 2, 0} {
		names, err := folder.Readdirnames(count)
		fmt.Println(len(names), err)
	}
	for _, pattern := range []string{"data/*", "./data/*/s*", "none/*", "data/old", "["} {
		fmt.Println(filepath.Glob(pattern))
	}
	fmt.Println(filepath.WalkDir("data", func(name string, e fs.DirEntry, err error) error {
		if fmt.Println(name, e.IsDir(), err); name == "data/n1" {
			return filepath.SkipDir
		}
		return nil
	}))
	fmt.Println(filepath.Walk("none", func(_ string, _ fs.FileInfo, err error) error { return err }))
	fmt.Println(fs.ReadFile(os.DirFS("data"), "copy"))
	whole, _ := filepath.Abs("data/old")
	fmt.Println(os.ReadFile(whole))
	made, err := os.MkdirTemp("", "node")
	fmt.Println(filepath.Dir(made) == os.TempDir(), err, os.Remove(made))

	var none *os.File
	fmt.Println(none.Close(), none.Sync())
	fmt.Fprintln(os.Stdout, os.Stdout.Name(), os.Setenv("ROLE", "leader"), os.Getenv("ROLE"))
}
