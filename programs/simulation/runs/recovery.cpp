#include "programs/simulation/runs/recovery.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/user_text.h"
#include "programs/simulation/runs/idle_leader.h"
#include "traces/text/amounts.h"

namespace scrutineer::simulation {
namespace {

using recovery::Goal;

constexpr std::uint64_t requests_of_recovery = 60'000, requests_of_idle_wait = 3000;
constexpr int longest_timers = 3;  // A thorough run lasts this many times its longest timer.
// A lease does not report its timers, so a thorough run waits this many ticks for a leader.
constexpr int longest_backoff = 2048;
// Each tick takes requests, so the other runs of a long lease wait for fewer elections.
constexpr int usual_wait_max = 400;
// So many changes of role without a leader are a livelock, unless they take very long.
constexpr std::uint64_t changes_of_storm = 2000;

// In textbook Raft, a removed node keeps deposing the leader. And only `members` says who has to
// follow.
recovery::Demand eased(recovery::Demand demand, const Cluster& cluster) {
  if (!cluster.removed.is_empty())
    demand.goal = std::min(demand.goal, cluster[1].view.has_members ? Goal::all : Goal::somebody);
  return demand;
}

class Waiter {
 public:
  Waiter(Driver& driver, const recovery::Demand& demand, const Patience& patience)
      : driver_(driver),
        cluster_(driver.cluster),
        demand_(eased(demand, driver.cluster)),
        patience_(patience) {}

  Recovery run() && {
    const Time election = driver_.election;
    const Time short_end = begin_ + std::min(patience_.span, Patience::short_span) * election;
    if (recovers_by(short_end)) return result_;
    result_.stuck_state = stuck_state();
    if (patience_.known != nullptr && patience_.known->contains(result_.stuck_state))
      return result_;
    Time end = begin_ + patience_.span * election;
    if (cluster_.setup.is_lease)
      end = std::max(short_end, std::min(end, begin_ + usual_wait_max * cluster_.setup.tick()));
    if (end > short_end && recovers_by(end)) return result_;
    if (may_await_job() && recovers_by(end_of_job())) return result_;
    if (cluster_.now < end && !cluster_.is_over() && !result_.is_cut_short) {
      result_.inconclusive_reason = fmt::format("a run with real timers takes {} steps for {}",
                                                count_text(requests_of_recovery), elapsed());
    }
    // The longest timer may grow meanwhile, as in an exponential backoff.
    while (patience_.is_thorough && cluster_.now < thorough_end() && goes_on()) {
      if (recovers_by(thorough_end())) return result_;
    }
    if (cluster_.is_over())
      result_.inconclusive_reason = cluster_.has_panic ? "a node panics" : cluster_.void_reason;
    result_.span = result_.is_cut_short ? elapsed() : cluster_.setup.text_of(end - begin_);
    if (result_.has_failed() && !result_.has_spin && result_.own_symptom.empty() &&
        !demand_.wants_one_leader && result_.meets(demand_)) {
      result_.is_recovered = true;
      result_.has_lasting_overlap = result_.has_two_leaders;
    }
    if (patience_.is_thorough && result_.has_failed()) describe();
    return result_;
  }

 private:
  [[nodiscard]] std::string elapsed() const {
    return cluster_.setup.text_of(cluster_.now - begin_);
  }
  [[nodiscard]] bool goes_on() const {
    return !cluster_.is_over() && cluster_.requests < first_request_ + requests_of_recovery &&
           !is_blocked_ && !result_.is_cut_short;
  }
  // A lock may be taken for an hourly job. Each run waits for it, if the nodes are nearly idle.
  [[nodiscard]] Time end_of_job() const { return begin_ + 2 * cluster_.longest_timer; }
  [[nodiscard]] bool may_await_job() const {
    const Time waited = cluster_.now - begin_;
    return cluster_.setup.has_sockets && result_.late == Goal::nothing && goes_on() &&
           cluster_.longest_timer > waited &&
           (cluster_.requests - first_request_) * (end_of_job() - begin_) <
               requests_of_idle_wait * waited;
  }
  [[nodiscard]] Time thorough_end() const {
    const Time backoff = cluster_.setup.tick() * longest_backoff;
    if (cluster_.setup.is_lease && result_.late != Goal::nothing) return begin_ + backoff / 4;
    if (cluster_.setup.is_lease) return std::max(begin_ + backoff, end_of_job());
    return begin_ + longest_timers * cluster_.longest_timer * conditions_.slowdown / 100;
  }

