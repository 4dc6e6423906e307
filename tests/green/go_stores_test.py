"""What an adapter in Go may get wrong about its settings and its store. It needs no module."""
import unittest

from projects import ProjectCase
from running import expect, sets

ADAPTER = """package main

import (
    "context"
    "time"

    "github.com/go-zookeeper/zk"
    "scrutineer/sim"
)

var _ = zk.Connect

func scrutineer() {
    store := sim.UseStore(sim.StoreOptions{})
    trust := sim.Setting("trust", 1, "seconds for which a node leads", 1, 9)
    // more
    sim.Main("settings", func(h sim.Host) sim.Node {
        leads, ctx := false, context.Background()
        go func() {
            for sim.WaitFor(ctx, "stand") {
                leads, _ = store.SetIfAbsent(ctx, "lock", "taken", 2*time.Second)
                time.Sleep(time.Duration(trust()) * time.Second)
                leads = false
            }
        }()
        return sim.Node{View: func() sim.Object { return sim.Object{"role": leads} }}
    })
}
"""
FILES = {
    "go.mod": "module a.test\ngo 1.19\nrequire github.com/go-zookeeper/zk v1.0.0\n"
              "replace github.com/go-zookeeper/zk => ./zk\n",
    "zk/go.mod": "module github.com/go-zookeeper/zk\n",
    "zk/zk.go": "package zk\nfunc Connect() {}\n"}


class GoStores(ProjectCase):
    def check(self, old="", new="", **settings):
        self.assertIn(old, ADAPTER)
        (self.root / "zk").mkdir(exist_ok=True)
        for name, text in {**FILES, "scrutineer.go": ADAPTER.replace(old, new)}.items():
            (self.root / name).write_text(text)
        return self.scrutineer("check", "--go", ".", *sets(max_delay=0, **settings))

    def test_a_setting_reaches_the_nodes(self):
        expect(self.check(), 0, "HOLDS", "trust 1")
        expect(self.check(trust=3), 1, "VIOLATED: single_leader", "stand")
        expect(self.check(trust=10), 65, "from 1 to 9")

    def test_only_the_deletion_of_the_lease_is_called_a_release(self):
        expect(self.check("time.Sleep(", 'if leads { store.Delete(ctx, "lock") }; time.Sleep('), 1,
               "gave the lease back", "> if leads { store.Delete")
        job = 'store.SetIfAbsent(ctx, "job", "new", time.Minute); store.Delete(ctx, "job")'
        done = self.check("time.Sleep(", f"if leads {{ {job} }}; time.Sleep(", trust=3,
                          max_failures=0)
        expect(done, 1, "changes the store to job none", "Two nodes lead at once")
        self.assertNotIn("gave the lease back", done.stdout)

    def test_mistakes_before_main(self):
        for line, text in {
                "trust()": 'scrutineer.go:16: the setting "trust" has no value before sim.Main',
                'sim.Setting("trust", 2, "")': 'once for "trust"',
                'sim.Setting("memory", 2, "")': 'a setting "memory" of its own',
                'sim.Setting("max_delay", 2, "")': "max_delay",
                'sim.Setting("kind", "a", "")': "all values of a text",
                "sim.UseKubernetes(sim.StoreOptions{})": "the code imports none of"}.items():
            with self.subTest(line):
                expect(self.check("// more", line), 65, text)

    def test_only_client_go_has_a_callback(self):
        expect(self.check('"role": leads', '"role": sim.Leads() && leads'), 65, "your own flag")

    def test_the_client_of_another_store_is_refused(self):
        expect(self.check("leads = false", "zk.Connect()"), 65,
               "scrutineer.go:23", "dials a real ZooKeeper", "sim.Replace")


if __name__ == "__main__":
    unittest.main()
