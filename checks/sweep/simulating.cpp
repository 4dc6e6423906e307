#include "checks/sweep/simulating.h"

#include <algorithm>

#include <nlohmann/json.hpp>

#include "checks/report/simulated.h"
#include "checks/report/summary_lines.h"
#include "checks/simulated_check.h"
#include "checks/sweep/proof_evidence.h"
#include "checks/sweep/recovering.h"
#include "checks/sweep/report.h"
#include "checks/sweep/schedule.h"
#include "checks/sweep/scheduler.h"
#include "model/user_text.h"

namespace scrutineer::sweep {
namespace {

using simulation::Found;
using simulation::Tally;

// Each unit of a simulation's weight waits for this many events for each block that has run.
constexpr std::uint64_t events_of_block = 300;
constexpr std::uint64_t blocks_min = 25;
constexpr std::uint64_t endless = 1'000'000;  // With this factor, only the time ends the patience.
constexpr std::uint64_t thorough_factor = 3;  // It applies with --continue, and in the end.
constexpr std::uint64_t runs_min = 100;       // The report warns if the time allows fewer.
// These runs have each likely form of a long outage, so a slow lease gets more time for them. Other
// code gets that time only until its runs have tested something.
constexpr std::uint64_t first_runs = 10;
// A gate repeats about this many events at most, which takes seconds to a minute.
constexpr std::uint64_t events_of_gate = 600'000;
constexpr std::uint64_t runs_of_lease_gate = 300;
// A lease gets at most this many runs for each second of its time, since few bugs need more.
constexpr double runs_of_second = 40;

// One simulation of the plan, and its lines in the report.
struct Session final : Section {
  Session(BoundsPlan::Simulation its_plan, bool first)
      : plan(std::move(its_plan)), is_first(first) {}

  const BoundsPlan::Simulation plan;
  const bool is_first;
  std::optional<Searches::Simulating> running;
  std::string error;
  bool is_cut_short = false;  // The time has ended before the patience.

  [[nodiscard]] const Tally& tally() const { return running.value().simulator->tally(); }
  [[nodiscard]] bool has_runs() const { return running && error.empty() && tally().runs > 0; }
  [[nodiscard]] bool lacks_first_run() const {
    return is_first && error.empty() &&
           (!running || (tally().runs == 0 && tally().obstacle.empty()));
  }

  // Estimates how long the runs will take that a pass still needs.
  [[nodiscard]] Seconds time_to_pass() const {
    const double share = static_cast<double>(tally().runs) / simulation::runs_of_pass;
    return Seconds(running.value().attempt.outcome.seconds * (1 / share - 1));
  }

  [[nodiscard]] Topic topic() const override { return Topic::sample; }
  [[nodiscard]] std::string text() const override { return lines(false); }
  [[nodiscard]] std::string full_text() const override { return lines(true); }
  void add_to(nlohmann::ordered_json& result, const Invocation& invocation) const override {
    if (!running) return;
    nlohmann::ordered_json json = {{"settings", invocation.json_of(running->attempt.settings)},
                                   {"seed", running->attempt.check.simulation.seed},
                                   {"seconds", running->attempt.outcome.seconds}};
    json.update(tally_json(tally()));
    result["simulations"].push_back(std::move(json));
  }

