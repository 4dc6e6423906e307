// This file rewrites draws of random numbers, so that each passes its purpose to the runtime.

package rewrite

import (
	"fmt"
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"strings"

	"scrutineer/rewriter/analyse"
	"scrutineer/rewriter/query"
)

// random rewrites a draw, or an expression that needs a wrapper. It returns "" for any other node.
//
//	work(rand.Intn(3))
//	=> work(__math_rand.For(__random.Use{...}).Intn(3))
//
//	(math/rand/v2)
//	use(rand.N(d))
//	=> use(__math_rand_v2.NFor(__random.Use{...}, d))
//
//	use(string([]byte{"abc"[rand.Intn(3)]}))
//	=> __random.Letter("abc"[__math_rand.For(...).Intn(3)])
//
//	(beside a store)
//	time.Sleep(time.Duration(rand.Int63()) % d)
//	=> __time.Sleep(__random.Remainder(time.Duration(__math_rand.For(...).Int63()), d))
//
//	(beside a store)
//	time.Sleep(time.Duration(rand.Float64() * float64(d)))
//	=> time.Duration(__random.Snapped(__math_rand.For(...).Float64() * float64(d)))
func (r *rewriter) random(n ast.Node) string {
	if r.draws == nil {
		r.draws = analyse.FindDraws(r.Analysis)
	}
	if wrapper := r.draws.Wrappers[n]; wrapper == "Remainder" {
		p := n.(*ast.BinaryExpr)
		return fmt.Sprintf("__random.Remainder(%s, %s)", r.text(p.X), r.moved(p.Y))
	} else if wrapper != "" {
		delete(r.draws.Wrappers, n)
		defer func() { r.draws.Wrappers[n] = wrapper }()
		return fmt.Sprintf("__random.%s(%s)", wrapper, r.text(n))
	}
	call, _ := n.(*ast.CallExpr)
	if _, isDraw := r.draws.Purposes[call]; !isDraw {
		return ""
	}
	callee := r.RandomCallee(call)
	standIn := r.file.standIn(callee.Pkg().Path())
	if callee.Name() == "N" {
		argument := r.moved(call.Args[0])
		if explicit, ok := query.Unparen(call.Fun).(*ast.IndexExpr); ok {
			argument = fmt.Sprintf("(%s)(%s)", r.text(explicit.Index), argument)
		}
		return fmt.Sprintf("%s.NFor(%s, %s)", standIn, r.use(call), argument)
	}
	head := fmt.Sprintf("%s.For(%s)", standIn, r.use(call))
	if query.ReceiverOf(callee) != nil {
		generator := r.generator(query.Unparen(call.Fun).(*ast.SelectorExpr))
		head = fmt.Sprintf("%s.On(%s, %s)", standIn, generator, r.use(call))
	}
	return r.call(call, head+"."+callee.Name(), r.text)
}

// generator returns the *rand.Rand or the source whose method is called.
//
//	func roll(dice struct{ *rand.Rand }) int { return dice.Intn(6) }
//	=> return __math_rand.On(dice.Rand, __random.Use{...}).Intn(6)
func (r *rewriter) generator(method *ast.SelectorExpr) string {
	path, t := r.embeddedPath(r.Info.Selections[method])
	if query.Is[*types.Struct](t) {
		return "&" + r.text(method.X) + path
	}
	return r.text(method.X) + path
}

// use returns the literal that tells the runtime what the code does with a call's result.
//
//	if rand.Intn(2) == 0 {}
//	=> __random.Use{Purpose: 0|__random.ForBranch}
//
//	time.Sleep(time.Duration(rand.Intn(150)) * time.Millisecond)
//	=> __random.Use{Purpose: 0|__random.ForTime, Unit: ..., Grain: ...}
//
//	rand.Seed(time.Now().UnixNano())
//	=> __math_rand.For(__random.Use{Purpose: 0|__random.Unpredictable}).Seed(...)
func (r *rewriter) use(call *ast.CallExpr) string {
	text := "__random.Use{Purpose: 0"
	for _, name := range r.draws.Purposes[call] {
		text += "|__random." + name
	}
	s, isDraw := r.draws.Scales[call]
	if s.Remainder != nil {
		modulus := r.product(call, []analyse.Factor{{Expr: s.Remainder.Y}})
		if s.IsUnknown = s.IsUnknown || modulus == ""; modulus != "" {
			text += ", Modulus: " + modulus
		}
	}
	if unit := r.product(call, s.Factors); isDraw && !s.IsUnknown && unit != "" {
		grain := "1"
		if s.LastWhole >= 0 {
			grain = r.product(call, s.Factors[s.LastWhole:])
		}
		text += fmt.Sprintf(", Unit: %s, Grain: %s", unit, grain)
	}
	return text + "}"
}

// product returns an expression for the product of the factors, or "" if it cannot be evaluated at
// the draw. Variables count only with a store, whose clock needs the length of random delays.
//
//	(beside a store)
//	time.Sleep(time.Duration(rand.Intn(3)) * d / 2)
//	=> Unit: __random.Factor(1) * __random.Factor(d) / __random.Factor(2.00000000000000000e+00)
func (r *rewriter) product(draw *ast.CallExpr, factors []analyse.Factor) string {
	text := "__random.Factor(1)"
	for _, f := range factors {
		value := f.Constant
		if known := r.Info.Types[f.Expr].Value; known != nil {
			value, _ = constant.Float64Val(constant.ToFloat(known))
		}
		operand := fmt.Sprintf("__random.Factor(%.17e)", value)
		if f.Expr != nil && r.Info.Types[f.Expr].Value == nil {
			if !r.UsesStore || !r.isKnownAt(draw, f.Expr) {
				return ""
			}
			operand = "__random.Factor(" + strings.ReplaceAll(r.text(f.Expr), "\n", " ") + ")"
		}
		if f.IsDivisor {
			text += "/" + operand
		} else {
			text += "*" + operand
		}
	}
	return text
}

// isKnownAt reports whether the expression can be evaluated at the draw, with the same value and
// without side effects.
func (r *rewriter) isKnownAt(draw *ast.CallExpr, e ast.Expr) bool {
	isKnown := r.Fset.File(e.Pos()) == r.Fset.File(draw.Pos())
	ast.Inspect(e, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.Ident:
			if v := r.Info.Uses[n]; query.IsLocalVariable(v) {
				_, seen := r.source.Types.Scope().Innermost(draw.Pos()).LookupParent(n.Name, draw.Pos())
				isKnown = isKnown && seen == v && !r.draws.IsWrittenBetween(v, draw.Pos(), n.Pos())
			}
		case *ast.CallExpr:
			f, _ := r.Named(n.Fun).(*types.Func)
			isHarmless := f != nil && f.Pkg() != nil &&
				(f.Pkg().Path() == "math" || strings.HasPrefix(query.KeyOf(f), "time.Duration."))
			isKnown = isKnown && (isHarmless || r.Info.Types[n.Fun].IsType() ||
				query.HasName("len min max", r.Builtin(n)) && r.Builtin(n) != "")
		case *ast.FuncLit:
			isKnown = false
		case *ast.UnaryExpr:
			isKnown = isKnown && n.Op != token.ARROW
		}
		return isKnown
	})
	return isKnown
}
