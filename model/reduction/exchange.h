// Whether two servers may be exchanged: whether a protocol's rules stay what they are.
#pragma once

#include <optional>

#include "model/kit/renaming.h"
#include "model/packed/tables.h"

namespace scrutineer::kit {

/// What exchanging servers a and a + 1 makes of all numbers; nothing if some rule tells them apart.
/// `same`: the renaming that changes no name.
[[nodiscard]] std::optional<Renaming> exchanged(const Tables& tables, const Renaming& same,
                                                ServerId a);

}  // namespace scrutineer::kit
