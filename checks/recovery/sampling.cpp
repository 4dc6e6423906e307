#include "checks/recovery/sampling.h"

#include <algorithm>
#include <atomic>
#include <exception>
#include <new>
#include <unordered_set>
#include <utility>

#include <fmt/format.h>

#include "checks/recovery/finding.h"
#include "explorer/base/workers.h"
#include "explorer/paths/shortening.h"
#include "traces/judge.h"
#include "traces/text/amounts.h"

namespace scrutineer::recovery {
namespace {

// The sample ends after this many consecutive walks without a new situation.
constexpr std::uint64_t stale_walks_max = 500;
constexpr std::size_t walks_of_thread = 4;  // each batch has this many walks per thread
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
  std::exception_ptr error = nullptr;  // rethrown only if no earlier walk ends the sample

  [[nodiscard]] bool ends_sample() const {
    return error != nullptr || walk.violated ||
           (failure && failure->outcome.inconclusive_reason.empty());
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
    LivenessResult& answer = sample_.answer;
    try {
      while (goes_on()) take_batch();
    } catch (const WorkStopped& stopped) {
      answer.stop = stopped.reason;
    } catch (const std::bad_alloc&) {
      answer.stop = StopReason::memory_limit;
    }
    conclude(answer);
    return std::move(sample_);
  }

 private:
  [[nodiscard]] bool goes_on() const {
    return sample_.answer.stop == StopReason::exhausted && stale_walks_ < stale_walks_max &&
           (tally_.situations < question_.situations) &&
           !(tally_.demands && tally_.demands->is_empty());
  }

  // Calls `work` for the trials in parallel. Drops all trials after the first one that ends the
  // sample, so that the result does not depend on the number of threads.
  void for_each(std::vector<Trial>& trials, FunctionRef<void(std::size_t)> work) {
    std::atomic<std::size_t> next{0}, end{trials.size()};
    workers_.for_each_index(workers_.threads(), true, [&](std::size_t) {
      for (std::size_t k = next++; k < end; k = next++) {
        try {
          if (!trials[k].ends_sample()) work(k);
        } catch (...) {
          trials[k].error = std::current_exception();
        }
        if (trials[k].ends_sample() && k < end) end = k;
      }
    });
    const auto last = std::ranges::find_if(trials, &Trial::ends_sample);
    if (last != trials.end()) trials.erase(last + 1, trials.end());
  }

  void take_batch() {
    std::vector<Trial> trials(walks_of_thread * workers_.threads());
    for_each(trials, [&](std::size_t k) {
      trials[k].walk = take_walk(nodes_, begin_, question_.seed, walks_ + k, watched_, deadline_);
    });
    // An earlier sample has already examined the first `known_` situations, so they are skipped.
    for (Trial& one : trials) {
      if (!one.ends_sample()) end_at_new_shape(one.walk);
      const bool is_unseen = !one.ends_sample() && seen_.insert(key_of(one.walk.end)).second;
      one.is_new = is_unseen && seen_.size() > known_ && seen_.size() <= question_.situations;
      stale_.push_back(!is_unseen);
    }
    if (!tally_.demands && !trials.front().ends_sample())
      tally_.demands = demands_on(nodes_, deadline_);
    for_each(trials, [&](std::size_t k) {
      if (!trials[k].is_new || tally_.demands->is_empty()) return;
      trials[k].failure =
          Examiner(nodes_, *tally_.demands, deadline_).examine(trials[k].walk.end, walks_ + k);
      if (trials[k].failure && !unrealistic_prefix_.empty())
        trials[k].failure->outcome.inconclusive_reason = unrealistic_prefix_;
    });
    for (std::size_t k = 0; k < trials.size() && (goes_on() || walks_ == 0); ++k, ++walks_) {
      stale_walks_ = stale_[k] ? stale_walks_ + 1 : 0;
      count(trials[k]);
    }
    stale_.clear();
    report_progress();
  }

  // Cuts the walk at its latest state with a new shape. Rare shapes seldom last until a walk ends.
  void end_at_new_shape(Walk& walk) {
    for (Waypoint& stop : walk.waypoints) {
      if (!shapes_.insert(stop.shape).second) continue;
      walk.steps.resize(stop.steps);
      walk.end = std::move(stop.state);
      return;
    }
  }

  void count(Trial& trial) {
    if (trial.error != nullptr) std::rethrow_exception(trial.error);
    if (trial.walk.violated) return take_violation(trial.walk);
    if (!trial.is_new || tally_.demands->is_empty()) return;
    if (trial.ends_sample()) return take_failure(trial);
    ++tally_.situations;
    if (trial.failure && tally_.undecided++ == 0)
      tally_.inconclusive_reason = trial.failure->outcome.inconclusive_reason;
  }

  void take_failure(const Trial& trial) {
    const Deadline later = deadline_.later_by(time_to_shrink);
    Finding finding = finding_of(Examiner(nodes_, *tally_.demands, later), prefix_,
                                 trial.walk.steps, *trial.failure);
    sample_.path = std::move(finding.path);
    sample_.answer.sequel = std::move(finding.sequel);
    sample_.answer.stop = StopReason::witnessed;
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
    sample_.answer.stop = StopReason::violation;
  }

  void report_progress() {
    const std::uint64_t bytes = nodes_.settings.rules->bytes();
    if (bytes > options_.limits.memory_bytes_max.value_or(UINT64_MAX) && goes_on())
      throw std::bad_alloc();
    std::optional<Progress> progress = due_progress(options_, begun_, last_progress_);
    if (!progress) return;
    progress->situations = tally_.situations;
    progress->memory_bytes = bytes;
    options_.on_progress(*progress);
  }

  void conclude(LivenessResult& answer) const {
    answer.question = question_;
    answer.settings = nodes_.settings.values;
    answer.failing = sample_.path ? 1 : 0;
    answer.situations = tally_.situations + answer.failing;
    answer.at_bound = tally_.undecided;
    answer.is_vacuous = tally_.demands && tally_.demands->is_empty();
    answer.verdict = sample_.path ? Verdict::violated : Verdict::sampled;
    if (sample_.path) answer.stop = StopReason::exhausted;
    const std::string name(recovers_name);
    if (answer.is_vacuous) {
      answer.remarks.push_back(
          {name, "recovers says nothing, since nobody leads even without faults"});
      return;
    }
    for (const std::string& note : tally_.demands.value_or(Demands()).notes) {
      answer.remarks.push_back(notice(name, note));
    }
    if (tally_.undecided == 0) return;
    const std::string text = fmt::format(
        "the cluster may not recover from {}, but that is not confirmed: {}",
        count_text(tally_.undecided, "situation", "situations"), tally_.inconclusive_reason);
    answer.remarks.push_back({name, text});
    if (2 * tally_.undecided < tally_.situations || sample_.path || is_limit(answer.stop)) return;
    if (answer.stop == StopReason::exhausted) answer.stop = StopReason::max_term;
    answer.open_reason = text;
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
  std::unordered_set<std::uint64_t> shapes_;  // the shapes at which a walk has been cut
  std::vector<bool> stale_;  // for each trial of the batch, whether it lacks a new situation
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
    if (options.continue_after_violation && sample.answer.stop == StopReason::violation) continue;
    sample.watched = std::move(all);
    return sample;
  }
}

}  // namespace scrutineer::recovery
