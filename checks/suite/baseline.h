// Bugs that are known: a gate lets them pass, and says when they are gone.
//
// A text file with one line for each bug, sorted, so that a diff of the file tells what changed:
//   FINGERPRINT<tab>RUN<tab>the steps, separated by " | "
// Lines that begin with # are comments.
#pragma once

#include <cstdint>
#include <set>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "checks/suite/suite.h"
#include "traces/text/hash.h"

namespace scrutineer {

struct BaselineEntry {
  std::string fingerprint;
  std::string run;
  std::string slice;
  bool operator==(const BaselineEntry&) const = default;
};

/// A text that is no baseline; `what()` names the line.
class NotABaseline : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

class Baseline {
 public:
  Baseline() = default;
  /// Throws NotABaseline.
  explicit Baseline(std::string_view text);

  [[nodiscard]] bool has(const std::string& fingerprint) const;
  [[nodiscard]] const std::vector<BaselineEntry>& entries() const { return entries_; }

  /// The entries whose property now holds in their run. A run that took no part, a property that
  /// was not decided or that is violated in another way (which may hide this one) says nothing.
  [[nodiscard]] std::vector<BaselineEntry> fixed(const Suite& suite,
                                                 const std::vector<RunResult>& results) const;

  /// What the file should say after these results: the new bugs in, and gone what their runs were
  /// asked about and did not find again.
  [[nodiscard]] std::string updated(const Suite& suite,
                                    const std::vector<RunResult>& results) const;

 private:
  std::vector<BaselineEntry> entries_;
  std::set<std::string> fingerprints_;
};

// -------------------------------------------------------------------------------------------------
// Who a bug is: the same wherever it is found.
//
// A counterexample depends on bounds and on the numbering of servers; the bug does not. So its
// fingerprint is made from the property and the steps that the explanation needs, with the servers
// renamed so that the text of the steps is the least of all renamings. What stays: kinds of
// actions, terms, who acts on whom. (The habit is that of crash reports, which are grouped by the
// frames that matter; SARIF has `partialFingerprints` for it.)

/// `slice`: see TraceModel::canonical_slice. "election_safety-" and 16 hexadecimal digits.
[[nodiscard]] std::string fingerprint(std::string_view property, std::string_view slice);

/// Whether a baseline's steps, "A | B", are those of `slice` as the first baselines stored them.
/// For a bug that involves mitigations these chose another order, other names and other words.
[[nodiscard]] bool is_first_form_of(std::string_view steps, std::string_view property,
                                    std::string_view slice);

}  // namespace scrutineer
