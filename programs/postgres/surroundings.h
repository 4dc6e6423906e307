// What the command line tells this folder about the process. Only `cli/` reads variables and
// prints.
#pragma once

#include <functional>
#include <string>

namespace scrutineer::postgres {

struct Surroundings {
  static constexpr const char* programs_variable = "SCRUTINEER_POSTGRES";

  std::string programs = {};  // The user has named this folder of initdb and postgres.
  std::string path = {};      // This is PATH.
  std::string temporary_folder = {};
  /// At the end of a program, this gets a text such as "start 1.02 s, work 0.40 s, 312 effects".
  std::function<void(const std::string&)> on_costs = {};
};

/// Set this before any node program starts.
inline Surroundings surroundings;

}  // namespace scrutineer::postgres
