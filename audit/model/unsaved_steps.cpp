#include "audit/model/run.h"

#include <algorithm>
#include <span>
#include <tuple>

namespace scrutineer::audit {
namespace {

using Facts = std::span<const Fact>;

struct Heard {
  Hearsay what;
  bool is_vote = false;  // that it counted
  Time time = no_time;   // by the common clock, at the latest
};

bool is_before(const Heard& a, const Heard& b) {
  return std::tie(a.what.of, a.what.term) < std::tie(b.what.of, b.what.term);
}

bool votes_for_another(Facts later, const Fact& vote) {
  for (const Fact& fact : later) {
    const bool is_vote = fact.kind == FactKind::vote_given || fact.kind == FactKind::vote_held;
    if (fact.term > vote.term) return false;
    if (is_vote && fact.term == vote.term && fact.peer != vote.peer) return true;
  }
  return false;
}

class UnsavedSteps {
 public:
  UnsavedSteps(Logs& logs, Cluster& cluster) : logs_(logs), cluster_(cluster) {}

  void drop() {
    for (ClusterNode& node : cluster_.nodes) {
      std::vector<Fact>& facts = node.facts;
      std::size_t kept = 0;
      std::size_t begin = 0;  // of the steps since the last start, among those kept
      for (std::size_t k = 0; k < facts.size(); ++k) {
        const Fact& fact = facts[k];
        // With nothing on its disk it has lost more than a step.
        if (fact.kind == FactKind::start && fact.term > 0 &&
            logs_.formats[fact.format].has_exact_steps) {
          const Facts before(facts.data(), kept);
          kept = saved(before, begin, {facts.data() + k, facts.size() - k});
          for (const Fact& lost : before.subspan(kept)) {
            logs_.leave_out(lost,
                            "the server restarted without this step: it was killed before it saved "
                            "the step, or its store lost it",
                            true);
          }
        }
        if (fact.kind == FactKind::start) begin = kept;
        if (kept != k) facts[kept] = fact;
        ++kept;
      }
      facts.resize(kept);
    }
  }

 private:
  // How many facts of a server the store had. Those from `begin` on were not there when it began
  // the last time; `after` begins with the next start.
  std::size_t saved(Facts before, std::size_t begin, Facts after) {
    const Fact& start = after[0];
    const Facts steps = before.subspan(begin);
    const auto first = std::find_if(steps.begin(), steps.end(), [&](const Fact& fact) {
      if (fact.term != start.term) return fact.term > start.term;
      return fact.kind == FactKind::vote_given && votes_for_another(after, fact) &&
             !is_saved_with_term(steps, fact);
    });
    // A server waits for its store before it goes on: what it forgets took it a second at most.
    const Time saving_max = Time{1'000'000} + cluster_.node(start.node).resolution;
    if (first == steps.end()) return before.size();
    const Time last = std::max(steps.back().time, steps.back().again);
    if (last - first->time > saving_max || has_gone_on(first->time + saving_max, start))
      return before.size();
    const auto count = begin + static_cast<std::size_t>(first - steps.begin());
    if (count == before.size() || is_log_another(before.first(count), start)) return before.size();
    return is_heard_of(before.subspan(count), after) ? before.size() : count;
  }

  // Whether the server wrote any line after `time`. The last minute before a start does not count,
  // since the new process writes other lines first; nor does a file that others write to.
  [[nodiscard]] bool has_gone_on(Time time, const Fact& start) const {
    if (start.time == no_time) return false;
    return std::ranges::any_of(cluster_.node(start.node).files, [&](std::uint32_t file) {
      const auto writes = [&](const ClusterNode& one) {
        return std::ranges::count(one.files, file) > 0;
      };
      const auto is_between = [&](Time sign) {
        return time <= sign && sign < start.time - 60 * second;
      };
      return std::ranges::count_if(cluster_.nodes, writes) == 1 &&
             std::ranges::any_of(logs_.files[file].signs_of_life, is_between);
    });
  }

