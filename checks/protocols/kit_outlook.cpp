// The outlook (`check/outlook.h`) on traces of any protocol of the kit.
#include "checks/safety/outlook.h"

#include <memory>
#include <optional>
#include <tuple>
#include <utility>
#include <vector>

#include "checks/protocols/kit_subject.h"
#include "checks/safety/kit_check.h"
#include "checks/safety/kit_properties.h"

namespace scrutineer::served {

std::vector<Outlook> outlook_on(const TraceFile& trace, std::uint64_t states_max) {
  const Settings& settings = trace.settings;
  std::vector<Property<kit::Cluster>> asked = settings.services->clusters(extent_of(settings));
  std::erase_if(asked, [&](const auto& one) { return one.name != trace.property; });
  const auto tables = kit::tables_of(*settings.machine);
  const kit::Reductions reductions = find_reductions(
      tables,
      plan_reductions(*settings.machine, asked, all_reductions(*settings.services)).in_force);
  const PackedSpace space(tables, reductions);
  std::vector<PackedSpace::State> moments = {space.pack(trace.path.initial)};
  for (const auto& step : trace.path.steps) moments.push_back(space.pack(step.second));
  constexpr std::size_t count = std::tuple_size_v<PackedSpace::State>;
  return outlook_of(space, on_packed<count>(tables, reductions.symmetry, asked).at(0), moments,
                    states_max);
}

}  // namespace scrutineer::served
