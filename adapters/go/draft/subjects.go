// This file finds the structs and functions that may be the election, and says what shape each has.

package draft

import (
	"go/types"
	"sort"
	"strings"

	"scrutineer/rewriter/patch"
	"scrutineer/rewriter/query"
)

const (
	electionNames = "(.*[^s])?elect.*|.*(leader|campaign|candidate|bully|coordinator).*"
	fakeNames     = ".*(mock|fake|noo?p|discard|stub|dummy).*|test.*"
	campaigning   = `.*/(leaderelection\.Run(OrDie)?|concurrency\.Campaign)`
)

// A subject is what an adapter starts.
type subject struct {
	object types.Object
	node   *types.Named // The view reads this struct. It is noNode if there is none.
	entry  *types.Func  // This function or method, if any, runs the election.
	code   reach
	client *patch.Client // The nodes may elect through this library,
	shares bool          // or through any store that they share.
	score  int

	usesRaft bool // The subject is a program or a struct that makes a raft.Raft.
}

var noNode = types.NewNamed(types.NewTypeName(0, nil, "none", nil), types.NewStruct(nil, nil), nil)

func (s *subject) name() string { return s.object.Pkg().Name() + "." + query.NameOf(s.object) }

func (s *subject) isFunction() bool { return s.entry != nil && query.ReceiverOf(s.entry) == nil }

func (o *outline) shapeOf(s *subject) string {
	switch {
	case s.usesRaft:
		return "a service on hashicorp/raft"
	case s.client != nil:
		return "a client of " + strings.NewReplacer("Etcd", "etcd", "Postgres", "PostgreSQL").
			Replace(s.client.Name)
	case s.shares:
		return "a client of a store that the adapter replaces"
	case s.isFunction():
		return "a function that runs a node"
	case o.term(s.node) == nil:
		return "peers without terms"
	}
	return "peers with terms"
}

// signsOfNode counts what a struct knows of an election. A store also has a term and a vote, and a
// status has a role. But only the node has all of them.
func (o *outline) signsOfNode(t *types.Named) int {
	return pointsIf(o.term(t) != nil, 2) +
		pointsIf(o.fieldOrGetter(t, roleNames, ofKind(idKinds)) != nil ||
			o.fieldOrGetter(t, leadsNames, isFlag) != nil, 3) + pointsIf(o.vote(t) != nil, 1) +
		pointsIf(o.field(t, holderNames, ofKind(idKinds)) != nil, 1)
}

func (o *outline) votes(t *types.Named) bool {
	return o.vote(t) != nil || o.methodsNamed(t, ".*(requestvote|appendentries).*") != nil
}

// hasPeers reports whether the nodes elect among themselves, so that a store only holds their data.
func (o *outline) hasPeers(t *types.Named) bool {
	return o.votes(t) || o.methodsNamed(t, acquireNames+"|"+renewNames) == nil &&
		o.field(t, "peers", func(types.Type) bool { return true }) != nil
}

func (o *outline) structSubject(t *types.Named) *subject {
	methods, makers := o.methodsNamed(t, ".*"), o.constructors(t)
	s := &subject{object: t.Obj(), node: t, code: o.reachOf(append(methods, makers...)...)}
	if s.usesRaft = s.code.calls(makingRaft); !s.usesRaft && !o.hasPeers(t) {
		s.client, s.shares = o.storeOf(s.code)
	}
	// With hashicorp/raft, the library has the term and the role.
	signs := o.signsOfNode(t) + pointsIf(s.shares, 2) + pointsIf(s.usesRaft, 20) +
		pointsIf(o.methodsNamed(t, electionNames) != nil || matches(electionNames, typeNameOf(t)), 1)
	if !s.shares && signs == 3 && !s.code.has(func(x types.Object) bool {
		return matches(electionNames+"|"+leadsNames+"|"+leaderNames+"|.*(vote|peer).*", x.Name())
	}) {
		signs = 0 // In a large service, many a struct has a mode or a status.
	}
	if t.NumMethods() == 0 || signs == 0 && (t.NumMethods() < 3 || o.main() != nil) ||
		o.methodsNamed(t, "ProtoMessage") != nil || matches(fakeNames, typeNameOf(t)) {
		return s
	}
	// The methods of an embedded struct count too, so that the node wins over its own state.
	size := len(methods)
	if size > 15 {
		size = 15 + size/20
	}
	s.score = 1 + 10*signs + pointsIf(signs > 0, size+pointsIf(makers != nil, 5)+
		pointsIf(o.methodsNamed(t, runNames) != nil, 9)+pointsIf(o.loops(s.code), 15)+
		pointsIf(matches(electionNames, typeNameOf(t)), 10)+
		pointsIf(t.Obj().Pkg() == o.Root.Types && o.main() == nil, 30))
	if makers != nil && hasMethod(t, "(?-i)Tick") { // Its owner drives it, and not its private parts.
		s.score += 80
	}
	return s
}