 private:
  [[nodiscard]] std::string lines(bool is_full) const {
    if (is_first ? !running && error.empty() : !is_full || (!has_runs() && error.empty()))
      return "";
    std::string text = is_first ? "" : fmt::format("also with    {}\n", text_of(plan.settings));
    if (!error.empty()) return text + fmt::format("simulated    nothing: {}\n", printable(error));
    text += tally_text(tally(), is_full);
    if (is_first && is_cut_short && tally().runs == 0) {
      text += labelled("warning",
                       "no run has ended in time; give the sweep more time, and shorten any "
                       "timeout of minutes in the adapter");
    } else if (is_first && is_cut_short && tally().runs < runs_min) {
      text += labelled("warning", "so few runs miss most bugs; give the sweep more time");
    }
    return text;
  }
};

Finding finding_of(const Session& session, const Found& found, const BoundsPlan& plan) {
  Finding finding{session.running->attempt};
  finding.attempt.outcome = outcome_with(found, session.tally());
  finding.attempt.check.simulation.runs = std::max<std::uint64_t>(session.tally().runs, 1);
  std::tie(finding.needs, finding.advice, finding.cause) =
      std::tie(found.needs, found.advice, found.cause);
  for (const Fault one : session.plan.switches) {
    if (found.least_bounds.at(row_of(Fault::crash).key) > 0) finding.add_need(one, false);
  }
  const int servers = finding.attempt.check.settings["servers"];
  if (session.plan.is_extra && servers > plan.servers_of(plan.recovery->bounds))
    finding.add_need_of_servers(servers, false);
  finding.loses_state = found.loses_state;
  return finding;
}

// A search describes a violation better than a simulation does. So the latter adds only worse harm,
// another symptom, or another panic.
bool is_news(const Scheduler& scheduler, const Cause& cause) {
  return cause.harm == Harm::panic || !scheduler.has_cause([&](const Cause& known) {
    return known.property == cause.property && known.harm <= cause.harm &&
           known.symptom == cause.symptom;
  });
}

// A search can prove that a run is a shortest one, and what it needs. So the worst finding gets
// one.
void search_for_same(Scheduler& scheduler, ResultTable& table, const Finding& finding,
                     const Found& found) try {
  auto least = found.least_bounds;
  least["servers"] = finding.attempt.check.settings["servers"];
  const std::optional<Bounds> bounds = table.plan.bounds_with(least);
  Searches& searches = scheduler.searches;
  if (!bounds || !found.is_searchable || !scheduler.is_worst(finding) || !scheduler.can_search() ||
      scheduler.time_left() == Seconds())
    return;
  const Seconds time_max = scheduler.share_of_whole(schedule::glance);
  Attempt same = searches.run({.settings = table.plan.settings_of(*bounds, searches.target),
                               .method = Method::cover,
                               .time_max = time_max,
                               .only = found.property.name});
  if (same.violated() == nullptr || same.violated()->name != found.property.name) return;
  table.result_at(*bounds).status = Status::violated;
  scheduler.add_finding(searches.refined(std::move(same), table.plan, *bounds, time_max));
} catch (const kit::RuleFault&) {
  // The simulation's own trace will do, here and below.
} catch (const kit::Refusal&) {
} catch (const WorkStopped&) {
}

class Simulating final : public Strategy {
 public:
  Simulating(std::uint64_t seed, bool asks_recovery) : seed_(seed), asks_recovery_(asks_recovery) {}

  [[nodiscard]] bool needs_searches() const override { return false; }
  [[nodiscard]] std::vector<Phase> phases() override {
    const auto first = [this](Scheduler& scheduler, ResultTable& table, const Deadline& end) {
      has_hunted_ = table.plan.has_margins;
      const bool is_main_work = table.plan.has_margins && !scheduler.options.wants_proof;
      go_on(scheduler, table, is_main_work ? Deadline() : end, 1);
    };
    const auto after_hunts = [this](Scheduler& scheduler, ResultTable& table, const Deadline& end) {
      const bool was_interrupted = take_waiting(scheduler, table);
      if (table.plan.has_margins) return;
      if (table.plan.lacks_terms) {  // No proof can make this sweep hold.
        go_on(scheduler, table, scheduler.within_share({}, schedule::some), thorough_factor);
      } else if (was_interrupted || table.simulations.empty()) {
        go_on(scheduler, table, end, 1);
      }
      // Code that is too slow for its sample by now seldom gets a proof, so the sample goes first.
      const Deadline last = scheduler.within_share({}, schedule::most);
      if (needs_sample(scheduler, table) &&
          sessions_of(table)[0]->time_to_pass() < scheduler.left_until(last))
        go_on(scheduler, table, last, 0);
    };
    const auto again = [this](Scheduler& scheduler, ResultTable& table, const Deadline& end) {
      const bool lacks_proof = !scheduler.has_finding() && table.has_partly_searched_bounds();
      const std::uint64_t patience = lacks_proof ? endless : thorough_factor;
      if (table.plan.has_margins) return;
      if (needs_sample(scheduler, table))
        go_on(scheduler, table, scheduler.within_share({}, schedule::most), 0);
      go_on(scheduler, table, end, patience);
    };
    return {{schedule::first_runs, first},
            {schedule::after_hunts, after_hunts},
            {schedule::more_runs, again}};
  }

