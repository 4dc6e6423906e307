"""Checked code gets the addresses of this test's own servers, and a file in its project."""
import os
import shutil
import socket
import subprocess
import sys
import unittest

from running import HERE, RUNS_ALL, environment, expect, folder_of, run, sample

# This program runs a command on a kernel that seems to lack one system call.
WITHOUT_CALL = """
import ctypes, errno, os, sys
seccomp = ctypes.CDLL("libseccomp.so.2")
seccomp.seccomp_init.restype = ctypes.c_void_p
rules = ctypes.c_void_p(seccomp.seccomp_init(0x7FFF0000))
call = seccomp.seccomp_syscall_resolve_name(sys.argv[1].encode())
assert seccomp.seccomp_rule_add(rules, 0x50000 | errno.ENOSYS, call, 0) == 0
assert seccomp.seccomp_load(rules) == 0
os.execvp(sys.argv[2], sys.argv[2:])
"""
PROGRAMS = {"python": ["--python", "python/scrutineer_adapter.py"], "go": ["--go", "go/app"],
            "java": ["--java", "java"]}


class ConfinementCase(unittest.TestCase):
    def setUp(self):
        self.project = folder_of(self)
        shutil.copytree(HERE / "escapes", self.project, dirs_exist_ok=True)
        for words in ["-shared", "-fPIC", "-o", "driver.so"], ["-DPROGRAM", "-o", "driver"]:
            subprocess.run(["cc", "driver.c", *words], cwd=self.project, check=True)
        (self.project / "driver").chmod(0o755)
        self.stray = self.project / "stray.txt"
        self.unix = self.enterContext(socket.socket(socket.AF_UNIX))
        self.unix.bind(str(self.project / ".s.PGSQL.5432"))
        self.unix.listen()
        self.tcp = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        self.udp = self.enterContext(socket.socket(type=socket.SOCK_DGRAM))
        self.udp.bind(("127.0.0.1", 0))
        self.addresses = [self.unix.getsockname(), str(self.tcp.getsockname()[1])]

    def variables(self, way, when="step", address="", **more):
        return {"WAY": way, "WHEN": when, "ADDRESS": address, "STRAY_FILE": str(self.stray),
                "DRIVER": str(self.project / "driver"), "PYTHON": sys.executable,
                "CGO_ENABLED": "1", **more}

    def check(self, language, *scene, command="check", **more):
        return run(*command.split(), *PROGRAMS[language], cwd=self.project,
                   **self.variables(*scene, **more))

    def check_after(self, words, *scene, program=None, **more):
        """Runs the check of Python through another command."""
        return subprocess.run(
            [*words, program or os.environ["SCRUTINEER"], "check", *PROGRAMS["python"]],
            cwd=self.project, env=environment([], **self.variables(*scene, **more)), text=True,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)

    def traces(self):
        """Returns what has reached the world since the last call."""
        found = ["file"] if self.stray.exists() else []
        self.stray.unlink(missing_ok=True)
        if (self.project / "driver").stat().st_mode & 0o777 == 0o700:
            found.append("mode")
        (self.project / "driver").chmod(0o755)
        for name, server in ("unix", self.unix), ("tcp", self.tcp), ("udp", self.udp):
            server.setblocking(False)
            try:
                server.recv(1) if server is self.udp else server.accept()[0].close()
                found.append(name)
            except BlockingIOError:
                pass
        return found

    def expect_refusals(self, language, rows):
        for turn, (way, when, cause) in enumerate(rows):
            for address in self.addresses if RUNS_ALL else [self.addresses[turn % 2]]:
                with self.subTest(way=way, when=when, address=address):
                    expect(self.check(language, way, when, address), 65, cause, address)
                    self.assertEqual(self.traces(), [])


