// Plays ZooKeeper for whole clients on sockets. It has no calls for a search. The server is in
// `server.h`, and this file's source tells who holds the grant.
//
// The answer to hello has `"sockets":true` and "zookeeper":{"lease":PATH,"epoch":SECONDS}. `lease`
// is the path of the election, and the view has `holder` and `ttl`. In a search, a node must answer
// with `unsupported` and `search_only` before it calls the store.
#pragma once

#include "programs/stores/store.h"

namespace scrutineer::stores::zookeeper {

[[nodiscard]] std::unique_ptr<Provider> make_provider();

}  // namespace scrutineer::stores::zookeeper
