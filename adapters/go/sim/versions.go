// A client that is newer than the tested versions. rewriter/versions.go finds it.

package sim

import "scrutineer/sched"

var takesUntestedVersions = func() bool { return false }

func offerUntestedVersions() {
	takesUntestedVersions = optionalSwitch("untested_versions",
		"goes on, under a remark, with a client that is newer than the newest tested one")
}

func warnOfUntestedVersions(hello Object) {
	if sched.Build.Untested != "" && takesUntestedVersions() {
		hello["warns"] = []string{sched.Build.Untested + ", so the verdict may be wrong"}
	}
}

// A start makes this test, because the first hello comes without the user's settings.
func requireTestedVersions() {
	if sched.Build.Untested != "" && played.Name != "" && !takesUntestedVersions() {
		sched.Live.Unsupported = sched.Build.Untested +
			"; require a tested version in go.mod, or go on with --set untested_versions=true"
	}
}
