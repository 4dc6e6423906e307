// This file drafts the command line and the environment of a node.

package draft

import (
	"go/ast"
	"go/constant"
	"go/types"
	"regexp"
	"strconv"
	"strings"

	"scrutineer/lists"
	"scrutineer/rewriter/importpath"
	"scrutineer/rewriter/query"
)

const (
	readersOfFlags       = `p?flag\.(string(slice|array)?|bool|duration|u?int(16|32|64)?)(var)?p?`
	readersOfViper       = `viper\.get(string(slice)?|bool|u?int(16|32|64)?)`
	readersOfEnvironment = `.*\.((must)?(get|lookup)env.*|(must|required?)env|env.*)`
)

// An input is a flag or a variable of the environment.
type input struct {
	name                         string
	isNumber, isBool, hasDefault bool
	usual, usage                 string // These are its default and its help, if constant.
}

func inputOfType(name string, t types.Type) input {
	return input{name: name, isNumber: query.IsBasic(t, types.IsNumeric),
		isBool: query.IsBasic(t, types.IsBoolean)}
}

func (o *outline) textOf(e ast.Expr) (string, bool) {
	if v := o.Info.Types[e].Value; v != nil && v.Kind() == constant.String {
		return constant.StringVal(v), true
	}
	return "", false
}

// inputsReadBy finds what the code reads with these functions.
func (d *drafter) inputsReadBy(functions string) map[string]input {
	all := map[string]input{}
	see := func(call *ast.CallExpr) {
		f, ok := d.objectOf(call.Fun).(*types.Func)
		if !ok || f.Pkg() == nil || !matches(functions, f.Pkg().Name()+"."+f.Name()) {
			return
		}
		for i, argument := range call.Args {
			if name, ok := d.textOf(argument); ok {
				i += 1 + pointsIf(strings.HasSuffix(f.Name(), "P"), 1)
				in := input{name: name, isNumber: matches(".*(int|duration).*", f.Name()),
					isBool: matches(".*bool.*", f.Name())}
				if i < len(call.Args) {
					in.hasDefault = types.ExprString(call.Args[i]) != `""`
					in.usual, _ = d.textOf(call.Args[i])
				}
				if i+1 < len(call.Args) {
					in.usage, _ = d.textOf(call.Args[i+1])
				}
				all[name] = in
				return
			}
		}
	}
	if d.code[d.main()] { // Then globals and init functions read them too.
		eachNode(d.outline, see)
		return all
	}
	eachNode(d.outline, func(f *ast.FuncDecl) {
		if d.code[d.Info.Defs[f.Name]] {
			eachBelow(f, see)
		}
	})
	return all
}

// inputValue returns "" to keep the default.
func (d *drafter) inputValue(in input) string {
	ends := func(pattern string) bool { return matches("(.*[-_.])?("+pattern+")", in.name) }
	switch {
	case ends("(enable.)?leader.?elect(ion)?(.enabled?)?|pre.?vote|check.?quorum"):
		return `"true"`
	case in.isBool:
		return ""
	case d.shares && !in.isNumber && (isIdentity(in.name) || !in.hasDefault &&
		ends(serverNames+"|namespace|(lock|lease|election|leader).?(name|key)")):
		return d.storeText(in.name)
	case d.shares, matches(".*(client|api|metric|admin|debug|join|leader).*", in.name),
		matches(".*http.*", in.name) && d.Listed[importpath.GRPC] != nil:
		return ""
	case ends("port") && d.isListed:
		return d.standard("fmt") + ".Sprint(" + d.port(self) + ")"
	case ends("port"):
		return strconv.Quote(d.port(self))
	case ends(ownIDNames) && (in.isNumber || d.hasNumbersAsIDs()):
		return d.standard("fmt") + ".Sprint(" + d.id(types.Typ[types.Int], self) + ")"
	case in.isNumber:
		return ""
	case ends("host"):
		return d.hostName(self)
	case ends(ownIDNames + "|" + addressNames):
		return "sim.Address(h.Me)"
	case ends(clusterNames):
		return d.standard("strings") + ".Join(" + d.peerTexts(in.name, d.listsSelf(in.name)) + `, ",")`
	case ends(folderNames):
		return `"."`
	}
	return ""
}

func (d *drafter) hasNumbersAsIDs() bool {
	return d.readable(ownIDNames, ofKind(types.IsInteger)) != nil
}

// peerTexts drafts a list of addresses. The user must write any other form, such as ID=URL.
func (d *drafter) peerTexts(name string, hasSelf bool) string {
	if d.pairSeparator() != "" {
		return d.fillIn(types.NewSlice(types.Typ[types.String]), "the entries of "+name)
	} else if d.decide(whetherPeersHaveSelf, hasSelf) {
		return "h.Addresses()"
	}
	return "h.PeerAddresses()"
}