  // The term is on the disk, and the vote was given as soon as it was taken: both are written at
  // once.
  static bool is_saved_with_term(Facts steps, const Fact& vote) {
    if (&vote == steps.data()) return false;
    const Fact& before = *(&vote - 1);
    return before.kind == FactKind::follower && before.term == vote.term &&
           vote.time - before.time <= 1000;
  }

  static bool is_log_another(Facts before, const Fact& start) {
    if (start.log_term > start.term) return true;
    const auto known = std::find_if(before.rbegin(), before.rend(),
                                    [](const Fact& fact) { return fact.index != unknown; });
    return known != before.rend() && start.index < known->index;
  }

  bool is_heard_of(Facts lost, Facts after) {
    const Fact& start = after[0];
    std::int64_t last = start.term;
    for (const Fact& fact : lost) {
      const bool has_vote = fact.kind == FactKind::vote_received && fact.peer != start.node;
      if (has_vote || fact.kind == FactKind::leader || is_led_again(fact)) return true;
      last = std::max(last, fact.term);
    }
    if (hearsay_.empty()) collect_hearsay();
    const auto from = std::lower_bound(hearsay_.begin(), hearsay_.end(),
                                       Heard{{start.node, start.term, 0}}, is_before);
    const auto to = std::upper_bound(from, hearsay_.end(), Heard{{start.node, last, 0}}, is_before);
    return std::any_of(from, to, [&](const Heard& one) {
      if (one.what.term > start.term) return is_before_it_has(one, after);
      return one.is_vote && std::any_of(lost.begin(), lost.end(), [&](const Fact& vote) {
               return vote.kind == FactKind::vote_given && vote.term == one.what.term &&
                      vote.peer == one.what.by;
             });
    });
  }

  // Whether it knew a leader of a term that somebody else led too.
  [[nodiscard]] bool is_led_again(const Fact& seen) const {
    if (seen.kind != FactKind::leader_seen) return false;
    return std::ranges::any_of(cluster_.nodes, [&](const ClusterNode& node) {
      return std::ranges::any_of(node.facts, [&](const Fact& fact) {
        return fact.kind == FactKind::leader && fact.term == seen.term && fact.node != seen.peer;
      });
    });
  }

  // Whether another server knew the term before this one, begun anew, had it again.
  [[nodiscard]] bool is_before_it_has(const Heard& one, Facts after) const {
    const auto again = std::find_if(after.begin(), after.end(),
                                    [&](const Fact& fact) { return fact.term >= one.what.term; });
    const ClusterNode& node = cluster_.node(one.what.of);
    return again == after.end() ||
           one.time + node.resolution + node.doubt < cluster_.common_time(*again);
  }

  void collect_hearsay() {
    const auto add = [&](const Hearsay& what, bool is_vote, Time time) {
      const ClusterNode& node = cluster_.node(what.by);
      if (what.of == what.by || what.term == unknown) return;
      if (time != no_time) time += node.offset + node.resolution + node.doubt;
      hearsay_.push_back({what, is_vote, time});
    };
    for (const auto& [heard, time] : cluster_.hearsay) add(heard, false, time);
    for (const ClusterNode& node : cluster_.nodes) {
      for (const Fact& fact : node.facts) {
        if (fact.peer == 0) continue;
        add({fact.peer, fact.term, fact.node}, fact.kind == FactKind::vote_received, fact.time);
      }
    }
    std::sort(hearsay_.begin(), hearsay_.end(), is_before);
  }

  Logs& logs_;
  Cluster& cluster_;
  std::vector<Heard> hearsay_;  // by server and term, once it is needed
};

}  // namespace

void drop_unsaved_steps(Logs& logs, Cluster& cluster) { UnsavedSteps(logs, cluster).drop(); }

}  // namespace scrutineer::audit
