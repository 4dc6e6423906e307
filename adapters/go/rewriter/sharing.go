// Which statements may touch what another goroutine changes.
//
// A delay before a handler's first lock is the same as a delay of its message, unless the handler
// has touched such a thing on its way there. Most handlers have not, and a choice for each of them
// would multiply the states. So each such statement tells the scheduler. In doubt it does: that
// costs only a choice.

package main

import (
	"go/ast"
	"go/token"
	"go/types"
	"strings"

	"scrutineer/loggers"
)

type sharing struct {
	*analysis
	isChanged       map[*types.Var]bool   // fields
	escapes         map[types.Object]bool // local variables that a closure or a pointer reaches
	isLent          map[ast.Node]bool     // the function and the arguments of a foreign call
	foreignTypes    map[*types.Named]bool // whose methods may touch something
	hasForeignValue bool                  // a variable may hold a foreign function that does

	touches      map[ast.Stmt]bool
	touchesLater map[token.Pos]bool // by the place of an At
	pollingLoops []*ast.ForStmt     // their conditions touch something
}

func newSharing(a *analysis) *sharing {
	s := &sharing{analysis: a, isChanged: map[*types.Var]bool{}, escapes: map[types.Object]bool{},
		isLent: map[ast.Node]bool{}, foreignTypes: map[*types.Named]bool{},
		touches: map[ast.Stmt]bool{}, touchesLater: map[token.Pos]bool{}}
	for _, kind := range a.info.Types {
		named, ok := pointee(kind.Type).(*types.Named)
		if ok && s.isForeign(named.Obj()) && !isHarmless(named.Obj()) {
			s.foreignTypes[named] = true
		}
	}
	for _, pass := range []func(ast.Node) bool{s.noteChanges, s.noteStatement} {
		for _, one := range a.packages {
			for _, file := range one.files {
				ast.Inspect(file, pass)
			}
		}
	}
	return s
}

// before returns the text that precedes a statement.
//
//	work(x); work(s[0])
//	=> work(x); __s.Touch(); work(s[0])
func (s *sharing) before(n ast.Stmt) string {
	if s.touches[n] {
		return "__s.Touch(); "
	}
	return ""
}

// ofSite returns a further field of the site at this place of a function.
//
//	work(ask() + s[0])
//	=> {Where: "node.go:4", ..., TouchesLater: __s.Yes}
func (s *sharing) ofSite(place token.Pos, body *ast.BlockStmt) string {
	touches := s.touchesLater[place]
	for _, loop := range s.pollingLoops {
		touches = touches || body.Pos() < loop.Pos() && loop.Pos() <= place && place < loop.End()
	}
	if touches {
		return ", TouchesLater: __s.Yes"
	}
	return ""
}

func (s *sharing) isForeign(o types.Object) bool { return o.Pkg() != nil && !s.isSource[o.Pkg()] }

// These work on a message or on plain values, or else their stand-ins tell the scheduler. An empty
// list stands for the whole package.
var harmless = map[string]string{
	"errors": "", "strconv": "", "context": "", "io": "", "io/ioutil": "", "net": "", "net/url": "",
	"net/http": "", "net/rpc": "", simPath: "", grpcPath: "", grpcPath + "/status": "",
	"fmt":           "Print Printf Println Errorf",
	"encoding/json": "NewDecoder Decoder Decoder.* Unmarshal",
	"sync":          "Mutex Mutex.* RWMutex RWMutex.* Locker Locker.* WaitGroup WaitGroup.*",
	"time":          "Sleep Duration Duration.* Time Time.*",
}

func isHarmless(o types.Object) bool {
	path := withoutVendor(o.Pkg().Path())
	names, isListed := harmless[path]
	return isListed && (names == "" || hasName(names, nameOf(o))) || loggers.Has(path, false)
}

