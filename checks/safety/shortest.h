// The shortest traces of a property that are told, out of the graph of all of them.
#pragma once

#include <optional>
#include <utility>

#include "checks/subject/outcome.h"
#include "explorer/paths/other_paths.h"
#include "explorer/paths/tidiest_path.h"

namespace scrutineer {

/// The tidiest path of `view`, and `limits.others_max` others. Empty as `tidiest_path`.
template <class Model>
std::optional<Shortest<Model>> shortest_of(const Model& model, const ShortestView<Model>& view,
                                           const ActionTerms<Model>& terms,
                                           const WalkLimits& limits) {
  auto found = tidiest_path(model, view, terms, limits);
  if (!found) return std::nullopt;
  auto others = other_paths(model, view, terms, found->path, limits.others_max);
  return Shortest<Model>{std::move(found->path),
                         {found->paths.str(), found->paths_up_to_naming.str()},
                         std::move(others)};
}

}  // namespace scrutineer
