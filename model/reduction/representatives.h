// A protocol's own representatives of its states, where its author knows more than the tables tell.
#pragma once

#include <array>
#include <cstdint>
#include <span>

#include "model/kit/renaming.h"
#include "model/servers.h"

namespace scrutineer::kit {

/// By a server's name in a representative: which one it was. Slot 0 is nobody.
using ServerOrder = std::array<std::uint8_t, servers_max + 1>;

inline constexpr ServerOrder unchanged_order = {0, 1, 2, 3, 4, 5, 6, 7};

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

  // The rest only makes a search faster.

  /// `state` is a representative. May set messages whose addition gives a state that it represents.
  virtual void find_needless(std::span<const std::uint64_t> /*state*/,
                             std::span<std::uint64_t> /*messages*/) const {}
  /// Suppose that a message is in a state and, renamed, in its representative. Says whether its
  /// delivery always leads from both to one representative. Only then can steps sleep.
  [[nodiscard]] virtual bool keeps_meanings() const { return false; }
  /// Replaces the bits of some messages by those that they have under these names.
  virtual void rename_messages(std::span<std::uint16_t> /*bits*/, const NewNames& /*names*/) const {
  }
};

}  // namespace scrutineer::kit
