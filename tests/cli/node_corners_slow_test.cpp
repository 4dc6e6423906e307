// Node programs at the corners of the wire and of the limits.
#include <string>
#include <vector>

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "tests/cli/node_run.h"

namespace scrutineer::test {
namespace {

struct Corner {
  std::string mode, options;
  int status;
  std::string said;
};

void check_corners(const std::vector<Corner>& corners) {
  for (const Corner& one : corners) {
    const ProgramResult result = check_node("corners.py " + one.mode, one.options);
    INFO(one.mode << " " << one.options << "\n" << result.out << result.err);
    CHECK(result.exit_status == one.status);
    CHECK(has(result.out + result.err, one.said));
  }
}

TEST_CASE("corners: bodies and disks arrive as they were written") {
  const std::string arrives = "--property no_panic --reaches a.got";
  check_corners({{"wide_body", arrives, 0, "HOLDS: no_panic"},
                 {"ordered_body", arrives, 0, "HOLDS: no_panic"},
                 {"ordered_disk", "--set max_crashes=1", 0, "HOLDS: no_panic"},
                 {"wide_state", "--servers 1 --reaches 'a.id_of_run ~= a.first'", 0, "witnessed"},
                 {"two_orders", "--servers 2", 65, "acts differently on them"}});
}

TEST_CASE("corners: what does no harm raises no alarm") {
  check_corners({{"no_panic", "--servers 1", 0, "HOLDS: no_panic"},
                 {"any_receiver_first", "", 0, "HOLDS: no_panic"},
                 {"random_input", "--servers 1 --set max_inputs.client=0", 0, "HOLDS: no_panic"},
                 {"escape_in_choice", "--servers 1", 0, R"(w \x1b[0m\nx)"}});
}

TEST_CASE("corners: a fault of the program is named for what it is") {
  check_corners({{"orphan", "--servers 1 --node-timeout 5m", 1, "ended with status 3"},
                 {"long_line", "--servers 1 --node-timeout 5m", 65, "more than 64 MiB"},
                 {"random_input", "--servers 1", 65, "the same history in two ways"},
                 {"bare_assertion", "--servers 1", 1, "no_panic in 1 step"},
                 {"assumes_a_word", "", 65, R"(assumes is "clocks")"}});
}

TEST_CASE(
    "corners: what has no end is bounded or named, and what the view shows is never left out") {
  check_corners(
      {{"endless_log", "--servers 1", 0, "the log has no end, so max_entries is 3"},
       {"appends_copies", "--set max_entries=1", 0, "max_entries 1 withholds deliveries"}});
  const ProgramResult result = check_node("corners.py shown_counter", "--servers 1 --dry-run");
  CHECK(has(result.out, "the member state.steps"));
  CHECK_FALSE(has(result.out, "leave_out"));
}

TEST_CASE("corners: traces of odd programs open again") {
  const TemporaryFolder folder;
  const std::string trace = folder.path() + "/trace.json";
  const std::string torn = R"(--holds 'a.torn ~= "B"' )";
  check_corners({{"deep_view", "--servers 1 --holds 'a.k == 0' --trace " + trace, 1, "1 step"}});
  CHECK(run_scrutineer("show " + trace).exit_status == 0);
  check_corners(
      {{"two_torn_types", torn + "--servers 2 --set max_crashes=1 --trace " + trace, 1, "2 steps"},
       {"two_torn_types", torn + "--start " + trace, 1, "in 2 steps"}});
  // Its torn delivery has no type in its text.
  const std::string released = SCRUTINEER_SOURCE_DIR "/tests/released/de478f2/two-torn-types.json";
  CHECK(run_scrutineer("show " + released).exit_status == 0);
  check_corners({{"two_torn_types", torn + "--start " + released, 1, "in 2 steps"}});
  check_corners({{"ordered_body", "--holds 'not a.got' --trace " + trace, 1, "2 steps"}});
  const std::string again =
      fmt::format("replay {} {}", trace, node_option("corners.py ordered_body"));
  CHECK(run_scrutineer(again).exit_status == 0);  // the program would fail on another order
}

TEST_CASE("corners: the memory limit counts the program's answers") {
  for (const std::string mode : {"fat", "many_large_states"}) {
    CAPTURE(mode);
    const ProgramResult result =
        check_node("corners.py " + mode, "--servers 1 --max-memory 32MiB --quiet --json -");
    CHECK(result.exit_status == 2);
    const auto json = parse_json(result.out);
    CHECK(json.at("stop") == "memory");
    CHECK(json.at("memory_bytes") < 80 << 20);  // the program itself takes 12 MiB
  }
}

// Without the limit, each of these would wait for ten minutes and then end otherwise.
TEST_CASE("corners: the time limit covers hello and the first walks in every command") {
  for (const std::string mode : {"stuck_hello", "stuck_start", "stuck_step"}) {
    for (const std::string command : {"check", "hunt", "simulate", "grow"}) {
      const ProgramResult result =
          run_scrutineer(fmt::format("{} {} --node-timeout 20m --time-limit 0.2s", command,
                                     node_option("corners.py " + mode)));
      INFO(command << " " << mode << "\n" << result.out << result.err);
      CHECK(result.exit_status == 2);
    }
  }
}

}  // namespace
}  // namespace scrutineer::test
