#include "checks/sweep/scheduler.h"

#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/subject/search_obstacle.h"
#include "model/contract.h"

namespace scrutineer::sweep {
namespace {

// Restarts are limited, because code that never resets a clock asks for a higher setting each time.
constexpr int restarts_max = 6;

// Returns the remarks that no larger search could resolve; empty if there are none.
std::string final_remarks_text(const CheckOutcome& outcome) {
  std::vector<std::string> texts;
  for (const Remark& one : outcome.remarks) {
    if (one.is_final && !one.is_allowed) texts.push_back(one.text);
  }
  return fmt::format("{}", fmt::join(texts, "; "));
}

}  // namespace

SweepResult Scheduler::run(const std::vector<Assignments>& variations, Strategies strategies) {
  SCRUTINEER_REQUIRES(!variations.empty() && result_.tables.empty());
  if (options.accepts_causes) {
    result_.search_obstacle = "a search cannot leave out an accepted cause";
    std::erase_if(strategies, [](const auto& one) { return one->needs_searches(); });
  }
  try {
    do {
      try {
        run_phases(variations, strategies);
      } catch (const kit::Refusal& refusal) {
        if (!takes_guesses_back() && !gives_up_searches(refusal.what(), strategies)) throw;
      } catch (const kit::RuleFault& fault) {
        if (!gives_up_searches(fault.what(), strategies)) throw;
      }
    } while (state_ == State::restarting);
    const bool hangs = has_cause([](const Cause& one) { return one.symptom == endless_step; });
    if (state_ == State::stopped && has_finding() && !hangs) look_further(strategies);
  } catch (const WorkStopped& stopped) {
    if (stopped.loses_finding) lost_finding_ = stopped.text();
    if (result_.tables.empty() && !has_finding()) throw;
  }
  for (ResultTable& table : result_.tables) {
    for (const auto& one : strategies) one->finish(*this, table);
  }
  for (ResultTable& table : result_.tables) {
    for (BoundsResult& result : table.results) {
      if (result.is_validated()) searches.renew_traces(result.proof->attempt);
    }
  }
  for (Finding& one : result_.findings) searches.renew_traces(one.attempt);
  if (!options.continues && result_.findings.size() > 1 && result_.findings[0].cause) {
    result_.others.assign(result_.findings.begin() + 1, result_.findings.end());
    result_.findings.resize(1);
  }
  conclude(variations.size());
  return std::move(result_);
}

// A finding from before a restart stays true, so only the tables are dropped.
void Scheduler::run_phases(const std::vector<Assignments>& variations,
                           const Strategies& strategies) {
  std::vector<Phase> phases;
  for (const auto& one : strategies) std::ranges::move(one->phases(), std::back_inserter(phases));
  std::ranges::stable_sort(phases, {}, [](const Phase& one) { return one.slot.place; });
  state_ = State::running;
  result_.tables.clear();
  proved_tables_.clear();
  for (const Assignments& varied : variations) {
    if (state_ == State::running) add_table(varied);
  }
  for (const Phase& phase : phases) {
    const Clock::time_point end = end_of(phase.slot, phases).end();
    // Each table gets an even share of the phase's remaining time.
    auto waiting = std::ssize(result_.tables);
    for (ResultTable& table : result_.tables) {
      if (state_ != State::running) return;
      const Clock::time_point now = searches.now();
      last_table_ = &table;
      if (table.view_error.empty()) phase.run(*this, table, Deadline(now + (end - now) / waiting));
      --waiting;
    }
  }
}

Deadline Scheduler::end_of(schedule::Slot slot, const std::vector<Phase>& phases) const {
  std::map<int, double> later = {{schedule::report.place, schedule::report.share}};
  for (const Phase& one : phases) {
    if (one.slot.place > slot.place) later[one.slot.place] = one.slot.share;
  }
  // A postponed violation still has to be refined.
  const auto is_waiting = [](const ResultTable& one) { return !one.postponed.empty(); };
  double kept = std::ranges::any_of(result_.tables, is_waiting) ? schedule::little : 0;
  for (const auto& [place, share] : later) kept += share;
  const Deadline last = searches.deadline.later_by(-share_of_whole(kept));
  return slot.place < schedule::proofs.place ? within_share(last, slot.share) : last;
}

// A refusal may mean that a member which the plan has hidden does matter. So this restarts the
// sweep with those members visible. Returns false if no member was hidden.
bool Scheduler::takes_guesses_back() {
  const std::size_t known = raised_.size();
  for (const auto& [key, value] : guessed_) {
    if (!has_key(raised_, key)) raised_.emplace_back(key, "false");
  }
  state_ = State::restarting;
  return raised_.size() > known;
}

// Restarts the sweep without searches, if the error stops only them. The restart drops the proofs
// so far, since they may rest on a state that lacks something.
bool Scheduler::gives_up_searches(std::string_view error, Strategies& strategies) {
  if (!can_search()) return false;
  result_.search_obstacle = search_obstacle_in(error);
  if (can_search()) return false;
  std::erase_if(strategies, [](const auto& one) { return one->needs_searches(); });
  state_ = State::restarting;
  options.on_search_obstacle();
  return true;
}

// An error here ends only one strategy, so that the finding is still reported.
void Scheduler::look_further(const Strategies& strategies) {
  const Seconds share = std::min<Seconds>(schedule::glance_max, share_of_whole(schedule::glance));
  looks_further_ = true;
  state_ = State::running;
  for (const auto& one : strategies) {
    try {
      (void)kit::fault_in([&] {
        one->look_further(*this, *last_table_, Deadline(searches.now()).later_by(share));
      });
    } catch (const kit::Refusal&) {
    }
  }
  stop();
}

// A mistake in the view invalidates every proof, so a search of one state looks for it first.
void Scheduler::add_table(const Assignments& varied) {
  ResultTable table(searches.plan(varied, raised_));
  guessed_.insert(guessed_.end(), table.plan.guessed.begin(), table.plan.guessed.end());
  try {
    const Assignments first = table.plan.settings_of(table.results.front().bounds, searches.target);
    std::optional<Attempt> trial;
    if (table.plan.needs_trial && can_search()) trial = attempt({first, Method::cover, whole_, 1});
    if (trial) {
      trial->outcome.stop = StopReason::state_limit;
      searches.validate(*trial);
      if (trial->violated() == nullptr) table.view_error = final_remarks_text(trial->outcome);
    }
  } catch (const Unfit&) {
    // The regular search of these bounds will report the error.
  }
  result_.tables.push_back(std::move(table));
}

// ---- for strategies

Seconds Scheduler::left_until(const Deadline& end) const {
  if (state_ != State::running) return {};
  return searches.deadline.not_after(end.end()).left(searches.now());
}

std::optional<Attempt> Scheduler::attempt(SearchRequest request) {
  if (state_ != State::running) return std::nullopt;
  request.may_ask = restarts_ < restarts_max && searches.closed.empty() && !request.sampling;
  Attempt done = searches.run(request);
  if (done.asked.empty()) return done;
  raised_ = with_changes(std::move(raised_), done.asked);
  ++restarts_;
  state_ = State::restarting;
  return std::nullopt;
}

std::optional<Attempt> Scheduler::search(const ResultTable& table, BoundsResult& result,
                                         SearchRequest request) {
  SCRUTINEER_REQUIRES(result.status != Status::refused);
  request.settings =
      with_changes(table.plan.settings_of(result.bounds, searches.target), request.settings);
  std::optional<Attempt> done = attempt(std::move(request));
  if (!done) return done;
  result.seconds += done->outcome.seconds;
  result.has_new_calls = done->has_new_calls;
  result.states = std::max(result.states, done->outcome.distinct);
  result.status = std::max(result.status, Status::hunted);
  return done;
}

bool Scheduler::validate(BoundsResult& result) {
  if (result.is_validated()) return true;
  SCRUTINEER_REQUIRES(result.proof.has_value());
  if (state_ == State::running) {
    const Clock::time_point begin = searches.now();
    searches.validate(result.proof->attempt);
    result.seconds += Seconds(searches.now() - begin).count();
    if (result.proof->attempt.is_exhaustive()) result.proof->stage = Proof::Stage::validated;
  }
  // The whole client of a store may refute a proof, and the caller then takes that finding.
  if (!result.is_validated() && result.proof->attempt.violated() == nullptr) result.proof.reset();
  return result.is_validated();
}

void Scheduler::note_enough_proofs(const ResultTable& table) {
  const bool may_hold = state_ == State::running && !has_finding() && table.postponed.empty() &&
                        table.plan.unobservable_reason.empty() && lost_finding_.empty();
  if (may_hold && proved_tables_.insert(&table).second &&
      proved_tables_.size() == result_.tables.size() && !table.plan.lacks_terms)
    options.on_enough_proofs();
}

void Scheduler::add_finding(Finding finding) {
  SCRUTINEER_REQUIRES(keeps_results());
  if (!finding.cause) finding.cause = searches.cause_of(finding.attempt);
  if (!finding.cause && looks_further_) return result_.others.push_back(std::move(finding));
  std::vector<Finding>& all = result_.findings;
  auto place = all.end();
  if (finding.cause) {
    const Cause& cause = *finding.cause;
    std::erase_if(all, [&](const Finding& other) { return cause.replaces(*other.cause); });
    if (has_cause(
            [&](const Cause& other) { return other.is_same(cause) || other.replaces(cause); }))
      return;
    place = std::ranges::upper_bound(all, finding.rank(), {}, &Finding::rank);
  }
  place = all.insert(place, std::move(finding));
  options.on_finding(*place, place == all.begin());
}

bool Scheduler::is_worst(const Finding& finding) const {
  return !has_finding() || (finding.cause && finding.rank() < result_.findings.front().rank());
}

bool Scheduler::has_cause(FunctionRef<bool(const Cause&)> fits) const {
  return std::ranges::any_of(result_.findings,
                             [&](const Finding& one) { return one.cause && fits(*one.cause); });
}

void Scheduler::close(const std::string& property) { searches.closed.insert(property); }

// ---- the verdict

void Scheduler::conclude(std::size_t planned) {
  // A variation without a table keeps the default, which is no evidence.
  std::vector<SweepEvidence> evidence(planned);
  for (std::size_t k = 0; k < result_.tables.size(); ++k) {
    ResultTable& table = result_.tables[k];
    if (!can_search() && !table.simulation_obstacle.empty()) {
      table.reason = fmt::format("no search can run, and {}. The search has stopped because {}",
                                 table.simulation_obstacle, result_.search_obstacle);
    } else if (!can_search()) {
      table.reason = "nothing is proved, because no search can run: " + result_.search_obstacle;
    }
    if (!table.view_error.empty()) {
      table.evidence.can_ask = false;
      table.reason = table.view_error;
    }
    if (!table.sample_shortcoming.empty() && !options.wants_proof && table.evidence.can_ask &&
        table.evidence.has_work_left)
      table.reason = table.sample_shortcoming;
    evidence[k] = table.evidence;
  }
  result_.closed = searches.closed;
  result_.wants_proof = options.wants_proof;
  result_.is_interrupted = searches.deadline.is_interrupted();
  result_.verdict = earned_verdict(evidence, has_finding());
  if (!lost_finding_.empty() && !has_finding()) {
    result_.verdict = Verdict::incomplete;
    result_.reason = lost_finding_;
    return;
  }
  if (result_.verdict != Verdict::incomplete && result_.verdict != Verdict::expectation_not_met)
    return;
  result_.reason = "some varied settings were not tried";
  for (const ResultTable& table : result_.tables) {
    if (earned_verdict(table.evidence) != result_.verdict) continue;
    const Assignments& varied = table.plan.varied;
    result_.reason =
        (varied.empty() ? "" : fmt::format("with {}, ", text_of(varied))) + table.reason;
    if (result_.verdict == Verdict::expectation_not_met) return;
  }
}

}  // namespace scrutineer::sweep
