"""Runs code with the real sqlite3 and with its stand-in, and compares what it sees."""
import datetime
import os
import sqlite3
import tempfile
import unittest

from stores_test import Case

SCHEMA = """
create table lease (name text primary key, holder text, until real, since text);
create table data (value text);
create table grants (number integer primary key, holder text, twice as (2 * number));
insert into lease values ('a', '', 0, '');
insert into data values ('');
"""
START = """
db = sqlite3.connect(path)
auto = sqlite3.connect(path, 5, 0, None)
def see(work):
    try:
        seen.append(work())
    except Exception as error:
        seen.append((type(error).__name__, str(error), getattr(error, 'sqlite_errorname', '')))
"""
CASES = """
db.row_factory = sqlite3.Row
row = db.execute("select 1 as One, 'x' as two").fetchone()
seen.extend([row['one'], row[-1], row[:1], row.keys(), len(row), dict(row), tuple(row), 1 in row])
seen.extend([row == db.execute("select 1 as One, 'x' as two").fetchone(), row == (1, 'x')])
see(lambda: row['none']), see(lambda: row[2]), see(lambda: isinstance(row, sqlite3.Row))

cursor = db.cursor()
db.row_factory = lambda cursor, row: {one[0]: value for one, value in zip(cursor.description, row)}
seen.extend([cursor.execute('select 1 as a').fetchall(), list(db.execute('select 1 as a'))])
cursor.row_factory, db.text_factory = lambda _, row: row[0], bytes
seen.extend([cursor.execute("select 'a'").fetchone(), cursor.description, cursor.connection is db])

cursor = db.cursor()
seen.extend([cursor.rowcount, cursor.description, cursor.lastrowid, cursor.fetchone()])
cursor.execute('values (1), (2), (3), (4), (5), (6), (7)')
seen.extend([next(cursor), cursor.fetchmany(), cursor.fetchmany(2), iter(cursor) is cursor])
cursor.arraysize = 2
seen.extend([cursor.fetchmany(), cursor.fetchall(), cursor.fetchone(), cursor.rowcount])
cursor.setinputsizes([1]), cursor.setoutputsize(1), cursor.close(), see(cursor.fetchall)
db.close(), see(db.cursor), see(db.commit), see(lambda: db.execute('select 1')), see(db.close)

seen.append(db.in_transaction), db.execute('select 1'), seen.append(db.in_transaction)
db.execute('update data set value = 1 where 0'), seen.append(db.in_transaction), db.rollback()
with db as same:
    seen.extend([db.execute('/**/ update data set value = 1').rowcount, db.in_transaction])
seen.extend([same is db, db.in_transaction, db.isolation_level, auto.isolation_level])
db.execute('update data set value = 2'), db.execute('COMMIT;'), see(lambda: db.execute('end'))
db.execute('update data set value = 3')
db.isolation_level = None
seen.extend([db.in_transaction, auto.execute('select * from data').fetchall()])

db.execute('with one as (select 1) update data set value = 4')
seen.extend([db.in_transaction, auto.execute('select * from data').fetchall()])
cursor = auto.execute('update data set value = 5 returning value')
seen.extend([cursor.rowcount, cursor.fetchone(), cursor.rowcount])

for holder in 'ab':
    seen.append(auto.execute('insert into grants (holder) values (?)', [holder]).lastrowid)
seen.append(auto.executemany('insert into data values (?)', iter(['a', 'b'])).rowcount)
seen.append(db.executemany('insert into data values (?)', [['c']]).rowcount)
db.executescript('''create table if not exists data (value text); -- a; comment
    insert into data values ('d;e'); update grants set holder = 'c' where twice = 4''')
seen.extend([db.in_transaction, *db.execute('select * from data, grants')])

see(lambda: auto.execute("insert into lease (name) values ('a')"))
seen.extend([db.IntegrityError is sqlite3.IntegrityError, isinstance(db, sqlite3.Connection)])
class Own(sqlite3.Connection):
    def one(self):
        return self.execute('select 1').fetchone()
seen.append(sqlite3.connect(path, factory=Own).one()), see(lambda: hasattr(db, 'nothing'))

values = [True, 1.5, float('inf'), float('nan'), bytearray(b'a'), None, datetime.date(2001, 2, 3),
          datetime.datetime(2001, 2, 3, 4, 5)]
seen.extend(db.execute('select ?', [one]).fetchone() for one in values)

for pragma in 'journal_mode = WAL', 'busy_timeout=500', 'synchronous=NORMAL', 'foreign_keys=ON':
    seen.append(db.execute('pragma ' + pragma).fetchall())
seen.append(len(db.execute('pragma table_info(lease)').fetchall()))

for name in 'date', 'time', 'datetime', 'julianday', 'unixepoch':
    seen.extend(db.execute(f'''select {name}('2001-02-03 04:05:06.789', '+1 seconds'),
        {name}(5, 'unixepoch'), {name}('soon'), {name}(null)'''))
""".strip().split("\n\n")


class RealSqlite(Case):
    fake = "sql"

    def real(self, code):
        with tempfile.TemporaryDirectory() as folder:
            names = {"path": os.path.join(folder, "real.db"), "seen": [], "sqlite3": sqlite3,
                     "datetime": datetime}
            sqlite3.connect(names["path"]).executescript(SCHEMA).connection.close()
            exec(code, names)
        return [repr(one) for one in names["seen"]]

    def test_the_stand_in_does_what_sqlite3_does(self):
        for code in CASES:
            with self.subTest(code=code):
                self.store.start("store")
                self.assertEqual(self.seen("path = 'any.db'" + START + code),
                                 self.real(START + code))


if __name__ == "__main__":
    unittest.main()
