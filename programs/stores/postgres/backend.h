// Real connections that carry a client's own bytes, and run only in their turns (`turns.h`).
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "programs/stores/postgres/server.h"
#include "programs/stores/postgres/turns.h"

namespace scrutineer::postgres {

/// Not thread-safe. The functions throw kit::Refusal if the server fails.
class Backend {
 public:
  /// `its_startup` is the first message of the connection. The server may reject it.
  Backend(const Server& server, std::string its_startup);
  Backend(const Backend&) = delete;
  Backend& operator=(const Backend&) = delete;
  /// Waits until the process has released its locks.
  ~Backend();

  /// Lets the backend run until it waits for its client or for a lock, and appends to `received`.
  /// Returns whether it had anything to do.
  bool take_turn();
  /// The backend acts on the signal in its next turn.
  void signal(int number);
  /// Ends the transaction and forgets the session. Returns whether the backend is as good as new.
  /// REQUIRES: it has answered all that it was sent.
  [[nodiscard]] bool reset();

  [[nodiscard]] bool has_ended() const { return turn_ == nullptr || turn_->has_exited; }
  [[nodiscard]] int pid() const { return pid_; }
  /// Returns the Unix time, in microseconds, at which one of its timeouts may run out, or else 0.
  [[nodiscard]] std::int64_t alarm() const { return has_ended() ? 0 : turn_->alarm; }

  const std::string startup;
  std::string greeting;  // This is the server's answer to `startup`.
  std::string unsent, received;

 private:
  void log_in(const Server& server);
  [[nodiscard]] bool waits_for_end_of_turn();
  std::size_t read_all();

  const int socket_;
  int pid_ = 0;
  Turn* turn_ = nullptr;
};

/// A new backend costs milliseconds, and many programs connect for each statement.
class BackendPool {
 public:
  explicit BackendPool(const Server& server) : server_(server) {}
  [[nodiscard]] std::unique_ptr<Backend> take(const std::string& startup);
  /// REQUIRES: the backend has answered all that it was sent.
  void give_back(std::unique_ptr<Backend> backend);

 private:
  const Server& server_;
  std::vector<std::unique_ptr<Backend>> idle_;
};

}  // namespace scrutineer::postgres
