// This file handles references to packages that are not rewritten. Each name gets a stand-in, stays
// unchanged, or is refused. The refusal happens only when the code calls the name, so unreachable
// code may use anything.

package rewrite

import (
	"fmt"
	"go/ast"
	"go/types"
	"strings"

	"scrutineer/advice"
	"scrutineer/loggers"
	"scrutineer/rewriter/importpath"
	"scrutineer/rewriter/query"
	"scrutineer/rewriter/try"
	"scrutineer/rewriter/workspace"
)

const (
	noFiles = "it has no stand-in for the disk in memory; replace this function, " +
		"or its caller, with sim.Replace"
	noSockets = "the simulated network lacks it; let the adapter pass in a transport " +
		"that uses sim.Call, or replace yours with sim.Replace"
	mixedFiles = advice.MixedFiles + ", so only ReadFile " +
		"and WriteFile work; put this code behind //go:build !" + workspace.BuildTag + ": "
	noSystem   = "the real system is out of reach; put another function in its place with sim.Replace"
	noDatabase = "call sim.UsePostgres(sim.StoreOptions{}) before sim.Main; for another " +
		"database, put another function in its place with sim.Replace"
	noWaits = "it would wait outside the scheduler; use a channel, or sim.Replace"
	oldGRPC = "gRPC is simulated from version 1.21 on; require a later one, or use sim.Replace"
)

// A rule refuses names of a package and of the packages below it. "Type.*" matches all methods.
type rule struct {
	path, why string
	only      string // Only these names are refused. An empty list refuses all.
	except    string
}

// The first path that matches a package decides, and all rules with that path apply.
var rules = []rule{
	{path: "net/url"}, {path: "net/netip"}, {path: "net/mail"},
	{"os/exec", noSystem, "", ""},
	{"os/user", noSystem, "", ""},
	{"os", noFiles, "", "Getenv LookupEnv Environ Expand ExpandEnv IsExist IsNotExist IsPermission " +
		"IsTimeout IsPathSeparator NewSyscallError Signal.* File.Write File.WriteString " +
		"Getpagesize File.Sync File.Name File.Fd LinkError.* SyscallError.*"},
	{"io/ioutil", noFiles, "", "ReadAll NopCloser"},
	{"archive/zip", noFiles, "OpenReader", ""},
	{"text/template", noFiles, "ParseFiles ParseGlob Template.ParseFiles Template.ParseGlob", ""},
	{"html/template", noFiles, "ParseFiles ParseGlob Template.ParseFiles Template.ParseGlob", ""},
	{"crypto/x509", noFiles, "SystemCertPool", ""},
	{"debug", noFiles, "", ""},
	{"go", noFiles, "", ""},
	{"net/rpc", noSockets, "", "ServerError.*"},
	{"net/textproto", noSockets, "Dial", ""},
	{"net/textproto", noWaits, "Pipeline.*", ""},
	{"net/http/httptest", noSockets, "NewServer NewTLSServer NewUnstartedServer", ""},
	{"net/http/httputil", noSockets, "ReverseProxy.ServeHTTP DumpRequestOut", ""},
	{"net/http/pprof", noSystem, "", ""},
	{"net/http", noFiles, "ServeFile", ""},
	{"net/http", noWaits, "TimeoutHandler", ""},
	{"net", noSockets, "", "JoinHostPort SplitHostPort ParseIP ParseCIDR IPv4 IP.* IPNet.* Addr.* " +
		"TCPAddr.* UDPAddr.* IPAddr.* IPMask.* CIDRMask IPv4Mask ParseMAC HardwareAddr.* Conn.* " +
		"conn.* PacketConn.* Listener.* Error.* OpError.* AddrError.* DNSError.* Buffers.*"},
	{"crypto/tls", noFiles, "LoadX509KeyPair", ""},
	{"crypto/tls", noSockets, "Dial DialWithDialer Listen Client Server Dialer.*", ""},
	{"log/syslog", noSockets, "", ""},
	{importpath.GRPC, oldGRPC, "Dial DialContext Server.Serve", ""},
	{"golang.org/x/net/context", noSockets, "", "Background TODO WithValue"},
	{"golang.org/x/net", noSockets, "", "NewHandler"},
	{path: "database/sql/driver"},
	{"database/sql", noDatabase, "", "Named Result.* NullBool.* NullInt64.* NullString.* NullTime.*"},
	{"syscall", noSystem, "", "Errno.* Signal.* Conn.* RawConn.*"},
	{"golang.org/x/sys", noSystem, "", ""},
	{"plugin", noSystem, "", ""},
	{"runtime/pprof", noSystem, "", ""},
	{"fmt", noSystem, "Scan Scanf Scanln", ""},
	{"io", noWaits, "Pipe", ""},
	{"iter", noWaits, "Pull Pull2", ""},
	{"reflect", noWaits, "Select Value.Send Value.Recv Value.TrySend Value.TryRecv Value.Close", ""},
	{"golang.org/x/exp/maps", "its order is random; " + advice.Rewrite("golang.org/x/exp/maps"),
		"Keys Values", ""},
}

