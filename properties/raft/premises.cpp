// Premises: what must happen for a property to say anything.
//
// "Holds" is worth nothing where the property was never put to the test: vote_once where nobody
// votes, a lease where no two servers ever lead at once. So a check also seeks a reachable state
// that meets each premise. These witnesses cost a search nothing once they are found. `list
// properties` does not show them. Their sentences follow "there is a reachable state in which".
// `properties/ready_premises.h` adds the premises about leaders and logs, which protocol files
// share.
#include <algorithm>

#include "properties/raft/predicates.h"
#include "properties/raft/property_list.h"

namespace scrutineer::raft {
namespace {

bool is_timeout_cut(const WorldView& state) {
  return any_server(state, [&](ServerId i) {
    const auto is_trusted = [&](ServerId leader) {
      return leader != i && state.leads(leader) && state.term(leader) >= state.term(i) &&
             !state.is_cut(leader, i);
    };
    return state.is_up(i) && state.role(i) != Role::leader && state.term(i) == state.max_term() &&
           !(state.is_suspect_only() && any_server(state, is_trusted));
  });
}

bool have_two_grants(const WorldView& state) {
  return count_servers(state, [&](ServerId i) { return state.was_granted_lease(i); }) >= 2;
}

// With elections in a single term the operator has no wrong choice.
bool may_repair_across_terms(const WorldView& state) {
  int terms = 0;
  for (int t = 1; t <= state.max_term(); ++t) terms += state.elected_count(t) > 0 ? 1 : 0;
  return terms >= 2 && state.may_repair() && alerts_multiple_leaders(state);
}

// A leader cannot miss its own writes. With ReadIndex this takes two entries, and one would indeed
// be too few: whoever may serve a read has committed it.
bool has_read_in_other_term(const WorldView& state) {
  return any_server(state, [&](ServerId i) {
    const auto is_of_other_term = [&](const Decided& one) { return one.by != state.term(i); };
    return state.serves_read(i) && std::ranges::any_of(state.decided(), is_of_other_term);
  });
}

PropertyText witness(std::string_view name, std::string_view sentence,
                     std::vector<std::string_view> reads, bool (*holds)(const WorldView&),
                     bool reads_messages = false) {
  return {.name = name,
          .kind = PropertyKind::reachable,
          .sentence = sentence,
          .reads = std::move(reads),
          .is_companion = true,
          .reads_messages = reads_messages,
          .holds = holds};
}

}  // namespace

std::span<const PropertyText> witness_texts() {
  static const std::vector<PropertyText> all = {
      witness("two_candidacies", "two servers have stood for election in one term",
              {"term", "voted_for"}, have_two_stood),
      witness("some_leader", "a server leads", {"role"},
              [](const WorldView& state) { return count_leaders(state) > 0; }),
      witness("two_leaders", "two servers lead at once", {"role", "up"}, alerts_multiple_leaders),
      witness("some_term", "a server has left term 0", {"term"}, has_any_term),
      witness("some_vote", "a server has voted for another", {"voted_for"}, has_any_vote),
      witness(timeout_cut, "a timeout is forbidden by max_term alone",
              {"role", "term", "up", "cut"}, is_timeout_cut),
      witness("term_jump", "a live server is two terms or more beyond a leader",
              {"role", "up", "term"}, alerts_term_jump),
      witness("broken_election", "two servers were elected in one term", {"elected"},
              is_election_broken),
      witness("two_grants", "two servers lead at once, each of which was granted a lease",
              {"role", "up", "reply_epoch", "lease_epoch"}, have_two_grants),
      // The only messages that it reads are writes, which Raft's reductions never drop.
      witness(
          "two_marks", "the writes in flight and the last one taken come from two leaderships",
          {"write_from", "write_token", "highest"},
          [](const WorldView& state) { return state.has_two_marks(); }, true),
      witness("repair_across_terms", "the operator may stop leaders after elections in two terms",
              {"role", "up", "elected", "repairs"}, may_repair_across_terms),
      witness("read_in_other_term", "a leader serves a read after a write of another term",
              {"term", "read", "decided"}, has_read_in_other_term)};
  return all;
}

}  // namespace scrutineer::raft
