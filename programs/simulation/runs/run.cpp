#include "programs/simulation/runs/run.h"

#include <algorithm>

#include <fmt/format.h>

#include "programs/simulation/runs/lease_driver.h"
#include "programs/simulation/runs/peer_faults.h"
#include "programs/simulation/runs/rare_events.h"
#include "programs/simulation/runs/socket_faults.h"
#include "programs/simulation/runs/worst_case.h"
#include "programs/wire/operations.h"
#include "traces/explain/wording.h"

namespace scrutineer::simulation {
namespace {

// Of each 16 runs, one times a failover, and one has only lasting faults. The latter are cheap
// and have few forms, so every other one of the first runs is such a run.
constexpr std::uint64_t runs_of_cycle = 16, first_runs = 128;
constexpr std::uint64_t failover_run = 3;
constexpr std::uint64_t worst_case_cycle = 4;  // With sockets, one run of so many is a worst case.
constexpr std::uint64_t site_cycle = 4;  // After the first cycle, one of so many tries a call site.
constexpr std::uint64_t rare_run = 7, far_run = 15;

bool has_only_lasting_faults(std::uint64_t number) {
  return number % (number < first_runs ? 2 : runs_of_cycle) == 1;
}

// If all nodes stay up after an outage, a deposed leader has to notice. If only the struck node
// stays up, it has to stand again.
struct OutageForm {
  Outage outage;
  bool is_left_alone;
};
// Slow code gets few runs, so a lease begins with these, the likeliest first.
constexpr auto outage_forms =
    std::to_array<OutageForm>({{{Fault::pause, Outage::Scope::leader}, false},
                               {{Fault::failed_call, Outage::Scope::all}, true},
                               {{Fault::failed_call, Outage::Scope::leader}, false},
                               {{Fault::failed_call, Outage::Scope::leader}, true},
                               {{Fault::failed_call, Outage::Scope::follower}, true},
                               {{Fault::failed_call, Outage::Scope::all}, false},
                               {{Fault::pause, Outage::Scope::leader}, true},
                               {{Fault::slow_call, Outage::Scope::leader}, false},
                               {{Fault::broken_connection, Outage::Scope::leader}, false},
                               {{Fault::store_restart, Outage::Scope::leader}, false},
                               {{Fault::store_error, Outage::Scope::leader}, false}});
constexpr std::size_t forms_in_ticks = 7;  // The other forms need sockets.

class Runner {
 public:
  Runner(const Setup& setup, const Baseline& baseline, const Knowledge& known, std::uint64_t seed,
         const Deadline& deadline)
      : setup_(setup),
        baseline_(baseline),
        known_(known),
        chance_(seed),
        cluster_(setup, deadline) {}

  RunRecord run(std::uint64_t number) && {
    const Conditions conditions = cause_trouble(number);
    if (cluster_.overlaps && setup_.has_sockets) await_end_of_overlap();
    if (result_.steps_with_faults == 0) result_.steps_with_faults = cluster_.steps.size();
    if (may_recover()) recover(conditions);
    return std::move(*this).finish();
  }

 private:
  // Returns the conditions under which the cluster then has to recover.
  Conditions cause_trouble(std::uint64_t number) {
    const bool has_outages = setup_.has_sockets || (setup_.asks_recovery && setup_.is_lease);
    if (has_outages && number < forms_) return cause_outage(number);
    if (const std::optional<Conditions> conditions = cause_rare_event(number)) return *conditions;
    if (number % runs_of_cycle == failover_run && !baseline_.replacements.empty()) {
      const auto driver = new_driver();
      driver->start_all();
      result_.failover = measure_failover(*driver, baseline_.resigns() && chance_.percent(50));
      return {{driver->conditions().down}};
    }
    if ((setup_.has_sockets || setup_.terms) && !setup_.watched.empty() &&
        number % worst_case_cycle == 2) {
      const Lengths lengths = draw_worst_case();
      cause_worst_case(cluster_, baseline_.election, chance_.seed(), lengths);
      return {};
    }
    if (has_only_lasting_faults(number) && (has_outages || setup_.asks_recovery))
      return has_outages ? cause_outage(number / 2) : await_lasting_fault();
    const ServerSet pair = cause_faults();
    if (!takes_last_reads())
      return chance_.percent(30) ? harsh_conditions(pair) : usual_conditions(pair);
    // A replay of a failure to recover needs none of the reads.
    result_.steps_with_faults = cluster_.steps.size();
    result_.last_reads = take_last_reads(*new_driver(), Wait::usual).result;
    return {};
  }