// pairSeparator returns the text at which the code may split an id from its address, or "".
func (o *outline) pairSeparator() (separator string) {
	eachNode(o, func(call *ast.CallExpr) {
		if isFunctionOf(`strings\.(SplitN?|Cut)`, o.objectOf(call.Fun)) {
			if text, _ := o.textOf(call.Args[1]); matches("[=@|#]", text) {
				separator = text
			}
		}
	})
	return separator
}

// eachInput passes on the inputs that have a guess, and names the others in a comment.
func (d *drafter) eachInput(all map[string]input, prefix string, set func(in input, value string)) {
	var others []string
	for _, name := range lists.SortedKeys(all) {
		if value := d.inputValue(all[name]); value != "" {
			set(all[name], value)
		} else {
			others = append(others, prefix+name)
		}
	}
	d.noteDefaults(others)
}

func (d *drafter) noteDefaults(others []string) {
	if len(others) > 8 {
		others = append(others[:7], "and others")
	}
	if others != nil && d.code[d.main()] {
		d.note(ofStart.guess("these keep their defaults: %s", commas(others)))
	}
}

var environmentTag = regexp.MustCompile(`\benv(?:config)?:"(\w+)`)

// environment finds the variables that the code reads.
func (d *drafter) environment() map[string]input {
	all := d.inputsReadBy(readersOfEnvironment)
	eachNode(d.outline, func(f *ast.Field) {
		if f.Tag != nil && d.code[d.main()] && environmentTag.MatchString(f.Tag.Value) {
			in := inputOfType(environmentTag.FindStringSubmatch(f.Tag.Value)[1], d.Info.TypeOf(f.Type))
			in.hasDefault = matches(".*default.*", f.Tag.Value)
			all[in.name] = in
		}
	})
	return all
}

// setEnvironment reports whether it has set any variable.
func (d *drafter) setEnvironment() (isSet bool) {
	d.eachInput(d.environment(), "", func(in input, value string) {
		d.addLine("%s.Setenv(%q, %s)", d.standard("os"), in.name, value)
		isSet = true
	})
	return isSet
}

func (d *drafter) setFlags(hasEnvironment bool) {
	words, readsArguments := "", d.code.calls(`flag\.Args?`)
	flags := d.inputsReadBy(readersOfFlags)
	d.eachInput(flags, "--", func(in input, value string) {
		if words += strconv.Quote("--"+in.name) + ","; !in.isBool {
			words += value + ","
		}
		words += "\n"
	})
	for x := range d.code {
		readsArguments = readsArguments || x.Name() == "Args" && x.Pkg().Path() == "os"
	}
	if words == "" {
		words = d.positionalWords()
	}
	if words != "" {
		d.addLine("%s.Args = []string{ %s\n\"node\",\n%s}", d.standard("os"),
			ofPeers.guess("each argument means what its name suggests"), words)
	} else if !hasEnvironment && (readsArguments && len(flags) == 0 || !d.shares && len(flags) > 0) {
		d.addLine("%s.Args = sim.FillIn[[]string](\"the command line of a node at sim.Address(h.Me), "+
			"with h.PeerAddresses()\")", d.standard("os"))
	}
}

// positionalNames names the arguments after the flags by the variables that take them.
func (d *drafter) positionalNames() (names []string) {
	found := map[int64]string{}
	eachNode(d.outline, func(s *ast.AssignStmt) {
		for i, right := range s.Rhs {
			eachBelow(right, func(e ast.Expr) {
				if call, ok := e.(*ast.CallExpr); ok && isFunctionOf(`.*flag\.Arg`, d.objectOf(call.Fun)) &&
					d.Info.Types[call.Args[0]].Value != nil {
					found[d.integerOf(call.Args[0])] = types.ExprString(s.Lhs[i])
				} else if at, ok := e.(*ast.IndexExpr); ok && types.ExprString(at.X) == "os.Args" {
					found[d.integerOf(at.Index)-1] = types.ExprString(s.Lhs[i])
				}
			})
		}
	})
	for found[int64(len(names))] != "" {
		names = append(names, found[int64(len(names))])
	}
	return names
}

// positionalWords returns "" unless it has a guess for all arguments after the flags.
func (d *drafter) positionalWords() (words string) {
	hasRest := false
	eachNode(d.outline, func(e *ast.SliceExpr) {
		hasRest = hasRest || types.ExprString(e.X) == "os.Args"
	})
	for _, name := range d.positionalNames() {
		value := d.inputValue(input{name: name})
		if value == "" || hasRest {
			return ""
		}
		words += value + ", // " + name + "\n"
	}
	return words
}
