"""Lays out small projects of Java for the tests of the build and of init."""
import pathlib

from running import ROOT

HERE = pathlib.Path(__file__).resolve().parent
INCIDENT = ROOT / "examples/java/incident"


def write(folder, files):
    """Writes these texts under their relative paths, and returns the folder."""
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)
    return folder


def edit(path, old, new):
    text = path.read_text()
    assert old in text, f"no '{old}' in {path}"
    path.write_text(text.replace(old, new))


def snapshot(folder):
    """Returns all that a write into this folder would change."""
    return {path: path.stat().st_mtime_ns for path in [folder, *folder.rglob("*")]}


def pom(name, *, modules=(), needs=()):
    """Returns a POM for Java 8. Its project has these modules, or depends on those."""
    def named(artifact):
        return f"<groupId>acme</groupId><artifactId>{artifact}</artifactId><version>1</version>"

    return f"""<project>
  <modelVersion>4.0.0</modelVersion>
  {named(name)}
  <packaging>{"pom" if modules else "jar"}</packaging>
  <modules>{"".join(f"<module>{one}</module>" for one in modules)}</modules>
  <properties>
    <maven.compiler.source>8</maven.compiler.source>
    <maven.compiler.target>8</maven.compiler.target>
  </properties>
  <dependencies>{"".join(f"<dependency>{named(one)}</dependency>" for one in needs)}</dependencies>
</project>
"""
