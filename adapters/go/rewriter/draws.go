// Calls of the packages rand. Each tells the runtime what the code does with its number, since a
// timeout, an id and a letter need different values; sched/chance.go has these.

package main

import (
	"fmt"
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"sort"
	"strings"
)

const (
	wideDraws    = "Int Int31 Int32 Int63 Int64 Uint Uint32 Uint64"
	otherDraws   = "N Intn IntN Int31n Int32N Int63n Int64N UintN Uint32N Uint64N Read " + floatDraws
	floatDraws   = "Float32 Float64 NormFloat64 ExpFloat64"
	seedingCalls = "Seed NewSource NewPCG NewChaCha8"
)

func isRandom(f *types.Func) bool {
	return f.Pkg() != nil && hasName("math/rand math/rand/v2 crypto/rand", f.Pkg().Path())
}

// chance has what the rewriter changes around random numbers.
type chance struct {
	*index
	purposes map[*ast.CallExpr][]string // the names of sched.Purpose
	scales   map[*ast.CallExpr]scale    // from the draw to its duration
	wrappers map[ast.Node]string        // the function of package sched that stands around it
}

func (a *analysis) randomCallee(call *ast.CallExpr) *types.Func {
	f, ok := a.named(call.Fun).(*types.Func)
	if !ok || !isRandom(f) || a.isReplaced[f] ||
		!hasName(wideDraws+" "+otherDraws+" "+seedingCalls, f.Name()) {
		return nil
	}
	if receiverOf(f) == nil {
		return f
	}
	isSource := isOfInterface(f) && f.Pkg().Path() == "math/rand"
	method := a.info.Selections[unparen(call.Fun).(*ast.SelectorExpr)]
	if method.Kind() != types.MethodVal || !strings.HasPrefix(nameOf(f), "Rand.") && !isSource {
		return nil
	}
	return f
}

func findChance(a *analysis) *chance {
	c := &chance{nil, map[*ast.CallExpr][]string{}, map[*ast.CallExpr]scale{}, map[ast.Node]string{}}
	var draws, seeds []*ast.CallExpr
	for e := range a.info.Types {
		if call, ok := e.(*ast.CallExpr); !ok || a.randomCallee(call) == nil {
			continue
		} else if hasName(seedingCalls, a.randomCallee(call).Name()) {
			seeds = append(seeds, call)
		} else {
			draws = append(draws, call)
		}
	}
	if draws == nil && seeds == nil {
		return c
	}
	c.index = newIndex(a)
	sort.Slice(draws, func(i, j int) bool { return draws[i].Pos() < draws[j].Pos() })
	makesIDs := false
	for _, call := range draws {
		isTimed := c.classify(call)
		makesIDs = makesIDs || !isTimed && a.randomCallee(call).Pkg().Path() != "crypto/rand"
	}
	for _, call := range seeds {
		if c.purposes[call] = nil; makesIDs {
			c.purposes[call] = []string{"MakesIDs"}
		}
	}
	if seeds != nil {
		c.findUnforeseenSeeds()
	}
	return c
}

func (c *chance) newFlow() *flow { return &flow{index: c.index, isSeen: map[ast.Expr]bool{}} }

func (c *chance) classify(call *ast.CallExpr) (isTimed bool) {
	callee, f := c.randomCallee(call), c.newFlow()
	isBytes := callee.Name() == "Read"
	f.isWide = hasName(wideDraws, callee.Name()) && len(call.Args) == 0
	if isBytes {
		f.store(call.Args[0], scale{isUnknown: true})
	} else {
		f.add(call, scale{lastWhole: -1}, 0)
	}
	f.run()
	isTimed = f.waits != nil || f.durations != nil
	var s scale
	switch {
	case f.waits != nil:
		s = f.waits[0]
	case isTimed:
		s = f.durations[len(f.durations)-1]
	case len(f.remainders) == 1 && !f.keepsWhole():
		s = scale{remainder: f.remainders[0].remainder, isUnknown: true}
	default:
		s.isUnknown = true
	}
	c.scales[call], c.purposes[call] = s, nil
	for i, holds := range []bool{isTimed, f.texts != nil, f.letters != nil, f.isCompared} {
		if holds {
			name := []string{"ForTime", "ForText", "ForLetter", "ForBranch"}[i]
			c.purposes[call] = append(c.purposes[call], name)
		}
	}
	c.noteWrappers(f, s, isTimed)
	return isTimed
}

// keepsWhole says whether the draw may count beyond its remainder.
func (f *flow) keepsWhole() bool {
	for _, one := range f.queue {
		switch f.parent[one.Expr].(type) {
		case *ast.ParenExpr, *ast.BinaryExpr:
		case *ast.CallExpr:
			if one.remainder == nil && !f.info.Types[f.parent[one.Expr].(*ast.CallExpr).Fun].IsType() {
				return true
			}
		default:
			if one.remainder == nil {
				return true
			}
		}
	}
	return false
}

