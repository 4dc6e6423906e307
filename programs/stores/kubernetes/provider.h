// Plays the API server of Kubernetes. `objects.h` has its rules, `server.h` serves whole clients,
// and `calls.h` serves a search.
#pragma once

#include "programs/stores/store.h"

namespace scrutineer::stores::kubernetes {

/// The paths of the files with objects begin at `folder`.
[[nodiscard]] std::unique_ptr<Provider> make_provider(const std::filesystem::path& folder);

}  // namespace scrutineer::stores::kubernetes
