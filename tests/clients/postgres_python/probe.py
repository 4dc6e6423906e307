"""Uses the real psycopg, as postgres/probe does for Go. Run alone, it plays on a plain server.

    probe.py FOLDER_OF_THE_SOCKET <SCRIPTS
"""
import asyncio
import datetime
import json
import sys

import psycopg
import psycopg_pool


def argument_of(given):
    if isinstance(given, dict):
        return datetime.datetime.now(datetime.UTC) + datetime.timedelta(hours=given["hours"])
    return given[0].encode() if isinstance(given, list) else given


def text_of(value):
    if isinstance(value, datetime.datetime) and value.year > 2010:
        return f"now+{round((value - datetime.datetime.now(datetime.UTC)).total_seconds() / 3600)}h"
    return value.isoformat() if isinstance(value, datetime.date) else repr(value)


def statement_of(step):
    sql = step["sql"]
    for k in range(1, 5):
        sql = sql.replace(f"${k}", f"%(p{k})s")
    return sql, {f"p{k}": argument_of(one) for k, one in enumerate(step.get("args", ()), 1)} or None


class Session:
    """A transaction begins by itself after the verb `begin`, as by default in psycopg."""

    def __init__(self, dsn):
        self.dsn, self.pool, self.connection, self.task = dsn, None, None, None

    async def take(self, step):
        if not self.pool:
            self.pool = psycopg_pool.AsyncConnectionPool(
                self.dsn, min_size=1, num_workers=1, open=False, kwargs={"autocommit": True})
            await self.pool.open()
            self.connection = await self.pool.getconn()
        try:
            return await self.follow(step, self.connection)
        except psycopg.Error as error:
            return f"{type(error).__name__} {error.sqlstate} {error.diag.message_primary}"

    async def follow(self, step, connection):
        if step["verb"] == "close":
            await connection.close()
            await self.pool.close()
            self.pool = None
        elif step["verb"] == "begin":
            level = step["sql"].upper().replace(" ", "_") or "READ_COMMITTED"
            await connection.set_autocommit(False)
            await connection.set_isolation_level(psycopg.IsolationLevel[level])
        elif step["verb"] in ("commit", "rollback"):
            await getattr(connection, step["verb"])()
            await connection.set_autocommit(True)
        else:
            cursor = await connection.execute(*statement_of(step),
                                              prepare=step["verb"] == "prepared")
            rows = await cursor.fetchall() if cursor.description else []
            return f"{cursor.statusmessage} {[[text_of(one) for one in row] for row in rows]}"
        return "ok"


async def play(step_at, dsn, settle):
    """Yields the results of each step. `settle` is as in Go's probe.Play."""
    sessions, count = [Session(dsn) for _ in range(3)], 0

    def unfinished():
        return sum(bool(one.task and not one.task.done()) for one in sessions)

    while step := step_at(count):
        count += 1
        session, text = sessions[step["session"]], ""
        if session.task or step.get("may_block") and unfinished():
            yield "skipped"
            continue
        session.task = asyncio.create_task(session.take(step))
        await settle(unfinished, lambda: sum(bool(one.pool) for one in sessions))
        for number, one in enumerate(sessions):
            if one.task and one.task.done():
                text, one.task = f"{text}{number}: {one.task.result()}. ", None
        yield text


async def play_for_real(scripts, folder):
    dsn = f"host={folder} user=app dbname=postgres application_name="
    observer = psycopg.connect(dsn + "observer", autocommit=True)

    async def settle(unfinished, opened):
        while (unfinished(), opened()) != observer.execute(
                "SELECT count(*) FILTER (WHERE pg_blocking_pids(pid) <> '{}'), count(*) "
                "FROM pg_stat_activity WHERE application_name = 'script'").fetchone():
            await asyncio.sleep(0.001)

    return {name: [one async for one in play([*steps, None].__getitem__, dsn + "script", settle)]
            for name, steps in scripts.items()}


if __name__ == "__main__":
    json.dump(asyncio.run(play_for_real(json.load(sys.stdin), sys.argv[1])), sys.stdout)
