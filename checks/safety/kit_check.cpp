#include "checks/safety/kit_check.h"

#include <fmt/format.h>

#include "checks/safety/kit_reductions.h"
#include "checks/safety/packed_check.h"
#include "properties/rebound.h"

namespace scrutineer {

using kit::Cluster;
using kit::ReadableModel;

namespace {

PackedCheck packed(const ReadableModel& model, const std::vector<Property<Cluster>>& properties) {
  const auto tables = kit::tables_of(model.machine());
  require_narrow(*tables);
  return {model, properties, tables};
}

}  // namespace

std::vector<Property<kit::World>> on_worlds(const std::vector<Property<Cluster>>& properties) {
  return rebound<kit::World>(properties,
                             [](const kit::World& world) -> const Cluster& { return world; });
}

void require_narrow(const kit::Tables& tables) {
  const BitLayout& bits = tables.layout().bits;
  if (bits.word_count() <= kit::state_words_max) return;
  throw StateTooWide(fmt::format("a state needs {} bits, at most {} are supported",
                                 bits.bit_count(), kit::state_words_max * 64));
}

Outcome<ReadableModel> check(const ReadableModel& model,
                             const std::vector<Property<Cluster>>& properties,
                             const CheckOptions& options, const ReductionNames& names,
                             const std::vector<Property<Cluster>>& within) {
  PackedCheck asked = packed(model, properties);
  asked.reductions = find_reductions(asked.tables, names);
  asked.within = within;
  return run(asked, options);
}

SimulationOutcome<ReadableModel> simulate(const ReadableModel& model,
                                          const std::vector<Property<Cluster>>& properties,
                                          const SimulationOptions& options,
                                          const std::vector<Property<Cluster>>& within) {
  PackedCheck asked = packed(model, properties);
  asked.within = within;
  return walk(asked, options);
}

}  // namespace scrutineer
