// Passes the messages of one connection between a client and its backend, and reads along.
//
// It knows which statement each reply belongs to, and it replaces what would differ from run to
// run, such as the ids of processes.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "programs/stores/postgres/backend.h"
#include "programs/stores/postgres/protocol.h"

namespace scrutineer::postgres {

/// Not thread-safe. The functions throw kit::Refusal.
class Relay {
 public:
  /// A statement that has succeeded, or failed.
  struct Finished {
    std::string sql, tag;
    Error error = {};
    bool is_false = false;  // Its last value is false, as if a rival has the lock.
  };
  struct Replies {
    std::string bytes = {};
    std::vector<Finished> finished = {};
    Reply shown = {};  // It has rows only if they were asked for.
    bool has_notification = false, ends_with_false = false;
  };

  explicit Relay(std::unique_ptr<Backend> its_backend) : backend(std::move(its_backend)) {}

  /// Returns the statements that a request runs, or else those that it prepares. Their arguments
  /// are only good for traces.
  [[nodiscard]] std::vector<Statement> statements_in(std::string_view request,
                                                     std::optional<Milliseconds> present) const;
  /// With `rejects`, the request's first statement that can fail does. Returns whether one does.
  bool send(std::string_view request, bool rejects);
  /// Takes the whole messages that the backend has sent. With `present`, it reads the rows.
  [[nodiscard]] Replies receive(FunctionRef<int(int)> shown_pid,
                                std::optional<Milliseconds> present);

  [[nodiscard]] bool is_busy() const { return !awaited_.empty(); }
  [[nodiscard]] bool is_idle() const { return !is_busy() && is_synced_ && status_ == 'I'; }
  /// Gives the backend back, or ends it. No other backend runs meanwhile.
  void end(BackendPool& pool);

  std::unique_ptr<Backend> backend;
  bool listens = false;

 private:
  // A message of the client that has not been answered yet.
  struct Awaited {
    char type;
    std::string sql = {};
  };
  using Names = std::map<std::string, std::string, std::less<>>;

  [[nodiscard]] std::string passed_error(const Message& one, Replies& replies);
  void follow(const Message& one, Replies& replies, std::optional<Milliseconds> present);

  Names prepared_, portals_;  // The values are SQL.
  std::deque<Awaited> awaited_;
  char status_ = 'I';
  bool is_synced_ = true;  // Otherwise a transaction is open that `status_` does not show.
  bool is_reusable_ = true;
};

}  // namespace scrutineer::postgres
