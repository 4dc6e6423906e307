"""Tests how a project of Java is built, and what its user hears of a mistake."""
import os
import pathlib
import shutil
import subprocess
import time
import unittest

from nodes import command_of, tool
from projects import HERE, INCIDENT, edit, pom, snapshot, write
from running import expect, folder_of, only_with_all, run

RULE, NODE, ADAPTER = ((HERE / "rule" / f"{name}.java").read_text()
                       for name in ("Rule", "Node", "ScrutineerAdapter"))
MAIN = 'Sim.main("rule", ScrutineerAdapter::startNode);'
SUITE_FAILED, REFUSED = 3, 65


class Project(unittest.TestCase):
    """Each project lies in a folder with spaces in its name."""

    def setUp(self):
        self.root = folder_of(self) / "my own project"
        self.adapter = self.root / "ScrutineerAdapter.java"

    def lay_out(self, sources="src", rules=None):
        self.rule = self.root / (rules or sources) / "acme/rules/Rule.java"
        self.node = self.root / sources / "acme/Node.java"
        write(self.root, {self.rule: RULE, self.node: NODE, self.adapter: ADAPTER})

    def check(self, **variables):
        return run("check", "--java", self.root, "--threads", 1, "--max-term", 1, **variables)

    def let_all_lead(self):
        edit(self.rule, 'name.equals("n1")', "true")

    def expect_holds_and_writes_nothing(self):
        before = snapshot(self.root)
        expect(self.check(), 0, "HOLDS")
        self.assertEqual(snapshot(self.root), before)

    def expect_edit_is_noticed(self):
        self.let_all_lead()
        expect(self.check(), 1, "VIOLATED")


class PlainFolder(Project):
    def test_edit_is_noticed_and_nothing_is_written(self):
        self.lay_out("server/code")
        self.expect_holds_and_writes_nothing()
        self.expect_edit_is_noticed()

    def test_folder_with_an_accent_in_the_locale_c(self):
        self.root = self.root.with_name("café")
        self.adapter = self.root / self.adapter.name
        self.lay_out()
        expect(self.check(LC_ALL="C"), 0, "HOLDS")

    @only_with_all
    def test_sources_outside_the_folders_of_their_packages(self):
        write(self.root, {"Rule.java": RULE, "Node.java": NODE, self.adapter: ADAPTER})
        expect(self.check(), 0, "HOLDS", "Rule.java:5")

    @only_with_all
    def test_module_and_broken_test_are_no_obstacle(self):
        self.lay_out("src/main/java")
        write(self.root, {"src/main/java/module-info.java": "module acme {}",
                          "src/test/java/acme/NodeTest.java": "package acme; import org.junit.*;"})
        expect(self.check(), 0, "HOLDS")


class Maven(Project):
    def test_modules_for_java_8_leave_the_tree_unchanged(self):
        self.lay_out("node/src/main/java", "rules/src/main/java")
        write(self.root, {"pom.xml": pom("all", modules=["rules", "node"]),
                          "rules/pom.xml": pom("rules"),
                          "node/pom.xml": pom("node", needs=["rules"])})
        self.expect_holds_and_writes_nothing()

    @only_with_all
    def test_a_module_gets_its_siblings_but_no_others(self):
        self.lay_out("node/src/main/java", "rules/src/main/java")
        write(self.root, {"pom.xml": pom("all", modules=["rules", "node", "broken"]),
                          "rules/pom.xml": pom("rules"), "broken/pom.xml": pom("broken"),
                          "broken/src/main/java/Broken.java": "class {",
                          "node/pom.xml": pom("node", needs=["rules"])})
        edit(self.root / "node/pom.xml", "</dependencies>", """<dependency><groupId>acme</groupId>
            <artifactId>rules</artifactId><version>1</version><type>test-jar</type>
            <scope>test</scope></dependency></dependencies>""")
        self.root /= "node"
        expect(run("init", "java", self.node.parent), REFUSED, f"give init the folder {self.root},")
        self.adapter.rename(self.root / self.adapter.name)
        self.expect_holds_and_writes_nothing()
        self.expect_edit_is_noticed()

    @only_with_all
    def test_a_pom_that_names_the_module_only_in_a_comment_is_no_parent(self):
        write(self.root, {"pom.xml": pom("all", modules=["node"])})
        edit(self.root / "pom.xml", "<module>node</module>", "<!--\n<module>node</module> -->")
        self.root /= "node"
        self.adapter = self.root / self.adapter.name
        self.lay_out_one_module()
        self.expect_holds_and_writes_nothing()

    def lay_out_one_module(self):
        self.lay_out("src/main/java")
        write(self.root, {"pom.xml": pom("node")})

    @only_with_all
    def test_edit_is_noticed(self):
        self.lay_out_one_module()
        self.expect_holds_and_writes_nothing()
        self.expect_edit_is_noticed()

    @only_with_all
    def test_compile_error_names_the_users_file(self):
        self.lay_out_one_module()
        edit(self.rule, "name.equals", "nmae.equals")
        expect(self.check(), REFUSED, "Maven cannot compile", f"{self.rule}:[8,", "nmae")

    def test_missing_maven(self):
        self.lay_out_one_module()
        expect(self.check(MAVEN=str(self.root / "mvn")), REFUSED, "mvn' cannot be started")


