"""The store of a simulation on a real port: its clock, its waits and its faults."""
import json
import os
import pathlib
import select
import socket
import subprocess
import unittest

import psycopg
from psycopg import errors

PROGRAM = pathlib.Path(os.environ["SCRUTINEER"]).parent / "tests/scrutineer_store"
SCHEMA = "CREATE TABLE t (k int PRIMARY KEY, v int); INSERT INTO t VALUES (1, 0), (2, 0)"
RAISE = "UPDATE t SET v = v + 1 WHERE k = %d RETURNING v"
LOCK = "SELECT pg_advisory_lock(7)"
SECOND = 1_000_000


class OnStore(unittest.TestCase):
    options = {"schema": SCHEMA}

    @classmethod
    def setUpClass(cls):
        cls.store = cls.enterClassContext(subprocess.Popen(
            [PROGRAM, json.dumps({"postgres": cls.options})], text=True, stdin=subprocess.PIPE,
            stdout=subprocess.PIPE, stderr=subprocess.DEVNULL))
        cls.port = int(cls.store.stdout.readline())

    def obey(self, line):
        print(line, file=self.store.stdin, flush=True)
        return json.loads(self.store.stdout.readline())

    def connect(self, *statements, **options):
        connection = psycopg.connect(host="127.0.0.1", port=self.port, user="any", dbname="any",
                                     sslmode="disable", autocommit=True, **options)
        self.addCleanup(connection.close)
        for sql in statements:
            connection.execute(sql)
        return connection

    def outcome(self, connection, sql=None):
        """Sends the SQL. Returns the first value, an error's code, or "waits"."""
        raw = connection.pgconn
        if sql:
            raw.send_query(sql.encode())
        self.obey("view")  # The store has then served all that was sent.
        raw.consume_input()
        if raw.is_busy():
            return "waits"
        result = raw.get_result()
        while raw.get_result():
            pass
        return (result.error_field(ord("C")) or result.get_value(0, 0)).decode()