// functionSubject takes the likeliest of the structs that the function uses for its node.
func (o *outline) functionSubject(f *types.Func, structs []*subject) *subject {
	s := &subject{object: f, node: noNode, entry: f, code: o.reachOf(f)}
	s.client, s.shares = o.storeOf(s.code)
	inner := best(structs, func(one *subject) int {
		return pointsIf(one.entry == nil && s.code[one.object] && o.signsOfNode(one.node) > 0,
			one.score)
	})
	if inner != nil {
		s.node = inner.node
		if o.hasPeers(s.node) {
			s.client, s.shares = nil, false
		}
	}
	if f == o.main() {
		s.score = 25 + pointsIf(s.shares, 45) - pointsIf(s.client != nil && o.divide(s, f).isStuck, 25)
	} else if s.shares && o.loops(s.code) && !matches("new.*|"+fakeNames, f.Name()) &&
		(matches(electionNames+"|(run|start).*|.*lock.*", f.Name()) || s.code.calls(campaigning)) &&
		firstOf(structs, func(one *subject) bool { return one.code[f] }) == nil {
		s.score = 50 + pointsIf(f.Exported(), 15) + pointsIf(o.main() == nil, 30) -
			pointsIf(matches(".*ordie|must.*", f.Name()), 1)
	}
	if f == o.main() && inner != nil {
		s.score = inner.score - 1 // The struct's variants include one that runs main.
	}
	return s
}

// isPartOf reports whether the inner struct embeds the outer one, as a role embeds its node.
// A private client without a constructor is a part too.
func (o *outline) isPartOf(inner, outer *subject) bool {
	return firstOf(fieldsIn(inner.node), func(f *types.Var) bool {
		return f.Embedded() && isAlike(f.Type(), outer.node)
	}) != nil || !inner.object.Exported() && o.constructors(inner.node) == nil && inner.shares &&
		outer.shares && outer.object.Exported()
}

// subjects returns the likely ones, the likeliest first.
func (o *outline) subjects() (likely []*subject) {
	if s := o.raftSubject(); s != nil {
		return []*subject{s}
	}
	var structs []*subject
	for _, t := range o.structs() {
		if t.NumMethods() > 0 {
			structs = append(structs, o.structSubject(t))
		}
	}
	for _, inner := range structs { // Only the struct that makes such a part can set it up.
		for _, outer := range structs {
			if outer.code[inner.object] && 0 < outer.score && outer.score <= inner.score &&
				o.isPartOf(inner, outer) {
				outer.score = inner.score + 1
			}
		}
	}
	all := structs
	for _, f := range o.functions() {
		if f.Pkg() == o.Root.Types {
			all = append(all, o.functionSubject(f, structs))
		}
	}
	if firstOf(all, func(one *subject) bool { return one.code.calls(campaigning) }) != nil {
		for _, one := range structs { // A library elects, so a struct with a role is just data.
			one.score /= 1 + pointsIf(!one.shares && !o.votes(one.node), 3)
		}
	}
	sort.SliceStable(all, func(i, j int) bool { return all[i].score > all[j].score })
	for _, one := range all {
		if 5*one.score > 3*all[0].score {
			likely = append(likely, one)
		}
	}
	return likely
}

// subjectNamed returns the likeliest subject for the name "", and nil for an unknown name.
func (o *outline) subjectNamed(name string, likely []*subject) *subject {
	if name == "" || matches("(main.)?main", name) && o.raftSubject() != nil {
		return firstOf(likely, func(*subject) bool { return true })
	}
	isNamed := func(x types.Object) bool {
		return name == query.NameOf(x) || name == x.Pkg().Name()+"."+query.NameOf(x)
	}
	for _, t := range o.structs() {
		m := firstOf(o.methodsNamed(t, ".*"), func(m *types.Func) bool { return isNamed(m) })
		if m != nil {
			s := o.structSubject(t)
			s.object, s.entry = m, m
			return s
		} else if isNamed(t.Obj()) {
			return o.structSubject(t)
		}
	}
	for _, x := range o.visible {
		if !isNamed(x) {
			continue
		}
		f, isFunction := x.(*types.Func)
		for _, t := range o.structs() {
			if isFunction &&
				firstOf(o.constructors(t), func(c *types.Func) bool { return c == f }) != nil {
				s := o.structSubject(t)
				s.object = f
				return s
			}
		}
		if isFunction && signatureOf(f).TypeParams() == nil {
			return o.functionSubject(f, likely)
		}
	}
	return nil
}
