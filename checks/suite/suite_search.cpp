#include "checks/suite/suite_search.h"

#include <algorithm>
#include <mutex>
#include <system_error>
#include <thread>

#include <fmt/format.h>

#include "checks/check.h"
#include "checks/simulated_check.h"
#include "checks/subject/subject.h"
#include "explorer/base/workers.h"
#include "model/kit/condition.h"
#include "traces/json/place.h"

namespace scrutineer {
namespace {

// A hunt that finds nothing is incomplete, even if it has hardly begun. So a run may demand more.
CheckOutcome hunt_of(const SuiteRun& run, const SearchOptions& options) {
  HuntOutcome found = run.protocol->hunt(run.settings, run.properties, options);
  if (found.is_whole_sample && found.verdict == Verdict::incomplete &&
      run.expectation.verdict == Verdict::sampled) {
    found.verdict = Verdict::sampled;
  }
  found.coverage = run.protocol->coverage(run.settings);
  return static_cast<CheckOutcome&&>(found);
}

CheckOutcome outcome_of(const SuiteRun& run, Check& check, const CheckOptions& options) {
  if (run.method == Method::simulate) return run_simulation(check, options.search).outcome;
  return run.is_hunt() ? hunt_of(run, options.search) : run_searches(check, options);
}

std::optional<CheckOutcome> follow_kept_finding(const SuiteRun& run) try {
  if (run.schedule->script.empty())
    return run.protocol->follow(run.settings, run.properties, *run.schedule);
  if (!run.protocol->has_simulator())
    throw kit::Refusal("the trace is a simulated run, and this program has no real timers");
  const auto simulator = run.protocol->simulator(run.check());
  const std::optional<simulation::Found> found = simulator->follow(run.schedule->script);
  return found ? std::optional(outcome_with(*found, simulator->tally())) : std::nullopt;
} catch (const NotATrace& error) {
  throw kit::Refusal(fmt::format("the trace is damaged: {}", error.what()));
}

using Clock = std::chrono::steady_clock;

class SuiteSearch {
 public:
  SuiteSearch(const Suite& suite, const SuiteOptions& options)
      : suite_(suite),
        options_(options),
        threads_(options.threads != 0 ? options.threads : default_threads()),
        results_(suite.runs.size()),
        states_(suite.runs.size(), State::waiting),
        doubts_(suite.runs.size()) {}

  std::vector<RunResult> run() {
    // A sample meets most regressions far sooner than a proof does.
    for (std::size_t k = 0; k < results_.size(); ++k) {
      if (suite_.runs[k].method == Method::simulate && !suite_.runs[k].schedule) attempt(k, false);
    }
    try_small_runs();
    for (std::size_t k = 0; k < results_.size(); ++k) {
      if (states_[k] != State::done) attempt(k, false);
    }
    return std::move(results_);
  }

 private:
  enum class State : std::uint8_t { waiting, large, done };

  [[nodiscard]] bool is_interrupted() const {
    return options_.stop_requested != nullptr && options_.stop_requested->load();
  }

  // The first attempts, side by side. Where the system refuses a thread, there are fewer.
  void try_small_runs() {
    std::atomic<std::size_t> next{0};
    const auto work = [&] {
      for (std::size_t k = next++; k < results_.size(); k = next++) {
        if (states_[k] != State::done) attempt(k, true);
      }
    };
    std::vector<std::thread> others;
    try {
      while (others.size() + 1 < std::min<std::size_t>(threads_, results_.size())) {
        others.emplace_back(work);
      }
    } catch (const std::system_error&) {
      // Those that were started do the work.
    }
    work();
    for (std::thread& other : others) other.join();
  }

  void attempt(std::size_t k, bool is_first) {
    const SuiteRun& run = suite_.runs[k];
    try {
      if (is_first && run.schedule && !is_interrupted() && falls_again(k, run)) return;
      // These two take long even with few states, so they get all threads.
      if (is_first && (run.method == Method::cover || run.method == Method::simulate)) return;
      search(k, run, is_first);
    } catch (const std::bad_alloc&) {
      finish(k, undecided("memory ran out"));
    } catch (const WorkStopped& late) {
      finish(k, undecided(late.text()));
    } catch (const std::exception& error) {
      RunResult result;
      result.status = RunStatus::error;
      result.is_fault_of_rules = dynamic_cast<const kit::RuleFault*>(&error) != nullptr ||
                                 dynamic_cast<const kit::Refusal*>(&error) != nullptr;
      result.reason = result.error = error.what();
      finish(k, std::move(result));
    }
  }

  static RunResult undecided(std::string reason) {
    RunResult result;
    result.reason = std::move(reason);
    return result;
  }

  bool falls_again(std::size_t k, const SuiteRun& run) try {
    const Clock::time_point begin = Clock::now();
    const auto limit = run.protocol->limit_rules(Deadline::after(run.budget.time_max, begin));
    std::optional<CheckOutcome> outcome = follow_kept_finding(run);
    if (!outcome) return false;
    outcome->seconds = Deadline::Seconds(Clock::now() - begin).count();
    RunResult result = compared_result(run, *std::move(outcome), {}, run.budget, false, options_);
    result.is_of_schedule = true;
    finish(k, std::move(result));
    return true;
  } catch (const ScheduleUndecided& doubt) {
    doubts_[k] = doubt.what();
    return false;
  }

