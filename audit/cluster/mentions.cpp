// What lines prove in passing: a heartbeat names a leader, a refusal names a vote, and only a
// leader steps down. Usually other lines say the same. Where those are missing, a mention still
// counts.
//
// Mentions are not among the steps of a server, so only their times place them. Clocks can jump, so
// a mention that does not fit its time keeps the logs from being legal, and proves no violation.
#include <algorithm>
#include <set>
#include <span>

#include <fmt/format.h>

#include "audit/cluster/history.h"

namespace scrutineer::audit {
namespace {

class MentionCount {
 public:
  MentionCount(const Logs& logs, const Cluster& cluster, History& history)
      : logs_(logs), cluster_(cluster), history_(history), starts_(cluster.nodes.size() + 1) {
    for (const Win& win : history.wins) shown_.insert({cluster.node(win.node).name, win.term});
    for (const SeenLeader& seen : history.seen_leaders) shown_.insert({seen.name, seen.line.term});
    for (const OwnName& own : logs.own_names) named_.insert(cluster.numbers[own.own]);
    for (const ClusterNode& node : cluster.nodes) {
      for (const Fact& fact : node.facts) {
        if (fact.kind == FactKind::start) starts_[fact.node].push_back(&fact);
      }
    }
  }

  // What servers say of themselves comes first: it needs no names.
  void run() {
    for (const bool is_own : {true, false}) {
      for (const ClusterNode& node : cluster_.nodes) {
        for (const Mention& mention : node.mentions) {
          if ((mention.line.peer == 0) == is_own) take(mention);
        }
      }
    }
    std::ranges::stable_sort(history_.seen_leaders, {},
                             [](const SeenLeader& seen) { return seen.line.term; });
  }

 private:
  void take(const Mention& mention) {
    const Fact& line = mention.line;
    switch (mention.kind) {
      case MentionKind::leads: return line.peer == 0 ? take_own_lead(mention) : take_leader(line);
      case MentionKind::steps_down: return take_own_lead(mention);
      case MentionKind::voted: return take_vote(line);
      case MentionKind::in_term: return take_term(line);
      case MentionKind::asked: return;
    }
  }

  const std::string& name_of(Name node) const { return cluster_.node(node).name; }

  // The steps of the server from the first one at `time` or later.
  std::span<const Fact> steps_from(Name node, Time time) const {
    const auto& facts = cluster_.node(node).facts;
    return {std::ranges::lower_bound(facts, time, {}, &Fact::time), facts.end()};
  }

  // Servers log a step before they save it. So a server may rightly forget the step if it starts
  // again in a term below `term`. A new server under its name owes nothing either.
  bool can_forget(Name node, const Fact& line, std::int64_t term) const {
    return std::ranges::any_of(starts_[node], [&](const Fact* start) {
      return cluster_.common_time(*start) >= cluster_.common_time(line) &&
             (start->is_new_server || (start->term != unknown && start->term < term));
    });
  }

  void take_own_lead(const Mention& mention) {
    const Fact& line = mention.line;
    if (!can_forget(line.node, line, line.term)) {
      history_.add_leader(line.term, line.node, line.place);
    }
    if (line.term != unknown && shown_.contains({name_of(line.node), line.term})) return;
    const auto& facts = cluster_.node(line.node).facts;
    const std::span<const Fact> later = steps_from(line.node, line.time);
    for (const Fact& fact : later) {
      if (fact.time != line.time) break;
      if (fact.kind == FactKind::leader) return;
    }
    const auto role =
        std::find_if(facts.rbegin() + std::ssize(later), facts.rend(), [](const Fact& fact) {
          return fact.kind == FactKind::start || fact.kind == FactKind::follower ||
                 fact.kind == FactKind::campaign || fact.kind == FactKind::candidate ||
                 fact.kind == FactKind::leader;
        });
    if (role != facts.rend() && role->kind == FactKind::leader) return;
    // Without an earlier role it won before its log begins.
    if (role != facts.rend()) {
      history_.missing_lines.push_back(
          {fmt::format("{} acts as a leader, and no line says that it won", name_of(line.node)),
           {line.place, role->place}});
    }
    const SeenLeader seen{line, name_of(line.node), true, mention.kind == MentionKind::steps_down};
    if (shown_.insert({seen.name, line.term}).second || seen.steps_down) {
      history_.seen_leaders.push_back(seen);
    }
  }

  // Whether lines say under which name the others know this server.
  bool is_identified(Name number) const {
    const ClusterNode& node = cluster_.node(number);
    const bool has_own_id = !node.is_nameless && logs_.speakers.empty() && !logs_.has_named_lines;
    return node.files.empty() || has_own_id || named_.contains(number);
  }

  void take_leader(const Fact& line) {
    const Name leader = cluster_.numbers[line.peer];
    const std::string& name = leader == 0 ? logs_.names.text_of(line.peer) : name_of(leader);
    if (line.term == unknown) {
      const auto known = shown_.lower_bound({name, unknown});
      if (known != shown_.end() && known->first == name) return;
    } else if (can_forget(leader, line, line.term) || can_be_known_leader(leader, line)) {
      return;
    }
    history_.add_leader(line.term, leader, line.place);
    if (shown_.insert({name, line.term}).second) history_.seen_leaders.push_back({line, name});
  }

  // A log that never names its server may be that of the leader whom the line names.
  bool can_be_known_leader(Name leader, const Fact& line) {
    const auto known = history_.leaders.find(line.term);
    if (known == history_.leaders.end() || known->second.size() > 1) return false;
    const auto& [other, place] = known->second.front();
    if (other == leader || is_identified(other)) return false;
    if (!cluster_.node(leader).files.empty()) {
      history_.missing_lines.push_back(
          {fmt::format("{} and {} lead term {}, and no line says whether they are one server",
                       name_of(other), name_of(leader), line.term),
           {place, line.place}});
    }
    return true;
  }

  // A vote that other lines show keeps their place.
  void take_vote(const Fact& line) {
    const Name candidate = line.peer == 0 ? line.node : cluster_.numbers[line.peer];
    if (can_forget(line.node, line, line.term + 1)) return;
    const auto known = history_.votes.find({line.node, line.term});
    if (known != history_.votes.end() &&
        std::ranges::count(known->second, candidate, &Vote::candidate) > 0) {
      return;
    }
    history_.add_vote(line.node, line.term, {candidate, line.place, line.peer == 0});
  }

  void take_term(const Fact& line) {
    if (line.time == no_time) return;
    for (const Fact& fact : steps_from(line.node, line.time + 1)) {
      if (fact.is_new_server) return;
      const bool stands = fact.kind == FactKind::campaign;
      if (fact.term == unknown || (!stands && fact.kind != FactKind::start)) continue;
      if (fact.term >= line.term + (stands ? 1 : 0)) return;
      return history_.missing_lines.push_back(
          {fmt::format("{} {} term {} after it was in term {}", name_of(line.node),
                       stands ? "stands for" : "starts in", fact.term, line.term),
           {fact.place, line.place}});
    }
  }

  const Logs& logs_;
  const Cluster& cluster_;
  History& history_;
  std::vector<std::vector<const Fact*>> starts_;          // by number of a node
  std::set<std::pair<std::string, std::int64_t>> shown_;  // leaders that the report has, with terms
  std::set<Name> named_;                                  // nodes that give themselves a name
};

}  // namespace

void count_mentions(const Logs& logs, const Cluster& cluster, History& history) {
  MentionCount(logs, cluster, history).run();
}

}  // namespace scrutineer::audit
