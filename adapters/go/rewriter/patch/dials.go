// This file stops the client of a store from dialling a real server. Most clients dial in their own
// goroutine, or retry in real time. A check would then be very slow, and treat the store as down.

package patch

import (
	"fmt"
	"go/ast"
	"strings"

	"scrutineer/rewriter/importpath"
	"scrutineer/rewriter/query"
)

// A dialer names the function through which every request of a client library passes.
type dialer struct{ function, store, simulatedBy string }

var dialers = map[string]dialer{
	GoRedis9:                          {"(*baseClient)._getConn", "Redis", "Redis"},
	GoRedis8:                          {"(*baseClient)._getConn", "Redis", "Redis"},
	GoRedis7:                          {"(*baseClient)._getConn", "Redis", "Redis"},
	GoRedis6:                          {"(*baseClient)._getConn", "Redis", "Redis"},
	redigo:                            {"DialContext", "Redis", "Redis"},
	"github.com/redis/rueidis":        {"NewClient", "Redis", "Redis"},
	EtcdPaths[0]:                      {"(*Client).dial", "etcd", "Etcd"},
	EtcdPaths[1]:                      {"(*Client).dial", "etcd", "Etcd"},
	EtcdPaths[2]:                      {"(*Client).dial", "etcd", "Etcd"},
	clientGo + "rest":                 {"NewRequest", "Kubernetes", "Kubernetes"},
	PGX + "/pgconn":                   {"ConnectConfig", "PostgreSQL", "Postgres"},
	"github.com/jackc/pgconn":         {"ConnectConfig", "PostgreSQL, as only pgx 5 is played", ""},
	"github.com/hashicorp/consul/api": {"(*Client).doRequest", "Consul", ""},
	zooKeeperPaths[0]:                 {"Connect", "ZooKeeper", "ZooKeeper"},
	zooKeeperPaths[1]:                 {"Connect", "ZooKeeper", "ZooKeeper"},
	Manager:                           {"New", "Kubernetes", "Kubernetes"},
}

// refusalStatement returns a panic that the runtime recognises as a refusal. It adds the import
// that the statement needs to the edits of the file, without moving any line.
func refusalStatement(why string, parsed *ast.File, edits map[ast.Node]string) string {
	edits[parsed.Name] = fmt.Sprintf("%s; import __gap %q", parsed.Name.Name, importpath.Gap)
	return fmt.Sprintf("panic(__gap.Reached(%q))", why)
}

func (d dialer) advice(store string) string {
	const replace = "replace this function with sim.Replace"
	switch {
	case store != "":
		return "sim.Use" + store + " does not play this call; " + replace
	case d.simulatedBy != "":
		return "call sim.Use" + d.simulatedBy + "(sim.StoreOptions{}) before sim.Main, or " + replace
	}
	return "this client is not played; " + replace + ", and let that call the store of sim.UseStore"
}

// RefuseDials edits the files of a known client library, so that dialling ends the check with
// advice. These libraries may have any version. If one lacks the expected function, the general
// guard against sockets still applies.
func (c *Client) RefuseDials(importPath string, files []File) {
	d, isClient := dialers[importPath]
	for i := 0; isClient && i < len(files); i++ {
		f := &files[i]
		if strings.HasPrefix(f.Name, patchPrefix) ||
			!strings.Contains(f.Text, d.function[strings.LastIndex(d.function, ".")+1:]+"(") {
			continue
		}
		parsed, edits := f.Parsed(0), map[ast.Node]string{}
		for _, found := range query.FunctionsIn(parsed) {
			if query.DeclaredName(found) == d.function {
				why := fmt.Sprintf("%s dials a real %s; %s", importPath, d.store, d.advice(c.Name))
				brace := &ast.BadStmt{From: found.Body.Lbrace, To: found.Body.Lbrace + 1}
				edits[brace] = "{ " + refusalStatement(why, parsed, edits) + "; "
				f.Text = edited(f.Text, edits)
			}
		}
	}
}

// IsStoreClient reports whether the package is a known client library, whether or not we simulate
// its store.
func IsStoreClient(importPath string) bool { return dialers[importPath] != dialer{} }
