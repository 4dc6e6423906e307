#include "programs/stores/zookeeper/server.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

namespace scrutineer::stores::zookeeper {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds tick_time(2000), timeout_min = 2 * tick_time, timeout_max = 20 * tick_time;

std::string password_of(SessionId session) { return Writer().int64(session).int64(session).bytes; }

}  // namespace

std::vector<Event> Server::serve(const Call& call) {
  const Request request = request_in(call.bytes);
  const auto found = connections_.find(call.connection);
  if ((found == connections_.end()) != (request.op == Op::connect))
    throw kit::Refusal("a connection to ZooKeeper must begin with a connect, and have only one");
  if (request.op == Op::connect) {
    connect(call, request);
    return {};
  }
  if (request.op != Op::auth) touch(sessions.at(found->second.session));
  const Result result = answer(call.connection, request);
  // A client hears of a change before the reply to the write that has made it.
  std::vector<Event> events = send_events();
  Writer out;
  out.int32(request.xid).int64(request.op == Op::auth ? 0 : tree.zxid);
  send(call.connection, out.int32(static_cast<int>(result.error)).raw(result.body).bytes,
       result.label.empty() ? label_of(result.error) : result.label);
  if (request.op == Op::close_session || result.error == Error::unimplemented)
    hang_up(call.connection);
  return events;
}

void Server::connect(const Call& call, const Request& request) {
  // The client has seen a later state, so it must look for another server.
  if (request.seen_zxid > tree.zxid) return hang_up(call.connection);
  const milliseconds timeout = std::clamp(request.timeout, timeout_min, timeout_max);
  SessionId id = request.session;
  hang_up_on(id);
  if (id == 0) {
    id = ++last_session_;
    ++tree.zxid;
  } else if (!sessions.contains(id) || request.data != password_of(id)) {
    id = 0;
  }
  Writer out;
  out.int32(0).int32(id == 0 ? 0 : timeout.count()).int64(id).text(password_of(id));
  if (request.has_read_only_flag) out.flag(false);
  send(call.connection, out.bytes,
       id == 0 ? "SessionExpired" : fmt::format("a session of {} ms", timeout.count()));
  if (id == 0) return hang_up(call.connection);
  touch(sessions[id] = {call.node, timeout});
  connections_[call.connection] = {id};
}

Result Server::answer(ConnectionId id, const Request& request) {
  auto& [session, watches] = connections_.at(id);
  switch (request.op) {
    case Op::connect:
    case Op::ping:
    case Op::auth: return {};
    case Op::check: return {Error::unimplemented};  // Only a multi may have it.
    case Op::close_session:
      tree.end_session(session);
      sessions.erase(session);
      return {};
    case Op::create:
    case Op::create2:
    case Op::create_container:
    case Op::remove:
    case Op::set_data:
    case Op::set_acl:
    case Op::multi: return tree.write(request, session, (epoch_ + now) / milliseconds(1));
    case Op::set_watches:
    case Op::set_watches2:
      for (const Event& one : watches.restore(request, tree)) send(id, one);
      return {};
    case Op::add_watch: return {watches.serve(request), Writer().int32(0).bytes};
    case Op::check_watches:
    case Op::remove_watches: return {watches.serve(request)};
    case Op::exists:
    case Op::get_data:
    case Op::get_acl:
    case Op::get_children:
    case Op::get_children2:
    case Op::get_ephemerals:
    case Op::count_descendants:
    case Op::sync: break;
  }
  Result result = tree.read(request, session);
  watches.add_for_read(request, result.error);
  return result;
}

// The real server ends sessions in batches, at its first tick after their timeout.
void Server::touch(Session& session) const {
  session.end = ((now + session.timeout) / tick_time + 1) * tick_time;
}

void Server::restart() {
  connections_.clear();
  for (auto& [id, one] : sessions) touch(one);
  next_reaping_ = now + reaping_interval;
}

void Server::expire(SessionId id) {
  if (explains_)
    effects_.notes.push_back(fmt::format("the session of n{} expires", int{sessions.at(id).node}));
  sessions.erase(id);
  tree.end_session(id);
  send_events();
  hang_up_on(id);
}

void Server::advance(Time time) {
  now = time;
  for (auto next = sessions.begin(); next != sessions.end();) {
    if (const auto [id, one] = *next++; one.end <= now) expire(id);
  }
  if (now == next_reaping_) {
    for (const std::string& path : tree.empty_containers()) {
      if (explains_) effects_.notes.push_back("the empty " + label_of_path(path) + " is deleted");
      tree.reap(path);
    }
    send_events();
  }
  // `next_timer` skips the rounds that have nothing to reap.
  while (next_reaping_ <= now) next_reaping_ += reaping_interval;
}

std::optional<Time> Server::next_timer() const {
  std::optional<Time> next;
  if (!tree.empty_containers().empty()) next = next_reaping_;
  for (const auto& [id, one] : sessions) next = std::min(one.end, next.value_or(one.end));
  return next;
}

void Server::send(ConnectionId id, const std::string& message, const std::string& label) {
  effects_.outputs.push_back(
      {id, Writer().text(message).bytes, explains_ ? label_of_path(label) : ""});
}

void Server::send(ConnectionId id, const Event& event) {
  constexpr std::array names = {"NodeCreated ", "NodeDeleted ", "NodeDataChanged ",
                                "NodeChildrenChanged "};
  constexpr int xid_of_events = -1, connected = 3;
  const auto type = static_cast<std::uint8_t>(event.type);
  Writer out;
  out.int32(xid_of_events).int64(event.zxid).int32(0).int32(type).int32(connected);
  send(id, out.text(event.path).bytes, names.at(type - 1U) + event.path);
}

std::vector<Event> Server::send_events() {
  for (const Event& event : tree.events) {
    for (auto& [id, one] : connections_) {
      if (one.watches.take(event)) send(id, event);
    }
  }
  return std::exchange(tree.events, {});
}

void Server::hang_up(ConnectionId id) {
  effects_.outputs.push_back({.connection = id, .closes = true});
  connections_.erase(id);
}

void Server::hang_up_on(SessionId session) {
  const auto found = std::ranges::find_if(
      connections_, [&](const auto& one) { return one.second.session == session; });
  if (found != connections_.end()) hang_up(found->first);
}

}  // namespace scrutineer::stores::zookeeper
