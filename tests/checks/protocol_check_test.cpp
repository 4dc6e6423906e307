// A protocol that is not Raft, checked by what is compiled once for all: the bully algorithm.
#include "checks/safety/kit_check.h"

#include <doctest/doctest.h>

#include <algorithm>

#include "checks/report/plain_text.h"
#include "properties/bully/properties.h"
#include "tests/explorer/reference_search.h"
#include "tests/sizes.h"

namespace scrutineer {
namespace {

kit::ReadableModel bully_under(const kit::Bounds& bounds) {
  return {kit::serve(bully::Bully{}, {{bounds.servers, 0}, {{}, 0, {0}}}), bounds};
}

std::vector<Property<kit::Cluster>> properties_for(const kit::Bounds& bounds) {
  return on_clusters(bully::properties(), {bounds.servers, 0});
}

kit::Bounds bounds_of(int servers, bool needs_suspicion, kit::Network network, int crashes) {
  kit::Bounds bounds;
  bounds.servers = servers;
  bounds.needs_suspicion = needs_suspicion;
  bounds.network = network;
  bounds.max_crashes = crashes;
  return bounds;
}

// Every mixture of what surrounds a protocol, small enough for the plain search.
std::vector<kit::Bounds> surroundings() {
  std::vector<kit::Bounds> all;
  for (const bool needs_suspicion : {false, true}) {
    for (const kit::Network network : {kit::Network::duplicating, kit::Network::at_most_once,
                                       kit::Network::rpc, kit::Network::fifo}) {
      for (const int faults : {0, 1}) {
        kit::Bounds bounds = bounds_of(2, needs_suspicion, network, faults);
        bounds.max_queue = 1;
        all.push_back(bounds);
        for (const kit::CutKind cut : {kit::CutKind::groups, kit::CutKind::links}) {
          for (const kit::CutMessages lost : {kit::CutMessages::lost, kit::CutMessages::held}) {
            bounds.max_cuts = 1;
            bounds.cut = cut;
            bounds.cut_messages = lost;
            all.push_back(bounds);
          }
        }
      }
      // (Of queues between three there are too many for the plain search.)
      if (network != kit::Network::fifo) all.push_back(bounds_of(3, needs_suspicion, network, 0));
    }
  }
  return all;
}

TEST_CASE("protocol check: packed states and sleep sets find what a plain search finds" *
          doctest::test_suite("unsanitized")) {
  test::Sample sample(7);
  for (const kit::Bounds& bounds : surroundings()) {
    if (sample.skips()) continue;
    const kit::ReadableModel model = bully_under(bounds);
    CheckOptions options;
    options.search.continue_after_violation = true;
    const auto outcome = check(model, properties_for(bounds), options);
    ReferenceSearch plain(model, on_worlds(properties_for(bounds)), true);
    const auto& expected = plain.run();
    CAPTURE(bounds.servers);
    CAPTURE(bounds.max_crashes);
    CAPTURE(bounds.max_cuts);
    CAPTURE(bounds.needs_suspicion);
    CHECK(outcome.distinct == expected.distinct);
    CHECK(outcome.generated == expected.generated);
    CHECK(outcome.depth == expected.depth);
    CHECK(outcome.verdict == expected.verdict);
    for (std::size_t k = 0; k < outcome.actions.size(); ++k) {
      CHECK(outcome.actions[k].second == expected.actions[k]);
    }
    for (std::size_t p = 0; p < outcome.properties.size(); ++p) {
      const auto& finding = expected.properties[p].finding;
      REQUIRE(outcome.properties[p].trace.has_value() == finding.has_value());
      if (finding) CHECK(outcome.properties[p].length() == finding->length);
    }
  }
}

TEST_CASE("protocol check: a trace is told in the protocol's own words") {
  const kit::Bounds bounds = bounds_of(2, true, kit::Network::at_most_once, 1);
  const kit::ReadableModel model = bully_under(bounds);
  const auto outcome = check(model, properties_for(bounds));
  const std::string text = plain_trace(model, *outcome.properties[0].trace);
  CHECK(
      text.starts_with("   0  (initial)                         n1 normal; n2 normal\n"
                       "   1  Timeout(n2)                       "
                       "n1 normal; n2 reorganisation awaits {n1}; Coordinator n2>n1\n"));
  CHECK(text.find("   8  ReceiveAnswer(n1>n2) ") != std::string::npos);
}

TEST_CASE("protocol check: what does not fit together is refused") {
  kit::Bounds bounds = bounds_of(3, false, kit::Network::duplicating, 0);
  const auto protocol = kit::serve(bully::Bully{}, {{2, 0}});
  CHECK_THROWS_AS(kit::ReadableModel(protocol, bounds), std::invalid_argument);
}

}  // namespace
}  // namespace scrutineer
