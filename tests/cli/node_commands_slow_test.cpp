// A node program's processes end with the check.
#include <chrono>
#include <csignal>
#include <fstream>
#include <string>
#include <thread>

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "tests/cli/node_run.h"
#include "tests/cli/running_program.h"
#include "tests/paths.h"

namespace scrutineer::test {
namespace {

// A zombie has ended; whether anybody collects it depends on the machine's first process.
bool is_running(const std::string& process) {
  std::string stat;
  std::getline(std::ifstream("/proc/" + process + "/stat"), stat);
  return !stat.empty() && !has(stat, ") Z ");
}

bool comes_true(const auto& condition) {
  for (int tries = 0; tries < 3000 && !condition(); ++tries) {
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  return condition();
}

void check_all_end(const TemporaryFolder& processes) {
  CHECK(names_in(processes.path()).size() >= 2);
  CHECK(comes_true([&] { return std::ranges::none_of(names_in(processes.path()), is_running); }));
}

// A settings file, since a RunningProgram splits its words at every blank.
std::string settings_for(const TemporaryFolder& folder, const std::string& mode,
                         const TemporaryFolder& processes) {
  return folder.write("node.toml",
                      fmt::format(R"(node = ["python3", "{}/tests/nodes/odd.py", "{}", "{}"])",
                                  test_paths::source(), mode, processes.path()));
}

TEST_CASE("node commands: no process of a program outlives a check, whatever ends the check") {
  const TemporaryFolder folder;
  for (const int signal : {SIGKILL, SIGTERM, SIGINT}) {
    CAPTURE(signal);
    const TemporaryFolder processes;
    RunningProgram check(
        folder, "check --node-timeout 10m " + settings_for(folder, "hanging-parent", processes));
    REQUIRE(comes_true([&] { return names_in(processes.path()).contains("hangs"); }));
    check.send(signal);
    (void)check.wait(30);
    check_all_end(processes);
  }
  const TemporaryFolder processes;
  CHECK(run_scrutineer("check --max-term 1 " + settings_for(folder, "parent", processes))
            .exit_status == 0);
  check_all_end(processes);
}

}  // namespace
}  // namespace scrutineer::test
