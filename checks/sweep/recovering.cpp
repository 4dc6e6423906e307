#include "checks/sweep/recovering.h"

#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "checks/recovery/sample_answer.h"
#include "checks/report/text.h"
#include "checks/subject/recovery.h"
#include "checks/sweep/report.h"
#include "checks/sweep/schedule.h"
#include "checks/sweep/violations.h"
#include "model/user_text.h"

namespace scrutineer::sweep {
namespace {

// The first sample is limited, so that a sweep which proves all its bounds ends early.
constexpr std::uint64_t situations_of_first_sample = 4 * usual_situations;
constexpr std::uint64_t situations_after_finding = 200;
constexpr std::uint64_t situations_min = 50;  // A smaller unfinished sample counts as undecided.

// The recovery sample of one result table, and its lines in the report.
class Sample final : public Section {
 public:
  Sample(Assignments its_varied, std::uint64_t its_seed)
      : varied(std::move(its_varied)), seed(its_seed) {}

  const Assignments varied;
  const std::uint64_t seed;
  std::optional<Bounds> bounds;  // The walks that `tally` counts had these bounds.
  recovery::Tally tally;
  std::vector<Remark> remarks;
  std::string obstacle;
  bool is_over = false;  // More time would bring nothing new.
  bool is_violated = false;

  [[nodiscard]] Topic topic() const override { return Topic::sample; }
  [[nodiscard]] std::string text() const override {
    std::string text = fmt::format("recovery     {}\n", printable(result_text()));
    for (const Remark& one : remarks) text += fmt::format("note         {}\n", printable(one.text));
    return text;
  }

  void add_to(nlohmann::ordered_json& result, const Invocation& invocation) const override {
    std::vector<std::string> texts;
    for (const Remark& one : remarks) texts.push_back(one.text);
    result["recovery"].push_back({{"varied", invocation.json_of(varied)},
                                  {"verdict", verdict_name(verdict())},
                                  {"seed", seed},
                                  {"recovered", recovered()},
                                  {"undecided", tally.undecided},
                                  {"text", result_text()},
                                  {"remarks", texts}});
  }

  [[nodiscard]] PropertyVerdict verdict() const {
    if (is_violated) return PropertyVerdict::violated;
    const bool is_enough =
        recovered() > tally.undecided && (is_over || recovered() >= situations_min);
    return is_enough ? PropertyVerdict::sampled : PropertyVerdict::undecided;
  }

 private:
  [[nodiscard]] std::uint64_t recovered() const { return tally.situations - tally.undecided; }

  [[nodiscard]] std::string result_text() const {
    if (!obstacle.empty()) return "not sampled: " + obstacle;
    if (tally.situations == 0 && !is_violated)
      return is_over ? "not sampled" : "not sampled in time";
    if (is_violated) return "violated";
    const std::string recovered_from = recovered_text(recovered());
    if (verdict() == PropertyVerdict::undecided) return "undecided: so far " + recovered_from;
    return fmt::format("sampled: {}{}", recovered_from,
                       is_over ? ", and the walks met no others" : "");
  }
};

// The walks leave out the faults of postponed violations, or they would only find these again.
Bounds bounds_of_walks(const ResultTable& table) {
  Bounds bounds = table.plan.recovery->bounds;
  for (const Postponed& one : table.postponed)
    bounds = bounds.with(*table.plan.axis_of(one.fault), 0);
  return bounds;
}

class Recovering final : public Strategy {
 public:
  explicit Recovering(std::uint64_t seed) : seed_(seed) {}

  [[nodiscard]] std::vector<Phase> phases() override {
    const auto first = [this](Scheduler& scheduler, ResultTable& table, const Deadline& end) {
      go_on(scheduler, table, end, situations_of_first_sample);
    };
    const auto second = [this](Scheduler& scheduler, ResultTable& table, const Deadline& end) {
      if (table.has_partly_searched_bounds() && !table.plan.has_margins)
        go_on(scheduler, table, scheduler.within_share(end, schedule::after_hunts.share),
              UINT64_MAX);
    };
    return {{schedule::after_hunts, first}, {schedule::more_runs, second}};
  }

