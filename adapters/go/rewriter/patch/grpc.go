// This file describes the patch of gRPC, which every build applies beside its client's patches.

package patch

import "scrutineer/rewriter/importpath"

// GRPC connects the real library to its stand-in. A version without these methods has no stand-in.
var GRPC = &Client{Patches: map[string][]Patch{importpath.GRPC: {{
	File:      "grpc/patches/entries.go",
	Replaces:  "(*ClientConn).Invoke (*ClientConn).NewStream (*Server).RegisterService",
	AppliesIf: declares("(*ClientConn).Invoke"),
	Edits: []Edit{{Anywhere, `type ClientConn struct \{`, "$0 simulatedConn;"},
		{Anywhere, `type Server struct \{`, "$0 simulatedServer;"}},
}}}}
