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
#include "tests/traces/trace_mutations.h"
#include "traces/json/place.h"

namespace scrutineer::test {
namespace {

std::vector<const ProtocolServices*> all_protocols() {
  static const served::Services ring_services(serve<ring::Ring>());
  static const served::Services lease_services(serve<lease_lock::LeaseLock>());
  static const served::Services guild_services(serve<Guild>());
  const std::string files = SCRUTINEER_SOURCE_DIR "/examples/protocols/";
  std::vector<const ProtocolServices*> all = cli::protocols();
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
std::vector<Settings> configurations(const ProtocolServices& protocol) {
  std::vector<Settings> all;
  for (const Variant& variant : protocol.variants()) {
    if (!is_large(variant.settings)) all.push_back(variant.settings);
  }
  Settings faulty = protocol.variants().front().settings;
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
  ToldOutcome outcome;
};

Found checked(const ProtocolServices& protocol, const Settings& settings) {
  Found found{protocol.choose(settings, {}), {}};
  const ReductionPlan plan = protocol.plan(settings, found.properties, all_reductions(protocol));
  found.outcome = protocol.check(settings, found.properties, {}, plan.in_force);
  return found;
}

// Calls f(settings, properties, outcome of a property with a trace) for all configurations.
template <class F>
void for_each_trace(const ProtocolServices& protocol, const F& f) {
  for (const Settings& settings : configurations(protocol)) {
    CAPTURE(protocol.bounds_text(settings));
    const Found found = checked(protocol, settings);
    for (const ToldProperty& one : found.outcome.properties) {
      if (one.trace) f(settings, found.properties, one);
    }
  }
}

}  // namespace

TEST_CASE("protocols: a variant's name is one protocol's, whose own name is that of its first") {
  const std::vector<const ProtocolServices*> built_in = cli::protocols();
  for (std::size_t k = 0; k < built_in.size(); ++k) {
    CHECK(built_in[k]->name() == cli::protocol_names().at(k));
  }
  std::set<std::string_view> names;
  for (const ProtocolServices* protocol : all_protocols()) {
    CHECK(protocol->variants().front().name == protocol->name());
    const bool is_of_file = protocol->reference() != protocol->name();  // which is named with it
    for (const Variant& variant : protocol->variants()) {
      if (!is_of_file) CHECK_MESSAGE(names.insert(variant.name).second, variant.name);
      CHECK(variant.settings.table().data() == protocol->settings().data());
      CHECK_FALSE(variant.sentence.empty());
    }
  }
}

TEST_CASE("protocols: every trace is written, read back, replayed, told and made again") {
  for (const ProtocolServices* protocol : all_protocols()) {
    std::size_t count = 0;
    for_each_trace(*protocol, [&](const Settings& settings, const PropertyChoice& properties,
                                  const ToldProperty& one) {
      CAPTURE(one.name);
      const std::string variant(protocol->name());
      const Story story =
          protocol->tell({variant, "", settings, one.name}, *one.trace, one.shortest);
      CHECK(story.length() == one.length());
      CHECK(story.property == one.name);
      CHECK_FALSE(story.explanation.proof.empty());
      const auto opened = protocol->open(parse_strictly(story.document()), "");
      CHECK(opened->subject().settings == settings);
      const Replay replay = opened->replay(true);
      CHECK_MESSAGE(!replay.fault, replay_text(replay));
      CHECK(opened->tell().document() == story.document());
      const TracePointer again =
          protocol->replayed(settings, properties, one.name, one.trace->actions());
      CHECK(protocol->trace_json(settings, one.name, *again) ==
            protocol->trace_json(settings, one.name, *one.trace));
      ++count;
    });
    CHECK(count > protocol->variants().size());
  }
}

TEST_CASE("protocols: every small change to a trace file is seen, at the right step") {
  for (const ProtocolServices* protocol : all_protocols()) {
    const Settings settings = configurations(*protocol).back();
    const Found found = checked(*protocol, settings);
    for (const ToldProperty& one : found.outcome.properties) {
      if (!one.trace) continue;
      const TraceSubject subject{std::string(protocol->name()), "", settings, one.name};
      const std::string text = protocol->tell(subject, *one.trace, std::nullopt).document();
      CHECK(expect_changes_rejected(*protocol, text).changes > 100);
    }
  }
}

TEST_CASE("protocols: an action's own words take it, and why-not agrees with the rules") {
  for (const ProtocolServices* protocol : all_protocols()) {
    const Settings settings = configurations(*protocol).back();
    const auto walk = protocol->explore({std::string(protocol->name()), "", settings, "none"});
    std::set<std::string> seen;
    for (std::size_t step = 0; step < 60 && !walk->enabled().empty(); ++step) {
      const std::vector<Exploration::Offer> offers = walk->enabled();
      for (const Exploration::Offer& offer : offers) {
        seen.insert(offer.action);
        CHECK(walk->begins_with_action(offer.action));
        CHECK(walk->why_not(offer.action).starts_with(offer.action + " is enabled"));
      }
      for (const std::string& action : seen) {  // of this state or not
        const bool is_enabled = std::any_of(offers.begin(), offers.end(), [&](const auto& offer) {
          return offer.action == action;
        });
        if (!is_enabled) CHECK(walk->why_not(action).starts_with(action + " is not enabled"));
      }
      const std::string chosen = offers[step * 7 % offers.size()].action;
      CHECK_FALSE(walk->take(std::string_view(chosen)).has_value());
      CHECK(walk->position() == step + 1);
      CHECK(walk->action(step + 1) == chosen);
    }
    CHECK(seen.size() > 5);
    CHECK_THROWS_AS((void)walk->why_not("no such action"), kit::UnreadableAction);
  }
}

TEST_CASE("protocols: a guard's place in its list is its number; ring and bully need their one") {
  for (const ProtocolServices* protocol : all_protocols()) {
    if (protocol->name() != "ring" && protocol->name() != "bully") continue;
    REQUIRE(protocol->variants().size() >= 2);
    CHECK(protocol->variants()[1].name.starts_with(std::string(protocol->name()) + "-without-"));
    for (const Variant& variant : protocol->variants().first(2)) {
      CAPTURE(variant.name);
      Settings settings = variant.settings;
      assign_text(settings, "network", "rpc");
      assign_text(settings, "max_crashes", "1");
      if (find_setting(protocol->settings(), "timeouts") != nullptr) {
        assign_text(settings, "timeouts", "suspect");
      }
      const bool is_broken = variant.name != protocol->name();
      CHECK((checked(*protocol, settings).outcome.verdict == Verdict::violated) == is_broken);
    }
  }
}

}  // namespace scrutineer::test