class ClassPath(Project):
    def setUp(self):
        super().setUp()
        self.lay_out()

    def name(self, entries):
        self.adapter.write_text(f"// scrutineer:classpath {entries}\n{ADAPTER}")

    def compile(self):
        tool("javac", "-g", "--release", 8, "-d", self.root / "out put", self.rule, self.node)

    def pack_rule(self):
        """Leaves the node in a folder of classes, and the rule only in a jar."""
        self.compile()
        (self.root / "lib").mkdir()
        shutil.make_archive(self.root / "lib/rules", "zip", self.root / "out put", "acme/rules")
        (self.root / "lib/rules.zip").rename(self.root / "lib/rules.jar")
        shutil.rmtree(self.root / "out put/acme/rules")
        shutil.rmtree(self.root / "src")

    def test_folder_and_all_jars_of_a_folder(self):
        self.pack_rule()
        self.name("out put:lib/*")
        expect(run("check", "--java", self.adapter, "--threads", 1, "--max-term", 1), 0, "HOLDS")

    @only_with_all
    def test_jar(self):
        self.let_all_lead()
        self.pack_rule()
        self.name("out put:lib/rules.jar")
        expect(self.check(), 1, "VIOLATED")

    @only_with_all
    def test_list_in_a_file(self):
        self.pack_rule()
        write(self.root,
              {"jars.txt": f"\ufeffout put \r\n{self.root}/lib/rules.jar:no/resources\n"})
        self.name("@jars.txt")
        expect(self.check(), 0, "HOLDS")

    def test_classes_older_than_their_sources_get_no_verdict(self):
        self.compile()
        self.name("out put")
        self.let_all_lead()
        os.utime(self.root / "out put/acme/rules/Rule.class", (time.time() - 60,) * 2)
        expect(self.check(), REFUSED, f"{self.rule} is newer than", "build the project again")

    def test_missing_entry(self):
        self.name("lib/rules.jar")
        expect(self.check(), REFUSED, "ScrutineerAdapter.java has lib/rules.jar in its class path",
               "missing or empty")

    @only_with_all
    def test_missing_jar_in_a_list(self):
        write(self.root, {"jars.txt": "lib/gone.jar"})
        self.name("@jars.txt")
        expect(self.check(), REFUSED, "lib/gone.jar in its class path", "missing or empty")


class Suites(Project):
    def test_key_java_is_relative_to_the_suite(self):
        self.lay_out()
        self.let_all_lead()
        suite = self.root.parent / "suite.toml"
        suite.write_text(f'[[run]]\njava = "{self.root.name}"\nmax_term = 1\n')
        expect(run("suite", suite, "--jobs", 1), SUITE_FAILED, "election_safety")

    @only_with_all
    def test_gate_fails_once_the_bug_is_back(self):
        shutil.copytree(INCIDENT, self.root)
        edit(self.adapter, '"fixed", false', '"fixed", true')
        gate = self.root / "gate.toml"
        expect(run("sweep", "--java", self.root, "--threads", 1, "--write-suite", gate,
                   calls="20k"), 0)
        self.assertIn("java = ", gate.read_text())
        expect(run("suite", gate, "--jobs", 1), 0)
        edit(self.root / "Node.java", "if (!waitsForVotes)", "if (true)")
        expect(run("suite", gate, "--jobs", 1), SUITE_FAILED, "election_safety")


