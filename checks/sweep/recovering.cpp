#include "checks/sweep/recovering.h"

#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "checks/report/text.h"
#include "checks/subject/recovery.h"
#include "checks/sweep/report.h"
#include "checks/sweep/violations.h"
#include "model/user_text.h"

namespace scrutineer::sweep {
namespace {

// Shares of the whole time.
constexpr double end_of_first_sample = 0.2;
constexpr double end_of_second_sample = 0.9;
constexpr double share_of_sample = 0.14;  // at most

// A sweep that has proved all its rungs should end soon.
constexpr std::uint64_t situations_of_first_sample = 4 * usual_situations;
constexpr std::uint64_t situations_after_finding = 200;
constexpr std::uint64_t situations_min = 50;  // fewer say too little

// The sample of one climb, and what a report says of it.
class Sample final : public Section {
 public:
  Sample(Assignments its_varied, std::uint64_t its_seed)
      : varied(std::move(its_varied)), seed(its_seed) {}

  const Assignments varied;
  const std::uint64_t seed;
  std::optional<Rung> rung;  // of the walks that the tally counts
  recovery::Tally tally;
  std::vector<Remark> remarks;
  std::string obstacle;
  bool is_over = false;  // more time would bring nothing new
  bool is_violated = false;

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

// A fault that has erased a node without a disk would only do so again.
Rung rung_for(const Climb& climb) {
  Rung rung = climb.ladder.recovery->rung;
  for (const Postponed& one : climb.postponed)
    rung = rung.with(*climb.ladder.axis_of(*one.fault), 0);
  return rung;
}

class Recovering final : public Strategy {
 public:
  explicit Recovering(std::uint64_t seed) : seed_(seed) {}

  [[nodiscard]] std::vector<Phase> phases() override {
    const auto first = [this](Scheduler& scheduler, Climb& climb, const Deadline& end) {
      go_on(scheduler, climb, scheduler.within_share(end, share_of_sample),
            situations_of_first_sample);
    };
    const auto second = [this](Scheduler& scheduler, Climb& climb, const Deadline& end) {
      const auto is_open = [](const Row& one) {
        return one.status == Status::hunted && !one.proof;
      };
      if (std::ranges::any_of(climb.rows, is_open))
        go_on(scheduler, climb, scheduler.within_share(end, share_of_sample), UINT64_MAX);
    };
    return {{end_of_first_sample, first}, {end_of_second_sample, second}};
  }

  void look_further(Scheduler& scheduler, Climb& climb, const Deadline& end) override {
    go_on(scheduler, climb, end, situations_after_finding);
  }

 private:
  // A sweep that begins again has new climbs.
  Sample& sample_of(Climb& climb) {
    std::shared_ptr<Sample>& sample = samples_[climb.ladder.varied];
    if (std::ranges::count(climb.sections, sample) > 0) return *sample;
    sample = std::make_shared<Sample>(climb.ladder.varied, seed_);
    sample->obstacle = climb.ladder.recovery->obstacle;
    climb.sections.push_back(sample);
    return *sample;
  }

  void go_on(Scheduler& scheduler, Climb& climb, const Deadline& end, std::uint64_t situations) {
    if (scheduler.searches.closed.contains(std::string(recovers_name))) return;
    Sample& sample = sample_of(climb);
    while (sample.obstacle.empty() && !sample.is_over && scheduler.left_until(end) > Seconds()) {
      Row row{rung_for(climb)};
      if (std::exchange(sample.rung, row.rung) != row.rung)
        sample.tally = {.demands = sample.tally.demands};
      search(scheduler, climb, row, sample,
             {seed_, situations, &sample.tally, climb.ladder.recovery->tests_invariants},
             scheduler.left_until(end));
      if (row.rung == rung_for(climb) && row.status != Status::violated) return;
    }
  }

  // The walks have wider bounds than most rungs, so a refusal ends only the sample.
  static void search(Scheduler& scheduler, Climb& climb, Row& row, Sample& sample,
                     const Sampling& sampling, Seconds time_max) try {
    std::optional<Attempt> attempt = scheduler.search(
        climb, row,
        {.settings = {}, .method = Method::hunt, .time_max = time_max, .sampling = sampling});
    if (!attempt) return;
    const LivenessResult& answer = *attempt->outcome.properties.back().liveness;
    sample.remarks = answer.remarks;
    sample.is_violated = answer.verdict == Verdict::violated;
    sample.is_over =
        sample.is_violated || answer.is_vacuous || answer.stop == StopReason::max_term ||
        (answer.stop == StopReason::exhausted && answer.situations < sampling.situations);
    if (attempt->violated() == nullptr) {
      climb.sample.reset();
      if (sample.verdict() == PropertyVerdict::sampled) climb.sample = *std::move(attempt);
      return;
    }
    row.status = Status::violated;
    if (!sample.is_violated) climb.row_at(row.rung).status = Status::violated;
    const bool is_postponed = !take_violation(scheduler, climb, row.rung, *std::move(attempt));
    if (is_postponed) sample.is_over = sample.is_violated = false;
  } catch (const kit::RuleFault& fault) {
    sample.obstacle = fault.what();
  }

  const std::uint64_t seed_;
  std::map<Assignments, std::shared_ptr<Sample>> samples_;
};

}  // namespace

std::shared_ptr<Strategy> recovering(std::uint64_t seed) {
  return std::make_shared<Recovering>(seed);
}

}  // namespace scrutineer::sweep
