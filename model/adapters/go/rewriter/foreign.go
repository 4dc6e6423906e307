// Names of packages that are not rewritten. Each has a stand-in, stays as it is, or is refused. A
// refusal comes when the code calls the name, so code that no run reaches may use anything.

package main

import (
	"fmt"
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"sort"
	"strings"
)

const standInPath = "scrutineer/standin/"

// standIns returns the names that the stand-in of a package exports.
func (w *workspace) standIns(importPath string) map[string]bool {
	names := map[string]bool{}
	folder := filepath.Join(w.sources, "src", standInPath, importPath)
	listed, _ := build.ImportDir(folder, 0) // most packages have none
	for _, name := range listed.GoFiles {
		file := must(parser.ParseFile(token.NewFileSet(), filepath.Join(folder, name), nil, 0))
		for declared := range file.Scope.Objects {
			names[declared] = ast.IsExported(declared)
		}
	}
	return names
}

const (
	noFiles = "files are not simulated. Put another function in the place of this one, or of its " +
		"caller, with sim.Replace; let it keep the data in the node's Disk, or open a log as os.Stderr"
	noSockets = "only net/rpc is simulated; let the adapter pass in a transport that uses " +
		"sim.Call, or put one in the place of yours with sim.Replace"
	noSystem = "the real system is out of reach; put another function in its place with sim.Replace"
	noWaits  = "it would wait outside the scheduler; use a channel, or sim.Replace"
	noOrder  = "its order is random; use a range loop"
)

// A rule refuses names of a package and of the packages below it. "Type.*" stands for all methods.
type rule struct {
	path, why string
	only      string // the names that it refuses; empty for all
	except    string
}

// The first rule whose path fits decides.
var rules = []rule{
	{path: "net/url"}, {path: "net/netip"}, {path: "net/mail"},
	{"os/exec", noSystem, "", ""},
	{"os/user", noSystem, "", ""},
	{"os", noFiles, "", "Getenv LookupEnv Environ Expand ExpandEnv IsExist IsNotExist IsPermission " +
		"IsTimeout IsPathSeparator NewSyscallError TempDir Signal.* File.Write File.WriteString " +
		"File.Sync File.Name File.Fd LinkError.* SyscallError.*"},
	{"io/ioutil", noFiles, "", "ReadAll NopCloser"},
	{"path/filepath", noFiles, "Abs EvalSymlinks Glob Walk WalkDir", ""},
	{"archive/zip", noFiles, "OpenReader", ""},
	{"text/template", noFiles, "ParseFiles ParseGlob Template.ParseFiles Template.ParseGlob", ""},
	{"html/template", noFiles, "ParseFiles ParseGlob Template.ParseFiles Template.ParseGlob", ""},
	{"crypto/x509", noFiles, "SystemCertPool", ""},
	{"time", noFiles, "LoadLocation", ""},
	{"debug", noFiles, "", ""},
	{"go", noFiles, "", ""},
	{"net/rpc", noSockets, "", "ServerError.*"},
	{"net/http", noSockets, "", "NewServeMux ServeMux.* Header.* StatusText NewRequest " +
		"NewRequestWithContext"},
	{"net", noSockets, "", "JoinHostPort SplitHostPort ParseIP ParseCIDR IPv4 IP.* IPNet.* Addr.* " +
		"TCPAddr.* Conn.* Listener.* Error.* OpError.*"},
	{"crypto/tls", noSockets, "", ""},
	{"log/syslog", noSockets, "", ""},
	{"google.golang.org/grpc", noSockets, "Dial DialContext NewClient Server.Serve", ""},
	{"golang.org/x/net", noSockets, "", ""},
	{"database/sql", noSystem, "", ""},
	{"syscall", noSystem, "", "Errno.* Signal.*"},
	{"golang.org/x/sys", noSystem, "", ""},
	{"plugin", noSystem, "", ""},
	{"runtime/pprof", noSystem, "", ""},
	{"fmt", noSystem, "Scan Scanf Scanln", ""},
	{"io", noWaits, "Pipe", ""},
	{"iter", noWaits, "Pull Pull2", ""},
	{"reflect", noWaits, "Select Value.Send Value.Recv Value.TrySend Value.TryRecv Value.Close", ""},
	{"golang.org/x/exp/maps", noOrder, "Keys Values", ""},
}

// nameOf returns "Dial", or "Client.Call" for a method.
func nameOf(o types.Object) string {
	receiver := receiverOf(o)
	if pointer, ok := receiver.(*types.Pointer); ok {
		receiver = pointer.Elem()
	}
	if named, ok := receiver.(*types.Named); ok {
		return named.Obj().Name() + "." + o.Name()
	}
	return o.Name()
}

func hasName(list, name string) bool {
	typeName, _, _ := strings.Cut(name, ".")
	return strings.Contains(" "+list+" ", " "+name+" ") ||
		strings.Contains(" "+list, " "+typeName+".*")
}

func has[Kind types.Type](tuple *types.Tuple) bool {
	for i := 0; i < tuple.Len(); i++ {
		if is[Kind](tuple.At(i).Type()) {
			return true
		}
	}
	return false
}

