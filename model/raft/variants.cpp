#include "model/raft/variants.h"

#include <algorithm>
#include <vector>

#include "model/raft/setting_table.h"

namespace scrutineer::raft {
namespace {

struct Entry {
  std::string_view name;
  Settings settings;
  std::string_view sentence;
  std::string_view source;
  std::string_view family = {};
  std::string_view violated = {};  // a property that falls within its bounds, if that is recorded
};

struct Bounds {
  int servers = 3;
  int max_term = 2;
  int max_crashes = 0;
};

Settings broken(bool Guards::* guard, Bounds bounds = {}) {
  Settings settings;
  settings.guards.*guard = false;
  settings.servers = bounds.servers;
  settings.max_term = bounds.max_term;
  settings.max_crashes = bounds.max_crashes;
  return settings;
}

Settings with_quorum(QuorumRule rule, int servers) {
  Settings settings;
  settings.guards.quorum = rule;
  settings.servers = servers;
  settings.max_term = 1;
  return settings;
}

Settings write_up_fix() {
  Settings settings;
  settings.guards.clear_votes = false;
  settings.guards.recheck_before_leading = false;
  settings.guards.step_down_on_higher_term = false;
  return settings;
}

std::vector<Entry> make_variants() {
  using G = Guards;
  return {
      {"raft", Settings{}, "correct Raft: every guard on", "Raft paper, section 5.2, Figure 2"},
      {"split-brain", broken(&G::wait_for_quorum),
       "leads as soon as it stands for election, without waiting for votes: the incident",
       "the incident's becomeLeader(); hashicorp/raft pull request 386 (StartAsLeader)",
       family::incident},
      {"write-up-fix", write_up_fix(),
       "collects votes in a map that is never cleared, and looks neither at its own term nor at "
       "the replies' before leading: the proposed fix",
       "the incident's write-up; eliben/raft pull request 27", family::incident},
      {"half-quorum", with_quorum(QuorumRule::half, 4), "half of the servers make a leader",
       "andrewjstone/rafter issue 16; btmorr/leifdb pull request 73", family::counting},
      {"forget-self", with_quorum(QuorumRule::peers_majority, 4),
       "a majority of the peers makes a leader, oneself forgotten in the division",
       "the incident's write-up; elastic/elasticsearch issue 10935", family::counting},
      {"vote-twice", broken(&G::vote_once_per_term, {.max_term = 1}),
       "forgets that it has voted in this term", "djjonno/kerala issue 18", family::voting},
      {"forget-vote", broken(&G::persist_vote, {.max_term = 1, .max_crashes = 1}),
       "forgets its vote in a crash",
       "tikv/tikv issue 1610; databendlabs/databend issue 1051; "
       "nats-io/nats-server pull request 7698",
       family::crashes},
      {"forget-term", broken(&G::persist_term, {.max_term = 1, .max_crashes = 1}),
       "forgets its term in a crash", "NodeDB-Lab/nodedb issue 161", family::crashes},
      {"keep-old-votes", broken(&G::clear_votes, {.max_term = 3}),
       "forgets to clear the votes of an earlier candidacy",
       "the incident's write-up; ktoso/akka-raft issue 45", family::counting},
      {"count-stale-votes", broken(&G::check_vote_term), "forgets to look at the term of a vote",
       "xnnyygn/xraft issue 33; ktoso/akka-raft issue 46", family::counting},
      {"count-denials", broken(&G::count_only_grants, {.max_term = 1}),
       "forgets that a reply may be a denial",
       "a common mistake; Raft paper, Figure 2, voteGranted", family::counting},
      {"count-votes-twice", broken(&G::count_voters_once, {.servers = 5, .max_term = 1}),
       "forgets who voted: a counter instead of a set of voters",
       "xnnyygn/xraft issue 27; ktoso/akka-raft issue 50", family::counting},
      {"forget-recheck", broken(&G::recheck_before_leading),
       "forgets to check role and term again when the quorum is reached",
       "eliben/raft pull request 27; goraft/raft pull request 40; "
       "redpanda-data/redpanda pull request 6546",
       family::counting},
      {"ignore-higher-term", broken(&G::step_down_on_higher_term),
       "forgets to step down when a reply has a higher term",
       "nats-io/nats-server pull request 5021; ktoso/akka-raft issue 35", family::voting},
      {"obey-stale-heartbeats", broken(&G::check_heartbeat_term),
       "forgets to reject a heartbeat of an earlier term",
       "vesoft-inc/nebula issue 2405; nats-io/nats-server pull request 5671", family::voting},
      {"forget-vote-on-heartbeat", broken(&G::keep_vote_within_term, {.max_term = 1}),
       "forgets its vote when it follows a leader of the same term",
       "etcd-io/etcd pull request 2461; nats-io/nats-server pull request 5314", family::voting},
  };
}

// -------------------------------------------------------------------------------------------------
// Bugs of real programs that an election alone does not have.

Settings with(bool Settings::* part, bool Guards::* guard, int max_term = 2) {
  Settings settings;
  settings.*part = true;
  settings.guards.*guard = false;
  settings.max_term = max_term;
  return settings;
}

Settings with_entries(int count, int servers, int max_term) {
  Settings settings;
  settings.max_entries = count;
  settings.servers = servers;
  settings.max_term = max_term;
  return settings;
}

void add_of_votes(std::vector<Entry>& all) {
  Settings lead_on;
  lead_on.guards.step_down_on_request = false;
  all.push_back({"lead-on-when-asked", lead_on,
                 "a leader that is asked for a vote in a higher term grants it, and leads on",
                 "willemt/raft issue 10; daos-stack/raft pull request 70", family::voting});
  Settings forget;
  forget.guards.keep_vote_after_candidacy = false;
  all.push_back({"forget-vote-as-candidate", forget,
                 "a candidate that follows a leader of its term forgets whom it voted for",
                 "microsoft/CCF issue 5891, whose maintainers call it safe", family::voting});
}

void add_of_pre_vote(std::vector<Entry>& all) {
  all.push_back({"forget-vote-as-pre-candidate",
                 with(&Settings::pre_vote, &Guards::keep_vote_after_candidacy),
                 "the same with pre-vote, where a pre-candidate still has a real vote",
                 "microsoft/CCF pull request 8094", family::parts});
  all.push_back({"pre-vote-erases-vote", with(&Settings::pre_vote, &Guards::pre_vote_keeps_vote),
                 "becoming pre-candidate erases one's vote", "canonical/raft issue 196",
                 family::parts});
  all.push_back({"pre-vote-counts-as-vote",
                 with(&Settings::pre_vote, &Guards::pre_vote_reply_is_no_vote, 1),
                 "a candidate takes late answers to its pre-vote for votes",
                 "canonical/raft issue 196", family::parts});
}

void add_of_leaders(std::vector<Entry>& all) {
  all.push_back({"step-down-erases-vote",
                 with(&Settings::check_quorum, &Guards::keep_vote_on_step_down, 1),
                 "a leader that lost its quorum steps down and forgets whom it voted for",
                 "hazelcast/hazelcast pull request 16643", family::parts});
  Settings transfer;
  transfer.max_transfers = 1;
  transfer.guards.transferee_votes_once = false;
  all.push_back({"transferee-exception", transfer,
                 "the target of a transfer gets a vote that was given to another",
                 "canonical/raft pull request 139", family::parts});
}

void add_of_logs(std::vector<Entry>& all) {
  Settings unchecked = with_entries(1, 3, 2);
  unchecked.guards.check_log = LogCheck::none;
  all.push_back({"skip-log-check", unchecked, "votes for anybody, however far behind its log is",
                 "jgroups-extras/jgroups-raft issue 251; markwylde/liferaft issue 8",
                 family::logs});
  Settings last_term = with_entries(2, 3, 2);
  last_term.guards.check_log = LogCheck::last_term;
  all.push_back({"compare-terms-only", last_term,
                 "compares the terms of the last entries, and not the lengths of the logs",
                 "jgroups-extras/jgroups-raft issue 251", family::logs});
  Settings lost = with_entries(1, 2, 1);
  lost.max_crashes = 1;
  lost.guards.persist_log = false;
  all.push_back({"forget-log", lost, "forgets its log in a crash",
                 "nats-io/nats-server pull request 7038", family::crashes});
  Settings late = with_entries(1, 2, 1);
  late.guards.truncate_rule = Truncation::always;
  all.push_back({"truncate-always", late,
                 "gives up all entries after those of an append, also for a late one",
                 "a common mistake; Raft paper, Figure 2, AppendEntries 3", family::logs});
  Settings gap = with_entries(2, 3, 2);
  gap.guards.check_prev = false;
  all.push_back({"skip-prev-check", gap,
                 "takes entries without the one that precedes them at the leader",
                 "a common mistake; Raft paper, Figure 2, AppendEntries 2", family::logs});
  Settings last_index = with_entries(1, 3, 3);
  last_index.guards.check_log = LogCheck::last_index;
  all.push_back({"compare-lengths-only", last_index,
                 "compares the lengths of the logs, and not the terms of their last entries",
                 "jgroups-extras/jgroups-raft issue 251; Raft paper, section 5.4.1", family::logs});
  Settings old_term = with_entries(1, 3, 4);
  old_term.guards.commit_own_term = false;
  all.push_back({"commit-old-term", old_term,
                 "a leader takes an entry of an earlier term for decided once a quorum has it",
                 "Raft paper, Figure 8; bakwc/PySyncObj issue 169", family::logs});
}

void add_of_recovery(std::vector<Entry>& all) {
  Settings empty = with_entries(1, 3, 2);
  empty.max_crashes = 1;
  empty.guards.persist_term = empty.guards.persist_vote = empty.guards.persist_log = false;
  all.push_back({"empty-disk", empty, "comes back with an empty disk, under its old name",
                 "nats-io/nats-server issue 7567; pravega/zookeeper-operator pull request 215",
                 family::crashes});
  Settings torn = with_entries(1, 3, 4);
  torn.max_crashes = 1;
  torn.guards.persist_together = torn.guards.check_log_on_repeat = false;
  all.push_back({"vote-in-two-writes", torn,
                 "writes term and vote one after the other, and repeats a stored vote unchecked",
                 "hashicorp/raft issue 661", family::crashes});
  Settings removed;
  removed.max_term = 1;
  removed.max_cuts = 1;
  removed.mitigations.max_removals = 2;
  all.push_back({"remove-peers", removed,
                 "an operator removes the servers that one side of a partition cannot reach",
                 "the incident's write-up; RedisLabs/redisraft issue 17", family::incident});
}

void add_of_reads(std::vector<Entry>& all) {
  // Any leader also makes the second mistake, in as few steps. Suspicion brings out the first.
  Settings deposed = with_entries(1, 3, 2);
  deposed.reads = Reads::any_leader;
  deposed.timeouts = Timeouts::suspect;
  all.push_back({"read-at-deposed-leader", deposed,
                 "a leader serves a read without asking whether it still leads",
                 "etcd-io/etcd issue 741; Raft paper, section 8", family::reads});
  Settings early = with_entries(1, 3, 2);
  early.reads = Reads::heartbeats;
  all.push_back({"read-before-commit", early,
                 "a new leader serves a read before it has committed an entry of its term",
                 "etcd-io/etcd issue 7331; RedisLabs/redisraft pull request 22", family::reads});
}

}  // namespace

std::span<const scrutineer::Variant> named_variants() {
  static const std::vector<scrutineer::Variant> all = [] {
    std::vector<Entry> entries = make_variants();
    for (Entry& one : entries) {
      const bool is_safe = one.name == "raft" || one.name == "ignore-higher-term";
      if (!is_safe) one.violated = "election_safety";
    }
    add_of_votes(entries);
    add_of_pre_vote(entries);
    add_of_leaders(entries);
    add_of_logs(entries);
    add_of_recovery(entries);
    add_of_reads(entries);
    std::vector<scrutineer::Variant> list;
    for (const Entry& one : entries) {
      list.push_back({one.name, values_of(one.settings), one.sentence, one.source});
      list.back().violated = one.violated;
      list.back().family = one.family;
    }
    return list;
  }();
  return all;
}

}  // namespace scrutineer::raft