  // Real code often has several bugs, so only the patience and the time limit end this.
  void look_further(Scheduler& scheduler, ResultTable& table, const Deadline& /*end*/) override {
    (void)take_waiting(scheduler, table);
    go_on(scheduler, table,
          scheduler.searches.deadline.later_by(-scheduler.share_of_whole(schedule::glance)), 1);
  }

  void finish(Scheduler& scheduler, ResultTable& table) override {
    const Sessions& all = sessions_of(table);
    for (Waiting& one : waiting_[table.plan.varied]) {
      if (is_news(scheduler, one.found.cause)) scheduler.add_finding(std::move(one.finding));
    }
    record(table);
    if (!all.empty() && all[0]->running) table.simulation_obstacle = all[0]->tally().obstacle;
    // No search has the code's real timers, and no other phase may have asked about recovery.
    if (!all.empty() && all[0]->lacks_first_run() &&
        earned_verdict(table.evidence) == Verdict::holds) {
      table.evidence = {};
      table.reason = "no simulated run came to its end in time";
    }
    auto attempt = table.simulations.begin();
    for (const auto& session : all) {
      if (session->has_runs())
        attempt++->outcome.coverage = session->running->simulator->coverage();
    }
    if (all.empty() || !all[0]->has_runs()) return;
    // Such a remark is about the code, as a statement that always fails is. No run can change it.
    for (const Remark& one : all[0]->tally().remarks) {
      if (!one.is_decisive || one.is_allowed || !table.view_error.empty()) continue;
      table.view_error = one.text;
      table.inconclusive.insert(one.subject);
    }
    table.sample_shortcoming = all[0]->tally().shortcoming_for_sweep();
    table.evidence.has_sample = table.sample_shortcoming.empty() &&
                                !scheduler.options.wants_proof &&
                                table.plan.unobservable_reason.empty();
    if (!asks_recovery(table)) return;
    const bool is_violated =
        scheduler.has_cause([](const Cause& one) { return one.property == recovers_name; });
    table.sections.insert(std::ranges::find(table.sections, all[0]),
                          recovery_section(table.plan.varied, seed_, all[0]->tally(), is_violated));
  }

 private:
  using Sessions = std::vector<std::shared_ptr<Session>>;
  struct Waiting {
    Found found;
    Finding finding;
  };

  // Makes new sessions for a new table, which also happens when the sweep restarts. But a lease
  // restarts only for the sake of its searches, and often too late to repeat its runs.
  Sessions& sessions_of(ResultTable& table) {
    Sessions& all = sessions_[table.plan.varied];
    if (!all.empty() && std::ranges::count(table.sections, all[0]) > 0) return all;
    if (!all.empty() && table.plan.has_margins && all[0]->has_runs()) {
      table.sections.insert(table.sections.end(), all.begin(), all.end());
      return all;
    }
    all.clear();
    for (const BoundsPlan::Simulation& one : table.plan.simulations) {
      table.sections.push_back(all.emplace_back(std::make_shared<Session>(one, all.empty())));
    }
    return all;
  }

  [[nodiscard]] bool asks_recovery(const ResultTable& table) const {
    return asks_recovery_ && table.plan.recovery->obstacle.empty();
  }

  [[nodiscard]] bool needs_sample(const Scheduler& scheduler, ResultTable& table) {
    const Sessions& all = sessions_of(table);
    return !all.empty() && all[0]->has_runs() && !scheduler.has_finding() &&
           !scheduler.options.wants_proof && (table.plan.lacks_terms || !has_enough_proofs(table));
  }

