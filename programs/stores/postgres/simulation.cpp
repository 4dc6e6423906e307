#include "programs/stores/postgres/simulation.h"

#include <algorithm>
#include <csignal>

#include <fmt/format.h>
#include <re2/re2.h>

#include "model/kit/condition.h"
#include "model/user_text.h"
#include "programs/stores/postgres/labels.h"
#include "programs/stores/postgres/stalls.h"
#include "programs/stores/postgres/views.h"

namespace scrutineer::postgres {
namespace {

using nlohmann::json;
using stores::ConnectionId;
using stores::Time;

constexpr std::size_t clients_max = 200;
constexpr int first_shown_pid = 1000;

// The restorer's own advisory locks only make statements stall.
constexpr const char* held_locks_sql = R"sql(
SELECT pid, CASE WHEN objsubid = 2 THEN classid::int || ', ' || objid::int
  ELSE (classid::int::int8 << 32 | objid::int8)::text END, locktype, mode
FROM pg_lock_status() WHERE locktype = 'advisory' AND granted AND pid <> scrutineer.real_pid()
  OR locktype = 'relation' AND mode = 'AccessExclusiveLock' ORDER BY 2)sql";

std::optional<Code> code_in(std::string_view request) {
  if (request[0] != 0) return std::nullopt;
  return Code(Fields{request.substr(4)}.number(4));
}

}  // namespace

std::unique_ptr<SimulatedServer> ServerPool::take() {
  if (const std::lock_guard lock(mutex_); !idle_.empty()) {
    std::unique_ptr<SimulatedServer> server = std::move(idle_.back());
    idle_.pop_back();
    return server;
  }
  return std::make_unique<SimulatedServer>();
}

void ServerPool::give_back(std::unique_ptr<SimulatedServer> server) {
  const std::lock_guard lock(mutex_);
  idle_.push_back(std::move(server));
}

Simulation::Simulation(ServerPool& pool, const Setup& setup, stores::Effects& effects,
                       bool explains)
    : pool_(pool),
      setup_(setup),
      effects_(effects),
      explains_(explains),
      server_(pool.take()),
      first_(server_->database.begin_run(setup.scripts, setup.epoch)),
      contents_(first_),
      read_at_(setup.epoch) {
  set_clock();
  show_pids();
  read_changes(no_server);
}

Simulation::~Simulation() {
  try {
    if (!is_reusable_) return;
    while (!clients_.empty()) end(clients_.begin()->first);
    pool_.give_back(std::move(server_));
  } catch (const std::runtime_error&) {  // NOLINT(*-empty-catch): the next run gets a new server.
  }
}

// ---- time

// Each statement begins a microsecond after the one before, so that timestamps keep their order.
void Simulation::set_clock() {
  clock_ = std::max(clock_ + 1, setup_.epoch * 1000 + now_.count());
  server_->database.server().set_clock(clock_);
}

std::optional<Time> Simulation::next_timer() const {
  std::optional<Time> next;
  const auto heed = [&](Time one) { next = std::min(next.value_or(one), one); };
  for (const auto& [id, client] : clients_) {
    if (const std::int64_t alarm = client.relay.backend->alarm(); alarm != 0)
      heed(std::max(now_, Time(alarm - setup_.epoch * 1000)));
    if (client.stall != Stall::none) heed(client.stall_end);
  }
  const Time tick(setup_.tick * 1000);
  if (view_ages_ && view_.contains("holder")) heed((now_ / tick + 1) * tick);
  return next;
}

void Simulation::advance(Time now) {
  now_ = now;
  set_clock();
  for (;;) {
    const auto due = std::ranges::find_if(clients_, [&](const auto& one) {
      const std::int64_t alarm = one.second.relay.backend->alarm();
      return (alarm != 0 && alarm <= clock_) ||
             (one.second.stall != Stall::none && one.second.stall_end <= now_);
    });
    if (due == clients_.end()) return;
    Client& client = due->second;
    if (client.stall != Stall::none && client.stall_end <= now_) {
      end_stall(client);
    } else {
      client.relay.backend->signal(SIGALRM);
    }
    run(due->first);
    settle();
  }
}

// ---- requests

std::string Simulation::label_of(ConnectionId id, std::string_view request) const {
  if (const std::optional<Code> code = code_in(request))
    return code == Code::cancel ? "a cancel" : code >= Code::tls ? "a request for TLS" : "a login";
  if (request[0] == 'X') return "a logout";
  static const Relay unknown(nullptr);
  const Relay& relay = clients_.contains(id) ? clients_.at(id).relay : unknown;
  const std::vector<Statement> statements = relay.statements_in(request, std::nullopt);
  return statements.empty() ? "the rest of a call" : postgres::label_of(statements.back());
}