func (s *sharing) noteChanges(n ast.Node) bool {
	_, assigns := n.(ast.Stmt)
	for _, target := range s.writtenBy(n) {
		if field, ok := s.named(target).(*types.Var); ok && field.IsField() {
			s.isChanged[field.Origin()] = true
		}
		if assigns && target != nil {
			s.noteOverwritten(s.info.TypeOf(target))
		} else if !assigns && !s.isLent[n] {
			s.escapes[s.variableOf(target)] = true
		}
	}
	switch n := n.(type) {
	case *ast.FuncLit:
		for _, v := range s.captured(n) {
			s.escapes[v] = true
		}
	case *ast.CallExpr:
		if f, ok := s.named(n.Fun).(*types.Func); ok && s.isForeign(f) {
			s.isLent[unparen(n.Fun)] = true
			for _, argument := range n.Args {
				s.isLent[argument] = true
				if t := s.info.TypeOf(argument); decodes(f) && !s.isOwnAddress(argument) {
					s.noteOverwritten(pointee(t))
				}
			}
		}
	case *ast.SelectorExpr:
		if f, ok := s.named(n).(*types.Func); ok && s.isForeign(f) && !isHarmless(f) && !s.isLent[n] {
			s.hasForeignValue = true
		}
	}
	return true
}

func decodes(f *types.Func) bool {
	return strings.HasPrefix(f.Name(), "Decode") || strings.HasPrefix(f.Name(), "Unmarshal")
}

// A handler decodes its request into a variable of its own.
func (s *sharing) isOwnAddress(e ast.Expr) bool {
	address, ok := e.(*ast.UnaryExpr)
	return ok && isLocalVariable(s.variableOf(address.X)) && !s.escapes[s.variableOf(address.X)]
}

// eachField visits the fields in a value's own memory.
func eachField(t types.Type, see func(*types.Var)) {
	if t == nil {
		return
	}
	switch t := t.Underlying().(type) {
	case *types.Array:
		eachField(t.Elem(), see)
	case *types.Struct:
		for i := 0; i < t.NumFields(); i++ {
			see(t.Field(i).Origin())
			eachField(t.Field(i).Type(), see)
		}
	}
}

func (s *sharing) noteOverwritten(t types.Type) {
	eachField(t, func(field *types.Var) { s.isChanged[field] = true })
}

// ownParts returns what a statement evaluates outside the statements in its blocks.
func ownParts(n ast.Stmt) (parts []ast.Node) {
	switch n := n.(type) {
	case *ast.BlockStmt, *ast.LabeledStmt, *ast.SelectStmt, *ast.CaseClause, *ast.CommClause:
		return nil
	case *ast.IfStmt:
		return []ast.Node{n.Init, n.Cond}
	case *ast.ForStmt:
		return []ast.Node{n.Init, n.Cond, n.Post}
	case *ast.RangeStmt:
		return []ast.Node{n.X}
	case *ast.TypeSwitchStmt:
		return []ast.Node{n.Init, n.Assign}
	case *ast.SwitchStmt:
		for _, clause := range n.Body.List {
			for _, value := range clause.(*ast.CaseClause).List {
				parts = append(parts, value)
			}
		}
		return append(parts, n.Init, n.Tag)
	}
	return []ast.Node{n}
}

// A reply makes a goroutine fresh again in the middle of a statement. The site then says whether
// the rest of that statement touches something.
func (s *sharing) noteStatement(code ast.Node) bool {
	n, ok := code.(ast.Stmt)
	if !ok {
		return true
	}
	w, places := &walk{sharing: s}, []token.Pos{n.Pos()}
	for _, part := range ownParts(n) {
		if part != nil {
			w.value(part)
			places = append(places, part.Pos())
		}
	}
	s.touches[n] = s.touches[n] || w.touched != nil
	for i := 0; i < len(places) && w.touchesAfterWait(); i++ {
		s.touchesLater[places[i]] = true
	}
	switch loop := n.(type) {
	case *ast.ForStmt:
		if w.touched != nil {
			s.pollingLoops = append(s.pollingLoops, loop)
		}
	case *ast.RangeStmt:
		if hasElements(s.info.TypeOf(loop.X)) && len(loop.Body.List) > 0 {
			first := loop.Body.List[0]
			for labelled, ok := first.(*ast.LabeledStmt); ok; labelled, ok = first.(*ast.LabeledStmt) {
				first = labelled.Stmt
			}
			s.touches[n], s.touches[first] = true, true
		}
	}
	return true
}

func hasElements(t types.Type) bool {
	return is[*types.Map](t) || is[*types.Slice](t) || is[*types.Array](pointee(t))
}

// A walk finds the expressions of one statement that touch something, and its calls that may wait.
type walk struct {
	*sharing
	touched, waiting []ast.Node
}

func (w *walk) touchesAfterWait() bool {
	for _, call := range w.waiting {
		for _, one := range w.touched {
			if one.Pos() < call.Pos() || one.End() > call.End() {
				return true
			}
		}
	}
	return false
}

