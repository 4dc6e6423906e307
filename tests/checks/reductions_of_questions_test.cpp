// Questions of the user's have the reductions of the built-in properties, as far as they read
// nodes.
#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "checks/subject/subject.h"
#include "cli/files/protocols.h"

namespace scrutineer {
namespace {

Settings small(const Subject& protocol, const std::string& network) {
  Settings values(protocol.settings);
  assign_text(values, "servers", "2");
  assign_text(values, "network", network);
  return values;
}

}  // namespace

TEST_CASE("raft: questions have the same verdicts and lengths with its own reductions") {
  const std::vector<std::string> questions = {
      "holds: before.term <= after.term",
      "holds: a.role ~= \"leader\" or b.role ~= \"leader\"",
      "holds: after.voted_for == before.voted_for or after.term > before.term",
      "holds: a.voted_for ~= b.id or b.voted_for ~= a.id",
      "reaches: a.role == \"leader\" and b.term > a.term",
      "reaches: #(a.elected & b.elected) > 0"};
  const Subject& protocol = cli::find_protocol("raft")->asking(questions);
  const PropertyChoice choice = protocol.choose(small(protocol, "rpc"), questions);
  CheckOptions options;
  options.search.continue_after_violation = true;
  std::uint64_t reduced_states = 0;
  std::uint64_t all_states = 0;
  for (const char* network : {"duplicating", "at-most-once", "rpc"}) {
    for (const Setting& guard : protocol.settings) {
      const bool is_switch = guard.key.starts_with("guards.") && guard.choices.empty();
      if (!is_switch) continue;
      CAPTURE(network);
      CAPTURE(guard.key);
      Settings values = small(protocol, network);
      values.set(guard, 0);
      const ReductionPlan plan = protocol.plan(values, choice, protocol.all_reductions());
      const CheckOutcome reduced = protocol.check(values, choice, options, plan.in_force);
      const CheckOutcome whole = protocol.check(values, choice, options, {});
      reduced_states += reduced.distinct;
      all_states += whole.distinct;
      REQUIRE(reduced.properties.size() == whole.properties.size());
      for (std::size_t k = 0; k < whole.properties.size(); ++k) {
        const CheckedProperty& one = whole.properties[k];
        CAPTURE(one.name);
        CHECK(reduced.properties[k].verdict == one.verdict);
        REQUIRE((!reduced.properties[k].trace) == (!one.trace));
        if (one.trace.has_value()) CHECK(reduced.properties[k].length() == one.length());
      }
    }
  }
  CHECK(5 * reduced_states < all_states);
}

// It can fail only where numbers are shuffled: in another order, facts took too much room here.
TEST_CASE("raft: whether there is room for facts does not depend on the numbers of local states") {
  const Subject& protocol = *cli::find_protocol("raft");
  Settings values = cli::find_variant("compare-terms-only").variant->settings;
  assign_text(values, "servers", "2");
  assign_text(values, "max_term", "4");
  const ReductionNames facts = {"facts"};
  CHECK(protocol.plan(values, protocol.choose(values, {}), facts).in_force == facts);
}

TEST_CASE("raft: a question loses only the reductions that hide what it reads") {
  const auto reasons = [](const std::string& question, const std::string& network) {
    const std::vector<std::string> names = {question};
    const Subject& asked = cli::find_protocol("raft")->asking(names);
    const Settings values = small(asked, network);
    std::vector<std::string> all;
    const auto plan = asked.plan(values, asked.choose(values, names), asked.all_reductions());
    for (const SwitchedOff& one : plan.switched_off) all.push_back(one.name + ": " + one.reason);
    return all;
  };
  CHECK(reasons("holds: before.term <= after.term", "rpc").empty());
  CHECK(reasons("holds: before.term <= after.term", "at-most-once").empty());

  const std::string votes = "holds: #a.votes < 2";
  CHECK(reasons(votes, "rpc") == std::vector<std::string>{"dead-parts: " + votes + " reads votes",
                                                          "facts: " + votes + " reads votes"});
  const std::string named = "holds: a.id ~= n1 or a.term == term_0";
  CHECK(reasons(named, "duplicating") ==
        std::vector<std::string>{"symmetry: " + named + " tells servers apart"});
  const std::string message = "reaches: m.type == \"Vote\"";
  CHECK(reasons(message, "duplicating") ==
        std::vector<std::string>{"dead-parts: " + message + " speaks of messages in flight",
                                 "facts: " + message + " speaks of messages in flight"});
}

}  // namespace scrutineer
