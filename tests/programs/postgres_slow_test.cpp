// The store on a real PostgreSQL, as the wire shows it. tests/clients has the drivers.
#include <doctest/doctest.h>

#include "model/kit/condition.h"
#include "tests/programs/played_database.h"

namespace scrutineer::test::of_postgres {
namespace {

constexpr auto simulated = PlayedDatabase::Mode::simulation;
const std::string two_rows =
    "CREATE TABLE t (k int PRIMARY KEY, v int, seen timestamptz); INSERT INTO t VALUES (1, 0), (2, "
    "0)";
const std::string update_one = "UPDATE t SET v = v + 1 WHERE k = 1 RETURNING v",
                  update_two = "UPDATE t SET v = v + 1 WHERE k = 2 RETURNING v",
                  try_lock = "SELECT pg_try_advisory_lock(7)";
const std::string yes = R"([["t"]])", no = R"([["f"]])";

TEST_CASE("now() stands still in a transaction, and stored timestamps age") {
  if (lacks_postgres()) return;
  PlayedDatabase db(two_rows, PlayedDatabase::Mode::search, 4);
  db.run("n1", "BEGIN");
  db.tick(2);
  db.run("n1", "UPDATE t SET seen = CASE k WHEN 1 THEN now() ELSE clock_timestamp() END");
  db.run("n1", "COMMIT");
  db.tick();
  CHECK(db.run("n2", "SELECT seen FROM t ORDER BY k") ==
        R"([[{"form":"aware","now":-3}],[{"form":"aware","now":-1}]])");
  CHECK(db.run("n2", "SELECT k FROM t WHERE seen = $1", {{{"now", -1}, {"form", "aware"}}}) ==
        R"([["2"]])");
}

const std::string one_row = "CREATE TABLE t (v int, seen timestamptz); INSERT INTO t VALUES (0)";
const json this_tick = {{{"now", 0}, {"form", "aware"}}};

TEST_CASE("a timestamp is a version of its row, also within one tick") {
  if (lacks_postgres()) return;
  const std::string read = "SELECT seen FROM t", swap = "UPDATE t SET seen = now() WHERE seen = $1";
  for (const auto mode : {PlayedDatabase::Mode::search, simulated}) {
    for (const std::string begin : {"SELECT", "BEGIN"}) {
      PlayedDatabase db(one_row, mode, 4);
      db.run("n1", "UPDATE t SET seen = now()");
      for (const char* node : {"n1", "n2"}) db.run(node, begin);
      for (const char* node : {"n1", "n2"})
        CHECK(db.run(node, read) == json::array({this_tick}).dump());
      CHECK(db.run("n1", swap, this_tick) == "UPDATE 1");
      db.run("n1", "COMMIT");
      db.tick();
      const json last_tick = {{{"now", -1}, {"form", "aware"}}};
      CHECK(db.run("n2", swap, last_tick) == "UPDATE 0");
      db.run("n2", read);
      CHECK(db.run("n2", swap, last_tick) == "UPDATE 1");
    }
  }
}

TEST_CASE("the timestamps of one tick keep their order, and states still repeat") {
  if (lacks_postgres()) return;
  PlayedDatabase db(two_rows, PlayedDatabase::Mode::search, 2);
  const auto touch = [&](const char* key) {
    db.run("n1", "UPDATE t SET seen = now() WHERE k = $1 RETURNING seen", {key});
  };
  std::set<std::string> states;
  for (int k = 0; k < 8; ++k) {
    touch(k % 2 == 0 ? "1" : "2");
    if (k > 1) states.insert(db.last["state"].dump());
  }
  CHECK(states.size() == 2);
  touch("1");
  db.tick(5);
  CHECK(db.run("n2", "SELECT k FROM t ORDER BY seen, k") == R"([["2"],["1"]])");
}

TEST_CASE("an argument finds its row if a node has read several timestamps of one tick") {
  if (lacks_postgres()) return;
  PlayedDatabase db(two_rows, PlayedDatabase::Mode::search, 4);
  for (const char* key : {"1", "2"}) db.run("n1", "UPDATE t SET seen = now() WHERE k = $1", {key});
  db.run("n2", "SELECT seen, now() FROM t");
  for (const std::string key : {"1", "2"})
    CHECK(db.run("n2", "SELECT FROM t WHERE seen = $1 AND k = " + key, this_tick) == "[[]]");
}

TEST_CASE("a statement may stall before its first write, and before its commit") {
  if (lacks_postgres()) return;
  const std::string claim =
      "UPDATE t SET v = 1 WHERE NOT EXISTS (SELECT FROM t WHERE v = 1) AND k = ";
  for (const int stalls : {0, 1, 2}) {
    PlayedDatabase db(two_rows);
    for (int k = 0; k < stalls; ++k) {
      CHECK(db.stall("n1", claim + "1") == "waits");
      CHECK(db.due() == R"(["n1 c1"])");
    }
    if (stalls == 0) db.run("n1", claim + "1");
    CHECK(db.run("n3", "SELECT FROM pg_locks WHERE locktype = 'advisory'") == "SELECT 0");
    CHECK(db.run("n3", "SELECT k FROM t FOR UPDATE SKIP LOCKED") ==
          (stalls == 2 ? R"([["2"]])" : R"([["1"],["2"]])"));
    CHECK(db.run("n2", claim + "2") == (stalls == 0 ? "UPDATE 0" : "UPDATE 1"));
    CHECK(db.run("n1", claim + "1") == (stalls == 0 ? "UPDATE 0" : "UPDATE 1"));
    CHECK(db.due() == "[]");
  }
}

TEST_CASE("a statement stalls only where that could matter") {
  if (lacks_postgres()) return;
  const std::string function =
      one_row + "; CREATE FUNCTION take() RETURNS void LANGUAGE sql AS 'UPDATE t SET v = 1'";
  const std::string reading = "UPDATE t SET v = 1 WHERE EXISTS (SELECT FROM t)";
  const std::vector<std::tuple<std::string, std::string, std::string, bool>> cases = {
      {one_row, "SELECT", "UPDATE t SET v = 1", false},
      {one_row, "SELECT", "DELETE FROM t", false},
      {one_row, "SELECT", "SELECT v FROM t", false},
      {one_row, "SELECT", "CREATE TABLE other AS SELECT 1", false},
      {one_row, "SELECT", "INSERT INTO t VALUES (1)", true},
      {one_row, "SELECT", reading, true},
      {one_row, "SELECT", reading + " AND false", false},
      {one_row, "BEGIN", reading, true},
      {one_row, "BEGIN", "UPDATE t SET v = 1", false},
      {one_row, "BEGIN ISOLATION LEVEL SERIALIZABLE", reading, false},
      {one_row, "BEGIN", try_lock, false},
      {one_row, "BEGIN", "SELECT v FROM t FOR UPDATE", false},
      {one_row, "BEGIN", "-- name: Try\nSELECT v, v FROM t FOR UPDATE SKIP LOCKED;", true},
      {one_row, "BEGIN ISOLATION LEVEL REPEATABLE READ", try_lock, true},
      {one_row, "SELECT", try_lock + " FROM t", true},
      {two_rows, "SELECT", update_one, true},
      {function, "SELECT", "SELECT take()", true}};
  for (const auto& [schema, first, sql, stalls] : cases) {
    PlayedDatabase db(schema), whole(schema);
    for (PlayedDatabase* one : {&db, &whole}) one->run("n1", first);
    const std::string reply = whole.run("n1", sql), about = first + "; " + sql;
    CHECK_MESSAGE(db.stall("n1", sql) == (stalls ? "waits" : reply), about);
    if (stalls) CHECK_MESSAGE(db.run("n1", sql) == reply, about);
    CHECK_MESSAGE(db.last["state"] == whole.last["state"], about);
  }
}

TEST_CASE("a key makes the rival of a stalled statement wait, and a crash undoes the statement") {
  if (lacks_postgres()) return;
  const std::string insert = "INSERT INTO t VALUES (3)";
  for (const bool crashes : {false, true}) {
    PlayedDatabase db(two_rows);
    CHECK(db.stall("n1", insert) == "waits");
    CHECK(db.run("n2", insert) == "waits");
    if (crashes) db.deliver("n1", {{"type", "Close"}, {"crashed", true}, {"linger", 0}});
    if (!crashes) CHECK(db.run("n1", insert) == "INSERT 0 1");
    CHECK(db.run("n2", insert) == (crashes ? "INSERT 0 1" : "23505"));
  }
}

TEST_CASE("rows keep the order that a function, a view or a cursor gives them") {
  if (lacks_postgres()) return;
  PlayedDatabase db(two_rows +
                    "; CREATE VIEW down AS SELECT k FROM t ORDER BY k DESC;"
                    "CREATE FUNCTION listed() RETURNS SETOF int LANGUAGE sql AS 'TABLE down'");
  db.run("n1", "PREPARE ranked AS SELECT k FROM t ORDER BY k DESC");
  db.run("n1", "BEGIN; DECLARE c CURSOR FOR SELECT k FROM t ORDER BY k DESC");
  for (const std::string sql : {"TABLE down", "SELECT listed()", "EXECUTE ranked", "FETCH ALL c"})
    CHECK_MESSAGE(db.run("n1", sql) == R"([["2"],["1"]])", sql);
  CHECK(db.run("n2", "VALUES (2), (1)") == R"([["1"],["2"]])");
}

TEST_CASE("a statement that depends on a forgotten age asks for enough memory") {
  if (lacks_postgres()) return;
  const std::string is_stale = "SELECT seen < now() - interval '5 s' FROM t WHERE k = 1";
  PlayedDatabase forgetful(two_rows), mindful(two_rows, PlayedDatabase::Mode::search, 4);
  for (PlayedDatabase* db : {&forgetful, &mindful}) {
    db->run("n1", "UPDATE t SET seen = now()");
    db->tick(4);
  }
  CHECK(has_part(forgetful.run("n2", is_stale), "try --set memory=4"));
  CHECK(mindful.run("n2", is_stale) == no);
  mindful.tick();
  CHECK(mindful.run("n2", is_stale) == yes);
}

TEST_CASE("the statement that has waited longest gets a lock first") {
  if (lacks_postgres()) return;
  const std::string lock = "SELECT pg_advisory_lock(7)";
  PlayedDatabase db("");
  db.run("n1", lock);
  CHECK(db.run("n3", lock) == "waits");
  CHECK(db.run("n2", lock) == "waits");
  db.tick(3);
  CHECK(db.due() == "[]");
  db.run("n1", "SELECT pg_advisory_unlock(7)");
  CHECK(db.due() == R"(["n3 c1"])");
}

TEST_CASE("a statement with bytes among its arguments waits for a locked table") {
  if (lacks_postgres()) return;
  const std::string read = "SELECT length($1::bytea) FROM t LIMIT 1";
  const json bytes = json::array({{{"bytes", "a\\\\b"}}});
  PlayedDatabase db(two_rows);
  db.run("n1", "BEGIN; LOCK TABLE t");
  db.run("n2", "SET lock_timeout = '1s'");
  CHECK(db.run("n2", read, bytes) == "waits");
  CHECK(db.run("n3", read, bytes) == "waits");
  db.tick();
  CHECK(db.run("n2", read, bytes) == "55P03");
  db.run("n1", "COMMIT");
  CHECK(db.run("n3", read, bytes) == R"([["4"]])");
}

TEST_CASE("a session with a prepared statement goes on beside a locked table") {
  if (lacks_postgres()) return;
  PlayedDatabase db(two_rows);
  db.run("n2", "PREPARE counted AS SELECT count(*) FROM t");
  db.run("n1", "BEGIN; LOCK TABLE t");
  CHECK(db.run("n2", "SELECT 1") == R"([["1"]])");
  CHECK(db.run("n2", "EXECUTE counted") == "waits");
  db.run("n1", "COMMIT");
  CHECK(db.run("n2", "EXECUTE counted") == R"([["2"]])");
}

TEST_CASE("the server's timeouts follow the ticks") {
  if (lacks_postgres()) return;
  for (const auto& [setting, code] :
       {std::pair("lock_timeout", "55P03"), std::pair("statement_timeout", "57014")}) {
    PlayedDatabase db(two_rows);
    db.run("n1", "BEGIN; " + update_one);
    db.run("n2", fmt::format("SET {} = '2s'", setting));
    CHECK(db.run("n2", update_one) == "waits");
    db.tick();
    CHECK(db.due() == "[]");
    db.tick();
    CHECK(db.run("n2", update_one) == code);
  }
  PlayedDatabase db(two_rows);
  db.run("n1", "SET idle_in_transaction_session_timeout = 2000");
  db.run("n1", "BEGIN; " + update_one);
  db.tick(2);
  CHECK(db.run("n2", update_one) == R"([["1"]])");
  CHECK(db.run("n1", "COMMIT") == "25P03");
}

TEST_CASE("a deadlock ends the earlier waiter after a second") {
  if (lacks_postgres()) return;
  PlayedDatabase db(two_rows);
  db.run("n1", "BEGIN; " + update_one);
  db.run("n2", "BEGIN; " + update_two);
  CHECK(db.run("n2", update_one) == "waits");
  CHECK(db.run("n1", update_two) == "waits");
  db.tick();
  CHECK(db.run("n2", update_one) == "40P01");
  CHECK(db.run("n1", update_two) == R"([["1"]])");
}

TEST_CASE("a crash or a break frees a lock after `linger` ticks") {
  if (lacks_postgres()) return;
  for (const json& ending : {json{{"type", "Close"}, {"crashed", true}, {"linger", 2}},
                             json{{"type", "Break"}, {"connection", "c1"}, {"linger", 2}}}) {
    PlayedDatabase db("");
    db.run("n1", try_lock);
    CHECK(db.last["inputs"] == json({"n1 c1"}));
    db.deliver("n1", ending);
    db.tick();
    CHECK(db.run("n2", try_lock) == no);
    db.tick();
    CHECK(db.run("n2", try_lock) == yes);
    CHECK(db.run("n1", "SELECT 1") == "Lost");
  }
}

TEST_CASE("a lock that is taken again and again has few states, and its unlock is a bound") {
  if (lacks_postgres()) return;
  PlayedDatabase db("");
  for (int k = 0; k < 4; ++k) db.run("n1", try_lock);
  const json state = db.last["state"];
  db.run("n1", try_lock);
  CHECK(db.last["state"] == state);
  CHECK(!db.last.contains("bound"));
  db.run("n1", "SELECT pg_advisory_unlock(7)");
  CHECK(db.last.contains("bound"));
}

TEST_CASE("polling beside an open transaction repeats states, unless it is serializable") {
  if (lacks_postgres()) return;
  PlayedDatabase db(two_rows), strict(two_rows);
  db.run("n1", "BEGIN; " + update_one);
  strict.run("n1", "BEGIN ISOLATION LEVEL SERIALIZABLE; " + update_one);
  const json state = db.last["state"];
  for (int k = 0; k < 9; ++k) {
    CHECK(!strict.last.contains("bound"));
    for (PlayedDatabase* one : {&db, &strict}) one->run("n2", "SELECT v FROM t");
  }
  CHECK(db.last["state"] == state);
  CHECK(has_part(strict.last.value("bound", ""), "overlaps with at most 8 statements"));
}

TEST_CASE("what a state cannot hold is refused") {
  if (lacks_postgres()) return;
  const std::map<std::string, std::string> refusals = {
      {"LISTEN jobs", "never sends a notification"},
      {"DO 'BEGIN LISTEN jobs; END'", "never sends a notification"},
      {"SELECT pg_sleep(1)", "pg_sleep is not played"},
      {"SELECT pg_backend_pid()", "different results for the same rows"},
      {"SELECT txid_current()", "different results for the same rows"},
      {"SELECT * FROM pg_stat_activity", "pg_stat_activity is not played"},
      {"SELECT pg_terminate_backend(1)", "no session may end another one"},
      {"CREATE TEMP TABLE x (n int)", "no temporary tables"},
      {"SET idle_session_timeout = 5000", "idle_session_timeout is not played"},
      {"COPY t FROM STDIN", "only a simulation plays COPY"},
      {"DECLARE c CURSOR WITH HOLD FOR SELECT 1", "a cursor ends with its transaction"},
      {"SELECT random() < 0.5", "a search cannot try each value of random()"},
      {"SELECT extract(epoch FROM now())", "turns it into a number or a text"},
      {"SELECT date_trunc('second', now())", "rounds the time"},
      {"SELECT date_trunc('minute', now())", "rounds the time"}};
  for (const auto& [sql, why] : refusals) {
    const std::string got = PlayedDatabase(two_rows).run("n1", sql);
    CHECK_MESSAGE(has_part(got, why), got);
  }
}

TEST_CASE("a search refuses a time between two ticks") {
  if (lacks_postgres()) return;
  const std::string why = "not a whole number of ticks of 1 s";
  PlayedDatabase db(two_rows, PlayedDatabase::Mode::search, 4);
  CHECK(has_part(db.run("n1", "UPDATE t SET seen = now() + '1500 ms'"), why));
  CHECK(has_part(db.run("n1", "SELECT $1 < now()", {{{"now", 1.5}, {"form", "aware"}}}), why));
  db.run("n1", "UPDATE t SET seen = now()");
  db.tick();
  CHECK(has_part(db.run("n1", "DELETE FROM t WHERE seen < now() - interval '1500 ms'"), why));
  CHECK(db.run("n1", "SELECT now() - seen FROM t WHERE k = 1") == R"([["00:00:01.000001"]])");
}

TEST_CASE("a view that would switch fencing off, or make it empty, is refused") {
  if (lacks_postgres()) return;
  const std::map<std::string, std::string> mistakes = {
      {"SELECT 1 AS term, 1 AS term", "two columns named term"},
      {"SELECT 1 AS term, 1 AS writeTerm", "has writeterm and no write_term"},
      {"SELECT 1 AS write_term", "no term"},
      {"SELECT 1 AS term, '1'::text AS write_term", "not an integer"},
      {"SELECT 1 AS term, coalesce(max(v), 0) AS write_term FROM t", "can never fall"},
      {"SELECT 0 AS term, 1 AS write_term", "swapped"},
      {"SELECT k AS term FROM t", "at most one row"},
      {"SELECT max(k) AS term, 0 AS write_term FROM t", "is accepted"}};
  for (const auto& [view, why] : mistakes) {
    const PlayedDatabase db(two_rows, PlayedDatabase::Mode::search, 0, view);
    CHECK_MESSAGE(has_part(db.last.value("unsupported", "is accepted"), why), view);
  }
}

TEST_CASE("the user's SQL has no rights of a superuser") {
  if (lacks_postgres()) return;
  PlayedDatabase db(two_rows);
  for (const char* sql :
       {"SELECT pg_read_file('PG_VERSION')", "CREATE ROLE boss SUPERUSER", "SET ROLE scrutineer",
        "SET ROLE restorer", "ALTER SYSTEM SET fsync = on"})
    CHECK_MESSAGE(db.run("n1", sql) == "42501", sql);
}

TEST_CASE("volatile functions give new values, and the same ones in each run") {
  if (lacks_postgres()) return;
  const std::string schema = "CREATE SEQUENCE s";
  for (const char* sql : {"SELECT nextval('s')", "SELECT gen_random_uuid()", "SELECT random()"}) {
    PlayedDatabase one(schema, simulated), other(schema, simulated);
    std::set<std::string> values;
    for (int k = 0; k < 5; ++k) {
      const std::string value = one.run("n1", sql);
      CHECK(other.run("n1", sql) == value);
      values.insert(value);
    }
    CHECK(values.size() == 5);
  }
  PlayedDatabase db(schema, simulated);
  db.run("n1", "BEGIN; SELECT nextval('s'); ROLLBACK");
  db.tick(7);
  CHECK(db.run("n1", "SELECT nextval('s'), extract(epoch FROM now())::int8") ==
        R"([["2","1800000007"]])");
}

TEST_CASE("only a statement that has never succeeded is named") {
  if (lacks_postgres()) return;
  PlayedDatabase db(two_rows);
  db.run("n1", "INSERT INTO t VALUES (1)");
  db.run("n1", "SELECT 1 / $1", {"0"});
  db.run("n1", "SELECT 1 / $1", {"1"});
  db.run("n1", "SELECT now() + 30");
  CHECK(db.failing() == std::vector<std::string>{
                            "the statement fails each time: operator does not exist: timestamp "
                            "with time zone + integer; it is: SELECT now() + 30"});
}

}  // namespace
}  // namespace scrutineer::test::of_postgres