class Mistakes(Project):
    def setUp(self):
        super().setUp()
        self.lay_out()

    def expect_refusal(self, old, new, *parts):
        edit(self.adapter, old, new)
        expect(self.check(), REFUSED, *parts)

    def test_no_jdk_25(self):
        expect(self.check(SCRUTINEER_JDK=str(self.root)), REFUSED,
               f"SCRUTINEER_JDK is {self.root}, which is not a JDK 25")

    def test_no_adapter(self):
        self.adapter.unlink()
        expect(self.check(), REFUSED, f"{self.adapter} does not exist",
               f"scrutineer init java '{self.root}'")

    def test_compile_error_in_the_adapter(self):
        self.expect_refusal("node.start", "node.begin", "ScrutineerAdapter.java:12:", "begin")

    @only_with_all
    def test_compile_error_in_the_project(self):
        edit(self.rule, "name.equals", "nmae.equals")
        expect(self.check(), REFUSED, f"{self.rule}:8:", "nmae")

    def test_fill_in_is_left(self):
        self.expect_refusal("Sim.me()", 'Sim.fillIn("a name")', "ScrutineerAdapter.java:12:",
                            "replace this Sim.fillIn with a name")

    def test_main_never_calls_sim_main(self):
        self.expect_refusal(MAIN, "", "ScrutineerAdapter.java", "Sim.main")

    @only_with_all
    def test_main_returns_before_sim_main(self):
        self.expect_refusal(MAIN, f"if (arguments.length > 0) {MAIN}", "ended with status 0")

    @only_with_all
    def test_no_main(self):
        self.expect_refusal("void main", "void mian", "ScrutineerAdapter.java needs", "method main")

    @only_with_all
    def test_main_throws(self):
        self.expect_refusal(MAIN, 'Integer.parseInt("many");' + MAIN, "NumberFormatException",
                            "ScrutineerAdapter.java:7")

    @only_with_all
    def test_replace_matches_nothing(self):
        self.expect_refusal(MAIN, 'Sim.replace(Node.class, "stop", (self, all) -> null);' + MAIN,
                            "replaces acme.Node.stop", "ScrutineerAdapter.java:7", "only for start")

    def test_field_matches_nothing(self):
        self.expect_refusal('"isLeader"', '"leads"', "the field leads", "ScrutineerAdapter.java:13")

    def test_cache_cannot_be_written(self):
        # No folder can be made below a file, not even by root.
        expect(self.check(XDG_CACHE_HOME=str(self.rule)), 74, str(self.rule), "XDG_CACHE_HOME")


class Cache(Project):
    """Each test has a cache of its own, with a copy of the runtime that is built already."""

    def setUp(self):
        super().setUp()
        self.cache = folder_of(self)
        options = pathlib.Path(command_of(HERE / "register")[-1].removeprefix("@"))
        self.runtime = self.cache / options.parents[2].name
        shutil.copytree(options.parents[2], self.runtime, ignore=shutil.ignore_patterns("builds"))
        self.lay_out("src/main/java")

    def build(self, limit="unlimited", **variables):
        """A limit on the size of files fails a write, as a full disk does."""
        return subprocess.run(
            ["sh", "-c", f'ulimit -f {limit}; exec "$SCRUTINEER" check --max-term 1 --java "$0"',
             self.root], env={**os.environ, "SCRUTINEER_JAVA_BUILD": self.cache, **variables},
            text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)

    def maven(self, script):
        write(self.root, {"pom.xml": pom("rule"), "mvn": f"#!/bin/sh\n{script}\n"})
        (self.root / "mvn").chmod(0o755)
        return {"MAVEN": self.root / "mvn"}

    def test_full_disk(self):
        maven = self.maven("echo '[ERROR] error while writing A: No space left on device'; exit 1")
        expect(self.build(**maven), 74, "No space left on device", "XDG_CACHE_HOME")
        (self.root / "pom.xml").unlink()
        expect(self.build(0), 74, "File too large", "XDG_CACHE_HOME")

    @only_with_all
    def test_full_disk_under_the_runtime(self):
        shutil.rmtree(self.runtime)
        expect(self.build(0), 74, "File too large", "XDG_CACHE_HOME")
        self.assertEqual(list(self.cache.iterdir()), [])

    def test_the_next_build_removes_what_a_killed_one_has_left(self):
        self.build(**self.maven("kill -s KILL $PPID"))
        self.assertEqual(len(list(self.runtime.glob("builds/building-*"))), 1)
        (self.root / "pom.xml").unlink()
        expect(self.build(), 0)
        self.assertEqual(list(self.runtime.glob("builds/building-*")), [])


if __name__ == "__main__":
    unittest.main()
