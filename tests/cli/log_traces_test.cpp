// Traces of Raft with a log: entries that are lost, and the two names of a heartbeat.
#include <doctest/doctest.h>

#include <regex>

#include "tests/cli/json_run.h"

namespace scrutineer::test {
namespace {

// The verdict of `replay` on a trace in which each text is replaced by the one beside it.
std::string replayed_with(std::string trace,
                          const std::vector<std::pair<const char*, const char*>>& changes) {
  for (const auto& [from, to] : changes) {
    REQUIRE(std::regex_search(trace, std::regex(from)));
    trace = std::regex_replace(trace, std::regex(from), to);
  }
  const TemporaryFolder folder;
  const ProgramResult result = run_line("replay " + folder.write("trace.json", trace));
  return result.out + result.err;
}

}  // namespace

TEST_CASE("logs: an entry that a server loses is struck through, in that step only") {
  for (const auto& [format, struck] :
       {std::pair("text --color never", "follower t1 >n1 ~1:n1~\n"),
        {"text --color always", "\x1b[9;31m~1:n1~\x1b[0m"},
        {"markdown", "follower t1 &gt;n1 ~~1:n1~~ |"},
        {"html", "F t1 &gt;n1 <del>1:n1</del></td>"},
        {"svg", "<tspan text-decoration=\"line-through\">1:n1</tspan>"},
        {"mermaid", "n1 ~1:n1~"},
        {"graphviz", "n1 ~1:n1~"}}) {
    const std::string text = run_line(std::string("check truncate-always --format ") + format).out;
    CAPTURE(text);
    CHECK(has(text, struck));
    CHECK(text.find(struck) == text.rfind(struck));
  }
}

TEST_CASE("logs: an entry that is overwritten is struck through beside the new one") {
  CHECK(std::regex_search(run_line("check skip-log-check --property state_machine_safety").out,
                          std::regex(R"(\[2:n\d\*?\] ~1:n\d~)")));
  CHECK_FALSE(has(run_line("check compare-terms-only").out, "lost in this step"));
}

TEST_CASE("logs: a trace that was written before there were logs replays, with either name") {
  const std::string old = read_file(SCRUTINEER_SOURCE_DIR "/tests/traces/trace_before_logs.json");
  CHECK(has(replayed_with(old, {}), " replays: 9 steps"));
  CHECK(has(replayed_with(old, {{R"("SendHeartbeats",)", R"("SendAppend", "amount": 0,)"},
                                {R"("ReceiveHeartbeat")", R"("ReceiveAppend")"},
                                {R"("Heartbeat")", R"("Append")"}}),
            " replays: 9 steps"));
  CHECK(has(replayed_with(old, {{R"("SendHeartbeats",)", R"("SendAppend", "amount": 1,)"}}),
            "/amount is 1; accepted: "));
}

TEST_CASE("logs: a trace with logs replays with the names of the election alone") {
  const std::string trace = run_line("check truncate-always --format json").out;
  CHECK(has(replayed_with(trace, {{R"("SendAppend")", R"("SendHeartbeats")"},
                                  {R"(,\s*"amount": 0)", ""},
                                  {R"("ReceiveAppend")", R"("ReceiveHeartbeat")"},
                                  {R"("Append")", R"("Heartbeat")"}}),
            " replays: 9 steps"));
}

}  // namespace scrutineer::test
