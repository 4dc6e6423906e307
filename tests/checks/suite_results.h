// Suites made by hand for tests, and their results.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "checks/suite/reports/suite_report.h"
#include "checks/suite/suite_search.h"
#include "tests/checks/raft_subjects.h"
#include "tests/election/variants.h"

namespace scrutineer::test {

/// A run of a variant with its default properties and all witnesses.
inline SuiteRun run_of(const std::string& variant, std::string name = "") {
  SuiteRun run;
  run.name = name.empty() ? variant : std::move(name);
  run.line = 1;
  run.variant = variant;
  run.protocol = &raft::subject();
  run.settings = raft::values_of(raft::find_variant(variant)->settings);
  run.properties = raft::choose_properties({});
  run.properties.witnesses = run.protocol->witnesses_for(run.properties);
  return run;
}

inline SuiteRun expecting(SuiteRun run, Expectation expectation) {
  run.expectation = std::move(expectation);
  return run;
}

inline SuiteReport report_on(std::vector<SuiteRun> runs, const SuiteOptions& options = {}) {
  SuiteReport report;
  report.suite = {"gate.toml", std::move(runs), {}, {}};
  report.results = run_suite(report.suite, options);
  report.has_baseline = options.baseline != nullptr;
  report.is_strict = options.is_strict;
  if (report.has_baseline) report.fixed = options.baseline->fixed(report.suite, report.results);
  return report;
}

/// One result of each status but error, and one that was not begun.
inline SuiteReport mixed_report(const SuiteOptions& options = {}) {
  auto tight = run_of("raft", "tight/servers=5");
  assign_text(tight.settings, "servers", "5");
  tight.budget.states_max = 1000;
  return report_on({run_of("raft"),
                    expecting(run_of("vote-twice", "must fail"),
                              {Verdict::violated, {}, std::nullopt, std::nullopt, std::nullopt}),
                    run_of("split-brain", "bug <&\"'>"),
                    expecting(run_of("raft", "wrong count"),
                              {std::nullopt, {}, 160, std::nullopt, std::nullopt}),
                    tight},
                   options);
}

}  // namespace scrutineer::test
