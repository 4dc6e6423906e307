#include "programs/stores/postgres/database.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/contract.h"
#include "model/kit/condition.h"
#include "model/user_text.h"

namespace scrutineer::postgres {
namespace {

// Deleted rows stay in their files. A table that grew would be slow, and would change its plans.
constexpr int restores_between_truncations = 128;
constexpr int rebuilds_between_vacuums = 32, runs_between_vacuums = 256;

// Each statement up to the error has a result. The server counts a position in characters, from 1.
std::string place_of(const Script& script, const std::vector<Result>& results) {
  const Error& error = results.back().error;
  if (!error.contains("position")) {
    if (results.size() > script.statement_lines.size()) return script.name;
    return fmt::format("line {} of {}", script.statement_lines[results.size() - 1], script.name);
  }
  int line = script.first_line;
  for (int left = std::stoi(error.at("position")); const char c : script.sql) {
    if ((static_cast<unsigned char>(c) & 0xc0U) != 0x80U && --left == 0) break;
    line += c == '\n' ? 1 : 0;
  }
  return fmt::format("line {} of {}", line, script.name);
}

bool has_timestamp(const std::vector<Row>& rows) {
  return std::ranges::any_of(
      rows, [](const Row& row) { return std::ranges::any_of(row, &Value::is_time); });
}

}  // namespace

void Database::reset() {
  // Only now that no statement runs may the stalls end, or one of them would commit.
  const bool had_usual = usual_pool_.reset(), had_other = other_pool_.reset();
  if (had_usual || had_other) (void)restorer_->run("SELECT pg_advisory_unlock_all()");
}

bool Database::has_new_ddl() {
  const Text count =
      restorer_->run("SELECT last_value + is_called::int FROM scrutineer.ddl").back().rows.at(0)[0];
  return std::exchange(ddl_count_, count) != count;
}

Database::KnownSchema& Database::read_schema() {
  Schema read = Schema::read(*restorer_);
  const std::uint64_t hash = read.hash;
  KnownSchema& known = schemas_.try_emplace(hash, KnownSchema{std::move(read)}).first->second;
  schema_ = &known.schema;
  inserts_.clear();
  sequences_.clear();
  return known;
}

void Database::run_scripts(const std::vector<Script>& scripts, Milliseconds present) {
  schema_ = nullptr;
  (void)restorer_->run(fmt::format(
      "DROP OWNED BY {0} CASCADE; CREATE SCHEMA IF NOT EXISTS public AUTHORIZATION {0};{1}",
      users_role, setting_sql({{"scrutineer.uuids", 0}, {"scrutineer.randoms", 0}})));
  if (++rebuilds_ % rebuilds_between_vacuums == 0) (void)restorer_->run("VACUUM");
  server_.set_clock(present * 1000);
  Connection& real = usual_pool_.take();
  for (const Script& script : scripts) {
    real.send(script.sql);
    const std::vector<Result> results = real.await();
    const Result& last = results.back();
    if (last.tag == "COPY")
      throw kit::Refusal(printable(script.name) + " has a COPY; accepted: INSERT");
    if (last.error.empty()) continue;
    throw kit::Refusal(printable(fmt::format("PostgreSQL rejects {}: {}", place_of(script, results),
                                             last.error.at("message"))));
  }
  if (real.status() != Connection::Status::idle)
    throw kit::Refusal(printable(scripts.back().name) + " ends in a transaction; add a COMMIT");
  reset();
}

Contents Database::create(const std::vector<Script>& scripts, Milliseconds present) {
  reset();
  run_scripts(scripts, present);
  (void)has_new_ddl();
  KnownSchema& known = read_schema();
  std::tie(known.scripts, known.present) = std::tie(scripts, present);
  known.contents.reset();
  const Snapshot snapshot{schema_->hash, schema_->rows(*restorer_, present)};
  return {.base = snapshot, .sequences = schema_->sequence_values(*restorer_), .latest = snapshot};
}

const Schema& Database::schema(std::uint64_t hash) const {
  SCRUTINEER_REQUIRES(schemas_.contains(hash));
  return schemas_.at(hash).schema;
}

void Database::restore_schema(std::uint64_t hash) {
  SCRUTINEER_REQUIRES(schemas_.contains(hash));
  if (schema_ != nullptr && schema_->hash == hash) return;
  const KnownSchema& known = schemas_.at(hash);
  if (known.contents) {
    restore(*known.contents, known.present);
    (void)Replay(server_, *restorer_, usual_pool_, *schema_, *known.contents, known.present).run();
    reset();
  } else {
    run_scripts(known.scripts, known.present);
  }
  (void)has_new_ddl();
  if (read_schema().schema.hash != hash)
    throw kit::Refusal("the same DDL has led to two different schemas; does it read the clock?");
}

void Database::restore(const Contents& contents, Milliseconds present, bool truncates) {
  restore_schema(contents.base.schema);
  std::string sql;
  if ((truncates || ++restores_ % restores_between_truncations == 0) && !schema_->tables.empty()) {
    inserts_.clear();
    sql = "TRUNCATE ";
    for (const auto& [name, columns] : schema_->tables) {
      inserts_[name] = "";
      sql += name + ',';
    }
    sql.back() = ' ';
    sql += "CASCADE;";
  }
  for (const auto& [name, columns] : schema_->tables) {
    const auto rows = contents.base.tables.find(name);
    const std::string insert =
        rows == contents.base.tables.end() ? "" : schema_->insert_sql(name, rows->second, present);
    const auto [known, is_unknown] = inserts_.try_emplace(name);
    if (std::exchange(known->second, insert) != insert || is_unknown)
      sql += fmt::format("DELETE FROM ONLY {};{}", name, insert);
  }
  Sequences changed = contents.sequences;
  std::erase_if(changed, [&](const auto& one) {
    return sequences_.contains(one.first) && sequences_[one.first] == one.second;
  });
  sql += setting_sql(changed);
  if (!sql.empty()) (void)restorer_->run(sql);
}

const Contents& Database::begin_run(const std::vector<Script>& scripts, Milliseconds present) {
  std::string key = fmt::to_string(present);
  for (const Script& one : scripts) key += '\0' + one.sql;
  if (has_new_ddl() || key != first_key_) first_ = create(scripts, present);
  first_key_ = key;
  // Each truncation leaves dead rows in the catalog.
  if (++runs_ % runs_between_vacuums == 0) (void)restorer_->run("VACUUM pg_class");
  sequences_.clear();
  restore(first_, present, true);
  return first_;
}

const Schema& Database::latest_schema() {
  if (!has_new_ddl()) return *schema_;
  first_key_.clear();
  return read_schema().schema;
}

// A statement that still waits may write before the next reset has ended it. And a timestamp that
// looks unchanged may have been written anew, some microseconds later.
void Database::note_rows(const Outcome& outcome, const Contents& before) {
  const Contents& after = outcome.contents;
  const bool is_quiet = outcome.has_rows && std::ranges::none_of(after.activities, [](auto& one) {
                          return one.second.waits();
                        });
  if (!is_quiet) return inserts_.clear();
  sequences_ = after.sequences;
  std::erase_if(inserts_, [&](const auto& one) {
    const auto old = before.base.tables.find(one.first), now = after.latest.tables.find(one.first);
    if (old == before.base.tables.end() || now == after.latest.tables.end())
      return old != before.base.tables.end() || now != after.latest.tables.end();
    return old->second != now->second || has_timestamp(now->second);
  });
}

Outcome Database::play(const Contents& contents, Circumstances circumstances,
                       WantsFootprint wants_footprint) {
  const Milliseconds present = circumstances.present;
  reset();
  if (has_new_ddl()) (void)read_schema();
  restore(contents, present);
  // Whatever happens now, we know nothing of the rows until we have read them.
  std::map<std::string, std::string> inserts = std::exchange(inserts_, {});
  sequences_.clear();
  Replay replay(server_, *restorer_,
                circumstances.has_other_connections ? other_pool_ : usual_pool_, *schema_, contents,
                present);
  if (!replay.run()) return {.has_departed = true};
  Observation observation(replay, *restorer_, contents, present);
  if (!observation.is_table_locked() && has_new_ddl()) {
    inserts.clear();
    KnownSchema& known = read_schema();
    if (known.present == 0) std::tie(known.contents, known.present) = std::tie(contents, present);
  }
  observation.read(*schema_);
  if (observation.outcome.has_rows && wants_footprint(observation.outcome))
    observation.add_footprint(*schema_);
  Outcome outcome = std::move(observation).finish(*schema_);
  inserts_ = std::move(inserts);
  note_rows(outcome, contents);
  return outcome;
}

}  // namespace scrutineer::postgres