  // Returns nothing if this run has no such event.
  std::optional<Conditions> cause_rare_event(std::uint64_t number) {
    const std::uint64_t cycle = number / runs_of_cycle, turn = number % runs_of_cycle;
    const std::uint64_t site = (number - runs_of_cycle) / site_cycle;
    const auto may = [&](Fault fault) { return setup_.faults_max[fault] > 0; };
    Conditions conditions;
    if (cycle > 0 && number % site_cycle == 1 && site < baseline_.site_faults.size()) {
      cause_site_fault(cluster_, baseline_.election, baseline_.site_faults[site]);
    } else if (turn == far_run && far_time(cycle) > Time()) {
      jump_to(*new_driver(), far_time(cycle));
    } else if (turn == rare_run && setup_.has_sockets && setup_.terms &&
               setup_.terms->names_holder && may(Fault::outside_change)) {
      using enum Trouble::Form;
      (void)change_store(*new_driver(), std::array{compaction, deletion, failover}.at(cycle % 3));
    } else if (turn == rare_run && cycle % 2 == 0 && !setup_.is_lease && setup_.asks_recovery &&
               may(Fault::preemption) && may(Fault::lost_message)) {
      fail_first_elections(*new_driver());
      conditions.lets_others_first = cluster_.spare_nodes() > 0;
    } else {
      return std::nullopt;
    }
    return conditions;
  }

  // Returns 0 if no run should jump. A jump is a long pause, and a property that reads the store
  // would have to see each tick of it. A pool may retire a connection after an hour without any
  // timer, and a lock goes with that connection.
  [[nodiscard]] Time far_time(std::uint64_t cycle) const {
    constexpr int elections_of_run = 50;
    const bool may_pause =
        setup_.faults_max[Fault::pause] > 0 && setup_.longest[Fault::pause] == Time::max();
    if (!may_pause || setup_.time_max < std::chrono::hours(2) ||
        (setup_.is_lease && (!setup_.has_sockets || !setup_.terms || setup_.reads_store)))
      return {};
    const bool has_far_timer =
        baseline_.longest_timer > (setup_.is_lease ? 10 : elections_of_run) * baseline_.election;
    const bool has_pool = setup_.terms && setup_.terms->goes_with_session &&
                          setup_.program.environment().has_connections;
    if (has_pool && (!has_far_timer || cycle % 2 == 1)) return std::chrono::hours(1);
    return has_far_timer ? baseline_.longest_timer : Time();
  }

  // An overlap that a fault of time excuses would hide a bug. So most runs with terms have only the
  // faults of time that the lease has to survive.
  [[nodiscard]] Lengths draw_longest() {
    if (!setup_.terms || !cluster_.overlaps || chance_.percent(40)) return setup_.longest;
    Lengths lengths = setup_.terms->demanded;
    const Time usual = chance_.percent(50) ? setup_.terms->usual_call() : Time();
    lengths[Fault::slow_call] =
        std::min(std::max(lengths[Fault::slow_call], usual), setup_.longest[Fault::slow_call]);
    return lengths;
  }

  [[nodiscard]] Lengths draw_worst_case() {
    Lengths lengths = draw_longest();
    for (const Fault one : faults_of_time) {
      if (lengths[one] == Time::max()) lengths[one] = chance_.up_to(2 * baseline_.election);
      if (setup_.has_ticks()) lengths[one] -= lengths[one] % tick_time;
      if (chance_.percent(30)) lengths[one] = {};
    }
    return lengths;
  }

