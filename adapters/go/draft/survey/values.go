// This file follows an argument or a field back to a constant: through variables, parameters, other
// fields, and the defaults of flags and of the environment.

package survey

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"regexp"
	"time"
)

// A Value is a constant that the project uses.
type Value struct {
	constant.Value
	Purpose       Purpose
	Pos           token.Pos
	IsFixed       bool   // The only call in production has it as a literal.
	Package, Name string // A top-level declaration may have given it this name.
}

// depthMax ends cycles, and keeps the search short for a name that many types share.
const depthMax = 8

var (
	units = map[string]time.Duration{"time.Microsecond": time.Microsecond, "time.Hour": time.Hour,
		"time.Millisecond": time.Millisecond, "time.Second": time.Second, "time.Minute": time.Minute}
	converts    = regexp.MustCompile(`^(Duration|u?int\d*|string|ParseDuration|Atoi)$`)
	definesFlag = regexp.MustCompile(`^(Duration|String|Bool|Int|Uint)(64)?P?$`)
	hasFallback = regexp.MustCompile(`(?i)env|default|or$|^(get|parse)(duration|int|string|bool)`)
)

// Argument returns what the project passes for a parameter, or nil.
func (p *Project) Argument(f types.Object, index int) *Value {
	v, count := p.tracer().argument(p.callsTo(f), index, depthMax), 0
	for _, c := range p.callsTo(f) {
		if v != nil && p.fileOf(c).purpose == Production && index < len(c.Args) {
			_, isLiteral := c.Args[index].(*ast.BasicLit)
			count++
			v.IsFixed = isLiteral && count == 1
		}
	}
	return v
}

// Field returns what the project puts into a field of a struct, or nil.
func (p *Project) Field(owner types.Object, name string) *Value {
	key := field{owner, name}
	if known, isKnown := p.fields[key]; isKnown {
		return known
	}
	var literals, others []ast.Expr
	for _, a := range p.assignments[name] {
		if f := p.fileOf(a.value); f.means(a.owner, owner.Pkg().Name(), owner.Name()) {
			literals = append(literals, a.value)
		} else if a.owner == "" && f.Name.Name == owner.Pkg().Name() {
			others = append(others, a.value)
		}
	}
	p.fields[key] = p.tracer().likeliest(append(literals, others...), depthMax)
	return p.fields[key]
}

type field struct {
	owner types.Object
	name  string
}

// A tracer looks at each expression once.
type tracer struct {
	*Project
	known map[ast.Expr]*Value
}

func (p *Project) tracer() tracer { return tracer{p, map[ast.Expr]*Value{}} }

func (t tracer) argument(calls []call, index, depth int) *Value {
	var all []ast.Expr
	for _, c := range calls {
		if index < len(c.Args) {
			all = append(all, c.Args[index])
		}
	}
	return t.likeliest(all, depth)
}

// likeliest prefers production code, and then the most frequent value. So a test of a bad value
// does not decide.
func (t tracer) likeliest(all []ast.Expr, depth int) (winner *Value) {
	var counts [Test + 1]map[string]int
	for _, e := range all {
		v := t.value(e, depth)
		if v == nil {
			continue
		} else if counts[v.Purpose] == nil {
			counts[v.Purpose] = map[string]int{}
		}
		count := counts[v.Purpose]
		if count[v.String()]++; winner == nil || v.Purpose < winner.Purpose ||
			v.Purpose == winner.Purpose && count[v.String()] > count[winner.String()] {
			winner = v
		}
	}
	return winner
}

func (t tracer) value(e ast.Expr, depth int) *Value {
	if _, isKnown := t.known[e]; !isKnown && depth > 0 {
		t.known[e] = nil
		if found := t.evaluate(e, depth-1); found != nil && found.Kind() != constant.Unknown {
			v := *found
			if own := t.fileOf(e).purpose; own > v.Purpose {
				v.Purpose = own
			}
			t.known[e] = &v
		}
	}
	return t.known[e]
}

