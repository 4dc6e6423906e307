// go-redis runs as it is, above a patch. The libraries of locks on top of it are rewritten.

package main

import (
	"os"
	"path/filepath"
)

const (
	goRedis8 = "github.com/go-redis/redis/v8"
	goRedis9 = "github.com/redis/go-redis/v9"
	redsync  = "github.com/go-redsync/redsync/v4"

	// The tests compare these versions with a real server, so the user's go.mod has no say.
	miniredis, miniredisVersion = "github.com/alicebob/miniredis/v2", "v2.41.0"
	gopherLua, gopherLuaVersion = "github.com/yuin/gopher-lua", "v1.1.1"
)

var pinnedForRedis = []struct{ path, version, sum, sumOfGoMod string }{
	{miniredis, miniredisVersion, "h1:LnpAh9DPc7EVkpykUnub2L+yPnZF1INHaNvdCMJSmqI=",
		"h1:TcL7YfarKPGDAthEtl5NBeHZfeUQj6OXMm/+iu5cLMM="},
	{gopherLua, gopherLuaVersion, "h1:kYKnWBjvbNP4XLT3+bPEwAXJx262OhaHDWDVOPjL46M=",
		"h1:GBR0iDaNXjAgGg9zfCvksxSRnQx76gclCIb7kdAd1Pw="},
}

func init() {
	refused := map[string]string{
		goRedis9 + ".NewMultiDBClient": "the store is one server; let the adapter pass in NewClient"}
	for _, name := range []string{"AutoPipeline", "AsyncAutoPipeline"} {
		const why = "it has goroutines of its own; let the adapter pass in the client itself"
		refused[goRedis9+".Client."+name], refused[goRedis9+".Client."+name+"WithOptions"] = why, why
	}
	clients = append(clients, &client{name: "Redis", refused: refused, needs: listMiniredis,
		tested: []testedRange{{goRedis9, "8", "9"}, {redsync, "4.8", "4"}},
		// The hooks for telemetry would bring in all of OpenTelemetry.
		asItIs: []string{goRedis8 + "/...", goRedis9 + "/...", "github.com/go-redis/redis/extra/...",
			"github.com/redis/go-redis/extra/..."},
		rewritten: []string{redsync + "/...", "github.com/bsm/redislock"},
		spreads:   []string{goRedis8, goRedis9},
		patches: map[string]string{goRedis8: "redis/goredis", goRedis9: "redis/goredis",
			redsync: "redis/redsync"}})
}

// listMiniredis finds it in the cache of modules, by a go.mod of our own.
func listMiniredis(p *project) []*listedPackage {
	if p.listed[goRedis8] == nil && p.listed[p.client.moved(goRedis9)] == nil {
		fail("%s: sim.UseRedis needs %s or %s; give redsync a pool of one of them", p.typed, goRedis9,
			goRedis8)
	}
	goMod, goSum, command := "module pinned\ngo 1.19\n", "", "go mod download"
	for _, one := range pinnedForRedis {
		name := one.path + " " + one.version
		goMod += "require " + name + "\n"
		goSum += name + " " + one.sum + "\n" + name + "/go.mod " + one.sumOfGoMod + "\n"
		command += " " + one.path + "@" + one.version
	}
	w := *p.workspace
	w.folder = filepath.Join(w.temporary, "pinned")
	check(os.MkdirAll(w.folder, 0o777))
	check(os.WriteFile(filepath.Join(w.folder, "go.mod"), []byte(goMod), 0o666))
	check(os.WriteFile(filepath.Join(w.folder, "go.sum"), []byte(goSum), 0o666))
	all, problem := w.list(miniredis, "GO111MODULE=on", "GOWORK=off", "GOFLAGS=-mod=readonly")
	if lacksModule.MatchString(problem) {
		fail("%s: sim.UseRedis needs miniredis, which your go.mod need not name; run this once:\n%s",
			p.typed, command)
	} else if problem != "" {
		fail("%s", problem)
	}
	if own := p.listed[miniredis]; own != nil && own.Dir != all[len(all)-1].Dir {
		fail("%s: the code imports a miniredis of its own, but the store needs %s from the cache of "+
			"modules; put that import behind //go:build !%s", p.typed, miniredisVersion, buildTag)
	}
	return all
}
