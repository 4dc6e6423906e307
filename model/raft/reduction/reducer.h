// The reductions in force, one after another: from a packed state to its representative.
//
//   dead parts  ->  facts  ->  relative terms, where they are asked for  ->  symmetry
//
// What stands around the election goes with it (`symmetry.h`).
//
// Each has an essay above its code, which includes its proof. They work on the `NormalForm` of a
// state, which is then written as a state again.
#pragma once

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
  void find_needless(ConstWords state, StateWords messages) const override;
  /// Relative terms give a message another meaning.
  [[nodiscard]] bool keeps_meanings() const override { return !premises_.terms_go_on; }
  void rename_messages(std::span<std::uint16_t> bits, const kit::NewNames& names) const override;

 private:
  SnapshotCodec codec_;
  Premises premises_;
  NormalFormWriter writer_;
  bool has_facts_;
  bool has_dead_parts_;
  std::optional<Symmetry> symmetry_;
  std::optional<SurroundingsWriter> around_;
};

}  // namespace scrutineer::raft
