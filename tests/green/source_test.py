"""A finding ends on the user's line, and every report names the same line."""
import html
import json
import os
import re
import subprocess
import unittest
from xml.etree import ElementTree

from projects import INCIDENT, NODES, ProjectCase
from running import HERE, expect, python, run, sample, sets

GO, PEERS = INCIDENT / "correct", NODES / "peers"
SAFETY = ["--property", "election_safety"]

# The example, its file, a text and the bug in its place, that function, and bounds that show it.
BUGS = [
    (GO, "election.go", "n.Term == term && ", "", "requestVote", SAFETY),
    (GO, "election.go", "reply.Granted && ", "", "requestVote", SAFETY),
    (GO, "node.go", ' && (n.VotedFor == "" || n.VotedFor == request.From)', "", "RequestVote",
     SAFETY),
    (GO, "node.go", "term > n.Term", "term >= n.Term", "seeTerm", []),
    (GO, "node.go", "true\n\t\tn.save(n.Durable)", "true", "RequestVote",
     [*SAFETY, "--max-term", 1, *sets(max_crashes=1)]),
    (INCIDENT / "lease", "node.go", "asked.Add(leaseTime)) //", "asked.Add(2 * leaseTime)) //",
     "trustUntil", []),
    (PEERS, "election.py", " and self.voted_for in (None, src)", "", "receive", SAFETY),
    (PEERS, "election.py", 'message["term"] < self.term', "False", "receive", SAFETY),
    (PEERS, "election.py", "self.save((self.term, self.voted_for))\n                for", "for",
     "stand", [*SAFETY, "--max-term", 1, *sets(max_crashes=1)]),
    (NODES / "redis-lock", "election.py", "self.until = until if",
     "self.until = time.monotonic() + self.deadline if", "run", sets(client="clock", max_delay=2)),
]

# Lists for each frame what is not on its first screen, or is too wide.
LOOK = """<script>onload = () => setTimeout(() => {
  document.body.textContent = JSON.stringify(Array.from(frames, (frame) => [
    ...["h1", ".why li"].filter((name) => {
      const box = frame.document.querySelector(name).getBoundingClientRect();
      return box.top < 0 || box.bottom > frame.innerHeight;
    }),
    ...(frame.document.documentElement.scrollWidth > frame.innerWidth ? ["too wide"] : [])]));
}, 500);</script>"""


