// Plays ZooKeeper for whole clients on sockets. It has no calls for a search. The server is in
// `server.h`, and this file's source tells who holds the grant.
#pragma once

#include "programs/stores/store.h"

namespace scrutineer::stores::zookeeper {

[[nodiscard]] std::unique_ptr<Provider> make_provider();

}  // namespace scrutineer::stores::zookeeper
