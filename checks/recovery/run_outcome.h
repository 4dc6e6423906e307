// The outcome of one run in which the cluster tries to recover.
#pragma once

#include <string>
#include <vector>

#include "checks/subject/recovery.h"
#include "model/kit/actions.h"
#include "traces/story/sequel.h"

namespace scrutineer::recovery {

struct RunOutcome {
  Goal best = Goal::nothing;  // The run has met no higher goal.
  /// The highest goal in the second half of the run, when stale leaders have stepped down.
  Goal late = Goal::nothing;
  std::string inconclusive_reason = {};  // If set, this says why a missed goal does not show a bug.
  bool has_heartbeats = false;
  bool has_two_leaders = false;  // Several nodes have led throughout the end of the run.
  bool has_spin = false;         // A busy loop has kept a node from its work for just as long.

  bool has_lasting_work = false;  // A former leader has done the leader's work for just as long.
  std::string_view own_symptom = {};  // If set, a stop or another operation has gone wrong.

  // ---- the explanation, which only a plan with `explains` fills in

  std::string span = {};  // The span gives the run's length, as in "40 rounds" or "16 s".
  // The sentences describe the run, and how each node ends.
  std::vector<std::string> sentences = {};
  std::vector<kit::Action> last_round = {};  // These steps belong to `Nodes::fault_free`.

  [[nodiscard]] bool meets(const Demand& demand) const {
    return best >= demand.goal && !(demand.wants_one_leader && has_two_leaders);
  }
  /// Returns a text such as "no leader comes".
  [[nodiscard]] std::string_view symptom_text() const;
};

/// Tells the user which goals the demand has dropped. `why_alone` is the reason for `somebody`.
[[nodiscard]] std::vector<std::string> dropped_goals(const Demand& demand,
                                                     std::string_view why_alone);

/// Adds the sentences on what follows the last of `steps`. `lasting` is like "n3 stays down".
void explain_end_of_faults(Setback& setback, std::size_t steps, const std::string& lasting);

/// Writes "n1 ends as candidate t7: node.go:31 waits for its timer." Equal nodes share a sentence.
class NodeEnds {
 public:
  void add(ServerId i, const std::string& view, const std::vector<std::string>& waits);
  void append_to(std::vector<std::string>& sentences) const;

 private:
  struct Group {
    std::string text;
    std::vector<std::string> nodes = {};
  };
  std::vector<Group> groups_;
};

}  // namespace scrutineer::recovery
