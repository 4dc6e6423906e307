// The tests reach the disk as a node does: through the stand-in of os, on the scheduler.

package disk_test

import (
	"errors"
	"fmt"
	"io/fs"
	"math/rand"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"syscall"
	"testing"

	"scrutineer/disk"
	"scrutineer/node"
	"scrutineer/program"
	"scrutineer/sched"
	standin "scrutineer/standin/os"
	"scrutineer/state"
	"scrutineer/step"
)

// boot runs f as the first step of a node that finds this image on its disk.
func boot(t *testing.T, image disk.Image, options step.Options, f func()) {
	t.Helper()
	sched.Restart()
	disk.Mount(image)
	sched.BeginStep(options)
	g := sched.Spawn(&program.Site{Where: "the test"}, f)
	if sched.Settle(); !g.HasEnded() || node.IsOver() {
		t.Fatal("the node has stopped:", node.Ending())
	}
}

func set[T any](t *testing.T, global *T, value T) {
	before := *global
	*global = value
	t.Cleanup(func() { *global = before })
}

// forSeeds stops at the first seed that fails.
func forSeeds(t *testing.T, count int, test func(random *rand.Rand)) {
	t.Helper()
	for seed := 0; seed < count; seed++ {
		if test(rand.New(rand.NewSource(int64(seed)))); t.Failed() {
			t.Fatal("the seed is", seed)
		}
	}
}

func expect[T any](t *testing.T, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("\n got %#v\nwant %#v", got, want)
	}
}

// A system is package os, or its stand-in.
type system struct {
	root      string
	writeFile func(string, []byte, fs.FileMode) error
	mkdir     func(string, fs.FileMode) error
	rename    func(string, string) error
	truncate  func(string, int64) error
	remove    func(string) error
}

var ours = system{"", standin.WriteFile, standin.Mkdir, standin.Rename, standin.Truncate,
	standin.Remove}

// randomChange returns an operation, which often fails.
func randomChange(random *rand.Rand) func(system) error {
	names := []string{"/a", "/b", "/a/a", "/a/b", "/b/a", "/a/a/a", "/./b"}
	name, other := names[random.Intn(len(names))], names[random.Intn(len(names))]
	size := random.Intn(5)
	all := []func(system) error{
		func(s system) error { return s.writeFile(s.root+name, []byte("term"[:size]), 0o600) },
		func(s system) error { return s.mkdir(s.root+name, 0o700) },
		func(s system) error { return s.rename(s.root+name, s.root+other) },
		func(s system) error { return s.truncate(s.root+name, int64(size)) },
		func(s system) error { return s.remove(s.root + name) },
	}
	return all[random.Intn(len(all))]
}

// realImage reads a real folder.
func realImage(t *testing.T, root string) disk.Image {
	image := disk.Image{}
	expect(t, filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || path == root {
			return err
		}
		name := strings.TrimPrefix(path, root+"/")
		delete(image, filepath.Dir(name)+"/") // Only an empty folder is listed.
		if entry.IsDir() {
			image[name+"/"] = ""
			return nil
		}
		text, err := os.ReadFile(path)
		image[name] = string(text)
		return err
	}), nil)
	return image
}

func TestChangesHaveTheErrorsAndTheEffectsOfARealDisk(t *testing.T) {
	forSeeds(t, 40, func(random *rand.Rand) {
		real := system{t.TempDir(), os.WriteFile, os.Mkdir, os.Rename, os.Truncate, os.Remove}
		boot(t, nil, step.Options{}, func() {
			for k := 0; k < 50 && !t.Failed(); k++ {
				change := randomChange(random)
				got, want := change(ours), change(real)
				// A known difference: a folder is renamed over a file inside itself. Both refuse that.
				if !errors.Is(got, syscall.ENOTDIR) || !errors.Is(want, syscall.EINVAL) {
					expect(t, fmt.Sprint(got), strings.ReplaceAll(fmt.Sprint(want), real.root, ""))
				}
				expect(t, disk.Loss{}.Image(), realImage(t, real.root))
			}
		})
	})
}

func TestFindSaysWhyANameIsMissing(t *testing.T) {
	boot(t, disk.Image{"folder/file": "x"}, step.Options{}, func() {
		for name, want := range map[string]error{
			"/": nil, "tmp": nil, "folder/": nil, "/../folder//./file": nil,
			"": syscall.ENOENT, "other": syscall.ENOENT, "other/file": syscall.ENOENT,
			"folder/file/": syscall.ENOTDIR, "folder/file/below": syscall.ENOTDIR,
		} {
			if _, err := disk.Existing(name); err != want {
				t.Errorf("%q: got %v, want %v", name, err, want)
			}
		}
	})
}

func TestEachWriteCanFailAndThenChangesNothing(t *testing.T) {
	for number, want := range []struct {
		err   error
		image disk.Image
	}{
		{nil, disk.Image{"vote": "new"}},
		{syscall.ENOSPC, disk.Image{"vote": "old"}},
		{syscall.ENOSPC, disk.Image{"vote": "old", "next": ""}},
		{syscall.EIO, disk.Image{"vote": "old", "next": "new"}},
		{syscall.ENOSPC, disk.Image{"vote": "old", "next": "new"}},
		{syscall.EIO, disk.Image{"vote": "new"}},
	} {
		boot(t, oldVote, step.Options{Fault: step.WriteFault, FaultAt: number}, func() {
			expect(t, errors.Unwrap(run("write next new; sync next; rename next vote; sync /")), want.err)
		})
		expect(t, disk.Loss{}.Image(), want.image)
		expect(t, node.Current.HasHadTrouble, want.err != nil)
	}
}

func TestAFileThatIsLeftOutKeepsOnlyItsName(t *testing.T) {
	state.LeaveOut("*.csv")
	boot(t, nil, step.Options{Fault: step.WriteFault, FaultAt: 1}, func() {
		expect(t, run("write times.csv 1,2; sync times.csv"), nil)
	})
	expect(t, disk.Loss{}.Image(), disk.Image{"times.csv": true})
}

func TestAFolderThatNobodyMakesIsRefused(t *testing.T) {
	for repair, refusal := range map[string]string{"mkdir state": "", "mkdir other": ": the folder " +
		"state does not exist, since the disk starts empty; let the adapter call os.MkdirAll"} {
		boot(t, nil, step.Options{}, func() {
			expect(t, errors.Unwrap(run("write state/vote n1")), error(syscall.ENOENT))
			expect(t, run(repair), nil)
			disk.EndStep()
			expect(t, node.Ending(), refusal)
			node.Current.Refusal = nil
		})
	}
}

// run runs commands such as "write NAME TEXT; sync NAME", until one fails.
func run(script string) (err error) {
	for _, command := range strings.Split(script, ";") {
		switch words := strings.Fields(command); words[0] {
		case "write":
			err = standin.WriteFile(words[1], []byte(words[2]), 0o600)
		case "mkdir":
			err = standin.Mkdir(words[1], 0o700)
		case "rename":
			err = standin.Rename(words[1], words[2])
		case "remove":
			err = standin.Remove(words[1])
		case "sync":
			var f *standin.File
			if f, err = standin.Open(words[1]); err == nil {
				err = f.Sync()
			}
		default:
			panic("unknown command: " + command)
		}
		if err != nil {
			break
		}
	}
	return err
}
