// The script of a finding: all that a replay needs. A trace stores it, so that `replay` and a kept
// finding can take the steps in changed code.
#pragma once

#include <string>

#include "model/function_ref.h"
#include "programs/simulation/cluster/cluster.h"
#include "programs/simulation/runs/conditions.h"

namespace scrutineer::simulation {

struct Script {
  enum class Claim : std::uint8_t {
    violation,     // The last step violates an invariant.
    no_recovery,   // After the steps, the cluster does not recover under the conditions.
    short_tenure,  // Leaders keep being deposed without any fault.
  };

  Claim claim = Claim::violation;
  Steps steps = {};
  Conditions conditions = {};
  bool has_sockets = false;  // Its JSON then has only the steps that are not automatic.
  /// With sockets, the automatic steps also depend on these members of the setup.
  bool has_users_property = false, reads_store = false;
  int orphans_max = 0, breaks_max = 0;
  std::optional<LeaseTerms> terms = {};

  /// Notes how the setup runs. `fit` makes a setup run like that, or throws kit::Refusal.
  void note(const Setup& setup);
  void fit(Setup& setup) const;

  /// `docs/schemas/trace.json` describes the members. `of_json` throws NotATrace.
  [[nodiscard]] std::string json() const;
  [[nodiscard]] static Script of_json(const std::string& text, int servers, bool is_lease);
};

/// Takes the steps in a new cluster until `is_enough`, and skips the impossible ones. If a step's
/// own message is gone, it takes the newest one of that kind.
void replay(Cluster& cluster, const Steps& steps, FunctionRef<bool()> is_enough);
void replay(Cluster& cluster, const Steps& steps);

}  // namespace scrutineer::simulation
