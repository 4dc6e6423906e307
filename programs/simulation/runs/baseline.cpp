#include "programs/simulation/runs/baseline.h"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "programs/simulation/runs/idle_leader.h"
#include "programs/simulation/runs/rare_events.h"
#include "programs/simulation/runs/stops.h"
#include "programs/wire/operations.h"

namespace scrutineer::simulation {
namespace {

using recovery::Goal;

constexpr std::uint64_t requests_of_measure = 15'000;
// A cluster that goes through this many terms without a leader will hardly get one.
constexpr std::uint64_t terms_max = 100;
// Leaders are watched for this many elections. If that would take more than `requests_of_watch`,
// the span shrinks, so that slow code has time left for the runs with faults.
constexpr int watched_span = 20, watched_span_min = 8, watched_span_of_lease_min = 4;
constexpr std::uint64_t requests_of_watch = 2000;
constexpr int heartbeats_min = 3;  // A new leader may still retry a few of its requests for votes.

// Returns how long it has taken until the condition was met; nothing if it was not.
std::optional<Time> time_until(Driver& driver, FunctionRef<bool()> is_met, Time end = Time::max()) {
  const Time begin = driver.cluster.now;
  const std::uint64_t last = driver.cluster.requests + requests_of_measure;
  while (!is_met()) {
    if (driver.cluster.requests >= last || driver.cluster.fails_each_start() ||
        !driver.advance(end))
      return std::nullopt;
  }
  return driver.cluster.now - begin;
}

Goal goal_of(const Driver& driver, bool has_commits) {
  return recovery::goal_met(driver.cluster.statuses, driver.setup.servers, driver.conditions().down,
                            has_commits);
}

std::optional<Time> await_leader(Driver& driver) {
  const Goal goal = driver.setup.is_lease ? Goal::somebody : Goal::majority;
  const auto is_led = [&] { return goal_of(driver, false) >= goal; };
  const std::uint64_t last_term = driver.cluster.top_term() + terms_max;
  const std::optional<Time> time = time_until(driver, [&] {
    return is_led() || (!driver.setup.is_lease && driver.cluster.top_term() >= last_term);
  });
  return is_led() ? time : std::nullopt;
}

bool await_formed_cluster(Driver& driver) {
  if (!await_leader(driver)) return false;
  await_members(driver);
  return true;
}

ServerSet outsiders_of(const Cluster& cluster) {
  ServerSet all;
  for (ServerId i = 1; i <= cluster.setup.servers; ++i) {
    const auto lacks_it = [&](ServerId leader) {
      const std::optional<ServerSet>& members = cluster.statuses[at(leader)].members;
      return leader != i && members && !members->contains(i);
    };
    const std::vector<ServerId> leaders = cluster.leaders();
    if (!leaders.empty() && std::ranges::all_of(leaders, lacks_it)) all.insert(i);
  }
  return all;
}

// A lock without a ttl counts as a lease of a minute. If the store knows no length, the caller
// takes the time of an election.
LeaseTerms terms_of_first_leader(Driver& driver) {
  Cluster& cluster = driver.cluster;
  constexpr Time resolution = std::chrono::milliseconds(100);
  LeaseTerms terms = cluster.setup.terms.value();
  const ServerId leader = cluster.leaders().at(0);
  if (!cluster.connections) {
    // The store offers to break only a connection that holds something.
    terms.goes_with_session = std::ranges::any_of(cluster[no_server].inputs, [&](const auto& one) {
      return one.starts_with(node::name_of_connection(leader, ""));
    });
    return terms;
  }
  // A bug may let a node lead before the store has granted anything, or let the holder lead later.
  stores::Grant grant = cluster.connections->grant();
  const Time end = cluster.now + driver.election;
  (void)time_until(
      driver,
      [&] {
        if (grant.holder == no_server && !grant.left) grant = cluster.connections->grant();
        return grant.holder == no_server ? grant.left.has_value() : cluster.leads(grant.holder);
      },
      end);
  terms.names_holder =
      grant.holder != no_server && !grant.is_ambiguous && cluster.leads(grant.holder);
  terms.goes_with_session = grant.sessions.contains(terms.names_holder ? grant.holder : leader);
  if (terms.goes_with_session) terms.length = std::chrono::minutes(1);
  if (grant.left) terms.length = (*grant.left + resolution - Time(1)) / resolution * resolution;
  return terms;
}

Failover cut_off(Driver& driver, ServerId leader, Tenure& tenure) {
  Cluster& cluster = driver.cluster;
  const Time begin = cluster.now;
  cluster.leave_bounds();
  driver.impose(Conditions::isolating(leader, driver.setup.servers));
  Failover times;
  tenure = watch_leaders(driver, watched_span, [&] {
    if (!times.resignation && !cluster.leads(leader)) times.resignation = cluster.now - begin;
    if (!times.replacement && cluster.leaders().size() > (cluster.leads(leader) ? 1U : 0U))
      times.replacement = cluster.now - begin;
    return times.resignation && times.replacement;
  });
  return times;
}

// Estimates the time of an election in a cluster that has not replaced its first leader.
Time likely_election(const Cluster& cluster, Time first) {
  if (cluster.top_term() >= terms_max) return 2 * cluster.now / static_cast<int>(terms_max);
  return std::min(cluster.longest_timer, 10 * std::max(first, cluster.setup.tick()));
}

// Returns whether the first three nodes ask each other, but never a further node. Their list of
// peers is then probably fixed, and any finding would be about that list.
bool ignores_further_nodes(const Cluster& cluster) {
  constexpr ServerId listed = 3;
  if (cluster.setup.is_lease || cluster.setup.servers <= listed || cluster[1].view.has_members)
    return false;
  std::set<std::uint32_t> answering;  // In these steps, a further node's message has arrived.
  for (const Step& one : cluster.steps) {
    if (one.has_message() && cluster.messages[one.message].from > listed) answering.insert(one.id);
  }
  std::array<ServerSet, listed + 1> asked;
  for (const Message& one : cluster.messages) {
    if (one.from > listed || one.to == one.from || one.reply_to || answering.contains(one.cause))
      continue;
    if (one.to > listed) return false;
    asked.at(at(one.from)).insert(one.to);
  }
  return std::ranges::any_of(asked, [](ServerSet some) { return some.size() == listed - 1; });
}

// Such a leader is not silent by design. It may sleep in an endless loop while it holds the lock.
// A loop that spins there has a finding of its own. Or its only thread may spin, so that it ignores
// its successor although all messages arrive.
bool has_locked_up_leader(Cluster& cluster, Time election) {
  if (std::ranges::count_if(cluster.leaders(), [&](ServerId i) {
        return cluster[i].spins.has_any() && cluster[i].leads_since + election < cluster.now;
      }) > 1)
    return true;
  const auto is_for_lock = [](const std::string& wait) { return wait.find(" lock") != wait.npos; };
  return std::ranges::any_of(cluster.leaders(), [&](ServerId i) {
    return cluster[i].spins.harmful(false) == nullptr &&
           std::ranges::any_of(cluster.waits(i), is_for_lock);
  });
}

class Measurer {
 public:
  Measurer(const Setup& setup, const Deadline& deadline) : setup_(setup), deadline_(deadline) {}

