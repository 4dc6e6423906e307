// A sweep: searches on a ladder of bounds (`ladder.h`), for a user who does not know where a bug
// is.
//
// A sweep has three phases: short hunts on all rungs, then proofs, then longer hunts. The proofs
// get most of the time, since a cover that does not finish still finds deep bugs sooner than a
// hunt.
//
// The clock decides how far a sweep comes. Each result that it shows is one of a search that
// anybody can repeat, with the same answer for any number of threads.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checks/sweep/finding.h"

namespace scrutineer::sweep {

enum class Status : std::uint8_t { not_tried, hunted, proved, violated, refused };

struct RungResult {
  Rung rung;
  Status status = Status::not_tried;
  std::uint64_t states = 0;  // of its proof, or of its largest other search
  double seconds = 0;        // of all its searches
  /// The search that has come to its end. Once it is judged, it proves all rungs that it includes.
  std::optional<Attempt> proof = {};
  bool is_judged = false;
  bool has_two_elections = false;
  std::string refusal = {};  // a sentence, if the rules are unfit for it
};

/// How far one bound of a lease may rise.
struct Margin {
  std::string key;
  std::optional<int> held = {};         // the greatest value that is proved; `no_bound` for any
  std::optional<Finding> finding = {};  // at the least value that is known to fail
  std::string text = {};                // "holds while a call takes at most 1 s; at 2 s, ..."
};

/// A violation after a node without a disk has gone down. Many programs never restart, so it waits
/// for the violations that need no restart.
struct Postponed {
  Attempt attempt;
  Rung rung;
  std::size_t axis;  // of its fault; no further search raises that
};

/// What has become of one ladder.
struct Climb {
  Ladder ladder;
  std::vector<RungResult> rungs = {};
  std::set<std::string> doubts = {};      // the subjects of remarks that no proof has cleared
  Verdict verdict = Verdict::incomplete;  // without the findings
  std::string reason = {};                // why it does not hold
  bool is_concluded = false;              // the search for margins has set these two
  std::vector<Postponed> postponed = {};
  std::vector<Margin> margins = {};
  Assignments passing =
      {};  // after a finding: bounds under which the sweep holds, if there are any
};

struct SweepResult {
  std::vector<Climb> climbs;
  std::vector<Finding> findings;
  /// *Holds* only if each climb has a proof of at least 3 servers with two elections, and each
  /// property was put to the test in some proof of at least 3 servers.
  Verdict verdict = Verdict::incomplete;
  std::string reason;
  bool is_interrupted = false;
};

struct SweepOptions {
  CheckOptions check;  // its threads, limit of memory and signal serve all searches
  Clock::time_point end;
  bool continues = false;  // after a finding, for the other properties
  Searches::Show on_progress;
  std::function<void(const Attempt&)> on_violation;  // at once
  std::function<void()> on_postponed;
  std::function<void(const Finding&)> on_finding;  // when it is refined
};

/// Throws kit::RuleFault and kit::ProgramFault, and WorkStopped before the first ladder is made.
[[nodiscard]] SweepResult run_sweep(const Target& target,
                                    const std::vector<Assignments>& variations,
                                    const SweepOptions& options);

}  // namespace scrutineer::sweep
