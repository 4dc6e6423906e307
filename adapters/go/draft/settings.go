// This file drafts arguments, fields and options. It prefers what the project itself passes, then
// the code's own default, and only then a guess from the name.

package draft

import (
	"fmt"
	"go/constant"
	"go/token"
	"go/types"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"scrutineer/draft/survey"
	"scrutineer/rewriter/query"
)

// These options switch the election, or a part of it, on or off.
const featureNames = ".*(pre_?(vote|elect)|check_?quorum|quorum_?check|sticky|stickiness).*|" +
	"enabled?(leader)?(election)?|leaderelect(ion)?(enabled)?"

// A slot is a parameter or a field that needs a value.
type slot struct {
	*types.Var
	name string
	used *survey.Value // The project may put this constant there.
}

// slotOf tells what a plain "name" means beside a store. It names the node, unless another slot
// does.
func (d *drafter) slotOf(v *types.Var, all []*types.Var, used *survey.Value) slot {
	s := slot{v, v.Name(), used}
	if d.shares && matches("name", s.name) && !d.knowsSelf &&
		(used == nil || used.Purpose != survey.Production) &&
		firstOf(all, func(other *types.Var) bool { return isIdentity(other.Name()) }) == nil &&
		!d.code.calls(`os\.Hostname|.*(uuid|crypto/rand)\..*`) {
		s.name = "identity"
	}
	return s
}

// differsByNode reports whether the value depends on the simulated cluster.
func (d *drafter) differsByNode(s slot) bool {
	if d.shares {
		// All replicas share a literal id, which is a bug. One with a digit is only a sample.
		isShared := s.used != nil && s.used.IsFixed && matches(`"\D+"`, s.used.String())
		return isIdentity(s.name) && !isShared
	}
	return !isDuration(s.Type()) && !matches(".*(tick|timeout|interval).*", s.name) &&
		d.basicValue(s.name, s.Type(), "$i") != ""
}

// constantText returns the project's value if it fits the type. It prefers the name of a constant,
// so that the adapter follows a change.
func (d *drafter) constantText(s slot) (text string) {
	v, t := s.used.Value, s.Type()
	if v.Kind() == constant.String && !query.IsBasic(t, types.IsString) {
		written := constant.StringVal(v)
		if length, err := time.ParseDuration(written); err == nil && isDuration(t) {
			written = strconv.FormatInt(int64(length), 10)
		}
		v = constant.MakeFromLiteral(written, token.INT, 0)
	}
	kinds := map[constant.Kind]types.BasicInfo{constant.Bool: types.IsBoolean,
		constant.String: types.IsString, constant.Int: types.IsNumeric}
	if text = v.ExactString(); !query.IsBasic(t, kinds[v.Kind()]) || text == `""` || text == "0" {
		return ""
	} else if isDuration(t) {
		length, _ := constant.Int64Val(v)
		if length == -1 {
			return text // Clients take this for "never".
		} else if length < int64(time.Millisecond) {
			return "" // This number belongs to another field of the same name.
		}
		text, d.lengths = d.durationText(time.Duration(length)),
			append(d.lengths, time.Duration(length))
	}
	for _, x := range d.visible {
		if x.Name() == s.used.Name && x.Pkg().Name() == s.used.Package &&
			types.AssignableTo(x.Type(), t) {
			return d.nameText(x)
		}
	}
	return text
}

// fill returns the value for a slot, or "", and perhaps a comment on it.
func (d *drafter) fill(s slot, who string) (value, comment string) {
	value, comment = d.choose(s, who)
	if isDuration(s.Type()) && matches(ttlNames, s.name) && value != "0" && d.ttl == "" {
		d.ttl = value
	}
	return value, comment
}

