// This file recognises code that elects through a store, and connects it to the simulated one.

package draft

import (
	"fmt"
	"go/types"
	"path"
	"strconv"
	"strings"

	"scrutineer/draft/survey"
	"scrutineer/rewriter/importpath"
	"scrutineer/rewriter/patch"
	"scrutineer/rewriter/query"
)

// These packages have no patch. Unless a trial shows that one calls a store that Scrutineer plays,
// a draft replaces its calls.
const otherStores = `database/sql|.*/(pgx|sqlx|gorm|bun|consul/api|zk|rueidis|valkey-go|radix|` +
	`mongo|dynamodb|s3|gocql|jetstream|spanner|firestore|go-redis/redis|etcd/client)(/.*)?`

func (o *outline) clientOf(x types.Object) *patch.Client {
	if x == nil || x.Pkg() == nil || o.isSource[x.Pkg()] {
		return nil
	} else if x.Pkg().Path() == patch.GoRedis6 && x.Pkg().Scope().Lookup("Limiter") == nil {
		return o.ofOthers // No patch fits a release before 6.15.
	} else if c := o.clientAt(x.Pkg().Path()); c != nil || !matches(otherStores, x.Pkg().Path()) {
		return c
	}
	return o.ofOthers
}

func (o *outline) clientAt(path string) *patch.Client {
	return firstOf(patch.Clients, func(c *patch.Client) bool {
		if isPostgres(c) {
			return o.hasPostgres && matches(sqlLibraries, path)
		} else if c.LeaderTest != "" { // Most of this library has nothing to do with an election.
			return importpath.IsBelow(path, c.ElectionPackage)
		}
		return c.Patches[path] != nil || importpath.MatchesAny(path, c.Rewritten)
	})
}

func (o *outline) isOfOtherStore(x types.Object) bool {
	return x != nil && x.Pkg() != nil && !o.isSource[x.Pkg()] && o.clientOf(x) == nil &&
		matches(otherStores, x.Pkg().Path())
}

func (o *outline) isCallOfStore(x types.Object) bool {
	return o.clientOf(x) != nil || o.isOfOtherStore(x) || o.leaseCalls[x] != nil
}

// storeOf returns the library through which this code elects, and whether it has a store at all.
func (o *outline) storeOf(code reach) (client *patch.Client, shares bool) {
	points, hasOther, hasLease := map[*patch.Client]int{}, false, false
	count := func(x types.Object) {
		if c := o.clientOf(x); c != nil {
			points[c] += 1 + pointsIf(x.Pkg().Name() == path.Base(c.ElectionPackage), 100)
		}
	}
	counted := o.backEnds(code)
	if len(counted) == 0 {
		counted = code
	}
	for x := range counted {
		count(x)
	}
	for x := range code {
		hasOther = hasOther || o.isOfOtherStore(x)
		hasLease = hasLease || o.bodies[x] != nil && (matches(acquireNames, x.Name()) ||
			matches(electionNames, x.Name()) && (o.callsOtherStore(x) || o.callsPostgres(x)))
		if t := o.leaseCalls[x]; t != nil {
			shares = shares || takesLease(x.(*types.Func))
			for y := range o.codeBehind(t) {
				count(y)
			}
		}
	}
	// Most services keep their data in PostgreSQL, wherever they elect.
	c := firstOf(patch.Clients, isPostgres)
	if points[c] > 0 && leaseStatementsIn(o.textsIn(counted)) != nil {
		points[c] += 50
	} else if len(points) > 1 || hasOther || !hasLease && !shares {
		points[c] = 0
	}
	client = best(patch.Clients, func(c *patch.Client) int { return points[c] })
	return client, client != nil || shares || hasOther && hasLease
}

// An interface with such a method hides the election itself.
const backEndNames = leadsNames + "|(get)?(" + holderNames + ")"

// backEnds returns the implementations of each interface that this code asks who leads, if they
// have a client. Any other client in the code then only keeps data.
func (o *outline) backEnds(code reach) reach {
	all, hasClient := reach{}, false
	for x := range code {
		f, ok := x.(*types.Func)
		if !ok || !query.IsOfInterface(f) || !matches(backEndNames, f.Name()) {
			continue
		} else if t, ok := query.ReceiverOf(f).(*types.Named); ok {
			for y := range o.codeBehind(t) {
				all[y], hasClient = true, hasClient || o.clientOf(y) != nil
			}
		}
	}
	if !hasClient {
		return nil
	}
	return all
}