void Simulation::serve(const stores::Call& call) {
  const ConnectionId id = call.connection;
  std::string_view bytes = call.bytes;
  set_clock();
  if (!clients_.contains(id)) return open(call, take_message(bytes).value());
  if (bytes[0] == 'X') {
    close(id);
    return effects_.outputs.push_back({.connection = id, .closes = true});
  }
  Client& client = clients_.at(id);
  const bool may_stall = call.may_stall && !call.is_rejected && !client.relay.is_busy();
  if (may_stall || explains_) {
    for (const Statement& one : client.relay.statements_in(bytes, present())) {
      if (explains_ && !one.is_prepare) effects_.notes.push_back(printable(one.shown()));
      if (may_stall && client.stall == Stall::none && !one.is_prepare &&
          could_stall(one, !client.relay.is_idle(), has_own_sql_))
        begin_stalls(client, call.stall_time);
    }
  }
  client.asked = clock_;
  effects_.has_rejected |= client.relay.send(bytes, call.is_rejected);
  run(id);
  settle();
}

// The runtimes' TLS passes plain bytes, so we may agree to it.
void Simulation::open(const stores::Call& call, const Message& first) {
  const ConnectionId id = call.connection;
  const std::optional<Code> code = code_in(first.whole);
  if (code == Code::tls || code == Code::gss)
    return effects_.outputs.push_back({id, code == Code::tls ? "S" : "N", "the reply"});
  if (code == Code::cancel) {
    effects_.outputs.push_back({.connection = id, .closes = true});
    const auto pid = static_cast<int>(Fields{first.body.substr(4)}.number(4));
    const auto found = clients_.find(pid - first_shown_pid);
    if (found == clients_.end() || !found->second.relay.is_busy()) return;
    found->second.relay.backend->signal(SIGINT);
    return settle();
  }
  if (!code || clients_.size() == clients_max) {
    const std::string error =
        code ? error_message("FATAL", "53300", "sorry, too many clients already")
             : error_message("FATAL", "08P01", "invalid startup packet");
    return effects_.outputs.push_back({id, error, "an error", true});
  }
  std::string name;
  for (int k = 1; name.empty() || std::ranges::count(clients_, name, [](auto& one) {
                                    return one.second.name;
                                  }) > 0;)
    name = fmt::format("n{} c{}", static_cast<int>(call.node), k++);
  Relay relay(server_->backends.take(own_startup(first)));
  relay.backend->received = relay.backend->greeting;
  Client& client = clients_.emplace(id, Client{std::move(relay), call.node, name}).first->second;
  show_pids();
  pass_replies(id, client);
}

void Simulation::show_pids() {
  std::string text = R"({"0":0)";
  for (const auto& [id, client] : clients_)
    text += fmt::format(R"(,"{}":{})", client.relay.backend->pid(), first_shown_pid + id);
  auto& shown = server_->database.server().turns().shown_pids;
  shown.fill(' ');
  (text + '}').copy(shown.data(), shown.size());
}

// Gives a backend its turn, and returns whether it had anything to do. The client may then be gone.
bool Simulation::run(ConnectionId id) {
  Client& client = clients_.at(id);
  const bool was_reusable = std::exchange(is_reusable_, false);
  const bool has_run = client.relay.backend->take_turn();
  if (has_run) pass_replies(id, client);
  is_reusable_ = was_reusable;
  return has_run;
}

void Simulation::pass_replies(ConnectionId id, Client& client) {
  const auto shown_pid = [&](int real) {
    const auto found = std::ranges::find(
        clients_, real, [](const auto& one) { return one.second.relay.backend->pid(); });
    return found == clients_.end() ? first_shown_pid : first_shown_pid + found->first;
  };
  Relay::Replies replies =
      client.relay.receive(shown_pid, explains_ ? std::optional(present()) : std::nullopt);
  for (const Relay::Finished& one : replies.finished) note(one, client);
  const bool closes = client.relay.backend->has_ended(), is_busy = client.relay.is_busy();
  if (explains_ && !replies.shown.error.empty())
    effects_.notes.push_back(printable(replies.shown.shown()));
  if (explains_ && is_busy && replies.bytes.empty() && client.asked == clock_)
    effects_.notes.emplace_back("the store has not finished it yet");
  if (!replies.bytes.empty() || closes) {
    const bool is_event = replies.has_notification && replies.finished.empty();
    const std::string label = !explains_ ? ""
                              : is_event ? "a notification"
                                         : postgres::label_of(replies.shown);
    const stores::Time waited(is_event ? 0 : clock_ - client.asked);
    effects_.outputs.push_back({id, std::move(replies.bytes), label, closes, 0, waited});
  }
  while (client.stall != Stall::none && !is_busy) end_stall(client);
  const ServerId node = client.node;
  // A statement that waits may have locked a table, or wait to do so.
  const bool has_changed = client.has_changed || is_table_locked_ || is_busy || closes;
  client.has_changed &= !client.relay.is_idle();
  if (closes) end(id);
  if (has_changed) note_change(node);
}

