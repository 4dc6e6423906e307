// Prints all that depends on the version in go.mod.
package main

import (
	"fmt"
	"runtime"
	"runtime/debug"
	"strings"
	"time"

	"versions/library/kept"
	"versions/library/named"
)

//scrutineer:rewrite versions/library/named

type readers []func() int

func (all *readers) add(read func() int) { *all = append(*all, read) }

func (all *readers) show(title string) {
	for _, read := range *all {
		title += fmt.Sprint(" ", read())
	}
	fmt.Println(title)
	*all = nil
}

var seen readers

// A file that only some compilers read adds itself.
var ofOtherFiles = map[string]func(){}

func library() {
	defer func() { fmt.Printf("panic(nil) %T\n", recover()) }()
	fmt.Println("capacity of a timer", cap(time.NewTimer(time.Hour).C))
	// Before Go 1.23, the rewriter spells out the settings that are 0 anyway.
	isSpelled := runtime.Version() < "go1.23"
	info, _ := debug.ReadBuildInfo()
	for _, one := range info.Settings {
		for _, setting := range strings.Split(one.Value, ",") {
			if one.Key == "DefaultGODEBUG" && !(isSpelled && strings.HasSuffix(setting, "=0")) {
				fmt.Println(setting)
			}
		}
	}
	panic(nil)
}

func main() {
	threeClauses()
	ranges()
	channels()
	behindLineDirective()
	for _, name := range []string{"go1.18", "go1.22"} {
		if run := ofOtherFiles[name]; run != nil {
			run()
			seen.show("a file for " + name)
		}
	}
	seen = append(kept.Readers(1, 2), named.Readers(3, 4)...)
	seen.show("dependencies")
	library()
}
