// One ZooKeeper server with its default settings: the sessions, their connections and their time.
#pragma once

#include "programs/stores/zookeeper/watches.h"

namespace scrutineer::stores::zookeeper {

struct Session {
  ServerId node;
  Time timeout;
  Time end = {};
};

/// The functions are those of `Store`, and add to `effects`.
class Server {
 public:
  /// `epoch` is the Unix time at the start.
  Server(Effects& effects, Time epoch, bool explains)
      : effects_(effects), epoch_(epoch), explains_(explains) {}

  /// Returns what the request has changed.
  std::vector<Event> serve(const Call& call);
  void close(ConnectionId connection) { connections_.erase(connection); }
  void restart();
  void advance(Time time);
  [[nodiscard]] std::optional<Time> next_timer() const;
  /// Ends a session that its client has not closed.
  void expire(SessionId id);

  Tree tree;
  std::map<SessionId, Session> sessions;
  Time now = {};

 private:
  struct Connection {
    SessionId session;
    Watches watches = {};
  };

  void connect(const Call& call, const Request& request);
  Result answer(ConnectionId id, const Request& request);
  void touch(Session& session) const;
  void send(ConnectionId id, const std::string& message, const std::string& label);
  void send(ConnectionId id, const Event& event);
  std::vector<Event> send_events();
  void hang_up(ConnectionId id);
  void hang_up_on(SessionId session);

  Effects& effects_;
  Time epoch_;
  bool explains_;
  std::map<ConnectionId, Connection> connections_;
  SessionId last_session_ = SessionId{1} << 56;  // The top byte is the number of the server.
  Time next_reaping_ = reaping_interval;

  static constexpr Time reaping_interval = std::chrono::minutes(1);
};

}  // namespace scrutineer::stores::zookeeper
