// Serves the connections of a simulation. Each one has a real connection to the run's own server.
//
// We pass one request at a time, and then collect all that the server has sent, in the order of the
// connections. So nothing depends on the machine's timing.
#pragma once

#include <deque>

#include "programs/stores/redis/server.h"
#include "programs/stores/store.h"

namespace scrutineer::redis {

/// `Store` documents the functions. They throw Obstacle or kit::Refusal.
class Sessions {
 public:
  /// The arguments must outlive this object.
  Sessions(Pool& pool, Keyspace& keyspace, stores::Effects& effects, bool explains);

  void serve(const stores::Call& call);
  void close(stores::ConnectionId id);
  void restart();
  bool change(stores::Change change);
  void advance(stores::Time now);
  [[nodiscard]] std::optional<stores::Time> next_timer() const;

 private:
  struct Request {
    Words command;
    ServerId node;
    int grant;
    bool is_rejected;
  };
  struct Session {
    std::unique_ptr<Connection> connection;
    std::string real_id = {};
    std::deque<Request> waiting = {};  // They wait behind a blocked command.
    std::vector<Words> queued = {};    // They wait for EXEC.
    bool is_blocked = false;
    std::optional<Milliseconds> deadline = {};  // The blocked command ends then.
  };

  [[nodiscard]] Milliseconds now_ms() const { return now_.count() / 1000; }
  void serve_waiting();
  void run(stores::ConnectionId id, Session& session, const Request& request);
  [[nodiscard]] Words for_server(stores::ConnectionId id, Words command);
  void note_keys(Session& session, const Request& request, stores::Output* reply, bool is_queued);
  void add_output(stores::ConnectionId id, Value value);
  void collect();

  std::shared_ptr<Server> server_;
  Keyspace& keyspace_;
  stores::Effects& effects_;
  bool explains_;
  stores::Time now_{}, restarted_at_{};
  std::map<stores::ConnectionId, Session> sessions_;
  Keys replica_;  // It has the keys as they were before the last grant.
  std::set<int> databases_ = {0};
  std::string address_;
  bool has_written_ = false, do_scripts_name_lease_ = false;
  int cluster_questions_ = 0;
};

}  // namespace scrutineer::redis
