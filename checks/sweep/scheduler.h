// A sweep searches within many bounds, for a user who does not know where a bug is. Begin here.
//
// The subject offers bounds and strategies (`offer.h`). The scheduler divides the time among their
// phases (`strategy.h`, `schedule.h`), and records each search in a table (`results.h`). The
// verdict follows from the evidence in that table (`checks/subject/evidence.h`).
//
// The clock decides how far a sweep gets. But each result comes from a single search, which anybody
// can repeat with the same answer for any number of threads.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <vector>

#include "checks/sweep/searches.h"
#include "checks/sweep/strategy.h"
#include "model/function_ref.h"

namespace scrutineer::sweep {

struct SweepOptions {
  bool continues = false;       // After a finding, the sweep goes on with the other properties.
  bool accepts_causes = false;  // Only a simulation can do that.
  bool wants_proof = false;     // A sample is not enough for a pass.
  /// Unless a proof is wanted, the sweep of a lease ends after this long, or once it has evidence.
  Seconds time_of_lease = schedule::time_of_lease;
  /// Called as soon as a violation is found.
  std::function<void(const Attempt&)> on_violation = [](const Attempt&) {};
  std::function<void()> on_postponed = [] {};
  /// Called for each new finding, except for the ones of a model that `look_further` adds.
  std::function<void(const Finding&, bool is_worst)> on_finding = [](const Finding&, bool) {};
  /// Called when the sweep gives up its searches (`checks/subject/search_obstacle.h`).
  std::function<void()> on_search_obstacle = [] {};
  /// Called as soon as the sweep would hold if it ended now.
  std::function<void()> on_enough_proofs = [] {};
};

/// Runs one sweep, in one thread. Both arguments must outlive the scheduler.
class Scheduler {
 public:
  Scheduler(Searches& its_searches, const SweepOptions& its_options)
      : searches(its_searches), options(its_options) {}

  /// Throws kit::RuleFault and kit::Refusal. Throws WorkStopped if the time ends before any plan
  /// exists.
  [[nodiscard]] SweepResult run(const std::vector<Assignments>& variations, Strategies strategies);

  // ---- for strategies

  /// Returns this share of the sweep's whole time.
  [[nodiscard]] Seconds share_of_whole(double share) const { return whole_ * share; }
  /// Returns `end`, or this share of the whole time from now, whichever comes first.
  [[nodiscard]] Deadline within_share(const Deadline& end, double share) const {
    return Deadline(searches.now()).later_by(share_of_whole(share)).not_after(end.end());
  }
  /// Returns the moment at which this share of the time until `end` has passed.
  [[nodiscard]] Deadline within_part(const Deadline& end, double share) const {
    return Deadline(searches.now()).later_by(left_until(end) * share);
  }
  /// Returns the moment at which this share of `SweepOptions::time_of_lease` has passed.
  [[nodiscard]] Deadline within_time_of_lease(double share) const {
    return Deadline(begin_).later_by(std::min(options.time_of_lease, whole_) * share);
  }
  /// Returns zero after `stop`, and when the sweep has to restart.
  [[nodiscard]] Seconds left_until(const Deadline& end) const;
  [[nodiscard]] Seconds time_left() const { return left_until({}); }
  /// Returns false when the sweep has to restart because the subject needs other settings. A
  /// strategy must then discard what it finds.
  [[nodiscard]] bool keeps_results() const { return state_ != State::restarting; }
  [[nodiscard]] bool can_search() const { return result_.search_obstacle.empty(); }

  /// Searches within the result's bounds, and records the cost. Returns nothing after `stop`, or if
  /// the sweep has to restart. The caller handles a violation or a kit::RuleFault.
  [[nodiscard]] std::optional<Attempt> search(const ResultTable& table, BoundsResult& result,
                                              Method method, Seconds time_max,
                                              std::optional<std::uint64_t> states_max = {}) {
    return search(table, result, {{}, method, time_max, states_max});
  }
  /// In this overload, the request's settings override the bounds.
  [[nodiscard]] std::optional<Attempt> search(const ResultTable& table, BoundsResult& result,
                                              SearchRequest request);
  /// Validates the result's proof, at most once. If the time runs out, drops the proof and returns
  /// false.
  bool validate(BoundsResult& result);

  /// Records that this table's proofs are enough for *holds*.
  void note_enough_proofs(const ResultTable& table);
  [[nodiscard]] bool has_enough_proofs(const ResultTable& table) const {
    return proved_tables_.contains(&table);
  }
  /// Ignores a finding whose cause has one already.
  void add_finding(Finding finding);
  /// Returns whether the report would begin with this finding. A model's first finding stays first.
  [[nodiscard]] bool is_worst(const Finding& finding) const;
  [[nodiscard]] bool has_cause(FunctionRef<bool(const Cause&)> fits) const;
  /// Returns whether a finding has ended the phases, and `Strategy::look_further` is running.
  [[nodiscard]] bool looks_further() const { return looks_further_; }
  [[nodiscard]] bool has_finding() const { return !result_.findings.empty(); }
  /// Removes the property from all later searches. From now on, the subject cannot raise its
  /// settings.
  void close(const std::string& property);
  /// Records why a violation has not become a finding. The sweep can then no longer hold.
  void note_lost_finding(std::string reason) { lost_finding_ = std::move(reason); }
  /// Ends all phases.
  void stop() { state_ = State::stopped; }
  bool has_open_invariant = true;

  Searches& searches;
  const SweepOptions& options;

 private:
  enum class State : std::uint8_t { running, restarting, stopped };

  void run_phases(const std::vector<Assignments>& variations, const Strategies& strategies);
  [[nodiscard]] Deadline end_of(schedule::Slot slot, const std::vector<Phase>& phases) const;
  [[nodiscard]] bool gives_up_searches(std::string_view error, Strategies& strategies);
  [[nodiscard]] bool takes_guesses_back();
  void look_further(const Strategies& strategies);
  void add_table(const Assignments& varied);
  [[nodiscard]] std::optional<Attempt> attempt(SearchRequest request);
  void conclude(std::size_t planned);

  const Clock::time_point begin_ = searches.now();
  const Seconds whole_ = searches.deadline.end() - begin_;
  State state_ = State::running;
  ResultTable* last_table_ = nullptr;  // The latest phase has worked on this table.
  std::set<const ResultTable*> proved_tables_;
  bool looks_further_ = false;
  Assignments raised_, guessed_;
  int restarts_ = 0;
  std::string lost_finding_;  // If set, this says why a violation did not become a finding.
  SweepResult result_;
};

}  // namespace scrutineer::sweep
