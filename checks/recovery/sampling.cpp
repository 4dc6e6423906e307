#include "checks/recovery/sampling.h"

#include <algorithm>
#include <atomic>
#include <exception>
#include <new>
#include <unordered_set>
#include <utility>

#include "explorer/base/workers.h"
#include "explorer/paths/shortening.h"
#include "explorer/walks/numbered_runs.h"
#include "traces/judge.h"

namespace scrutineer::recovery {
namespace {

// The sample ends after this many consecutive walks without a new situation.
constexpr std::uint64_t stale_walks_max = 500;
constexpr std::size_t walks_of_thread = 4;  // Each batch has this many walks per thread.
// Shrinking a finding may overrun the time limit by this much.
constexpr std::chrono::seconds time_to_shrink{3};

std::size_t key_of(const World& situation) {
  World nodes;
  nodes.node = situation.node;
  nodes.service = situation.service;
  return hash_value(nodes);
}

struct Trial {
  Walk walk = {};
  bool is_new = false;
  std::optional<Failure> failure = {};

  [[nodiscard]] bool ends_sample() const {
    return walk.violated || (failure && failure->outcome.inconclusive_reason.empty());
  }
};

class Sampler {
 public:
  Sampler(const Nodes& nodes, const Path<served::Model>& prefix, const LivenessQuestion& question,
          const std::vector<Property<World>>& watched, const SearchOptions& options, Tally& tally)
      : nodes_(nodes),
        prefix_(prefix),
        question_(question),
        watched_(watched),
        options_(options),
        tally_(tally) {
    for (const Property<World>& one : watched) sample_.watched.push_back({summary_of(one)});
  }

  Sample run() && {
    try {
      while (goes_on()) take_batch();
    } catch (const WorkStopped& stopped) {
      sample_.limit = stopped.reason;
    } catch (const std::bad_alloc&) {
      sample_.limit = StopReason::memory_limit;  // The machine has run out of memory.
    }
    sample_.result = early_result().value_or(tally_.is_inconclusive() ? SampleResult::inconclusive
                                                                      : SampleResult::recovered);
    return std::move(sample_);
  }

 private:
  // Returns the result if something ends the sample before it has all its situations.
  [[nodiscard]] std::optional<SampleResult> early_result() const {
    const auto has_trace = [](const auto& one) { return one.trace.has_value(); };
    if (sample_.finding) return SampleResult::not_recovered;
    if (sample_.limit) return SampleResult::stopped;
    if (std::ranges::any_of(sample_.watched, has_trace)) return SampleResult::watched_violated;
    if (tally_.is_vacuous()) return SampleResult::vacuous;
    return std::nullopt;
  }

  [[nodiscard]] bool goes_on() const {
    return !early_result() && stale_walks_ < stale_walks_max &&
           tally_.situations < question_.situations;
  }

  void take_batch() {
    std::vector<Trial> trials(walks_of_thread * workers_.threads());
    NumberedRuns batch(trials.size());
    trials.resize(batch.take(workers_, [&](std::size_t k) {
      trials[k].walk = take_walk(nodes_, begin_, question_.seed, walks_ + k, watched_, deadline_);
      return trials[k].ends_sample();
    }));
    batch.rethrow(0);
    // An earlier sample has already examined the first `known_` situations, so they are skipped.
    for (Trial& one : trials) {
      if (!one.ends_sample()) end_at_new_shape(one.walk);
      const bool is_unseen = !one.ends_sample() && seen_.insert(key_of(one.walk.end)).second;
      one.is_new = is_unseen && seen_.size() > known_ && seen_.size() <= question_.situations;
      stale_.push_back(!is_unseen);
    }
    if (!tally_.demands && !trials.front().ends_sample())
      tally_.demands = demands_on(nodes_, deadline_);
    trials.resize(batch.take(workers_, [&](std::size_t k) {
      if (!trials[k].is_new || tally_.demands->is_empty()) return false;
      trials[k].failure = Examiner(nodes_, *tally_.demands, deadline_)
                              .examine(situation_after(nodes_, prefix_, trials[k].walk));
      if (trials[k].failure && !unrealistic_prefix_.empty())
        trials[k].failure->outcome.inconclusive_reason = unrealistic_prefix_;
      return trials[k].ends_sample();
    }));
    for (std::size_t k = 0; k < trials.size() && (goes_on() || walks_ == 0); ++k, ++walks_) {
      stale_walks_ = stale_[k] ? stale_walks_ + 1 : 0;
      batch.rethrow(k);
      count(trials[k]);
    }
    stale_.clear();
    const std::uint64_t bytes = nodes_.settings.rules->bytes();
    if (bytes > options_.limits.memory_bytes_max.value_or(UINT64_MAX) && goes_on()) {
      sample_.limit = StopReason::memory_limit;
    } else {
      report_progress(bytes);
    }
  }

