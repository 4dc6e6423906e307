package load

import (
	"reflect"
	"strings"
	"testing"

	"scrutineer/advice"
	"scrutineer/lists"
	"scrutineer/rewriter/patch"
)

func TestTheStoreIsFoundUnderAnyImportName(t *testing.T) {
	for code, want := range map[string]string{
		`import "scrutineer/sim"; func f() { sim.UseRedis(o) }`:      "Redis",
		`import "sim"; func f() { _ = 4 / 2; sim.UseEtcd(o) }`:       "Etcd",
		`import s "scrutineer/sim"; func f() { s.UseRedis(o) }`:      "Redis",
		`import . "scrutineer/sim"; func f() { UseRedis(User()) }`:   "Redis",
		`import "scrutineer/sim"; var use = sim.UseStore`:            "Store",
		`import "scrutineer/sim"; var s = "sim.UseRedis(o)"`:         "",
		`import "scrutineer/sim"; func f(sim T) { sim.UseRedis(o) }`: "",
		`import "a.test/sim"; func f() { sim.UseRedis(o) }`:          "",
		"import \"scrutineer/sim\"\n/*\nsim.UseRedis(o)\n*/":         "",
		`import "scrutineer/sim"; func (`:                            "",
	} {
		requests := readAdapter([]patch.File{{Text: "package p; " + code}})
		if got := strings.Join(lists.SortedKeys(requests.stores), " "); got != want {
			t.Errorf("%s: got %q, want %q", code, got, want)
		}
	}
}

func TestADirectiveInAStringDoesNotCount(t *testing.T) {
	const code = "package p\n//scrutineer:rewrite a.test/a\nvar s = `\n//scrutineer:rewrite b\n`"
	got := readAdapter([]patch.File{{Text: code}}).directives[advice.RewriteDirective]
	if !reflect.DeepEqual(got, []string{"a.test/a"}) {
		t.Errorf("got %q", got)
	}
}