  // With a patience of 0, it only takes the runs that a pass needs.
  void go_on(Scheduler& scheduler, ResultTable& table, const Deadline& end,
             std::uint64_t patience) {
    if (scheduler.options.continues || !scheduler.can_search()) patience *= thorough_factor;
    Sessions all = sessions_of(table);
    if (patience == 0) all.resize(1);
    int weights = 0;
    for (const auto& one : all) weights += one->plan.weight;
    for (const auto& one : all) {
      const Seconds share = scheduler.left_until(end) * one->plan.weight /
                            std::exchange(weights, weights - one->plan.weight);
      const bool is_in_turn = !one->plan.is_extra || one == all[0] || all[0]->has_runs();
      const bool is_overdue =
          one->lacks_first_run() && !scheduler.has_finding() && scheduler.time_left() > Seconds();
      if ((share > Seconds() || is_overdue) && one->error.empty() && is_in_turn &&
          !awaits_hunts(table))
        run(scheduler, table, *one, Deadline(scheduler.searches.now()).later_by(share), patience);
    }
    record(table);
  }

  // The runs leave out the faults of known violations, or they would only find these again.
  void begin(Scheduler& scheduler, const ResultTable& table, Session& session) const {
    BoundsPlan::Simulation plan = session.plan;
    plan.settings = with_changes(with_changes(table.plan.varied, table.plan.raised), plan.settings);
    for (const Postponed& one : table.postponed)
      plan.settings = with_changes(plan.settings, {{table.plan.axis_of(one.fault)->key(), "0"}});
    session.running = scheduler.searches.simulating(plan, seed_, asks_recovery(table));
  }

  void run(Scheduler& scheduler, ResultTable& table, Session& session, const Deadline& end,
           std::uint64_t patience) try {
    Searches& searches = scheduler.searches;
    if (!session.running) begin(scheduler, table, session);
    Deadline last = end;
    // A slow first run must leave the short hunts their turn.
    if (session.lacks_first_run() && has_hunted_)
      last = scheduler.within_share({}, schedule::half).not_before(end.end());
    simulation::Effort effort{.deadline = searches.deadline.not_after(last.end()),
                              .of_finding = searches.deadline};
    const auto is_patient = [&](const Tally& tally) {
      if (table.plan.has_margins) return needs_more_runs(scheduler, tally);
      if (patience == 0) return tally.runs < simulation::runs_of_pass;
      const std::uint64_t blocks = std::max(tally.blocks, blocks_min);
      return tally.events - tally.events_at_last_cause <
             patience * at(session.plan.weight) * events_of_block * blocks;
    };
    const auto is_unfit = [&] { return session.plan.is_extra && session.tally().may_list_three; };
    effort.goes_on = [&](const Tally& tally) {
      const bool is_in_overtime = last.end() > end.end() && searches.now() >= end.end();
      const bool has_tested = tally.runs > 0 && tally.shortcoming().empty();
      if (is_in_overtime && (has_tested || tally.runs >= first_runs)) return false;
      return scheduler.time_left() > Seconds() && !is_unfit() && is_patient(tally);
    };
    for (;;) {
      const Clock::time_point begin = searches.now();
      const std::optional<Found> found = searches.simulate(*session.running->simulator, effort);
      session.running->attempt.outcome.seconds += Seconds(searches.now() - begin).count();
      if (const simulation::Mishaps& lost = session.tally().unconfirmed; lost.count > 0)
        scheduler.note_lost_finding(lost.first_reason);
      session.is_cut_short = session.tally().obstacle.empty() && is_patient(session.tally());
      if (is_unfit())
        session.error =
            "n1, n2 and n3 never turn to n4; perhaps the adapter lists only three nodes";
      if (!found || is_unfit()) return;
      take(scheduler, table, {*found, finding_of(session, *found, table.plan)});
      if (awaits_hunts(table)) return;
    }
  } catch (const kit::RuleFault& fault) {
    session.error = fault.what();
  } catch (const kit::Refusal& refusal) {
    if (!session.plan.is_extra) throw;
    session.error = refusal.what();
  }