  Baseline run(Measure measure) && {
    measure_election();
    if (!result_.terms) result_.terms = setup_.terms;
    if (result_.terms && result_.terms->length <= Time()) result_.terms->length = result_.election;
    if (!result_.obstacle.empty() || measure == Measure::election) return result_;
    result_.demand = {Goal::steady};
    for (int k = 0; k < watches; ++k) with_cluster([&](Driver& driver) { watch_one(driver); });
    if (has_loss_ && result_.obstacle.empty()) measure_tenure();
    if (!result_.obstacle.empty()) return result_;
    if (result_.lone_tenure) result_.habits.leaders_work.clear();
    recovery::Demand& demand = result_.demand;
    if (result_.short_tenure) demand.goal = Goal::majority;
    // Without heartbeats, nothing makes a node follow the leader, or deposes a stale one.
    if (setup_.is_lease || !result_.has_heartbeats) demand.goal = Goal::somebody;
    demand.wants_one_leader = setup_.is_lease || result_.has_heartbeats ||
                              (is_heard_ && !has_loss_) || locked_up_ == watches;
    for (const std::string& input : stops_) watch_stop(input);
    if (has_work_ && setup_.asks_recovery)
      with_cluster([&](Driver& driver) { result_.habits.work = watch_calm_work(driver); });
    Cluster cluster(setup_, deadline_);
    result_.site_faults = list_site_faults(cluster, result_.election);
    if (!setup_.is_lease && setup_.servers > 1)
      result_.elects_alone = elects_alone(setup_, result_.election, deadline_);
    // A leader whose lease goes with its session must give up when that session is silent.
    if (setup_.has_sockets && result_.terms && !result_.terms->goes_with_session &&
        !result_.short_tenure && setup_.faults_max[Fault::failed_call] > 0)
      result_.survives_lost_call = survives_one_lost_call(setup_, result_.election, deadline_);
    return result_;
  }

