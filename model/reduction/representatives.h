// A protocol's own representatives of its states, where its author knows more than the tables tell.
#pragma once

#include <array>
#include <cstdint>
#include <span>

#include "model/servers.h"

namespace scrutineer::kit {

/// By a server's name in a representative: which one it was. Slot 0 is nobody.
using ServerOrder = std::array<std::uint8_t, servers_max + 1>;

/// See R7 of `model/transition_system.h`. Immutable; any thread.
class Representatives {
 public:
  Representatives() = default;
  Representatives(const Representatives&) = delete;
  Representatives& operator=(const Representatives&) = delete;
  virtual ~Representatives() = default;

  /// Replaces a packed state by that which stands for it. Returns the order of its servers there:
  /// their own where none has another name.
  virtual ServerOrder represent(std::span<std::uint64_t> words) const = 0;
};

}  // namespace scrutineer::kit
