"""Tests a pair of a library's releases, for the museums of tests/clients and tests/java."""
from running import expect, run


def expect_fix(language, project_with, before, after, words, unfixed=(), **variables):
    """The release `after` must pass a sweep, and the release `before` must fail that sweep's gate.

    `project_with` lays out a version, always in the same folder. The sweep accepts the causes in
    `unfixed`, and the gate's report must have the `words`.
    """
    folder = project_with(after)
    gate = folder.parent / "gate.toml"
    gate.unlink(missing_ok=True)
    accepted = [word for cause in unfixed for word in ("--accept", cause)]
    expect(run("sweep", language, folder, *accepted, "--write-suite", gate, **variables), 0)
    project_with(before)
    expect(run("suite", gate, **variables), 3, words)