func (c *chance) noteWrappers(f *flow, s scale, isTimed bool) {
	for _, e := range f.letters {
		if t := c.info.TypeOf(e); !isTimed && (isCharacter(t) || t.String() == "int32") {
			c.wrappers[e] = "Letter"
		}
	}
	if !isTimed || !c.usesStore {
		return
	}
	for _, e := range f.fractions {
		c.wrappers[e] = "Snapped"
	}
	if s.remainder != nil {
		c.wrappers[s.remainder] = "Remainder"
	}
}

// findUnforeseenSeeds follows all that differs from start to start in life.
func (c *chance) findUnforeseenSeeds() {
	f := c.newFlow()
	f.isSeed = true
	var sources []*ast.CallExpr
	for key, calls := range c.calls {
		callee, ok := key.(*types.Func)
		for i := 0; ok && callee.Pkg() != nil && i < len(calls); i++ {
			path := callee.Pkg().Path()
			if path == "crypto/rand" || path == "hash/maphash" || keyOf(callee) == "os.Getpid" ||
				path == "time" && clockUnits[nameOf(callee)] > 0 || c.readsCrypto(calls[i]) {
				f.add(calls[i], scale{}, 0)
				sources = append(sources, calls[i])
				for _, argument := range calls[i].Args {
					f.store(argument, scale{})
				}
			}
		}
	}
	f.run()
	purposes := map[*ast.CallExpr]string{}
	for _, call := range f.seeded {
		purposes[call] = "MayBeUnforeseen"
		for _, source := range sources {
			if call.Lparen < source.Pos() && source.Pos() < call.Rparen {
				purposes[call] = "Unforeseen"
			}
		}
	}
	for call, purpose := range purposes {
		if _, isOurs := c.purposes[call]; isOurs {
			c.purposes[call] = append(c.purposes[call], purpose)
		}
	}
}

func (c *chance) readsCrypto(call *ast.CallExpr) bool {
	if len(call.Args) == 0 {
		return false
	}
	o := c.named(call.Args[0])
	return o != nil && o.Pkg() != nil && o.Pkg().Path() == "crypto/rand"
}

// random returns the new text of a draw, or of an expression that needs a wrapper; else "".
//
//	work(rand.Intn(3))
//	=> work(__math_rand.For(__s.Use{...}).Intn(3))
//
//	(math/rand/v2)
//	use(rand.N(d))
//	=> use(__math_rand_v2.NFor(__s.Use{...}, d))
//
//	use(string([]byte{"abc"[rand.Intn(3)]}))
//	=> __s.Letter("abc"[__math_rand.For(...).Intn(3)])
//
//	(beside a store)
//	time.Sleep(time.Duration(rand.Int63()) % d)
//	=> __time.Sleep(__s.Remainder(time.Duration(__math_rand.For(...).Int63()), d))
//
//	(beside a store)
//	time.Sleep(time.Duration(rand.Float64() * float64(d)))
//	=> time.Duration(__s.Snapped(__math_rand.For(...).Float64() * float64(d)))
func (r *rewriter) random(n ast.Node) string {
	if r.chance == nil {
		r.chance = findChance(r.analysis)
	}
	if wrapper := r.chance.wrappers[n]; wrapper == "Remainder" {
		p := n.(*ast.BinaryExpr)
		return fmt.Sprintf("__s.Remainder(%s, %s)", r.text(p.X), r.moved(p.Y))
	} else if wrapper != "" {
		delete(r.chance.wrappers, n)
		defer func() { r.chance.wrappers[n] = wrapper }()
		return fmt.Sprintf("__s.%s(%s)", wrapper, r.text(n))
	}
	call, _ := n.(*ast.CallExpr)
	if _, isDraw := r.chance.purposes[call]; !isDraw {
		return ""
	}
	callee := r.randomCallee(call)
	standIn := r.file.standIn(callee.Pkg().Path())
	if callee.Name() == "N" {
		argument := r.moved(call.Args[0])
		if explicit, ok := unparen(call.Fun).(*ast.IndexExpr); ok {
			argument = fmt.Sprintf("(%s)(%s)", r.text(explicit.Index), argument)
		}
		return fmt.Sprintf("%s.NFor(%s, %s)", standIn, r.use(call), argument)
	}
	head := fmt.Sprintf("%s.For(%s)", standIn, r.use(call))
	if receiverOf(callee) != nil {
		generator := r.generator(unparen(call.Fun).(*ast.SelectorExpr))
		head = fmt.Sprintf("%s.On(%s, %s)", standIn, generator, r.use(call))
	}
	return r.call(call, head+"."+callee.Name(), r.text)
}

