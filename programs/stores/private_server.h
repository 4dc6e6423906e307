// A real server that only we can reach, with a clock that we set.
//
// It listens only on a unix socket, in a folder that no other process can open. A small shell, the
// keeper, starts it and then reads a pipe that only we can write to. When the pipe closes, also
// after SIGKILL, the keeper stops the server and removes the folder.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>

#include <sys/types.h>

#include "model/function_ref.h"

namespace scrutineer::stores {

class PrivateServer {
 public:
  struct Kind {
    const char* name;  // Messages use it, as in "PostgreSQL".
    /// A shell runs these in `folder()`, and the last one must `exec` the server. "$programs" is
    /// the value of `programs`, and "$@" before a program gives it our clock and takes root's
    /// rights.
    const char* commands;
    const char* stop_signal;
  };

  /// Until the first `set_clock`, the clock stands at this Unix time.
  static constexpr std::int64_t first_second = 1'000'000'000;

  PrivateServer() = default;
  PrivateServer(const PrivateServer&) = delete;
  PrivateServer& operator=(const PrivateServer&) = delete;
  ~PrivateServer();

  /// Calls `connect` until it returns the server's Unix time, and not 0. Throws kit::Refusal or
  /// FullDisk if the server does not start, or if `connect` throws std::runtime_error.
  void start(const Kind& kind, const std::filesystem::path& programs,
             FunctionRef<std::int64_t()> connect);
  /// The server keeps its files and its socket here.
  [[nodiscard]] std::filesystem::path folder() const { return outer_folder_ / "own"; }
  /// The clock stands at this Unix time until the next call.
  void set_clock(std::int64_t microseconds) { *clock_ = microseconds; }

 private:
  void make_folder(std::string name, bool drops_root);
  void spawn_keeper(const Kind& kind, const std::filesystem::path& programs);
  void wait_for(FunctionRef<std::int64_t()> connect);
  [[nodiscard]] std::string log() const;

  std::filesystem::path outer_folder_;
  gid_t group_ = 0;  // Under root, the server alone runs in this group.
  volatile std::int64_t* clock_ = nullptr;
  int lifeline_ = -1, log_ = -1;
  pid_t keeper_ = 0;
};

/// Under root, a server runs as the user nobody, provided that this user may reach its programs.
[[nodiscard]] bool may_server_enter(const std::filesystem::path& folder);
/// Throws FullDisk, whose text `speaks_of_full_disk` too.
[[noreturn]] void throw_full_disk(std::string_view server, const std::string& folder);
/// Returns the compiled `clock_library.cpp`.
[[nodiscard]] std::string_view clock_library();

}  // namespace scrutineer::stores