  void search(std::size_t k, const SuiteRun& run, bool is_first) {
    const auto limit =
        run.protocol->limit_rules(Deadline::after(run.budget.time_max, Clock::now()));
    Check check = run.check();
    if (can_prove(run.method)) plan_reductions(check, run.reductions);
    const ReductionPlan plan = check.reductions;
    if (is_first && options_.recall && run.method == Method::check) {
      std::unique_lock lock(mutex_);
      auto known = options_.recall(run, plan);
      lock.unlock();
      if (known) {
        check.reductions.switch_off(known->switched_off);
        RunResult result =
            judged_result(run, *std::move(known), check.reductions, run.budget, false, options_);
        result.is_cached = true;
        finish(k, std::move(result));
        return;
      }
    }
    bool is_deadline = false;
    const std::optional<Limits> limits = limits_now(run, is_deadline);
    if (is_interrupted() || !limits) {
      finish(k, undecided(fmt::format("{} before {}",
                                      is_interrupted() ? "interrupted" : "the deadline passed",
                                      is_first ? "it started" : "it finished")));
      return;
    }
    const CheckOptions options = search_options(run, *limits, is_first);
    CheckOutcome outcome = outcome_of(run, check, options);
    const auto& states_max = run.budget.states_max;
    if (is_first && outcome.stop == StopReason::state_limit &&
        (!states_max || *states_max > options_.small_states)) {
      const std::lock_guard lock(mutex_);
      states_[k] = State::large;
      return;
    }
    ReductionPlan as_recorded = plan;
    as_recorded.switch_off(outcome.switched_off);
    const bool is_as_planned = check.reductions.in_force == as_recorded.in_force;
    // The clock or a signal may have ended the choice of a trace, and so changed its fingerprint.
    const bool is_cut_short =
        is_limit(outcome.stop) || is_interrupted() ||
        (limits->time_max && std::chrono::duration<double>(outcome.seconds) >= *limits->time_max);
    if (!is_cut_short && options_.keep && is_as_planned && run.method == Method::check) {
      const std::lock_guard lock(mutex_);
      options_.keep(run, plan, outcome);
    }
    finish(k, judged_result(run, std::move(outcome), check.reductions, *limits, is_deadline,
                            options_));
  }

  // The budget of the run, or what is left to the deadline; none if nothing is.
  [[nodiscard]] std::optional<Limits> limits_now(const SuiteRun& run, bool& is_deadline) const {
    Limits limits = run.budget;
    if (!limits.memory_bytes_max) limits.memory_bytes_max = options_.memory_bytes_max;
    if (!options_.deadline) return limits;
    const Deadline deadline = Deadline::after(options_.deadline, begin_);
    if (deadline.is_reached()) return std::nullopt;
    const std::chrono::milliseconds left = *deadline.time_max();
    is_deadline = !limits.time_max || left < *limits.time_max;
    if (is_deadline) limits.time_max = left;
    return limits;
  }

  [[nodiscard]] CheckOptions search_options(const SuiteRun& run, const Limits& limits,
                                            bool is_first) const {
    CheckOptions options;
    options.search.limits = limits;
    options.search.continue_after_violation = run.continue_after_violation;
    options.search.stop_requested = options_.stop_requested;
    options.search.level_folder = options_.level_folder;
    options.search.threads = is_first ? 1 : threads_;
    if (is_first) {
      auto& states_max = options.search.limits.states_max;
      states_max = std::min(states_max.value_or(options_.small_states), options_.small_states);
    } else if (options_.on_progress) {
      options.search.on_progress = [this, &run](const Progress& p) {
        options_.on_progress(run, p);
      };
      options.search.progress_interval = options_.progress_interval;
    }
    return options;
  }

  void finish(std::size_t k, RunResult result) {
    // Random runs may miss the bug of a kept finding, so they cannot pass it alone.
    if (result.status == RunStatus::passed && !doubts_[k].empty())
      std::tie(result.status, result.reason) = std::pair(RunStatus::undecided, doubts_[k]);
    const std::lock_guard lock(mutex_);
    results_[k] = std::move(result);
    states_[k] = State::done;
    for (; told_ < results_.size() && states_[told_] == State::done; ++told_) {
      if (options_.on_result) options_.on_result(suite_.runs[told_], results_[told_]);
    }
  }

  const Suite& suite_;
  const SuiteOptions& options_;
  unsigned threads_;
  Clock::time_point begin_ = Clock::now();
  std::mutex mutex_;
  // Under the mutex, but for what is done with them before threads start and after they end.
  std::vector<RunResult> results_;
  std::vector<State> states_;
  std::size_t told_ = 0;
  std::vector<std::string> doubts_;  // Only the thread that works on a run touches its entry.
};

}  // namespace

std::vector<RunResult> run_suite(const Suite& suite, const SuiteOptions& options) {
  return SuiteSearch(suite, options).run();
}

}  // namespace scrutineer
