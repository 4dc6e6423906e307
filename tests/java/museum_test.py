"""Published releases before and after a fix. Each library has one service and adapter, in museum/.

The release with the fix must pass a sweep, and the release before it must fail that sweep's gate.
Each test is named after the commit of its fix. The earlier releases have these bugs:

Curator 1027c2cd (CURATOR-696): a LeaderLatch takes the znode of its lost session for its own.
fabric8 094ff8c999: a node that finds its name in the Lease leads before a renewal has succeeded.
Kubernetes' client 05765fc7b: close does not always free the Lease.
Spring Integration 09aeaac4da (INT-4396): a node never stands again after a failed call.
Spring Integration 15fc23c2fa (INT-4447): if a renewal and the unlock fail, the node leads for ever.
"""
import functools
import os
import pathlib
import shutil
import unittest

from projects import HERE, write
from releases import expect_fix
from service_projects import POSTGRES, pom, source_in

CACHE = pathlib.Path(os.environ["XDG_CACHE_HOME"]).resolve()
# Each library has its service, its artifact, and the other artifacts that the service needs.
LIBRARIES = {
    "curator": ("services/Latch.java", "org.apache.curator:curator-recipes", []),
    "fabric8": ("museum/fabric8/Releasing.java", "io.fabric8:kubernetes-client", []),
    "official": ("museum/official/Closing.java", "io.kubernetes:client-java-extended", []),
    "integration": ("museum/integration/Initiator.java",
                    "org.springframework.integration:spring-integration-jdbc", POSTGRES),
}
NO_LEADER = "recovers/no-leader-comes"
FOR_EVER = "two nodes lead for ever"
NEVER_REVOKED = ["single_leader/a-leader-outlasts-its-lease-after-a-failed-call",
                 "recovers/Initiator.onGranted/two-nodes-lead-for-ever"]


def project_with(library, version):
    service, artifact, others = LIBRARIES[library]
    source = HERE / service
    folder = CACHE / "museum" / library
    shutil.rmtree(folder, ignore_errors=True)
    shutil.copytree(HERE / "museum" / library, folder, ignore=shutil.ignore_patterns(source.name))
    return write(folder, {"pom.xml": pom([f"{artifact}:{version}", *others]),
                          source_in(folder, source.stem): source.read_text()})


def pair(library, before, after, words, unfixed=(), calls="300k"):
    expect_fix("--java", functools.partial(project_with, library), before, after, words, unfixed,
               calls=calls)


class Java(unittest.TestCase):
    def test_curator_1027c2cd(self):
        pair("curator", "5.6.0", "5.7.0", FOR_EVER, [NO_LEADER])

    def test_fabric8_094ff8c999(self):
        pair("fabric8", "7.6.1", "7.7.0", "It began on the reply to GET")

    def test_official_05765fc7b(self):
        pair("official", "18.0.1", "19.0.0", "a stop no longer always frees the lease")

    def test_integration_09aeaac4da(self):
        pair("integration", "5.0.1.RELEASE", "5.0.2.RELEASE", "no leader comes", NEVER_REVOKED,
             calls="500k")

    def test_integration_15fc23c2fa(self):
        pair("integration", "5.0.4.RELEASE", "5.0.5.RELEASE", FOR_EVER)


if __name__ == "__main__":
    unittest.main()
