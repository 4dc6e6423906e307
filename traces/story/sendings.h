// Which step has sent the message that another step delivers.
#pragma once

#include <cstddef>
#include <vector>

#include "explorer/path.h"
#include "model/kit/machine.h"

namespace scrutineer {

/// Of any protocol of the kit.
using WorldPath = Behaviour<kit::World, kit::Action>;

/// Returns all that a step sends, also what is in flight already or goes over a failed link.
[[nodiscard]] std::vector<kit::Value> sent_by(const kit::Machine& machine, const kit::World& before,
                                              const kit::Action& action);

/// By step, from 0 on: the step that put the message into flight which it delivers; 0 for none,
/// and for a message of a first start. Of several equal messages the first is delivered, unless
/// the protocol `tells_sendings_apart`.
[[nodiscard]] std::vector<std::size_t> sending_steps(const kit::Machine& machine,
                                                     const WorldPath& path);

}  // namespace scrutineer
