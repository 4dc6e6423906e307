// Results of earlier runs, in a folder, by what they depend on.
#pragma once

#include <iosfwd>
#include <optional>
#include <string>

#include "checks/suite/outcome_record.h"
#include "checks/suite/suite.h"

namespace scrutineer::cli {

/// One file for each result. An entry is used only if it answers the same question of the same
/// program (see `program_identity`), is not damaged, and its traces replay; otherwise it is
/// ignored, with a warning unless there is none. Nothing here ever fails a run.
class ResultCache {
 public:
  /// Empty `folder`: no cache. The folder is made when the first result is kept. Warnings go to
  /// `warnings`, which must outlive it.
  ResultCache(std::string folder, std::ostream& warnings);

  [[nodiscard]] std::optional<CheckOutcome> recall(const SuiteRun& run, const ReductionPlan& plan);
  void keep(const SuiteRun& run, const ReductionPlan& plan, const CheckOutcome& outcome);

 private:
  [[nodiscard]] std::string file_of(const std::string& key) const;

  std::string folder_;  // empty: no cache
  std::ostream& warnings_;
  std::string program_;
  bool has_warned_of_writing_ = false;
};

/// $XDG_CACHE_HOME/scrutineer, or else ~/.cache/scrutineer; empty if neither variable is set.
[[nodiscard]] std::string default_cache_folder();

}  // namespace scrutineer::cli