  // A slow lease goes beyond its time until it has enough runs for a pass. It does so after a
  // finding too, or an easy bug would hide the others.
  [[nodiscard]] static bool needs_more_runs(const Scheduler& scheduler, const Tally& tally) {
    const Deadline end = scheduler.within_time_of_lease(schedule::sample_of_lease);
    const bool has_time = scheduler.searches.now() < end.end();
    const bool has_few = tally.runs < simulation::runs_of_pass;
    if (scheduler.has_finding()) {
      const Deadline last = scheduler.within_time_of_lease(schedule::findings_of_lease);
      return (has_few && scheduler.searches.now() < last.end()) ||
             (has_time && scheduler.options.continues);
    }
    if (static_cast<double>(tally.runs) <
            runs_of_second * scheduler.options.time_of_lease.count() &&
        has_time)
      return true;
    return has_few ||
           (scheduler.searches.now() < scheduler.within_time_of_lease(2).end() &&
            tally.runs < 5 * simulation::runs_of_pass && !tally.shortcoming_for_sweep().empty());
  }

  // A search describes a violation among peers better, so the short hunts go first. And a lost
  // state waits as long as a search's does (`Postponed`).
  void take(Scheduler& scheduler, ResultTable& table, Waiting one) {
    const Found& found = one.found;
    const bool waits_for_hunts = !has_hunted_ && (found.is_searchable || found.loses_state);
    if ((waits_for_hunts || (found.loses_state && !table.postponed.empty())) &&
        scheduler.can_search()) {
      if (!found.loses_state) scheduler.options.on_violation(one.finding.attempt);
      return waiting_[table.plan.varied].push_back(std::move(one));
    }
    if (!table.plan.has_margins) search_for_same(scheduler, table, one.finding, found);
    // A margin would be proved without the property that it is about.
    if (!table.plan.has_margins || found.property.liveness) scheduler.close(found.property.name);
    scheduler.add_finding(std::move(one.finding));
    if (!scheduler.options.continues && !scheduler.looks_further()) scheduler.stop();
  }

  [[nodiscard]] bool awaits_hunts(const ResultTable& table) {
    return !has_hunted_ && !waiting_[table.plan.varied].empty();
  }

  // Returns whether a violation had interrupted the first runs.
  bool take_waiting(Scheduler& scheduler, ResultTable& table) {
    has_hunted_ = true;
    std::vector<Waiting> all = std::exchange(waiting_[table.plan.varied], {});
    for (Waiting& one : all) take(scheduler, table, std::move(one));
    return !all.empty();
  }

  // Tells the other strategies and the gate what the simulations have done so far.
  void record(ResultTable& table) {
    table.simulations.clear();
    for (const auto& session : sessions_of(table)) {
      if (!session->has_runs()) continue;
      const Tally& tally = session->tally();
      Attempt& attempt = table.simulations.emplace_back(session->running->attempt);
      attempt.check.simulation.runs =
          std::clamp(tally.runs * events_of_gate / tally.events,
                     std::min(tally.runs, simulation::usual_runs), tally.runs);
      if (table.plan.has_margins)
        attempt.check.simulation.runs = std::min(tally.runs, runs_of_lease_gate);
      attempt.check.simulation.keeps = tally.achieved;
      attempt.check.simulation.kept = tally.figures;
      attempt.check.simulation.seeks_margins = false;
      attempt.outcome.simulated = std::make_shared<const Tally>(tally);
      if (!session->plan.is_extra && tally.shortcoming().empty())
        attempt.outcome.verdict = Verdict::sampled;
    }
  }

  const std::uint64_t seed_;
  const bool asks_recovery_;
  std::map<Assignments, Sessions> sessions_;             // Both keys hold the varied settings.
  std::map<Assignments, std::vector<Waiting>> waiting_;  // They stay true if the sweep restarts.
  bool has_hunted_ = false;
};

}  // namespace

std::shared_ptr<Strategy> simulating(std::uint64_t seed, bool asks_recovery) {
  return std::make_shared<Simulating>(seed, asks_recovery);
}

}  // namespace scrutineer::sweep
