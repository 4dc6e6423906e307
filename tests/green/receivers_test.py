"""The state of a node in Go includes the receiver of each method value."""
import subprocess
import unittest

from running import HERE, ROOT, expect, run, sets

FORMS = """go literal result value interface embedded generic parameter variable copy
    embedded_pointer embedded_interface""".split()


class Receivers(unittest.TestCase):
    def test_a_search_tells_receivers_apart(self):
        program = subprocess.check_output(
            [ROOT / "tests/go/rewriter.sh", "build", HERE / "receivers"], text=True).strip()
        for form in FORMS:
            with self.subTest(form):
                expect(run("check", "--node", f"'{program}'", "--holds", "not a.third",
                           *sets(form=form, servers=1, max_preemptions=int(form == "go"))),
                       1, "VIOLATED")


if __name__ == "__main__":
    unittest.main()
