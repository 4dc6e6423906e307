#include "programs/subject/basis.h"

#include <algorithm>
#include <atomic>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "checks/report/coverage.h"
#include "checks/safety/limited_work.h"
#include "checks/subject/basis.h"
#include "checks/subject/evidence.h"
#include "explorer/activity.h"
#include "model/user_text.h"
#include "traces/text/amounts.h"

namespace scrutineer::node {
namespace {

class ProgramBasis final : public Basis {
 public:
  ProgramBasis(Evidence evidence, SpotCheckCounts tests, bool has_service)
      : evidence_(std::move(evidence)), tests_(tests), has_service_(has_service) {}

  [[nodiscard]] std::string text(bool is_brief) const override {
    const std::vector<std::string>& assumptions = evidence_.assumptions;
    std::string text = fmt::format("code        was asked {} times, in {} local states\n",
                                   count_text(evidence_.calls), count_text(evidence_.local_states));
    if (!fixed_choices().empty())
      text += fmt::format("one outcome {}\n", fixed_choices_text(fixed_choices(), is_brief));
    for (const std::string& one : evidence_.relies_on)
      text += fmt::format("assumes     {}\n", printable(one));
    if (is_brief && assumptions.empty()) return text;
    if (is_brief) {
      return text + fmt::format("rests on    {} of the adapter, which --full lists\n",
                                count_text(assumptions.size(), "assumption", "assumptions"));
    }
    text += fmt::format(
        "rests on    these bounds; steps that are atomic{}; {} spot checks that it is "
        "deterministic; {}\n",
        evidence_.has_crash_points ? " between its crash points" : "",
        count_text(evidence_.replays), state_text());
    for (const std::string& one : assumptions) {
      text += fmt::format("            the adapter assumes: {}\n", printable(one));
    }
    return text;
  }

  void add_to(nlohmann::ordered_json& result, const OutcomeSummary& outcome) const override {
    using Json = nlohmann::ordered_json;
    const std::string growth = outcome.tables ? outcome.tables->endless : "";
    result["code"] = {{"calls", evidence_.calls},
                      {"local_states", evidence_.local_states},
                      {"determinism_tests", evidence_.replays},
                      {"state_tests", tests_.all},
                      {"assumes", evidence_.assumptions},
                      {"fixed_choices", fixed_choices()},
                      {"growth", growth.empty() ? Json() : Json(growth)}};
    for (const std::string& one : evidence_.relies_on) result["code"]["assumes"].push_back(one);
    if (outcome.coverage != nullptr) result["code"]["coverage"] = coverage_json(*outcome.coverage);
  }

  [[nodiscard]] const std::set<std::string>& fixed_choices() const override {
    return evidence_.fixed_choices;
  }

  [[nodiscard]] Remedy remedy() const override {
    if (has_service_) return {"servers, max_delay, max_failures and max_ticks", false};
    return {"max_term, max_entries and max_inputs.NAME"};
  }

 private:
  [[nodiscard]] std::string state_text() const {
    if (!evidence_.has_state) return "its history is its state";
    if (tests_.all == 0) return "the completeness of its state was not tested";
    return fmt::format("{} spot checks that its state is complete", count_text(tests_.all));
  }

  Evidence evidence_;
  SpotCheckCounts tests_;
  bool has_service_;
};

// Returns the limit that has ended the work, if any.
std::optional<StopReason> in_time_left(const CheckOptions& options, const CheckOutcome& outcome,
                                       FunctionRef<void(kit::Share)> task) {
  const Deadline::Seconds spent(outcome.seconds - outcome.seconds_before);
  const auto begin =
      Deadline::Clock::now() - std::chrono::duration_cast<std::chrono::milliseconds>(spent);
  SearchOptions left = options.left_since(begin).search;
  left.ranks = &Ranks::alone();  // Only the first rank runs these tests.
  LimitedWork work(left);
  std::atomic<std::uint64_t> done{0};
  const Activity checking(
      [&] { return "spot checks of the state: " + count_text(done) + " done"; });
  const auto share = [&](std::size_t count, FunctionRef<void(std::size_t)> body) {
    work.share(count, true, [&](std::size_t k) {
      body(k);
      ++done;
    });
  };
  return work.limited([&] { task(share); });
}

}  // namespace

bool needs_spot_checks(const Check& check, const CheckOutcome& outcome) {
  const auto speaks_of_all = [](const CheckedProperty& one) {
    return one.liveness != nullptr && !one.liveness->question.is_sampled() &&
           !is_limit(one.liveness->stop) && one.liveness->stop != StopReason::violation;
  };
  return (check.properties.has_search() && outcome.stop == StopReason::exhausted) ||
         std::ranges::any_of(outcome.properties, speaks_of_all);
}

SpotCheckCounts make_spot_checks(const Rules& rules, const Check& check,
                                 const CheckOptions& options, CheckOutcome& outcome) {
  const auto begin = Deadline::Clock::now();
  SpotCheckCounts tests;
  const auto stop = in_time_left(options, outcome, [&](kit::Share share) {
    tests = spot_check(rules.program(), kit::bounds_of(check.settings), share, 1,
                       spot_check_factor(check.settings));
  });
  outcome.seconds += Deadline::Seconds(Deadline::Clock::now() - begin).count();
  if (stop) leave_undecided(outcome, *stop);
  return tests;
}

void leave_undecided(CheckOutcome& outcome, StopReason stop) {
  outcome.stop = stop;
  if (outcome.stop_before_answers) outcome.stop_before_answers = stop;
  for (CheckedProperty& one : outcome.properties) {
    if (!one.trace) one.verdict = PropertyVerdict::undecided;
  }
  outcome.verdict = earned_verdict(outcome);
}

void test_histories(const Rules& rules, const CheckOptions& options, const CheckOutcome& outcome) {
  (void)in_time_left(options, outcome,
                     [&](kit::Share share) { rules.program().test_histories(share); });
}

std::shared_ptr<const Basis> basis_of(const Rules& rules, SpotCheckCounts tests) {
  return std::make_shared<const ProgramBasis>(rules.program().evidence(), tests,
                                              rules.environment().has_service());
}

}  // namespace scrutineer::node
