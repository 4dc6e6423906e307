// This file follows a number through arithmetic, variables, fields, arguments and results, so that
// draws.go can classify random numbers.
//
// The analysis ignores the order of statements, and lets a result flow to every caller. It stops at
// any construct that it does not know.

package analyse

import (
	"go/ast"
	"go/token"
	"go/types"
	"strings"

	"scrutineer/rewriter/query"
)

// A Factor multiplies or divides the followed number. If Expr is nil, Constant holds its value.
type Factor struct {
	ast.Expr
	Constant  float64
	IsDivisor bool
}

// A scale describes how a value is computed from the followed number.
type scale struct {
	Factors   []Factor
	LastWhole int             // LastWhole indexes the first factor after the last rounding, or is -1.
	Remainder *ast.BinaryExpr // This % operation, if any, precedes all factors.
	IsUnknown bool
}

func (s scale) times(f Factor) scale {
	s.Factors = append(s.Factors[:len(s.Factors):len(s.Factors)], f)
	return s
}

func (s scale) rounded() scale {
	s.LastWhole = len(s.Factors)
	return s
}

func (s scale) unknown() scale {
	s.IsUnknown = true
	return s
}

type reached struct {
	ast.Expr
	scale
	place int // If the expression is a call with several results, this index selects one.
}

// A flow collects the uses of one number. In each list, the uses nearest to the source come first.
type flow struct {
	*index
	// isWide is set for a draw without an upper bound. isSeed is set if the flow looks for seeds, and
	// therefore continues through strings.
	isWide, isSeed bool
	isSeen         map[ast.Expr]bool
	queue          []reached

	// durations has every value of the type time.Duration. waits has the values that serve as a
	// timeout or a deadline.
	waits, durations  []scale
	texts, remainders []scale
	letters           []ast.Expr
	fractions         []ast.Expr // The code converts these floats to integers.
	seeded            []*ast.CallExpr
	isCompared        bool
}

func (f *flow) add(e ast.Expr, s scale, place int) {
	if !f.isSeen[e] {
		f.isSeen[e], f.queue = true, append(f.queue, reached{e, s, place})
	}
}

func (f *flow) run() {
	for i := 0; i < len(f.queue); i++ {
		if f.IsDuration(f.queue[i].Expr) {
			f.durations = append(f.durations, f.queue[i].scale)
		}
		f.follow(f.queue[i])
	}
}

func (f *flow) follow(r reached) {
	switch p := f.parent[r.Expr].(type) {
	case *ast.ParenExpr, *ast.UnaryExpr, *ast.StarExpr, *ast.TypeAssertExpr:
		f.add(p.(ast.Expr), r.scale, r.place)
	case *ast.BinaryExpr:
		f.operate(p, r)
	case *ast.CallExpr:
		f.pass(p, r)
	case *ast.SelectorExpr:
		if call, ok := f.parent[p].(*ast.CallExpr); ok && call.Fun == ast.Expr(p) {
			f.callMethod(call, p.Sel.Name, r)
		}
	case *ast.IndexExpr:
		f.choose(p, r)
	case *ast.SliceExpr:
		if p.X == r.Expr {
			f.add(p, r.scale, 0)
		} else if query.IsBasic(f.Info.TypeOf(p), types.IsString) {
			f.letters = append(f.letters, p)
		}
	case *ast.KeyValueExpr, *ast.CompositeLit:
		f.compose(p, r)
	case *ast.AssignStmt:
		for i, value := range p.Rhs {
			if value == r.Expr {
				f.store(p.Lhs[i+r.place], f.combined(p.Tok, p.Lhs[i], r.scale))
			}
		}
	case *ast.ValueSpec:
		f.store(p.Names[placeOf(r, p.Values)], r.scale)
	case *ast.SendStmt:
		f.store(p.Chan, r.scale)
	case *ast.RangeStmt:
		f.isCompared = f.isCompared || query.IsBasic(f.Info.TypeOf(p.X), types.IsInteger)
		f.store(p.Value, r.scale)
	case *ast.SwitchStmt:
		f.isCompared = true
	case *ast.ReturnStmt:
		f.give(p, r.scale, placeOf(r, p.Results))
	}
}

func placeOf(r reached, all []ast.Expr) int {
	for i, one := range all {
		if one == r.Expr {
			return i + r.place
		}
	}
	return 0
}

func isCharacter(t types.Type) bool { return query.HasName("byte uint8 rune", t.String()) }

func (f *flow) give(from ast.Node, s scale, place int) {
	for _, key := range f.calleeKeys(from) {
		for _, call := range f.calls[key] {
			f.add(call, s, place)
		}
	}
}