  // Cuts the walk at its latest state with a new shape. Rare shapes seldom last until a walk ends.
  void end_at_new_shape(Walk& walk) {
    for (Waypoint& waypoint : walk.waypoints) {
      if (!shapes_.insert(waypoint.shape).second) continue;
      walk.steps.resize(waypoint.steps);
      walk.end = std::move(waypoint.state);
      return;
    }
  }

  void count(Trial& trial) {
    if (trial.walk.violated) return take_violation(trial.walk);
    if (!trial.is_new || tally_.demands->is_empty()) return;
    if (trial.ends_sample()) return take_failure(trial);
    ++tally_.situations;
    if (trial.failure && tally_.undecided++ == 0)
      tally_.inconclusive_reason = trial.failure->outcome.inconclusive_reason;
  }

  void take_failure(const Trial& trial) {
    const Deadline later = deadline_.later_by(time_to_shrink);
    sample_.finding = finding_of(Examiner(nodes_, *tally_.demands, later), prefix_,
                                 trial.walk.steps, *trial.failure);
  }

  void take_violation(const Walk& walk) {
    const kit::ReadableModel model(
        nodes_.with_faults.machine.with(nodes_.with_faults.machine.bounds(), begin_));
    Path<kit::ReadableModel> path{{begin_, {}}};
    for (const Action& step : walk.steps) {
      path.steps.emplace_back(
          step, model.machine().after(state_after(path, path.steps.size()), step).value());
    }
    const Property<World>& property = watched_[*walk.violated];
    PropertyOutcome<kit::ReadableModel>& one = sample_.watched[*walk.violated];
    one.trace =
        shorten(model, property, std::move(path), {deadline_.later_by(time_to_shrink)}).path;
    judge(model, property, *one.trace);
    one.verdict = PropertyVerdict::violated;
  }

  void report_progress(std::uint64_t bytes) {
    std::optional<Progress> progress = due_progress(options_, begun_, last_progress_);
    if (!progress) return;
    progress->situations = tally_.situations;
    progress->memory_bytes = bytes;
    options_.on_progress(*progress);
  }

  const Nodes& nodes_;
  const Path<served::Model>& prefix_;
  const World begin_ = state_after(prefix_, prefix_.steps.size());
  const std::string unrealistic_prefix_ = unrealistic_step_in(nodes_, prefix_);
  const LivenessQuestion& question_;
  const std::vector<Property<World>>& watched_;
  const SearchOptions& options_;
  Tally& tally_;
  const std::uint64_t known_ = tally_.situations;
  const Deadline::Clock::time_point begun_ = Deadline::Clock::now();
  Deadline::Clock::time_point last_progress_ = begun_;
  const Deadline deadline_ = options_.deadline(begun_);
  Workers workers_{options_.threads};
  std::unordered_set<std::size_t> seen_;
  std::unordered_set<std::uint64_t> shapes_;  // A walk has been cut at each of these shapes.
  std::vector<bool> stale_;  // A trial of the batch is stale if it has no new situation.
  std::uint64_t walks_ = 0, stale_walks_ = 0;
  Sample sample_;
};

}  // namespace

Sample take_sample(const Nodes& nodes, const Path<served::Model>& prefix,
                   const LivenessQuestion& question, const std::vector<Property<World>>& watched,
                   const SearchOptions& options, Tally& tally) {
  const Deadline deadline = options.deadline();
  std::vector<PropertyOutcome<kit::ReadableModel>> all;
  for (const Property<World>& one : watched) all.push_back({summary_of(one)});
  // With `continue_after_violation`, the walks start again without each violated property.
  for (std::vector<Property<World>> open = watched;;) {
    SearchOptions left = options;
    left.limits.time_max = deadline.time_max();
    Sample sample = Sampler(nodes, prefix, question, open, left, tally).run();
    for (auto& one : sample.watched) {
      if (!one.trace) continue;
      std::erase_if(open, [&](const Property<World>& other) { return other.name == one.name; });
      *std::ranges::find(all, one.name, &PropertySummary::name) = std::move(one);
    }
    if (options.continue_after_violation && sample.result == SampleResult::watched_violated)
      continue;
    sample.watched = std::move(all);
    return sample;
  }
}

}  // namespace scrutineer::recovery