func (t tracer) evaluate(e ast.Expr, depth int) *Value {
	switch e := e.(type) {
	case *ast.BasicLit:
		return &Value{Value: constant.MakeFromLiteral(e.Value, e.Kind, 0), Pos: e.Pos()}
	case *ast.ParenExpr:
		return t.value(e.X, depth+1)
	case *ast.StarExpr:
		return t.value(e.X, depth+1)
	case *ast.UnaryExpr:
		if number, ok := e.X.(*ast.BasicLit); ok && e.Op == token.SUB {
			return &Value{Value: constant.UnaryOp(e.Op, t.evaluate(number, depth).Value, 0), Pos: e.Pos()}
		}
	case *ast.BinaryExpr:
		return combine(t.value(e.X, depth+1), e.Op, t.value(e.Y, depth+1))
	case *ast.CallExpr:
		switch name, n := lastName(e.Fun), len(e.Args); {
		case n > 2 && definesFlag.MatchString(name):
			return t.value(e.Args[n-2], depth)
		case n == 1 && converts.MatchString(name), n > 1 && hasFallback.MatchString(name):
			return t.value(e.Args[n-1], depth)
		}
	case *ast.Ident:
		if e.Name == "true" || e.Name == "false" {
			return &Value{Value: constant.MakeBool(e.Name == "true"), Pos: e.Pos()}
		} else if folder := t.fileOf(e).folder; e.Obj == nil {
			return t.declared(folder, folder.declared[e.Name], depth)
		}
		return t.declared(t.fileOf(e).folder, e.Obj, depth)
	case *ast.SelectorExpr:
		if unit := units[types.ExprString(e)]; unit != 0 {
			return &Value{Value: constant.MakeInt64(int64(unit)), Pos: e.Pos()}
		}
		for _, one := range t.folders {
			if object := one.declared[e.Sel.Name]; object != nil && object.Kind != ast.Typ &&
				t.fileOf(e).means(types.ExprString(e), one.Name, object.Name) {
				return t.declared(one, object, depth)
			}
		}
		return t.assigned(e.Sel.Name, depth)
	}
	return nil
}

func (t tracer) assigned(name string, depth int) *Value {
	var all []ast.Expr
	for _, a := range t.assignments[name] {
		all = append(all, a.value)
	}
	return t.likeliest(all, depth)
}

func (t tracer) declared(folder *Folder, object *ast.Object, depth int) *Value {
	if object == nil {
		return nil
	} else if p, ok := t.parameters[object]; ok {
		return t.argument(t.callsOf(folder.Name, p.of.Name.Name, p.of.Recv != nil), p.index, depth)
	}
	switch d := object.Decl.(type) {
	case *ast.AssignStmt:
		for i, right := range d.Rhs {
			if i < len(d.Lhs) && lastName(d.Lhs[i]) == object.Name {
				return t.value(right, depth)
			}
		}
	case *ast.ValueSpec:
		for i, name := range d.Names {
			if name.Obj != object || i >= len(d.Values) {
				continue
			}
			v := t.value(d.Values[i], depth)
			if v != nil && folder.declared[name.Name] == object {
				v.Package, v.Name = folder.Name, name.Name
			}
			return v
		}
		return t.assigned(object.Name, depth)
	}
	return nil
}

func combine(a *Value, operator token.Token, b *Value) *Value {
	if a == nil || b == nil || a.Kind() != b.Kind() {
		return nil
	}
	switch isNumber := a.Kind() == constant.Int; {
	case isNumber && operator == token.QUO && constant.Sign(b.Value) != 0:
		operator = token.QUO_ASSIGN // Package constant divides integers with this token.
	case isNumber && (operator == token.MUL || operator == token.SUB):
	case operator != token.ADD || a.Kind() == constant.Bool:
		return nil
	}
	v := &Value{Value: constant.BinaryOp(a.Value, operator, b.Value), Purpose: a.Purpose, Pos: a.Pos}
	if b.Purpose > v.Purpose {
		v.Purpose = b.Purpose
	}
	return v
}
