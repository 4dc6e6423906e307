// What the program does with a protocol, for every protocol: the built-in ones, those of examples
// in C++ and in Lua, and a toy that has all that there may be. No case says anything of any of
// them.
#include "checks/subject/subject.h"

#include <doctest/doctest.h>

#include <set>

#include "checks/protocols/kit_subject.h"
#include "cli/files/protocols.h"
#include "examples/lease_lock/lease_lock.h"
#include "examples/ring/ring.h"
#include "model/kit/actions.h"
#include "tests/checks/guild.h"
#include "tests/configurations.h"
#include "tests/paths.h"
#include "tests/sizes.h"
#include "tests/traces/trace_mutations.h"
#include "traces/json/place.h"
#include "traces/replay/exploration.h"
#include "traces/replay/replay.h"
#include "traces/replay/trace_file.h"

namespace scrutineer::test {
namespace {

std::vector<const Subject*> all_protocols() {
  static const served::KitSubject ring_services(serve<ring::Ring>());
  static const served::KitSubject lease_services(serve<lease_lock::LeaseLock>());
  static const served::KitSubject guild_services(serve<Guild>());
  const std::string files = test_paths::source() + "/examples/protocols/";
  std::vector<const Subject*> all = cli::protocols();
  for (const char* file :
       {"ring.lua", "lease-lock.lua", "new.lua", "zookeeper-fast-election.lua"}) {
    all.push_back(cli::find_protocol(files + file));
  }
  all.push_back(&ring_services);
  all.push_back(&lease_services);
  all.push_back(&guild_services);
  return all;
}

// With faults where they are cheap: they have texts and JSON of their own.
std::vector<Settings> configurations(const Subject& protocol) {
  std::vector<Settings> all;
  for (const Variant& variant : protocol.variants) {
    if (!is_large(variant.settings)) all.push_back(variant.settings);
  }
  Settings faulty = protocol.variants.front().settings;
  for (const auto& [key, value] : {std::pair("servers", "2"),
                                   {"max_crashes", "1"},
                                   {"max_cuts", "1"},
                                   {"cut", "links"},
                                   {"cut_messages", "held"}}) {
    assign_text(faulty, key, value);
  }
  all.push_back(faulty);
  return all;
}

struct Found {
  PropertyChoice properties;
  CheckOutcome outcome;
};

Found checked(const Subject& protocol, const Settings& settings) {
  Found found{protocol.choose(settings, {}), {}};
  const ReductionPlan plan = protocol.plan(settings, found.properties, protocol.all_reductions());
  found.outcome = protocol.check(settings, found.properties, {}, plan.in_force);
  return found;
}

// Calls f(settings, outcome of a property with a trace) for all configurations.
template <class F>
void for_each_trace(const Subject& protocol, const F& f) {
  for (const Settings& settings : configurations(protocol)) {
    CAPTURE(protocol.bounds_text(settings));
    const Found found = checked(protocol, settings);
    for (const CheckedProperty& one : found.outcome.properties) {
      if (one.trace) f(settings, one);
    }
  }
}

}  // namespace

TEST_CASE("protocols: a variant's name is one protocol's, whose own name is that of its first") {
  const std::vector<const Subject*> built_in = cli::protocols();
  for (std::size_t k = 0; k < built_in.size(); ++k) {
    CHECK(built_in[k]->name == cli::protocol_names().at(k));
  }
  std::set<std::string_view> names;
  for (const Subject* protocol : all_protocols()) {
    CHECK(protocol->variants.front().name == protocol->name);
    const bool is_of_file = protocol->reference != protocol->name;  // which is named with it
    for (const Variant& variant : protocol->variants) {
      if (!is_of_file) CHECK_MESSAGE(names.insert(variant.name).second, variant.name);
      CHECK(variant.settings.table().data() == protocol->settings.data());
      CHECK_FALSE(variant.sentence.empty());
    }
  }
}

TEST_CASE("protocols: every trace is written, read back, replayed, told and made again") {
  for (const Subject* protocol : all_protocols()) {
    std::size_t count = 0;
    for_each_trace(*protocol, [&](const Settings& settings, const CheckedProperty& one) {
      CAPTURE(one.name);
      const TraceFile file =
          trace_file_of({protocol, std::string(protocol->name), "", settings}, one, *one.trace);
      const Story story = file.model->story(file);
      CHECK(story.length() == one.length());
      CHECK(story.property == one.name);
      CHECK_FALSE(story.explanation.proof.empty());
      const TraceFile opened = protocol->open(parse_strictly(story.document()), "");
      CHECK(opened.model->settings == settings);
      const Replay result = replay(opened, true);
      CHECK_MESSAGE(!result.fault, replay_text(result));
      CHECK(opened.model->story(opened).document() == story.document());
      const Trace again = replayed(*file.model, one.name, actions_of(*one.trace));
      CHECK(path_json(*file.model, again) == path_json(*file.model, *one.trace));
      ++count;
    });
    CHECK(count > protocol->variants.size());
  }
}

TEST_CASE("protocols: every small change to a trace file is seen, at the right step") {
  Sample sample(2);
  for (const Subject* protocol : all_protocols()) {
    if (sample.skips()) continue;
    const Settings settings = configurations(*protocol).back();
    const Found found = checked(*protocol, settings);
    for (const CheckedProperty& one : found.outcome.properties) {
      if (!one.trace) continue;
      const Check check{protocol, std::string(protocol->name), "", settings};
      const std::string text = trace_file_text(trace_file_of(check, one, *one.trace));
      CHECK(expect_changes_rejected(*protocol, text).changes > 100);
    }
  }
}

TEST_CASE("protocols: an action's own words take it, and why-not agrees with the rules") {
  for (const Subject* protocol : all_protocols()) {
    const Settings settings = configurations(*protocol).back();
    Exploration walk(protocol->first_trace(std::string(protocol->name), "", settings), 0);
    const auto why_not = [&](const std::string& words) {
      return why_not_text(walk.trace(), walk.position(), words);
    };
    std::set<std::string> seen;
    for (std::size_t step = 0; step < 60 && !walk.enabled().empty(); ++step) {
      const std::vector<Exploration::Offer> offers = walk.enabled();
      for (const Exploration::Offer& offer : offers) {
        seen.insert(offer.action);
        CHECK(walk.model().begins_with_action(offer.action));
        CHECK(why_not(offer.action).starts_with(offer.action + " is enabled"));
      }
      for (const std::string& action : seen) {  // of this state or not
        const bool is_enabled = std::any_of(offers.begin(), offers.end(), [&](const auto& offer) {
          return offer.action == action;
        });
        if (!is_enabled) CHECK(why_not(action).starts_with(action + " is not enabled"));
      }
      const std::string chosen = offers[step * 7 % offers.size()].action;
      CHECK_FALSE(walk.take(std::string_view(chosen)).has_value());
      CHECK(walk.position() == step + 1);
      CHECK(walk.action(step + 1) == chosen);
    }
    CHECK(seen.size() > 5);
    CHECK_THROWS_AS((void)why_not("no such action"), kit::UnreadableAction);
  }
}

TEST_CASE("protocols: a guard's place in its list is its number; ring and bully need their one") {
  for (const Subject* protocol : all_protocols()) {
    if (protocol->name != "ring" && protocol->name != "bully") continue;
    REQUIRE(protocol->variants.size() >= 2);
    CHECK(protocol->variants[1].name.starts_with(std::string(protocol->name) + "-without-"));
    for (const Variant& variant : std::span(protocol->variants).first(2)) {
      CAPTURE(variant.name);
      Settings settings = variant.settings;
      assign_text(settings, "network", "rpc");
      assign_text(settings, "max_crashes", "1");
      if (find_setting(protocol->settings, "timeouts") != nullptr) {
        assign_text(settings, "timeouts", "suspect");
      }
      const bool is_broken = variant.name != protocol->name;
      CHECK((checked(*protocol, settings).outcome.verdict == Verdict::violated) == is_broken);
    }
  }
}

TEST_CASE("protocols: a reduction brings along what it needs") {
  const Subject& raft = *cli::find_protocol("raft");
  const auto chosen = [&](const ReductionNames& names) { return raft.choose_reductions(names); };
  CHECK(chosen({"facts"}) == ReductionNames{"dead-parts", "facts"});
  CHECK(chosen({"symmetry"}) == ReductionNames{"symmetry"});
  CHECK(chosen({"none"}).empty());
  CHECK_THROWS_AS(chosen({"fact"}), UnknownReduction);
  CHECK_THROWS_AS(chosen(ReductionNames{"none", "facts"}), UnknownReduction);
}

TEST_CASE("subject: a torn delivery is no step where the rules tear none") {
  const auto& raft = *cli::find_protocol("raft");
  const served::Settings settings = raft.rulebook()->configured(raft.variants.front().settings);
  const kit::Machine& machine = *settings.machine;
  const kit::World asked = machine.after(machine.initial(), machine.all_inputs().front()).value();
  REQUIRE(machine.kinds().count == machine.kinds().torn);
  for (unsigned point = 0; point < 4; ++point) {
    CHECK(!machine.after(asked, {machine.kinds().torn + point, no_server, asked.messages.at(0)}));
  }
}

}  // namespace scrutineer::test
