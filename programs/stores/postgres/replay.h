// Runs the entries of a journal on real connections, one after the other.
//
// A statement may wait for a lock. So after each entry, the replay goes on until every connection
// has either finished or waits, which the server tells us.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "programs/stores/postgres/contents.h"
#include "programs/stores/postgres/schemas.h"
#include "programs/stores/postgres/server.h"

namespace scrutineer::postgres {

/// Real connections that stay open from one replay to the next.
class ConnectionPool {
 public:
  explicit ConnectionPool(const Server& server) : server_(server) {}
  /// Returns a connection of the user's role that is as good as new.
  [[nodiscard]] Connection& take();
  /// Ends the statements, transactions and locks of all connections, and takes them back. Returns
  /// whether a statement was still running.
  [[nodiscard]] bool reset();

 private:
  const Server& server_;
  std::vector<std::unique_ptr<Connection>> all_;
  std::size_t taken_ = 0;
};

/// The functions throw kit::Refusal if the server fails.
class Replay {
 public:
  /// One connection of a node, and the real one that plays it.
  struct Player {
    Connection* real = nullptr;
    const Session* unapplied = nullptr;  // The first statement applies these settings.
    bool has_begun = false;
    std::optional<std::size_t> running = {};  // The statement of this entry has not finished.
    std::size_t first_open = 0;  // The transaction or the wait has begun with this entry.
    bool is_stopped = false;
    Stall stall = Stall::none;  // The running statement stops there, if it gets so far.
    /// The text of a byte argument depends on its type, so the server first describes the running
    /// statement. That may wait for a lock too.
    bool asks_types = false;
  };
  struct Finished {
    Reply reply;
    std::size_t during = 0;  // This entry has let the statement finish.
  };

  /// Takes the sessions' locks. REQUIRES: the server has the schema and the rows of
  /// `contents.base`.
  Replay(Server& server, Connection& restorer, ConnectionPool& pool, const Schema& schema,
         const Contents& contents, Milliseconds present);
  Replay(const Replay&) = delete;
  Replay& operator=(const Replay&) = delete;
  ~Replay();

  /// Returns false if an entry finds its connection still waiting, so that the journal no longer
  /// fits.
  [[nodiscard]] bool run();
  /// Returns the connections for whose locks this one waits.
  [[nodiscard]] std::vector<std::string> blockers_of(const Player& player);
  [[nodiscard]] bool has_stalled(const Player& player);

  std::map<std::string, Player> players;
  std::vector<std::optional<Finished>> finished;  // Each entry of the journal has an element.

 private:
  Player& player_of(const std::string& connection);
  [[nodiscard]] bool take(const Entry& entry);
  void send(Player& player, const Statement& statement);
  void send_with_arguments(Connection& real, const Statement& statement,
                           std::vector<Oid> types) const;
  void begin_session(Player& player, const Statement& statement);
  void set_stall(Player& player, Stall stall);
  [[nodiscard]] std::set<std::string> blocking_pids(const Player& player);
  void cancel(Player& player, const Error& error);
  [[nodiscard]] bool has_order(const Entry& entry) const;
  void take_results(Player& player, const std::vector<Result>& results);
  [[nodiscard]] bool moves(Player& player, std::chrono::microseconds patience);
  [[nodiscard]] std::vector<Player*> waiting_players();
  void settle(bool stops);

  Server& server_;
  Connection& restorer_;
  ConnectionPool& pool_;
  const Schema& schema_;
  const Contents& contents_;
  const Milliseconds present_;
  std::size_t position_ = 0;
};

}  // namespace scrutineer::postgres