func has[Kind types.Type](tuple *types.Tuple) bool {
	for i := 0; i < tuple.Len(); i++ {
		if query.Is[Kind](tuple.At(i).Type()) {
			return true
		}
	}
	return false
}

// refusal returns the reason why rewritten code must not call this function, or "" if it may.
func (r *rewriter) refusal(f *types.Func) string {
	path, name := f.Pkg().Path(), query.NameOf(f)
	typeName, _, isMethod := strings.Cut(name, ".")
	if r.HasStandIn(path, typeName) {
		return ""
	} else if isMethod && r.IsWrapped(path, typeName, f.Name()) {
		return fmt.Sprintf("%s.%s is supported only as the method of a value", f.Pkg().Name(), name)
	}
	decides := ""
	for _, one := range rules {
		if !importpath.IsBelow(path, one.path) || decides != "" && one.path != decides {
			continue
		}
		decides = one.path
		if one.why != "" && !query.HasName(one.except, name) &&
			(one.only == "" || query.HasName(one.only, name)) {
			why := one.why
			if r.StandIns(path)[typeName] == "file.go" {
				why = mixedFiles + r.FileConflict
			}
			return fmt.Sprintf("%s.%s is not supported: %s", f.Pkg().Name(), name, why)
		}
	}
	signature := f.Type().(*types.Signature)
	// The stand-in of gRPC runs the interceptors, and ignores the other functions that it gets.
	if r.IsStandard(path) || loggers.Has(path, false) || path == importpath.GRPC ||
		importpath.IsBelow(path, importpath.Clients) {
		return ""
	}
	// A real context closes a real channel, which none of our goroutines would notice.
	hasOwnContext := strings.Contains(signature.Results().String(), "context.Context") &&
		r.Client.Patches[path] == nil && r.Listed[path].MakesContext(f.Name())
	if hasOwnContext ||
		has[*types.Chan](signature.Params()) || has[*types.Chan](signature.Results()) ||
		has[*types.Signature](signature.Params()) && r.Listed[path].StartsGoroutines &&
			r.Client.Patches[path] == nil {
		return fmt.Sprintf("%s.%s is not supported: its package has channels or goroutines of its "+
			"own; %s", f.Pkg().Name(), name, advice.Rewrite(importpath.WithoutVendor(path)))
	}
	return ""
}

// refusedByClient returns the reason why only the client library may use this name, or "" if the
// current code may use it.
func (r *rewriter) refusedByClient(o types.Object) string {
	if r.Client.Refused == nil || o == nil || o.Pkg() == nil ||
		r.Client.Refused[query.KeyOf(o)] == "" ||
		r.IsInClient(r.position) {
		return ""
	}
	return query.NameOf(o) + " is not supported: " + r.Client.Refused[query.KeyOf(o)]
}

