// The path of a check: settings, plan, search, judge, report. Read this file first.
//
// `cli/commands/check.cpp` makes a Check from the command line and calls these steps in turn. The
// Subject (`subject/subject.h`) knows the protocol; nothing here does.
#include "checks/check.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <memory>
#include <utility>

#include "checks/each_shape.h"
#include "checks/report/text.h"
#include "checks/safety/kit_properties.h"
#include "checks/sampled_check.h"
#include "checks/subject/evidence.h"
#include "explorer/work_clock.h"

namespace scrutineer {

// ---- 1. Settings

// A question such as "holds: a.term < 3" becomes a property of a new subject. That subject has a
// table of its own, so the settings move to it.
void choose_properties(Check& check, std::span<const std::string> names) {
  const Subject& asked = check.protocol->asking(names);
  if (&asked != check.protocol) {
    check.protocol = &asked;
    check.settings = moved_to(asked.settings, check.settings);
    asked.require_supported(check.settings);
  }
  check.chosen_bound = asked.add_needed_bound(check.settings);
  check.properties = asked.choose(check.settings, property_names_in(names));
  if (!check.properties.liveness.empty()) asked.fit_to_progress(check.settings);
  asked.require_available(check.properties, check.settings);
  require_recovery(check);
}

void require_method(const Check& check) {
  if (check.method == Method::simulate && !check.protocol->has_simulator()) {
    throw UnavailableProperty(
        "only code with real timers can be simulated, and without a constraint; accepted: another "
        "search, or the key go, python or java");
  }
  if (check.method != Method::cover) return;
  const std::string why = check.protocol->obstacle_to_cover(check.settings, check.properties);
  if (why.empty()) return;
  throw UnavailableProperty("a cover cannot decide this: " + why + "; accepted: the search check");
}

// ---- 2. Plan

void plan_reductions(Check& check, const std::optional<ReductionNames>& asked) {
  const Subject& subject = *check.protocol;
  check.reductions =
      subject.plan(check.settings, check.properties, asked.value_or(subject.all_reductions()));
}

void add_premises(Check& check) {
  check.properties.witnesses = check.protocol->witnesses_for(check.properties);
}

// ---- 3. Search

namespace {

// The plan tests symmetry on the first states only; the search tests it on all of them. If a
// property turns out to tell servers apart, the search begins again without symmetry.
void search_as_planned(ReductionPlan& plan, const SearchOptions& options,
                       const std::function<void()>& search) {
  constexpr std::string_view symmetry = "symmetry";
  // Some ranks may never meet a state that shows it.
  std::vector<std::string> reasons = options.ranks->together([&]() -> std::string {
    try {
      search();
      return {};
    } catch (const TellsServersApart& reason) {
      if (options.checkpoint != nullptr) throw;
      return reason.what();
    }
  });
  std::erase(reasons, "");
  if (reasons.empty()) return;
  plan.switch_off({{std::string(symmetry), reasons.front()}});
  search();
}

LivenessResult search_liveness(const Check& check, const LivenessQuestion& question,
                               const CheckOptions& options, ReductionPlan plan) {
  if (question.is_sampled()) return sample_alone(check, question, options.search);
  LivenessResult answer;
  search_as_planned(plan, options.search, [&] {
    answer = check.protocol->check_liveness(check.settings, question, options, plan.in_force);
  });
  answer.question = question;
  plan.switch_off(answer.reductions.switched_off);
  answer.reductions = std::move(plan);
  return answer;
}

// Each question about liveness has a search of its own, and so its own plan.
ReductionPlan plan_question(const Check& check, const LivenessQuestion& question,
                            CheckOptions options) {
  if (question.is_sampled()) return {};
  ReductionNames asked = check.protocol->all_reductions();
  std::erase_if(asked, [&](const std::string& name) {
    return std::ranges::count(check.reductions.in_force, name) == 0 &&
           std::ranges::count(check.reductions.switched_off, name, &SwitchedOff::name) == 0;
  });
  PropertyChoice alone;
  alone.liveness = {question};
  ReductionPlan plan = check.protocol->plan(check.settings, alone, asked);
  // A search that stops at once refuses a meaningless question now, not after the other searches.
  const std::atomic<bool> at_once{true};
  options.search.stop_requested = &at_once;
  (void)search_liveness(check, question, options, plan);
  return plan;
}

}  // namespace

// One breadth-first search (`explorer/search/search.h`) decides all safety properties, or a
// cover does (`cover/cover.h`). For each finding, `safety/model_check.h` derives a shortest trace,
// and the judge (`traces/judge.h`) replays it with the plain rules. Questions about liveness
// (`liveness/`) follow, unless a violation has ended the check.
CheckOutcome run_searches(Check& check, const CheckOptions& options) {
  if (auto whole = search_each_shape(check, options, [](Check& part, const CheckOptions& own) {
        return run_searches(part, own);
      }))
    return *std::move(whole);
  using Clock = WorkClock;
  const Clock::time_point begin = Clock::now();
  const PropertyChoice& asked = check.properties;
  const bool is_alone = asked.asked().size() == 1;
  std::vector<ReductionPlan> plans;
  for (const LivenessQuestion& question : asked.liveness) {
    plans.push_back(is_alone ? check.reductions : plan_question(check, question, options));
  }
  const auto time_left = [&] { return options.left_since(begin); };

  CheckOutcome outcome;
  if (asked.has_search()) {
    search_as_planned(check.reductions, options.search, [&] {
      const auto search = check.method == Method::cover ? &Subject::cover : &Subject::check;
      outcome =
          (check.protocol->*search)(check.settings, asked, time_left(), check.reductions.in_force);
    });
    check.reductions.switch_off(outcome.switched_off);
    outcome.verdict = earned_verdict(outcome);
  }
  for (std::size_t k = 0; k < plans.size(); ++k) {
    LivenessResult answer;
    answer.question = asked.liveness[k];
    answer.settings = check.settings;
    answer.stop = StopReason::violation;
    if (options.search.continue_after_violation ||
        !options.search.ranks->any(outcome.verdict == Verdict::violated)) {
      answer = search_liveness(check, asked.liveness[k], time_left(), plans[k]);
    }
    if (!asked.has_search()) outcome.distinct += answer.situations;
    if (!asked.has_search() && k == 0) check.reductions = answer.reductions;
    add_answer(outcome, std::make_shared<const LivenessResult>(std::move(answer)));
  }
  outcome.seconds =
      outcome.seconds_before + std::chrono::duration<double>(Clock::now() - begin).count();
  return outcome;
}

// ---- 4. Judge

// A property may hold only because the bounds never put it to the test (`vacuity/`). Such a check
// has not answered its question, unless the user allows the remark by name. The verdict then
// follows from the evidence (`subject/evidence.h`). (This step judges the result; the judge of
// traces has run in step 3.)
void judge_outcome(const Check& check, const CheckOptions& options, CheckOutcome& outcome) {
  check.protocol->check_vacuity(check, options, outcome);
  const std::atomic<bool>* const is_interrupted = options.search.stop_requested;
  for (Remark& remark : outcome.remarks) {
    remark.is_allowed = check.allowed.contains(remark.subject) ||
                        check.allowed.contains(stored_key(check.settings.table(), remark.subject));
    if (!remark.is_cut_short || remark.is_allowed || is_limit(outcome.stop)) continue;
    const bool is_signal = is_interrupted != nullptr && is_interrupted->load();
    outcome.stop = is_signal ? StopReason::interrupted : StopReason::time_limit;
  }
  outcome.verdict = earned_verdict(outcome);
}

// ---- 5. Report

// A trace becomes a Story (`traces/story/story.h`) with its explanation, and every format renders a
// story. `report/json.h` has the same result for programs.
std::string render_report(const Check& check, const CheckOutcome& outcome,
                          const RenderOptions& view, const std::vector<std::string>& sought) {
  std::vector<Story> stories = counterexample_stories(check, outcome.properties);
  const bool has_counterexample = !stories.empty();
  for (const std::string& name : sought) {
    for (const CheckedProperty& one : outcome.properties) {
      const bool is_witness = one.name == name && one.trace && !one.liveness;
      if (is_witness && !has_counterexample) stories.push_back(story_of(check, one));
    }
  }
  return report_text(check, outcome, stories, view);
}

}  // namespace scrutineer
