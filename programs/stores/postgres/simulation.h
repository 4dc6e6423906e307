// PostgreSQL for whole clients. Their bytes go to real connections of a private server.
//
// Each running simulation has its own server, since a server has one clock and one set of locks.
// The server does nearly everything itself, also its timeouts and the search for deadlocks. We only
// set its clock, and say which backend runs when (`turns.h`).
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <vector>

#include <nlohmann/json.hpp>

#include "programs/stores/postgres/database.h"
#include "programs/stores/postgres/relay.h"
#include "programs/stores/postgres/setup.h"

namespace scrutineer::postgres {

struct SimulatedServer {
  Database database{Server::Use::simulation};
  BackendPool backends{database.server()};
  const std::unique_ptr<Connection> viewer = database.server().connect(users_role);
};

/// Keeps the servers between runs. The class is thread-safe.
class ServerPool {
 public:
  [[nodiscard]] std::unique_ptr<SimulatedServer> take();
  void give_back(std::unique_ptr<SimulatedServer> server);

 private:
  std::mutex mutex_;
  std::vector<std::unique_ptr<SimulatedServer>> idle_;
};

/// One run. The public functions are those of `stores::Store`.
class Simulation {
 public:
  /// The first three arguments must outlive this object.
  Simulation(ServerPool& pool, const Setup& setup, stores::Effects& effects, bool explains);
  Simulation(const Simulation&) = delete;
  Simulation& operator=(const Simulation&) = delete;
  ~Simulation();

  [[nodiscard]] const nlohmann::json& view();
  [[nodiscard]] stores::Grant grant();
  [[nodiscard]] std::string label_of(stores::ConnectionId id, std::string_view request) const;
  void serve(const stores::Call& call);
  void close(stores::ConnectionId id);
  void restart();
  void advance(stores::Time now);
  [[nodiscard]] std::optional<stores::Time> next_timer() const;

 private:
  struct Client {
    Relay relay;
    ServerId node = no_server;
    std::string name = {};     // A name reads like "n1 c2".
    std::int64_t asked = 0;    // The clock showed this at its latest request.
    bool has_changed = false;  // Its open transaction may have changed rows or locks.
    Stall stall = Stall::none;
    stores::Time stall_time = {}, stall_end = {};
  };
  using Clients = std::map<stores::ConnectionId, Client>;

  void open(const stores::Call& call, const Message& first);
  void show_pids();
  void set_clock();
  [[nodiscard]] Milliseconds present() const { return setup_.epoch + now_.count() / 1000; }

  bool run(stores::ConnectionId id);
  void pass_replies(stores::ConnectionId id, Client& client);
  void note(const Relay::Finished& finished, Client& client);
  void settle();
  void end(stores::ConnectionId id);

  void begin_stalls(Client& client, stores::Time both);
  void end_stall(Client& client);

  void note_change(ServerId writer);
  using Locks = decltype(Contents::advisory_locks);
  Locks read_locks();
  void read_changes(ServerId writer);
  void read_view(ServerId writer);

  ServerPool& pool_;
  const Setup& setup_;
  stores::Effects& effects_;
  const bool explains_;
  std::unique_ptr<SimulatedServer> server_;
  Clients clients_;
  stores::Time now_{};
  std::int64_t clock_ = 0;  // This is a Unix time in microseconds.
  bool is_reusable_ = true;
  std::map<std::string, std::set<std::string>>
      tables_by_sql_;  // It remembers what each one writes.

  Contents first_, contents_;
  Milliseconds read_at_ = 0;  // The timestamps in `contents_` count from this Unix time.
  bool has_own_sql_ = false, is_table_locked_ = false;
  bool is_stale_ = false, may_have_new_schema_ = false;
  nlohmann::json view_;
  bool view_ages_ = false;
  stores::Time viewed_at_{};
  stores::Grant locks_;  // The advisory locks say this.
  bool may_have_locks_ = false, are_locks_stale_ = false;
  std::map<nlohmann::json, ServerId> writers_;  // The keys are values of the view's `holder`.
};

}  // namespace scrutineer::postgres
