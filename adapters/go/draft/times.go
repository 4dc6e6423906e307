// This file guesses lengths of time, and the tick that divides them all.

package draft

import (
	"fmt"
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"strings"
	"time"
)

func isDuration(t types.Type) bool { return t != nil && t.String() == "time.Duration" }

// unitOf guesses the unit of a plain number beside a store.
func unitOf(name string) time.Duration {
	if matches(".*(ms|milli.*)", name) {
		return time.Millisecond
	}
	return time.Second
}

func milliseconds(name string) int {
	switch {
	case matches(".*(heartbeat|ping).*|tick.*|interval", name) && !matches(".*timeout", name):
		return 50
	case matches(".*heartbeat.*", name):
		return 100
	case matches(".*max.*", name):
		return 600
	}
	return 300
}

// usualLength is for a time that the project never sets. A half and a third of the lease are whole.
func (d *drafter) usualLength(name string) time.Duration {
	switch {
	case matches(".*(snapshot|compact).*", name):
		return 24 * time.Hour // A timer of this length never fires.
	case !d.shares:
		return time.Duration(milliseconds(name)) * time.Millisecond
	case matches(".*deadline.*", name):
		return 3 * time.Second
	case matches(ttlNames+"|duration|timeout|term.*", name) &&
		!matches(".*(renew|retry|interval).*", name):
		return 6 * time.Second
	}
	return time.Second
}

func (d *drafter) durationText(length time.Duration) string {
	unit, name := time.Nanosecond, "Nanosecond"
	for k, one := range []time.Duration{time.Millisecond, time.Second, time.Hour} {
		if length%one == 0 {
			unit, name = one, []string{"Millisecond", "Second", "Hour"}[k]
		}
	}
	return strings.TrimPrefix(fmt.Sprintf("%d * %s.%s", length/unit, d.standard("time"), name),
		"1 * ")
}

func (d *drafter) duration(name string) string {
	d.lengths = append(d.lengths, d.usualLength(name))
	return d.durationText(d.usualLength(name))
}

func (o *outline) integerOf(e ast.Expr) (number int64) {
	if value := o.Info.Types[e].Value; value != nil {
		number, _ = constant.Int64Val(constant.ToInt(value))
	}
	return number
}

// timesIn returns the constant lengths in this code, and the numbers by which it divides others.
func (d *drafter) timesIn(code reach) (lengths, divisors []time.Duration) {
	see := func(n ast.Node) bool {
		e, _ := n.(ast.Expr)
		if typed := d.Info.Types[e]; typed.Value != nil && isDuration(typed.Type) {
			lengths = append(lengths, time.Duration(d.integerOf(e)))
			return false
		} else if b, ok := e.(*ast.BinaryExpr); ok && isDuration(d.Info.TypeOf(b.X)) {
			if by := d.integerOf(b.Y); b.Op == token.QUO && 1 < by && by <= 10 {
				divisors = append(divisors, time.Duration(by))
			}
			return isDuration(d.Info.TypeOf(b)) // A comparison starts no timer.
		}
		test, isTest := n.(*ast.IfStmt)
		return !isTest || !d.isLowerLimit(test)
	}
	for x := range code {
		if d.bodies[x] != nil && !d.replaced[x] {
			ast.Inspect(d.bodies[x], see)
		}
	}
	eachNode(d.outline, func(s *ast.ValueSpec) {
		if v, ok := d.Info.Defs[s.Names[0]].(*types.Var); ok && code[v] {
			ast.Inspect(s, see)
		}
	})
	return lengths, divisors
}

// isLowerLimit recognises `if wait < least { wait = least }`, which usual settings do not meet.
func (o *outline) isLowerLimit(test *ast.IfStmt) bool {
	e, ok := test.Cond.(*ast.BinaryExpr)
	return ok && e.Op == token.LSS && isDuration(o.Info.TypeOf(e.X)) && o.integerOf(e.Y) > 0
}

func commonDivisor(a, b time.Duration) time.Duration {
	for b != 0 {
		a, b = b, a%b
	}
	return a
}

// tickOption returns the field Tick of sim.StoreOptions, or "" if the default fits. The comment is
// a guess if the tick does not divide all times.
func (d *drafter) tickOption() (option, comment string) {
	const shortest = 10 * time.Millisecond // Less is a unit or a factor.
	// Each tick costs a request. With more ticks in a lease, no proof ends, and few runs do.
	const ticksMax = 200
	usual, tick := time.Second, time.Duration(0)
	if d.client != nil && d.client.Name == "Etcd" {
		usual /= 2
	}
	lengths, divisors := d.timesIn(d.code)
	lengths = append(lengths, d.lengths...)
	longest := time.Duration(0)
	for _, length := range lengths {
		if length > longest && length <= time.Minute {
			longest = length
		}
	}
	for _, by := range divisors {
		lengths = append(lengths, longest/by)
	}
	if d.code.calls(`.*/concurrency\.NewSession`) && !d.code.calls(`.*/concurrency\.With(TTL|Lease)`) {
		longest = time.Minute // A session of etcd lasts this long by default.
	}
	exact := tick
	for _, length := range append(lengths, usual) {
		if length > 0 && length%shortest == 0 {
			if exact = commonDivisor(exact, length); length*ticksMax >= longest {
				tick = commonDivisor(tick, length)
			}
		}
	}
	if d.decide(whetherTickIsShorter, false) {
		tick = commonDivisor(exact/2, 100*time.Millisecond)
	} else if tick != exact {
		comment = ofTime.guess("short waits last a whole tick; a proof needs a Tick of %v", exact)
	}
	if tick == usual {
		return "", comment
	}
	return "Tick: " + d.durationText(tick), comment
}

// pause returns the time between the owner's attempts, which must be well below the lease.
func (d *drafter) pause() string {
	lengths, _ := d.timesIn(d.code)
	longest, pause := time.Duration(0), time.Second
	for _, length := range append(lengths, d.lengths...) {
		if length > longest {
			longest = length
		}
	}
	if time.Second/10 <= longest && longest < 3*time.Second {
		pause = longest / 4
	}
	d.lengths = append(d.lengths, pause)
	return d.durationText(pause)
}