func (w *walk) value(code ast.Node) {
	ast.Inspect(code, func(n ast.Node) bool {
		touches, descends := false, true
		switch n := n.(type) {
		case *ast.FuncLit:
			descends = false
		case *ast.Ident:
			touches = w.isSharedVariable(w.info.Uses[n])
		case *ast.SelectorExpr:
			if selection := w.info.Selections[n]; selection != nil {
				touches, descends = w.selects(n, selection), false
			}
		case *ast.UnaryExpr:
			if descends = n.Op != token.AND; !descends {
				w.address(n.X)
			}
		case *ast.StarExpr:
			touches = w.info.Types[n].IsValue()
		case *ast.IndexExpr:
			touches = hasElements(w.info.TypeOf(n.X))
		case *ast.CallExpr:
			if touches = w.callTouches(n); w.callWaits(n) {
				w.waiting = append(w.waiting, n)
			}
		}
		if touches {
			w.touched = append(w.touched, n)
		}
		return descends
	})
}

// address walks what is needed to find a variable, which is not read itself.
func (w *walk) address(e ast.Expr) {
	switch e := unparen(e).(type) {
	case *ast.Ident:
	case *ast.SelectorExpr:
		if w.info.Selections[e] != nil {
			w.operand(e.X)
		}
	default:
		w.value(e)
	}
}

// operand walks the x of x.f.
func (w *walk) operand(x ast.Expr) {
	if is[*types.Struct](w.info.TypeOf(x)) {
		w.address(x)
	} else {
		w.value(x)
	}
}

func (w *walk) selects(n *ast.SelectorExpr, selection *types.Selection) (touches bool) {
	if selection.Kind() == types.MethodExpr {
		return false
	}
	t, way := selection.Recv(), selection.Index()
	for _, index := range way[:len(way)-1] { // the embedded fields
		field := pointee(t.Underlying()).Underlying().(*types.Struct).Field(index)
		t = field.Type()
		touches = touches || !is[*types.Struct](t) && w.mayChange(field)
	}
	if field, isField := selection.Obj().(*types.Var); isField {
		w.operand(n.X)
		return (touches || w.mayChange(field)) && !w.isPrivate(n)
	} else if is[*types.Pointer](receiverOf(selection.Obj())) {
		w.operand(n.X)
		return touches
	}
	w.value(n.X) // the method gets a copy
	eachField(pointee(t), func(field *types.Var) {
		touches = touches || selection.Indirect() && w.mayChange(field)
	})
	return touches
}

func (s *sharing) mayChange(field *types.Var) bool {
	may := s.isChanged[field.Origin()] || s.isForeign(field) && !isHarmless(field) ||
		is[*types.Array](field.Type())
	eachField(field.Type(), func(inner *types.Var) { may = may || s.isChanged[inner] })
	return may
}

func (s *sharing) isPrivate(e ast.Expr) bool {
	switch e := unparen(e).(type) {
	case *ast.Ident:
		return isLocalVariable(s.info.Uses[e]) && !s.escapes[s.info.Uses[e]]
	case *ast.SelectorExpr:
		return s.info.Selections[e] != nil && !s.info.Selections[e].Indirect() && s.isPrivate(e.X)
	}
	return false
}

func (s *sharing) isSharedVariable(o types.Object) bool {
	v, ok := o.(*types.Var)
	return ok && !v.IsField() && s.changes[v] && (s.escapes[v] || !isLocalVariable(v))
}

// A rewritten function speaks for itself.
func (s *sharing) callTouches(call *ast.CallExpr) bool {
	switch f := s.named(call.Fun).(type) {
	case *types.Builtin:
		return hasName("append copy delete clear", f.Name()) ||
			f.Name() == "len" && is[*types.Map](s.info.TypeOf(call.Args[0]))
	case *types.Func:
		if s.isForeign(f) {
			return !isHarmless(f)
		}
		return isOfInterface(f) && s.mayBeForeign(f)
	}
	_, isLiteral := unparen(call.Fun).(*ast.FuncLit)
	return s.hasForeignValue && !isLiteral && s.info.Types[call.Fun].IsValue()
}

func (s *sharing) mayBeForeign(method *types.Func) bool {
	for t := range s.foreignTypes {
		if found, _, _ := types.LookupFieldOrMethod(t, true, nil, method.Name()); found != nil {
			return true
		}
	}
	return false
}
