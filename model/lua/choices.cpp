#include "model/lua/choices.h"

#include <map>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "model/servers.h"

namespace scrutineer::script {
namespace {

using Choices = std::pair<std::vector<std::string>, std::map<std::string, int>>;

struct Known {
  std::mutex mutex;
  std::map<Choices, unsigned> numbers;
  std::vector<const Choices*> all;  // by number, less 1
};
Known& known() {
  static Known all;
  return all;
}

}  // namespace

kit::Extent extent_of(const Configuration& configuration) {
  kit::Extent extent{configuration.servers, configuration.max_term};
  if (configuration.guards_off.empty() && configuration.settings.empty()) return extent;
  const std::lock_guard lock(known().mutex);
  const auto next = static_cast<unsigned>(known().all.size()) + 1;
  const auto [place, is_new] =
      known().numbers.emplace(Choices(configuration.guards_off, configuration.settings), next);
  if (is_new) known().all.push_back(&place->first);
  extent.parts = place->second;
  return extent;
}

Configuration configuration_of(const kit::Extent& extent) {
  Configuration configuration{extent.servers, extent.terms, {}, {}};
  if (extent.parts == kit::all_parts) configuration.named = servers_max;
  if (extent.parts == 0 || extent.parts == kit::all_parts) return configuration;
  const std::lock_guard lock(known().mutex);
  const Choices& choices = *known().all.at(extent.parts - 1);
  configuration.guards_off = choices.first;
  configuration.settings = choices.second;
  return configuration;
}

}  // namespace scrutineer::script