func (d *drafter) choose(s slot, who string) (value, comment string) {
	t := s.Type()
	isPlain := query.Is[*types.Basic](t) && !d.differsByNode(s) && !d.skipsArguments
	// Tests choose odd values on purpose, so theirs are the last resort.
	isDefault := d.ifZero[s.Var] == replacesZero
	if isPlain && s.used != nil && (s.used.Purpose == survey.Production ||
		s.used.Purpose == survey.Example && !isDefault || d.value(s.name, t, who) == "" &&
		(!s.IsField() || d.ifZero[s.Var] == rejectsZero)) {
		at := d.project.Fset.Position(s.used.Pos)
		if value = d.constantText(s); value != "" && !(isDefault && filepath.Dir(at.Filename) ==
			filepath.Dir(d.Fset.Position(s.Pos()).Filename)) {
			return value, fmt.Sprintf("// as in %s:%d", filepath.Base(at.Filename), at.Line)
		}
	}
	if isDefault && (isPlain || matches("log(ger)?|clock|now|metrics", s.name)) {
		if s.IsField() {
			return "", ""
		}
		return d.zero(t), "// the default of " + s.name
	}
	if kind := d.firstCase(s.Var); kind != "" && isPlain {
		return kind, ofStart.guess("%s is %s in your service", s.name, kind)
	}
	if value = d.value(s.name, t, who); value != "" && isPlain &&
		query.IsBasic(t, types.IsInteger) && !matches(".*(db|port)", s.name) {
		comment = ofTime.guess("%s is made up; put in yours", s.name)
	} else if value != "" && d.shares && isIdentity(s.name) && s.used != nil &&
		s.used.Purpose == survey.Production && s.used.String() != `""` {
		comment = ofPeers.guess("each replica gets its own %s, and not %s", s.name, s.used)
	} else if isPlain && query.IsBasic(t, types.IsBoolean) && matches(featureNames, s.name) {
		value = d.fillIn(t, "what your service gives to "+s.name) // A zero would leave code unchecked.
	}
	return value, comment
}

func (d *drafter) argument(f *types.Func, index int, who string) (value, comment string) {
	all := listOf(signatureOf(f).Params())
	s := d.slotOf(all[index], all, d.project.Argument(f, index))
	if subject := optionName(f); len(all) == 1 && subject != f.Name() {
		s.name = subject
	}
	if value, comment = d.fill(s, who); value == "" {
		return d.unknown(s.Var, "the argument"), ""
	} else if comment == "" {
		comment = "// " + nameOr(s.Var, typeNameOf(s.Type()))
	}
	return value, comment
}

// optionName returns TTL for WithTTL and SetTTL, and onElected for OnElected.
func optionName(f *types.Func) string {
	words := wordsOf(f.Name())
	if len(words) > 1 && matches("with|set|add|register", words[0]) {
		return strings.Join(words[1:], "")
	} else if words[0] == "On" {
		return "on" + f.Name()[2:]
	}
	return f.Name()
}

// arguments drafts the arguments of a call, one per line.
func (d *drafter) arguments(f *types.Func, who string) (text string) {
	d.called[f] = true
	for i := range neededParameters(f) {
		value, comment := d.argument(f, i, who)
		text += "\n" + value + ", " + comment
	}
	for _, option := range d.options(f) {
		text += "\n" + option + ","
	}
	if text == "" {
		return ""
	}
	return text + "\n"
}

// shortArguments drafts the arguments on one line.
func (d *drafter) shortArguments(f *types.Func, who string) string {
	var all []string
	d.called[f] = true
	for i := range neededParameters(f) {
		value, _ := d.argument(f, i, who)
		all = append(all, value)
	}
	return commas(append(all, d.options(f)...))
}

// options drafts the variadic arguments, such as WithID(...).
func (d *drafter) options(f *types.Func) (all []string) {
	s := signatureOf(f)
	if !s.Variadic() || d.skipsArguments {
		return nil
	}
	last := s.Params().At(s.Params().Len() - 1)
	if query.Is[*types.Basic](elementOf(last.Type())) {
		if list := d.value(last.Name(), last.Type(), self); list != "" {
			return []string{list + "..."}
		}
		return nil
	}
	for _, option := range d.functions() {
		if out := listOf(signatureOf(option).Results()); len(out) == 1 && option != f &&
			!isAny(out[0].Type()) && isAlike(out[0].Type(), elementOf(last.Type())) &&
			d.needsOption(option) {
			all = append(all, d.nameText(option)+"("+d.shortArguments(option, self)+")")
		}
	}
	return all
}

// needsOption is true for what the project passes, and for what tells the nodes apart.
func (d *drafter) needsOption(option *types.Func) bool {
	in := listOf(signatureOf(option).Params())
	if len(in) == 0 {
		return d.project.IsCalled(option)
	}
	used := d.project.Argument(option, 0)
	return used != nil && used.Purpose == survey.Production ||
		query.IsBasic(in[0].Type(), types.IsString) && isIdentity(optionName(option)) && !d.knowsSelf
}

// A setting is a field with its drafted value.
type setting struct{ name, value, comment string }

