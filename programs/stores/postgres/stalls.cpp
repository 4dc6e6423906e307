#include "programs/stores/postgres/stalls.h"

#include <algorithm>
#include <utility>

#include <re2/re2.h>

#include "programs/stores/postgres/scripts.h"

namespace scrutineer::postgres {
namespace {

// A wrong "yes", as for a word in a comment, only costs states.
bool may_read_other_rows(std::string sql) {
  static const RE2 own_from(R"((?i)\b(delete|distinct|epoch)\s+from\b)"),
      reading(R"((?i)\b(select|from|using|table|execute|call)\b|\bdo\s*(['$]|language)|;\s*\S)");
  RE2::GlobalReplace(&sql, own_from, "");
  return RE2::PartialMatch(sql, reading);
}

bool writes(const std::string& sql) {
  const std::string code = code_of(sql);
  return code.starts_with("EXECUTE ") || code.starts_with("DO ") ||
         !tables_written_by(code).empty();
}

// A rival may commit and free the lock after the snapshot. A statement that waits for its lock
// meets that anyway.
bool tries_lock(const std::string& sql) {
  static const RE2 trying(R"((?i)\b(skip\s+locked\b|nowait\b|pg_try_advisory))");
  return RE2::PartialMatch(sql, trying);
}

bool changes_only_a_single_row(const Tables& before, const Tables& after) {
  return std::ranges::any_of(before, [&](const auto& table) {
    if (table.second.size() != 1) return false;
    Tables undone = after;
    return std::exchange(undone[table.first], table.second).size() <= 1 && undone == before;
  });
}

// NOWAIT and SKIP LOCKED tell a transaction of a lock that lasts for just one statement.
bool may_notice_locks(const Contents& contents) {
  return std::ranges::any_of(contents.activities, [](const auto& one) {
    return one.second.status == Connection::Status::in_transaction ||
           one.second.stall != Stall::none;
  });
}

// The server then gives the result of some order of whole statements, or an error.
bool is_serializable(const Contents& contents, const Entry& entry) {
  std::map<std::string, std::string> settings = entry.statement.options;
  if (const auto own = contents.latest.sessions.find(entry.connection);
      own != contents.latest.sessions.end()) {
    for (const auto& [name, value] : own->second.settings) settings[name] = value;
  }
  return settings["default_transaction_isolation"] == "serializable";
}

Stall stall_in_transaction(const Activity& activity, const Statement& statement, const Reply& reply,
                           bool has_own_sql) {
  // Above READ COMMITTED, the snapshot is the transaction's. Others can overtake that anyway,
  // unless this statement takes it together with a lock.
  if (!activity.isolation.empty())
    return tries_lock(statement.sql) ? Stall::before_write : Stall::none;
  if (reply.parts.empty() || reply.parts.back().tag.ends_with(" 0")) return Stall::none;
  const bool matters = has_own_sql || (writes(statement.sql) && may_read_other_rows(statement.sql));
  return matters ? Stall::before_write : Stall::none;
}

}  // namespace

// A stable condition without a column is tested once, before the query reads or locks anything.
std::string able_to_stall(const std::string& sql) {
  static const RE2 query(R"((?is)((?:\s|--[^\n]*\n|/\*.*?\*/)*(?:select|with)\b[^;]*)[;\s]*)");
  std::string text;
  if (!tries_lock(sql) || writes(sql) || !RE2::FullMatch(sql, query, &text)) return sql;
  return "SELECT * FROM (" + text + "\n) AS own WHERE scrutineer.stall_query()";
}

Statement statement_to_send(const Entry& entry) {
  Statement sent = entry.statement;
  if (entry.stall == Stall::before_write) sent.sql = able_to_stall(sent.sql);
  return sent;
}

bool could_stall(const Statement& statement, bool is_in_transaction, bool has_own_sql) {
  return has_own_sql || writes(statement.sql) ||
         (tries_lock(statement.sql) && (is_in_transaction || statement.mentions("from")));
}

Stall stall_of(const Contents& contents, const std::string& connection) {
  const Activity* const activity = contents.activity_of(connection);
  return activity == nullptr ? Stall::none : activity->stall;
}

Stall first_stall(Engine& engine, const Contents& contents, Entry entry, const Timing& timing) {
  const auto whole = engine.effect_of(contents, entry, timing);
  const auto reply = whole->replies.find(entry.connection);
  const Snapshot &before = contents.latest, &after = whole->contents.latest;
  if (reply == whole->replies.end() || !reply->second.error.empty() || entry.statement.is_prepare ||
      before.schema != after.schema)
    return Stall::none;
  const bool has_own_sql = engine.has_own_sql(contents);
  if (const Statement& own = entry.statement; tries_lock(own.sql) && own.mentions("from")) {
    entry.stall = Stall::before_write;
  } else if (const Activity* const activity = contents.activity_of(entry.connection)) {
    if (whole->contents.activity_of(entry.connection) != nullptr)
      entry.stall = stall_in_transaction(*activity, entry.statement, reply->second, has_own_sql);
  } else if (before.tables == after.tables || is_serializable(contents, entry)) {
    return Stall::none;
  } else if (has_own_sql || may_read_other_rows(entry.statement.sql)) {
    entry.stall = Stall::before_write;
  } else if (!changes_only_a_single_row(before.tables, after.tables) ||
             may_notice_locks(contents)) {
    entry.stall = Stall::before_commit;
  }
  return stall_of(engine.effect_of(contents, entry, timing)->contents, entry.connection);
}

}  // namespace scrutineer::postgres