class Source(ProjectCase):
    def listed(self, done):
        """Returns the functions and the marked lines that the last screen shows with source."""
        screen = "\n".join(done.stdout.splitlines()[-24:])
        listings = re.findall(r"^(\S+):(\d+): .* in \S*?(\w+)(?::.*(?:\n    \D.*)?)?\n"
                              r"(?: +\d+ \|.*\n)* +\2 > +(.*)", screen, re.M)
        for file, line, _, text in listings:
            real = (self.root / file).read_text().splitlines()[int(line) - 1]
            self.assertIn(text.removesuffix("..."), real)
        return [(function, text) for _, _, function, text in listings]

    def test_the_last_screen_shows_the_function_with_the_bug(self):
        for example, file, old, new, function, bounds in sample(3, BUGS):
            with self.subTest(old):
                program = self.take(example)
                self.edit(file, old, new)
                done = self.scrutineer("check", *program, *bounds)
                expect(done, 1)
                self.assertIn(function, dict(self.listed(done)), done.stdout)
                self.assertNotRegex(done.stdout, r"scrutineer\.go:|adapter\.py:|-packages/")

    def test_a_leader_that_keeps_its_role_in_a_new_term_is_blamed_for_that_term(self):
        program = self.take(PEERS)
        self.edit("election.py", 'self.role, self.voted_for, self.votes = "follower", None, set()',
                  "self.voted_for, self.votes = None, set()")
        done = self.scrutineer("check", *program, *SAFETY, "--servers", 2)
        expect(done, 1, "kept leading")
        self.assertEqual(self.listed(done)[0], ("receive", 'self.term = message["term"]'))

    def test_a_term_that_an_exit_loses_is_blamed_where_it_rose(self):
        program = self.take(PEERS)
        self.edit("election.py", "src\n                self.save(", "src\n                str(")
        self.edit("election.py", "import random", "import random, signal, sys")
        self.edit("election.py", "self.votes: set[str] = set()",
                  "self.votes = set(); signal.signal(signal.SIGTERM, lambda *_: sys.exit())")
        done = self.scrutineer("check", *program, "--property", "term_monotonic",
                               *sets(servers=2, max_signals=1))
        expect(done, 1, "exits")
        self.assertEqual(self.listed(done)[0], ("receive", 'self.term = message["term"]'))

    def test_a_panic_has_its_line(self):
        for example, file, old, new in [
                (GO, "election.go", "n.votes[peer] = true", "n.votes[peer[99:]] = true"),
                (PEERS, "election.py", "self.votes.add(src)", "self.votes.remove(src)")]:
            program = self.take(example)
            self.edit(file, old, new)
            done = self.scrutineer("check", *program)
            expect(done, 1, "VIOLATED: no_panic")
            self.assertEqual(self.listed(done)[0][1], new)

    def test_the_incident_is_short_and_has_one_place_in_all_reports(self):
        program = self.take(INCIDENT / "split-brain")
        (self.root / ".git").mkdir()
        done = run("sweep", "--go", ".", "--columns", 80, "--sarif", "s",
                   "--junit", "j", "--markdown", "m", "--html", "h", "--github",
                   cwd=self.root / "election")
        report, annotation = done.stdout.split("::error ")
        lines = [one for one in report.splitlines() if not re.match(r".*\d s  ", one)]  # progress
        self.assertLessEqual(len(lines), 43, report)
        self.assertRegex(report, r"(?s)\nWhy\n.*\nnode.go:142: step 2.*\nVIOLATED.*\nnext [^\n]*$")
        self.assertNotIn("assumes", report)
        self.assertTrue(annotation.startswith("file=election/node.go,line=142,"), annotation)
        here = self.root / "election"
        result, = json.loads((here / "s").read_text())["runs"][0]["results"]
        place = {"artifactLocation": {"uri": "election/node.go"}, "region": {"startLine": 142}}
        self.assertEqual(result["locations"][0]["physicalLocation"], place)
        step = result["codeFlows"][0]["threadFlows"][0]["locations"][0]
        self.assertEqual(step["location"]["physicalLocation"], place)
        self.assertRegex(step["location"]["message"]["text"], r"^1\. n1: timeout")
        failure = ElementTree.parse(here / "j").find(".//failure")
        self.assertTrue(failure.get("message").startswith("election/node.go:142: "))
        self.assertIn("142 >", (here / "m").read_text())
        self.assertIn("<mark>142 &gt;", (here / "h" / "index.html").read_text())
        expect(self.scrutineer("check", *program, "--full"), 1, "the adapter assumes", "142 >")

    def test_a_trace_keeps_its_source_and_the_page_has_each_note_once(self):
        program = self.take(INCIDENT / "split-brain")
        expect(self.scrutineer("check", *program, "--trace", "t.json"), 1)
        self.assertNotIn(str(self.root), (self.root / "t.json").read_text())
        (self.root / "election" / "node.go").unlink()
        expect(self.scrutineer("show", "t.json"), 0, "142 > n.role = Leader")
        page = self.scrutineer("show", "t.json", "--format", "html").stdout.split("<details>")[0]
        self.assertEqual(page.count("n1 becomes Leader at"), 1)
        self.assertEqual(page.count("<mark>142"), 3)  # the finding, and both steps

    def test_any_language_may_name_a_place_and_a_wrong_one_loses_no_finding(self):
        (self.root / "node.txt").write_bytes(b"one\r\n\ttwo \x1b[31m\xff\xe2\x80\xae\r\n")
        program = python(HERE / "wire" / "placed.py")
        for place, is_shown in [({"file": "node.txt", "line": 2}, True),
                                ({"file": "node.txt", "line": 3}, False),
                                ({"file": "gone.txt", "line": 2}, False),
                                ({"file": ".", "line": 1, "callers": 7, "changes": [1]}, False),
                                ({"file": 5, "line": "2"}, False)]:
            done = self.scrutineer("sweep", *program, "--no-recovery",
                                   "--sarif", "s", PLACE=json.dumps(place))
            expect(done, 1, "leads at once", "VIOLATED: election_safety")
            self.assertEqual("2 >     two" in done.stdout, is_shown, done.stdout)
            self.assertNotRegex(done.stdout, "[\x1b\u202e]")
            uris = set(re.findall(r'"uri": "(?:.*/)?(.*)"', (self.root / "s").read_text()))
            self.assertEqual(uris, {"node.txt" if is_shown else "placed.py"})

    def test_sarif_names_no_file_for_a_built_in_model(self):
        done = self.scrutineer("sweep", "split-brain", "--sarif", "s",
                               "--github")
        expect(done, 1, "::error title=")
        self.assertNotIn("physicalLocation", (self.root / "s").read_text())

    def test_the_page_of_a_lease_has_its_finding_and_its_margins(self):
        program = self.take(INCIDENT / "lease-without-token")
        done = self.scrutineer("sweep", *program, "--no-recovery", "--servers", 2, "--html", "h",
                               "--prove", *sets(max_crashes=0, max_preemptions=0))
        expect(done, 1)
        self.assertRegex(done.stdout, r"(?s)\nWhy\n.*\nmargin ")
        pages = [(self.root / "h" / "index.html").read_text(),
                 self.scrutineer("show", "--format", "html").stdout]
        for page in pages:
            self.assertRegex(page, r"(?s)<h2>Why.*<mark>.*<h2>Margins.*slow calls: "
                                   r"(proved safe|the margin is under|no margin is proved)")
        self.assertEqual(self.faults_in_chromium(pages), [[]] * 4)

    def faults_in_chromium(self, pages):
        frames = "".join(f'<iframe width={width} height=768 srcdoc="{html.escape(page)}"></iframe>'
                         for page in pages for width in (1366, 390))
        (self.root / "frames.html").write_text(frames + LOOK)
        dom = subprocess.run(
            ["chromium", "--headless", "--disable-gpu", "--disable-quic", "--no-first-run",
             "--disable-background-networking", "--disable-component-update", "--disable-sync",
             *["--no-sandbox"] * (os.geteuid() == 0), f"--user-data-dir={self.scratch / 'profile'}",
             "--virtual-time-budget=2000", "--dump-dom", self.root / "frames.html"],
            capture_output=True, text=True, check=True).stdout
        return json.loads(re.search("<body>(.*)</body>", dom)[1])


if __name__ == "__main__":
    unittest.main()
