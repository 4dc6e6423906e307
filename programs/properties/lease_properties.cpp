#include "programs/properties/lease_properties.h"

#include <algorithm>
#include <bit>

#include <fmt/format.h>

#include "programs/properties/session_properties.h"
#include "properties/ready_premises.h"

namespace scrutineer::node {
namespace {

// "Somebody leads" is too weak: a lease goes wrong only where it changes hands.
Property<kit::Cluster> handover_property() {
  Property<kit::Cluster> one;
  one.name = handover;
  one.kind = PropertyKind::reachable;
  one.sentence = "two different nodes have led";
  one.source = "without it, no lease has been put to the test";
  one.holds = [](const kit::Cluster& state) { return std::popcount(state.seen) > 1; };
  return one;
}

std::int64_t write_term_in(const Rules& rules, const kit::Cluster& state) {
  const auto fields = rules.services()[0].fields;
  return scrutineer::count_in(&*std::ranges::find(fields, write_term, &kit::FieldPlace::name),
                              state.service[0]);
}

}  // namespace

std::vector<Property<kit::Cluster>> lease_properties(const std::shared_ptr<const Rules>& rules,
                                                     bool are_premises) {
  std::vector<Property<kit::Cluster>> all = {handover_property(), {}};
  Property<kit::Cluster>& fence = all[1];
  fence.reads = {write_term};
  fence.is_symmetric = true;
  if (are_premises) {
    all[0].name = second_leader;
    all[0].premise_of = "single_leader";
    fence.name = second_writer;
    fence.premise_of = fencing;
    fence.kind = PropertyKind::reachable;
    fence.sentence = "the service has accepted a write of a second holder (write_term is above 1)";
    fence.holds = [rules](const kit::Cluster& state) { return write_term_in(*rules, state) > 1; };
  } else {
    fence.name = fencing;
    fence.kind = PropertyKind::step_invariant;
    fence.sentence = "no write of an earlier holder is accepted after a write of a later one";
    fence.source = "Kleppmann, How to do distributed locking";
    fence.holds_on_step = [rules](const kit::Cluster& before, const kit::Cluster& after) {
      return write_term_in(*rules, before) <= write_term_in(*rules, after);
    };
  }
  all.push_back(are_premises ? session_premise(rules) : session_property(rules));
  if (are_premises && (!rules || has_sessions(rules->words())))
    all.emplace_back(Property<kit::Cluster>(all[0])).premise_of = single_session_leader;
  std::erase_if(all, [&](const Property<kit::Cluster>& one) {
    return rules && !lease_obstacle_to(rules->words(), one.name).empty();
  });
  return all;
}

std::string lease_obstacle_to(const Vocabulary& words, std::string_view name) {
  const bool is_of_sessions = name == single_session_leader || name == leader_has_session;
  if (!is_lease_property(name) && !is_of_sessions) return "";
  if (!words.has_service) return "the program has no service";
  if (is_of_sessions && !has_sessions(words))
    return "the service's view has no n1_ttl, so its nodes have no sessions";
  if (asks_for_handover(name) || is_of_sessions)
    return words.has("role") ? "" : "the view has no role";
  if (words.service_members.contains(std::string(write_term))) return "";
  return fmt::format("the service's view has no {}", write_term);
}

}  // namespace scrutineer::node