  // The faults that have begun go on meanwhile.
  void await_end_of_overlap() {
    const auto driver = new_driver();
    const Time end = cluster_.now + leases_to_stop * setup_.terms->length + baseline_.election;
    while (cluster_.is_within_bounds() && cluster_.leaders().size() > 1 &&
           cluster_.violations.empty() && driver->advance(end)) {
    }
  }

  Conditions await_lasting_fault() {
    const auto driver = new_driver();
    driver->start_all();
    await_members(*driver);
    const Time end =
        cluster_.now + (chance_.percent(50) ? Time() : chance_.up_to(2 * baseline_.election));
    while (cluster_.steps.size() < setup_.depth_max && driver->advance(end)) {
    }
    const bool has_silent_node = cluster_.spare_nodes() > 0 && chance_.percent(25);
    return has_silent_node ? Conditions{{ServerSet::only(victim({})), true}} : harsh_conditions({});
  }

  [[nodiscard]] std::unique_ptr<Driver> new_driver() {
    return fault_free_driver(cluster_, baseline_.election, chance_.seed());
  }

  // Some runs keep each known cause, since it may lead to worse harm, or share its fault with
  // another.
  [[nodiscard]] Avoided draw_avoided() {
    Avoided avoided{setup_.faults_max, draw_longest()};
    for (const Knowledge::KnownCause& one : known_.causes) {
      if (chance_.below(1 + static_cast<int>(known_.causes.size())) != 0) continue;
      if (!one.needed.empty()) avoided.faults_max[chance_.one_of(one.needed)] = 0;
      if (one.needed.empty()) avoided.deliveries.insert(one.delivery);
    }
    return avoided;
  }

  // Returns the nodes that recovery should keep up.
  ServerSet cause_faults() {
    const Avoided avoided = draw_avoided();
    if (setup_.is_lease) {
      (setup_.has_sockets ? cause_socket_faults : cause_lease_faults)(cluster_, baseline_.election,
                                                                      chance_.seed(), avoided);
      return {};
    }
    const FaultsOutcome outcome =
        cause_peer_faults(cluster_, baseline_.election, chance_.seed(), known_, avoided);
    result_.shapes = outcome.shapes;
    if (!outcome.mutual_wait.empty())
      result_.observations.remarks.push_back(warning("mutual wait", outcome.mutual_wait));
    return outcome.pair;
  }

  Conditions cause_outage(std::uint64_t turn) {
    const OutageForm& form = outage_forms.at(turn % forms_);
    const ServerId struck = (setup_.has_sockets ? cause_socket_outage : cause_lease_outage)(
        cluster_, baseline_.election, chance_.seed(), form.outage);
    if (!form.is_left_alone) await_return(struck);
    Conditions conditions;
    for (ServerId i = 1; i <= setup_.servers && form.is_left_alone; ++i) {
      if (i != struck) conditions.down.insert(i);
    }
    return conditions;
  }

  // A leader that comes back late may free or renew what is now its successor's lease. Nothing
  // judges that once the recovery has begun.
  void await_return(ServerId i) {
    if (!setup_.has_sockets || !cluster_.overlaps || setup_.terms->goes_with_session) return;
    cluster_.shorten_pause(i);
    const auto driver = new_driver();
    const auto has_ended = [&] { return !driver->may_go_on() || !cluster_.violations.empty(); };
    (void)driver->run_until(2 * baseline_.election, [&] {
      return has_ended() ||
             (cluster_.now >= cluster_[i].idle_until && !cluster_.connections->has_trouble(i));
    });
    (void)driver->run_until(setup_.tick(), has_ended);
  }

  // A panic that no property reports leaves the recovery undecided.
  [[nodiscard]] bool may_recover() const {
    return setup_.asks_recovery && cluster_.void_reason.empty() &&
           (!cluster_.is_damaged() || cluster_.leaders().size() > 1) &&
           (!cluster_.has_panic || cluster_.violations.empty());
  }

  // A node that stays down could have the only copy of a write, so these runs leave none down.
  [[nodiscard]] bool takes_last_reads() {
    return setup_.asks_last_reads && cluster_.clients.history.has_acknowledgement() &&
           !cluster_.is_over() &&
           (!may_recover() || !cluster_.clients.history.is_linearizable() || chance_.percent(40));
  }