void Simulation::note(const Relay::Finished& finished, Client& client) {
  const Statement statement{finished.sql};
  const Reply reply{{{{}, {}, finished.tag}}, {}, finished.error};
  if (const std::string why = reply.obstacle(statement, true); !why.empty())
    throw kit::Refusal(printable(fmt::format("{}: {}", one_line(finished.sql, 120), why)));
  if (!finished.error.empty() && finished.error.at("code") == "53100")
    stores::throw_full_disk("PostgreSQL", server_->database.server().folder());
  setup_.failures.note(setup_.hello, finished.sql, finished.error);
  const bool has_rows = !finished.tag.empty() && !finished.tag.ends_with(" 0");
  auto [known, is_new] = tables_by_sql_.try_emplace(finished.sql);
  if (is_new) known->second = tables_written_by(code_of(finished.sql));
  const std::set<std::string>& tables = known->second;
  if (has_rows) effects_.written.insert(effects_.written.end(), tables.begin(), tables.end());
  if (has_rows && !finished.is_false && statement.mentions("advisory_lock"))
    effects_.written.emplace_back("(a session)");
  static const RE2 definition("(CREATE|ALTER|DROP|DO|CALL).*");
  may_have_new_schema_ |= RE2::FullMatch(finished.tag, definition);
  const bool is_query =
      finished.tag.starts_with("SELECT") && tables.empty() && !statement.mentions("create");
  const bool is_empty =
      finished.tag.ends_with(" 0") && !finished.tag.starts_with("SELECT") && tables.size() == 1;
  may_have_locks_ |= has_own_sql_ || statement.mentions("advisory");
  client.has_changed |= has_own_sql_ || statement.mentions("advisory") ||
                        !(is_query || is_empty || finished.tag == "BEGIN");
}

// Whatever a backend has done may have freed a lock. The longest waiter goes on first.
void Simulation::settle() {
  for (bool has_run = true; std::exchange(has_run, false);) {
    std::vector<std::pair<std::int64_t, ConnectionId>> waiting;
    for (const auto& [id, client] : clients_) {
      if (client.relay.is_busy() || client.relay.listens) waiting.emplace_back(client.asked, id);
    }
    std::ranges::sort(waiting);
    for (const auto& [asked, id] : waiting) has_run = has_run || run(id);
  }
}

// ---- the ends of connections

void Simulation::end(ConnectionId id) {
  Client client = std::move(clients_.extract(id).mapped());
  // The backend gets its signal before its next turn, so the statement does not go on.
  while (client.stall != Stall::none) end_stall(client);
  client.relay.end(server_->backends);
}

void Simulation::close(ConnectionId id) {
  // A real statement would have ended by now, unless it waits for a lock.
  while (clients_.contains(id) && clients_.at(id).stall != Stall::none) {
    end_stall(clients_.at(id));
    run(id);
  }
  std::erase_if(effects_.outputs, [&](const stores::Output& one) { return one.connection == id; });
  if (clients_.contains(id)) end(id);
  note_change(no_server);
  settle();
}

void Simulation::restart() {
  while (!clients_.empty()) end(clients_.begin()->first);
  note_change(no_server);
}

// ---- stalls

// The triggers of `server.cpp` wait for these locks.
void Simulation::begin_stalls(Client& client, Time both) {
  (void)server_->database.restorer().run(
      fmt::format("SELECT pg_advisory_lock(scrutineer.stall_key(place), {}) FROM "
                  "generate_series(1, 2) AS place",
                  client.relay.backend->pid()));
  client.stall = Stall::before_write;
  client.stall_time = both / 2;
  client.stall_end = now_ + client.stall_time;
}

