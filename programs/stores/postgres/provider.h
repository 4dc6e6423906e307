// PostgreSQL, on a real server. Begin reading here.
//
// provider -> step -> engine -> database -> replay -> server
#pragma once

#include "programs/stores/store.h"

namespace scrutineer::postgres {

/// The paths of migrations begin at `folder`.
[[nodiscard]] std::unique_ptr<stores::Provider> make_provider(const std::filesystem::path& folder);

}  // namespace scrutineer::postgres
