// How a case says that it did not run, or not all of it. doctest can skip a case only before the
// case begins, and would count an early return as a pass.
#pragma once

#include <cstdlib>
#include <fstream>
#include <iostream>
#include <string>

#include <doctest/doctest.h>

#include "tests/run_program.h"

namespace scrutineer::test {

/// Reports the running case as skipped: on standard output, and in the list that ctest prints at
/// its end. Use it for a cause that no package can remove, such as the kind of a file system.
inline void report_skipped(const std::string& reason) {
  const std::string name = doctest::getContextOptions()->currentTest->m_name;
  const std::string line = "SKIPPED: " + name + ": " + reason + "\n";
  std::cout << line << std::flush;
  const char* const list = std::getenv("SCRUTINEER_SKIPPED_LIST");
  if (list != nullptr) std::ofstream(list, std::ios::app) << line;
}

/// Reports the running case as skipped for want of a tool. In CI the case fails instead.
inline void report_missing(const std::string& tool) {
  const char* const ci = std::getenv("CI");
  if (ci != nullptr && *ci != '\0') {
    FAIL_CHECK(tool << " is missing, and CI is set; ./bootstrap has to install it");
  } else {
    report_skipped(tool + " is missing");
  }
}

/// Returns whether the shell finds `program`, and reports it as missing if not:
/// `if (!has_tool("dot")) return;`
[[nodiscard]] inline bool has_tool(const std::string& program) {
  const bool is_found = run_shell("command -v " + program).exit_status == 0;
  if (!is_found) report_missing(program);
  return is_found;
}

}  // namespace scrutineer::test