// refusal says why rewritten code must not call this function; it is empty if it may.
func (r *rewriter) refusal(f *types.Func) string {
	path, name := f.Pkg().Path(), nameOf(f)
	if typeName, _, _ := strings.Cut(name, "."); r.hasStandIn(path, typeName) {
		return ""
	}
	for _, one := range rules {
		if !isBelow(path, one.path) {
			continue
		}
		if one.why == "" || hasName(one.except, name) || one.only != "" && !hasName(one.only, name) {
			break
		}
		return fmt.Sprintf("%s.%s is not supported: %s", f.Pkg().Name(), name, one.why)
	}
	signature := f.Type().(*types.Signature)
	if r.isStandard(path) {
		return ""
	}
	if has[*types.Chan](signature.Params()) || has[*types.Chan](signature.Results()) ||
		has[*types.Signature](signature.Params()) && r.listed[path].startsGoroutines {
		return fmt.Sprintf("%s.%s is not supported: its package has channels or goroutines of its "+
			"own; add %s %s to the adapter", f.Pkg().Name(), name, rewriteDirective, withoutVendor(path))
	}
	return ""
}

// refusedMethods finds the refused methods of all types that the code has, by their names. The
// user's own interface may hide such a type.
func (r *rewriter) refusedMethods() map[string][]*types.Func {
	all, isSeen := map[string][]*types.Func{}, map[*types.Named]bool{}
	for _, kind := range r.info.Types {
		t := kind.Type
		if pointer, ok := t.(*types.Pointer); ok {
			t = pointer.Elem()
		}
		named, ok := t.(*types.Named)
		if !ok || isSeen[named] || r.isSource[named.Obj().Pkg()] {
			continue
		}
		isSeen[named] = true
		for i := 0; i < named.NumMethods(); i++ {
			if m := named.Method(i); m.Exported() && r.refusal(m) != "" {
				all[m.Name()] = append(all[m.Name()], m)
			}
		}
	}
	for _, list := range all {
		sort.Slice(list, func(i, j int) bool { return keyOf(list[i]) < keyOf(list[j]) })
	}
	return all
}

// receiver returns the operand of a selector.
func (r *rewriter) receiver(n *ast.SelectorExpr) string {
	text := r.text(n.X)
	f, isMethod := r.info.Uses[n.Sel].(*types.Func)
	operand := r.info.Types[n.X]
	if !isMethod || !operand.IsValue() || !types.IsInterface(operand.Type) {
		return text
	}
	for _, m := range r.hiddenMethods[f.Name()] {
		typeName, _, _ := strings.Cut(nameOf(m), ".")
		text = fmt.Sprintf("__s.RefusedType(%s, %q, %q)", text, m.Pkg().Name()+"."+typeName,
			r.refusal(m))
	}
	return text
}

func (r *rewriter) isStandard(path string) bool {
	return path == simPath || r.listed[path] == nil || r.listed[path].Standard
}

func (r *rewriter) hasStandIn(path, name string) bool {
	if r.standInNames[path] == nil {
		r.standInNames[path] = r.standIns(path)
	}
	return r.standInNames[path][name]
}

// reference returns the text for a name that is not local. `plain` writes it as it stands.
func (r *rewriter) reference(o types.Object, plain func() string) string {
	if o == nil || o.Pkg() == nil {
		return plain()
	}
	path, isGlobal := o.Pkg().Path(), o.Parent() == o.Pkg().Scope()
	f, isFunction := o.(*types.Func)
	text := ""
	switch {
	case r.isSource[o.Pkg()]:
		text = plain()
	case isGlobal && r.hasStandIn(path, o.Name()):
		text = r.file.standIn(path) + "." + o.Name()
	case isGlobal && path == "os" && o.Name() == "Stdin":
		text = fmt.Sprintf("(*__s.RefusedValue(&%s, %q))", plain(),
			"os.Stdin is not supported: let the adapter make the node without its console")
	case isFunction && r.refusal(f) != "" && isGeneric(f):
		fail("%s: %s", r.place(r.fset.Position(r.position)), r.refusal(f))
	case isFunction && r.refusal(f) != "":
		text = fmt.Sprintf("__s.Refused(%s, %q)", plain(), r.refusal(f))
	case isFunction && isFatal(f):
		text = fmt.Sprintf("__s.Fatal(%s, %q)", plain(), o.Pkg().Name()+"."+o.Name())
	default:
		text = plain()
	}
	// The adapter's own calls reach the original, so that a replacement can wrap it.
	if r.isReplaced[o] && isGlobal && !r.file.isAdapter {
		return fmt.Sprintf("__s.Replaced(%q, %s)", keyOf(o), text)
	}
	return text
}

func isFatal(f *types.Func) bool {
	return strings.HasPrefix(f.Name(), "Fatal") && f.Type().(*types.Signature).Results() == nil
}

func isGeneric(f *types.Func) bool { return f.Type().(*types.Signature).TypeParams().Len() > 0 }

func keyOf(replaced types.Object) string { return replaced.Pkg().Path() + "." + nameOf(replaced) }