 private:
  static constexpr int watches = 2;

  void with_cluster(FunctionRef<void(Driver&)> work) {
    Cluster cluster(setup_, deadline_);
    cluster.leave_bounds();
    const auto driver = fault_free_driver(cluster, result_.election, ++seed_);
    driver->start_all();
    work(*driver);
  }

  // The lengths of timers do not tell how long an election takes, since code may poll a deadline or
  // count ticks. And the first election may begin at once. So we also time a replacement.
  void measure_election() {
    constexpr int runs = 3;
    // The minimum keeps messages far faster than elections.
    const Time shortest = result_.election = setup_.is_lease ? 4 * setup_.tick() : Time(10'000);
    std::vector<Time> times;
    std::optional<Time> panic_time;
    std::string why = "they elect nobody even without faults";
    bool replaces = true;
    std::uint64_t requests = 0;
    for (int k = 0; k < runs && replaces && requests < requests_of_watch; ++k) {
      with_cluster([&](Driver& driver) {
        const Cluster& cluster = driver.cluster;
        const std::optional<Time> first = await_leader(driver);
        if (!cluster.crash_loop().empty()) why = cluster.crash_loop();
        if (!cluster.void_reason.empty()) why = cluster.void_reason;
        result_.is_refused |= cluster.is_refused;
        if (!first) {
          // Only peers can split a vote, so a further try of a lease would cost as much in vain.
          if (setup_.is_lease) requests += cluster.requests;
          if (cluster.has_panic) panic_time = std::max(cluster.now, shortest);
          result_.election *= 8;  // The nodes may have started too close to each other.
          return;
        }
        if (setup_.terms && !result_.terms) result_.terms = terms_of_first_leader(driver);
        const std::optional<Time> second = measure_failover(driver, false).replacement;
        result_.may_list_three &= ignores_further_nodes(cluster);
        if (second) result_.replacements.push_back(*second);
        replaces = second.has_value() ||
                   (cluster.requests < requests_of_measure && cluster.top_term() < terms_max);
        if (!replaces && !driver.conditions().down.is_empty())
          result_.vacancy = cluster.now - *first;
        times.push_back(
            std::max({*first, second.value_or(likely_election(cluster, *first)), shortest}));
        std::ranges::sort(times);
        result_.election = times[times.size() / 2];
        requests += cluster.requests;
        if (setup_.is_lease && second)
          result_.habits.steps_of_election = static_cast<std::uint64_t>(
              result_.election * std::ssize(cluster.steps) / std::max(cluster.now, shortest));
        const auto affordable =
            cluster.now * requests_of_watch / cluster.requests / result_.election;
        span_ = std::clamp(static_cast<int>(affordable),
                           setup_.is_lease ? watched_span_of_lease_min : watched_span_min,
                           has_server_ ? watched_span_min : watched_span);
      });
    }
    // A panic before any election is a finding, which the runs have to meet and report.
    if (times.empty() && panic_time) times.push_back(*panic_time);
    if (times.empty()) result_.obstacle = why;
    if (!times.empty()) result_.election = times[times.size() / 2];
  }

  void watch_one(Driver& driver) {
    const Cluster& cluster = driver.cluster;
    if (!await_formed_cluster(driver)) return;
    bool has_all = false, has_commits = false, has_written = false;
    recovery::NodeStatus at_write;
    const Time late = cluster.now + span_ / 2 * driver.election;
    Tenure tenure = watch_leaders(driver, span_, [&] {
      has_all |= goal_of(driver, false) == Goal::all;
      has_commits |= cluster.now > late && goal_of(driver, true) == Goal::all;
      if (!has_all || cluster.leaders().empty()) return false;
      const recovery::NodeStatus& status = cluster.statuses[at(cluster.leaders()[0])];
      if (!has_written) at_write = status, has_written = driver.write(cluster.leaders()[0]);
      result_.habits.takes_writes |=
          has_written && status.term == at_write.term && status.entries > at_write.entries;
      return false;
    });
    if (tenure.losses > 0 && tenure.time_in_office / tenure.losses < setup_.tick())
      result_.obstacle = cluster.crash_loop();
    result_.longest_timer = std::max(result_.longest_timer, cluster.longest_timer);
    for (const auto& offered : {cluster[1].signals, cluster[1].operations}) {
      for (const std::string& input : offered) {
        if (input == node::stop_signal || input == node::stop_operation) stops_.insert(input);
      }
    }
    result_.outsiders = outsiders_of(cluster);
    if (!has_all) result_.demand.goal = Goal::majority;
    result_.demand.has_commits &= has_commits || goal_of(driver, true) == Goal::all;
    result_.has_heartbeats |= tenure.heartbeats >= heartbeats_min;
    has_loss_ |= tenure.losses > 0 && tenure.last_loss > late - span_ / 4 * driver.election;
    is_heard_ |= tenure.is_heard;
    if (!setup_.is_lease && !result_.has_heartbeats &&
        has_locked_up_leader(driver.cluster, driver.election))
      ++locked_up_;

    const ServerId leader = await_single_leader(driver);
    if (leader == no_server || setup_.servers < 2 || result_.lone_tenure) return;
    has_work_ |= cluster[leader].worked_at >= cluster[leader].leads_since;
    const Time begin = cluster.now;
    note_waits(driver.cluster);
    const Failover times = result_.failovers.emplace_back(cut_off(driver, leader, tenure));
    note_waits(driver.cluster);
    // A heartbeat that is slower than the timeouts shows only while nobody can depose its leader.
    result_.has_heartbeats |= tenure.heartbeats >= heartbeats_min;
    if (!times.resignation && !cluster.is_over()) result_.lone_tenure = cluster.now - begin;
  }

  void watch_stop(const std::string& input) {
    Cluster cluster(setup_, deadline_);
    std::optional<CalmStop> stop =
        watch_calm_stop(*fault_free_driver(cluster, result_.election, ++seed_), input);
    if (!stop) return;
    if (!result_.terms || !result_.terms->names_holder)
      stop->habit.sends_release = stop->habit.frees_lease = false;
    result_.habits.stops[input] = stop->habit;
    if (input == node::stop_operation) result_.threads_after_stop = std::move(stop->waits);
  }

  void note_waits(Cluster& cluster) {
    constexpr std::size_t longest_list = 6;  // A node may cut off a list of this length.
    for (ServerId i = 1; i <= setup_.servers && setup_.is_lease; ++i) {
      const std::vector<std::string> waits = cluster.waits(i);
      knows_all_waits_ &= cluster.leads(i) || waits.size() < longest_list;
      for (const std::string& wait : waits) {
        if (!cluster.leads(i)) {
          places_of_standbys_.insert(place_of_wait(wait));
        } else if (wait.find(" timer") != wait.npos) {
          result_.habits.leaders_work.insert(place_of_wait(wait));
        }
      }
    }
    std::erase_if(result_.habits.leaders_work, [&](const std::string& place) {
      return !knows_all_waits_ || places_of_standbys_.contains(place);
    });
  }

  void measure_tenure() {
    constexpr int losses_min = 2;
    Tenure sum;
    bool keeps_losing = true;
    for (int k = 0; k < long_runs && keeps_losing; ++k) {
      with_cluster([&](Driver& driver) {
        const Tenure one = watch_leaders(driver, has_server_ ? span_ : long_span);
        keeps_losing = one.losses >= losses_min && 2 * one.last_loss > driver.cluster.now;
        // An operator that lacks a kind gives up waiting for its cache only after minutes.
        if (keeps_losing && setup_.program.environment().hosted == "kubernetes")
          result_.obstacle = driver.cluster.crash_loop();
        sum.losses += one.losses;
        sum.time_in_office += one.time_in_office;
      });
    }
    if (keeps_losing) result_.short_tenure = sum.time_in_office / sum.losses;
  }

  const Setup& setup_;
  const Deadline& deadline_;
  // Each step of a real server takes milliseconds once its tables grow, so its runs are shorter.
  const bool has_server_ = setup_.program.environment().has_connections;
  // The baseline has its own seeds, so that a replay measures the same one.
  std::uint64_t seed_ = 0;
  std::set<std::string> places_of_standbys_, stops_;
  bool knows_all_waits_ = true;
  int span_ = watched_span;
  int locked_up_ = 0;  // This many of the watches have ended with a leader that is locked up.
  bool has_loss_ = false, is_heard_ = false, has_work_ = false;
  Baseline result_;
};

}  // namespace

Tenure watch_leaders(Driver& driver, int span, const std::function<bool()>& is_enough) {
  const Cluster& cluster = driver.cluster;
  const Time end = cluster.now + span * driver.election;
  const std::uint64_t last = cluster.requests + requests_of_measure;
  Tenure tenure;
  std::array<int, servers_max + 1> heartbeats{};
  std::array<Time, servers_max + 1> since{};
  while (!is_enough() && cluster.requests < last) {
    const recovery::NodeStatuses before = cluster.statuses;
    const bool was_led = goal_of(driver, false) == Goal::all;
    const std::size_t sent = cluster.messages.size();
    for (const ServerId i : cluster.leaders()) since[at(i)] = cluster[i].leads_since;
    if (!driver.advance(end)) break;
    if (was_led && goal_of(driver, false) < Goal::all && !tenure.first_defection)
      tenure.first_defection = cluster.steps.size() - 1;
    for (ServerId i = 1; i <= driver.setup.servers; ++i) {
      if (!before[at(i)].leads()) continue;
      if (!cluster.leads(i)) {
        ++tenure.losses;
        tenure.last_loss = cluster.now;
        tenure.time_in_office += cluster.now - since[at(i)];
        heartbeats[at(i)] = 0;
      } else if (cluster.messages.size() > sent && cluster.messages.back().from == i) {
        tenure.is_heard |= cluster.now > since[at(i)] + 3 * driver.election;
        if (cluster.steps.back().kind == Step::Kind::timer &&
            before[at(i)].term == cluster.statuses[at(i)].term)
          tenure.heartbeats = std::max(tenure.heartbeats, ++heartbeats[at(i)]);
      }
    }
  }
  return tenure;
}

// A node may sleep before it asks to join, or retry after a pause.
void await_members(Driver& driver) {
  constexpr int longest_timers = 3;
  const Cluster& cluster = driver.cluster;
  const Time begin = cluster.now;
  const auto is_late = [&] {
    return cluster.now - begin >
           std::max(watched_span * driver.election, longest_timers * cluster.longest_timer);
  };
  (void)time_until(driver, [&] { return cluster.is_formed() || is_late(); });
}

ServerId await_single_leader(Driver& driver) {
  const Cluster& cluster = driver.cluster;
  (void)time_until(
      driver, [] { return false; },
      cluster.now + driver.chance.between(driver.election / 2, 2 * driver.election));
  const auto is_single = [&] { return cluster.leaders().size() == 1; };
  return time_until(driver, is_single, cluster.now + 5 * driver.election) ? cluster.leaders()[0]
                                                                          : no_server;
}

Failover measure_failover(Driver& driver, bool cuts_off) {
  const ServerId leader = await_formed_cluster(driver) ? await_single_leader(driver) : no_server;
  if (leader == no_server || driver.setup.servers < (driver.setup.is_lease ? 2 : 3)) return {};
  if (Tenure tenure; cuts_off) return cut_off(driver, leader, tenure);
  driver.impose({{ServerSet::only(leader)}});
  return {await_leader(driver)};
}

bool Baseline::resigns() const {
  return !failovers.empty() && std::ranges::all_of(failovers, [](const Failover& one) {
    return one.resignation.has_value();
  });
}

std::string Baseline::tenure_warning(const Setup& setup) const {
  if (!short_tenure) return "";
  if (setup.is_lease)
    return "even without faults, each leader stays for only about " + setup.text_of(*short_tenure);
  return fmt::format(
      "even without faults, each leader is deposed after about {}{}", setup.text_of(*short_tenure),
      has_heartbeats ? ", in spite of its heartbeats" : "; leaders send no heartbeats");
}

Baseline measure_baseline(const Setup& setup, const Deadline& deadline, Measure measure) {
  return Measurer(setup, deadline).run(measure);
}

}  // namespace scrutineer::simulation
