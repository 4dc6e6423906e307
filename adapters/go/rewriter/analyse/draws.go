// This file finds out what the code does with each random number. The runtime needs to know,
// because it tries different values for a timeout, an id and a letter.

package analyse

import (
	"go/ast"
	"go/types"
	"sort"
	"strings"

	"scrutineer/rewriter/query"
)

const (
	wideDraws    = "Int Int31 Int32 Int63 Int64 Uint Uint32 Uint64"
	otherDraws   = "N Intn IntN Int31n Int32N Int63n Int64N UintN Uint32N Uint64N Read " + floatDraws
	floatDraws   = "Float32 Float64 NormFloat64 ExpFloat64"
	seedingCalls = "Seed NewSource NewPCG NewChaCha8"
)

func isRandom(f *types.Func) bool {
	return f.Pkg() != nil && query.HasName("math/rand math/rand/v2 crypto/rand", f.Pkg().Path())
}

// Draws describes the calls that draw random numbers or seed a generator.
type Draws struct {
	*index
	Purposes map[*ast.CallExpr][]string // The values name the runtime's Purpose constants.
	Scales   map[*ast.CallExpr]scale    // A scale says how a drawn number becomes a duration.
	Wrappers map[ast.Node]string        // The named function of the runtime must wrap the expression.
}

// RandomCallee returns the called function if the call draws a number or seeds a generator, and
// otherwise nil.
func (a *Analysis) RandomCallee(call *ast.CallExpr) *types.Func {
	f, ok := a.Named(call.Fun).(*types.Func)
	if !ok || !isRandom(f) || a.IsReplaced[f] ||
		!query.HasName(wideDraws+" "+otherDraws+" "+seedingCalls, f.Name()) {
		return nil
	}
	if query.ReceiverOf(f) == nil {
		return f
	}
	isSource := query.IsOfInterface(f) && f.Pkg().Path() == "math/rand"
	method := a.Info.Selections[query.Unparen(call.Fun).(*ast.SelectorExpr)]
	if method.Kind() != types.MethodVal || !strings.HasPrefix(query.NameOf(f), "Rand.") && !isSource {
		return nil
	}
	return f
}

// FindDraws follows each random number to its uses.
func FindDraws(a *Analysis) *Draws {
	c := &Draws{nil, map[*ast.CallExpr][]string{}, map[*ast.CallExpr]scale{}, map[ast.Node]string{}}
	var draws, seeds []*ast.CallExpr
	for e := range a.Info.Types {
		if call, ok := e.(*ast.CallExpr); !ok || a.RandomCallee(call) == nil {
			continue
		} else if query.HasName(seedingCalls, a.RandomCallee(call).Name()) {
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
		makesIDs = makesIDs || !isTimed && a.RandomCallee(call).Pkg().Path() != "crypto/rand"
	}
	for _, call := range seeds {
		if c.Purposes[call] = nil; makesIDs {
			c.Purposes[call] = []string{"MakesIDs"}
		}
	}
	if seeds != nil {
		c.findUnpredictableSeeds()
	}
	return c
}

func (c *Draws) newFlow() *flow { return &flow{index: c.index, isSeen: map[ast.Expr]bool{}} }

func (c *Draws) classify(call *ast.CallExpr) (isTimed bool) {
	callee, f := c.RandomCallee(call), c.newFlow()
	isBytes := callee.Name() == "Read"
	f.isWide = query.HasName(wideDraws, callee.Name()) && len(call.Args) == 0
	if isBytes {
		f.store(call.Args[0], scale{IsUnknown: true})
	} else {
		f.add(call, scale{LastWhole: -1}, 0)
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
		s = scale{Remainder: f.remainders[0].Remainder, IsUnknown: true}
	default:
		s.IsUnknown = true
	}
	c.Scales[call], c.Purposes[call] = s, nil
	for i, holds := range []bool{isTimed, f.texts != nil, f.letters != nil, f.isCompared} {
		if holds {
			name := []string{"ForTime", "ForText", "ForLetter", "ForBranch"}[i]
			c.Purposes[call] = append(c.Purposes[call], name)
		}
	}
	c.noteWrappers(f, s, isTimed)
	return isTimed
}

// keepsWhole reports whether the code may use the drawn number itself, and not only its remainder.
func (f *flow) keepsWhole() bool {
	for _, one := range f.queue {
		switch f.parent[one.Expr].(type) {
		case *ast.ParenExpr, *ast.BinaryExpr:
		case *ast.CallExpr:
			if one.Remainder == nil && !f.Info.Types[f.parent[one.Expr].(*ast.CallExpr).Fun].IsType() {
				return true
			}
		default:
			if one.Remainder == nil {
				return true
			}
		}
	}
	return false
}

func (c *Draws) noteWrappers(f *flow, s scale, isTimed bool) {
	for _, e := range f.letters {
		if t := c.Info.TypeOf(e); !isTimed && (isCharacter(t) || t.String() == "int32") {
			c.Wrappers[e] = "Letter"
		}
	}
	if !isTimed || !c.UsesStore {
		return
	}
	for _, e := range f.fractions {
		c.Wrappers[e] = "Snapped"
	}
	if s.Remainder != nil {
		c.Wrappers[s.Remainder] = "Remainder"
	}
}

// findUnpredictableSeeds marks the seeds that differ at each start of a real process, because they
// come from the clock, the process id or a secure generator.
func (c *Draws) findUnpredictableSeeds() {
	f := c.newFlow()
	f.isSeed = true
	var sources []*ast.CallExpr
	for key, calls := range c.calls {
		callee, ok := key.(*types.Func)
		for i := 0; ok && callee.Pkg() != nil && i < len(calls); i++ {
			path := callee.Pkg().Path()
			if path == "crypto/rand" || path == "hash/maphash" || query.KeyOf(callee) == "os.Getpid" ||
				path == "time" && clockUnits[query.NameOf(callee)] > 0 || c.readsCrypto(calls[i]) {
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
		purposes[call] = "MayBeUnpredictable"
		for _, source := range sources {
			if call.Lparen < source.Pos() && source.Pos() < call.Rparen {
				purposes[call] = "Unpredictable"
			}
		}
	}
	for call, purpose := range purposes {
		if _, isOurs := c.Purposes[call]; isOurs {
			c.Purposes[call] = append(c.Purposes[call], purpose)
		}
	}
}

func (c *Draws) readsCrypto(call *ast.CallExpr) bool {
	if len(call.Args) == 0 {
		return false
	}
	o := c.Named(call.Args[0])
	return o != nil && o.Pkg() != nil && o.Pkg().Path() == "crypto/rand"
}