  // A cluster is most easily stuck without its leader, or with only the nodes of a rare shape.
  [[nodiscard]] ServerId victim(ServerSet spared) {
    std::vector<ServerId> all;
    for (ServerId i = 1; i <= setup_.servers; ++i) {
      if (!spared.contains(i)) all.insert(all.end(), cluster_.leads(i) ? 3 : 1, i);
    }
    return chance_.one_of(all);
  }

  [[nodiscard]] ServerSet draw_down(ServerSet spared) {
    ServerSet down;
    if (!chance_.percent(spared.is_empty() ? 60 : 85)) return down;
    for (int k = 0; k < cluster_.spare_nodes() && (k == 0 || chance_.percent(70)); ++k) {
      const ServerId i = victim(spared);
      down.insert(i);
      spared.insert(i);
    }
    return down;
  }

  // A deposed leader keeps traces of its office, such as open calls or a stopped timer, and a view
  // shows none of them. Any other node could hide that by winning the election.
  [[nodiscard]] ServerSet deposed_majority() const {
    const int majority = setup_.servers - cluster_.spare_nodes();
    ServerSet deposed;
    for (ServerId i = 1; i <= setup_.servers && deposed.size() < majority; ++i) {
      if (cluster_[i].has_led && !cluster_.leads(i)) deposed.insert(i);
    }
    return deposed.size() == majority && !setup_.is_lease ? deposed : ServerSet();
  }

  [[nodiscard]] Conditions usual_conditions(ServerSet spared) {
    const ServerSet down = draw_down(spared.is_empty() ? deposed_majority() : spared);
    return {{down, !down.is_empty() && !setup_.is_lease && chance_.percent(50)}};
  }

  [[nodiscard]] Conditions harsh_conditions(ServerSet spared) {
    const Fault fault = chance_.percent(50) ? Fault::slow_clock : Fault::lasting_cut;
    if (setup_.is_lease || cluster_.spare_nodes() == 0 || setup_.faults_max[fault] == 0)
      return usual_conditions(spared);
    Conditions conditions;
    if (fault == Fault::slow_clock) {
      conditions.down = draw_down(spared);
      conditions.slow_node = victim(conditions.down);
      conditions.slowdown = 100 * setup_.slowdown_max;
      return conditions;
    }
    const ServerId i = conditions.cut_node = victim(spared);
    const ServerId only = chance_.percent(30) ? victim(ServerSet::only(i)) : no_server;
    const int ways = chance_.one_of({1, 1, 2, 3});
    for (ServerId j = 1; j <= setup_.servers; ++j) {
      if (j == i || (only != no_server && j != only)) continue;
      if (ways != 2) conditions.cut.insert(j, i);
      if (ways != 1) conditions.cut.insert(i, j);
    }
    return conditions;
  }

  void recover(const Conditions& conditions) {
    if (conditions.down.size() > cluster_.spare_nodes()) return;
    if (conditions.is_harsh() && !conditions.lets_others_first)
      ++cluster_.faults[conditions.cut_node == no_server ? Fault::slow_clock : Fault::lasting_cut];
    result_.conditions = conditions;
    const bool is_damaged = cluster_.is_damaged();
    const auto driver = new_driver();
    driver->end_faults(conditions);
    // Watching a steady leader takes more events than the faults did, so most runs are brief.
    const bool is_brief = chance_.percent(80);
    Patience patience{.known = &known_.stuck_states,
                      .watches_overlap = !known_.has_lasting_overlap};
    if (is_brief) patience.steady_span = 0;
    const Recovery& recovery =
        result_.recovery.emplace(await_recovery(*driver, baseline_.demand, patience));
    if (is_damaged && !(recovery.has_failed() && recovery.has_two_leaders))
      return result_.recovery.reset();
    if (recovery.has_lasting_overlap) {
      result_.observations.remarks.push_back(
          warning("lasting overlap",
                  "after a fault, two nodes can lead for ever, since leaders never send anything"));
    }
    if (recovery.is_recovered && !conditions.is_harsh())
      observe_followers(*driver, result_.observations);
    if (recovery.is_recovered && conditions.is_harsh() && !is_brief &&
        baseline_.demand.goal == recovery::Goal::steady)
      remark_on_harsh(*driver);
  }