class Sessions(OnStore):
    def setUp(self):
        self.obey("restart")
        self.connect("UPDATE t SET v = 0").close()

    def test_the_clock_is_ours(self):
        db = self.connect("BEGIN")
        self.obey(f"advance {2 * SECOND}")
        self.assertEqual(self.outcome(db, "SELECT (clock_timestamp() - now())::interval(0)"),
                         "00:00:02")

    def test_the_longest_waiter_goes_on_first(self):
        holder, late, early = self.connect(LOCK), self.connect(), self.connect()
        self.assertEqual([self.outcome(one, LOCK) for one in (early, late)], ["waits"] * 2)
        self.assertEqual((self.obey("view")["locks"], self.obey("holder")), (["n1"], 1))
        holder.close()
        self.assertEqual([self.outcome(one) for one in (early, late)], ["", "waits"])
        late.close()
        early.close()
        self.assertEqual((self.obey("view")["locks"], self.obey("holder")), (None, 0))

    def test_timeouts_run_out_on_our_clock(self):
        holder = self.connect("BEGIN", RAISE % 1)
        for name, code in ("lock_timeout", "55P03"), ("statement_timeout", "57014"):
            db = self.connect(options=f"-c {name}=1500")
            self.assertEqual(self.outcome(db, RAISE % 1), "waits")
            self.obey("advance 1490000")
            self.assertEqual(self.outcome(db), "waits")
            self.obey("advance 20000")
            self.assertEqual(self.outcome(db), code)
        holder.execute("SET idle_in_transaction_session_timeout = '3s'")
        db = self.connect()
        self.assertEqual(self.outcome(db, RAISE % 1), "waits")
        self.obey(f"advance {4 * SECOND}")
        self.assertEqual(self.outcome(db), "1")
        self.assertRaises(psycopg.Error, holder.execute, "COMMIT")

    def test_a_deadlock_ends_the_earlier_waiter(self):
        one, other = self.connect("BEGIN", RAISE % 1), self.connect("BEGIN", RAISE % 2)
        self.assertEqual(self.outcome(other, RAISE % 1), "waits")
        self.obey("advance 1000")
        self.assertEqual(self.outcome(one, RAISE % 2), "waits")
        self.obey(f"advance {2 * SECOND}")
        self.assertEqual((self.outcome(other), self.outcome(one)), ("40P01", "1"))

    def test_a_cancel_ends_a_wait(self):
        _, db = self.connect(LOCK), self.connect()
        self.assertEqual(self.outcome(db, LOCK), "waits")
        db.cancel()
        self.assertEqual(self.outcome(db), "57014")

    def test_a_rejected_statement_has_no_effect_and_fails_its_transaction(self):
        db = self.connect(LOCK)
        self.obey("reject on")
        self.addCleanup(self.obey, "reject off")
        for arguments in None, [1]:
            sql = (RAISE % 1).replace("k = 1", "k = %s" if arguments else "k = 1")
            self.assertRaises(errors.QueryCanceled, db.execute, sql, arguments)
        db.execute("BEGIN")
        self.assertRaises(errors.QueryCanceled, db.execute, RAISE % 1)
        self.assertRaises(errors.InFailedSqlTransaction, db.execute, RAISE % 1)
        db.execute("ROLLBACK")
        self.obey("reject off")
        self.assertEqual((self.outcome(db, RAISE % 1), self.obey("holder")), ("1", 1))

    def test_a_restart_keeps_only_what_was_committed(self):
        self.connect(RAISE % 2, LOCK, "BEGIN", RAISE % 1)
        self.assertEqual(self.outcome(self.connect(), RAISE % 1), "waits")
        self.obey("restart")
        self.assertEqual(self.obey("view"), {"locks": None, "in_t": [["1", "0"], ["2", "1"]]})

    def test_a_new_connection_has_nothing_of_an_old_one(self):
        for sql in "SET app.tenant = 'a'", "SET lock_timeout = 5; PREPARE p AS SELECT 1":
            self.connect(sql, "BEGIN", RAISE % 1).close()
            self.assertEqual(self.connect().execute(
                "SELECT current_setting('app.tenant', true), current_setting('lock_timeout'), "
                "(SELECT count(*) FROM pg_prepared_statements), sum(v) FROM t").fetchone(),
                (None, "0", 0, 0))

    def test_the_ids_of_processes_are_made_up(self):
        first = self.connect()
        pid = first.info.backend_pid
        first.close()
        db = self.connect(LOCK)
        self.assertEqual(db.execute("SELECT pg_backend_pid(), pid FROM pg_locks WHERE locktype = "
                                    "'advisory'").fetchall(), [(pid + 1, pid + 1)])
        self.assertLess(pid, 2000)

    def test_a_listener_gets_a_notification(self):
        listener, db = self.connect("LISTEN jobs"), self.connect("NOTIFY jobs, 'go'")
        select.select([listener], [], [], 20)
        listener.pgconn.consume_input()
        self.assertEqual(listener.pgconn.notifies(), (b"jobs", db.info.backend_pid, b"go"))

    def test_pipelines_copies_and_long_values(self):
        db, long = self.connect("BEGIN"), "x" * 3_000_000
        with db.pipeline():
            cursors = [db.execute(RAISE % 1, binary=True) for _ in range(3)]
        self.assertEqual([one.fetchone() for one in cursors], [(1,), (2,), (3,)])
        with db.cursor().copy("COPY t FROM STDIN") as copy:
            copy.write_row((3, 7))
        self.assertEqual(db.execute("SELECT sum(v), %s FROM t", [long]).fetchone(), (10, long))

    def test_a_locked_table_stops_only_its_readers(self):
        holder, db = self.connect("BEGIN", "LOCK t", RAISE % 1), self.connect()
        self.assertEqual(self.outcome(db, "SELECT sum(v) FROM t"), "waits")
        holder.execute("COMMIT")
        self.assertEqual((self.outcome(db), self.obey("view")["in_t"][0]), ("1", ["1", "1"]))

    def test_the_client_has_no_rights_of_a_superuser(self):
        db = self.connect()
        for sql in ("SELECT pg_read_file('PG_VERSION')", "SET ROLE scrutineer", "SET ROLE restorer",
                    "ALTER SYSTEM SET fsync = on", "COPY t TO PROGRAM 'true'"):
            self.assertEqual(self.outcome(db, sql), "42501", sql)
        for options in {"options": "-c role=scrutineer"}, {"options": "-c nonsense=1"}:
            self.assertRaises(psycopg.OperationalError, self.connect, **options)

    def test_other_protocols_are_refused(self):
        for data in b"GET / HTTP/1.1\r\n\r\n", b"*1\r\n$4\r\nPING\r\n", b"PING\r\n", bytes(8):
            with socket.create_connection(("127.0.0.1", self.port), timeout=20) as client:
                client.sendall(data)
                self.assertEqual(client.recv(100), b"", data)


class View(OnStore):
    options = {"schema": "CREATE TABLE lease (holder text, ends timestamptz); INSERT INTO lease "
                         "VALUES ('', 'epoch')",
               "view": "SELECT CASE WHEN ends > now() THEN holder END AS holder, ends FROM lease"}

    def test_the_holder_follows_the_clock(self):
        self.assertEqual(self.obey("holder"), 0)
        self.connect("UPDATE lease SET holder = 'pod-a', ends = now() + '3 s'")
        self.obey("advance 1500000")
        self.assertEqual((self.obey("view"), self.obey("holder")),
                         ({"holder": "pod-a", "ends": 2}, 1))
        self.obey(f"advance {2 * SECOND}")
        self.assertEqual(self.obey("holder"), 0)


if __name__ == "__main__":
    unittest.main()
