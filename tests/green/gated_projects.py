"""A project with a gate in each language, for the tests of the recipes that run gates in CI."""
import shutil

from running import ROOT, only_with_all


class GatedProjects:
    """Adds its tests to a `ProjectCase` whose `expect_gate_to_pass` follows one recipe."""

    def passes(self, example, run):
        """The example is the whole project, and its gate has this one run."""
        shutil.copytree(ROOT / "examples" / example, self.root, dirs_exist_ok=True)
        (self.root / "gate.toml").write_text("\n".join(["[[run]]", *run, ""]))
        self.expect_gate_to_pass()

    @only_with_all
    def test_go_with_redis(self):
        self.passes("go/redis", ['go = "."', "retries = false", "max_delay = 1"])

    @only_with_all
    def test_go_with_postgresql(self):
        self.passes("go/postgres", ['go = "."', "fixed = true", "max_failures = 0"])

    @only_with_all
    def test_python_with_redis(self):
        (self.root / "requirements.txt").write_text("redis\n")
        self.passes("nodes/redis-lock", ['python = "adapter.py"', "max_crashes = 1",
                                         "max_failures = 0", "max_delay = 1", "memory = 1"])

    @only_with_all
    def test_java_with_maven(self):
        self.passes("java/atomix", ['java = "."', 'search = "cover"', "max_term = 1",
                                    'properties = ["vote_once"]',
                                    'expect = { vote_once = "violated" }'])
