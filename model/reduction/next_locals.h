// Where a node may go from each of its local states, whatever the others do.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "model/packed/tables.h"

namespace scrutineer::kit {

/// By local state of the node: those that one event may lead to, in the order of their values,
/// itself left out.
using NextLocals = std::vector<std::vector<std::uint32_t>>;
[[nodiscard]] NextLocals next_locals(const Tables& tables, ServerId i);

/// Whether a delivery that is not possible does something all the same, for a bound withholds it;
/// null for no such delivery.
using Withheld = std::function<bool(ServerId to, Value node, Value message)>;

}  // namespace scrutineer::kit
