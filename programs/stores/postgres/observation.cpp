#include "programs/stores/postgres/observation.h"

#include <algorithm>
#include <cmath>
#include <span>

#include <fmt/format.h>
#include <re2/re2.h>

#include "model/contract.h"

namespace scrutineer::postgres {
namespace {

// A transaction's id changes from replay to replay, so its lock has no object.
constexpr const char* locks_sql = R"sql(
SELECT pid, locktype, mode, granted, CASE WHEN locktype <> 'advisory' THEN relation::text
  WHEN objsubid = 2 THEN classid::int || ', ' || objid::int
  ELSE (classid::int::int8 << 32 | objid::int8)::text END
FROM pg_locks WHERE locktype <> 'virtualxid' AND mode <> 'SIReadLock'
  AND (relation IS NULL OR relation >= 16384))sql";

// Reads a setting such as "5s" or "1500".
Milliseconds length_of(const std::string& setting) {
  static const std::map<std::string, double> units = {
      {"us", 0.001}, {"s", 1000}, {"min", 60'000}, {"h", 3'600'000}, {"d", one_day}};
  const std::size_t end = std::min(setting.find_first_not_of("0123456789. "), setting.size());
  const auto unit = units.find(setting.substr(end));
  return std::llround(std::strtod(setting.c_str(), nullptr) *
                      (unit == units.end() ? 1 : unit->second));
}

Row row_of(std::initializer_list<std::string> texts) {
  Row row;
  for (const std::string& one : texts) row.push_back({Value::Kind::text, one});
  return row;
}

void append_tables(const Tables& tables, std::vector<Row>& footprint) {
  for (const auto& [name, rows] : tables) {
    footprint.push_back(row_of({name}));
    footprint.insert(footprint.end(), rows.begin(), rows.end());
  }
}

bool may_change_settings(const Entry& entry, const Reply& reply) {
  return entry.statement.mentions("set_config") || reply.has_tag([](std::string_view tag) {
    return tag == "SET" || tag == "RESET" || tag == "DO" || tag == "PREPARE" ||
           tag.starts_with("DISCARD") || tag.starts_with("DEALLOCATE");
  });
}

}  // namespace

Observation::Observation(Replay& replay, Connection& restorer, const Contents& contents,
                         Milliseconds present)
    : outcome{contents},
      replay_(replay),
      restorer_(restorer),
      before_(contents),
      present_(present) {
  SCRUTINEER_REQUIRES(replay.finished.size() == contents.journal.size());
  const Result all = restorer.run(locks_sql).back();
  for (const auto& [connection, player] : replay.players) {
    for (const std::vector<Text>& row : all.rows) {
      if (row[0] == std::to_string(player.real->pid()))
        locks_.insert(
            {connection, row[1].value(), row[2].value(), row[4].value_or(""), row[3] == "t"});
    }
  }
}

bool Observation::has_table_lock(std::string_view mode) const {
  return std::ranges::any_of(
      locks_, [&](const Lock& one) { return one.type == "relation" && one.mode == mode; });
}

bool Observation::is_last(const std::optional<Replay::Finished>& finished) const {
  return finished && finished->during + 1 == before_.journal.size();
}

void Observation::read(const Schema& schema) {
  has_read_ = true;
  Contents& after = outcome.contents;
  outcome.has_rows = !is_table_locked();
  if (outcome.has_rows) {
    after.latest.schema = schema.hash;
    after.latest.tables = schema.rows(restorer_, present_);
    after.sequences = schema.sequence_values(restorer_);
  }
  after.activities.clear();
  after.advisory_locks.clear();
  for (auto& [connection, player] : replay_.players) {
    if (player.real->status() != Connection::Status::idle)
      after.activities[connection] = activity_of(connection, player);
  }
  for (const Lock& one : locks_) {
    if (one.type == "advisory" && one.is_granted)
      after.advisory_locks.emplace_back(one.object, one.connection);
    outcome.waits_with_snapshot |=
        one.type == "relation" && replay_.players[one.connection].running;
  }
  std::ranges::sort(after.advisory_locks);
  for (std::size_t k = 0; k < before_.journal.size(); ++k) {
    const Entry& entry = before_.journal[k];
    const Replay::Player& player = replay_.players[entry.connection];
    const std::optional<Replay::Finished>& finished = replay_.finished[k];
    outcome.is_open.push_back(after.activities.contains(entry.connection) &&
                              k >= player.first_open);
    outcome.replies_so_far.push_back(finished ? finished->reply : Reply());
    if (is_last(finished)) outcome.replies[entry.connection] = finished->reply;
    refuse_unplayed_timeouts(entry.statement.options);
    if (player.running == k && after.activities.at(entry.connection).stall == Stall::none &&
        (schema.sets_timeouts || entry.statement.mentions("lock_timeout") ||
         entry.statement.mentions("statement_timeout")))
      outcome.obstacle = "a timeout is played only if a call of its own sets it before the wait";
  }
  after.ended_entries = static_cast<std::size_t>(std::ranges::count(outcome.is_open, false));
}

// A connection that waits or has failed answers no question, so it keeps what it had before.
Activity Observation::activity_of(const std::string& connection, Replay::Player& player) {
  const Activity* const earlier = before_.activity_of(connection);
  Activity activity = earlier == nullptr ? Activity() : *earlier;
  activity.status = player.real->status();
  const Result asked =
      activity.status != Connection::Status::in_transaction
          ? Result()
          : player.real
                ->run(
                    "SELECT name, current_setting(name) FROM unnest('{transaction_isolation, "
                    "lock_timeout, statement_timeout, "
                    "idle_in_transaction_session_timeout}'::text[]) AS name")
                .back();
  if (earlier == nullptr || !asked.rows.empty()) {
    Settings settings = before_.journal[player.first_open].statement.options;
    if (const auto session = before_.latest.sessions.find(connection);
        session != before_.latest.sessions.end()) {
      for (const auto& [name, value] : session->second.settings) settings[name] = value;
    }
    settings["transaction_isolation"] = settings["default_transaction_isolation"];
    for (const std::vector<Text>& row : asked.rows) settings[row[0].value()] = row[1].value();
    activity.isolation = settings["transaction_isolation"];
    if (activity.isolation.starts_with("read ")) activity.isolation.clear();
    activity.statement_timeout = length_of(settings["statement_timeout"]);
    activity.lock_timeout = length_of(settings["lock_timeout"]);
    activity.idle_timeout = length_of(settings["idle_in_transaction_session_timeout"]);
  }
  activity.holds_locks = std::ranges::any_of(locks_, [&](const Lock& one) {
    const bool is_weak = one.mode == "AccessShareLock" || one.mode.starts_with("Row");
    return one.connection == connection && one.is_granted && !is_weak;
  });
  activity.stall = replay_.has_stalled(player) ? player.stall : Stall::none;
  activity.is_deadlocked = activity.waits() && is_in_cycle(connection);
  return activity;
}

bool Observation::is_in_cycle(const std::string& connection) {
  std::vector<std::string> reached = {connection};
  for (std::size_t k = 0; k < reached.size(); ++k) {
    const Replay::Player& player = replay_.players[reached[k]];
    if (!player.running) continue;
    for (const std::string& blocker : replay_.blockers_of(player)) {
      if (blocker == connection) return true;
      if (std::ranges::count(reached, blocker) == 0) reached.push_back(blocker);
    }
  }
  return false;
}

void Observation::add_footprint(const Schema& schema) {
  SCRUTINEER_REQUIRES(has_read_ && !is_table_locked());
  std::vector<Row>& footprint = outcome.footprint;
  for (const Lock& one : locks_) {
    footprint.push_back(
        row_of({one.connection, one.type, one.mode, one.object, one.is_granted ? "" : "waits"}));
  }
  for (const auto& [connection, activity] : outcome.contents.activities) {
    footprint.push_back(row_of({connection, std::to_string(static_cast<int>(activity.status)),
                                std::to_string(static_cast<int>(activity.stall))}));
    if (activity.status == Connection::Status::in_transaction)
      append_tables(schema.rows(*replay_.players[connection].real, present_), footprint);
  }
  if (!has_table_lock("ExclusiveLock"))
    append_tables(schema.rows(restorer_, present_, " FOR UPDATE SKIP LOCKED"), footprint);
}

Outcome Observation::finish(const Schema& schema) && {
  SCRUTINEER_REQUIRES(has_read_);
  std::map<std::string, Session>& sessions = outcome.contents.latest.sessions;
  for (const auto& [connection, reply] : outcome.replies) {
    if (outcome.contents.activities.contains(connection)) continue;
    sessions[connection] = session_of(connection, schema);
    if (sessions[connection] == Session()) sessions.erase(connection);
  }
  if (!before_.journal.empty() && before_.journal.back().kind == Entry::Kind::close) {
    sessions.erase(before_.journal.back().connection);
    outcome.replies.erase(before_.journal.back().connection);
  }
  return std::move(outcome);
}

Session Observation::session_of(const std::string& connection, const Schema& schema) {
  const Replay::Player& player = replay_.players[connection];
  Session session = outcome.contents.latest.sessions[connection];
  session.locks.clear();
  if (outcome.contents.holds_locks(connection)) {
    const Result released = player.real->run("SELECT * FROM scrutineer.release_locks()").back();
    for (const std::vector<Text>& row : released.rows)
      session.locks.push_back({row[0].value(), row[1] == "t", std::stoi(row[2].value())});
    std::ranges::sort(session.locks);
  }
  bool reads_settings = schema.has_functions;
  for (std::size_t k = player.first_open; k < before_.journal.size(); ++k)
    reads_settings |= may_change_settings(before_.journal[k], outcome.replies_so_far[k]);
  if (reads_settings) read_settings(player, session);
  return session;
}

// pg_settings leaves out a user's own settings, such as app.tenant, so we ask for those by name.
void Observation::read_settings(const Replay::Player& player, Session& session) {
  static const RE2 own_name(R"((?i)(?:\bset\s+(?:session\s+)?|')([a-z_]\w*\.\w+))");
  std::string names;
  for (const auto& [name, value] : session.settings) names += ", " + literal_of(name);
  for (const Entry& entry : std::span(before_.journal).subspan(player.first_open)) {
    const std::string text = entry.statement.sql + shown(entry.statement.arguments.value_or(Row()));
    re2::StringPiece rest(text);
    for (std::string name; RE2::FindAndConsume(&rest, own_name, &name);)
      names += ", " + literal_of(name);
  }
  const std::vector<Result> results = player.real->run(
      fmt::format("SELECT name, current_setting(name) FROM pg_settings WHERE source = 'session' "
                  "AND name NOT IN ('transaction_isolation', 'transaction_read_only', "
                  "'transaction_deferrable') "
                  "UNION SELECT name, current_setting(name, true) FROM unnest(ARRAY[''{}]) AS name "
                  "WHERE name LIKE '%.%' AND current_setting(name, true) <> '';"
                  "SELECT statement FROM pg_prepared_statements WHERE from_sql ORDER BY name;"
                  "SELECT pg_listening_channels()",
                  names));
  const Settings& options = before_.journal[player.first_open].statement.options;
  session.settings.clear();
  for (const std::vector<Text>& row : results[0].rows) {
    const auto option = options.find(row[0].value());
    if (option == options.end() || option->second != row[1])
      session.settings[row[0].value()] = row[1].value();
  }
  refuse_unplayed_timeouts(session.settings);
  session.prepared.clear();
  for (const std::vector<Text>& row : results[1].rows) session.prepared.push_back(row[0].value());
  // The server gives the whole text of the call, which we must not run again.
  static const RE2 several(R"(;\s*\S)");
  for (const std::string& one : session.prepared) {
    if (RE2::PartialMatch(one, several)) outcome.obstacle = "PREPARE needs a call of its own";
  }
  if (!results[2].rows.empty()) outcome.obstacle = no_notifications;
}

void Observation::refuse_unplayed_timeouts(const Settings& settings) {
  for (const char* name : {"idle_session_timeout", "transaction_timeout"}) {
    if (settings.contains(name) && length_of(settings.at(name)) > 0)
      outcome.obstacle = fmt::format("{} is not played; let the adapter leave it out", name);
  }
}

}  // namespace scrutineer::postgres
