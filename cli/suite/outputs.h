// The reports of a suite as files: their options, and what is refused before the runs. A sweep
// writes them too.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "checks/suite/baseline.h"
#include "checks/suite/reports/suite_report.h"
#include "cli/files/output.h"
#include "cli/options/command.h"

namespace scrutineer::cli {

/// Names of files as they were given; empty or absent for none.
struct SuiteOutputs {
  std::map<std::string, std::string> files;  // by the name of a form of suite_report_formats()
  std::string html;                          // a folder
  std::string baseline;                      // a file that may be missing
  bool updates_baseline = false;
  bool is_github = false;     // annotations, and the job's summary where there is one
  bool is_on_github = false;  // the environment asks for the same
};

/// Only a suite has a baseline, and takes its --json from here.
void add_report_options(Command& command, SuiteOutputs& outputs, bool is_suite);

/// Throws OutputError or UsageError if an output cannot be written, or if two of the outputs and
/// these other files are the same.
void require_outputs(const SuiteOutputs& outputs, NamedFiles files);

/// The folder from which code hosts name files: $GITHUB_WORKSPACE where the suite's file is in it,
/// else the checkout around that file; empty if there is none.
[[nodiscard]] std::string repository_around(const std::string& suite_file);

/// The baseline; empty if its file is missing. Throws ConfigurationError.
[[nodiscard]] Baseline read_baseline(const SuiteOutputs& outputs);

/// Writes everything that was asked for, even if a part cannot be written. Throws OutputError then.
/// `pages_of` makes the files of --html.
void write_outputs(const SuiteOutputs& outputs, const SuiteReport& report, const Baseline& baseline,
                   const Streams& streams,
                   const std::function<Pages(const SuiteReport&)>& pages_of = suite_html);

}  // namespace scrutineer::cli
