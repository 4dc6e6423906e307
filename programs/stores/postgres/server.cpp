#include "programs/stores/postgres/server.h"

#include <sstream>

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/mman.h>
#include <unistd.h>

#include "model/kit/condition.h"
#include "model/user_text.h"
#include "programs/stores/surroundings.h"
#include "programs/wire/child.h"

namespace scrutineer::postgres {
namespace {

namespace fs = std::filesystem;

// Only from this version on may a role without a superuser's rights switch off triggers.
constexpr int least_version = 15;
constexpr const char* folder_variable = stores::Surroundings::postgres_variable;

constexpr const char* server_commands = R"sh(
"$@" "$programs/initdb" -D data -U scrutineer -A trust -E UTF8 --locale=C --wal-segsize=1 \
  --no-sync >/dev/null &&
head -c 32768 /dev/zero | "$@" tee turns >/dev/null &&
exec "$@" "$programs/postgres" -D data -k "$PWD" -p 5432 -h '' -F -B 32MB -N 300 \
  -c timezone=UTC -c jit=off \
  -c autovacuum=off -c full_page_writes=off -c synchronous_commit=off -c wal_level=minimal \
  -c max_wal_senders=0 -c max_wal_size=32MB -c checkpoint_completion_target=0 \
  -c max_parallel_workers_per_gather=0 -c max_logical_replication_workers=0 \
  -c dynamic_shared_memory_type=mmap -c track_counts=off -c update_process_title=off \
  -c log_min_messages=fatal -c log_line_prefix= -c restart_after_crash=off
)sh";

// Sequences stand in for chance, so that a state says what comes next. `statements.cpp` turns the
// errors of what is revoked here into refusals.
constexpr const char* setup_sql = R"sql(
CREATE ROLE app LOGIN;
CREATE ROLE restorer LOGIN BYPASSRLS IN ROLE app;
GRANT SET ON PARAMETER session_replication_role TO restorer;
ALTER ROLE restorer SET session_replication_role = replica;
ALTER ROLE restorer SET search_path = pg_catalog;
ALTER DATABASE postgres OWNER TO app;
REVOKE TEMPORARY ON DATABASE postgres FROM PUBLIC, app;
REVOKE SELECT ON pg_stat_activity FROM PUBLIC;
REVOKE EXECUTE ON FUNCTION pg_sleep, pg_terminate_backend, pg_cancel_backend FROM PUBLIC;

CREATE SCHEMA scrutineer;
CREATE SEQUENCE scrutineer.ddl;
CREATE SEQUENCE scrutineer.uuids;
CREATE SEQUENCE scrutineer.randoms;
GRANT USAGE ON SCHEMA scrutineer TO PUBLIC;
GRANT ALL ON ALL SEQUENCES IN SCHEMA scrutineer TO PUBLIC;

ALTER FUNCTION pg_catalog.random() RENAME TO unused_random;
CREATE FUNCTION pg_catalog.random() RETURNS float8 LANGUAGE sql RETURN
  ('x' || left(md5(nextval('scrutineer.randoms')::text), 13))::bit(52)::int8 / 2 ^ 52;
ALTER FUNCTION pg_catalog.gen_random_uuid() RENAME TO unused_gen_random_uuid;
CREATE FUNCTION pg_catalog.gen_random_uuid() RETURNS uuid LANGUAGE sql RETURN overlay(overlay(
  md5(nextval('scrutineer.uuids')::text) PLACING '4' FROM 13) PLACING '8' FROM 17)::uuid;

-- Only newer servers have these functions. A UUID of version 7 grows, but has no time in it.
DO $$
DECLARE one record;
BEGIN
  FOR one IN SELECT * FROM (VALUES
    ('uuidv4()', 'uuid', 'pg_catalog.gen_random_uuid()'),
    ('uuidv7()', 'uuid',
     $v$('01a00000000070008' || lpad(to_hex(nextval('scrutineer.uuids')), 15, '0'))::uuid$v$),
    ('random(min int, max int)', 'int', 'floor($1 + random()::numeric * ($2::numeric - $1 + 1))'),
    ('random(min int8, max int8)', 'int8', 'floor($1 + random()::numeric * ($2::numeric - $1 + 1))'),
    ('random(min numeric, max numeric)', 'numeric',
     'round($1 + random()::numeric * ($2 - $1), greatest(scale($1), scale($2)))'),
    ('random_normal(mean float8 = 0, stddev float8 = 1)', 'float8',
     '$1 + $2 * sqrt(-2 * ln(1 - random())) * cos(2 * pi() * random())')
  ) AS all_of_them (head, type, body),
  to_regprocedure(regexp_replace(head, '\w+ (\w+)( = \d)?', '\1', 'g')) AS old
  WHERE old IS NOT NULL LOOP
    EXECUTE format('ALTER FUNCTION %s RENAME TO %I', one.old, 'unused_' || one.head);
    EXECUTE format('CREATE FUNCTION pg_catalog.%s RETURNS %s LANGUAGE sql STRICT RETURN (%s)::%s',
                   one.head, one.type, one.body, one.type);
  END LOOP;
  FOR one IN SELECT oid::regprocedure AS name FROM pg_proc WHERE pronargs > 0
      AND proname IN ('uuidv7', 'uuid_extract_timestamp', 'array_sample', 'array_shuffle') LOOP
    EXECUTE format('REVOKE EXECUTE ON FUNCTION %s FROM PUBLIC', one.name);
  END LOOP;
END $$;

-- `simulation_sql` makes up the ids of processes.
CREATE FUNCTION scrutineer.real_pid() RETURNS int LANGUAGE sql STABLE RETURN pg_backend_pid();
CREATE FUNCTION scrutineer.shown_pid(int) RETURNS int LANGUAGE sql STABLE RETURN $1;

-- A statement stalls at place 1 or 2 (`stalls.h`) while the restorer holds the lock for that place
-- and process. Each table gets a trigger for each place, and pg_locks hides these locks.
CREATE FUNCTION scrutineer.stall_key(place int) RETURNS int LANGUAGE sql IMMUTABLE
  RETURN 1935897205 + place;
CREATE FUNCTION scrutineer.must_stall(place int) RETURNS bool LANGUAGE sql RETURN
  CASE WHEN pg_try_advisory_lock_shared(scrutineer.stall_key(place), pg_backend_pid())
  THEN NOT pg_advisory_unlock_shared(scrutineer.stall_key(place), pg_backend_pid()) ELSE true END;
CREATE FUNCTION scrutineer.stall_query(place int = 1) RETURNS bool LANGUAGE plpgsql STABLE AS $$
BEGIN
  PERFORM pg_advisory_lock_shared(scrutineer.stall_key(place), scrutineer.real_pid());
  RETURN pg_advisory_unlock_shared(scrutineer.stall_key(place), scrutineer.real_pid());
END $$;
CREATE FUNCTION scrutineer.stall() RETURNS trigger LANGUAGE plpgsql AS
  'BEGIN PERFORM scrutineer.stall_query(tg_argv[0]::int); RETURN NULL; END';
SET allow_system_table_mods = on;
CREATE OR REPLACE VIEW pg_catalog.pg_locks AS SELECT locktype, database, relation, page, tuple,
  virtualxid, transactionid, classid, objid, objsubid, virtualtransaction,
  scrutineer.shown_pid(pid) AS pid, mode, granted, fastpath, waitstart FROM pg_lock_status() WHERE
  (locktype = 'advisory' AND objsubid = 2
   AND classid::int IN (scrutineer.stall_key(1), scrutineer.stall_key(2))) IS NOT TRUE;

CREATE FUNCTION scrutineer.note_ddl() RETURNS event_trigger LANGUAGE plpgsql
SECURITY DEFINER SET search_path = pg_catalog AS $$
DECLARE name text; has_rows bool;
BEGIN
  PERFORM nextval('scrutineer.ddl');
  FOR name, has_rows IN SELECT own.oid::regclass, relkind = 'r' FROM pg_class AS own
      WHERE tg_tag <> 'CREATE TRIGGER' AND own.oid >= 16384 AND relkind IN ('r', 'p') AND NOT EXISTS
      (SELECT FROM pg_trigger WHERE tgrelid = own.oid AND tgname = 'scrutineer_write') LOOP
    EXECUTE 'CREATE TRIGGER scrutineer_write BEFORE INSERT OR UPDATE OR DELETE ON ' || name ||
            ' WHEN (scrutineer.must_stall(1)) EXECUTE FUNCTION scrutineer.stall(1)';
    CONTINUE WHEN NOT has_rows;
    EXECUTE 'CREATE CONSTRAINT TRIGGER scrutineer_commit AFTER INSERT OR UPDATE OR DELETE ON ' ||
            name || ' INITIALLY DEFERRED FOR EACH ROW WHEN (scrutineer.must_stall(2))'
            ' EXECUTE FUNCTION scrutineer.stall(2)';
  END LOOP;
  FOR name IN SELECT oid::regprocedure FROM pg_proc WHERE tg_tag = 'CREATE EXTENSION'
      AND proname IN ('uuid_generate_v4', 'gen_random_uuid') AND probin IS NOT NULL LOOP
    EXECUTE 'CREATE OR REPLACE FUNCTION ' || name ||
            ' RETURNS uuid LANGUAGE sql AS ''SELECT pg_catalog.gen_random_uuid()''';
  END LOOP;
END $$;
CREATE EVENT TRIGGER note_ddl ON ddl_command_end EXECUTE FUNCTION scrutineer.note_ddl();

CREATE FUNCTION scrutineer.set_sequence(name text, value int8) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  PERFORM setval(seqrelid, CASE WHEN is_used THEN value ELSE seqstart END, is_used)
  FROM pg_sequence, LATERAL (SELECT value <> seqstart - seqincrement) AS own (is_used)
  WHERE seqrelid = to_regclass(name);
END $$;

-- pg_locks does not say how often a session has taken a lock, so this unlocks and counts.
CREATE FUNCTION scrutineer.release_locks() RETURNS TABLE (key text, shared bool, times int)
LANGUAGE plpgsql SET search_path = pg_catalog SET client_min_messages = error AS $$
DECLARE high int; low int; is_pair bool; whole int8;
BEGIN
  FOR high, low, is_pair, shared IN SELECT classid::int, objid::int, objsubid = 2,
      mode = 'ShareLock' FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid() LOOP
    whole := high::int8 << 32 | low::oid::int8;
    key := CASE WHEN is_pair THEN high || ', ' || low ELSE whole::text END;
    times := 0;
    WHILE CASE WHEN is_pair AND shared THEN pg_advisory_unlock_shared(high, low)
               WHEN is_pair THEN pg_advisory_unlock(high, low)
               WHEN shared THEN pg_advisory_unlock_shared(whole)
               ELSE pg_advisory_unlock(whole) END LOOP
      times := times + 1;
    END LOOP;
    RETURN NEXT;
  END LOOP;
END $$;

ALTER ROLE scrutineer NOLOGIN;
SELECT extract(epoch FROM now())::int8
)sql";

