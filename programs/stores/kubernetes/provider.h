// Plays the API server of Kubernetes. `objects.h` has its rules, `server.h` serves whole clients,
// and `calls.h` serves a search.
#pragma once

#include "programs/stores/store.h"

namespace scrutineer::stores::kubernetes {

[[nodiscard]] std::unique_ptr<Provider> make_provider();

}  // namespace scrutineer::stores::kubernetes
