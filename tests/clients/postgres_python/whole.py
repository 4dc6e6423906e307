"""One election on the driver that its argument names. Unless it is `fixed`, a leader takes an error
for a renewal."""
import asyncio
import contextlib
import inspect
import sys
import threading
import time

import sim.postgres

SCHEMA = """CREATE TABLE lease (holder text, ends timestamptz);
            INSERT INTO lease VALUES ('', 'epoch')"""
TAKE = """UPDATE lease SET holder = '{0}', ends = now() + '6 s'
          WHERE holder = '{0}' OR ends < now() RETURNING holder"""
LIBRARY, _, DRIVER = sys.argv[1].partition("+")
URL = f"postgresql{'+' * bool(DRIVER)}{DRIVER}://billing:secret@db.internal:6432/billing"

# Each `opened` returns a function that runs a statement, and returns its first row.
if LIBRARY == "psycopg":
    import psycopg

    def opened():
        def ask(sql):
            with psycopg.connect(URL, sslmode="require") as db, db.pipeline():
                return db.execute(sql, binary=True).fetchone()
        return ask
elif LIBRARY == "psycopg2":
    import psycopg2
    import psycopg2.extras

    def opened():
        def ask(sql):
            with contextlib.closing(psycopg2.connect(URL, connect_timeout=2)) as db:
                db.autocommit = True
                rival = threading.Thread(target=quietly, args=(db.cursor().execute, "SELECT 1"))
                rival.start()
                cursor = db.cursor(cursor_factory=psycopg2.extras.DictCursor)
                cursor.execute(sql)
                rival.join()
                return cursor.fetchone()
        return ask
elif LIBRARY == "asyncpg":
    import asyncpg

    def opened():
        pools = []

        async def ask(sql):
            if not pools:
                pools.append(await asyncpg.create_pool(URL, min_size=1, command_timeout=2))
            return await pools[0].fetchrow(sql)
        return ask
elif LIBRARY == "sqlalchemy" and DRIVER == "asyncpg":
    import sqlalchemy.ext.asyncio

    def opened():
        engine = sqlalchemy.ext.asyncio.create_async_engine(URL)

        async def ask(sql):
            async with engine.begin() as db:
                return (await db.execute(sqlalchemy.text(sql))).first()
        return ask
elif LIBRARY == "sqlalchemy":
    import sqlalchemy

    def opened():
        engine = sqlalchemy.create_engine(URL, pool_pre_ping=True)

        def ask(sql):
            with engine.begin() as db:
                return db.execute(sqlalchemy.text(sql)).first()
        return ask
else:
    import django.conf
    import django.db

    django.conf.settings.configure(USE_TZ=True, DATABASES={"default": {
        "ENGINE": "django.db.backends.postgresql", "NAME": "billing", "HOST": "db.internal",
        "CONN_MAX_AGE": 60}})
    django.setup()

    def opened():
        def ask(sql):
            django.db.close_old_connections()
            with django.db.connection.cursor() as cursor:
                cursor.execute(sql)
                return cursor.fetchone()
        return ask


def quietly(function, *arguments):
    with contextlib.suppress(psycopg2.Error):
        function(*arguments)


def start(host):
    ask, until = opened(), [0.0]

    @contextlib.contextmanager
    def attempt():
        begin, rows = time.monotonic(), []
        try:
            yield rows
            until[0] = begin + 5 if rows[0] else 0
        except Exception as error:
            if type(error).__module__ == "builtins" and not isinstance(error, OSError):
                raise
            if not host.settings["fixed"] and begin < until[0]:
                until[0] = time.monotonic() + 5

    def run():
        while True:
            with attempt() as rows:
                rows.append(ask(TAKE.format(host.name)))
            time.sleep(2)

    async def run_async():
        while True:
            with attempt() as rows:
                rows.append(await ask(TAKE.format(host.name)))
            await asyncio.sleep(2)

    return sim.Node(run=run_async if inspect.iscoroutinefunction(ask) else run,
                    leads=lambda: time.monotonic() < until[0])


sim.main("whole", start, store=sim.postgres.Store(SCHEMA), settings={"fixed": False})
