// A private PostgreSQL server with a clock that we set.
//
// It listens only on a unix socket, in a folder that no other process can open. A small shell, the
// keeper, starts it and then reads a pipe that only we can write to. When the pipe closes, also
// after SIGKILL, the keeper stops the server and removes the folder.
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>

#include <sys/types.h>

#include "programs/stores/postgres/connection.h"

namespace scrutineer::postgres {

/// The user's SQL runs as this role, which owns the database.
inline constexpr const char* users_role = "app";
/// This role saves and restores the rows. It is no superuser either, since a restore runs the
/// user's constraints and index expressions.
inline constexpr const char* restoring_role = "restorer";

class Server {
 public:
  /// Throws kit::Refusal if PostgreSQL is missing or does not start.
  Server();
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;
  ~Server();

  /// Throws kit::Refusal.
  [[nodiscard]] std::unique_ptr<Connection> connect(const std::string& role) const;
  /// The clock stands at this Unix time until the next call.
  void set_clock(std::int64_t microseconds) { *clock_ = microseconds; }

 private:
  void make_folder();
  void spawn_keeper(const std::filesystem::path& programs);
  void set_up();
  [[nodiscard]] std::string log() const;
  void stop();

  std::filesystem::path folder_;
  gid_t group_ = 0;  // Under root, the server alone runs in this group.
  volatile std::int64_t* clock_ = nullptr;
  int lifeline_ = -1, log_ = -1;
  pid_t keeper_ = 0;
};

/// Returns the compiled `clock_library.cpp`.
[[nodiscard]] std::string_view clock_library();

}  // namespace scrutineer::postgres
