// Private Redis servers, which do nothing unless we send a command or set their clock.
//
// The user's commands run as a user of the server's ACL who may not touch the machine, and may not
// draw by chance. Our own connection learns from the server's log of the ACL what was denied, and
// from its tracking of keys what was written. Both also see inside scripts.
#pragma once

#include <memory>
#include <mutex>

#include "programs/stores/private_server.h"
#include "programs/stores/redis/keyspace.h"

namespace scrutineer::redis {

/// The functions throw kit::Refusal if the server is gone or does not answer.
class Connection {
 public:
  /// `is_stuck` becomes true when that happens.
  Connection(const std::filesystem::path& folder, bool& is_stuck);
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;
  ~Connection();

  void send(std::string_view bytes);
  /// Waits for the next value.
  [[nodiscard]] Value next();
  /// Returns the values that have begun to arrive.
  [[nodiscard]] std::vector<Value> arrived();
  [[nodiscard]] bool is_open() const { return is_open_; }
  [[nodiscard]] int socket() const { return socket_; }
  [[nodiscard]] bool has_unread() const { return !received_.empty(); }

 private:
  bool receive(bool waits);

  bool& is_stuck_;
  int socket_;
  bool is_open_ = false;
  std::string received_;
};

struct Installed {
  std::filesystem::path program;
  std::string version;
  std::pair<int, int> release;  // The first two numbers of the version.
};

/// Not thread-safe. The functions throw kit::Refusal.
class Server {
 public:
  static constexpr int databases = 256;

  explicit Server(Installed found);

  [[nodiscard]] std::unique_ptr<Connection> connect();
  /// Runs the commands with all rights, and returns the last reply. Before that reply, the server
  /// has sent all that its earlier rounds of commands have caused.
  nlohmann::json ask(const std::vector<Words>& commands);
  void set_clock(std::int64_t microseconds) { process_.set_clock(microseconds); }
  /// Leaves only these keys.
  void restore(const Keys& keys);
  /// Returns the name of a command that the ACL has denied since the last call, or "".
  [[nodiscard]] std::string denied_command();
  /// Returns the keys of these databases that were written before the last `ask`, and since the
  /// last call. `known` has the keys from before.
  [[nodiscard]] Keys written_keys(const Keys& known, const std::set<int>& numbers);

  const Installed installed;
  bool is_stuck = false;

 private:
  void limit_users();

  stores::PrivateServer process_;
  std::unique_ptr<Connection> own_;
  std::set<std::string> written_;
  std::set<int> used_;  // Even if these databases are empty, their tables may have grown.
  bool has_flushed_ = false;
};

/// Lends each running simulation and each searching thread a server. The class is thread-safe.
class Pool {
 public:
  /// Throws kit::Refusal if Redis is missing or too old.
  Pool();
  /// The server returns to the pool with its last pointer, which must not outlive the pool.
  [[nodiscard]] std::shared_ptr<Server> lend();

  const Installed installed;

 private:
  std::mutex mutex_;
  std::vector<std::unique_ptr<Server>> idle_;
};

}  // namespace scrutineer::redis
