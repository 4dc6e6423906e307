// Readers take time in proportion to their input, whatever it is made of: four times as much takes
// some four times as long, not sixteen times.
#include <doctest/doctest.h>

#include <ctime>
#include <functional>

#include "tests/cli/json_run.h"

namespace scrutineer::test {
namespace {

std::string repeated(std::size_t count, const std::string& text) {
  std::string result;
  for (std::size_t k = 0; k < count; ++k) result += text;
  return result;
}

// Of this thread alone, so that a busy machine does not matter.
double processor_seconds() {
  timespec now{};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
  return static_cast<double>(now.tv_sec) + static_cast<double>(now.tv_nsec) * 1e-9;
}

// The seconds for which the program reads `text`, which it refuses.
double seconds_of_refusal(const std::string& command, const std::string& file_name,
                          const std::string& text) {
  const TemporaryFolder folder;
  const std::string file = folder.write(file_name, text);
  const double begin = processor_seconds();
  const ProgramResult result = run_line(command + " " + file);
  const double seconds = processor_seconds() - begin;
  CHECK_MESSAGE(result.exit_status == 65, result.err.substr(0, 300));
  CHECK(result.err.size() < 5000);
  return seconds;
}

using Input = std::function<std::string(std::size_t)>;

// `count` is near what the reader takes at all.
void expect_proportion(const std::string& command, const std::string& file_name, std::size_t count,
                       const std::vector<Input>& inputs) {
  for (std::size_t k = 0; k < inputs.size(); ++k) {
    CAPTURE(command);
    CAPTURE(k);
    CAPTURE(inputs[k](2));
    const double quarter = seconds_of_refusal(command, file_name, inputs[k](count / 4));
    const double whole = seconds_of_refusal(command, file_name, inputs[k](count));
    CAPTURE(quarter);
    CAPTURE(whole);
    CHECK(whole < 9 * std::max(quarter, 0.05));
    CHECK(whole < (is_sanitized ? 60 : 6));
  }
}

}  // namespace

TEST_CASE("proportion: traces") {
  const std::vector<Input> inputs = {
      [](std::size_t n) { return "[" + repeated(n, "{},") + "{}]"; },
      [](std::size_t n) { return "{\"schema\":[" + repeated(n, "[],") + "{}]}"; },
      [](std::size_t n) { return "[" + repeated(n, "{\"a\":{}},") + "0]"; },
      [](std::size_t n) { return repeated(n, "["); },
      [](std::size_t n) { return repeated(n, "{\"a\":"); },
      [](std::size_t n) { return "{\"" + repeated(n, "abcd") + "\":1}"; },
      [](std::size_t n) { return "{\"schema\":\"" + repeated(n, "\\u00e9") + "\"}"; },
      [](std::size_t n) { return repeated(n, " \n ") + "]"; },
      [](std::size_t n) { return "[1" + repeated(n, "000") + "]"; },
      [](std::size_t n) {
        std::string text = "{";
        for (std::size_t k = 0; k < n; ++k) text += "\"k" + std::to_string(k) + "\":{},";
        return text + "\"schema\":{}}";
      }};
  for (const std::string command : {"replay", "show", "explore"}) {
    expect_proportion(command, "trace.json", 200'000, inputs);
  }
}

TEST_CASE("proportion: settings and suites") {
  const std::vector<Input> inputs = {
      [](std::size_t n) { return "a" + repeated(n, ".a") + " = 1"; },
      [](std::size_t n) { return "[a" + repeated(n, ".a") + "]"; },
      [](std::size_t n) { return "a = " + repeated(n, "["); },
      [](std::size_t n) { return "a = " + repeated(n, "{a="); },
      [](std::size_t n) { return "a = [" + repeated(n, "1,") + "]"; },
      [](std::size_t n) { return repeated(n, "a") + " = 1"; },
      [](std::size_t n) { return "variant = '" + repeated(n, "a") + "'"; },
      [](std::size_t n) { return repeated(n, "#\n") + "a = 1"; },
      [](std::size_t n) { return "a = '''" + repeated(n, "a\n") + "'''"; },
      [](std::size_t n) {
        std::string text;
        for (std::size_t k = 0; k < n / 8; ++k) text += "k" + std::to_string(k) + "=1\n";
        return text;
      },
      [](std::size_t n) { return repeated(n / 5, "[[a]]\n") + "b = 1"; }};
  for (const std::string command : {"check", "suite"}) {
    expect_proportion(command, "x.toml", 200'000, inputs);
  }
}

TEST_CASE("proportion: known bugs") {
  const TemporaryFolder folder;
  const std::string gate =
      folder.write("gate.toml",
                   "[defaults]\nmax_term = 1\nservers = 1\n[[run]]\nvariant = 'raft'\n"
                   "name = 'a'\nguards = 'each'\nmax_crashes = [0, 1, 2, 3]\n");
  const auto seconds_of = [&](std::size_t count) {
    std::string text;
    for (std::size_t k = 0; k < count; ++k) {
      text += "vote_once-" + std::to_string(k) + "\tb" + std::to_string(k) + "\tc\n";
    }
    const std::string known = folder.write("known.txt", text);
    const double begin = processor_seconds();
    CHECK(run_line("suite " + gate + " --no-cache --jobs 1 --quiet --baseline " + known)
              .exit_status == 3);  // some find bugs that are not known
    return processor_seconds() - begin;
  };
  // The suite's own time stays in both figures: its noise would swamp a difference.
  const double quarter = seconds_of(50'000);
  CHECK(seconds_of(200'000) < 9 * std::max(quarter, 0.05));
}

TEST_CASE("proportion: a matrix is judged by its size before it is made") {
  const std::string ones = "[1" + repeated(100'000, ",\n1") + "]\n";
  const std::string tens = "[1" + repeated(9'999, ",1") + "]\n";
  const std::string run = "[[run]]\n";
  const std::string cells =
      run +
      "servers = [1, 2, 3, 4]\nmax_term = [1, 2, 3, 4]\nmax_crashes = [0, 1, 2, 3]\n"
      "max_cuts = [0, 1, 2, 3]\nnetwork = ['duplicating', 'at-most-once']\n"
      "cut = ['groups', 'links']\ncut_messages = ['lost', 'held']\nguards = 'each'\n";
  const std::string text = repeated(4000, "x");
  std::string runs = "[defaults]\nservers = " + tens;
  for (int k = 0; k < 3000; ++k) runs += "[[run]]\nname = 'n" + std::to_string(k) + "'\n";
  const std::vector<std::pair<std::string, std::string>> matrices = {
      {run + "servers = " + tens + "max_term = " + ones, "more than 10000 runs"},
      {run + "servers = " + ones, "more than 10000 runs"},
      {run + "guards.clear_votes = [true" + repeated(9'999, ",\ntrue") + "]\nmax_cuts = " + tens,
       "more than 10000 runs"},
      {cells, "more than 10000 runs"},
      {run +
           "servers = [2, 3]\nmax_term = [1, 2, 3]\nmax_crashes = [0, 1, 2, 3, 4, 5, 6, 7]\n"
           "max_cuts = [0, 1, 2, 3, 4, 5, 6, 7]\nexpect = [" +
           repeated(20'000, "{ depth = 1 },\n") + "]\n",
       "expect is too long for 384 runs"},
      {run + "allow = [" + repeated(50'000, "'Crash',\n") + "]\n", "allow has more than"},
      {run + "about = '" + text + text + "'\n", "about is longer than"},
      {run + "name = '" + text + text + "'\n", "name is longer than"},
      {runs, ""}};
  for (const auto& [matrix, reason] : matrices) {
    const TemporaryFolder folder;
    const std::string file = folder.write("gate.toml", matrix);
    const double begin = processor_seconds();
    const ProgramResult result = run_line("suite --list " + file);
    CHECK(processor_seconds() - begin < (is_sanitized ? 30 : 2));
    CHECK(result.exit_status == 65);
    CHECK_MESSAGE(has(result.err, reason), result.err.substr(0, 300));
  }
}

}  // namespace scrutineer::test
