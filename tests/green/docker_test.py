"""Runs the Docker commands of docs/install.md on the steps of the Dockerfile, without an image.

The test plays Docker's part. This machine's tools and this build stand for the packages that the
image installs. A folder stands for /cache, and each container gets a fresh copy of it and of its
home, unless a volume keeps the cache.
"""
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import tempfile
import unittest

from gated_projects import GatedProjects
from projects import INCIDENT, ProjectCase
from running import ROOT, expect

PAGE = (ROOT / "docs" / "install.md").read_text()
COMMANDS = re.findall("^docker run .*", PAGE, re.M)
STEP_OF_PROJECT = {"go": "go.mod", "pip": "requirements.txt"}


def last_stage():
    """Returns the instructions that make the final image, as pairs of a keyword and the rest."""
    text = (ROOT / "Dockerfile").read_text().replace("\\\n", "")
    return re.findall("^([A-Z]+) (.*)", text[text.rindex("\nFROM "):], re.M)


class Docker(GatedProjects, ProjectCase):
    def setUp(self):
        super().setUp()
        self.cache, self.image, self.volume = (self.scratch / name
                                               for name in ("cache", "image", "volume"))
        self.variables = {name: value for name, value in os.environ.items()
                          if name not in ("PYTHON", "GOCACHE", "GOPATH", "XDG_CACHE_HOME")}
        self.variables["GOFLAGS"] = "-modcacherw"
        self.variables["PATH"] = os.pathsep.join([os.path.dirname(os.environ["SCRUTINEER"]),
                                                  os.environ["PATH"]])
        # A machine behind a proxy needs its settings, although the home is empty.
        self.variables.setdefault("XDG_CONFIG_HOME", str(pathlib.Path.home() / ".config"))
        for keyword, rest in last_stage():
            rest = rest.replace("/cache", str(self.cache))
            rest = rest.replace("/usr/share/doc/scrutineer", str(ROOT))
            if keyword == "ENV":
                pairs = rest.replace("$PATH", self.variables["PATH"]).split()
                self.variables.update(pair.split("=", 1) for pair in pairs)
            elif keyword == "RUN" and not rest.startswith("apt-get"):
                expect(self.container(["sh", "-c", rest], self.scratch), 0)
        self.cache.rename(self.image)

    def container(self, words, folder):
        home = tempfile.mkdtemp(dir=self.scratch)
        return subprocess.run(words, cwd=folder, env={**self.variables, "HOME": home}, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)

    def docker_run(self, command):
        """Returns None if the command is for another language than the project's."""
        words = shlex.split(command)
        image = words.index("scrutineer")
        options = dict(zip(words[4:image:2], words[3:image:2]))
        self.assertEqual(options.get("$PWD:/src"), "-v")
        program = next((word for word in options if options[word] == "--entrypoint"), "scrutineer")
        if not (self.root / STEP_OF_PROJECT.get(program, "gate.toml")).exists():
            return None
        has_volume = any(word.endswith(":/cache") for word in options)
        if has_volume and self.volume.exists():
            self.volume.rename(self.cache)
        else:
            shutil.copytree(self.image, self.cache, symlinks=True)
        done = self.container([program, *words[image + 1:]], self.root)
        if has_volume:
            self.cache.rename(self.volume)
        else:
            shutil.rmtree(self.cache)
        return done

    def gate(self):
        *steps, last = filter(None, map(self.docker_run, COMMANDS))
        for step in steps:
            expect(step, 0)
        return last

    def expect_gate_to_pass(self):
        expect(self.gate(), 0, "PASSED")

    def test_the_gate_fails_for_a_bug_and_passes_after_its_fix(self):
        expect(self.scrutineer("check", *self.take(INCIDENT / "split-brain"), "--trace", "t"), 1)
        (self.root / "gate.toml").write_text('[[run]]\ntrace = "t"\ngo = "election"\n')
        expect(self.gate(), 3, "election/node.go:142")
        self.take(INCIDENT / "correct")
        self.expect_gate_to_pass()

    def test_its_go_can_build_every_example(self):
        minor = int(re.match(r"golang:1\.(\d+)", last_stage()[0][1])[1])
        asked = [int(re.search(r"^go 1\.(\d+)", file.read_text(), re.M)[1])
                 for file in (ROOT / "examples").rglob("go.mod")]
        self.assertGreaterEqual(minor, max(asked))


if __name__ == "__main__":
    unittest.main()
