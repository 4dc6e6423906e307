// The list of stores. `node::hosted_stores` has their names for the wire.
#include "model/contract.h"
#include "programs/stores/etcd/provider.h"
#include "programs/stores/kubernetes/provider.h"
#include "programs/stores/postgres/provider.h"
#include "programs/stores/redis/provider.h"
#include "programs/stores/store.h"
#include "programs/stores/zookeeper/provider.h"

namespace scrutineer::stores {

std::unique_ptr<Provider> provider_of(std::string_view name, const std::filesystem::path& folder) {
  if (name == "redis") return redis::make_provider();
  if (name == "kubernetes") return kubernetes::make_provider(folder);
  if (name == "etcd") return etcd::make_provider();
  if (name == "zookeeper") return zookeeper::make_provider();
  SCRUTINEER_REQUIRES(name == "postgres");
  return postgres::make_provider(folder);
}

}  // namespace scrutineer::stores
