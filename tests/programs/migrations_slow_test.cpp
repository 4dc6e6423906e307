// A project's schema and migrations, on a real PostgreSQL.
#include <doctest/doctest.h>

#include "model/kit/condition.h"
#include "programs/stores/postgres/migrations.h"
#include "tests/programs/played_database.h"

namespace scrutineer::test::of_postgres {
namespace {

TEST_CASE("a wrong schema is refused with its line") {
  if (lacks_postgres()) return;
  CHECK_THROWS_WITH_AS(PlayedDatabase("CREATE TABLE a (n int);\nCREATE TABLE b (n datetime)"),
                       "PostgreSQL rejects line 2 of the adapter's schema: type \"datetime\" does "
                       "not exist",
                       kit::Refusal);
  CHECK_THROWS_WITH_AS(
      PlayedDatabase("CREATE ROLE ro;\nCREATE TABLE a ();;\n-- again\nCREATE TABLE a ()"),
      "PostgreSQL rejects line 4 of the adapter's schema: relation \"a\" already exists",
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
  for (const auto& one : postgres::migrations_in(folder.path(), ".").scripts) all += one.sql + '|';
  CHECK(all == "a|-- +goose Up\nb\n|c|");
  CHECK(postgres::migrations_in(folder.path(), "*.up.sql").scripts.size() == 1);
  CHECK_THROWS_AS((void)postgres::migrations_in(folder.path(), "absent"), kit::Refusal);
}

using Files = std::map<std::string, std::string>;

// Each file of a case adds its letter to this table.
const std::string make_log =
    "CREATE TABLE log (id serial, v text); INSERT INTO log (v) VALUES ('a');\n";
std::string logs(const char* letter) {
  return fmt::format("INSERT INTO log (v) VALUES ('{}');\n", letter);
}

// Returns the letters and the warnings, or the refusal.
std::string migrated(const Files& files, const std::string& line_end = "\n") try {
  const TemporaryFolder folder;
  for (const auto& [name, text] : files) {
    std::filesystem::create_directories(
        std::filesystem::path(folder.path() + "/" + name).parent_path());
    std::string written;
    for (const char c : text) written += c == '\n' ? line_end : std::string(1, c);
    folder.write(name, written);
  }
  PlayedDatabase db("", PlayedDatabase::Mode::search, 0, "", folder.path());
  const std::string letters =
      db.run("n1", "SELECT string_agg(coalesce(v, '-'), '' ORDER BY id) FROM log");
  return json::parse(letters)[0][0].get<std::string>() +
         (db.warnings() == "[]" ? "" : db.warnings());
} catch (const kit::Refusal& refusal) {
  return refusal.what();
}

const std::string dump = R"sql(--
-- PostgreSQL database dump
--
\restrict abc123
SET transaction_timeout = 0;
SELECT pg_catalog.set_config('search_path', '', false);
ALTER TABLE ONLY public.log DROP CONSTRAINT log_pkey;
DROP TABLE public.log;
ALTER DATABASE shop SET "TimeZone" TO 'UTC';
CREATE EXTENSION IF NOT EXISTS pg_stat_statements WITH SCHEMA public;
CREATE FUNCTION public.f(a int, b int) RETURNS int LANGUAGE sql
    BEGIN ATOMIC SELECT CASE WHEN a > b THEN a END; END;
ALTER FUNCTION public.f(a int, b int) OWNER TO "the boss";
CREATE TABLE public.log (id int GENERATED ALWAYS AS IDENTITY, v text);
ALTER TABLE public.log OWNER TO billing;
COPY public.log (id, v) FROM stdin;
\.
-- Data for Name: log; Type: TABLE DATA
COPY public.log (id, v) FROM stdin;
1	it's;\t\\N
2	\N
3	
\.
SELECT pg_catalog.setval('public.log_id_seq', 3, true);
CREATE POLICY own ON public.log FOR SELECT TO reader, billing USING (true);
GRANT SELECT ON TABLE public.log TO reader;
\unrestrict abc123
)sql";

TEST_CASE("migrations run as their tools run them") {
  if (lacks_postgres()) return;
  const std::string b = logs("b"), c = logs("c"), d = logs("d"), back = "DROP TABLE log;\n";
  const std::string index = "CREATE INDEX CONCURRENTLY ON log (v);\n";
  const std::vector<std::pair<Files, std::string>> cases = {
      // Flyway
      {{{"V1__a.sql", make_log},
        {"V1.1__b.sql", b},
        {"V1_10__d.sql", d},
        {"more/V1.2__c.sql", c},
        {"U1.1__b.sql", back}},
       "abcd"},
      {{{"V1__a.sql", make_log},
        {"R__seed.sql", c},
        {"V2__step_down.sql", index + b},
        {"afterMigrate.sql", d}},
       "abcd"},
      {{{"V1__a.sql", back}, {"V2__a.sql", back}, {"B2__all.sql", make_log}, {"V3__b.sql", b}},
       "ab"},
      // yoyo
      {{{"0001.a.sql", make_log},
        {"0001.a.rollback.sql", back},
        {"0003.b.sql", b},
        {"0002.c.sql", "-- depends: 0001.a 0003.b\n" + c}},
       "abc"},
      // goose and dbmate
      {{{"001.sql", "-- +goose NO TRANSACTION\n-- +goose Up\n" + make_log + index +
                        "-- +goose StatementBegin\nDO $x$ BEGIN " + b +
                        "END $x$; /* ; /* ' */ */\n-- +goose StatementEnd\n-- +goose Down\n" +
                        back}},
       "ab"},
      {{{"1_a.sql",
         "-- migrate:up\n" + make_log + "-- migrate:down\n" + back + "-- migrate:up\n" + b}},
       "ab"},
      // golang-migrate, db-migrate and Diesel
      {{{"1_a.up.sql", make_log},
        {"1_a.down.sql", back},
        {"2_let_leaders_step_down.sql", b},
        {"3-c-up.sql", c},
        {"3-c-down.sql", back},
        {"4_d.SQL", "LOCK log;" + d}},
       "abcd"},
      {{{"1_a/up.sql", make_log}, {"1_a/down.sql", back}, {"2_b/up.sql", b}}, "ab"},
      {{{"1.sql",
         "CREATE TABLE log (id serial, owner text); ALTER TABLE log RENAME owner TO v;" + b}},
       "b"},
      // pg_dump
      {{{"1.sql", dump}, {"2.sql", b}}, "it's;\t\\N-b"},
      // roles
      {{{"1.sql",
         "CREATE ROLE ro; CREATE SCHEMA ops AUTHORIZATION ro;\n"
         "DO $$ BEGIN CREATE ROLE rw; END $$; CREATE TABLE ops.a ();" +
             make_log}},
       "a"}};
  for (const auto& [files, letters] : cases) CHECK(migrated(files) == letters);
  for (const std::size_t k : {3U, 4U, 9U})
    CHECK(migrated(cases[k].first, "\r\n") == cases[k].second);
}

TEST_CASE("a migration that does not run is named") {
  if (lacks_postgres()) return;
  const std::vector<std::pair<Files, std::string>> cases = {
      {{{"1_a.sql", make_log}, {"2_b.go", ""}}, "2_b.go: only SQL runs here"},
      {{{"1_a.sql", make_log}, {"old/2_b.sql", ""}}, "old/2_b.sql: only the topmost files"},
      {{{"V1__a.sql", make_log}, {"afterClean.sql", ""}}, "afterClean.sql: of Flyway's callbacks"},
      {{{"1.sql", make_log + "\n\\i other.sql"}}, "1.sql has \\i other.sql, a command of psql"},
      {{{"1.sql", dump + "VACUUM;\nSELECT\nnothing"}}, "rejects line 30 of"}};
  for (const auto& [files, why] : cases) {
    const std::string got = migrated(files);
    CHECK_MESSAGE(has_part(got, why), got);
  }
}

TEST_CASE("a draft takes the folder only if another migration matters") {
  const std::string create = R"(create table if not exists public."lease" (n int))";
  const auto needed = [&](const std::string& first, const std::string& other, const char* sql) {
    const TemporaryFolder folder;
    const std::filesystem::path root = folder.path();
    for (const std::string& name : {first, other})
      std::filesystem::create_directories((root / name).parent_path());
    folder.write(first, create);
    folder.write(other, sql);
    return postgres::migrations_needed_with(root / first).lexically_relative(root);
  };
  CHECK(needed("db/1.sql", "db/2_step_down.sql", "INSERT INTO lease VALUES (1)") == "db");
  CHECK(needed("db/schema.sql", "db/later.sql", "ALTER TABLE ONLY lease ADD m int") == "db");
  CHECK(needed("db/1/up.sql", "db/2/up.sql", "DELETE FROM lease") == "db");
  CHECK(needed("db/1.up.sql", "db/1.down.sql", "DROP TABLE lease") == "db/1.up.sql");
  CHECK(needed("db/1.sql", "db/2.sql", "CREATE TABLE leases () -- not lease") == "db/1.sql");
  CHECK(needed("db/schema.sql", "db/queries.sql", "SELECT * FROM lease") == "db/schema.sql");
}

TEST_CASE("only the code of a statement says which tables it writes") {
  using Names = std::set<std::string>;
  const auto written = [](const char* sql) {
    return postgres::tables_written_by(postgres::code_of(sql));
  };
  CHECK(written("-- update a set\nSELECT 'insert into b' FROM c FOR NO KEY UPDATE NOWAIT").empty());
  CHECK(written(R"(insert into public."a"(n) values (1) on conflict do update set n = 2)") ==
        Names{"A"});
  CHECK(written("WITH x AS (DELETE FROM ONLY a) UPDATE s.b SET n = 1") == Names{"A", "S . B"});
  CHECK(written("MERGE INTO a USING b ON true WHEN MATCHED THEN UPDATE SET n = 1") == Names{"A"});
}

}  // namespace
}  // namespace scrutineer::test::of_postgres
