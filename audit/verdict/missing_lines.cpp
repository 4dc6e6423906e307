// What one log says and another one should say too. A line that is not there proves nothing: logs
// are cut, rotated and thinned out. So this is no violation, but no result that rests on the line
// can be trusted.
#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include <fmt/format.h>

#include "audit/verdict/judgement.h"

namespace scrutineer::audit {
namespace {

// Lines that other lines need before them. Where the order of all lines has them the other way
// around, each of some servers waits for another: no run has these lines in their order.
class CauseSearch {
 public:
  CauseSearch(const Logs& logs, const Cluster& cluster) : logs_(logs), cluster_(cluster) {
    for (const ClusterNode& node : cluster.nodes) {
      for (const Fact& fact : node.facts) {
        if (is_cause(fact)) all_.insert(event_of(fact));
      }
    }
  }

  void run(const std::vector<const Fact*>& order, std::vector<Misfit>& misfits) const {
    std::set<Event> past;
    for (const Fact* const fact : order) {
      const Event cause = cause_of(*fact);
      const bool is_exact = logs_.formats[fact->format].has_exact_steps;
      if (is_exact && all_.contains(cause) && !past.contains(cause)) {
        misfits.push_back(
            {fmt::format("{} says something about {} that the other lines place later",
                         cluster_.node(fact->node).name, cluster_.node(fact->peer).name),
             {fact->place}});
      }
      if (is_cause(*fact)) past.insert(event_of(*fact));
    }
  }

 private:
  using Event = std::tuple<FactKind, Name, std::int64_t, Name>;

  static bool is_cause(const Fact& fact) {
    return fact.kind == FactKind::candidate || fact.kind == FactKind::leader ||
           fact.kind == FactKind::vote_given;
  }
  static Event event_of(const Fact& fact) {
    const Name whom = fact.kind == FactKind::vote_given ? fact.peer : 0;
    return {fact.kind, fact.node, fact.term, whom};
  }
  // That of no line, if it needs none.
  static Event cause_of(const Fact& fact) {
    switch (fact.kind) {
      case FactKind::leader_seen: return {FactKind::leader, fact.peer, fact.term, 0};
      case FactKind::vote_given: return {FactKind::candidate, fact.peer, fact.term, 0};
      case FactKind::vote_received: return {FactKind::vote_given, fact.peer, fact.term, fact.node};
      default: return {};
    }
  }

  const Logs& logs_;
  const Cluster& cluster_;
  std::set<Event> all_;
};

class CounterpartSearch {
 public:
  CounterpartSearch(const Logs& logs, const Cluster& cluster) : cluster_(cluster) {
    for (Name node = 1; node <= cluster.nodes.size(); ++node) highest_[node] = unknown;
    for (const ClusterNode& node : cluster.nodes) {
      bool has_all_votes = node.has_log;
      std::size_t gaps = 0;
      bool is_untold = false;  // the term that it stands for, so far
      for (const Fact& fact : node.facts) {
        const bool begins = fact.kind == FactKind::campaign || fact.kind == FactKind::follower ||
                            fact.kind == FactKind::start;
        const bool stands_untold = fact.kind == FactKind::candidate && fact.term == unknown;
        if (stands_untold || (begins && is_untold)) has_untold_.insert(fact.node);
        if (begins) is_untold = fact.kind == FactKind::campaign;
        is_untold = is_untold && fact.term == unknown;
        has_all_votes = has_all_votes && logs.formats[fact.format].has_all_votes;
        gaps += fact.is_after_gap ? 1 : 0;
        if (fact.kind == FactKind::vote_given) given_.insert({fact.node, fact.peer, fact.term});
        if (fact.kind == FactKind::candidate) stood_.insert({fact.node, fact.term});
        if (fact.kind == FactKind::vote_received) stood_.insert({fact.node, fact.term});
        if (fact.kind == FactKind::candidate || fact.kind == FactKind::follower) {
          highest_[fact.node] = std::max(highest_[fact.node], fact.term);
        }
      }
      if (is_untold) has_untold_.insert(node.facts.back().node);
      is_whole_.push_back(has_all_votes && gaps <= 1 && node.clock != ClockBasis::guessed);
    }
  }

