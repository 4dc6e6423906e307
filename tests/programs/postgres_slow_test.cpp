// The store on a real PostgreSQL, as the wire shows it. tests/clients has the drivers.
#include <map>

#include <doctest/doctest.h>
#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "model/kit/condition.h"
#include "programs/postgres/migrations.h"
#include "programs/postgres/party.h"
#include "tests/skipping.h"

namespace scrutineer::test::of_postgres {
namespace {

using nlohmann::json;

// All cases share one server.
postgres::Host& shared_host() {
  static postgres::Host host("");
  return host;
}

// Each node has the one connection c1.
class PlayedDatabase {
 public:
  enum class Mode : std::uint8_t { search, simulation };

  explicit PlayedDatabase(const std::string& schema, Mode mode = Mode::search, int memory = 0,
                          const std::string& view = "")
      : hello_(
            json{{"type", "hello"}, {"settings", {{"memory", memory}, {"case", ++count}}}}.dump()),
        party_(shared_host(), hello_,
               json{{"service", "store"},
                    {"tick", "1s"},
                    {"postgres", {{"schema", schema}, {"view", view}}}}
                   .dump()) {
    ask(mode == Mode::search ? R"({"type":"start","node":"store"})"
                             : R"({"type":"start","node":"store","seed":1})");
  }

  // Returns the rows, an error's code, "waits", "Lost", or why the statement is refused.
  std::string run(const std::string& node, const std::string& sql, const json& args = {}) {
    json body = {{"type", "Query"}, {"connection", "c1"}, {"sql", sql}};
    if (!args.is_null()) body["args"] = args;
    if (!sessions_[node].is_null()) body["session"] = sessions_[node];
    deliver(node, body);
    if (last.contains("unsupported")) return last["unsupported"];
    if (!last.contains("send")) return "waits";
    const json& reply = last["send"][0]["body"];
    sessions_[node] = reply.value("session", json());
    if (reply.contains("error")) return reply["error"]["code"];
    if (reply.contains("unsupported")) return reply["unsupported"];
    return reply.contains("rows") ? reply["rows"].dump()
                                  : reply.value("tag", reply["type"].get<std::string>());
  }

  void deliver(const std::string& node, const json& body) {
    ask(fmt::format(R"({{"type":"deliver","src":"{}","body":{}}})", node, body.dump()));
  }

  void tick(int ticks = 1) {
    for (int k = 0; k < ticks; ++k) ask(R"({"type":"tick"})");
  }

  [[nodiscard]] std::string due() const { return last.value("due", json::array()).dump(); }
  [[nodiscard]] std::vector<std::string> failing() const {
    return shared_host().failing_statements(hello_);
  }

  json last;

 private:
  void ask(const std::string& line) {
    const auto no_process = [](std::string_view, std::size_t) { return node::Process::Response(); };
    last = json::parse(party_.ask(line + "\n", no_process, [] {}).lines.at(0));
  }

  static inline int count = 0;
  std::string hello_;
  postgres::Party party_;
  std::map<std::string, json> sessions_;
};

constexpr auto simulated = PlayedDatabase::Mode::simulation;
const std::string two_rows =
    "CREATE TABLE t (k int PRIMARY KEY, v int, seen timestamptz); INSERT INTO t VALUES (1, 0), (2, "
    "0)";
const std::string update_one = "UPDATE t SET v = v + 1 WHERE k = 1 RETURNING v",
                  update_two = "UPDATE t SET v = v + 1 WHERE k = 2 RETURNING v",
                  try_lock = "SELECT pg_try_advisory_lock(7)";
const std::string yes = R"([["t"]])", no = R"([["f"]])";

bool lacks_postgres() {
  const bool lacks = run_shell("ls /usr/lib/postgresql/*/bin/initdb").exit_status != 0;
  if (lacks) report_missing("postgresql");
  return lacks;
}

bool has_part(const std::string& text, std::string_view part) {
  return text.find(part) != std::string::npos;
}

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
      {"COPY t FROM STDIN", "COPY is not played"},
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

TEST_CASE("a wrong schema is refused with its line") {
  if (lacks_postgres()) return;
  CHECK_THROWS_WITH_AS(PlayedDatabase("CREATE TABLE a (n int);\nCREATE TABLE b (n datetime)"),
                       "PostgreSQL rejects line 2 of the adapter's schema: type \"datetime\" does "
                       "not exist",
                       kit::Refusal);
}

TEST_CASE("migrations run in the order of their numbers, and only forward") {
  const TemporaryFolder folder;
  folder.write("10_c.up.sql", "c");
  folder.write("10_c.down.sql", "back");
  folder.write("9_b.sql", "-- +goose Up\nb\n-- +goose Down\nback");
  folder.write("1_a.sql", "\ufeffa");
  folder.write("notes.txt", "none");
  std::string all;
  for (const auto& one : postgres::migrations_in(folder.path(), ".")) all += one.sql + '|';
  CHECK(all == "a|-- +goose Up\nb\n|c|");
  CHECK(postgres::migrations_in(folder.path(), "*.up.sql").size() == 1);
  CHECK_THROWS_AS((void)postgres::migrations_in(folder.path(), "absent"), kit::Refusal);
}

}  // namespace
}  // namespace scrutineer::test::of_postgres