// combined returns the scale after an assignment such as `target *= value`.
func (f *flow) combined(op token.Token, target ast.Expr, s scale) scale {
	switch op {
	case token.ASSIGN, token.DEFINE, token.ADD_ASSIGN, token.SUB_ASSIGN:
		return s
	case token.MUL_ASSIGN:
		return s.times(Factor{Expr: target})
	}
	return s.unknown()
}

// store follows the number into a variable or a field. All elements of a container count as one.
func (f *flow) store(target ast.Expr, s scale) {
	switch e := target.(type) {
	case *ast.Ident:
		f.fill(f.Info.ObjectOf(e), s)
	case *ast.SelectorExpr:
		f.fill(f.Info.Uses[e.Sel], s)
	case *ast.ParenExpr:
		f.store(e.X, s)
	case *ast.StarExpr:
		f.store(e.X, s)
	case *ast.UnaryExpr:
		f.store(e.X, s)
	case *ast.IndexExpr:
		f.store(e.X, s)
	case *ast.SliceExpr:
		f.store(e.X, s)
	}
}

func (f *flow) fill(o types.Object, s scale) {
	v, ok := o.(*types.Var)
	if !ok {
		return
	}
	for _, read := range f.reads[v.Origin()] {
		f.add(read, s, 0)
		if a, ok := f.parent[read].(*ast.AssignStmt); ok && a.Lhs[0] == read && a.Tok != token.ASSIGN {
			s = f.combined(a.Tok, a.Rhs[0], s) // Later reads see the updated value.
		}
	}
	if reads := f.reads[v]; reads != nil { // A bare return gives a named result.
		function, ok := f.calleeKeys(reads[0])[0].(*types.Func)
		for i := 0; ok && i < function.Type().(*types.Signature).Results().Len(); i++ {
			if function.Type().(*types.Signature).Results().At(i) == v {
				f.give(reads[0], s, i)
			}
		}
	}
}

func (f *flow) compose(p ast.Node, r reached) {
	pair, hasKey := p.(*ast.KeyValueExpr)
	if hasKey {
		p = f.parent[p]
	}
	literal := p.(*ast.CompositeLit)
	made := query.Pointee(f.Info.TypeOf(literal).Underlying())
	fields, isStruct := made.Underlying().(*types.Struct)
	if !isStruct {
		f.add(literal, r.scale, 0)
	} else if hasKey {
		f.store(pair.Key, r.scale)
	} else {
		f.fill(fields.Field(placeOf(r, literal.Elts)), r.scale)
	}
}

func (f *flow) operate(p *ast.BinaryExpr, r reached) {
	s, other := r.scale, p.Y
	if p.Y == r.Expr {
		other = p.X
	}
	switch {
	case p.Op.Precedence() <= token.EQL.Precedence():
		if f.isCompared = true; f.IsDuration(other) && f.Info.Types[other].Value == nil {
			f.waits = append(f.waits, s)
		}
		return
	case p.Op == token.ADD || p.Op == token.SUB:
		if unit := f.clockUnit(other); unit > 0 && (!f.isWide || s.Remainder != nil) {
			f.waits = append(f.waits, s.times(Factor{Constant: unit}))
		}
	case p.Op == token.MUL:
		s = s.times(Factor{Expr: other})
	case p.Op == token.QUO && other == p.Y:
		s = s.times(Factor{Expr: other, IsDivisor: true})
		if query.IsBasic(f.Info.TypeOf(p), types.IsInteger) {
			s = s.rounded()
		}
	case p.Op == token.REM && other == p.Y && f.isWide && s.Factors == nil && s.Remainder == nil:
		s.Remainder = p
		f.remainders = append(f.remainders, s)
	default:
		s = s.unknown()
	}
	f.add(p, s, 0)
}

var clockUnits = map[string]float64{"Time.Unix": 1e9, "Time.UnixMilli": 1e6, "Time.UnixMicro": 1e3,
	"Time.UnixNano": 1, "Time.Nanosecond": 1}

// clockUnit returns the unit, in nanoseconds, in which the expression reads the clock. It returns 0
// if the expression does not read the clock.
func (a *Analysis) clockUnit(e ast.Expr) (unit float64) {
	ast.Inspect(e, func(n ast.Node) bool {
		if s, ok := n.(*ast.SelectorExpr); ok && unit == 0 {
			if o := a.Info.Uses[s.Sel]; o != nil && o.Pkg() != nil && o.Pkg().Path() == "time" {
				unit = clockUnits[query.NameOf(o)]
			}
		}
		return unit == 0
	})
	return unit
}

func (f *flow) choose(p *ast.IndexExpr, r reached) {
	if p.X == r.Expr {
		f.add(p, r.scale, 0)
	} else if isCharacter(f.Info.TypeOf(p)) && !f.isWritten(p) {
		f.letters = append(f.letters, p)
	} else if !query.Is[*types.Map](f.Info.TypeOf(p.X)) &&
		query.IsBasic(f.Info.TypeOf(p), types.IsNumeric) {
		f.add(p, r.unknown(), 0)
	}
}

