// What `replay` finds in a trace that is no behaviour. (That it finds every small change is tested
// for all protocols: `subject_test.cpp`.)
#include "traces/replay/replay.h"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "tests/traces/recorded_trace.h"

namespace scrutineer::test {
namespace {

// The trace of a variant as JSON, to be changed.
Json document_of(std::string_view variant) {
  return Json::parse(trace_file_text(trace_of_variant(variant)));
}

std::string text_of(const Json& document) { return replay_text(replay_of(document.dump(), false)); }

// The action with these words, as a trace has it.
Json action(std::string_view words) {
  const served::Settings settings = raft::settings_to_tell({}, no_property);
  return served::action_json(served::action_of_words(words, settings), settings);
}

}  // namespace

TEST_CASE("replay: a step that is not enabled is told with the guard that forbids it") {
  const Json trace = document_of("write-up-fix");
  CHECK(text_of(trace) == "replays: 6 steps, election_safety is violated at the last one");
  const auto with_step_5 = [&](std::string_view words) {
    Json changed = trace;
    changed["steps"][4]["action"] = action(words);
    return text_of(changed);
  };
  CHECK(with_step_5("ReceiveVote(t1 n3>n1 granted)") ==
        "step 5: ReceiveVote(t1 n3>n1 granted) is not enabled: the message is not in flight");
  CHECK(with_step_5("Timeout(n1)") ==
        "step 5: Timeout(n1) is not enabled: the term of n1 (2) is not below max_term (2)");
  CHECK(with_step_5("Crash(n1)") ==
        "step 5: Crash(n1) is not enabled: crashes so far (0) are not below max_crashes (0)");
  CHECK(with_step_5("Restart(n1)") == "step 5: Restart(n1) is not enabled: n1 is up");
  Json changed = trace;
  changed["steps"].erase(0);
  CHECK(text_of(changed) ==
        "step 1: ReceiveRequestVote(t1 n1>n2) is not enabled: the message is not in flight");
}

TEST_CASE("replay: a step that leads elsewhere is told with what differs") {
  const Json trace = document_of("write-up-fix");
  Json changed = trace;
  changed["steps"][4]["state"]["servers"][1]["term"] = 1;
  CHECK(text_of(changed) ==
        "step 5: ReceiveVote(t1 n2>n1 granted) leads to another state: the term of n2 is 2 in the "
        "model, 1 in the file");
  changed["steps"][4]["state"]["messages"] = Json::array();
  const Replay result = replay_of(changed.dump());
  REQUIRE(result.fault);
  CHECK(result.fault->step == 5);
  CHECK(result.fault->differences.size() > 4);
  CHECK(replay_text(result).ends_with(
      fmt::format("; and {} more", result.fault->differences.size() - 3)));
  changed = trace;
  changed["initial"]["servers"][0]["up"] = false;
  CHECK(text_of(changed) ==
        "the initial state is different: the health of n1 is up in the model, down in the file");
}

TEST_CASE("replay: a behaviour that does not prove its claim is told as such") {
  const Json trace = document_of("write-up-fix");
  Json changed = trace;
  changed["steps"].erase(5);
  CHECK(text_of(changed) == "every step is legal, but election_safety is not decided at the end");
  changed = trace;
  changed["property"] = "leader_has_quorum";
  CHECK(text_of(changed) == "every step is legal, but leader_has_quorum is decided before, at 5");
  changed["property"] = "none";
  CHECK(text_of(changed) == "replays: 6 steps, and claims nothing of a property");
  CHECK(text_of(document_of("raft")) ==
        "replays: 3 steps, leader_elected is witnessed at the last one");
}

TEST_CASE("replay: the model comes before what the file says of itself") {
  Json trace = document_of("split-brain");
  trace["steps"][1]["action"]["text"] = "Timeout(n3)";
  CHECK(replay_text(replay_of(trace.dump())).starts_with("step 2: /steps/1/action/text is"));
  trace["steps"][1]["state"]["servers"][0]["up"] = false;
  CHECK(replay_of(trace.dump()).fault->kind == ReplayFaultKind::other_state);
  trace = document_of("split-brain");
  trace["settings"]["max_crashes"] = 1;  // which every step survives
  const Replay result = replay_of(trace.dump());
  REQUIRE(result.fault);
  CHECK(result.fault->kind == ReplayFaultKind::contradiction);
  CHECK(result.fault->text.starts_with("the file was changed"));
  CHECK(result.fault->text.ends_with(": /digest does not match the rest"));
}

}  // namespace scrutineer::test
