// A sweep: searches within many bounds, for a user who does not know where a bug is. Begin here.
//
// The subject offers bounds and strategies (`offer.h`). The scheduler shares the time among their
// phases (`strategy.h`), and notes each search in one table (`results.h`). The verdict follows from
// the evidence in that table (`checks/subject/evidence.h`).
//
// The clock decides how far a sweep comes. Each result that it shows is one of a search that
// anybody can repeat, with the same answer for any number of threads.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <vector>

#include "checks/sweep/searches.h"
#include "checks/sweep/strategy.h"

namespace scrutineer::sweep {

struct SweepOptions {
  bool continues = false;  // after a finding, for the other properties
  std::function<void(const Attempt&)> on_violation = [](const Attempt&) {};  // at once
  std::function<void()> on_postponed = [] {};
  std::function<void(const Finding&)> on_finding = [](const Finding&) {};  // when it is refined
  std::function<void()> on_enough_proofs = [] {};  // if the sweep ended now, it would hold
};

/// For one sweep, in one thread. Both arguments must outlive it.
class Scheduler {
 public:
  Scheduler(Searches& its_searches, const SweepOptions& its_options)
      : searches(its_searches), options(its_options) {}

  /// Throws kit::RuleFault and kit::Refusal, and WorkStopped before the first ladder is made.
  [[nodiscard]] SweepResult run(const std::vector<Assignments>& variations,
                                const Strategies& strategies);

  // ---- for strategies

  /// This share of the whole time.
  [[nodiscard]] Seconds share_of_whole(double share) const { return whole_ * share; }
  /// The deadline, or this share of the whole time from now, whichever comes first.
  [[nodiscard]] Deadline within_share(const Deadline& end, double share) const {
    return Deadline(searches.now()).later_by(share_of_whole(share)).not_after(end.end());
  }
  /// Nothing is left after `stop`, or when the sweep has to begin again.
  [[nodiscard]] Seconds left_until(const Deadline& end) const;
  [[nodiscard]] Seconds time_left() const { return left_until({}); }
  /// False when the sweep has to begin again, since the subject has asked for other settings. What
  /// a strategy finds out then is void.
  [[nodiscard]] bool keeps_results() const { return state_ != State::restarting; }

  /// Searches the row's rung, and notes the cost. Returns nothing after `stop`, or if the result is
  /// void. The caller decides what a violation or a kit::RuleFault means for the row.
  [[nodiscard]] std::optional<Attempt> search(const ResultTable& table, BoundsResult& result,
                                              Method method, Seconds time_max,
                                              std::optional<std::uint64_t> states_max = {}) {
    return search(table, result, {{}, method, time_max, states_max});
  }
  /// The same. The settings of the request take the place of the rung's.
  [[nodiscard]] std::optional<Attempt> search(const ResultTable& table, BoundsResult& result,
                                              SearchRequest request);
  /// Judges the row's proof, unless it is judged. Returns false, and drops the proof, if the time
  /// is not enough.
  bool validate(BoundsResult& result);

  /// Says that the proofs of this climb are enough for *holds*.
  void note_enough_proofs(const ResultTable& table);
  void add_finding(Finding finding);
  /// Whether the phases are over, and the strategies look for other properties that fall.
  [[nodiscard]] bool looks_further() const { return looks_further_; }
  [[nodiscard]] bool has_finding() const { return !result_.findings.empty(); }
  /// No later search asks this property, and the settings stay as they are.
  void close(const std::string& property);
  /// Ends all phases.
  void stop() { state_ = State::stopped; }
  bool has_open_invariant = true;

  Searches& searches;
  const SweepOptions& options;

 private:
  enum class State : std::uint8_t { running, restarting, stopped };

  void run_phases(const std::vector<Assignments>& variations, const std::vector<Phase>& phases);
  [[nodiscard]] bool takes_guesses_back();
  void look_further(const Strategies& strategies);
  void add_table(const Assignments& varied);
  [[nodiscard]] std::optional<Attempt> attempt(SearchRequest request);
  void conclude(std::size_t planned);

  const Clock::time_point begin_ = searches.now();
  const Seconds whole_ = searches.deadline.end() - begin_;
  State state_ = State::running;
  ResultTable* last_table_ = nullptr;  // on which a phase has worked
  std::set<const ResultTable*> proved_tables_;
  bool looks_further_ = false;
  Assignments raised_, guessed_;
  int restarts_ = 0;
  std::string lost_finding_;  // why a violation did not become a finding; usually empty
  SweepResult result_;
};

}  // namespace scrutineer::sweep
