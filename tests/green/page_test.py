"""The page of a sweep and the page of a trace, as Chromium shows them."""
import html
import json
import os
import re
import shutil
import subprocess
import unittest

from projects import INCIDENT, NODES, ProjectCase
from running import ROOT, expect

# Reports what each frame shows. `text` has only what is visible, and `green` counts the elements
# with that colour in their text, their background or their left border.
LOOK = """<script>onload = () => setTimeout(() => {
  document.body.textContent = JSON.stringify(Array.from(frames, (frame) => {
    const all = (name) => Array.from(frame.document.querySelectorAll(name));
    const texts = (name) => all(name).map((one) => one.innerText ?? one.textContent);
    const isGreen = (colour) => {
      const [r, g, b] = colour.match(/[\\d.]+/g).map(Number);
      return g > r + 5 && g > b + 5;
    };
    return {
      text: Object.fromEntries(all("[id]").map((one) => [one.id, one.innerText])),
      green: all("body *").map((one) => frame.getComputedStyle(one)).filter((style) =>
        [style.color, style.backgroundColor, style.borderLeftColor].some(isGreen)).length,
      findings: texts(".findings h3"),
      blamed: texts(".blamed"),
      links: all("a").map((one) => one.getAttribute("href")),
      labels: texts(".plot text"),
      bars: all(".plot rect").filter((one) => one.getBoundingClientRect().height > 0).length,
      tenures: all(".track span").map((one) => one.title),
      events: texts(".events tr"),
      step: texts(".step.current").join(),
      loaded: frame.performance.getEntriesByType("resource").length,
      overflow: frame.document.documentElement.scrollWidth - frame.innerWidth,
    };
  }));
}, 500);</script>"""