void Simulation::end_stall(Client& client) {
  (void)server_->database.restorer().run(
      fmt::format("SELECT pg_advisory_unlock(scrutineer.stall_key({}), {})",
                  static_cast<int>(client.stall), client.relay.backend->pid()));
  client.stall = client.stall == Stall::before_write ? Stall::before_commit : Stall::none;
  client.stall_end = now_ + client.stall_time;
}

// ---- what properties and traces see

// Reading costs more than most statements, and most runs never ask for the view.
void Simulation::note_change(ServerId writer) {
  is_stale_ = true;
  are_locks_stale_ = may_have_locks_;
  if (explains_ || may_have_new_schema_ || view_.contains("holder")) read_changes(writer);
}

Simulation::Locks Simulation::read_locks() {
  Locks all;
  is_table_locked_ = are_locks_stale_ = false;
  locks_ = {};
  const Result locks = server_->database.restorer().run(held_locks_sql).back();
  for (const std::vector<Text>& row : locks.rows) {
    const auto owner = std::ranges::find(clients_, std::stoi(row[0].value()), [](const auto& one) {
      return one.second.relay.backend->pid();
    });
    is_table_locked_ |= row[2] == "relation";
    if (owner == clients_.end() || row[2] == "relation") continue;
    all.emplace_back(row[1].value(), owner->second.name);
    if (row[3] != "ExclusiveLock") continue;
    locks_.is_ambiguous |= locks_.holder != no_server;
    locks_.sessions.insert(locks_.holder = owner->second.node);
  }
  std::ranges::sort(all);
  return all;
}

void Simulation::read_changes(ServerId writer) {
  Database& database = server_->database;
  Contents after{.latest = {.tables = contents_.latest.tables}};
  is_stale_ = false;
  after.advisory_locks = read_locks();
  if (!is_table_locked_) {
    const Schema& schema = database.latest_schema();
    has_own_sql_ = schema.has_own_sql;
    may_have_new_schema_ = false;
    if (explains_ || setup_.view_sql.empty()) {
      after.latest.tables = schema.rows(database.restorer(), present());
      for_each_time(contents_, [&](Milliseconds& one) { one -= present() - read_at_; });
      read_at_ = present();
    }
  }
  if (explains_) {
    for (const std::string& one : changes_between(contents_, after))
      effects_.notes.push_back(printable(one));
  }
  contents_ = std::move(after);
  read_view(writer);
}

void Simulation::read_view(ServerId writer) {
  static const RE2 clock(R"((?i)\b(now|age|current_\w+|local\w+|\w+_timestamp)\b)");
  if (setup_.view_sql.empty()) {
    view_ = usual_view(contents_, first_);
    return;
  }
  if (is_table_locked_) return;  // The query would wait.
  server_->viewer->send(setup_.view_sql, {}, {});
  Reply reply = Reply::of(server_->viewer->await(), true, present());
  setup_.failures.note(setup_.hello, setup_.view_sql, reply.error);
  view_ages_ = has_own_sql_ || RE2::PartialMatch(setup_.view_sql, clock);
  viewed_at_ = now_;
  for (Reply::Part& part : reply.parts) {
    for_each_time(part.rows, [&](Milliseconds& one) {
      one = (one / setup_.tick + (one % setup_.tick > 0 ? 1 : 0)) * setup_.tick;
      view_ages_ = true;
    });
  }
  json member = view_member(setup_.view_sql, reply);
  if (member.contains("unsupported")) throw kit::Refusal(member["unsupported"].get<std::string>());
  const json before = std::exchange(view_, std::move(member["view"]));
  const json holder = view_.value("holder", json());
  if (writer != no_server && !before.is_null() && holder != before.value("holder", json()))
    writers_[holder] = writer;
}

const json& Simulation::view() {
  if (is_stale_) read_changes(no_server);
  if (view_ages_ && viewed_at_ != now_) read_view(no_server);
  return view_;
}

// An open transaction may hold a lock on a row or a table, which also goes with its connection.
stores::Grant Simulation::grant() {
  if (are_locks_stale_) (void)read_locks();
  stores::Grant grant = locks_;
  for (const auto& [id, client] : clients_) {
    if (!client.relay.is_idle() && !client.relay.is_busy()) grant.sessions.insert(client.node);
  }
  if (!view_.contains("holder")) return grant;
  const json& holder = view().at("holder");
  const bool is_free = holder.is_null() || holder == json("") || holder == false;
  return {is_free || !writers_.contains(holder) ? no_server : writers_[holder], {}, grant.sessions};
}

}  // namespace scrutineer::postgres
