#include "checks/sweep/proved_runs.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/subject/evidence.h"
#include "checks/suite/suite_search.h"
#include "model/time_settings.h"
#include "model/user_text.h"
#include "traces/text/amounts.h"

namespace scrutineer::sweep {
namespace {

// The name must stay stable, because baselines and CI histories identify a run by it.
std::string name_of_run(const Attempt& proof) {
  std::string name = "sweep";
  for (const auto& [key, value] : proof.settings)
    name += printable(fmt::format("/{}={}", stored_key(proof.check.settings.table(), key), value));
  return name;
}

// A bound of 0 only says that a fault is absent, unless the fault is allowed by default.
bool is_absent_fault(const Setting& setting, int value) {
  return setting.key.starts_with("max_") && value == 0 && !setting.says_any;
}

// Returns a suite run that repeats the search. It allows all remarks whose subjects are not in
// `inconclusive`.
SuiteRun run_of(const Attempt& proof, const std::set<std::string>& inconclusive = {}) {
  const Check& check = proof.check;
  SuiteRun run;
  run.protocol = check.protocol;
  run.name = name_of_run(proof);
  run.variant = check.variant;
  run.description = check.description;
  run.settings = check.settings;
  run.properties = check.properties;
  run.method = check.method;
  run.simulation = check.simulation;
  run.allowed = check.allowed;
  for (const Remark& one : proof.outcome.remarks) {
    if (!one.is_notice && !inconclusive.contains(one.subject)) run.allowed.insert(one.subject);
  }
  for (const CheckedProperty& one : proof.outcome.properties) {
    if (one.verdict != PropertyVerdict::expectation_not_met || inconclusive.contains(one.name))
      continue;
    run.expectation.properties.push_back({one.name, one.verdict, std::nullopt});
  }
  return run;
}

}  // namespace

// Most bounds of 0 are omitted, since the report's next line lists the faults that no proof had.
std::string bounds_text(const Attempt& proof) {
  Assignments all = {{"servers", std::to_string(proof.check.settings["servers"])}};
  for (const Setting& setting : proof.check.settings.table()) {
    const int value = proof.check.settings.get(setting);
    const auto is_it = [&](const auto& one) { return one.first == setting.key; };
    const bool is_bound = setting.key.starts_with("max_");
    const bool is_chosen = std::ranges::any_of(proof.settings, is_it);
    const bool is_shown =
        is_chosen ? !is_absent_fault(setting, value) : is_bound && value != setting.usual;
    if (is_shown && setting.key != "servers")
      all.emplace_back(setting.key, value_with_unit(setting, value));
  }
  return text_of(all);
}

std::string short_name(const ProvedRun& one) {
  const Settings& settings = one.proof->check.settings;
  std::string name = "sweep";
  for (const auto& [key, value] : one.proof->settings) {
    const Setting& setting = setting_named(settings.table(), key);
    if (!is_absent_fault(setting, settings.get(setting)))
      name += printable(fmt::format("/{}={}", key, value));
  }
  return name + one.run.name.substr(name_of_run(*one.proof).size());
}

std::vector<ProvedRun> proved_runs(const SweepResult& result) {
  std::vector<ProvedRun> all;
  for (const ResultTable& table : result.tables) {
    for (const BoundsResult& one : table.results) {
      const auto is_larger = [&](const BoundsResult& other) {
        return &other != &one && other.is_validated() && other.bounds.includes(one.bounds);
      };
      if (!one.is_validated() || std::ranges::any_of(table.results, is_larger)) continue;
      if (one.status < Status::proved) continue;  // The strategy has not accepted the proof.
      all.push_back({run_of(one.proof->attempt, table.inconclusive), &one.proof->attempt});
    }
  }
  return all;
}

std::vector<ProvedRun> gate_runs(const SweepResult& result) {
  std::vector<ProvedRun> all, proofs = proved_runs(result);
  const bool is_sampled =
      result.verdict == Verdict::incomplete || result.verdict == Verdict::sampled;
  if (proofs.empty() && !is_sampled) return all;
  for (const ResultTable& table : result.tables) {
    const std::size_t known = all.size();
    for (const Attempt& one : table.simulations) {
      if (one.outcome.verdict != Verdict::sampled || one.outcome.simulated->awaits_figures)
        continue;
      all.push_back({run_of(one), &one});
      all.back().run.name += "/simulated";
    }
    if (is_sampled && all.size() == known) return {};
    // A lease's sample keeps more than its few proofs would.
    if (table.plan.has_margins && all.size() > known && !result.wants_proof) proofs.clear();
    for (const Attempt& one : table.clean_hunts) {
      all.push_back({run_of(one), &one});
      all.back().run.name += "/sampled";
    }
    if (!table.sample) continue;
    SuiteRun run = run_of(*table.sample);
    run.name += fmt::format("/{}", recovers_name);
    run.method = Method::check;
    run.properties.names.clear();
    run.properties.set_sample({}, std::min(table.sample->outcome.distinct, usual_situations));
    all.push_back({std::move(run), &*table.sample});
  }
  // A sample meets most regressions far sooner than a proof does.
  if (!is_sampled) std::ranges::move(proofs, std::back_inserter(all));
  return all;
}

std::string gate_text(const std::vector<ProvedRun>& runs, const std::string& file, std::size_t kept,
                      std::size_t replaced) {
  const char* const news = runs.empty() ? "already checks all that this sweep would add"
                           : kept > 0   ? "keeps its other runs, and also checks:"
                                        : "checks these bounds, and no others:";
  std::string text =
      printable(fmt::format("gate         {} {}", file == "-" ? "the suite" : file, news));
  for (const ProvedRun& one : runs) {
    if (const simulation::Request& request = one.run.simulation;
        one.run.method == Method::simulate) {
      text += fmt::format("\n               {}: sampled, not proved{}{}",
                          count_text(request.runs, "simulated run", "simulated runs"),
                          request.keeps.empty() ? "" : "; keeps ", fmt::join(request.keeps, ", "));
      if (request.allows_limits)
        text += "\n               it fails if a margin shrinks, or a failover gets twice as slow";
      continue;
    }
    const LivenessQuestion* const sample = one.run.properties.recovery();
    text += "\n               " +
            (sample == nullptr
                 ? bounds_text(*one.proof) + (one.run.is_hunt() ? ": sampled, not proved" : "")
                 : fmt::format("recovers, sampled in {}",
                               count_text(sample->situations, "situation", "situations")));
  }
  if (replaced > 0) {
    text += fmt::format("\ngate         it loses {} that another run includes",
                        count_text(replaced, "older run", "older runs"));
  }
  return text + '\n';
}

SuiteReport suite_report_of(const SweepResult& result, const Check& check) {
  SuiteReport report;
  report.suite.title = "sweep of " + check.variant;
  const auto add = [&](const SuiteRun& run, const Attempt& attempt) {
    report.suite.runs.push_back(run);
    CheckOutcome outcome = attempt.outcome;
    for (Remark& one : outcome.remarks) one.is_allowed |= run.allowed.contains(one.subject);
    outcome.verdict = earned_verdict(outcome);
    report.results.push_back(compared_result(run, std::move(outcome), attempt.check.reductions,
                                             attempt.check.limits, false, {}));
  };
  std::map<std::string, int> times;
  for (const Finding& one : result.findings) {
    SuiteRun run = run_of(one.attempt);
    run.name += printable("/" + one.property().name);
    if (const int nth = ++times[run.name]; nth > 1) run.name += fmt::format("/{}", nth);
    add(run, one.attempt);
  }
  for (const ProvedRun& one : proved_runs(result)) add(one.run, *one.proof);
  for (const ProvedRun& one : gate_runs(result)) {
    if (result.verdict != Verdict::sampled || one.run.method != Method::simulate) continue;
    SuiteRun run = one.run;
    expect_sample(run);
    Attempt sample = *one.proof;
    sample.outcome.stop = StopReason::exhausted;
    add(run, sample);
  }
  if (result.reason.empty()) return report;
  report.suite.runs.push_back(run_of({{}, check, {}}));
  RunResult& open = report.results.emplace_back();
  open.status = result.verdict == Verdict::incomplete ? RunStatus::undecided : RunStatus::failed;
  open.reason = result.reason;
  return report;
}

}  // namespace scrutineer::sweep
