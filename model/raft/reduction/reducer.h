// The reductions in force, one after another: from a packed state to its representative.
//
//   dead parts  ->  facts  ->  relative terms, where they are asked for  ->  symmetry
//
// What stands around the election goes with it (`symmetry.h`).
//
// Each has an essay above its code, which includes its proof. The first works on the words
// of a state; the others on its `NormalForm`, which is then written as a state.
#pragma once

#include <array>
#include <cstdint>
#include <optional>

#include "model/raft/reduction/messages.h"
#include "model/raft/reduction/normal_form.h"
#include "model/raft/reduction/reduction_list.h"
#include "model/raft/reduction/symmetry.h"
#include "model/reduction/representatives.h"

namespace scrutineer::raft {

/// Immutable; any thread. `layout` must outlive it.
class Reducer final : public kit::Representatives {
 public:
  /// REQUIRES: these reductions are sound under the settings of the layout (see plan_reductions).
  Reducer(const PackedLayout& layout, const ReductionNames& in_force);

  /// REQUIRES: bits beyond the layout's are zero.
  ServerOrder represent(StateWords words) const override;

 private:
  void add_all_messages(StateWords words, NormalForm& form) const;

  SnapshotCodec codec_;
  Premises premises_;
  NormalFormWriter writer_;
  std::optional<DeadParts> dead_parts_;
  std::optional<Facts> facts_;
  std::optional<Symmetry> symmetry_;
  std::optional<SurroundingsWriter> around_;
  ServerOrder unchanged_order_{};
};

}  // namespace scrutineer::raft
