#include "programs/stores/postgres/replay.h"

#include <algorithm>
#include <csignal>
#include <span>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/contract.h"
#include "model/kit/condition.h"
#include "programs/stores/postgres/stalls.h"

namespace scrutineer::postgres {
namespace {

using std::chrono::microseconds;
using Status = Connection::Status;

constexpr const char* reset_sql =
    "ROLLBACK; RESET ALL; DEALLOCATE ALL; CLOSE ALL; UNLISTEN *; DISCARD SEQUENCES; "
    "SELECT pg_advisory_unlock_all()";

// Most statements finish within this time, and then nobody has to ask whether they wait.
constexpr microseconds usual_time{700};

// The server ignores a cancel that arrives before the statement has begun, so we repeat it.
std::vector<Result> cancelled(Connection& real) {
  for (;;) {
    kill(real.pid(), SIGINT);
    if (auto results = real.receive(std::chrono::milliseconds(100))) return *std::move(results);
  }
}

void set_stopped(Replay::Player& player, bool is_stopped) {
  if (std::exchange(player.is_stopped, is_stopped) != is_stopped)
    kill(player.real->pid(), is_stopped ? SIGSTOP : SIGCONT);
}

std::string as_bytea(const std::string& bytes) {
  std::string text = "\\x";
  for (const char c : bytes) text += fmt::format("{:02x}", static_cast<unsigned char>(c));
  return text;
}

}  // namespace

Connection& ConnectionPool::take() {
  if (taken_ == all_.size()) all_.push_back(server_.connect(users_role));
  return *all_[taken_++];
}

bool ConnectionPool::reset() {
  const std::span taken = std::span(all_).first(taken_);
  bool was_running = false;
  for (const auto& one : taken) {
    if (one->status() != Status::busy) continue;
    (void)cancelled(*one);
    was_running = true;
  }
  for (const auto& one : taken) (void)one->run(reset_sql);
  taken_ = 0;
  return was_running;
}

Replay::Replay(Server& server, Connection& restorer, ConnectionPool& pool, const Schema& schema,
               const Contents& contents, Milliseconds present)
    : finished(contents.journal.size()),
      server_(server),
      restorer_(restorer),
      pool_(pool),
      schema_(schema),
      contents_(contents),
      present_(present) {
  SCRUTINEER_REQUIRES(schema.hash == contents.base.schema);
  for (const auto& [connection, session] : contents.base.sessions) {
    Player& player = player_of(connection);
    player.unapplied = &session;
    std::string sql;
    for (const Session::Lock& one : session.locks) {
      sql += fmt::format("SELECT pg_advisory_lock{}({}) FROM generate_series(1, {});",
                         one.is_shared ? "_shared" : "", one.key, one.times);
    }
    if (!sql.empty()) (void)player.real->run(sql);
    // A PREPARE would wait once another connection has locked its table.
    const auto first = std::ranges::find(contents.journal, connection, &Entry::connection);
    if (!session.prepared.empty() && first != contents.journal.end() &&
        first->kind == Entry::Kind::statement)
      begin_session(player, first->statement);
  }
}

Replay::~Replay() {
  for (auto& [connection, player] : players) set_stopped(player, false);
}

Replay::Player& Replay::player_of(const std::string& connection) {
  Player& player = players[connection];
  if (player.real == nullptr) player.real = &pool_.take();
  return player;
}

// Each entry runs a microsecond after the one before, and no stored timestamp lies after its whole
// millisecond (`ties.h`). So `ends < now()` is true from the tick at which a lease ends, as it is
// on a real clock.
bool Replay::run() {
  Sequences latest;
  for (const Entry& entry : contents_.journal) {
    for (const auto& [name, value] : entry.sequences) {
      if (contents_.sequences.contains(name)) latest[name] = contents_.sequences.at(name);
    }
    const bool is_new = &entry == &contents_.journal.back() && entry.sequences.empty();
    if (const std::string sql = setting_sql(is_new ? latest : entry.sequences); !sql.empty())
      (void)restorer_.run(sql);
    server_.set_clock((present_ + entry.from_now) * 1000 + 1 +
                      static_cast<std::int64_t>(position_));
    if (!take(entry)) return false;
    ++position_;
  }
  return true;
}

// Statements that wake at the same moment would race. So if several wait, we stop their processes,
// and let them go on one at a time, the longest waiting first.
bool Replay::take(const Entry& entry) {
  Player& player = player_of(entry.connection);
  if (entry.kind == Entry::Kind::statement && player.running) return false;
  const std::vector<Player*> waiting = waiting_players();
  const bool stops = waiting.size() > 1;
  for (Player* one : waiting) set_stopped(*one, stops && one != &player);
  if (entry.kind == Entry::Kind::statement) {
    set_stall(player, entry.stall);
    send(player, statement_to_send(entry));
    if (!moves(player, usual_time) && waiting.empty()) return true;
  } else if (player.running && entry.kind == Entry::Kind::resume) {
    set_stall(player, entry.stall);
    (void)moves(player, usual_time);
  } else if (player.running) {
    cancel(player, entry.error);
  }
  if (entry.kind == Entry::Kind::close) {
    (void)player.real->run(reset_sql);
    player = {player.real};
  }
  if (stops) settle(true);
  settle(false);
  return true;
}

void Replay::begin_session(Player& player, const Statement& statement) {
  if (std::exchange(player.has_begun, true)) return;
  const Session session = player.unapplied == nullptr ? Session() : *player.unapplied;
  std::string sql;
  for (const auto* settings : {&statement.options, &session.settings}) {
    for (const auto& [name, value] : *settings)
      sql += fmt::format("SELECT set_config({}, {}, false);", literal_of(name), literal_of(value));
  }
  for (const std::string& one : session.prepared) sql += one + "\n;";
  if (sql.empty()) return;
  player.real->send(sql);
  const Error error = player.real->await().back().error;
  if (!error.empty())
    throw kit::Refusal("PostgreSQL rejects a setting of the connection: " + error.at("message"));
}

void Replay::send(Player& player, const Statement& statement) {
  begin_session(player, statement);
  Connection& real = *player.real;
  if (real.status() == Status::idle) player.first_open = position_;
  player.running = position_;
  if (statement.is_prepare) return real.send_describe(statement.sql, statement.types);
  if (!statement.arguments) return real.send(statement.sql);
  player.asks_types =
      std::ranges::count(*statement.arguments, Value::Kind::bytes, &Value::kind) > 0;
  if (player.asks_types) return real.send_describe(statement.sql, statement.types);
  send_with_arguments(real, statement, {});
}

void Replay::send_with_arguments(Connection& real, const Statement& statement,
                                 std::vector<Oid> types) const {
  const std::vector<Value>& arguments = statement.arguments.value();
  types.resize(arguments.size());
  std::vector<Text> texts;
  for (const Value& one : arguments) {
    const bool is_bytea = one.kind == Value::Kind::bytes && types[texts.size()] == types::bytea;
    texts.push_back(is_bytea ? as_bytea(one.text) : one.text_at(present_));
  }
  real.send(statement.sql, texts, statement.types);
}

// The triggers of `server.cpp` wait for these locks.
void Replay::set_stall(Player& player, Stall stall) {
  const auto call = [&](const char* function, Stall place) {
    if (place == Stall::none) return;
    (void)restorer_.run(fmt::format("SELECT {}(scrutineer.stall_key({}), {})", function,
                                    static_cast<int>(place), player.real->pid()));
  };
  call("pg_advisory_lock", stall);
  call("pg_advisory_unlock", std::exchange(player.stall, stall));
}

void Replay::cancel(Player& player, const Error& error) {
  std::vector<Result> results = cancelled(*player.real);
  player.asks_types = false;
  if (!results.back().error.empty() && !error.empty()) results.back().error = error;
  take_results(player, results);
}

// A cursor or a prepared statement has its order from an earlier statement of the session.
bool Replay::has_order(const Entry& entry) const {
  const auto orders = [&](const std::string& sql) { return schema_.orders_rows(sql); };
  if (!entry.statement.mentions("fetch") && !entry.statement.mentions("execute"))
    return orders(entry.statement.sql);
  const auto session = contents_.base.sessions.find(entry.connection);
  return (session != contents_.base.sessions.end() &&
          std::ranges::any_of(session->second.prepared, orders)) ||
         std::ranges::any_of(contents_.journal, [&](const Entry& one) {
           return one.connection == entry.connection && orders(one.statement.sql);
         });
}

void Replay::take_results(Player& player, const std::vector<Result>& results) {
  const std::size_t entry = player.running.value();
  if (std::exchange(player.asks_types, false) && results.back().error.empty()) {
    return send_with_arguments(*player.real, statement_to_send(contents_.journal[entry]),
                               results.back().parameters);
  }
  player.running.reset();
  set_stall(player, Stall::none);
  finished[entry] = {Reply::of(results, has_order(contents_.journal[entry]), present_), position_};
}

std::set<std::string> Replay::blocking_pids(const Player& player) {
  const Result pids =
      restorer_.run(fmt::format("SELECT unnest(pg_blocking_pids({}))", player.real->pid())).back();
  std::set<std::string> all;
  for (const std::vector<Text>& row : pids.rows) all.insert(row[0].value());
  return all;
}

bool Replay::has_stalled(const Player& player) {
  return player.stall != Stall::none &&
         blocking_pids(player).contains(std::to_string(restorer_.pid()));
}

std::vector<std::string> Replay::blockers_of(const Player& player) {
  const std::set<std::string> pids = blocking_pids(player);
  std::vector<std::string> all;
  for (const auto& [connection, other] : players) {
    if (pids.contains(std::to_string(other.real->pid()))) all.push_back(connection);
  }
  return all;
}

// Waits until the statement has finished or waits for a lock. Returns whether it has been running.
bool Replay::moves(Player& player, microseconds patience) {
  const auto end = std::chrono::steady_clock::now() + statement_time_max;
  for (bool has_run = false; player.running; has_run = true, patience = usual_time) {
    if (const auto results = player.real->receive(patience)) {
      take_results(player, *results);
    } else if (!blocking_pids(player).empty()) {
      return has_run;
    } else if (std::chrono::steady_clock::now() > end) {
      throw kit::Refusal(fmt::format("this statement has not ended within {} s: {}",
                                     statement_time_max.count(),
                                     contents_.journal[*player.running].statement.shown()));
    }
  }
  return true;
}

std::vector<Replay::Player*> Replay::waiting_players() {
  std::vector<Player*> all;
  for (auto& [connection, player] : players) {
    if (player.running) all.push_back(&player);
  }
  std::ranges::sort(all, {}, &Player::running);
  return all;
}

void Replay::settle(bool stops) {
  for (bool has_moved = true; std::exchange(has_moved, false);) {
    for (Player* one : waiting_players()) {
      set_stopped(*one, false);
      has_moved |= moves(*one, microseconds(0));
      set_stopped(*one, stops && one->running);
    }
  }
}

}  // namespace scrutineer::postgres