// A backend serves one client after another, so its real id would mislead (`Turns::shown_pids`).
constexpr const char* simulation_sql = R"sql(
CREATE OR REPLACE FUNCTION scrutineer.shown_pid(int) RETURNS int LANGUAGE sql STABLE
  SECURITY DEFINER RETURN coalesce((pg_read_file('../turns', 0, 8192)::json ->> $1::text)::int, 1);
ALTER FUNCTION pg_catalog.pg_backend_pid() RENAME TO unused_backend_pid;
CREATE FUNCTION pg_catalog.pg_backend_pid() RETURNS int LANGUAGE sql STABLE
  RETURN scrutineer.shown_pid(scrutineer.real_pid());
)sql";

// Returns the major version of the server in this folder, or 0 if there is none.
int version_in(const fs::path& folder) {
  if (access((folder / "initdb").c_str(), X_OK) != 0) return 0;
  if (access((folder / "postgres").c_str(), X_OK) != 0) return 0;
  node::Process process({{folder / "postgres", "--version"}});
  const auto lines = process.ask("", std::chrono::seconds(10)).lines;
  const std::size_t digit = lines.empty() ? std::string::npos : lines[0].find_first_of("123456789");
  return digit == std::string::npos ? 0 : std::stoi(lines[0].substr(digit, 3));
}

