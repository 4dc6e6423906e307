// Plays etcd: version 3 by gRPC and by its gateway, and version 2. The data are in `data.h`, and
// this file's source has the connections and their watches.
#pragma once

#include "programs/stores/store.h"

namespace scrutineer::stores::etcd {

[[nodiscard]] std::unique_ptr<Provider> make_provider();

}  // namespace scrutineer::stores::etcd