  void look_further(Scheduler& scheduler, ResultTable& table, const Deadline& end) override {
    go_on(scheduler, table, end, situations_after_finding);
  }

 private:
  // Makes a new sample for a new table, which also happens when the sweep restarts.
  Sample& sample_of(ResultTable& table) {
    std::shared_ptr<Sample>& sample = samples_[table.plan.varied];
    if (std::ranges::count(table.sections, sample) > 0) return *sample;
    sample = std::make_shared<Sample>(table.plan.varied, seed_);
    sample->obstacle = table.plan.recovery->obstacle;
    table.sections.push_back(sample);
    return *sample;
  }

  void go_on(Scheduler& scheduler, ResultTable& table, const Deadline& end,
             std::uint64_t situations) {
    if (table.plan.simulations.empty() && is_asked(scheduler))
      walk(scheduler, table, sample_of(table), end, situations);
  }

  [[nodiscard]] static bool is_asked(const Scheduler& scheduler) {
    return !scheduler.searches.closed.contains(std::string(recovers_name));
  }

  void walk(Scheduler& scheduler, ResultTable& table, Sample& sample, const Deadline& end,
            std::uint64_t situations) const {
    while (sample.obstacle.empty() && !sample.is_over && scheduler.left_until(end) > Seconds()) {
      BoundsResult result{bounds_of_walks(table)};
      if (std::exchange(sample.bounds, result.bounds) != result.bounds)
        sample.tally = {.demands = sample.tally.demands};
      search(scheduler, table, result, sample,
             {seed_, situations, &sample.tally, table.plan.recovery->tests_invariants},
             scheduler.left_until(end));
      if (result.bounds == bounds_of_walks(table) && result.status != Status::violated) return;
    }
  }

  // The walks have wider bounds than most searches, so a failing rule ends only the sample.
  static void search(Scheduler& scheduler, ResultTable& table, BoundsResult& result, Sample& sample,
                     const Sampling& sampling, Seconds time_max) try {
    std::optional<Attempt> attempt = scheduler.search(
        table, result,
        {.settings = {}, .method = Method::hunt, .time_max = time_max, .sampling = sampling});
    if (!attempt) return;
    const LivenessResult& answer = *attempt->outcome.properties.back().liveness;
    sample.remarks = answer.remarks;
    sample.is_violated = answer.verdict == Verdict::violated;
    sample.is_over =
        sample.is_violated || answer.is_vacuous || recovery::is_inconclusive(answer) ||
        (answer.stop == StopReason::exhausted && answer.situations < sampling.situations);
    if (attempt->violated() == nullptr) {
      table.sample.reset();
      if (sample.verdict() == PropertyVerdict::sampled) table.sample = *std::move(attempt);
      return;
    }
    result.status = Status::violated;
    if (!sample.is_violated) table.result_at(result.bounds).status = Status::violated;
    const bool is_postponed = !take_violation(scheduler, table, result.bounds, *std::move(attempt));
    if (is_postponed) sample.is_over = sample.is_violated = false;
  } catch (const kit::RuleFault& fault) {
    sample.obstacle = fault.what();
  }

  const std::uint64_t seed_;
  std::map<Assignments, std::shared_ptr<Sample>> samples_;
};

}  // namespace

std::shared_ptr<const Section> recovery_section(const Assignments& varied, std::uint64_t seed,
                                                const simulation::Tally& tally, bool is_violated) {
  const auto sample = std::make_shared<Sample>(varied, seed);
  sample->tally = {tally.recovered + tally.undecided.count, tally.undecided.count};
  sample->is_violated = is_violated;
  return sample;
}

std::shared_ptr<Strategy> recovering(std::uint64_t seed) {
  return std::make_shared<Recovering>(seed);
}

}  // namespace scrutineer::sweep