// refusedField rewrites an access to a field that only the client library may use. It returns ""
// for any other selector.
//
//	(term is refused)
//	work(n.term + node{}.term)
//	=> (*__hook.RefusedField(&n.term, "term is not ...")) + __hook.RefusedField(node{}.term, ...)
func (r *rewriter) refusedField(n *ast.SelectorExpr) string {
	field, _ := r.Info.Uses[n.Sel].(*types.Var)
	if field == nil || !field.IsField() || r.refusedByClient(field) == "" {
		return ""
	}
	format := "__hook.RefusedField(%s.%s, %q)"
	if r.Info.Types[n].Addressable() {
		format = "(*__hook.RefusedField(&%s.%s, %q))"
	}
	return fmt.Sprintf(format, r.text(n.X), field.Name(), r.refusedByClient(field))
}

// reference rewrites a name that is not local. The function plain returns the name's unchanged
// text.
//
//	time.Sleep(time.Second)
//	=> __time.Sleep(time.Second)
//
//	io.Pipe()
//	=> __hook.Refused(io.Pipe, "io.Pipe is not supported: ...")()
//
//	net.DefaultResolver.LookupHost(nil, "db")
//	=> __hook.RefusedIfPatched(net.DefaultResolver.LookupHost, "net.Resolver.LookupHost is not ...")
//
//	log.Default().Fatal("lost")
//	=> __hook.Fatal(log.Default().Fatal, "log.Fatal")("lost")
//
//	(disabled)
//	var limit = ask()
//	func apply() { work(limit) }
//	=> work((*__hook.RefusedValue(&limit, "limit has no value ...")))
//
//	(work is replaced)
//	work(x)
//	=> __hook.Replaced("example.work", work)(x)
func (r *rewriter) reference(o types.Object, plain func() string) string {
	if o == nil || o.Pkg() == nil {
		return plain()
	}
	path, isGlobal := o.Pkg().Path(), o.Parent() == o.Pkg().Scope()
	f, isFunction := o.(*types.Func)
	text := ""
	switch {
	case isFunction && r.refusedByClient(o) != "":
		text = fmt.Sprintf("__hook.RefusedIfPatched(%s, %q)", plain(), r.refusedByClient(o))
	case r.unset[o] != "":
		text = fmt.Sprintf("(*__hook.RefusedValue(&%s, %q))", plain(), r.unset[o])
	case r.IsSource[o.Pkg()]:
		text = plain()
	case isGlobal && r.HasStandIn(path, o.Name()):
		text = r.file.standIn(path) + "." + o.Name()
		r.writesFiles = r.writesFiles || query.HasName(fileWriters, o.Name())
	case isFunction && r.refusal(f) != "" && isGeneric(f):
		try.Fail("%s", r.refusal(f)) // Go cannot pass it on as a value, so its caller is disabled.
	case isFunction && r.refusal(f) != "" &&
		(r.NeedsWholeClients(path, o.Name()) || r.NeedsWholeClients(path, "."+o.Name())):
		text = fmt.Sprintf("__hook.RefusedIfPatched(%s, %q)", plain(), r.refusalAt(f))
	case isFunction && r.refusal(f) != "":
		text = fmt.Sprintf("__hook.Refused(%s, %q)", plain(), r.refusalAt(f))
	case isFunction && isFatal(f):
		text = fmt.Sprintf("__hook.Fatal(%s, %q)", plain(), o.Pkg().Name()+"."+o.Name())
	default:
		text = plain()
	}
	// The adapter's own calls reach the original, so that a replacement can wrap it.
	if r.IsReplaced[o] && isGlobal && !r.file.isAdapter {
		return fmt.Sprintf("__hook.Replaced(%q, %s)", query.KeyOf(o), text)
	}
	return text
}

const fileWriters = "Create CreateTemp OpenFile TempFile WriteFile"

func isFatal(f *types.Func) bool {
	return strings.HasPrefix(f.Name(), "Fatal") && f.Type().(*types.Signature).Results() == nil
}

func isGeneric(f *types.Func) bool { return f.Type().(*types.Signature).TypeParams().Len() > 0 }
