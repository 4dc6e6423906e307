// How far the walk over all shortest paths may go (`tidiest_path.h`).
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>

namespace scrutineer {

struct WalkLimits {
  std::uint64_t nodes_max = 100'000;
  std::uint64_t edges_max = 2'000'000;
  std::size_t others_max = 0;  // how many paths are wanted beside the tidiest
  const std::atomic<bool>* stop_requested = nullptr;
};

}  // namespace scrutineer