  [[nodiscard]] bool is_leader_heard() const {
    return std::ranges::any_of(cluster_.leaders(), [&](ServerId leader) {
      int hearers = 0, all = 0;
      const std::optional<ServerSet>& members = cluster_.statuses[at(leader)].members;
      for (ServerId j = 1; j <= cluster_.setup.servers; ++j) {
        if (j != leader && members && !members->contains(j)) continue;
        ++all;
        const bool has_term = cluster_.statuses[at(j)].term == cluster_.statuses[at(leader)].term;
        if (cluster_[j].is_up && !conditions_.cut.contains(leader, j) &&
            (has_term || demand_.goal == Goal::somebody))
          ++hearers;
      }
      return 2 * hearers > all;
    });
  }

  [[nodiscard]] bool has_former_worker() const {
    const std::set<std::string>& work = cluster_.setup.habits.leaders_work;
    for (ServerId i = 1; i <= cluster_.setup.servers && !work.empty(); ++i) {
      if (!cluster_[i].has_led || cluster_.leads(i) || away_.contains(i)) continue;
      for (const std::string& wait : cluster_.waits(i)) {
        if (work.contains(place_of_wait(wait))) return true;
      }
    }
    return false;
  }

  void note_vacancy() {
    if (std::ranges::any_of(cluster_.statuses, &recovery::NodeStatus::leads)) {
      if (vacant_since_)
        result_.vacancy = std::max(result_.vacancy, cluster_.now - vacant_since_->first);
      return vacant_since_.reset();
    }
    if (!vacant_since_) vacant_since_ = {cluster_.now, cluster_.role_changes};
    result_.is_cut_short |=
        cluster_.role_changes > vacant_since_->second + changes_of_storm &&
        cluster_.now < vacant_since_->first + Patience().span * driver_.election;
  }

  // A stop may wait for a node that is down, so only a whole cluster judges it. There, a stopped
  // node lives on if the others can do without it.
  Unfinished look_at_stops() {
    Unfinished first = cluster_.stops.left_lease;
    result_.is_cut_short |= !first.symptom.empty();
    ServerSet stopped;
    spared_.clear();
    for (ServerId i = 1; i <= cluster_.setup.servers && is_whole_; ++i) {
      if (!cluster_.stops.is_judged(i)) continue;
      stopped.insert(i);
      Unfinished own = cluster_.stops.unfinished(cluster_, i);
      if (!own.symptom.empty()) spared_.insert(i);
      if (first.symptom.empty()) first = std::move(own);
    }
    if (is_whole_)
      away_ = stopped.size() <= cluster_.spare_nodes() ? spared_ = stopped : ServerSet();
    return first;
  }

  // Among peers, a shutdown hook may wait for a node that is down.
  [[nodiscard]] Unfinished look_at_exits() const {
    for (ServerId i = 1; i <= cluster_.setup.servers && (is_whole_ || cluster_.setup.is_lease);
         ++i) {
      if (std::ranges::count(cluster_[i].running, "(exit)") == 0 || cluster_.stops.is_stopping(i) ||
          away_.contains(i))
        continue;
      return {"an exit never ends",
              fmt::format(
                  "n{} exits by itself, but a shutdown hook never returns, so nothing restarts it.",
                  i)};
    }
    return {};
  }

  // An operation that has failed may leave a leader that refuses all writes.
  Unfinished look_at_operations() {
    if (!cluster_.has_had_operation || !is_whole_ || !spared_.is_empty()) return {};
    for (ServerId i = 1; i <= cluster_.setup.servers; ++i) {
      if (!cluster_[i].running.empty() && !cluster_.stops.is_stopping(i))
        return {"an operation never returns",
                fmt::format("That is {} at n{}.", printable(cluster_[i].running[0]), i)};
    }
    if (!cluster_.setup.habits.takes_writes || has_taken_write_) return {};
    const ServerId i = cluster_.leaders().at(0);
    const recovery::NodeStatus now = cluster_.statuses[at(i)];
    has_taken_write_ =
        now.term == at_write_.term && now.entries > at_write_.entries && next_write_ > Time();
    if (has_taken_write_) return {};
    if (cluster_.now >= next_write_) {
      std::tie(at_write_, next_write_) = std::pair(now, cluster_.now + driver_.election);
      has_taken_write_ = !driver_.write(i) || cluster_.statuses[at(i)].entries > now.entries;
    }
    if (has_taken_write_) return {};
    return {"the leader never takes a write again",
            fmt::format("n{} leads, but its log no longer grows.", i)};
  }

