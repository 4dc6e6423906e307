#include "programs/stores/redis/sessions.h"

#include <cmath>

#include <fmt/format.h>
#include <poll.h>
#include <re2/re2.h>

#include "programs/stores/redis/comparisons.h"
#include "programs/stores/redis/refusals.h"

namespace scrutineer::redis {
namespace {

using stores::ConnectionId;

// The server reads and writes at least this much of a connection in each round of its loop.
constexpr std::size_t bytes_per_round = 16'000;

// Returns nothing unless the command may block. A timeout of 0 never ends.
std::optional<Milliseconds> timeout_of(const Words& command) {
  static const RE2 popping("B(LPOP|RPOP|RPOPLPUSH|LMOVE|ZPOPMIN|ZPOPMAX|[LZ]MPOP)");
  const auto time_in = [](const std::string& word, double unit) {
    const double time = std::ceil(std::strtod(word.c_str(), nullptr) * unit - 1e-6);
    return time > 0 && time < 1e13 ? static_cast<Milliseconds>(time) : 0;
  };
  if (command.size() > 1 && command[0].starts_with('B') && RE2::FullMatch(command[0], popping))
    return time_in(command[0].ends_with("MPOP") ? command[1] : command.back(), 1000);
  for (std::size_t k = 1; command[0].starts_with("XREAD") && k + 1 < command.size(); ++k) {
    if (has_word(command, k, "BLOCK")) return time_in(command[k + 1], 1);
  }
  return std::nullopt;
}

// A server that lacks a replica rejects the same writes as a replica does, in other words.
bool becomes_read_only(Value& reply) {
  static const RE2 error(R"((^|\r\n)(-[^\r]*?)NOREPLICAS Not enough good replicas to write\.)",
                         RE2::Latin1);
  if (RE2::GlobalReplace(&reply.bytes, error,
                         R"(\1\2READONLY You can't write against a read only replica.)") == 0)
    return false;
  reply = value_in(reply.bytes).value_or(reply);
  return true;
}

}  // namespace

Sessions::Sessions(Pool& pool, Keyspace& keyspace, stores::Effects& effects, bool explains)
    : server_(pool.lend()), keyspace_(keyspace), effects_(effects), explains_(explains) {
  server_->set_clock(keyspace.setup.epoch * 1000);
  restart();
  restarted_at_ = -std::chrono::hours(24);  // Some clients distrust a server that is new.
  server_->ask({{"FUNCTION", "FLUSH"}});
  server_->restore({});
}

void Sessions::restart() {
  server_->ask({{"CLIENT", "KILL", "USER", "default"},
                {"CONFIG", "SET", "notify-keyspace-events", "", "min-replicas-to-write", "0"},
                {"SCRIPT", "FLUSH"},
                {"EVAL", "math.randomseed(0)", "0"}});
  sessions_.clear();
  restarted_at_ = now_;
}

bool Sessions::change(stores::Change change) {
  const std::string name = keyspace_.grant().name;
  if (change == stores::Change::compaction || keyspace_.holder() == no_server) return false;
  if (change == stores::Change::failover) {
    server_->restore(keyspace_.keys = replica_);
    return true;
  }
  for (const int number : databases_)
    server_->ask({{"SELECT", std::to_string(number)}, {"DEL", name}});
  server_->ask({{"PING"}});
  (void)keyspace_.apply({no_server, 0, {}}, server_->written_keys(keyspace_.keys, databases_));
  collect();
  return true;
}

void Sessions::close(ConnectionId id) {
  const auto ended = sessions_.extract(id);
  // The server might notice a closed socket only after the next request.
  if (ended) server_->ask({{"CLIENT", "KILL", "ID", ended.mapped().real_id}});
}

void Sessions::serve(const stores::Call& call) {
  check_address(address_, std::string(call.address));
  Session& session = sessions_[call.connection];
  if (session.connection == nullptr) {
    session.connection = server_->connect();
    session.connection->send(bytes_of({"CLIENT", "ID"}));
    session.real_id = session.connection->next().plain.dump();
  }
  const Words command = command_in(call.bytes).value().words;
  session.waiting.push_back({command, call.node, call.grant, call.is_rejected});
  serve_waiting();
}

void Sessions::serve_waiting() {
  for (auto one = sessions_.begin(); one != sessions_.end();) {
    auto& [id, session] = *one++;
    if (session.is_blocked || session.waiting.empty()) continue;
    const Request request = std::move(session.waiting.front());
    session.waiting.pop_front();
    run(id, session, request);
    collect();
    one = sessions_.begin();
  }
}

void Sessions::run(ConnectionId id, Session& session, const Request& request) {
  const Words command = with_comparison_as_script(request.command, server_->installed);
  check_command(command, server_->installed);
  const std::string bytes = bytes_of(for_server(id, command));
  if (request.is_rejected) server_->ask({{"CONFIG", "SET", "min-replicas-to-write", "1"}});
  session.connection->send(bytes);
  std::vector<Value> replies;
  if (const std::optional<Milliseconds> timeout = timeout_of(command)) {
    for (std::size_t k = 0; k < 2 + bytes.size() / bytes_per_round; ++k) server_->ask({{"PING"}});
    replies = session.connection->arrived();
    session.is_blocked = replies.empty();
    if (session.is_blocked && timeout > 0) session.deadline = now_ms() + *timeout;
  } else {
    replies.push_back(session.connection->next());
  }
  if (request.is_rejected) server_->ask({{"CONFIG", "SET", "min-replicas-to-write", "0"}});
  check_denial(server_->denied_command(), false);
  const bool is_queued = !replies.empty() && replies[0].bytes == "+QUEUED\r\n";
  for (Value& reply : replies) {
    check_reply(request.command, reply.plain, server_->installed);
    if (request.is_rejected && becomes_read_only(reply)) effects_.has_rejected = true;
    if (command[0] == "HELLO" && reply.plain.is_array()) {
      RE2::Replace(&reply.bytes, R"(\nid\r\n:\d+)", fmt::format("\nid\r\n:{}", id));
      reply.plain = "OK";
    }
    add_output(id, std::move(reply));
  }
  note_keys(session, request, replies.empty() ? nullptr : &effects_.outputs.back(), is_queued);
}

Words Sessions::for_server(ConnectionId id, Words command) {
  // A plain client may ask once whether this is a cluster. A cluster's client goes on asking.
  constexpr int cluster_questions_max = 12;
  const std::string name = command[0];
  if (name == "CLUSTER" && !has_written_ && ++cluster_questions_ > cluster_questions_max)
    refuse_cluster("a cluster of Redis");
  if (name == "AUTH") return {"AUTH", "default", "any"};
  if (name == "CLIENT" && has_word(command, 1, "ID"))
    return {"EVAL", fmt::format("return {}", id), "0"};
  if (name == "INFO") {
    const std::int64_t seconds = (now_ - restarted_at_).count() / 1'000'000;
    return instead_of_info(server_->installed,
                           fmt::format("uptime_in_seconds:{}\r\nrun_id:{:040x}\r\n", seconds,
                                       static_cast<std::uint64_t>(restarted_at_.count())));
  }
  int number = 0;
  if (name == "SELECT" && RE2::FullMatch(command.back(), R"((\d+))", &number) &&
      number < Server::databases)
    databases_.insert(number);
  for (std::size_t k = 1; (name == "HELLO" || name == "CLIENT") && k + 1 < command.size(); ++k) {
    if (name == "HELLO" && has_word(command, k, "AUTH")) command[k + 1] = "default";
    if (has_word(command, k, "REDIRECT") && RE2::FullMatch(command[k + 1], R"((\d+))", &number))
      command[k + 1] = sessions_.contains(number) ? sessions_.at(number).real_id : "0";
  }
  return command;
}

void Sessions::note_keys(Session& session, const Request& request, stores::Output* reply,
                         bool is_queued) {
  const std::string& name = request.command[0];
  const Setup& setup = keyspace_.setup;
  if (setup.protects && script_of(request.command).find(setup.lease.value_or("")) != name.npos)
    do_scripts_name_lease_ = true;
  if (is_queued) return session.queued.push_back(request.command);
  if (name == "WATCH") return;
  std::vector<Words> commands = std::exchange(session.queued, {});
  if (name != "EXEC") commands = {request.command};
  const Keys written = server_->written_keys(keyspace_.keys, databases_);
  for (const auto& [key, value] : written)  // The calls of a search name a key in the same way.
    effects_.written.push_back(nlohmann::json(escaped(key.first)).dump());
  has_written_ |= !written.empty();
  if (!written.empty() && keyspace_.holder() == no_server) replica_ = keyspace_.keys;
  const bool may_read_lease = do_scripts_name_lease_ && (name == "EVALSHA" || name == "FCALL");
  const int grant =
      keyspace_.apply({request.node, request.grant, commands, may_read_lease}, written).grant;
  if (reply != nullptr && !reply->bytes.starts_with('-')) reply->grant = grant;
}

void Sessions::add_output(ConnectionId id, Value value) {
  effects_.outputs.push_back(
      {id, std::move(value.bytes), explains_ ? label_of_reply(value.plain) : ""});
}

void Sessions::collect() {
  std::vector<pollfd> ends;
  for (const auto& [id, one] : sessions_) ends.push_back({one.connection->socket(), POLLIN, 0});
  while (poll(ends.data(), ends.size(), 0) < 0 && errno == EINTR) {
  }
  std::size_t size = 0;
  for (auto end = ends.begin(); auto& [id, session] : sessions_) {
    if (end++->revents == 0 && !session.connection->has_unread()) continue;
    for (Value& value : session.connection->arrived()) {
      size += value.bytes.size();
      if (!value.bytes.starts_with('>'))
        std::tie(session.is_blocked, session.deadline) = std::pair(false, std::nullopt);
      add_output(id, std::move(value));
    }
    if (!session.connection->is_open()) effects_.outputs.push_back({id, "", "", true});
  }
  std::erase_if(sessions_, [](const auto& one) { return !one.second.connection->is_open(); });
  if (size < bytes_per_round) return;
  server_->ask({{"PING"}});
  server_->ask({{"PING"}});
  collect();
}

void Sessions::advance(stores::Time now) {
  const bool is_due = next_timer().value_or(stores::Time::max()) <= now;
  const Keys expired = keyspace_.pass(now.count() / 1000 - now_ms(), 0);
  now_ = now;
  server_->set_clock(keyspace_.setup.epoch * 1000 + now.count());
  if (!is_due) return;
  // A key expires when it is looked at, and a blocked command ends in the server's next round.
  std::vector<Words> commands = {{"PING"}};
  for (const auto& [name, key] : expired) {
    commands.insert(commands.end(),
                    {{"SELECT", std::to_string(name.second)}, {"EXISTS", name.first}});
    if (explains_)
      effects_.notes.push_back(fmt::format("the key {} expires", label_of_reply(name.first)));
  }
  server_->ask(commands);
  server_->ask({{"PING"}});
  (void)server_->written_keys({}, {});  // An expiry is not a write of the next call.
  collect();
  for (auto& [id, one] : sessions_) {
    if (one.deadline && one.deadline < now_ms()) ++*one.deadline;  // The server may round up.
  }
  serve_waiting();
}

// Redis ends a key or a wait in the millisecond after its time.
std::optional<stores::Time> Sessions::next_timer() const {
  std::optional<Milliseconds> first;
  const auto note = [&](Milliseconds time) { first = std::min(first.value_or(time), time); };
  for (const auto& [name, key] : keyspace_.keys) {
    if (key.left) note(now_ms() + std::min<Milliseconds>(*key.left, 1e13));
  }
  for (const auto& [id, one] : sessions_) {
    if (one.deadline) note(*one.deadline);
  }
  return first ? std::optional(stores::Time((*first + 1) * 1000)) : std::nullopt;
}

}  // namespace scrutineer::redis
