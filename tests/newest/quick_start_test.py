"""The README's quick start for Python, in an active venv with the newest packages."""
import os
import pathlib
import re
import subprocess
import sys
import unittest

from running import ROOT, expect, folder_of


class QuickStart(unittest.TestCase):
    def test_it_ends_as_the_readme_shows(self):
        self.assertNotEqual(sys.prefix, sys.base_prefix, "this Python is in no venv")
        readme = (ROOT / "README.md").read_text()
        lines = re.search(r"\*\*Python\.\*\*.*?```console\n(.*?)```", readme, re.S)[1].splitlines()
        commands = [line[2:] for line in lines if line.startswith("$ ")]
        shown = [line for line in lines if not line.startswith(("$ ", "..."))]
        folder = folder_of(self)
        (folder / "examples").symlink_to(ROOT / "examples")
        program = pathlib.Path(os.environ["SCRUTINEER"])
        script = ["unset PYTHON PYTHONPATH", f". '{sys.prefix}/bin/activate'",
                  f"PATH='{program.parent}':$PATH", *commands]
        done = subprocess.run(["bash", "-ec", "\n".join(script)], cwd=folder, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
        expect(done, 1, "candidate", *shown)