  [[nodiscard]] Unfinished look_at_work() const {
    const std::vector<ServerId> leaders = cluster_.leaders();
    return demands_work_ && leaders.size() == 1 ? missing_work(driver_, leaders[0], begin_)
                                                : Unfinished();
  }

  // Returns whether the demand is met now.
  bool look() {
    note_vacancy();
    Unfinished unfinished = look_at_stops();
    if (unfinished.symptom.empty()) unfinished = look_at_exits();
    const bool is_led = look_at_leaders();
    if (is_led && unfinished.symptom.empty()) unfinished = look_at_operations();
    if (is_led && unfinished.symptom.empty()) unfinished = look_at_work();
    std::tie(result_.own_symptom, result_.fact) = std::tie(unfinished.symptom, unfinished.sentence);
    return is_led && unfinished.symptom.empty();
  }

  bool look_at_leaders() {
    const bool spins = spinning_node(driver_, demand_) != no_server;
    result_.has_spin = result_.has_spin && spins;
    if (conditions_.is_harsh()) return is_leader_heard();
    const auto leaders = std::ranges::count_if(cluster_.statuses, &recovery::NodeStatus::leads);
    Goal met =
        recovery::goal_met(cluster_.statuses, cluster_.setup.servers, away_, demand_.has_commits);
    if (met == Goal::all && cluster_.now >= steady_at()) met = Goal::steady;
    if (cluster_.setup.is_lease && patience_.takes_any_leader && leaders == 1) return true;
    // A node that leads just after the faults may hold a lease that nobody can renew or take.
    if (cluster_.setup.is_lease && cluster_.now < begin_ + 2 * driver_.election) return false;
    if (leaders == 1 || !demand_.wants_one_leader) result_.best = std::max(result_.best, met);
    result_.late = std::max(result_.late, met);
    result_.has_two_leaders = result_.has_two_leaders && leaders > 1;
    if (met == Goal::majority && cluster_.now >= cluster_.changed_at + driver_.election) write();
    result_.has_lasting_work = result_.has_lasting_work && leaders == 1 && has_former_worker();
    return met >= demand_.goal && !spins && !result_.has_lasting_work &&
           (leaders == 1 || !(demand_.wants_one_leader || patience_.watches_overlap));
  }

  [[nodiscard]] Time steady_at() const {
    return std::max(cluster_.changed_at, begin_) + patience_.steady_span * driver_.election;
  }

  // Some code updates a follower only with the next entry, so each term's leader gets one write.
  void write() {
    for (const ServerId i : cluster_.leaders()) {
      if (written_in_ != cluster_.statuses[at(i)].term && driver_.write(i))
        written_in_ = cluster_.statuses[at(i)].term;
    }
  }

  // Stale leaders have stepped down by the second half, so the result describes only that half.
  bool recovers_by(Time end) {
    for (const Time until : {cluster_.now + (end - cluster_.now) / 2, end}) {
      if (!goes_on()) break;
      result_.late = Goal::nothing;
      result_.has_two_leaders = !conditions_.is_harsh();
      result_.has_spin = true;
      result_.has_lasting_work = !conditions_.is_harsh();
      late_messages_ = cluster_.messages.size();
      late_term_ = cluster_.top_term();
      while (!(result_.is_recovered = look()) && cluster_.now < until && goes_on()) {
        driver_.restart_exited(cluster_.now >= end_of_grace_, spared_);
        Time next = cluster_.now < steady_at() ? std::min(steady_at(), until) : until;
        if (cluster_.now < end_of_grace_ && cluster_.stops.has_any())
          next = std::min(next, end_of_grace_);
        is_blocked_ = !driver_.advance(next) && cluster_.now < next;
      }
      if (result_.is_recovered) return true;
    }
    return false;
  }

  [[nodiscard]] std::uint64_t stuck_state() const {
    if (!result_.own_symptom.empty()) return kit::hash_of_text(result_.own_symptom);
    if (result_.has_spin) {
      const Spins& spins = cluster_[spinning_node(driver_, demand_)].spins;
      return kit::hash_of_text(spins.harmful(!demand_.wants_one_leader)->place);
    }
    std::set<std::uint64_t> parts;
    for (std::size_t k = late_messages_; k < cluster_.messages.size(); ++k)
      parts.insert(cluster_.messages[k].kind);
    // While the terms rise, the roles of one moment are a matter of chance.
    const bool do_terms_rise = cluster_.top_term() > late_term_;
    for (ServerId i = 1; i <= cluster_.setup.servers && !do_terms_rise; ++i) {
      if (cluster_[i].is_up) parts.insert(kit::hash_of_text(cluster_[i].view.role));
    }
    std::uint64_t hash = hash_of(kit::hash_of_text(result_.symptom_text()),
                                 kit::hash_of_text(conditions_.qualifier()), do_terms_rise);
    for (const std::uint64_t one : parts) hash = hash_of(hash, one);
    return hash;
  }