// settingsOf drafts the fields of a struct, except for those that `keeps` leaves as they are.
func (d *drafter) settingsOf(t types.Type, who string, keeps func(slot) bool) (all []setting) {
	isOpen := firstOf(fieldsIn(t), (*types.Var).Exported) != nil && !isAlike(t, d.node)
	for _, f := range fieldsIn(t) {
		// A service's configuration has many fields that its election never reads.
		if !d.isVisible(f) || isOpen && !f.Exported() && f.Name() != "peers" ||
			d.shares && d.hasReaderOf(t) && !d.code[f] &&
				(!f.Embedded() || types.IsInterface(f.Type()) && !d.callsMethodOf(f.Type())) {
			continue
		}
		s := d.slotOf(f, fieldsIn(t), d.project.Field(query.Pointee(t).(*types.Named).Obj(), f.Name()))
		if who != self {
			s.used = nil
		}
		if keeps(s) {
			continue
		}
		value, comment := d.fill(s, who)
		if value == "" && who == self && d.isNeeded(f) {
			value = d.unknown(f, "the setting")
		}
		if value != "" && value != "nil" {
			all = append(all, setting{f.Name(), value, comment})
		}
	}
	return all
}

func (d *drafter) callsMethodOf(t types.Type) bool {
	return firstOf(methodsIn(t), func(m *types.Func) bool { return d.code[m] }) != nil
}

func (d *drafter) hasReaderOf(t types.Type) bool {
	return firstOf(fieldsIn(t), func(f *types.Var) bool { return d.code[f] }) != nil
}

// isNeeded reports whether a field must not stay zero.
func (d *drafter) isNeeded(f *types.Var) bool {
	t := f.Type()
	named, _ := query.Pointee(t).(*types.Named)
	isCalled := types.IsInterface(t) && !isError(t) || query.Is[*types.Signature](t) ||
		query.Is[*types.Pointer](t) && named != nil && named.NumMethods() > 0 &&
			!hasMethod(t, "ProtoMessage") && (d.isOurs(t) || d.callsMethodOf(t) && d.shares)
	if isCalled && d.code[f] && !d.isSetByCode(f) && d.ifZero[f] != replacesZero &&
		(!d.mayBeNil[strings.ToLower(f.Name())] || types.IsInterface(t) &&
			matches(electionNames, f.Name())) {
		return true
	}
	isPart := types.IsInterface(f.Type()) || query.Is[*types.Signature](f.Type()) ||
		d.shares && query.Is[*types.Pointer](f.Type())
	return d.ifZero[f] == rejectsZero && d.code[f] || d.ifZero[f] == usesZero && isPart &&
		matches(storeNames+"|"+transportNames+"|lock(er)?|backend", f.Name())
}

func (d *drafter) assign(variable string, settings []setting) {
	for _, one := range settings {
		d.addLine("%s.%s = %s %s", variable, one.name, one.value, one.comment)
	}
}

func (d *drafter) literal(t types.Type, settings []setting) string {
	var short []string
	long := "\n"
	for _, one := range settings {
		short = append(short, one.name+": "+one.value)
		long += one.name + ": " + one.value + ", " + one.comment + "\n"
	}
	if len(long) > 64 || strings.Contains(long, "//") {
		return d.typeText(t) + "{" + long + "}"
	}
	return d.typeText(t) + "{" + commas(short) + "}"
}

// fromDefaults drafts a configuration that starts from a value like DefaultConfig(). It keeps the
// durations and the plain defaults, except for features and for settings that identify nodes.
func (d *drafter) fromDefaults(t types.Type) string {
	for _, one := range d.visible {
		made, call := one.Type(), ""
		f, isFunction := one.(*types.Func)
		if isFunction && signatureOf(f).Results().Len() == 1 && firstOf(neededParameters(f),
			func(p *types.Var) bool { return isAlike(p.Type(), t) }) == nil {
			made = signatureOf(f).Results().At(0).Type()
		} else if _, ok := one.(*types.Var); !ok {
			continue
		}
		if !isAlike(made, t) || !matches(defaultNames, one.Name()) ||
			matches(".*test.*", one.Name()) {
			continue
		} else if isFunction {
			call = "(" + d.shortArguments(f, self) + ")"
		}
		settings := d.settingsOf(t, self, func(s slot) bool {
			isSet := d.assigned[s.Var] != nil && (!isFunction || d.reachOf(f)[s.Var])
			return (query.IsBasic(s.Type(), types.IsNumeric) || query.Is[*types.Basic](s.Type()) &&
				isSet) &&
				!d.differsByNode(s) && !matches(featureNames, s.name)
		})
		d.include(one)
		config := d.fresh("config")
		d.addLine("%s := %s%s", config, d.nameText(one), call)
		d.assign(config, settings)
		return pointerAs(t, made, config)
	}
	return ""
}
