// A private PostgreSQL server with a clock that we set.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "programs/stores/postgres/connection.h"
#include "programs/stores/postgres/turns.h"
#include "programs/stores/private_server.h"

namespace scrutineer::postgres {

/// The user's SQL runs as this role, which owns the database.
inline constexpr const char* users_role = "app";
/// This role saves and restores the rows. It is no superuser either, since a restore runs the
/// user's constraints and index expressions.
inline constexpr const char* restoring_role = "restorer";

class Server {
 public:
  enum class Use : std::uint8_t { search, simulation };

  /// Throws kit::Refusal if PostgreSQL is missing or does not start.
  explicit Server(Use use);

  /// Throws kit::Refusal.
  [[nodiscard]] std::unique_ptr<Connection> connect(const std::string& role) const;
  /// The clock stands at this Unix time until the next call.
  void set_clock(std::int64_t microseconds) { process_.set_clock(microseconds); }
  [[nodiscard]] std::filesystem::path folder() const { return process_.folder(); }
  [[nodiscard]] Turns& turns() const { return *turns_; }

 private:
  stores::PrivateServer process_;
  std::shared_ptr<Turns> turns_;
};

}  // namespace scrutineer::postgres
