// A library that is newer than the tested versions may behave in a way that our patches hide.

package settings

import (
	"scrutineer/node"
	"scrutineer/program"
	"scrutineer/sched"
)

var takesUntestedVersions bool

// OfferUntestedVersions declares the setting that accepts such a library.
func OfferUntestedVersions() {
	DeclareSwitch("untested_versions", "goes on, under a remark, with a client that is "+
		"newer than the newest tested one", &takesUntestedVersions)
}

// RequireTestedVersions refuses such a library, unless the setting is on.
func RequireTestedVersions() {
	if program.Build.Untested != "" && !takesUntestedVersions {
		sched.RefuseIf(node.OfPatch(program.Build.Untested +
			"; require a tested version in go.mod, or go on with --set untested_versions=true"))
	}
}

// Warnings returns the member `warns` of the answer to hello.
func Warnings() []string {
	if program.Build.Untested == "" || !takesUntestedVersions {
		return nil
	}
	return []string{program.Build.Untested + ", so the verdict may be wrong"}
}
