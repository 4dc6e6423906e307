#include "programs/properties/session_properties.h"

#include <algorithm>
#include <array>

#include "properties/ready_premises.h"

namespace scrutineer::node {
namespace {

constexpr std::array<std::string_view, servers_max> session_members = {
    "n1_ttl", "n2_ttl", "n3_ttl", "n4_ttl", "n5_ttl", "n6_ttl", "n7_ttl"};
// This member counts the sessions that clients have revoked in their last tick, until that is over.
constexpr std::string_view late_revocations = "revoked";

int leaders_with_session(const Rules& rules, const kit::Cluster& state) {
  int count = 0;
  for (ServerId i = 1; i <= rules.servers(); ++i) {
    if (rules.leads(state.node[at(i)]) && session_ticks(rules, state.service[0], i) > 0) ++count;
  }
  return count;
}

std::int64_t number_at_store(const Rules& rules, kit::Value store, std::string_view member) {
  const auto fields = rules.services()[0].fields;
  const auto field = std::ranges::find(fields, member, &kit::FieldPlace::name);
  return scrutineer::count_in(field == fields.end() ? nullptr : &*field, store);
}

// Time takes only one tick from a session. If more vanish at once, a client has revoked it. In the
// session's last tick, only the store can tell the difference.
bool revokes_session_of_leader(const Rules& rules, const kit::Cluster& before,
                               const kit::Cluster& after) {
  const bool is_revocation = number_at_store(rules, after.service[0], late_revocations) >
                             number_at_store(rules, before.service[0], late_revocations);
  for (ServerId i = 1; i <= rules.servers(); ++i) {
    if (rules.leads(after.node[at(i)]) &&
        session_ticks(rules, before.service[0], i) > (is_revocation ? 0 : 1) &&
        session_ticks(rules, after.service[0], i) == 0)
      return true;
  }
  return false;
}

Property<kit::Cluster> property_of_sessions(std::string_view name, PropertyKind kind,
                                            const Rules* rules) {
  Property<kit::Cluster> one;
  one.name = name;
  one.kind = kind;
  one.reads = {"role", "up"};
  for (ServerId i = 1; rules != nullptr && i <= rules->servers(); ++i)
    one.reads.push_back(session_members.at(at(i) - 1));
  if (rules != nullptr && rules->words().service_members.contains(std::string(late_revocations)))
    one.reads.push_back(late_revocations);
  return one;
}

}  // namespace

bool has_sessions(const Vocabulary& words) {
  return words.service_members.contains(std::string(session_members[0]));
}

std::int64_t session_ticks(const Rules& rules, kit::Value store, ServerId i) {
  return number_at_store(rules, store, session_members.at(at(i) - 1));
}

Property<kit::Cluster> session_property(const std::shared_ptr<const Rules>& rules) {
  auto one = property_of_sessions(single_session_leader, PropertyKind::step_invariant, rules.get());
  one.sentence =
      "at most one node leads while its session lives, and nobody revokes the session of a leader";
  one.source = "single_leader, without the overlap that an expired session causes";
  one.holds_on_step = [rules](const kit::Cluster& before, const kit::Cluster& after) {
    return leaders_with_session(*rules, after) <= 1 &&
           !revokes_session_of_leader(*rules, before, after);
  };
  return one;
}

Property<kit::Cluster> session_premise(const std::shared_ptr<const Rules>& rules) {
  auto one = property_of_sessions(leader_has_session, PropertyKind::reachable, rules.get());
  one.premise_of = single_session_leader;
  one.sentence = "a node leads while it has a session at the store";
  one.holds = [rules](const kit::Cluster& state) {
    return leaders_with_session(*rules, state) > 0;
  };
  return one;
}

}  // namespace scrutineer::node
