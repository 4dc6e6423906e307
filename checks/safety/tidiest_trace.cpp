#include "checks/safety/tidiest_trace.h"

#include <algorithm>
#include <span>
#include <utility>

#include "checks/safety/shortest.h"
#include "traces/text/hash.h"

namespace scrutineer {
namespace {

// Who acts; nobody where all do, or where something arrives at a service.
ServerId acting_in(const kit::Machine& machine, const kit::Action& action) {
  if (machine.kinds().is_delivery(action.kind)) {
    const kit::Envelope envelope = machine.protocol().envelope(action.message);
    return machine.protocol().service_of(envelope.type) < 0 ? envelope.to : no_server;
  }
  const kit::InputText* const common = machine.common_input(action);
  if (common == nullptr || !common->chooses_one) return action.server;
  ServerId chosen = 1;
  while (!action.chosen.contains(chosen)) ++chosen;
  return chosen;
}

Path<kit::ReadableModel> readable(const PackedSpace& space, const Path<PackedSpace>& path) {
  Path<kit::ReadableModel> told{{space.unpack(path.initial), {}}};
  for (const auto& [action, state] : path.steps) {
    told.steps.emplace_back(space.unpack(action), space.unpack(state));
  }
  return told;
}

// `readable_action` turns an action of the space into the machine's.
template <class Space, class Readable>
ActionTerms<Space> terms_of(const kit::Machine& machine, const Readable& readable_action) {
  using Step = typename Space::Action;
  ActionTerms<Space> terms;
  terms.actors = static_cast<std::size_t>(machine.bounds().servers);
  terms.actor = [&machine, readable_action](const Step& step) {
    return static_cast<Actor>(acting_in(machine, readable_action(step)));
  };
  terms.is_fault = [&machine](const Step& step) { return machine.kinds().is_fault(step.kind); };
  terms.kind = [&machine, readable_action](const Step& step) {
    return step_kind(kit::describe(machine, readable_action(step)));
  };
  terms.others = [&machine, readable_action](const Step& step) -> std::uint32_t {
    const kit::Action action = readable_action(step);
    const std::uint32_t all = (2U << static_cast<unsigned>(machine.bounds().servers)) - 1;
    if (machine.common_input(action) != nullptr) return all;
    if (!machine.kinds().is_input(action.kind)) return 0;
    const kit::InputText& input =
        machine.protocol().inputs()[machine.kinds().input_of(action.kind)];
    return input.service >= 0 ? 1U : 0U;
  };
  return terms;
}

}  // namespace

std::optional<Shortest<kit::ReadableModel>> tidiest_readable(
    const kit::ReadableModel& model, const Property<kit::Cluster>& property, std::size_t length,
    const std::function<bool(std::size_t level, const kit::World&)>& contains,
    const WalkLimits& limits) {
  ShortestView<kit::ReadableModel> view{length, contains, {}};
  if (property.kind == PropertyKind::step_invariant) {
    view.is_last_step = [&](const kit::World& before, const kit::World& after) {
      return !property.holds_on_step(before, after);
    };
  }
  const auto terms = terms_of<kit::ReadableModel>(model.machine(), std::identity());
  return shortest_of(model, view, terms, limits);
}

TidiestTraces::TidiestTraces(const PackedCheck& check) : check_(check) {}
TidiestTraces::~TidiestTraces() = default;

ActionTerms<PackedSpace> TidiestTraces::terms_for(const PackedSpace& space,
                                                  const Property<kit::Cluster>& property) const {
  ActionTerms<PackedSpace> terms =
      terms_of<PackedSpace>(check_.model.machine(),
                            [&space](const kit::PackedAction& step) { return space.unpack(step); });
  // A search under symmetry has compared the property's answers under all names.
  const bool is_known = check_.orbits != nullptr && property.is_symmetric;
  if (is_known || check_.reductions.symmetry != nullptr) add_renamings(space, terms);
  return terms;
}

void TidiestTraces::add_renamings(const PackedSpace& space, ActionTerms<PackedSpace>& terms) const {
  const kit::Machine& machine = check_.model.machine();
  terms.canonical = [this, &machine](const PackedSpace::State& state, ActorNames& names) {
    PackedSpace::State words = state;
    const kit::ServerOrder order = check_.orbits != nullptr
                                       ? check_.orbits->represent(words)
                                       : check_.reductions.symmetry->rename_least(words);
    for (std::size_t place = 1; place <= at(machine.bounds().servers); ++place) {
      names.set(order[place], static_cast<Actor>(place));
    }
    return words;
  };
  const std::vector<CycleType> types = cycle_types(machine.bounds().servers);
  // From a state that tells servers apart, a path with other names is another one.
  const kit::World start = machine.initial();
  const kit::Cluster& initial = start;
  const bool is_symmetric = std::all_of(types.begin(), types.end(), [&](const CycleType& type) {
    return kit::renamed(machine.protocol(), initial, type.names) == initial;
  });
  if (!is_symmetric || machine.protocol().has_opaque_values()) return;
  for (std::size_t k = 1; k < types.size(); ++k) {
    const auto fixes = [&space, &machine, names = types[k].names](const auto& action) {
      const kit::Action one = space.unpack(action);
      return kit::renamed(machine, one, names) == one;
    };
    terms.renamings.push_back({types[k].size, fixes});
  }
}

std::optional<Shortest<kit::ReadableModel>> TidiestTraces::of(std::size_t property,
                                                              std::size_t length,
                                                              const Contains& contains,
                                                              const WalkLimits& limits) const {
  if (space_ == nullptr) space_ = std::make_unique<const PackedSpace>(check_.tables);
  const PackedSpace& space = *space_;
  const Property<kit::Cluster>& asked = check_.properties.at(property);
  ShortestView<PackedSpace> view{length, contains, {}};
  if (asked.kind == PropertyKind::step_invariant) {
    view.is_last_step = [&](const PackedSpace::State& before, const PackedSpace::State& after) {
      return !asked.holds_on_step(space.unpack(before), space.unpack(after));
    };
  }
  auto found = shortest_of(space, view, terms_for(space, asked), limits);
  if (!found) return std::nullopt;
  Shortest<kit::ReadableModel> shortest{readable(space, found->path), std::move(found->count)};
  for (const Path<PackedSpace>& other : found->others) {
    shortest.others.push_back(readable(space, other));
  }
  return shortest;
}

namespace {

std::uint64_t factorial(int n) {
  return n < 2 ? 1 : static_cast<std::uint64_t>(n) * factorial(n - 1);
}

// n! / (product of the lengths, and of the factorials of how often each occurs).
std::uint64_t renamings_of_type(std::span<const int> lengths, int servers) {
  std::uint64_t alike = 1;
  for (const int length : lengths) alike *= static_cast<std::uint64_t>(length);
  for (int length = 1; length <= servers; ++length) {
    alike *= factorial(static_cast<int>(std::count(lengths.begin(), lengths.end(), length)));
  }
  return factorial(servers) / alike;
}

CycleType type_of(std::span<const int> lengths, int servers) {
  CycleType type{{}, renamings_of_type(lengths, servers)};
  int first = 1;
  for (const int length : lengths) {
    for (int k = 0; k < length; ++k) {
      type.names[at(first + k)] = static_cast<std::uint8_t>(first + (k + 1) % length);
    }
    first += length;
  }
  return type;
}

// Every way to write `left` as a sum of lengths, none above the one before.
void add_types(std::vector<int>& lengths, int left, int greatest, int servers,
               std::vector<CycleType>& types) {
  if (left == 0) types.push_back(type_of(lengths, servers));
  for (int length = 1; length <= std::min(left, greatest); ++length) {
    lengths.push_back(length);
    add_types(lengths, left - length, length, servers, types);
    lengths.pop_back();
  }
}

}  // namespace

std::vector<CycleType> cycle_types(int servers) {
  std::vector<CycleType> types;
  std::vector<int> lengths;
  add_types(lengths, servers, servers, servers, types);
  return types;
}

}  // namespace scrutineer
