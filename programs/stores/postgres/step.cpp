#include "programs/stores/postgres/step.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "model/contract.h"
#include "programs/stores/postgres/stalls.h"
#include "programs/stores/postgres/views.h"

namespace scrutineer::postgres {
namespace {

using nlohmann::json;

constexpr Milliseconds deadlock_timeout = 1000;
// Each further entry multiplies the states of a search, and slows each step of a simulation.
constexpr std::size_t ended_entries_in_search = 8, journal_max = 200;

const Error user_cancel = {{"code", "57014"},
                           {"message", "canceling statement due to user request"}};
const Error statement_timeout = {{"code", "57014"},
                                 {"message", "canceling statement due to statement timeout"}};
const Error lock_timeout = {{"code", "55P03"},
                            {"message", "canceling statement due to lock timeout"}};
const Error deadlock = {{"code", "40P01"}, {"message", "deadlock detected"}};
const Error idle_timeout = {
    {"code", "25P03"}, {"message", "terminating connection due to idle-in-transaction timeout"}};

bool waits_in(const Contents& contents, const std::string& connection) {
  const Activity* const activity = contents.activity_of(connection);
  return activity != nullptr && activity->waits();
}

// The last statement of a connection is the one that waits, or that has just finished.
const Statement& last_statement_of(const Contents& contents, const std::string& connection) {
  const auto found =
      std::find_if(contents.journal.rbegin(), contents.journal.rend(), [&](const Entry& one) {
        return one.connection == connection && one.kind == Entry::Kind::statement;
      });
  SCRUTINEER_REQUIRES(found != contents.journal.rend());
  return found->statement;
}

}  // namespace

json StoreState::members(bool has_state) const {
  json all = json::object();
  if (has_state) all["state"] = contents;
  if (has_state && !ties.shown.empty()) all["state"]["shown"] = ties.shown;
  std::set<std::string> breakable;
  for (const auto& [key, connection] : contents.advisory_locks) breakable.insert(connection);
  for (const auto& [connection, activity] : contents.activities) {
    if (activity.stall == Stall::none) breakable.insert(connection);
    if (activity.stall != Stall::none) all["due"].push_back(connection);
  }
  for (const auto& [connection, link] : links) {
    if (link.linger > 0) breakable.erase(connection);
    if (link.is_due) all["due"].push_back(connection);
    if (has_state)
      all["state"]["links"][connection] =
          json::array({link.waited, link.linger, link.reply, link.is_due});
  }
  if (!breakable.empty()) all["inputs"] = breakable;
  return all;
}

json refusal_for(const Effect& effect, std::string_view subject) {
  json members = {{"unsupported", fmt::format("{}: {}", subject, effect.obstacle)}};
  if (effect.needed_memory == 0) members["search_only"] = true;
  if (effect.needed_memory > 0) members["asks"]["memory"] = effect.needed_memory;
  return members;
}

void StoreStep::take(const json& request) try {
  SCRUTINEER_REQUIRES(request.at("type") == "deliver" || request.at("type") == "tick");
  const json& body = request.value("body", json());
  if (request.at("type") == "tick") {
    tick();
  } else if (body.at("type") == "Close") {
    hear_endings(request.at("src"), body);
  } else if (body.at("type") == "Break") {
    break_connection(fmt::format("{} {}", request.at("src").get<std::string>(),
                                 body.at("connection").get<std::string>()),
                     body.at("linger"));
  } else {
    serve(request.at("src"), request);
  }
  limit_journal();
  std::erase_if(state.links, [](const auto& one) { return one.second == StoreState::Link(); });
} catch (const Refused& refused) {
  const auto& journal = state.contents.journal;
  const json& body = request.value("body", json::object());
  const std::string sql = body.value("sql", journal.empty() ? "" : journal.back().statement.sql);
  answer = refusal_for(refused.effect, one_line(sql, 200));
}

// ---- entries

void StoreStep::apply(const Entry& entry) {
  const std::shared_ptr<const Effect> effect = engine_.effect_of(state.contents, entry, timing_);
  if (!effect->obstacle.empty()) throw Refused{*effect};
  note_effect(entry, *effect);
  state.contents = effect->contents;
  forget_old_ages(state.contents, timing_);
  if (!effect->bound.empty()) answer["bound"] = effect->bound;
  for (const auto& [connection, reply] : effect->replies) {
    state.ties.note_shown(connection, reply, effect->contents, timing_);
    StoreState::Link& link = state.links[connection];
    link = {.reply = without_microseconds(reply), .is_due = true};
    if (const json session = session_of(connection); !session.is_null())
      link.reply["session"] = session;
  }
  state.ties.rank(state.contents);
}

void StoreStep::note_effect(const Entry& entry, const Effect& effect) {
  const bool is_statement = entry.kind == Entry::Kind::statement;
  if (is_statement) notes.push_back(entry.statement.shown());
  for (const auto& [connection, reply] : effect.replies) {
    const bool is_own = is_statement && connection == entry.connection;
    const Statement& statement =
        is_own ? entry.statement : last_statement_of(state.contents, connection);
    if (!statement.is_prepare || !reply.error.empty())
      statements.emplace_back(statement.sql, reply.error);
    if (!is_own && (entry.kind != Entry::Kind::resume || connection != entry.connection))
      notes.push_back(fmt::format("the wait of {} ends", connection_text(connection)));
    if (!reply.error.empty()) notes.push_back(reply.shown());
  }
  for (const std::string& one : effect.changes) notes.push_back(one);
  const Stall stall = stall_of(effect.contents, entry.connection);
  if (stall == Stall::before_write)
    notes.emplace_back("the statement has taken its snapshot, and has not locked or written yet");
  if (stall == Stall::before_commit)
    notes.emplace_back("the statement has written, and has not committed yet");
}

// A client echoes this text, so the store can tell that it has lost the session.
json StoreStep::session_of(const std::string& connection) const {
  if (const Activity* const activity = state.contents.activity_of(connection))
    return activity->status == Connection::Status::failed ? "failed" : "transaction";
  return state.contents.latest.sessions.contains(connection) ? json("idle") : json();
}

// ---- statements

void StoreStep::serve(const std::string& node, const json& request) {
  const json& body = request.at("body");
  Entry entry{.connection = fmt::format("{} {}", node, body.at("connection").get<std::string>()),
              .statement = Statement::of(body)};
  const std::string& connection = entry.connection;
  for_each_time(entry, [&](Milliseconds& one) { one -= request.value("age", 0) * timing_.tick; });
  entry.from_now = 0;
  const std::string caller = request.value("caller", "");
  if (caller == "gone") return serve_orphan(node, body, entry);
  json& reply = state.links[connection].reply;
  if (reply.is_null()) {
    try {
      advance(entry, body.value("session", json()), caller == "lets_stall");
    } catch (const Refused& refused) {
      // The node passes the refusal on, since it knows the user's line.
      reply = refusal_for(refused.effect, one_line(entry.statement.sql, 120));
      reply["type"] = "Refused";
    }
  }
  if (reply.is_null() && caller == "cancels")
    apply({Entry::Kind::cancel, connection, {}, user_cancel});
  if (reply.is_null()) return;
  answer["send"] = json::array({{{"dest", node}, {"body", std::move(reply)}}});
  state.links.erase(connection);
}

// Begins the statement, or lets it go on after a stall.
void StoreStep::advance(Entry entry, const json& session, bool may_stall) {
  if (const Stall stall = stall_of(state.contents, entry.connection); stall != Stall::none) {
    const bool stalls_again = may_stall && stall == Stall::before_write && session != "transaction";
    return apply({.kind = Entry::Kind::resume,
                  .connection = entry.connection,
                  .stall = stalls_again ? Stall::before_commit : Stall::none});
  }
  if (waits_in(state.contents, entry.connection)) return;
  if (session != session_of(entry.connection)) {
    state.links[entry.connection].reply = {{"type", "Lost"}};
    return;
  }
  state.ties.place_arguments(entry, state.contents, timing_);
  if (may_stall) entry.stall = first_stall(engine_, state.contents, entry, timing_);
  apply(entry);
}

// The node has closed the connection of this call. A transaction has ended with it, but a statement
// outside of one still runs.
void StoreStep::serve_orphan(const std::string& node, const json& body, const Entry& entry) {
  if (body.value("session", "idle") != "idle" || entry.statement.is_prepare) return;
  Entry late{.connection = node + " late", .statement = entry.statement};
  state.ties.place_arguments(late, state.contents, timing_);
  apply(late);
  close(late.connection);
}

// ---- the ends of connections

std::set<std::string> StoreStep::connections() const {
  std::set<std::string> all;
  for (const auto& [connection, session] : state.contents.latest.sessions) all.insert(connection);
  for (const auto& [connection, activity] : state.contents.activities) all.insert(connection);
  for (const auto& [connection, link] : state.links) all.insert(connection);
  return all;
}

void StoreStep::close(const std::string& connection) {
  if (!session_of(connection).is_null()) apply({Entry::Kind::close, connection});
  state.links.erase(connection);
}

// The session gets another name, since the node may use the old one for a new connection at once.
void StoreStep::abandon(const std::string& connection, int linger) {
  if (linger > 0 && waits_in(state.contents, connection)) apply({Entry::Kind::cancel, connection});
  if (linger == 0 || !state.contents.holds_locks(connection)) return close(connection);
  std::string name;
  for (int k = 1; name.empty() || state.contents.knows(name); ++k)
    name = fmt::format("{} broken{}", node_of(connection), k);
  state.contents.rename(connection, name);
  state.links[name] = {.waited = state.links[connection].waited, .linger = linger};
  state.links.erase(connection);
  notes.push_back(fmt::format("the store has not noticed yet, and keeps the locks of {}",
                              connection_text(connection)));
}

void StoreStep::hear_endings(const std::string& node, const json& body) {
  const auto lists = [&](const char* list, const std::string& connection) {
    const json names = body.value(list, json::array());
    return std::ranges::count(names, json(connection.substr(node.size() + 1))) > 0;
  };
  for (const std::string& connection : connections()) {
    if (!connection.starts_with(node + ' ') || state.links[connection].linger > 0) continue;
    if (lists("closed", connection)) {
      close(connection);
    } else if (lists("broken", connection) || body.contains("crashed")) {
      abandon(connection, body.at("linger"));
    }
  }
}

void StoreStep::break_connection(const std::string& connection, int linger) {
  const bool has_waited = waits_in(state.contents, connection);
  if (!has_waited) notes.push_back(node_of(connection) + " does not know that yet");
  const StoreState::Link link = state.links[connection];
  abandon(connection, linger);
  if (has_waited || link.is_due)
    state.links[connection] = {.reply = {{"type", "Lost"}}, .is_due = true};
}

// The server ends the session, and the client hears why when it next uses the connection.
void StoreStep::end_with(const std::string& connection, const Error& error) {
  const StoreState::Link link = state.links[connection];
  const bool is_due = link.is_due || waits_in(state.contents, connection);
  close(connection);
  if (link.linger > 0) return;
  state.links[connection] = {.reply = {{"type", "Lost"}, {"error", error}}, .is_due = is_due};
}

void StoreStep::limit_journal() {
  const Contents& contents = state.contents;
  const std::size_t most = timing_.present ? journal_max : ended_entries_in_search;
  if (contents.ended_entries <= most && contents.journal.size() <= journal_max) return;
  answer["bound"] =
      fmt::format("a transaction overlaps with at most {} statements that it may depend on", most);
}

// ---- time

void StoreStep::tick() {
  for_each_time(state.contents, [&](Milliseconds& one) { one -= timing_.tick; });
  state.ties.tick(state.contents, timing_);
  state.ties.rank(state.contents);
  forget_old_ages(state.contents, timing_);
  std::vector<std::string> all;
  for (const std::string& connection : connections()) all.push_back(connection);
  // Of two timeouts in one tick, the one of the earlier statement runs out first.
  const auto position_of = [&](const std::string& connection) {
    const auto& journal = state.contents.journal;
    return journal.rend() -
           std::ranges::find(journal.rbegin(), journal.rend(), connection, &Entry::connection);
  };
  std::ranges::stable_sort(all, {}, position_of);
  for (const std::string& connection : all) {
    if (int& linger = state.links[connection].linger; linger == 1) {
      notes.push_back(fmt::format("the store notices {}", connection_text(connection)));
      close(connection);
    } else {
      linger = std::max(linger - 1, 0);
      heed_timeouts(connection);
    }
  }
}

// The count ends at the longest timeout, so that a wait without one has few states.
void StoreStep::heed_timeouts(const std::string& connection) {
  const Activity* const activity = state.contents.activity_of(connection);
  StoreState::Link& link = state.links[connection];
  if (activity == nullptr || link.is_due) return;
  const Milliseconds before = link.waited, now = before + timing_.tick;
  const auto runs_out = [&](Milliseconds limit) { return before < limit && limit <= now; };
  if (!activity->waits()) {
    if (activity->idle_timeout > 0) link.waited = now;
    if (!runs_out(activity->idle_timeout)) return;
    notes.push_back(fmt::format("the store ends {}, which has idled in a transaction",
                                connection_text(connection)));
    return end_with(connection, idle_timeout);
  }
  link.waited = std::min(
      now, std::max({deadlock_timeout, activity->lock_timeout, activity->statement_timeout}));
  std::map<Milliseconds, const Error*> timeouts = {
      {activity->statement_timeout, &statement_timeout}};
  timeouts.emplace(activity->lock_timeout, &lock_timeout);
  if (activity->is_deadlocked) timeouts.emplace(deadlock_timeout, &deadlock);
  for (const auto& [limit, error] : timeouts) {
    if (runs_out(limit)) return apply({Entry::Kind::cancel, connection, {}, *error});
  }
}

}  // namespace scrutineer::postgres