class Page(ProjectCase):
    def look_at(self, page):
        """Returns what a wide window shows. The page must also fit a phone, and load nothing."""
        frames = "".join(f'<iframe width={width} height=768 srcdoc="{html.escape(page)}"></iframe>'
                         for width in (1366, 390))
        (self.root / "frames.html").write_text(f'<meta charset="utf-8">{frames}{LOOK}')
        dom = subprocess.run(
            ["chromium", "--headless", "--disable-gpu", "--disable-quic", "--no-first-run",
             "--disable-background-networking", "--disable-component-update", "--disable-sync",
             *["--no-sandbox"] * (os.geteuid() == 0), f"--user-data-dir={self.scratch / 'profile'}",
             "--virtual-time-budget=2000", "--dump-dom", self.root / "frames.html"],
            capture_output=True, text=True, check=True).stdout
        wide, narrow = json.loads(html.unescape(re.search("<body>(.*)</body>", dom)[1]))
        for one in (wide, narrow):
            self.assertLessEqual(one["overflow"], 0)
            self.assertEqual(one["loaded"], 0)
        return wide

    def sweep(self, status, *words, calls):
        """Returns the sweep's JSON, and what its page shows."""
        expect(self.scrutineer("sweep", *words, "--html", "h", "--json", "j", calls=calls), status)
        seen = self.look_at((self.root / "h" / "index.html").read_text())
        for link in seen["links"]:
            self.assertTrue((self.root / "h" / link.split("#")[0]).is_file(), link)
        return json.loads((self.root / "j").read_text()), seen

    def test_only_a_sweep_that_holds_is_green(self):
        _, seen = self.sweep(0, "raft", "--servers", 3, "--max-term", 2, calls="200k")
        self.assertGreater(seen["green"], 0)
        self.assertRegex(seen["text"]["verdict"], "^HOLDS")
        self.assertRegex(seen["text"]["proved"], r"servers 3.*\n.*election_safety")
        self.assertIn("No failover was measured", seen["text"]["failover"])
        self.assertEqual(seen["bars"], 0)

    def test_an_incomplete_sweep_keeps_its_samples_apart_from_its_proofs(self):
        result, seen = self.sweep(2, *self.take(INCIDENT / "correct"), "--servers", 5,
                                  "--max-term", 4, calls="40k")
        self.assertEqual(seen["green"], 0)
        self.assertRegex(seen["text"]["verdict"], "(?s)^INCOMPLETE.*not a pass")
        self.assertRegex(seen["text"]["proved"], "Nothing was proved|not enough")
        simulation = result["simulations"][0]
        self.assertRegex(seen["text"]["sampled"], f"(?s)not proved.*{simulation['runs']} runs")
        self.assertGreater(seen["bars"], 0)
        for label in ("simulated seconds", "failovers",
                      f"worst {simulation['failover']['worst']:.2g} s"):
            self.assertIn(label, seen["labels"])
        for caption in "Until another node leads.", "measurements with 5 servers.":
            self.assertEqual(seen["text"]["failover"].count(caption), 1)

    def test_each_finding_has_its_line_and_its_steps(self):
        program = self.take(INCIDENT / "correct")
        self.edit("node.go", ' && (n.VotedFor == "" || n.VotedFor == request.From)', "")
        result, seen = self.sweep(1, *program, calls="100k")
        self.assertEqual(seen["green"], 0)
        self.assertTrue(result["also_violated"])
        causes = result["findings"] + result["also_violated"]
        self.assertEqual((causes[0]["harm"], causes[-1]["harm"]), ("two leaders", "broken rule"))
        self.assertEqual((len(seen["findings"]), len(seen["blamed"])), (len(causes), len(causes)))
        for number, cause in enumerate(causes):
            self.assertRegex(seen["findings"][number], f"^{cause['harm']}.*{cause['place']}")
            file, line = cause["place"].split(":")
            source = (self.root / file).read_text().splitlines()[int(line) - 1]
            self.assertEqual(seen["blamed"][number], source.strip())
            self.assertIn(f"finding-{number + 1}.html", seen["links"])
            page = (self.root / "h" / f"finding-{number + 1}.html").read_text()
            self.assertIn(f"{cause['property']} is violated", page)

    def test_a_lease_has_its_tenures_and_its_script(self):
        shutil.copy(NODES / "renewal" / "election.py", self.root)
        expect(self.scrutineer("init", "python", "election.py"), 0)
        self.sweep(1, "--python", "scrutineer_adapter.py", calls="40k")
        page = (self.root / "h" / "finding-1.html").read_text()
        seen = self.look_at(page)
        for title in "holds the lease from 0 s to 4 s", "leads from 0 s to 3 s", "two nodes lead":
            self.assertIn(title, "\n".join(seen["tenures"]))
        self.assertRegex("\n".join(seen["events"]), r"(?s)s\tn\d pauses for.*renews the lease of")
        self.assertIn("10 | if redis.call(", page)
        for link in seen["links"]:
            self.assertTrue("#" not in link or f'id="{link.split("#")[1]}"' in page, link)

    def test_a_folder_loses_only_our_old_pages(self):
        self.sweep(1, "split-brain", calls="100k")
        own = self.root / "h" / "kept.html"
        shutil.copy(self.root / "h" / "finding-1.html", own)
        self.sweep(0, "raft", "--servers", 3, "--max-term", 2, calls="200k")
        self.assertEqual([one for one in own.parent.iterdir() if "is violated" in one.read_text()],
                         [own])

    def last_step(self, *program):
        """Returns the text of a finding's last step, from a stored trace."""
        expect(self.scrutineer("check", *program, "--property", "election_safety",
                               "--trace", "t.json"), 1)
        self.assertEqual(json.loads(self.scrutineer("show", "t.json", "--format", "json").stdout),
                         json.loads((self.root / "t.json").read_text()))
        step = self.look_at(self.scrutineer("show", "t.json", "--format", "html").stdout)["step"]
        self.assertNotRegex(step, r"same as|\(goroutines\)|\(contents\)|\(none\)")
        return step

    def test_a_step_of_go_shows_fields_source_and_waits(self):
        step = self.last_step(*self.take(INCIDENT / "split-brain"))
        self.assertIn("142 > n.role = Leader", " ".join(step.split()))
        self.assertRegex(step, r"\.role\s+Follower\s+Leader\n")
        self.assertRegex(step, r"\w+\.go:\d+ waits for the reply to RequestVote")

    def test_a_step_of_python_shows_fields_source_and_waits(self):
        shutil.copy(NODES / "heartbeats" / "election.py", self.root)
        expect(self.scrutineer("init", "python", "election.py"), 0)
        step = self.last_step("--python", "scrutineer_adapter.py")
        self.assertRegex(step, r"election\.py:\d+: step")
        self.assertRegex(step, r"\.role\s+candidate\s+leader\n")
        self.assertRegex(step, r"election\.py:\d+ waits for")

    def test_a_released_trace_folds_its_raw_state(self):
        trace = ROOT / "tests" / "released" / "2210e3a5" / "go-tutorial.json"
        page = self.scrutineer("show", trace, "--format", "html").stdout
        self.assertIn("state.(goroutines)", page.split("<details>")[0])
        step = self.look_at(page)["step"]
        self.assertIn("candidate → leader", step)
        self.assertNotIn("(goroutines)", step)


if __name__ == "__main__":
    unittest.main()
