"""Lints examples/github-actions.yml, and runs its shell steps in projects of each language.

The test plays GitHub's part: variables, outputs, the cache, and tools whose caches are empty. A
repository whose `bootstrap dist` packs this build stands for Scrutineer's, since a second build
would take a quarter of an hour.
"""
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest
import venv

import yaml
from gated_projects import GatedProjects
from projects import INCIDENT, ProjectCase
from running import ROOT, expect, only_with_all

WORKFLOW = ROOT / "examples" / "github-actions.yml"
ACTIONLINT = "github.com/rhysd/actionlint/cmd/actionlint@v1.7.1"  # Debian has no package


def shell(script, folder, variables=None):
    return subprocess.run(["bash", "-ec", script], cwd=folder, env=variables, text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)


class Workflow(GatedProjects, ProjectCase):
    def setUp(self):
        super().setUp()
        self.source, self.builds = self.scratch / "owner" / "scrutineer", self.scratch / "builds"
        self.source.mkdir(parents=True)
        # The program stays on this machine, so it needs no portable twin.
        build = os.path.dirname(os.environ["SCRUTINEER"])
        (self.source / "bootstrap").write_text(
            f"#!/bin/sh\necho \"$*$CI\" >> '{self.builds}'\ncpack -G TGZ -B build/release/dist "
            f"--config '{build}/CPackConfig.cmake' -D 'CPACK_SCRUTINEER_PORTABLE={build}' "
            "-D CPACK_SCRUTINEER_LEVELS=\n")
        expect(shell("chmod +x bootstrap; git init; git add .; git -c user.name=test "
                     "-c user.email=test@localhost commit -m all", self.source), 0)

    def is_taken(self, step, is_good, is_cached):
        terms = step["if"].split(" && ") if "if" in step else []
        known = {"always()": True, "steps.package.outputs.cache-hit != 'true'": not is_cached}
        for term in terms:
            if file := re.fullmatch(r"hashFiles\('(.*)'\) != ''", term):
                known[term] = any(self.root.glob(file[1]))
        return (is_good or "always()" in terms) and all(known[term] for term in terms)

    def empty_caches(self, action, temp, path):
        """Returns the variables under which a language's tool has no package yet."""
        if "setup-go" in action:
            return {"GOMODCACHE": temp / "modules", "GOFLAGS": "-modcacherw"}
        if "setup-java" in action:
            return {"MAVEN_OPTS": f"-Dmaven.repo.local={temp}/jars"}
        venv.create(temp / "python", with_pip=True)
        return {"PATH": f"{temp}/python/bin:{path}", "PYTHONPATH": "", "PYTHON": ""}

    def job(self, repository):
        """Returns the last shell step that has run.

        `self.uploads` gets the SARIF, and then the upload fails as in a private repository.
        `self.is_green` says how the job ends.
        """
        temp = pathlib.Path(tempfile.mkdtemp(dir=self.scratch))
        context = {"runner.temp": str(temp)}  # A fork's pull request has no `vars` or `secrets`.
        workflow = yaml.safe_load(WORKFLOW.read_text().replace(
            "SCRUTINEER_REPOSITORY: ''", f"SCRUTINEER_REPOSITORY: '{repository}'"))
        variables = {**os.environ, **workflow["env"],
                     "CI": "true", "GITHUB_ACTIONS": "true", "RUNNER_TEMP": temp,
                     "GITHUB_WORKSPACE": self.root, "GITHUB_SERVER_URL": self.scratch.as_uri()}
        files = {name: temp / name for name in ("GITHUB_OUTPUT", "GITHUB_PATH")}
        is_cached, is_good, self.uploads = False, True, []

        def filled(values):
            return {name: re.sub(r"\${{ (\S+) }}", lambda found: context[found[1]], value)
                    for name, value in values.items()}

        for step in workflow["jobs"]["scrutineer"]["steps"]:
            if not self.is_taken(step, is_good, is_cached):
                continue
            action, given = step.get("uses", ""), filled(step.get("with", {}))
            if "cache/restore" in action and (is_cached := (self.scratch / given["key"]).exists()):
                shutil.copytree(self.scratch / given["key"], given["path"])
            elif "cache/save" in action:
                shutil.copytree(given["path"], self.scratch / given["key"])
            elif "/setup-" in action:
                variables.update(self.empty_caches(action, temp, variables["PATH"]))
            elif "upload-sarif" in action:
                self.uploads.append((self.root / given["sarif_file"]).read_text())
                is_good = is_good and step.get("continue-on-error", False)
            elif "run" in step:
                for file in files.values():
                    file.write_text("")
                done = shell(step["run"], self.root,
                             {**variables, **files, **filled(step.get("env", {}))})
                is_good = done.returncode == 0
                for name, value in re.findall("(.*?)=(.*)", files["GITHUB_OUTPUT"].read_text()):
                    context[f"steps.{step['id']}.outputs.{name}"] = value
                variables["PATH"] = ":".join([*files["GITHUB_PATH"].read_text().splitlines(),
                                              variables["PATH"]])
        self.is_green = is_good
        return done

    def test_actionlint_accepts_it(self):
        lint = shutil.which("actionlint") or f"go run {ACTIONLINT}"
        expect(shell(f"{lint} '{WORKFLOW}'", self.root), 0)

    def test_it_builds_once_and_fails_on_the_line_of_a_bug(self):
        expect(self.scrutineer("check", *self.take(INCIDENT / "split-brain"), "--trace", "t"), 1)
        (self.root / "gate.toml").write_text('[[run]]\ntrace = "t"\ngo = "election"\n')

        expect(self.job(""), 1, "fill in SCRUTINEER_REPOSITORY")
        expect(self.job("owner/scrutineer"), 3, "::error file=election/node.go,line=142")
        self.assertIn('"uri": "election/node.go"', self.uploads[0])
        self.assertFalse(self.is_green)
        self.take(INCIDENT / "correct")
        expect(self.job(self.source.as_uri()), 0, "PASSED")
        self.assertIn('"results": []', self.uploads[0])
        self.assertTrue(self.is_green)
        self.assertEqual(self.builds.read_text(), "dist\n")

    def test_its_go_is_a_tested_one_whatever_go_mod_says(self):
        steps = yaml.safe_load(WORKFLOW.read_text())["jobs"]["scrutineer"]["steps"]
        given, = (one["with"] for one in steps if "setup-go" in one.get("uses", ""))
        tested = re.search(r"set\(go_versions (.*)\)", (ROOT / "tests" / "tiers.cmake").read_text())
        self.assertEqual(given, {"go-version": tested[1].split()[-1]})

    @only_with_all
    def test_python_with_only_a_pyproject_toml(self):
        (self.root / "pyproject.toml").write_text('[project]\ndependencies = ["redis", "six"]\n')
        (self.root / "adapter.py").write_text(
            "import sim, six, time\nsim.main('idle', lambda host: sim.Node(\n"
            "    run=lambda: time.sleep(1), view=lambda: {'up': six.PY3}))\n")
        (self.root / "gate.toml").write_text(
            '[[run]]\npython = "adapter.py"\nservers = 1\nproperties = ["no_panic"]\n')
        self.expect_gate_to_pass()

    def expect_gate_to_pass(self):
        expect(self.job("owner/scrutineer"), 0, "PASSED")
        self.assertTrue(self.is_green)


if __name__ == "__main__":
    unittest.main()