// Distributions keep the server's programs off the PATH, in a folder for each version.
std::vector<fs::path> usual_folders() {
  std::vector<fs::path> all;
  std::istringstream path(stores::surroundings.path);
  for (std::string one; std::getline(path, one, ':');) all.emplace_back(one);
  for (int version = 40; version >= 10; --version) {
    all.emplace_back(fmt::format("/usr/lib/postgresql/{}/bin", version));
    all.emplace_back(fmt::format("/usr/pgsql-{}/bin", version));
  }
  all.emplace_back("/usr/local/pgsql/bin");
  return all;
}

fs::path find_programs() {
  const std::string& chosen = stores::surroundings.postgres;
  std::string found = "it is not installed";
  if (!chosen.empty())
    found = fmt::format("{} is {}, which has no initdb and postgres", folder_variable, chosen);
  for (const fs::path& folder : chosen.empty() ? usual_folders() : std::vector<fs::path>{chosen}) {
    const int version = version_in(folder);
    if (version >= least_version) return fs::canonical(folder / "postgres").parent_path();
    if (version > 0) found = fmt::format("{} has version {}", folder.string(), version);
  }
  throw kit::Refusal(fmt::format(
      "this check needs the server of PostgreSQL {} or later, but {}. Install it with 'apt-get "
      "install postgresql', or set {} to the folder of its initdb",
      least_version, printable(found), folder_variable));
}

}  // namespace

Server::Server(Use use) {
  const fs::path programs = find_programs();
  if (!stores::may_server_enter(programs)) {
    throw kit::Refusal(fmt::format(
        "under root, PostgreSQL runs as the user nobody, who may not enter {}; install it "
        "elsewhere, or run Scrutineer as an ordinary user",
        printable(programs.string())));
  }
  load_libpq(programs.parent_path() / "lib");
  process_.start({"PostgreSQL", server_commands, "QUIT"}, programs, [&]() -> std::int64_t {
    Connection superuser(process_.folder(), "scrutineer");
    if (!superuser.problem().empty()) return 0;
    const Text second = superuser.run(setup_sql).back().rows.at(0).at(0);
    if (use == Use::simulation) (void)superuser.run(simulation_sql);
    return std::stoll(second.value_or(""));
  });
  const int file = open((folder() / "turns").c_str(), O_RDWR | O_CLOEXEC | O_NOFOLLOW);
  void* const memory = mmap(nullptr, sizeof(Turns), PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  close(file);
  if (memory == MAP_FAILED) throw kit::Refusal("cannot share memory with the PostgreSQL server");
  turns_ = {static_cast<Turns*>(memory), [](Turns* own) { munmap(own, sizeof(Turns)); }};
}

std::unique_ptr<Connection> Server::connect(const std::string& role) const {
  auto connection = std::make_unique<Connection>(process_.folder(), role);
  (void)connection->status();
  return connection;
}

}  // namespace scrutineer::postgres
