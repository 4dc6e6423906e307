// Runs the program on packages of ordinary Go.
#pragma once

#include <string>

#include <fmt/format.h>

#include "tests/cli/json_run.h"

namespace scrutineer::test {

// All tests share one cache, so Go compiles its own library and our runtime once.
inline ProgramResult run_with_go(const std::string& words, const std::string& variables = "") {
  return run_shell(fmt::format("cd '{}' && XDG_CACHE_HOME='{}/go-cache' {} '{}' {}",
                               SCRUTINEER_SOURCE_DIR, SCRUTINEER_ARTEFACTS, variables,
                               SCRUTINEER_PROGRAM, words));
}

// The member of a result that `--json -` prints.
inline nlohmann::json result_in(const ProgramResult& result) {
  INFO(result.err);
  return nlohmann::json::parse(result.out);
}

}  // namespace scrutineer::test
