// The states here have the forms that the three runtimes write.
#include "traces/story/own_fields.h"

#include <doctest/doctest.h>
#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "traces/story/node_details.h"

namespace scrutineer::test {
namespace {

std::string own_changes(StateForm form, std::string_view before, std::string_view after) {
  const auto answer = [](std::string_view state) {
    return nlohmann::json{{"state", nlohmann::json::parse(state)}};
  };
  std::string text;
  for (const FieldChange& one : changed_fields(answer(before), answer(after), form))
    text += fmt::format("{}: {} -> {}\n", one.name, one.before, one.after);
  return text;
}

}  // namespace

TEST_CASE("own fields: Go's goroutines, timers and references are left out") {
  CHECK(own_changes(StateForm::go,
                    R"j({"(goroutines)": {"a.go:1": [{"waits for": ["same as 9"]}]},
                         "n": {"self": "same as 0", "peer": "same as 9", "term": {"v": 0},
                               "store": {"*main.disk": {"vote": ""}}, "votes": {},
                               "timer": {"ticks": 0, "timer": "a.go:2 1s"}}})j",
                    R"j({"(goroutines)": {"a.go:1": [{"waits for": ["same as 13"]}]},
                         "n": {"self": "same as 0", "peer": {"name": "n2"}, "term": {"v": 1},
                               "store": {"*main.disk": {"vote": "n1"}}, "votes": {"n1:70": true},
                               "timer": {"ticks": 1, "timer": null}}})j") ==
        "n.store.vote: \"\" -> n1\nn.term: 0 -> 1\nn.votes[n1:70]:  -> true\n");
}

TEST_CASE("own fields: a Python object has the name of its class, and None is a value") {
  CHECK(own_changes(StateForm::python,
                    R"j({"thread 1": {"frames": [1]}, "node": {"leads": {"function": "f", "node": [
                         {"class": "Election", "(none)": "voted_for other", "send": {"same as": 3},
                          "votes": {"class": "set", "(contents)": []}}]}}})j",
                    R"j({"thread 1": {"frames": [2]}, "node": {"leads": {"function": "f", "node": [
                         {"class": "Election", "(none)": "other", "voted_for": "n1",
                          "send": {"same as": 4},
                          "votes": {"class": "set", "(contents)": ["n1"]}}]}}})j") ==
        "Election.voted_for: null -> n1\nElection.votes: [] -> [n1]\n");
}

TEST_CASE("own fields: Java's collections and atomics show their contents") {
  CHECK(own_changes(StateForm::java,
                    R"j({"(timers)": [1], "node": {"view": {"(class)": "Lambda", "arg$1": {
                         "(class)": "Node", "peer": "Node#0",
                         "leads": {"(class)": "AtomicBoolean", "value": 0}, "seen": ["(HashMap)"],
                         "pool": {"(pool)": [1], "ctl": 1}, "votes": ["(HashSet)"]}}}})j",
                    R"j({"(timers)": [2], "node": {"view": {"(class)": "Lambda", "arg$1": {
                         "(class)": "Node", "peer": "Node#4",
                         "leads": {"(class)": "AtomicBoolean", "value": 1},
                         "seen": ["n2", 3, "(HashMap)"], "pool": {"(pool)": [2], "ctl": 2},
                         "votes": ["n1", "(HashSet)"]}}}})j") ==
        "Node.leads: false -> true\nNode.seen.n2:  -> 3\nNode.votes: [] -> [n1]\n");
}

TEST_CASE("own fields: a trace file keeps them, and a malformed member is ignored") {
  const NodeDetails details = {{{{"n.term", "0", "1"}}}, {{"node.go:3 waits for a lock"}}};
  const NodeDetails read = node_details_in(node_details_json(details));
  CHECK((read.fields == details.fields));
  CHECK((read.waits == details.waits));
  const NodeDetails odd = node_details_in({{"fields", 7}, {"waits", {1, "a"}}});
  CHECK(!odd.fields.has_value());
  CHECK((odd.waits == std::vector<std::string>{"a"}));
}

}  // namespace scrutineer::test
