"""The JSON Schemas in docs/schemas describe what the program writes, and what the wire carries.

The schemas allow further fields, because a later version may add some. These tests forbid them, so
a new field fails here until its schema describes it.
"""
import json
import shlex
import shutil
import sys
import unittest

from jsonschema import Draft202012Validator

from running import HERE, ROOT, expect, folder_of, only_with_all, quirky, result_of, run, sets

SCHEMAS = {path.stem: json.loads(path.read_text()) for path in ROOT.glob("docs/schemas/*.json")}


def closed(value, name):
    """Returns a part of a schema without further fields, and with references into one document."""
    if isinstance(value, list):
        return [closed(one, name) for one in value]
    if not isinstance(value, dict):
        return value
    result = {key: closed(one, name) for key, one in value.items() if key != "$schema"}
    if "$ref" in value:
        file, _, pointer = value["$ref"].partition("#")
        result["$ref"] = f"#/$defs/{file.removesuffix('.json') or name}{pointer}"
    if "properties" in value and "type" in value:
        result.setdefault("additionalProperties", False)
    return result


CLOSED = {name: closed(schema, name) for name, schema in SCHEMAS.items()}


def errors_in(document, name):
    validator = Draft202012Validator({"$defs": CLOSED, "$ref": f"#/$defs/{name}"})
    return [f"{name}{list(cause.absolute_path)}: {cause.message[:200]}"
            for error in validator.iter_errors(document) for cause in error.context or [error]]


def json_lines(text):
    return [json.loads(line) for line in text.splitlines() if line.startswith("{")]


class Case(unittest.TestCase):
    def setUp(self):
        self.folder = folder_of(self)
        self.trace = self.folder / "trace.json"

    def conforms(self, name, document):
        self.assertEqual(errors_in(document, name), [])
        return document

    def trace_conforms(self):
        return self.conforms("trace", json.loads(self.trace.read_text()))


class Schemas(Case):
    def test_each_file_is_a_schema_that_the_manual_names(self):
        pages = "".join((ROOT / "docs" / page).read_text() for page in ("json.md", "wire.md"))
        for name, schema in SCHEMAS.items():
            Draft202012Validator.check_schema(schema)
            self.assertIn(f"(schemas/{name}.json)", pages)

    def test_a_broken_document_is_rejected(self):
        good = json.dumps(self.conforms("result", result_of("check", "split-brain")))
        for old, new, complaint in [
                ('"verdict": "violated"', '"verdict": "fine"', "'fine' is not one of"),
                ('"exact_depth"', '"depth_of_all"', "'exact_depth' is a required property"),
                ('"crashes": 0', '"crashes": "none"', "'none' is not of type 'integer'"),
                ('"limits": {', '"new": 1, "limits": {', "'new' was unexpected"),
                ('"action": {', '"action": {"new": 1, ', "'new' was unexpected")]:
            with self.subTest(new):
                errors = errors_in(json.loads(good.replace(old, new, 1)), "result")
                self.assertIn(complaint, "\n".join(errors))


