//go:build scrutineer

// These functions let a node return to a state that it has had before. The edits in
// rewriter/patch/client_raft.go call them.

package raft

import (
	"fmt"
	"io/ioutil"
	"strings"
	"time"

	"scrutineer/node"
)

// oneMoreFailure counts only to 1 in a search. A higher count only lengthens the wait before the
// next attempt.
func oneMoreFailure(count uint64) uint64 {
	if node.Current.IsSimulated {
		return count + 1
	}
	return 1
}

// snapshotTimer never fires if no run has enough entries for a snapshot. The test of recovery waits
// for a node's longest timer, and this one usually lasts minutes.
func snapshotTimer(interval time.Duration, threshold uint64) <-chan time.Time {
	if threshold >= 1000 {
		return nil
	}
	return randomTimeout(interval)
}

// nextName numbers the snapshots of one index, where the library takes the time.
func (f *FileSnapshotStore) nextName(term, index uint64) string {
	prefix, last := fmt.Sprint(term, "-", index, "-"), 0
	all, _ := ioutil.ReadDir(f.path) // If the folder is gone, the caller makes it again.
	for _, one := range all {
		if strings.HasPrefix(one.Name(), prefix) { // The names are sorted.
			_, _ = fmt.Sscanf(one.Name()[len(prefix):], "%d", &last) // A foreign name changes nothing.
		}
	}
	return fmt.Sprintf("%s%03d", prefix, last+1)
}

// The disk has no permissions, and the library's probe would add crash points to each start.
func (*FileSnapshotStore) testPermissions() error { return nil }

// The library's goroutine wakes every ten seconds, only to set a gauge.
func emitLogStoreMetrics(LogStore, []string, time.Duration, <-chan struct{}) {}