class Python(ConfinementCase):
    def test_the_driver_reaches_the_servers_if_nothing_confines_it(self):
        for address, server in zip(self.addresses, ["unix", "tcp"]):
            subprocess.run([self.project / "driver"], env=self.variables("", address=address),
                           check=True)
            self.assertEqual(self.traces(), ["file", "mode", server])

    def test_each_connection_is_refused_and_names_its_cause(self):
        self.expect_refusals("python", [
            ("sqlalchemy", "step", "psycopg2 (through libpq.so"),
            ("sqlalchemy", "import", "called at service.py:27, tries to connect"),
            ("library", "step", "driver.so, called at service.py:19,"),
            ("library", "import", "driver.so, called at service.py:19,"),
            ("ctypes", "step", "ctypes or cffi, called at service.py:24,"),
            ("ctypes", "import", "ctypes or cffi"),
            ("child", "import", "the process driver tries"),
            ("shell", "step", "the process driver tries")])

    def test_a_datagram_is_refused(self):
        port = str(self.udp.getsockname()[1])
        expect(self.check("python", "library", "step", port, DATAGRAM="1"), 65, "driver.so", port)
        self.assertEqual(self.traces(), [])

    def test_each_command_refuses_instead_of_seeing_a_failed_call(self):
        for command in "sweep", "simulate":
            expect(self.check("python", "sqlalchemy", "step", self.addresses[0], command=command),
                   65, "psycopg2")
        done = run("init", "python", "python/service.py", cwd=self.project,
                   **self.variables("library", "import", self.addresses[1]))
        expect(done, 2, "driver.so, called at service.py:19,")
        self.assertEqual(self.traces(), [])

    def test_the_forks_of_a_template_are_confined(self):
        slow = {"SCRUTINEER_SLOW_IMPORT": "0", "command": "simulate --walks 5 --property no_panic"}
        expect(self.check("python", "library", **slow), 2, "5 runs met no violation")
        expect(self.check("python", "library", "step", self.addresses[0], **slow), 65, "driver.so")
        self.assertEqual(self.traces(), [])

    def test_probes_and_denied_writes_fail_quietly(self):
        for way, when in ("library", "step"), ("child", "import"), ("probes", "import"):
            expect(self.check("python", way, when), 0, "HOLDS")
        self.assertEqual(self.traces(), [])

    def test_a_librarys_import_has_a_temporary_folder(self):
        library = self.project / "site-packages"
        library.mkdir()
        (library / "prober.py").write_text("import tempfile\ntempfile.TemporaryFile().close()\n")
        service = self.project / "python/service.py"
        service.write_text(service.read_text() + "import prober\n")
        expect(self.check("python", "", PYTHONPATH=str(library)), 0, "HOLDS")

    def test_an_ordinary_user_has_the_same_limits(self):
        words, program = [], None
        if os.geteuid() == 0:
            words = ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"]
            program = shutil.copy(os.environ["SCRUTINEER"], self.project)
            subprocess.run(["chown", "-R", "65534", self.project], check=True)
        options = {"program": program, "XDG_CACHE_HOME": str(self.project / "cache"),
                   "PYTHONPATH": ""}
        expect(self.check_after(words, "library", **options), 0, "HOLDS")
        for address in self.addresses:
            expect(self.check_after(words, "library", "step", address, **options), 65,
                   "driver.so, called at service.py:19,")
        self.assertEqual(self.traces(), [])

    def test_a_kernel_without_the_means_is_refused_unless_the_user_accepts_the_risk(self):
        accepted = {"SCRUTINEER_ALLOW_UNCONFINED": "1"}
        for call, name, leak in ("landlock_create_ruleset", "Landlock", ["file"]), (
                "seccomp", "seccomp", ["mode"]):
            words = [sys.executable, "-c", WITHOUT_CALL, call]
            expect(self.check_after(words, "library"), 65, f"cannot confine your code ({name}:",
                   "SCRUTINEER_ALLOW_UNCONFINED=1")
            self.assertEqual(self.traces(), [])
            expect(self.check_after(words, "library", **accepted), 0, "HOLDS")
            self.assertEqual(self.traces(), leak)


class Go(ConfinementCase):
    def test_each_connection_is_refused_and_names_its_cause(self):
        """The first check also has the trial of the build."""
        self.expect_refusals("go", [
            ("cgo", "import", "example.org/driver tries to connect"),
            ("shell", "step", "the process driver tries"),
            ("cgo", "step", "example.org/driver, called at election.go:15,"),
            *sample(2, [("dial", "step", "example.org/driver tries to connect"),
                        ("dial", "import", "example.org/driver tries to connect")])])
        expect(self.check("go", "lookup", GODEBUG="netdns=go"), 65,
               "example.org/driver tries to look up the name")
        expect(self.check("go", "log", "import"), 65, "with //scrutineer:rewrite")
        expect(self.check("go", "cgo", "import"), 0, "HOLDS")
        self.assertEqual(self.traces(), [])


class Java(ConfinementCase):
    def test_each_connection_is_refused_and_names_its_cause(self):
        self.expect_refusals("java", [
            ("jni", "step", "driver.so, called at ScrutineerAdapter.java:30,"),
            ("shell", "step", "the process driver tries")])
        expect(self.check("java", "child", "step", self.addresses[0]), 65, "starts a process")
        expect(self.check("java", "jni"), 0, "HOLDS")
        self.assertEqual(self.traces(), [])


if __name__ == "__main__":
    unittest.main()
