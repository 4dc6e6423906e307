#include "checks/recovery/real_runs.h"

#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "explorer/walks/random_walk.h"
#include "traces/text/amounts.h"

namespace scrutineer::recovery {
namespace {

using Kind = Stimulus::Kind;

// Both spans are multiples of the time that one election takes.
constexpr int quiet_span = 5;  // A leader that stays this long is steady.
constexpr int whole_span = 50;
// A run also lasts at least this many times its longest timer, unless `steps_max` ends it.
constexpr int longest_timers = 3;

constexpr int steps_max = 60'000;
constexpr int steps_of_measure = 15'000;
constexpr Time latency_min{50}, latency_max{500};
constexpr Time election_min{10'000};  // This minimum keeps messages far faster than elections.

std::string time_text(Time time) {
  const double seconds = std::chrono::duration<double>(time).count();
  return seconds < 100 ? fmt::format("{:.2g} s", seconds) : fmt::format("{:.0f} s", seconds);
}

class RealRun {
 public:
  RealRun(const Nodes& nodes, const World& begin, const Scenario& scenario, Time election,
          std::uint64_t seed, const Deadline& deadline)
      : servers_(nodes.fault_free.servers()),
        scenario_(scenario),
        election_(election),
        rng_(seed, 0),
        deadline_(deadline) {
    // Each node's clock gets another offset, as in a real cluster. Otherwise nodes with equal
    // timeouts would split the vote for ever.
    const Time slot = election / (2 * servers_);
    const auto first = static_cast<int>(rng_.below(at(servers_)));
    for (ServerId i = 1; i <= servers_; ++i) {
      if (scenario.down.contains(i)) continue;
      Member& member = members_[at(i)];
      member.node = nodes.real_node(i, begin.node[at(i)]);
      member.lag = slot * ((i + first) % servers_) + span_below(slot / 2);
      if (member.node != nullptr)
        stimulate(i, {.kind = Kind::begin, .seed = 1 + rng_.below(1U << 30U)});
      for (ServerId peer = 1; peer <= servers_; ++peer) {
        const bool stays_open = scenario.is_silent && scenario.down.contains(peer);
        if (peer != i && !stays_open) stimulate(i, {Kind::refuse, peer});
      }
    }
  }

  RunOutcome outcome;
  int steps = 0;

  [[nodiscard]] Time now() const { return now_; }
  [[nodiscard]] Time longest() const { return longest_; }
  [[nodiscard]] Goal goal(bool has_commits) const {
    return goal_met(statuses_, servers_, scenario_.down, has_commits);
  }

  // Takes the next step before `end`. Returns false if there is none, or if the run is
  // inconclusive.
  bool advance(Time end) {
    ServerId woken = no_server;
    Time next = arrivals_.empty() ? Time::max() : arrivals_.begin()->first;
    for (ServerId i = 1; i <= servers_; ++i) {
      if (members_[at(i)].wake >= next) continue;
      next = members_[at(i)].wake;
      woken = i;
    }
    if (!outcome.inconclusive_reason.empty()) return false;
    if (next > end || next == Time::max()) {
      if (end != Time::max()) now_ = std::max(now_, end);
      return false;
    }
    now_ = std::max(now_, next);
    if (woken != no_server) {
      stimulate(woken, {Kind::wait});
    } else {
      auto arrival = arrivals_.extract(arrivals_.begin());
      stimulate(arrival.mapped().first, std::move(arrival.mapped().second));
    }
    if (++steps % 256 == 0) deadline_.heed();
    return true;
  }

  // Runs until the demand is met, and returns false if the time ends first. Updates `outcome`.
  bool reaches(const Demand& demand) {
    const Time begin = now_;
    const int last_step = steps + steps_max;
    const auto end = [&] {
      return begin + std::max(whole_span * election_, longest_timers * longest_);
    };
    while (now_ < end() && steps < last_step && outcome.inconclusive_reason.empty()) {
      Goal met = goal(demand.has_commits);
      const Time quiet_at = changed_at_ + quiet_span * election_;
      if (met == Goal::all && now_ >= quiet_at) met = Goal::steady;
      outcome.best = std::max(outcome.best, met);
      if (2 * (now_ - begin) >= whole_span * election_) outcome.late = std::max(outcome.late, met);
      if (met >= demand.goal) return true;
      if (met == Goal::majority && now_ >= quiet_at) write();
      (void)advance(now_ < quiet_at ? std::min(quiet_at, end()) : end());
    }
    outcome.late = std::max(outcome.late, goal(demand.has_commits));
    if (now_ - begin < whole_span * election_ && outcome.inconclusive_reason.empty()) {
      outcome.inconclusive_reason = fmt::format("a run with real timers takes {} steps for {}",
                                                count_text(at(steps_max)), time_text(now_ - begin));
    }
    return false;
  }

  // Writes once to each term's leader, since some code updates a follower only with the next entry.
  void write() {
    for (ServerId i = 1; i <= servers_; ++i) {
      const NodeStatus& one = statuses_[at(i)];
      if (!one.leads() || !members_[at(i)].takes_write || written_in_ == one.term) continue;
      written_in_ = one.term;
      stimulate(i, {Kind::write});
    }
  }

  // Takes the leader down. Returns whether the remaining nodes are a majority.
  bool lose_leader() {
    for (ServerId i = 1; i <= servers_; ++i) {
      if (!statuses_[at(i)].leads()) continue;
      scenario_.down.insert(i);
      members_[at(i)] = {};
    }
    for (ServerId i = 1; i <= servers_; ++i) {
      for (ServerId peer = 1; peer <= servers_; ++peer) {
        if (scenario_.down.contains(peer)) stimulate(i, {Kind::refuse, peer});
      }
    }
    return 2 * scenario_.down.size() < servers_;
  }

  // Returns the source locations of the timers that fired; empty if none did.
  std::string fire_long_timers() {
    for (ServerId i = 1; i <= servers_; ++i) stimulate(i, {Kind::long_timers});
    return fired_;
  }

  void describe() {
    outcome.span = time_text(now_);
    if (elections_ > 1) {
      outcome.sentences.push_back(fmt::format(
          "In that time the nodes went through {}, and {} took office.",
          count_text(elections_, "term", "terms"), count_text(leaders_, "leader", "leaders")));
    }
    for (ServerId i = 1; i <= servers_; ++i) {
      Member& member = members_[at(i)];
      if (!member.panic.empty()) {
        outcome.sentences.push_back(fmt::format("n{} panics: \"{}\".", i, member.panic));
      } else if (member.node != nullptr) {
        outcome.sentences.push_back(node_sentence(i, member.view, member.node->waits()));
      }
    }
  }

 private:
  struct Member {
    std::unique_ptr<RealNode> node = nullptr;  // The pointer is null if the node does not run.
    Time lag{};
    Time wake = Time::max();
    // For each receiver, the time at which this node's latest message arrives.
    std::array<Time, servers_max + 1> last_arrival{};
    bool takes_write = false;
    std::string view = {}, panic = {};
  };

  [[nodiscard]] Time span_below(Time most) {
    return Time(rng_.below(static_cast<std::uint64_t>(most.count()) + 1));
  }

  void stimulate(ServerId i, Stimulus stimulus) {
    Member& member = members_[at(i)];
    if (member.node == nullptr) return;
    stimulus.now = std::max(now_ - member.lag, Time());
    Reaction reaction = member.node->take(stimulus);
    if (outcome.inconclusive_reason.empty())
      outcome.inconclusive_reason = reaction.inconclusive_reason;
    if (fired_.empty()) fired_ = reaction.fired;
    const NodeStatus before = std::exchange(statuses_[at(i)], reaction.status);
    note_role_change(before, reaction.status);
    outcome.has_heartbeats |= stimulus.kind == Kind::wait && !reaction.sent.empty() &&
                              before.leads() && reaction.status.leads();
    longest_ = std::max(longest_, reaction.longest);
    member.wake = reaction.next ? *reaction.next + member.lag : Time::max();
    member.takes_write = reaction.takes_write;
    member.view = std::move(reaction.view);
    member.panic = std::move(reaction.panic);
    for (Reaction::Message& message : reaction.sent) post(i, std::move(message));
    if (!member.panic.empty() || !reaction.inconclusive_reason.empty()) member.node = nullptr;
  }

  void note_role_change(const NodeStatus& before, const NodeStatus& after) {
    if (after.has_role_and_term_of(before)) return;
    changed_at_ = now_;
    if (before.role == Role::absent) top_term_ = std::max(top_term_, after.term);
    if (after.leads() && before.role != Role::absent) ++leaders_;
    if (after.term > top_term_) elections_ += after.term - std::exchange(top_term_, after.term);
  }

  // A call to a dead node takes a while to fail, or else a retry without a pause would stop time.
  void post(ServerId from, Reaction::Message message) {
    Time& last = members_[at(from)].last_arrival[at(message.to)];
    if (!scenario_.down.contains(message.to)) {
      last = std::max(last, now_ + latency_min + span_below(latency_max - latency_min));
      arrivals_.emplace(
          last, std::pair(message.to, Stimulus{Kind::deliver, from, std::move(message.body)}));
    } else if (!scenario_.is_silent && last <= now_) {
      last = now_ + election_ / 16;
      arrivals_.emplace(last, std::pair(from, Stimulus{Kind::refuse, message.to}));
    }
  }

  const int servers_;
  Scenario scenario_;
  const Time election_;
  RandomSource rng_;
  const Deadline& deadline_;
  std::array<Member, servers_max + 1> members_;
  NodeStatuses statuses_;
  // Events with equal times stay in the order of their insertion.
  std::multimap<Time, std::pair<ServerId, Stimulus>> arrivals_;
  Time now_{}, changed_at_{}, longest_{};
  std::uint64_t top_term_ = 0, elections_ = 0, leaders_ = 0;
  std::optional<std::uint64_t> written_in_;
  std::string fired_;
};

// Returns how long it has taken to reach the goal; nothing if the run has missed it.
std::optional<Time> time_until(RealRun& run, Goal goal, bool has_commits, Time end = Time::max()) {
  const Time begin = run.now();
  const int last_step = run.steps + steps_of_measure;
  while (run.goal(has_commits) < goal) {
    if (run.steps == last_step || !run.advance(end)) return std::nullopt;
  }
  return run.now() - begin;
}

}  // namespace

// The lengths of timers do not tell how long an election takes, since code may poll a deadline or
// count ticks. And the first election may begin at once. So we also time the replacement of a
// leader.
void measure_real_time(const Nodes& nodes, const World& begin, Demands& demands,
                       const Deadline& deadline) {
  RealRun run(nodes, begin, {}, election_min, 1, deadline);
  const std::optional<Time> first = time_until(run, Goal::majority, false);
  if (!first) {
    demands.notes.push_back("runs with real timers confirm nothing, since " +
                            (run.outcome.inconclusive_reason.empty()
                                 ? "they elect nobody even without faults"
                                 : run.outcome.inconclusive_reason));
    return;
  }
  const Time wait_max = quiet_span * std::max({*first, run.longest(), election_min});
  const bool has_all = time_until(run, Goal::all, false, run.now() + wait_max).has_value();
  run.write();
  const Time settled = run.now() + wait_max;
  for (int k = 0; k < steps_of_measure / 8 && run.advance(settled);) ++k;
  const bool has_commits = time_until(run, Goal::all, true, run.now() + wait_max).has_value();
  const Goal goal = has_all ? Goal::steady : Goal::majority;
  demands.real = {run.outcome.has_heartbeats ? goal : Goal::somebody, has_commits};
  const std::optional<Time> second =
      run.lose_leader() ? time_until(run, Goal::majority, false) : std::nullopt;
  demands.election = std::max({*first, second.value_or(run.longest()), election_min});
}

RunOutcome run_in_real_time(const Nodes& nodes, const World& begin, const Scenario& scenario,
                            const Demands& demands, const RealPlan& plan,
                            const Deadline& deadline) {
  RealRun run(nodes, begin, scenario, demands.election, plan.seed, deadline);
  if (run.reaches(demands.real) || !plan.explains || !run.outcome.inconclusive_reason.empty())
    return run.outcome;
  run.describe();
  // The user may have disabled a timer by making it very long, although recovery depends on it.
  RunOutcome outcome = run.outcome;
  const std::string fired = run.fire_long_timers();
  if (!fired.empty() && run.reaches(demands.real)) {
    outcome.inconclusive_reason =
        fmt::format("the cluster recovers only after {}, which lasts over an hour", fired);
  }
  return outcome;
}

}  // namespace scrutineer::recovery
