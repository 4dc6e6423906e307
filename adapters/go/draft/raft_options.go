// This file finds the options of a service on hashicorp/raft, and drafts how a node gets them.

package draft

import (
	"fmt"
	"go/ast"
	"go/types"
	"strings"

	"scrutineer/lists"
)

// A channel is the way in which an option reaches the code.
type channel int

const (
	byFlag channel = iota
	byPosition
	byEnvironment
	byViper // With AutomaticEnv, it reads the variable with the key's name in upper case.
)

// An option is anything that an operator gives to a node.
type option struct {
	input
	channel channel
	words   string // This is the name in lower case, with underscores.
	meaning meaning
	server  server
}

// raftOptions leaves out the keys of viper and the variables that only repeat a flag.
func (d *drafter) raftOptions() (all []*option) {
	isKnown := map[string]bool{}
	add := func(by channel, inputs map[string]input) {
		for _, name := range lists.SortedKeys(inputs) {
			if !isKnown[snakeCase(name)] {
				all, isKnown[snakeCase(name)] = append(all, &option{input: inputs[name], channel: by}), true
			}
		}
	}
	if add(byFlag, d.inputsReadBy(readersOfFlags)); len(all) == 0 {
		add(byFlag, d.comparedFlags())
	}
	add(byEnvironment, d.environment())
	add(byViper, d.inputsReadBy(readersOfViper))
	for _, name := range d.positionalNames() {
		all = append(all, &option{input: input{name: name}, channel: byPosition})
	}
	return all
}

// comparedFlags is for code that looks through os.Args itself.
func (d *drafter) comparedFlags() map[string]input {
	all := map[string]input{}
	eachNode(d.outline, func(literal *ast.BasicLit) {
		if text, _ := d.textOf(literal); matches(`--\w[\w-]*`, text) {
			all[text[2:]] = input{name: text[2:]}
		}
	})
	return all
}

func (c *raftCluster) passOptions() {
	var words, others []string
	for _, o := range c.options {
		switch value := c.value(o); {
		case value == "" && o.channel == byPosition:
			words = append(words, c.fillIn(types.Typ[types.String], "the argument "+o.name))
		case value == "":
			others = append(others, o.name)
		case o.channel == byFlag && o.isBool:
			words = append(words, strings.Replace(value, "(", fmt.Sprintf("(%q, ", "--"+o.name+"="), 1))
		case o.channel == byFlag:
			words = append(words, fmt.Sprintf("%q, %s", "--"+o.name, value))
		case o.channel == byPosition:
			words = append(words, value)
		case o.channel == byViper:
			c.addLine("%s.Setenv(%q, %s)", c.standard("os"), strings.ToUpper(o.name), value)
		default:
			c.addLine("%s.Setenv(%q, %s)", c.standard("os"), o.name, value)
		}
	}
	c.noteDefaults(others)
	c.addLine("%s.Args = []string{ %s\n%s,\n}", c.standard("os"),
		ofPeers.untilTried("each option means what its name suggests"),
		strings.Join(append([]string{`"node"`}, words...), ",\n"))
}