  void remark_on_harsh(Driver& driver) {
    constexpr int losses_min = 3;
    const Conditions& conditions = driver.conditions();
    const Time begin = cluster_.now;
    const Tenure tenure = watch_leaders(driver, Patience::short_span);
    const auto remark = [&](const char* topic, const char* text) {
      Remark& one = result_.observations.remarks.emplace_back(warning(
          topic, fmt::format("while {}, {}", listed(conditions.clauses(setup_.servers)), text)));
      one.kind = Remark::Kind::caveat;
    };
    if (tenure.losses >= losses_min)
      remark("unsteady", "leaders keep changing; textbook Raft does that too");
    const ServerId i = conditions.cut_node;
    bool is_deaf = cluster_.leaders() == std::vector{i} && cluster_[i].leads_since <= begin &&
                   !baseline_.resigns();
    for (ServerId j = 1; j <= setup_.servers; ++j)
      is_deaf &= j == i || conditions.cut.contains(j, i);
    if (is_deaf) remark("deaf leader", "it stays leader; textbook Raft does that too");
  }

  void note_operations() {
    const auto name_in = [](const std::string& input) {
      const std::size_t begin = input.find(' ') + 1;
      return input.substr(begin, input.find_first_of(" )", begin) - begin);
    };
    for (const std::string& input : cluster_[1].operations) result_.operations[name_in(input)];
    for (const Step& step : cluster_.steps) {
      if (node::is_operation(step.input)) result_.operations[name_in(step.input)] = true;
    }
  }

  RunRecord finish() && {
    result_.events = cluster_.requests;
    result_.elections = cluster_.elections;
    result_.leader_changes = cluster_.leader_changes;
    result_.time = cluster_.now;
    result_.faults = cluster_.faults;
    result_.blocks = cluster_.processes.take_blocks();
    result_.void_reason = cluster_.void_reason;
    for (ServerId i = 1; i <= setup_.servers && cluster_.has_panic; ++i) {
      if (cluster_[i].panic.empty()) continue;
      result_.panic = fmt::format("n{}: {}", i, cluster_[i].panic);
      // Until all nodes have started, there is no state that a property could judge.
      if (cluster_.steps.size() < setup_.parties())
        result_.void_reason =
            fmt::format("n{} panics at its first start: {}", i, cluster_[i].panic);
    }
    if (cluster_.overlaps) result_.session_overlap = cluster_.overlaps->session_overlap;
    for (ServerId i = 1; i <= setup_.servers; ++i)
      result_.has_listener |= !cluster_[i].signals.empty();
    note_operations();
    observe_run(cluster_, result_.observations);
    result_.violations = cluster_.violations;
    result_.witnessed = cluster_.witnessed;
    result_.is_refused = cluster_.is_refused;
    for (const Cluster::Result& one : cluster_.results) {
      ++(one.operation.is_put() ? result_.writes : result_.reads);
      result_.has_read_after_overwrite |= !one.operation.is_put() && result_.writes > 1;
    }
    result_.trials = cluster_.clients.history.trials();
    if (!result_.violations.empty() || (result_.recovery && result_.recovery->has_failed()))
      result_.steps = std::move(cluster_.steps);
    return std::move(result_);
  }

  const Setup& setup_;
  const Baseline& baseline_;
  const Knowledge& known_;
  const std::size_t forms_ = setup_.has_sockets ? outage_forms.size() : forms_in_ticks;
  Chance chance_;
  Cluster cluster_;
  RunRecord result_;
};

}  // namespace

RunRecord take_run(const Setup& setup, const Baseline& baseline, const Knowledge& known,
                   std::uint64_t seed, std::uint64_t number, const Deadline& deadline) {
  return Runner(setup, baseline, known, hash_of(seed, number), deadline).run(number);
}

}  // namespace scrutineer::simulation
