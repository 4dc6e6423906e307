// Runs the program on the node programs in tests/nodes.
#pragma once

#include <string>

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "tests/cli/json_run.h"
#include "tests/paths.h"

namespace scrutineer::test {

// `program`: a file of tests/nodes with its words.
inline std::string node_option(const std::string& program) {
  return fmt::format("--node 'python3 {}/tests/nodes/{}'", test_paths::source(), program);
}

inline ProgramResult check_node(const std::string& program, const std::string& options = "") {
  return run_scrutineer(fmt::format("check {} --progress none {}", node_option(program), options));
}

}  // namespace scrutineer::test
