// A suite: many checks, each with what is expected of it.
//
// A run that must fail is as good an expectation as one that must hold: a model in which nothing
// can be broken proves nothing, so the broken variants stand beside the correct one and have to be
// convicted. `cli/suite/file.h` of the program reads suites from files; this is what they say.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checks/subject/subject.h"
#include "explorer/options.h"
#include "explorer/verdict.h"
#include "model/reductions.h"
#include "model/settings.h"
#include "properties/property_choice.h"
#include "traces/story/story.h"

namespace scrutineer {

struct PropertyExpectation {
  std::string property;
  PropertyVerdict verdict = PropertyVerdict::holds;
  std::optional<std::uint64_t> length;  // of the shortest counterexample, or way to a witness
  bool is_length_bound = false;         // a shorter trace meets the expectation too
};

/// " in 6 steps", " in at most 6 steps", or nothing.
[[nodiscard]] std::string length_text(const PropertyExpectation& expected);

/// Without anything in it: that the check holds.
struct Expectation {
  std::optional<Verdict> verdict;  // empty: follows from the properties, see `expected_verdict`
  std::vector<PropertyExpectation> properties;
  std::optional<std::uint64_t> distinct;
  std::optional<std::uint64_t> generated;
  std::optional<std::uint64_t> depth;
};

/// The verdict that an expectation stands for: the one that it names; else violated or expectation
/// not met if it expects that of a property; else holds.
[[nodiscard]] Verdict expected_verdict(const Expectation& expectation);

/// Where the settings of a run were given: the settings file, and in it a line for each key.
struct SettingPlaces {
  std::string file;  // as it can be opened; empty for none
  std::map<std::string, std::size_t, std::less<>> lines;
};

/// One check of a suite.
struct SuiteRun {
  const Subject* protocol = nullptr;
  std::string name;      // unique in the suite: "split-brain/servers=3"
  std::size_t line = 0;  // of the file, where the run is described
  std::string variant;   // as in Check
  std::string description;
  std::string about;  // what a reader of the report should know of it; may be empty
  Settings settings;
  SettingPlaces places;            // of those that a settings file gives, and the suite leaves so
  PropertyChoice properties;       // with the protocol's witnesses_for(properties)
  std::vector<std::string> shown;  // expressions that traces tell, see `report/text.h`
  Method method = Method::check;   // a hunt has no reductions or remarks; only a check is cached
  simulation::Request simulation;
  bool continue_after_violation = false;
  std::optional<ReductionNames> reductions;  // asked for; none: all that there are
  Limits budget;
  Expectation expectation;
  /// Remarks that do not fail it under --strict: actions, properties, "max_term".
  std::set<std::string> allowed;
  /// Of a finding that the suite keeps. The search begins only if these steps do no harm any more.
  std::optional<Schedule> schedule;

  /// Returns the run as the steps of `checks/check.h` take it.
  [[nodiscard]] Check check(ReductionPlan plan = {}) const {
    return {protocol, variant, description, settings, properties, std::move(plan),
            budget,   0,       allowed,     shown,    method,     simulation};
  }
  [[nodiscard]] bool is_hunt() const { return method == Method::hunt; }
};

/// A simulation, or a run that asks only `recovers`, can never hold. Unless it expects more, it
/// expects `sampled`.
void expect_sample(SuiteRun& run);

struct Suite {
  std::string file;  // as it was named
  std::vector<SuiteRun> runs;
  std::string title;  // for reports; empty: the file
  std::string about;  // a paragraph below it; may be empty
};

/// The runs whose name matches `pattern`: it may stand anywhere in the name, * for any text and ?
/// for one character.
[[nodiscard]] Suite only(const Suite& suite, const std::string& pattern);

// -------------------------------------------------------------------------------------------------
// What became of one run of a suite.

/// Of a run, or of one thing that was expected of it. The worst of its parts is that of a run.
///   passed      as expected
///   known       not as expected, for bugs that the baseline knows, and nothing else
///   undecided   a limit, the deadline or an interruption came first; not begun
///   failed      not as expected
///   error       a fault of the program
enum class RunStatus : std::uint8_t { passed, known, undecided, failed, error };

/// "passed", "known", "not decided", "failed", "error".
[[nodiscard]] std::string_view status_name(RunStatus status);

/// One thing that was expected: "verdict", "election_safety", "distinct", ...
struct Comparison {
  std::string what;
  std::string expected;
  std::string found;
  RunStatus status = RunStatus::passed;
  std::string reason;  // a sentence where the status is not `passed`
  bool is_property = false;
};

/// A bug's standing with the baseline.
enum class BugStanding : std::uint8_t { expected, fresh, known };

/// A violated property and who it is. The fingerprint is the same wherever the same bug is found:
/// see `baseline.h`.
struct Bug {
  std::string property;
  std::size_t outcome = 0;  // index of it in the outcome's properties
  std::string fingerprint;
  std::string slice;  // the canonical steps that the fingerprint is made from
  Story story;        // the counterexample, told and explained
  BugStanding standing = BugStanding::fresh;
};

struct RunResult {
  RunStatus status = RunStatus::undecided;
  std::string reason;  // in one sentence, why the status is not `passed`
  ReductionPlan reductions;
  Limits limits;                        // in force: the budget, or what was left to the deadline
  std::optional<CheckOutcome> outcome;  // of the properties; none if the run was not begun
  std::vector<Comparison> comparisons;
  std::vector<Remark> remarks;
  std::vector<Bug> bugs;
  bool is_cached = false;
  bool is_of_schedule = false;  // the run's own steps have shown the bug, so nothing was searched
  std::string error;            // what ended it before its end
  bool is_fault_of_rules = false;  // of the protocol's description, not of the program
};

}  // namespace scrutineer
