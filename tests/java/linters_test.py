"""Checks all Java by javac, google-java-format and Checkstyle, and the runtime's layers."""
import os
import re
import subprocess
import unittest

from running import ROOT, folder_of

JDK = os.environ["JDK"]
RUNTIME = ROOT / "adapters/java/scrutineer"
# A package may use only those before it.
LAYERS = """json jvm program step choice clock coverage sched state statics disk codec random
    standin socket network hook rewriter server sim clients draft prepare""".split()


def sources(*folders):
    files = sorted(file for folder in folders for file in (ROOT / folder).rglob("*.java"))
    assert files, f"no Java in {folders}"
    return files


ALL = sources("adapters/java", "examples/java", "tests/java")


class Linters(unittest.TestCase):
    def passes(self, *words):
        done = subprocess.run(list(map(str, words)), text=True, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, env={**os.environ, "JAVA_HOME": JDK},
                              check=False)
        self.assertEqual(done.returncode, 0, "\n" + done.stdout)

    def lint(self, profile, *words):
        """Runs java with the class path of this profile in tools/pom.xml."""
        listed = folder_of(self) / "classpath"
        self.passes("mvn", "--batch-mode", "--quiet", "--file", ROOT / "tests/java/tools/pom.xml",
                    f"-P{profile}", "dependency:build-classpath", f"-Dmdep.outputFile={listed}")
        self.passes(f"{JDK}/bin/java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC",
                    "-cp", listed.read_text(), *words)

    def test_javac_has_no_warning(self):
        # The clients compile only against a project's own libraries.
        files = [file for file in sources(RUNTIME, "examples/java/incident")
                 if RUNTIME / "clients" not in file.parents]
        internals = set(re.findall(r"(?:jdk\.internal|sun)\.[\w.]+",
                                   (RUNTIME.parent / "run").read_text()))
        self.passes(f"{JDK}/bin/javac", "-J-XX:TieredStopAtLevel=1", "-Xlint:all", "-Werror",
                    *(f"--add-exports=java.base/{one}=ALL-UNNAMED" for one in internals),
                    "-d", folder_of(self), *files)

    def test_format(self):
        exports = (f"--add-exports=jdk.compiler/com.sun.tools.javac.{one}=ALL-UNNAMED"
                   for one in ("api", "code", "file", "main", "parser", "tree", "util"))
        self.lint("format", *exports, "com.google.googlejavaformat.java.Main", "--dry-run",
                  "--set-exit-if-changed", *ALL)

    def test_checkstyle(self):
        self.lint("checkstyle", "com.puppycrawl.tools.checkstyle.Main",
                  "-c", RUNTIME.parent / "checkstyle.xml", *ALL)

    def test_packages_import_only_downwards(self):
        upwards = []
        for file in sources(RUNTIME):
            own = file.relative_to(RUNTIME).parts[0]
            self.assertIn(own, LAYERS, "a new package needs a place among the layers")
            used = re.findall(r"(?m)^import (?:static )?scrutineer\.(\w+)", file.read_text())
            upwards += [f"{own}/{file.name} imports {one}" for one in used
                        if LAYERS.index(one) > LAYERS.index(own)]
        self.assertEqual(upwards, [])


if __name__ == "__main__":
    unittest.main()
