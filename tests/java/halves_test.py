"""A view in the middle of a change, and a term that no peer has heard of, are not findings."""
import runpy
import unittest

from running import HERE

# An import would find this file, which has the same name.
Cases = runpy.run_path(str(HERE / "halves_test.py"))["Cases"]


class Java(Cases, unittest.TestCase):
    def code(self):
        return ["--java", HERE.parent / "java/halves"]


if __name__ == "__main__":
    unittest.main()
