// Plays Redis on the real redis-server. `calls.h` serves a search, and `sessions.h` a simulation.
#pragma once

#include "programs/stores/store.h"

namespace scrutineer::redis {

/// Throws kit::Refusal if Redis is missing or too old.
[[nodiscard]] std::unique_ptr<stores::Provider> make_provider();

}  // namespace scrutineer::redis
