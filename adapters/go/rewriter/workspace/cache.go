// This file keeps results from one build to the next, and removes old ones.

package workspace

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"time"

	"scrutineer/rewriter/try"
)

// Day is the unit for the ages in Prune.
const Day = 24 * time.Hour

// Digest returns 16 hexadecimal digits that identify a list of texts.
func Digest(texts ...string) string {
	sum := sha256.New()
	for _, text := range texts {
		fmt.Fprintf(sum, "%d:%s", len(text), text)
	}
	return fmt.Sprintf("%x", sum.Sum(nil)[:8])
}

// A Fingerprint is a digest of all the texts that have been added to it, in their order.
type Fingerprint string

// Add makes the fingerprint depend on more texts.
func (f *Fingerprint) Add(texts ...string) {
	*f = Fingerprint(Digest(string(*f), Digest(texts...)))
}

func (w *Workspace) sharedFile(digest string) string {
	return filepath.Join(w.RuntimeGopath, "shared", digest)
}

// ReadShared returns the text that any workspace has stored under this digest. The digest must
// cover everything that the text depends on, except for the version of the runtime.
func (w *Workspace) ReadShared(digest string) (text string, isStored bool) {
	content, err := os.ReadFile(w.sharedFile(digest))
	return string(content), err == nil
}

// WriteShared stores a text atomically, so a parallel build never reads half of it.
func (w *Workspace) WriteShared(digest, text string) {
	part, file := filepath.Join(w.TempDir, "part"), w.sharedFile(digest)
	try.Check(os.MkdirAll(filepath.Dir(file), 0o777))
	try.Check(os.WriteFile(part, []byte(text), 0o666))
	try.Check(os.Rename(part, file))
}

var isDigest = regexp.MustCompile(`^[0-9a-f]{16}$`)

// Prune marks one entry of the cache as used, and removes the entries beside it that have not been
// used for maxAge. It ignores errors, since a later build tries again.
func Prune(inUse string, maxAge time.Duration) {
	_ = os.Chtimes(inUse, time.Now(), time.Now())
	folder := filepath.Dir(inUse)
	entries, _ := os.ReadDir(folder)
	for _, entry := range entries {
		info, err := entry.Info()
		if err == nil && isDigest.MatchString(entry.Name()) && time.Since(info.ModTime()) > maxAge {
			// Renaming comes first, so that no build finds a half-removed folder under its usual name.
			removed := filepath.Join(folder, Digest(entry.Name()))
			_ = os.RemoveAll(removed)
			_ = os.Rename(filepath.Join(folder, entry.Name()), removed)
			_ = os.RemoveAll(removed)
		}
	}
}