// codeBehind returns the project's own implementations of a store.
func (o *outline) codeBehind(t *types.Named) reach {
	if o.behind[t] == nil {
		all := o.constructors(t)
		for _, one := range o.structs() {
			if types.IsInterface(t) && types.AssignableTo(types.NewPointer(one), t) {
				all = append(all, methodsIn(one)...)
			}
		}
		o.behind[t] = o.reachOf(all...)
	}
	return o.behind[t]
}

func (d *drafter) usesClient(code reach) bool {
	for x := range code {
		if d.client != nil && d.clientOf(x) == d.client {
			return true
		}
	}
	return false
}

// library finds a package that the code imports, directly or not.
func (o *outline) library(pattern string) *types.Package {
	seen := map[*types.Package]bool{}
	var queue []*types.Package
	for _, one := range o.Packages {
		queue = append([]*types.Package{one.Types}, queue...)
	}
	for ; len(queue) > 0; queue = queue[1:] {
		if matches(pattern, queue[0].Path()) {
			return queue[0]
		} else if !seen[queue[0]] {
			seen[queue[0]], queue = true, append(queue, queue[0].Imports()...)
		}
	}
	return nil
}

const (
	goRedis = patch.GoRedis6 + "(/v[78])?|" + patch.GoRedis9
	rest    = "k8s.io/client-go/rest"
)

var etcd = "(" + strings.Join(patch.EtcdPaths, "|") + ")"

// These functions make the libraries' clients.
var connections = []struct{ library, function string }{
	{goRedis, "NewClient"},
	{"github.com/bsm/redislock", "New"},
	{".*/redsync/v4/redis/goredis/v.", "NewPool"},
	{etcd, "New"},
	{etcd + "/concurrency", "NewSession"},
	{etcd + "/concurrency", "NewElection"},
	{etcd + "/concurrency", "NewMutex"},
	{".*/go-zookeeper/zk", "Connect"},
	{patch.SQL, "Open"},
	{patch.PGX + "/pgxpool", "New"},
	{patch.PGX + "/pgxpool", "ParseConfig"},
	{patch.PGX, "Connect"},
	{patch.PGX, "ParseConfig"},
	{"github.com/jmoiron/sqlx", "Open"},
	{rest, "InClusterConfig"},
	{"k8s.io/client-go/kubernetes", "NewForConfigOrDie"},
	{"k8s.io/client-go/kubernetes/typed/coordination/v1", "NewForConfigOrDie"},
}

// connection drafts a client of the store, or its options. The type may be the user's own
// interface.
func (d *drafter) connection(t types.Type) string {
	if d.client == nil || isAny(t) {
		return ""
	}
	if options := d.clientOptions(t); options != "" {
		return pointerAs(t, query.Pointee(t), options)
	}
	for _, one := range connections {
		library := d.library(one.library)
		if library == nil || matches(sqlLibraries, library.Path()) != isPostgres(d.client) {
			continue
		}
		f, ok := library.Scope().Lookup(one.function).(*types.Func)
		if ok && types.AssignableTo(signatureOf(f).Results().At(0).Type(), t) {
			return d.callOfMaker(f)
		}
	}
	return ""
}

func (d *drafter) callOfMaker(f *types.Func) string {
	call := d.nameText(f) + "(" + d.shortArguments(f, self) + ")"
	if signatureOf(f).Results().Len() == 1 {
		return call
	}
	variable := d.fresh(strings.ToLower(typeNameOf(signatureOf(f).Results().At(0).Type())))
	unused := strings.Repeat("_, ", signatureOf(f).Results().Len()-2)
	d.addLine("%s, %s$err := %s\n%s", variable, unused, call, panicOnError)
	return variable
}