  std::vector<Misfit> run(const std::vector<const Fact*>& order) const {
    constexpr std::size_t misfits_max = 1000;
    std::vector<Misfit> misfits;
    for (const Fact* const fact : order) {
      if (fact->peer == 0 || fact->peer == fact->node || misfits.size() >= misfits_max) continue;
      if (fact->term == unknown || !covers(fact->peer, *fact)) continue;
      const std::string& own = cluster_.node(fact->node).name;
      const std::string& other = cluster_.node(fact->peer).name;
      if (fact->kind == FactKind::vote_received &&
          !given_.contains({fact->peer, fact->node, fact->term})) {
        misfits.push_back(
            {fmt::format("{} counts a vote of {} in term {}; the log of {} has no such "
                         "vote",
                         own, other, fact->term, other),
             {fact->place}});
      }
      if (fact->kind == FactKind::newer_term && highest_.at(fact->peer) < fact->term) {
        misfits.push_back(
            {fmt::format("{} hears of term {} from {}; the log of {} never shows that term", own,
                         fact->term, other, other),
             {fact->place}});
      }
      if (fact->kind == FactKind::vote_given && !stood_.contains({fact->peer, fact->term}) &&
          !has_untold_.contains(fact->peer)) {
        misfits.push_back(
            {fmt::format(
                 "{} votes for {} in term {}; the log of {} shows no candidacy for that term", own,
                 other, fact->term, other),
             {fact->place}});
      }
    }
    for (const Fact& stray : cluster_.strays) {
      misfits.push_back(
          {"a line names a different node from all other lines of its log", {stray.place}});
    }
    return misfits;
  }

 private:
  // Whether the log of `node` would have a line from the time of the fact.
  bool covers(Name number, const Fact& fact) const {
    const ClusterNode& node = cluster_.node(number);
    const Time time = cluster_.common_time(fact);
    if (!is_whole_[number - 1] || node.first == no_time || time == no_time) return false;
    const Time slack = node.resolution + node.doubt + cluster_.node(fact.node).doubt;
    return node.first + node.offset + slack < time && time < node.last + node.offset - slack;
  }

  const Cluster& cluster_;
  std::set<std::tuple<Name, Name, std::int64_t>> given_;
  std::set<std::pair<Name, std::int64_t>> stood_;
  std::set<Name> has_untold_;             // nodes that stood for terms that no line of theirs tells
  std::map<Name, std::int64_t> highest_;  // term of a node
  std::vector<bool> is_whole_;  // by node: it logs every vote, and no line is known to be missing
};

}  // namespace

std::vector<Misfit> find_missing_lines(const Logs& logs, const Cluster& cluster,
                                       const std::vector<const Fact*>& order) {
  std::vector<Misfit> misfits = CounterpartSearch(logs, cluster).run(order);
  if (misfits.empty()) CauseSearch(logs, cluster).run(order, misfits);
  return misfits;
}

std::string unseen_in(const Audit& audit, std::uint32_t number) {
  const LogFile& file = audit.logs.files[number];
  if (!file.damage.empty()) return audit.short_path(file) + ": " + file.damage;
  for (const auto* const kinds : {&file.unread, &file.left_out}) {
    for (const auto& [kind, lines] : *kinds) {
      if (!audit.logs.can_matter(lines)) continue;
      return fmt::format("{} is {} ({})", audit.text_of(Place{number, lines.line}),
                         kinds == &file.unread ? "not understood" : "left out", kind);
    }
  }
  if (file.facts > 0) return "";
  const bool is_part = std::ranges::any_of(audit.cluster.nodes, [&](const ClusterNode& node) {
    return std::ranges::count(node.files, number) > 0;
  });
  // The newest file of a rotation begins empty.
  if (file.is_empty() && (!is_part || rotation_of(file.path) > 0)) {
    return audit.short_path(file) + " is empty, so lines of a server may be missing";
  }
  const bool names_itself = std::ranges::any_of(audit.logs.own_names, [&](const OwnName& own) {
    const Name node = audit.cluster.numbers[own.own];
    return own.file == number && node != 0 && audit.cluster.node(node).has_log;
  });
  if (is_part || names_itself || audit.cluster.has_lists) return "";
  return audit.short_path(file) +
         " has no line about elections, and may be the log of another server";
}

}  // namespace scrutineer::audit