func (f *flow) convert(call *ast.CallExpr, r reached) {
	from, to, s := f.Info.TypeOf(r.Expr), f.Info.TypeOf(call), r.scale
	if query.IsBasic(from, types.IsFloat) && query.IsBasic(to, types.IsInteger) {
		f.fractions, s = append(f.fractions, r.Expr), s.rounded()
	}
	switch {
	case f.isSeed:
	case query.IsBasic(to, types.IsString) && query.IsBasic(from, types.IsInteger):
		f.letters = append(f.letters, r.Expr)
		return
	case query.IsBasic(to, types.IsString):
		f.texts = append(f.texts, s)
		return
	case isCharacter(to) && !isCharacter(from):
		var whole ast.Expr = call
		for p, ok := f.parent[whole].(*ast.BinaryExpr); ok && isCharacter(f.Info.TypeOf(p)); {
			whole = p
			p, ok = f.parent[p].(*ast.BinaryExpr)
		}
		f.letters = append(f.letters, whole)
	}
	f.add(call, s, 0)
}

// pass follows the number into a call that takes it as an argument.
func (f *flow) pass(call *ast.CallExpr, r reached) {
	callee, _ := f.Named(call.Fun).(*types.Func)
	signature, isCall := f.Info.TypeOf(call.Fun).Underlying().(*types.Signature)
	if f.Info.Types[call.Fun].IsType() {
		f.convert(call, r)
		return
	} else if b, ok := f.Named(call.Fun).(*types.Builtin); ok || !isCall || call.Fun == r.Expr {
		if ok && query.HasName("min max append", b.Name()) {
			f.add(call, r.scale, 0)
		} else if ok && b.Name() == "copy" && call.Args[1] == r.Expr {
			f.store(call.Args[0], r.scale)
		}
		return
	}
	place := placeOf(r, call.Args)
	if place >= signature.Params().Len() {
		place = signature.Params().Len() - 1
	}
	for _, params := range f.params[f.callKey(call)] {
		// In T.Method(t, x), the receiver shifts the arguments by one.
		if own := place + params.Len() - signature.Params().Len(); own >= 0 {
			f.fill(params.At(own), r.scale)
		}
	}
	if callee != nil && f.Bodies[callee.Origin()] != nil {
		return
	} else if signature.Params().At(place).Type().String() == "time.Duration" {
		f.waits = append(f.waits, r.scale)
	} else if callee != nil && callee.Pkg() != nil {
		f.passOutside(call, callee, r)
	}
}

// passOutside follows an argument through a function that is not rewritten.
func (f *flow) passOutside(call *ast.CallExpr, callee *types.Func, r reached) {
	path, name := callee.Pkg().Path(), callee.Name()
	receiver := call.Args[0]
	if s, ok := query.Unparen(call.Fun).(*ast.SelectorExpr); ok && query.ReceiverOf(callee) != nil {
		receiver = s.X
	}
	switch {
	case isRandom(callee):
		f.seeded = append(f.seeded, call)
	case path == "sync/atomic" || f.isSeed && query.HasName("Write WriteString PutUint64", name):
		if name == "PutUint64" {
			receiver = call.Args[0]
		}
		f.store(receiver, r.scale)
		f.add(call, r.scale, 0)
	case path == "math" && query.HasName("Floor Trunc", name):
		f.fractions = append(f.fractions, r.Expr)
		f.add(call, r.rounded(), 0)
	case path == "math" && query.HasName("Abs Min Max", name):
		f.add(call, r.scale, 0)
	default:
		f.yield(call, r.unknown())
	}
}

func (f *flow) callMethod(call *ast.CallExpr, name string, r reached) {
	switch {
	case f.IsDuration(r.Expr) && name == "Truncate":
		by := call.Args[0]
		f.add(call, r.times(Factor{Expr: by, IsDivisor: true}).rounded().times(Factor{Expr: by}), 0)
	case f.IsDuration(r.Expr) && !f.IsDuration(call): // A result like String() is only logged.
	case query.HasName("Int64 Uint64 Load Abs", name):
		f.add(call, r.scale, 0)
	default:
		f.yield(call, r.unknown())
	}
}

// yield follows the first result of a call that may do anything with the number.
func (f *flow) yield(call *ast.CallExpr, s scale) {
	t := f.Info.TypeOf(call)
	if all, ok := t.(*types.Tuple); ok && all.Len() > 0 {
		t = all.At(0).Type()
	}
	if !f.isSeed && (query.IsBasic(t, types.IsString) || t.String() == "[]byte") {
		f.texts = append(f.texts, s)
	} else if f.isSeed || query.IsBasic(t, types.IsNumeric) ||
		strings.HasPrefix(t.String(), "*math/big.") {
		f.add(call, s, 0)
	}
}
