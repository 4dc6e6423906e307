// Node programs with a service and ticks: what is refused, and what their traces say.
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "tests/cli/lease_run.h"

namespace scrutineer::test {

TEST_CASE("leases: a wrong exchange is refused, and quoted") {
  const std::vector<std::vector<std::string>> slips = {
      {"silent_store", R"(store answers '{"type":"deliver","src":"n1","body":{"type":"Take"}}')",
       "a call needs its reply"},
      {"answers_twice", R"("dest":"n1"},{"body")", "exactly one message, to n1"},
      {"answers_n1", R"("src":"n2")", "exactly one message, to n2"},
      {"tick_sends", R"(n1 answers '{"type":"tick"}' with)", R"("type":"Renew")",
       "a tick sends nothing"},
      {"store_tick_sends", R"(store answers '{"type":"tick"}' with)", "a tick sends nothing"},
      {"store_panics", "the disk is full", "a service never fails"},
      {"store_has_input", "a service has no inputs"},
      {"number_as_tick", "tick is 1; accepted: a text"},
      {"no_service", R"(a dest of send is "store")"},
      {"node_as_service", R"(service is "n2")"},
      {"ages", "max_delay is any, so ages have no end"}};
  for (const std::vector<std::string>& slip : slips) {
    const ProgramResult result = check_lease(slip[0], "servers=2");
    INFO(slip[0] << "\n" << result.out << result.err);
    CHECK(result.exit_status == 65);
    for (std::size_t k = 1; k < slip.size(); ++k) CHECK(has(result.err, slip[k]));
  }
}

TEST_CASE("leases: a trace has a lane for the store, times, and both leaders") {
  const TemporaryFolder folder;
  const std::string trace = folder.path() + "/trace.json";
  const std::string bug = "servers=2 count_from_reply=true max_delay=2 --trace " + trace;
  const ProgramResult found = check_lease("half_seconds", bug);
  REQUIRE(found.exit_status == 1);
  const ProgramResult shown = run_scrutineer("show " + trace);
  for (const std::string& text : {found.out, shown.out}) {
    INFO(text);
    CHECK(has(text, "holder n1, ttl 4"));
    CHECK(has(text, "Tick() to 1000 ms (2 ticks)"));
    CHECK(has(text, "n1 led from 1000 ms (step 5) to the end of the run at 2000 ms"));
    CHECK(has(text, "So n1 and n2 both led from 2000 ms (step 11)"));
    CHECK(has(text, "This run has a call that takes 1000 ms"));
  }
  CHECK(has(run_scrutineer("show --full " + trace).out, "Tick() to 500 ms"));
  for (const char* format : {"markdown", "html", "svg", "mermaid", "graphviz", "shiviz", "itf"}) {
    CHECK(has(run_scrutineer(fmt::format("show {} --format {}", trace, format)).out, "store"));
  }
  CHECK(has(run_scrutineer("show --format requests --server store " + trace).out,
            R"({"type":"start","node":"store","disk":null})"));
  const std::string replay = "replay " + trace + " ";
  CHECK(run_scrutineer(replay + node_option("leases.py half_seconds")).exit_status == 0);
  const ProgramResult other = run_scrutineer(replay + node_option("leases.py keeps_a_tick_longer"));
  CHECK(other.exit_status == 1);
  CHECK(has(other.out, "store now does otherwise: view.ttl is 5 now, and 4 in the trace"));
}

TEST_CASE("leases: a trace follows a call that its node has given up") {
  const ProgramResult result =
      check_lease("plain", "servers=2 stands_again=true max_orphans=1 max_pause=any");
  INFO(result.out);
  CHECK(has(result.out, "n1 has given this call up, and it lands now"));
  CHECK(has(result.out, "on Release blind=false, which n1 had sent at 0 s (step 4)"));
  CHECK(has(result.out, "a failed call (step 5) and a call that lands after its end"));
}

TEST_CASE("leases: a file of settings takes the word any, and no other") {
  const TemporaryFolder folder;
  const auto check_with = [&](const std::string& line) {
    const std::string text = fmt::format(R"(node = ["python3", "{}/examples/nodes/lease/node.py"])",
                                         SCRUTINEER_SOURCE_DIR);
    return run_scrutineer("check --quiet --servers 2 " + folder.write("a.toml", text + line));
  };
  CHECK(has(check_with("\nmax_pause = \"any\"\ndeadline = 5").out, "max_pause any"));
  CHECK(has(check_with("\nmax_pause = \"all\"").err,
            "a.toml:2: max_pause is 'all'; accepted: an integer from 0 to 255, or any"));
}

}  // namespace scrutineer::test
