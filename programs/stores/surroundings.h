// What the command line and this folder tell each other about the process. Only `cli/` reads
// variables and prints.
#pragma once

#include <functional>
#include <stdexcept>
#include <string>

namespace scrutineer::stores {

struct Surroundings {
  static constexpr const char* postgres_variable = "SCRUTINEER_POSTGRES";
  static constexpr const char* redis_variable = "SCRUTINEER_REDIS";

  std::string postgres = {};  // The user has named this folder of initdb and postgres.
  std::string redis = {};     // The user has named this redis-server.
  std::string path = {};      // This is PATH.
  std::string temporary_folder = {};
  /// At the end of a program, this gets a text such as "start 1.02 s, work 0.40 s, 312 effects".
  std::function<void(const std::string&)> on_costs = {};
};

/// The server's folder has no space left, which is no fault of the user's code.
class FullDisk : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

/// Set this before any node program starts.
inline Surroundings surroundings;

}  // namespace scrutineer::stores
