// The tidiest of the shortest traces of a check, and how many there are.
//
// `explorer/paths/tidiest_path.h` has the method; here are a protocol's terms: who acts, what is a
// fault, and that servers are interchangeable, where they are.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "checks/safety/packed_check.h"
#include "explorer/paths/graph.h"
#include "model/kit/renaming.h"

namespace scrutineer {

template <class Model>
struct ActionTerms;

/// Finds the tidiest path on readable states, for a search without tables. `contains` and the
/// result are as in TidiestTraces.
[[nodiscard]] std::optional<Shortest<kit::ReadableModel>> tidiest_readable(
    const kit::ReadableModel& model, const Property<kit::Cluster>& property, std::size_t length,
    const std::function<bool(std::size_t level, const kit::World&)>& contains,
    const WalkLimits& limits);

/// For one check, which must outlive it. One call at a time.
class TidiestTraces {
 public:
  explicit TidiestTraces(const PackedCheck& check);
  ~TidiestTraces();

  /// Whether a state is on a shortest path, so many steps from the first one.
  using Contains = std::function<bool(std::size_t level, const PackedSpace::State& state)>;

  /// The tidiest path of `length` steps that decides the property at this position of the list.
  /// Empty if it needs more than `limits` allow, or if a stop was requested.
  [[nodiscard]] std::optional<Shortest<kit::ReadableModel>> of(std::size_t property,
                                                               std::size_t length,
                                                               const Contains& contains,
                                                               const WalkLimits& limits) const;

 private:
  [[nodiscard]] ActionTerms<PackedSpace> terms_for(const PackedSpace& space,
                                                   const Property<kit::Cluster>& property) const;
  void add_renamings(const PackedSpace& space, ActionTerms<PackedSpace>& terms) const;

  const PackedCheck& check_;
  mutable std::unique_ptr<const PackedSpace> space_;  // made when first needed
};

// -------------------------------------------------------------------------------------------------
// The renamings of servers, up to the lengths of their cycles.

/// A renaming that stands for all that have cycles of the same lengths.
struct CycleType {
  kit::NewNames names{};
  std::uint64_t size = 1;  // how many renamings there are of this type
};

/// Every type of cycles of `servers` servers, the identity first; the sizes add up to servers!.
[[nodiscard]] std::vector<CycleType> cycle_types(int servers);

}  // namespace scrutineer
