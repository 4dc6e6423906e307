// Runs the program on packages of ordinary Go.
#pragma once

#include <algorithm>
#include <string>

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "tests/cli/json_run.h"
#include "tests/cli/node_run.h"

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

// ---- the small nodes of tests/go/odd

inline const std::string never_bad = R"(--holds 'a.seen ~= "bad"' )";

// With --go, each of a hundred checks would ask Go whether the package has changed.
inline const std::string& odd_program() {
  static const std::string path = [] {
    const ProgramResult built = run_shell(fmt::format(
        "cd '{}' && XDG_CACHE_HOME='{}/go-cache' tests/go/rewriter.sh build tests/go/odd",
        SCRUTINEER_SOURCE_DIR, SCRUTINEER_ARTEFACTS));
    REQUIRE_MESSAGE(built.exit_status == 0, built.err);
    return std::string(lines_of(built.out).at(0));
  }();
  return path;
}

// With --full, since the tests read what the runtime notes and assumes.
inline ProgramResult check_odd(const std::string& name, const std::string& options,
                               int servers = 1) {
  return run_with_go(fmt::format("check --node '{}' --progress none --full --servers {} {}",
                                 odd_program(), servers, options),
                     fmt::format("ODD='{}'", name));
}

// Returns "odd.go:12" for the first line of a file of tests/go/odd that has this text.
inline std::string odd_line(const std::string& file, const std::string& text) {
  const auto lines = lines_of(read_file(SCRUTINEER_SOURCE_DIR "/tests/go/odd/" + file));
  const auto found =
      std::ranges::find_if(lines, [&](const std::string& one) { return has(one, text); });
  REQUIRE(found != lines.end());
  return fmt::format("{}:{}", file, found - lines.begin() + 1);
}

inline void expect(const ProgramResult& result, int status,
                   std::initializer_list<std::string> parts) {
  INFO(result.out << result.err);
  CHECK(result.exit_status == status);
  for (const std::string& part : parts) CHECK_MESSAGE(has(result.out + result.err, part), part);
}

}  // namespace scrutineer::test
