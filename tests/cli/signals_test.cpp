// SIGINT and SIGTERM: the report and the JSON file come first, then 130 or 143; a second signal
// ends the program at once.
#include <doctest/doctest.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <csignal>
#include <filesystem>
#include <regex>
#include <set>

#include "cli/system/signals.h"
#include "tests/cli/running_program.h"
#include "tests/sizes.h"

namespace scrutineer::test {
namespace {

constexpr double seconds_max = is_sanitized ? 120 : 20;

std::set<std::string> names_in(const TemporaryFolder& folder) {
  std::set<std::string> names;
  for (const auto& entry : std::filesystem::directory_iterator(folder.path())) {
    names.insert(entry.path().filename().string());
  }
  return names;
}

// Whether the signal does in this process what it does by default.
bool is_default(int signal_number) {
  struct sigaction action{};
  sigaction(signal_number, nullptr, &action);
  return action.sa_handler == SIG_DFL;
}

struct Signal {
  int number;
  int exit_status;
};
constexpr Signal both_signals[] = {{SIGINT, 130}, {SIGTERM, 143}};

}  // namespace

TEST_CASE("cli: a signal ends a search with its report and its JSON written first") {
  for (const auto& [number, exit_status] : both_signals) {
    for (const double seconds : {0.0, 0.02, 0.2, 0.7}) {
      const auto& number_here = number;
      CAPTURE(number_here);
      CAPTURE(seconds);
      const TemporaryFolder folder;
      RunningProgram program(folder, big + " --json " + folder.path() + "/result.json");
      program.wait_until_caught(SIGINT);
      program.wait_until_caught(SIGTERM);
      program.wait_until_worked(seconds);
      program.send(number);
      const ProgramResult result = program.wait(seconds_max);
      CHECK(result.exit_status == exit_status);
      CHECK(has(result.out, "states      "));
      CHECK(has(result.out, "\nINCOMPLETE: the search was interrupted; nothing is proved\n"));
      CHECK(result.err.empty());
      CHECK(names_in(folder) == std::set<std::string>{"out", "err", "result.json"});
      const auto json = parse_json(read_file(folder.path() + "/result.json"));
      CHECK(json.at("verdict") == "incomplete");
      CHECK(json.at("stop") == "interrupted");
      CHECK(json.at("limits").at("reached") == "interrupted");
      CHECK(json.at("distinct") >= 1);
      CHECK(json.at("expanded") <= json.at("distinct"));
    }
  }
}

TEST_CASE("cli: a signal ends a search whose JSON goes to standard output") {
  const TemporaryFolder folder;
  RunningProgram program(folder, big + " --quiet --json -");
  program.wait_until_caught(SIGTERM);
  program.send(SIGTERM);
  const ProgramResult result = program.wait(seconds_max);
  CHECK(result.exit_status == 143);
  CHECK(parse_json(result.out).at("limits").at("reached") == "interrupted");
  CHECK(result.err.starts_with("INCOMPLETE: the search was interrupted"));
}

TEST_CASE("cli: a violation found before the signal is reported, with the signal's status") {
  const TemporaryFolder folder;
  RunningProgram program(folder,
                         "check split-brain --servers 5 --max-term 3 --continue --quiet "
                         "--progress=json --json " +
                             folder.path() + "/result.json");
  program.wait_until_caught(SIGINT);
  const std::regex past_violation(R"("level":(\d\d|[3-9]))");
  REQUIRE(within(
      600, [&] { return std::regex_search(read_file(folder.path() + "/err"), past_violation); }));
  program.send(SIGINT);
  const ProgramResult result = program.wait(seconds_max);
  CHECK(result.exit_status == 130);
  CHECK(result.out.starts_with("VIOLATED: election_safety in 2 steps"));
  CHECK(has(result.out, "(the search was interrupted)"));
  const auto json = parse_json(read_file(folder.path() + "/result.json"));
  CHECK(json.at("verdict") == "violated");
  CHECK(json.at("limits").at("reached") == "interrupted");
  CHECK(property_in(json, "election_safety").at("length") == 2);
}

// The program is held after its search by a pipe that nobody reads.
TEST_CASE("cli: the second signal ends the program even where its report cannot be written") {
  Sample sample(3);
  for (const auto& [number, exit_status] : both_signals) {
    for (const bool is_same : {true, false}) {
      if (sample.skips()) continue;
      const auto& number_here = number;
      CAPTURE(number_here);
      CAPTURE(is_same);
      const TemporaryFolder folder;
      const std::string pipe = folder.path() + "/pipe";
      REQUIRE(mkfifo(pipe.c_str(), 0600) == 0);
      RunningProgram program(folder, big + " --quiet --json " + pipe);
      program.wait_until_caught(SIGINT);
      program.wait_until_caught(SIGTERM);
      program.send(number);
      program.wait_until_written("INCOMPLETE: the search was interrupted", seconds_max);
      REQUIRE(program.is_running());
      const int second = is_same ? number : SIGINT + SIGTERM - number;
      // For a while, a further signal counts as the same request.
      REQUIRE(within(seconds_max, [&] {
        program.send(second);
        return !program.is_running();
      }));
      const ProgramResult result = program.wait(seconds_max);
      CHECK(result.exit_status == -second);
    }
  }
}

// `timeout` signals its command and then the command's group.
TEST_CASE("cli: a request to end that arrives several times at once is one request") {
  for (int k = 0; k < 10; ++k) {
    const TemporaryFolder folder;
    RunningProgram program(folder, big + " --quiet --json " + folder.path() + "/result.json");
    program.wait_until_caught(SIGTERM);
    program.send(SIGTERM);
    program.send(SIGTERM);
    program.send(SIGINT);
    const ProgramResult result = program.wait(seconds_max);
    CHECK((result.exit_status == 143 || result.exit_status == 130));
    CHECK(has(result.out, "INCOMPLETE: the search was interrupted; nothing is proved\n"));
    CHECK(names_in(folder) == std::set<std::string>{"out", "err", "result.json"});
  }
}

TEST_CASE("cli: a signal that comes while the graph is drawn ends the program, too") {
  const TemporaryFolder folder;
  RunningProgram program(folder, "check raft --property none --quiet --graph-states 300k --graph " +
                                     folder.path() + "/graph.dot");
  program.wait_until_caught(SIGTERM);
  program.wait_until_worked(1);  // the search takes a tenth of that, the graph twenty times as long
  program.send(SIGTERM);
  const ProgramResult result = program.wait(seconds_max);
  CHECK(result.exit_status == 143);
  CHECK(has(result.err, "graph.dot was not written: interrupted\n"));
  CHECK(names_in(folder) == std::set<std::string>{"out", "err"});
}

TEST_CASE("cli: a signal watch sees the first signal and gives both back at its end") {
  for (const auto& [number, exit_status] : both_signals) {
    const auto& number_here = number;
    CAPTURE(number_here);
    {
      const cli::SignalWatch watch;
      CHECK_FALSE(watch.stop_requested().load());
      CHECK(watch.signal_number() == 0);
      CHECK_FALSE(is_default(SIGINT));
      CHECK_FALSE(is_default(SIGTERM));
      std::raise(number);
      CHECK(watch.stop_requested().load());
      CHECK(watch.signal_number() == number);
      std::raise(number);  // at once: the same request
      CHECK(watch.signal_number() == number);
    }
    CHECK(is_default(SIGINT));
    CHECK(is_default(SIGTERM));
  }
}

TEST_CASE("cli: a long wait is told on standard error, once it is long") {
  const TemporaryFolder folder;
  const std::string said = folder.write("said", "");
  const int error = dup(STDERR_FILENO);
  const int file = open(said.c_str(), O_WRONLY);
  REQUIRE(dup2(file, STDERR_FILENO) == STDERR_FILENO);
  {
    const cli::NoteOfWait note(true);
    CHECK(alarm(0) > 0);  // the time that is left
    CHECK(read_file(said).empty());
    std::raise(SIGALRM);  // as the time does when it is over
  }
  dup2(error, STDERR_FILENO);
  close(file);
  close(error);
  CHECK(read_file(said).starts_with("scrutineer: reading the protocol"));
  CHECK(is_default(SIGALRM));
  {
    const cli::NoteOfWait unwanted(false);
    CHECK(alarm(0) == 0);
  }
}

}  // namespace scrutineer::test