// generator returns the *rand.Rand or the source whose method is called.
//
//	func roll(dice struct{ *rand.Rand }) int { return dice.Intn(6) }
//	=> return __math_rand.On(dice.Rand, __s.Use{...}).Intn(6)
func (r *rewriter) generator(method *ast.SelectorExpr) string {
	s := r.info.Selections[method]
	t, path := s.Recv(), ""
	for _, place := range s.Index()[:len(s.Index())-1] { // the embedded fields on the way
		field := pointee(t.Underlying()).Underlying().(*types.Struct).Field(place)
		if t = field.Type(); field.Exported() || field.Pkg() == r.source.types {
			path += "." + field.Name()
		}
	}
	if is[*types.Struct](t) {
		return "&" + r.text(method.X) + path
	}
	return r.text(method.X) + path
}

// use returns the sched.Use of a call.
//
//	if rand.Intn(2) == 0 {}
//	=> __s.Use{Purpose: 0|__s.ForBranch}
//
//	time.Sleep(time.Duration(rand.Intn(150)) * time.Millisecond)
//	=> __s.Use{Purpose: 0|__s.ForTime, Unit: ..., Grain: ...}
//
//	rand.Seed(time.Now().UnixNano())
//	=> __math_rand.For(__s.Use{Purpose: 0|__s.Unforeseen}).Seed(__time.Now().UnixNano())
func (r *rewriter) use(call *ast.CallExpr) string {
	text := "__s.Use{Purpose: 0"
	for _, name := range r.chance.purposes[call] {
		text += "|__s." + name
	}
	s, isDraw := r.chance.scales[call]
	if s.remainder != nil {
		modulus := r.product(call, []factor{{Expr: s.remainder.Y}})
		if s.isUnknown = s.isUnknown || modulus == ""; modulus != "" {
			text += ", Modulus: " + modulus
		}
	}
	if unit := r.product(call, s.factors); isDraw && !s.isUnknown && unit != "" {
		grain := "1"
		if s.lastWhole >= 0 {
			grain = r.product(call, s.factors[s.lastWhole:])
		}
		text += fmt.Sprintf(", Unit: %s, Grain: %s", unit, grain)
	}
	return text + "}"
}

// product returns an expression that can stand at the draw; "" if there is none. Only jitter needs
// more than constants.
//
//	(beside a store)
//	time.Sleep(time.Duration(rand.Intn(3)) * d / 2)
//	=> Unit: __s.Factor(1) * __s.Factor(d) / __s.Factor(2.00000000000000000e+00)
func (r *rewriter) product(draw *ast.CallExpr, factors []factor) string {
	text := "__s.Factor(1)"
	for _, f := range factors {
		value := f.constant
		if known := r.info.Types[f.Expr].Value; known != nil {
			value, _ = constant.Float64Val(constant.ToFloat(known))
		}
		operand := fmt.Sprintf("__s.Factor(%.17e)", value)
		if f.Expr != nil && r.info.Types[f.Expr].Value == nil {
			if !r.usesStore || !r.isKnownAt(draw, f.Expr) {
				return ""
			}
			operand = "__s.Factor(" + strings.ReplaceAll(r.text(f.Expr), "\n", " ") + ")"
		}
		if f.isDivisor {
			text += "/" + operand
		} else {
			text += "*" + operand
		}
	}
	return text
}

// isKnownAt says whether the expression has no effect, and has the same value at the draw.
func (r *rewriter) isKnownAt(draw *ast.CallExpr, e ast.Expr) bool {
	isKnown := r.fset.File(e.Pos()) == r.fset.File(draw.Pos())
	ast.Inspect(e, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.Ident:
			if v := r.info.Uses[n]; isLocalVariable(v) {
				_, seen := r.source.types.Scope().Innermost(draw.Pos()).LookupParent(n.Name, draw.Pos())
				isKnown = isKnown && seen == v && !r.chance.isWrittenBetween(v, draw.Pos(), n.Pos())
			}
		case *ast.CallExpr:
			f, _ := r.named(n.Fun).(*types.Func)
			isHarmless := f != nil && f.Pkg() != nil &&
				(f.Pkg().Path() == "math" || strings.HasPrefix(keyOf(f), "time.Duration."))
			isKnown = isKnown && (isHarmless || r.info.Types[n.Fun].IsType() ||
				hasName("len min max", r.builtin(n)) && r.builtin(n) != "")
		case *ast.FuncLit:
			isKnown = false
		case *ast.UnaryExpr:
			isKnown = isKnown && n.Op != token.ARROW
		}
		return isKnown
	})
	return isKnown
}
