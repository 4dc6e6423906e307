#include "programs/properties/property_list.h"

#include <algorithm>
#include <array>

#include "model/contract.h"
#include "properties/raft/predicates.h"
#include "properties/raft/property_list.h"

namespace scrutineer::node {
namespace {

using Decided = Facts::Decided;
using raft::any_server;
using raft::count_servers;

// ---- terms and votes

// A crash or a start may take back a ballot that no other node has heard of (`rules/ballots.h`).
template <bool (*is_wrong)(const Facts&, const Facts&, ServerId)>
bool keeps_ballots(const Facts& before, const Facts& after) {
  return !any_server(before, [&](ServerId i) {
    if (!is_wrong(before, after, i)) return false;
    const std::optional<Ballot> announced = (after.is_up(i) ? before : after).announced(i);
    return (before.is_up(i) && after.is_up(i)) || !announced ||
           !Ballot{after.term(i), after.voted_for(i)}.may_follow(*announced);
  });
}

// ---- logs. The Raft model has its own functions, since its logs are short and have no snapshots.

// A snapshot counts as containing the decided entries that it has replaced.
bool has_entry(const Facts& all, ServerId i, const Decided& one) {
  const std::uint64_t first = all.start(i);
  if (one.index <= first) return true;
  const std::vector<LogEntry>& entries = all.log(i);
  return one.index - first <= entries.size() && entries[one.index - first - 1].entry == one.entry;
}

// `side_by_side` aligns two logs at the first index that neither has compacted.
using Entries = std::span<const LogEntry>;
std::pair<Entries, Entries> side_by_side(const Facts& one, ServerId i, const Facts& other,
                                         ServerId j) {
  const std::uint64_t first = std::max(one.start(i), other.start(j));
  const auto rest = [&](const Facts& all, ServerId k) {
    const Entries log = all.log(k);
    return log.subspan(std::min<std::uint64_t>(first - all.start(k), log.size()));
  };
  return {rest(one, i), rest(other, j)};
}

bool do_logs_match(const Facts& all) {
  const auto differ = [&](ServerId i, ServerId j) {
    const auto [one, other] = side_by_side(all, i, all, j);
    bool has_differed = false;
    for (std::size_t k = 0; k < std::min(one.size(), other.size()); ++k) {
      has_differed = has_differed || one[k] != other[k];
      if (has_differed && one[k].term == other[k].term) return true;
    }
    return false;
  };
  return !any_server(all, [&](ServerId i) {
    return any_server(all, [&](ServerId j) { return i < j && differ(i, j); });
  });
}

bool are_leaders_complete(const Facts& all) {
  return std::ranges::all_of(all.decided(), [&](const Decided& one) {
    return !any_server(all, [&](ServerId i) {
      return all.leads(i) && one.by < all.term(i) && !has_entry(all, i, one);
    });
  });
}

bool is_data_the_same(const Facts& all) {
  std::uint64_t last_decided = 0;
  for (const Decided& one : all.decided()) last_decided = std::max(last_decided, one.index);
  // A snapshot may contain only decided entries. A restarted node may have forgotten its commit
  // index, so that index alone proves nothing.
  const auto is_early = [&](ServerId i) {
    return all.start(i) > last_decided && all.start(i) > all.commit(i);
  };
  if (any_server(all, is_early)) return false;
  return std::ranges::all_of(all.decided(), [&](const Decided& one) {
    const auto conflicts = [&](const Decided& other) {
      return other.index == one.index && other.entry != one.entry;
    };
    return std::ranges::none_of(all.decided(), conflicts) && !any_server(all, [&](ServerId i) {
             return one.index <= all.commit(i) && !has_entry(all, i, one);
           });
  });
}

bool does_committed_stay(const Facts& all) {
  return std::ranges::all_of(all.decided(), [&](const Decided& one) {
    return count_servers(all, [&](ServerId i) { return has_entry(all, i, one); }) >
           all.servers() / 2;
  });
}

// Ignores a leader that crashes, since it may lose entries that it has not stored yet.
bool do_leaders_only_append(const Facts& before, const Facts& after) {
  return !any_server(before, [&](ServerId i) {
    if (!before.leads(i) || !after.is_up(i)) return false;
    if (before.term(i) != after.term(i)) return false;
    const auto [old, now] = side_by_side(before, i, after, i);
    return after.length(i) < before.length(i) || std::ranges::mismatch(old, now).in1 != old.end();
  });
}

bool do_commits_stay(const Facts& before, const Facts& after) {
  return !any_server(
      before, [&](ServerId i) { return after.is_up(i) && after.commit(i) < before.commit(i); });
}

// ---- sessions

int leaders_with_session(const Facts& now) {
  return count_servers(
      now, [&](ServerId i) { return now.leads(i) && now.store(session_member(i)) > 0; });
}

// Time takes only one tick from a session. If more vanish at once, a client has revoked it. In the
// session's last tick, only the store can tell the difference.
bool revokes_session_of_leader(const Facts& before, const Facts& after) {
  const bool is_revocation = after.store(late_revocations) > before.store(late_revocations);
  return any_server(after, [&](ServerId i) {
    return after.leads(i) && before.store(session_member(i)) > (is_revocation ? 0 : 1) &&
           after.store(session_member(i)) == 0;
  });
}

// ---- the list

bool has_leader(const Facts& now) { return raft::count_leaders(now) > 0; }
bool has_handover(const Facts& now) { return now.past_leaders().size() > 1; }
constexpr std::string_view handover_sentence = "two different nodes have led";

// The order matters: `possible` takes the first reachability property that is not a default as its
// usual goal. And a report names the first unmet premise of a property.
// clang-format off
const std::vector<PropertyRow> own_rows = {
    {.name = no_panic, .sentence = "no node panics, ends or hangs",
     .source = "the node program's own assertions",
     .reads = {"panic"}, .harm = Harm::panic, .default_for = DefaultFor::all,
     .holds = [](const Facts& now) { return !now.has_panic(); }},
    {.name = "election_safety", .harm = Harm::two_leaders, .default_for = DefaultFor::peers,
     .holds = [](const Facts& now) { return now.most_leaders_of_a_term() <= 1; }},
    {.name = without_terms, .sentence = "at most one running node acts as leader at a time",
     .source = "what a lease is for", .reads = {"role"},
     .harm = Harm::two_leaders, .default_for = DefaultFor::leases,
     .holds = [](const Facts& now) {
       const auto leaders = raft::count_leaders(now);
       return leaders == 0 || (leaders == 1 && now.store(late_write) == 0);
     }},
    {.name = "leader_has_quorum", .counts_majority = true, .holds = raft::have_leaders_quorums},
    {.name = "term_monotonic", .reads = {"up", "announced"}, .default_for = DefaultFor::peers,
     .judges_nodes_alone = true, .holds_on_step = keeps_ballots<raft::lowers_term>},
    {.name = "vote_once", .reads = {"up", "announced"}, .default_for = DefaultFor::peers,
     .judges_nodes_alone = true, .holds_on_step = keeps_ballots<raft::changes_vote>},
    {.name = someone_elected, .default_for = DefaultFor::peers, .holds = has_leader},
    {.name = "two_leaders_at_most", .harm = Harm::two_leaders,
     .holds = [](const Facts& now) { return raft::count_leaders(now) <= 2; }},
    {.name = "leader_followed", .counts_majority = true, .holds = raft::is_leader_followed},

    {.name = "log_matching", .default_for = DefaultFor::peers, .holds = do_logs_match},
    {.name = "leader_completeness", .harm = Harm::lost_data, .default_for = DefaultFor::peers,
     .holds = are_leaders_complete},
    {.name = "state_machine_safety", .harm = Harm::lost_data, .default_for = DefaultFor::peers,
     .holds = is_data_the_same},
    {.name = "committed_stays", .harm = Harm::lost_data, .default_for = DefaultFor::peers,
     .counts_majority = true, .holds = does_committed_stay},
    {.name = "leader_append_only", .reads = {"up"}, .default_for = DefaultFor::peers,
     .judges_nodes_alone = true, .holds_on_step = do_leaders_only_append},
    {.name = "commit_monotonic", .kind = PropertyKind::step_invariant,
     .sentence = "a commit index falls only at a crash", .source = "Raft paper, Figure 2",
     .reads = {"commit", "up"}, .default_for = DefaultFor::peers,
     .judges_nodes_alone = true, .holds_on_step = do_commits_stay},
    {.name = "entry_decided", .default_for = DefaultFor::peers,
     .holds = [](const Facts& now) { return !now.decided().empty(); }},

    // "Somebody leads" is too weak: a lease goes wrong only where it changes hands.
    {.name = handover, .kind = PropertyKind::reachable, .sentence = handover_sentence,
     .source = "without it, no lease has been put to the test",
     .reads = {"past_leaders"}, .default_for = DefaultFor::leases, .holds = has_handover},
    {.name = fencing, .kind = PropertyKind::step_invariant,
     .sentence = "no write of an earlier holder is accepted after a write of a later one",
     .source = "Kleppmann, How to do distributed locking",
     .store_reads = {write_term}, .harm = Harm::lost_data, .default_for = DefaultFor::leases,
     .holds_on_step = [](const Facts& before, const Facts& after) {
       return before.store(write_term) <= after.store(write_term);
     }},
    // A store ends a session before its client can know, so `single_leader` never holds there.
    {.name = single_session_leader, .kind = PropertyKind::step_invariant,
     .sentence = "at most one node leads while its session lives, and nobody revokes the session "
                 "of a leader",
     .source = "single_leader, without the overlap that an expired session causes",
     .reads = {"sessions", "role", "up"}, .harm = Harm::two_leaders,
     .holds_on_step = [](const Facts& before, const Facts& after) {
       return leaders_with_session(after) <= 1 && !revokes_session_of_leader(before, after);
     }},

    {.name = linearizable,
     .sentence = "no read returns an older value than a client had written or read before that "
                 "read began",
     .source = "Herlihy and Wing, Linearizability",
     .reads = {"clients"}, .harm = Harm::stale_read, .default_for = DefaultFor::all,
     .holds = [](const Facts& now) { return now.clients().is_linearizable; }},
    {.name = no_lost_write,
     .sentence = "after the faults, a steady leader does not keep returning a value that an "
                 "acknowledged write has replaced",
     .source = "what linearizable still demands of a service that allows stale reads",
     .reads = {"clients"}, .harm = Harm::lost_data,
     .holds = [](const Facts& now) { return !now.clients().has_lost_write; }},

    {.name = "two_candidacies", .premise_of = "election_safety", .holds = raft::have_two_stood},
    {.name = "some_leader", .premise_of = without_terms, .holds = has_leader},
    {.name = "some_leader", .premise_of = "leader_has_quorum", .holds = has_leader},
    {.name = "some_term", .premise_of = "term_monotonic", .holds = raft::has_any_term},
    {.name = "some_vote", .premise_of = "vote_once", .holds = raft::has_any_vote},
    {.name = "two_leaders", .premise_of = "two_leaders_at_most",
     .holds = raft::alerts_multiple_leaders},
    {.name = "second_leader", .sentence = handover_sentence, .premise_of = without_terms,
     .reads = {"past_leaders"}, .holds = has_handover},
    {.name = second_writer,
     .sentence = "the service has accepted a write of a second holder (write_term is above 1)",
     .premise_of = fencing, .store_reads = {write_term},
     .holds = [](const Facts& now) { return now.store(write_term) > 1; }},
    {.name = "leader_has_session", .sentence = "a node leads while it has a session at the store",
     .premise_of = single_session_leader, .reads = {"sessions", "role", "up"},
     .holds = [](const Facts& now) { return leaders_with_session(now) > 0; }},
    {.name = "second_leader", .sentence = handover_sentence, .premise_of = single_session_leader,
     .reads = {"sessions", "past_leaders"}, .holds = has_handover},
    {.name = "(read after write)", .sentence = "a put is acknowledged, and a later get succeeds",
     .premise_of = linearizable, .reads = {"clients"},
     .holds = [](const Facts& now) { return now.clients().trials.has_read_after_write; }},
    // A get that fails for a missing key would hide the loss of the first write.
    {.name = "(empty read)",
     .sentence = R"(a get of the empty register returns "", and not an error)",
     .premise_of = linearizable, .reads = {"clients"},
     .holds = [](const Facts& now) { return now.clients().trials.has_empty_read; }},
    {.name = "(read in later term)",
     .sentence = "a get succeeds in a later term than an acknowledged put",
     .premise_of = linearizable, .reads = {"clients"},
     .holds = [](const Facts& now) { return now.clients().trials.has_read_in_later_term; }}};
// clang-format on

PropertyRow completed(PropertyRow row) {
  if (!row.premise_of.empty()) row.kind = PropertyKind::reachable;
  if (!row.sentence.empty()) return row;
  const auto texts = row.premise_of.empty() ? raft::property_texts() : raft::witness_texts();
  const auto text = std::ranges::find(texts, row.name, &raft::PropertyText::name);
  SCRUTINEER_REQUIRES(text != texts.end());
  std::tie(row.kind, row.sentence, row.source, row.is_companion) =
      std::tie(text->kind, text->sentence, text->source, text->is_companion);
  row.reads.insert(row.reads.begin(), text->reads.begin(), text->reads.end());
  return row;
}

}  // namespace

std::string_view session_member(ServerId i) {
  static constexpr std::array<std::string_view, servers_max> members = {
      "n1_ttl", "n2_ttl", "n3_ttl", "n4_ttl", "n5_ttl", "n6_ttl", "n7_ttl"};
  return members.at(at(i) - 1);
}

bool PropertyRow::does_read(std::string_view fact) const {
  return std::ranges::count(reads, fact) > 0;
}

std::span<const PropertyRow> property_rows() {
  static const std::vector<PropertyRow> rows = [] {
    std::vector<PropertyRow> list = own_rows;
    std::ranges::transform(list, list.begin(), completed);
    return list;
  }();
  return rows;
}

const PropertyRow* property_row(std::string_view name) {
  const auto row = std::ranges::find(property_rows(), name, &PropertyRow::name);
  return row == property_rows().end() ? nullptr : &*row;
}

bool asks_for_handover(std::string_view name) {
  const PropertyRow* const row = property_row(name);
  return row != nullptr && row->does_read("past_leaders");
}

bool is_client_property(std::string_view name) {
  const PropertyRow* const row = property_row(name);
  return row != nullptr && row->premise_of.empty() && row->does_read("clients");
}

Harm harm_of(std::string_view name) {
  const PropertyRow* const row = property_row(name);
  return row == nullptr ? Harm::broken_rule : row->harm;
}

}  // namespace scrutineer::node
