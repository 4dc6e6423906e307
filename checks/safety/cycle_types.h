// The renamings of servers, up to the lengths of their cycles.
#pragma once

#include <cstdint>
#include <vector>

#include "model/kit/renaming.h"

namespace scrutineer {

/// A renaming that stands for all that have cycles of the same lengths.
struct CycleType {
  kit::NewNames names{};
  std::uint64_t size = 1;  // how many renamings there are of this type
};

/// Every type of cycles of `servers` servers, the identity first; the sizes add up to servers!.
[[nodiscard]] std::vector<CycleType> cycle_types(int servers);

}  // namespace scrutineer