  void describe() {
    if (cluster_.top_term() > first_term_ + 1) {
      result_.sentences.push_back(
          fmt::format("In that time the nodes went through {}, and {} took office.",
                      count_text(cluster_.top_term() - first_term_, "term", "terms"),
                      count_text(cluster_.elections - first_elections_, "leader", "leaders")));
    }
    recovery::NodeEnds ends;
    for (ServerId i = 1; i <= cluster_.setup.servers; ++i) {
      if (!cluster_[i].panic.empty()) {
        result_.sentences.push_back(fmt::format("n{} panics: \"{}\".", i, cluster_[i].panic));
      } else if (cluster_[i].is_up) {
        std::vector<std::string> waits = cluster_.waits(i);
        if (waits.empty() && cluster_.setup.is_lease && cluster_.setup.program.reports_waits())
          waits = {"its process lives on, but none of your code waits for a timer or a call"};
        ends.add(i, cluster_[i].view.summary(), waits);
      }
    }
    ends.append_to(result_.sentences);
  }

  Driver& driver_;
  Cluster& cluster_;
  const Conditions& conditions_ = driver_.conditions();
  const recovery::Demand demand_;
  const Patience& patience_;
  const Time begin_ = cluster_.now;
  // A node gets this long to end after a signal. Its cleanup may be slow, so a failure counts only
  // if it also comes when the node has half of the run.
  const Time end_of_grace_ =
      begin_ + driver_.election * (patience_.is_thorough ? patience_.span / 2 : 1);
  const std::uint64_t first_request_ = cluster_.requests;
  const std::uint64_t first_term_ = cluster_.top_term(), first_elections_ = cluster_.elections;
  std::size_t late_messages_ = 0;
  std::uint64_t late_term_ = 0;
  std::optional<std::uint64_t> written_in_;
  const bool is_whole_ = conditions_ == Conditions();
  const bool demands_work_ =
      cluster_.setup.habits.work && !conditions_.is_harsh() && !may_rest(cluster_);
  ServerSet away_ = conditions_.down;  // These nodes need not follow the leader.
  ServerSet spared_;                   // These stopped nodes are not killed.
  std::optional<std::pair<Time, std::uint64_t>> vacant_since_;  // It has `Cluster::role_changes`.
  recovery::NodeStatus at_write_;
  Time next_write_{};
  bool has_taken_write_ = false;
  bool is_blocked_ = false;  // The driver cannot let time pass.
  Recovery result_;
};

}  // namespace

ServerId spinning_node(const Driver& driver, const recovery::Demand& demand) {
  if (driver.setup.is_lease || driver.conditions() != Conditions()) return no_server;
  for (ServerId i = 1; i <= driver.setup.servers; ++i) {
    if (driver.cluster[i].spins.harmful(!demand.wants_one_leader) != nullptr) return i;
  }
  return no_server;
}

Recovery await_recovery(Driver& driver, const recovery::Demand& demand, const Patience& patience) {
  SCRUTINEER_REQUIRES(driver.is_fault_free);
  Recovery result = Waiter(driver, demand, patience).run();
  result.is_thorough = patience.is_thorough;
  if (!patience.is_thorough || !result.has_failed()) return result;
  if (driver.setup.is_lease && (!driver.setup.has_sockets || result.late != Goal::nothing))
    return result;
  // The user may have disabled a timer by making it very long, although recovery depends on it.
  std::vector<std::string> fired;
  for (ServerId i = 1; i <= driver.setup.servers; ++i) {
    if (auto own = driver.cluster.fire_long_timers(i); fired.empty()) fired = std::move(own);
  }
  if (!fired.empty() && Waiter(driver, demand, {.takes_any_leader = true}).run().is_recovered) {
    result.inconclusive_reason = fmt::format(
        "the cluster recovers only after {}, which lasts over an hour", fmt::join(fired, " and "));
  }
  return result;
}

}  // namespace scrutineer::simulation
