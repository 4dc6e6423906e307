// Runs a suite: every run gets a verdict of its own, even when time runs out.
//
// Most runs of a gate are small, and starting threads for each would cost more than it brings. So
// each run is first tried by one thread with a limit of states, side by side with others; those
// that turn out to be larger are then run again, one at a time, by all threads. The second attempt
// repeats at most a twentieth of a second. (An estimate from the bounds was rejected: one guard
// makes a factor of a million.) Results do not depend on it: a search gives the same answer for
// every number of threads.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "checks/suite/baseline.h"
#include "checks/suite/suite.h"
#include "traces/trace.h"

namespace scrutineer {

struct SuiteOptions {
  unsigned threads = 0;  // 0: one for each processor
  /// For all runs together. Those not ended by then are not decided.
  std::optional<std::chrono::milliseconds> deadline;
  const std::atomic<bool>* stop_requested = nullptr;
  std::optional<std::uint64_t> memory_bytes_max;  // of each search, where its budget has none
  std::string level_folder = "/tmp";
  bool is_strict = false;              // remarks that are not allowed fail their run
  const Baseline* baseline = nullptr;  // the bugs that are known
  std::uint64_t small_states = 50'000;

  // Called one at a time, from any thread.
  /// An outcome that is known already, witnesses included.
  std::function<std::optional<CheckOutcome>(const SuiteRun&, const ReductionPlan&)> recall;
  /// An outcome worth keeping: its search ended by itself.
  std::function<void(const SuiteRun&, const ReductionPlan&, const CheckOutcome&)> keep;
  /// A result, in the order of the suite, as soon as all before it are known.
  std::function<void(const SuiteRun&, const RunResult&)> on_result;
  /// Progress of a large run.
  std::function<void(const SuiteRun&, const Progress&)> on_progress;
  std::chrono::milliseconds progress_interval{1000};
};

/// One result a run, in their order. An exception of a run becomes its error. Nothing but the
/// members that tell times, memory or the cache differs between numbers of threads.
[[nodiscard]] std::vector<RunResult> run_suite(const Suite& suite, const SuiteOptions& options);

/// One comparison for the verdict and for each other thing that is expected. Whatever a search that
/// met a limit can no longer decide is undecided; what it refutes all the same has failed.
[[nodiscard]] std::vector<Comparison> compare(const Expectation& expectation,
                                              const CheckOutcome& outcome);

/// Whether this property, found violated, is what the suite expects: by its name, or because the
/// verdict "violated" is expected by itself; and what only goes along with an expected violation (a
/// companion, see Property) needs no name.
[[nodiscard]] bool is_expected_violation(const Expectation& expectation,
                                         const CheckedProperty& property);

/// The result of a run whose search had this outcome, witnesses included: compared, with remarks
/// and bugs. `limits` were in force; `is_deadline` says that their time was the suite's.
[[nodiscard]] RunResult judged_result(const SuiteRun& run, CheckOutcome outcome,
                                      const ReductionPlan& reductions, const Limits& limits,
                                      bool is_deadline, const SuiteOptions& options);
/// The result of a run whose outcome is judged already.
[[nodiscard]] RunResult compared_result(const SuiteRun& run, CheckOutcome outcome,
                                        const ReductionPlan& reductions, const Limits& limits,
                                        bool is_deadline, const SuiteOptions& options);

}  // namespace scrutineer
