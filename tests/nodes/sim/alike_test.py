"""Compares the stand-ins for Python's library with the real one."""
import json
import subprocess
import sys
import unittest

from driver import FOLDER, Driver


class Alike(unittest.TestCase):
    maxDiff = None

    def test_the_stand_ins_have_the_real_names_and_give_the_real_answers(self):
        real = json.loads(subprocess.check_output([sys.executable, "-BWignore",
                                                   FOLDER / "alike.py"]))
        node = Driver("alike.py", "sim")
        self.addCleanup(node.close)
        node.hello(), node.start(), node.finish_work()
        self.assertIn("view", node.last)
        ours = node.last["view"]
        self.assertEqual([ours["threads"], ours["values"], ours["asyncio"][:-2]],
                         [real["threads"], real["values"], real["asyncio"][:-2]])
        for have, want in zip(ours["names"] + ours["asyncio"][-2:],
                              real["names"] + real["asyncio"][-2:]):
            self.assertEqual(set(want) - set(have), set())
        for have, want in zip(ours["parameters"], real["parameters"]):
            self.assertEqual({name: want[name] and have[name] for name in want}, want)


if __name__ == "__main__":
    unittest.main()
