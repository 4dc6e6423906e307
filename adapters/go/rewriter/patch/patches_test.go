package patch

import (
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"scrutineer/lists"
	"scrutineer/rewriter/try"
)

// apply patches a library of one file. It returns all resulting text, or the error's message.
func apply(one Patch, version, library, patch string) (text string) {
	one.File = "store/patch.go"
	c := Client{Patches: map[string][]Patch{"a.test/store": {one}}}
	target := Package{"a.test/store", &Module{Version: version},
		[]File{{Text: "package store\n" + library}}}
	read := func(string) File { return File{Text: "package store\n" + patch} }
	if err := try.Catch(func() {
		for _, f := range c.Apply(target, read) {
			text += f.Text + "\n"
		}
	}); err != nil {
		return err.Error()
	}
	return text
}

func TestAPatchReplacesExactlyWhatItLists(t *testing.T) {
	const dial, other = "func (c *Client) Dial() {}", "func (p *Pool) Dial() {}"
	required := Patch{Replaces: "(*Client).Dial"}
	optional := Patch{ReplacesIfPresent: "(*Client).Dial", RequiredFrom: "1.9"}
	conditional := Patch{AppliesIf: declares("Client.timeout"), RequiredFrom: "1.9"}
	for _, one := range []struct {
		patch                  Patch
		version, library, want string
	}{
		{required, "", dial + ";" + other, "(c *Client) real_Dial() {};" + other},
		{required, "v1.2.3", other,
			"patch.go does not fit a.test/store v1.2.3: the library has no function (*Client).Dial"},
		{Patch{}, "", dial, "already declares (*Client).Dial"},
		{Patch{Replaces: "(*Pool).Dial"}, "", other, "does not define it"},
		{optional, "v1.8.0", dial, "real_Dial"},
		{optional, "v1.8.0", other, dial},
		{optional, "", other, dial},
		{optional, "v1.10.0", other, "has no function"},
		{conditional, "v1.9.0", "type Client struct{ port, timeout int }", dial},
		{conditional, "v1.9.0", "type Client struct{ limit int }", "lacks a declaration"},
	} {
		if got := apply(one.patch, one.version, one.library, dial); !strings.Contains(got, one.want) {
			t.Errorf("%s %s: got %q, want %q in it", one.version, one.library, got, one.want)
		}
	}
}

func TestOnlyDeclarationsChooseTheVersion(t *testing.T) {
	for _, one := range []struct {
		condition func(Declarations) bool
		library   string
		applies   bool
	}{
		{lacks("opWatch"), "// func opWatch() is gone.", true},
		{lacks("opWatch"), "func  opWatch () {}", false},
		{declares("Mutex.timeoutFactor"), "type Pool struct{ timeoutFactor int }", false},
		{dropsQueueErrors, "func txPipelineReadQueued() { /* cmd.SetErr(err) */ }", true},
		{dropsQueueErrors, "func (*baseClient) txPipelineReadQueued() { cmd.SetErr(err) }", false},
	} {
		got := apply(Patch{AppliesIf: one.condition}, "", one.library, "var patched bool")
		if strings.Contains(got, "var patched") != one.applies {
			t.Errorf("%s: got %q, want applied = %v", one.library, got, one.applies)
		}
	}
}

func TestEveryFileInAFolderOfPatchesIsListed(t *testing.T) {
	listed, found := map[string]bool{}, map[string]bool{}
	for _, c := range Clients {
		for _, patches := range c.Patches {
			for _, one := range patches {
				if one.File == "" { // This patch has only edits.
					continue
				}
				file := filepath.Join("../../clients", one.File)
				listed[file] = true
				for _, sibling := range try.Must(filepath.Glob(filepath.Dir(file) + "/*.go")) {
					found[sibling] = true
				}
			}
		}
	}
	if len(found) == 0 || !reflect.DeepEqual(listed, found) {
		t.Errorf("listed: %v\nfound: %v", lists.SortedKeys(listed), lists.SortedKeys(found))
	}
}
