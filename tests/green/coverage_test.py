"""A check of Go that holds says which of the user's code never ran."""
import os
import re
import subprocess
import unittest

from running import HERE, ROOT, expect, folder_of, result_of, run

NODE = "tests/green/coverage/node"

# What runs in these does not depend on the order of goroutines.
PROGRAMS = [HERE / "coverage/forms", *(ROOT / "tests/go/programs" / name for name in (
    "closures", "for_forms", "goto_jumps", "if_chains", "odd_layout", "package_initialisers",
    "select_terminating", "switch_forms", "type_switch"))]

ADAPTER = """//go:build scrutineer

package main

import "scrutineer/sim"

func scrutineer() {
    sim.Main("programs", func(h sim.Host) sim.Node {
        runAll()
        return sim.Node{View: func() sim.Object { return sim.Object{"role": h.Me == 0, "term": 1} }}
    })
}
"""

# Prints the table that `go tool cover` has added to the package, as the lines of a profile.
PRINTER = """
for i, count := range {0}.Blocks.Count {{
    at := {0}.Blocks.Pos[3*i:]
    fmt.Printf("\\nprograms/{0}/main.go:%d.%d,%d.%d %d %d\\n", at[0], at[2]&0xffff, at[1],
        at[2]>>16, {0}.Blocks.NumStmt[i], count)
}}"""


def go(*words, cwd):
    return subprocess.check_output(["go", *words], cwd=cwd, text=True,
                                   env={**os.environ, "CGO_ENABLED": "0"})


def blocks_of_programs(profile):
    return sorted(re.findall(r"(?m)^programs/\w+/main.go:.*", profile))


class Coverage(unittest.TestCase):
    def setUp(self):
        self.work = folder_of(self)

    def test_a_function_around_a_closure_is_named_once(self):
        report = run("check", "--go", "examples/go/incident/correct", "--servers", 2)
        self.assertEqual(len(re.findall(r"all of main(?![.\w])", report.stdout)), 1, report)

    def test_names_what_never_ran(self):
        check = ["check", "--go", NODE, "--servers", 2]
        profile = self.work / "profile"
        expect(run(*check, "--coverage", profile), 0, "8 of 11 blocks",
               f"{NODE}/node.go:30, a branch of (*Node).Vote")
        one, two = (result_of(*check, "--threads", n)["code"]["coverage"] for n in (1, 2))
        self.assertEqual(one, two)
        self.assertEqual(sorted((b["path"], b["line"], b["function"], b["function_ran"])
                                for b in one["never_ran"]),
                         [(f"{NODE}/ballot/ballot.go", 16, "(*Ballot).Clear", False),
                          (f"{NODE}/node.go", 30, "(*Node).Vote", True),
                          (f"{NODE}/node.go", 43, "save", False)])
        # The check ran outside the module, where Go would not find an import path.
        shares = " ".join(go("tool", "cover", f"-func={profile}", cwd=ROOT).split())
        for share in "Leads 100.0%", "Vote 75.0%", "Clear 0.0%":
            self.assertIn(share, shares)
        go("tool", "cover", f"-html={profile}", "-o", self.work / "page.html", cwd=ROOT)

    def test_profile_equals_that_of_go(self):
        names = [program.name for program in PROGRAMS]
        for program in PROGRAMS:
            text = (program / "main.go").read_text()
            (self.work / program.name).mkdir()
            (self.work / program.name / "main.go").write_text(
                re.sub("(?m)^package main", f"package {program.name}", text)
                + "\nfunc Program() { main() }\n")
        head = "package main\n" + "".join(f'import "programs/{name}"\n' for name in names)
        calls = "".join(f"{name}.Program()\n" for name in names)
        (self.work / "go.mod").write_text("module programs\ngo 1.19\n")
        (self.work / "all.go").write_text(f"{head}func runAll() {{\n{calls}}}\n")
        (self.work / "scrutineer.go").write_text(ADAPTER)
        expect(run("check", "--go", ".", "--servers", 1, "--property", "no_panic", "--set",
                   "clock=exact", "--coverage", "profile", cwd=self.work), 0)
        ours = blocks_of_programs((self.work / "profile").read_text())
        self.assertIn("programs/forms/main.go", go("tool", "cover", "-func=profile", cwd=self.work))

        for name in names:
            path = self.work / name / "main.go"
            path.write_text(go("tool", "cover", "-mode=set", "-var=Blocks", path, cwd=self.work))
        printers = "".join(PRINTER.format(name) for name in names)
        (self.work / "main.go").write_text(
            f'{head}import "fmt"\nfunc main() {{ runAll(); {printers} }}\n')
        self.assertGreater(len(ours), 100)
        self.assertEqual(ours, blocks_of_programs(go("run", ".", cwd=self.work)))


if __name__ == "__main__":
    unittest.main()