class Models(Case):
    def test_results(self):
        for words in ["check raft", "check raft --search cover", "check raft --max-states 10",
                      "check write-up-fix --another 1", "check examples/vote-for-all.lua",
                      "hunt skip-prev-check --servers 2 --max-term 3 --property committed_stays",
                      "possible raft --set max_lag=2 --set max_crashes=1",
                      "settle raft --property leader_stays --set failing_links=each"]:
            with self.subTest(words):
                self.conforms("result", result_of(*words.split()))

    def test_a_trace_with_its_replay_and_why_not(self):
        expect(run("check", "write-up-fix", "--trace", self.trace), 1)
        trace = self.trace_conforms()
        asked = run("why-not", self.trace, "--step", 0, "timeout", "n1", "--json")
        self.conforms("why-not", json.loads(asked.stdout))
        self.conforms("replay", json.loads(run("replay", self.trace, "--json").stdout))
        trace["steps"][0]["state"]["servers"][0]["term"] = 2
        self.trace.write_text(json.dumps(trace))
        replay = self.conforms("replay", json.loads(run("replay", self.trace, "--json").stdout))
        self.assertIsNotNone(replay["fault"])

    def test_a_suite(self):
        suite = self.folder / "suite.toml"
        suite.write_text('[[run]]\nvariant = "raft"\n[[run]]\nvariant = "split-brain"\n')
        expect(run("suite", suite, "--no-cache", "--json", self.folder / "suite.json"), 3)
        self.conforms("suite", json.loads((self.folder / "suite.json").read_text()))

    def test_forecasts(self):
        self.conforms("growth", result_of("grow", "raft", "--time-limit", "1s"))
        self.conforms("estimate", result_of("check", "raft", "--estimate"))

    def test_progress_lines(self):
        done = run("check", "raft", "--servers", 5, "--max-term", 4, "--no-reduction", "--threads",
                   1, "--time-limit", "2s", "--progress", "json", "--checkpoint", self.folder / "c")
        events = {self.conforms("progress", line)["event"] for line in json_lines(done.stdout)}
        self.assertEqual(events, {"progress", "checkpoint"})

    def test_audits(self):
        for name in "lost-disk", "lost-disk-text", "paused-leader", "split-brain":
            logs = sorted(ROOT.glob(f"examples/logs/{name}/*.log"))
            self.conforms("audit", result_of("audit", *logs))


class Programs(Case):
    def test_a_sweep_and_its_trace(self):
        words = [*quirky("votes_twice"), *sets(servers=2, max_term=1), "--trace", self.trace]
        self.assertTrue(self.conforms("sweep", result_of("sweep", *words, calls="2k"))["findings"])
        self.assertTrue(self.trace_conforms()["node"]["exchanges"])

    @only_with_all
    def test_a_sweep_and_a_simulation_of_python(self):
        shutil.copy(ROOT / "examples/nodes/heartbeats/election.py", self.folder)
        where = {"cwd": self.folder, "PYTHON": sys.executable}
        expect(run("init", "python", "election.py", "--dry-run", **where), 0)
        words = ["--python", "scrutineer_adapter.py", "--trace", self.trace]
        sweep = result_of("sweep", *words, "--seed", 1, calls="5k", **where)
        self.assertTrue(self.conforms("sweep", sweep)["simulations"])
        self.assertIn("sources", self.trace_conforms()["node"])
        expect(run("simulate", *words, "--seed", 1, **where), 1)
        self.assertIn("simulation", self.trace_conforms()["node"])

    def dialogue(self, program, *words):
        """Checks a program, validates each line of its dialogues, and returns the fields seen."""
        folder = folder_of(self)
        script = 'tee "$0/$$.requests" | "$1" "$2" | tee "$0/$$.answers"'
        command = shlex.join(["sh", "-c", script, str(folder), sys.executable, str(program)])
        self.conforms("result", result_of("check", "--node", command, "--threads", 1, *words))
        lines = set()
        for path in folder.glob("*.requests"):
            # The check may end a process in the middle of its last line.
            answers = path.with_suffix(".answers").read_text().split("\n")[:-1]
            for request, answer in zip(path.read_text().split("\n"), answers):
                is_hello = json.loads(request)["type"] == "hello"
                lines |= {("wire-request", request),
                          ("wire-hello" if is_hello else "wire-answer", answer)}
        return {field for name, line in lines for field in self.conforms(name, json.loads(line))}

    def test_a_dialogue_with_failures_and_signals(self):
        bounds = sets(servers=2, max_term=1, max_write_failures=1, max_signals=1, max_crashes=1)
        self.assertLessEqual({"nodes", "events", "send", "fail", "signals", "exit"},
                             self.dialogue(HERE / "wire/voter.py", *bounds))

    def test_a_dialogue_with_a_store(self):
        bounds = sets(servers=2, lease=2, deadline=3, max_delay=0)
        self.assertLessEqual({"service", "tick", "due"},
                             self.dialogue(ROOT / "examples/nodes/lease/node.py", *bounds))


if __name__ == "__main__":
    unittest.main()
