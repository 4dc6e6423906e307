// The lines in which `init` and `sweep` speak of an adapter: its trial, and its guesses.
#pragma once

#include <string>

#include "checks/sweep/results.h"
#include "programs/adapter/trial.h"

namespace scrutineer::cli {

/// Returns the result of the trial. After a failure, it also lists the guesses that may explain it.
[[nodiscard]] std::string trial_text(const node::AdapterTrial& trial, const node::Guesses& guesses);
/// Lists the first `lines_max` guesses, and counts the others.
[[nodiscard]] std::string guesses_text(std::string_view label, const node::Guesses& guesses,
                                       std::size_t lines_max);

/// Says what a sweep's verdict may owe to the adapter. Both texts are empty for a model.
class AdapterReport {
 public:
  AdapterReport() = default;
  /// Tries the adapter of the check, if it has one. Throws kit::Refusal.
  AdapterReport(const Check& check, const Deadline& deadline);

  /// Describes a trial in which nobody leads, so that the user need not wait for the verdict.
  [[nodiscard]] std::string opening_text() const;
  [[nodiscard]] std::string closing_text(const sweep::SweepResult& result) const;

 private:
  [[nodiscard]] bool has_failed() const;

  node::Guesses guesses_;
  node::AdapterTrial trial_;
};

}  // namespace scrutineer::cli