// clientOptions repeats the project's own constants, such as timeouts, in the options of a client.
func (d *drafter) clientOptions(t types.Type) string {
	named, _ := query.Pointee(t).(*types.Named)
	if named == nil || d.clientOf(named.Obj()) != d.client {
		return ""
	}
	isPool := matches(`.*/redigo/redis\.Pool`, named.String())
	if !isPool && !matches("("+goRedis+`)\.Options|`+etcd+`\.Config`, named.String()) {
		return ""
	}
	var all []setting
	if isPool {
		all = append(all, setting{name: "Dial", value: fmt.Sprintf(
			"func() (%s.Conn, error) {\nreturn %[1]s.Dial(%q, %q)\n}",
			d.qualifier(named.Obj().Pkg()), "tcp", d.storeAddress(""))})
	}
	for _, f := range fieldsIn(t) {
		value, s := "", slot{f, f.Name(), d.project.Field(named.Obj(), f.Name())}
		if s.used != nil && s.used.Purpose == survey.Production && !matches(".*password", s.name) {
			value = d.constantText(s)
		}
		if value == "" && matches("addr|endpoints", s.name) && f.Exported() {
			if value = strconv.Quote(d.storeAddress("")); f.Type().String() == "[]string" {
				value = "[]string{" + value + "}"
			}
		}
		if value != "" {
			all = append(all, setting{name: s.name, value: value})
		}
	}
	return d.literal(named, all)
}

func (d *drafter) storeAddress(name string) string {
	host, port := "redis", "6379"
	if d.client != nil && d.client.Name == "Etcd" {
		host, port = "etcd", "2379"
	} else if d.client != nil && d.client.Name == "ZooKeeper" {
		host, port = "zookeeper", "2181"
	} else if isPostgres(d.client) {
		host, port = "postgres", "5432"
	}
	switch {
	case matches(".*port", name):
		return port
	case matches(".*host", name):
		return host
	case matches(".*(ur[li]|dsn)", name) && host == "redis":
		host = "redis://" + host
	}
	return host + ":" + port
}

const (
	identityNames = "(.*[-_.])?(me|self|identity|identifier|owner|holder|instance|candidate|who|" +
		"(pod|node|host|instance|member|candidate|holder|owner|replica)[-_]?name)|node|pod|val(ue)?"
	sharedNames = ".*(key|prefix|pfx|lock|lease|election|resource|group|cluster|path|table|bucket|" +
		"service|app|scope|topic)[-_]?(name|id|dir)?"
	serverNames = "(.*[-_.])?(redis|etcd|zk|zookeeper).*" +
		"(addr(ess)?(e?s)?|ur[li]s?|hosts?|port|endpoints?|dsn|servers?)|redis|etcd|endpoints?"
)

func isIdentity(name string) bool {
	return matches(identityNames, name) || matches(".*id", name) && !matches(sharedNames, name)
}

// storeText guesses a text that a client of a store needs.
func (d *drafter) storeText(name string) string {
	switch {
	case isIdentity(name):
		d.knowsSelf = true
		return d.hostName(self)
	case isPostgres(d.client) && postgresText(name) != "":
		return postgresText(name)
	case d.client != nil && matches(serverNames+"|addr(ess)?(e?s)?|ur[li]|hosts?|port", name):
		return fmt.Sprintf("%q", d.storeAddress(name))
	case matches(".*namespace|ns", name):
		return `"default"`
	case d.client != nil && d.client.Name == "ZooKeeper" && matches(".*(path|znode|key|root)", name):
		return `"/leader"`
	case matches(sharedNames+"|name", name):
		return `"leader"`
	}
	return ""
}

// useStore returns the statements that select the store.
func (d *drafter) useStore() string {
	if d.needsTTL {
		d.declareTTL()
	}
	call := "sim.UseStore"
	if d.client != nil {
		call = "sim.Use" + d.client.Name
	} else if d.callsStore {
		d.declare("var $store sim.Store")
		call = "$store = " + call
	}
	var options []string
	if isPostgres(d.client) {
		options = d.schemaOptions()
	}
	tick, comment := d.tickOption()
	return fmt.Sprintf("%s(sim.StoreOptions{%s}) %s\nsim.MayExit() %s\n", call,
		strings.TrimSuffix(commas(append(options, tick)), ", "), comment,
		ofStart.guess("a process that exits is restarted"))
}

// declareTTL is for a store whose calls do not say how long the lease lasts.
func (d *drafter) declareTTL() {
	kind := d.standard("time") + ".Duration"
	for _, x := range d.visible {
		if d.ttl == "" && x.Pkg() == d.object.Pkg() && isDuration(x.Type()) &&
			matches(ttlNames, x.Name()) {
			d.ttl = d.nameText(x)
		}
	}
	comment := ofStore.guess("the store keeps the lease for %s", d.ttl)
	if d.ttl == "" {
		d.ttl, comment = "sim.FillIn["+kind+`]("how long the lease lasts")`, ""
	}
	d.declare("%s\nfunc $simTTL() %s { return %s }", comment, kind, d.ttl)
}
