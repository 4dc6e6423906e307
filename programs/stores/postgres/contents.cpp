#include "programs/stores/postgres/contents.h"

#include <algorithm>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "model/contract.h"

namespace scrutineer::postgres {
namespace {

nlohmann::json json_of(const Snapshot& snapshot) {
  nlohmann::json made = {{"schema", fmt::format("{:x}", snapshot.schema)}};
  for (const auto& [name, rows] : snapshot.tables) made["tables"][short_name_of(name)] = rows;
  for (const auto& [connection, session] : snapshot.sessions) {
    nlohmann::json& own = made["sessions"][connection];
    for (const Session::Lock& one : session.locks)
      own[one.is_shared ? "shared_locks" : "locks"][one.key] = one.times;
    if (!session.settings.empty()) own["settings"] = session.settings;
    if (!session.prepared.empty()) own["prepared"] = session.prepared;
  }
  return made;
}

template <class Map>
void rename_key(Map& map, const std::string& key, const std::string& name) {
  if (auto found = map.extract(key)) map.emplace(name, std::move(found.mapped()));
}

}  // namespace

std::string short_name_of(const std::string& qualified) {
  constexpr std::string_view usual = "public.";
  return qualified.starts_with(usual) ? qualified.substr(usual.size()) : qualified;
}

const Activity* Contents::activity_of(const std::string& connection) const {
  const auto found = activities.find(connection);
  return found == activities.end() ? nullptr : &found->second;
}

bool Contents::holds_locks(const std::string& connection) const {
  const Activity* const activity = activity_of(connection);
  return (activity != nullptr && activity->holds_locks) ||
         std::ranges::any_of(advisory_locks, [&](auto& one) { return one.second == connection; });
}

bool Contents::knows(const std::string& connection) const {
  return base.sessions.contains(connection) ||
         std::ranges::count(journal, connection, &Entry::connection) > 0;
}

void Contents::rename(const std::string& connection, const std::string& name) {
  SCRUTINEER_REQUIRES(!knows(name));
  rename_key(base.sessions, connection, name);
  rename_key(latest.sessions, connection, name);
  rename_key(activities, connection, name);
  for (Entry& one : journal) {
    if (one.connection == connection) one.connection = name;
  }
  for (auto& [key, holder] : advisory_locks) {
    if (holder == connection) holder = name;
  }
  std::ranges::sort(advisory_locks);
}

void for_each_time(std::vector<Row>& rows, TimeVisitor visit) {
  for (Row& row : rows) {
    for (Value& one : row) {
      if (one.is_time()) visit(one.from_now);
    }
  }
}

void for_each_time(Entry& entry, TimeVisitor visit) {
  visit(entry.from_now);
  if (!entry.statement.arguments) return;
  for (Value& one : *entry.statement.arguments) {
    if (one.is_time()) visit(one.from_now);
  }
}

void for_each_time(Contents& contents, TimeVisitor visit) {
  for (Snapshot* snapshot : {&contents.base, &contents.latest}) {
    for (auto& [name, rows] : snapshot->tables) for_each_time(rows, visit);
  }
  for (Entry& one : contents.journal) for_each_time(one, visit);
}

void to_json(nlohmann::json& made, const Entry& entry) {
  if (entry.kind == Entry::Kind::statement) made = entry.statement;
  if (entry.kind == Entry::Kind::cancel) made["cancel"] = entry.error;
  if (entry.kind == Entry::Kind::resume) made["resume"] = true;
  if (entry.stall != Stall::none) made["stall"] = entry.stall;
  made["connection"] = entry.connection;
  made["at"] = entry.from_now;
  if (!entry.sequences.empty()) made["sequences"] = entry.sequences;
}

void to_json(nlohmann::json& made, const Contents& contents) {
  made = json_of(contents.latest);
  for (const auto& [name, value] : contents.sequences)
    made["sequences"][short_name_of(name)] = value;
  if (contents.journal.empty()) return;
  if (contents.base != contents.latest) made["base"] = json_of(contents.base);
  made["journal"] = contents.journal;
  for (const auto& [connection, one] : contents.activities) {
    made["open"][connection] = nlohmann::json::array(
        {one.status, one.holds_locks, one.is_deadlocked, one.isolation, one.statement_timeout,
         one.lock_timeout, one.idle_timeout, one.stall});
  }
  made["advisory_locks"] = contents.advisory_locks;
  made["ended_entries"] = contents.ended_entries;
}

}  // namespace scrutineer::postgres
