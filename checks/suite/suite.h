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

#include "explorer/options.h"
#include "explorer/verdict.h"
#include "model/reductions.h"
#include "model/settings.h"
#include "properties/property_choice.h"

namespace scrutineer {

class ProtocolServices;

struct PropertyExpectation {
  std::string property;
  PropertyVerdict verdict = PropertyVerdict::holds;
  std::optional<std::uint64_t> length;  // of the shortest counterexample, or way to a witness
};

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
  const ProtocolServices* protocol = nullptr;
  std::string name;      // unique in the suite: "split-brain/servers=3"
  std::size_t line = 0;  // of the file, where the run is described
  std::string variant;   // as in ReportSubject
  std::string description;
  std::string about;  // what a reader of the report should know of it; may be empty
  Settings settings;
  SettingPlaces places;            // of those that a settings file gives, and the suite leaves so
  PropertyChoice properties;       // with the protocol's witnesses_for(properties)
  std::vector<std::string> shown;  // expressions that traces tell, see `shown_values.h`
  bool continue_after_violation = false;
  std::optional<ReductionNames> reductions;  // asked for; none: all that there are
  Limits budget;
  Expectation expectation;
  /// Remarks that do not fail it under --strict: actions, properties, "max_term".
  std::set<std::string> allowed;
};

struct Suite {
  std::string file;  // as it was named
  std::vector<SuiteRun> runs;
  std::string title;  // for reports; empty: the file
  std::string about;  // a paragraph below it; may be empty
};

/// The runs whose name matches `pattern`: it may stand anywhere in the name, * for any text and ?
/// for one character.
[[nodiscard]] Suite only(const Suite& suite, const std::string& pattern);

}  // namespace scrutineer
