"""Copies of the examples outside the checkout, as a user's own projects."""
import shutil
import sys
import unittest

from running import ROOT, folder_of, run

INCIDENT = ROOT / "examples" / "go" / "incident"
NODES = ROOT / "examples" / "nodes"


class ProjectCase(unittest.TestCase):
    def setUp(self):
        self.scratch = folder_of(self).resolve()
        self.root = self.scratch / "project"
        self.root.mkdir()

    def take(self, example):
        """Puts the example into election/, and returns the options that name it."""
        shutil.rmtree(self.root / "election", ignore_errors=True)
        shutil.copytree(example, self.root / "election")
        if example.parent == NODES:
            return ["--python", "election/adapter.py"]
        shutil.copy(INCIDENT / "go.mod", self.root)
        return ["--go", "election"]

    def edit(self, name, old, new):
        file = self.root / "election" / name
        self.assertIn(old, file.read_text())
        file.write_text(file.read_text().replace(old, new))

    def scrutineer(self, *words, **variables):
        return run(*words, cwd=self.root, PYTHON=sys.executable, **variables)
