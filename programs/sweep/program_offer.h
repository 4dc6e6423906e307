// Tells a sweep the bounds, faults and strategies of a node program. Nodes that elect among peers
// get the default strategy, with more faults than a model has. Nodes with a service get
// `margins.h`.
#pragma once

#include <memory>

#include "checks/sweep/offer.h"
#include "programs/checked_program.h"

namespace scrutineer::node {

[[nodiscard]] std::shared_ptr<const sweep::Offer> sweep_offer_of(
    const std::shared_ptr<CheckedProgram>& program);

}  // namespace scrutineer::node
