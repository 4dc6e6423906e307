#include "checks/safety/kit_check.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "checks/safety/packed_check.h"
#include "explorer/base/small_search.h"
#include "properties/property.h"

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

namespace {

using kit::Cluster;

constexpr std::array<ReductionText, 3> reduction_texts = {
    ReductionText{"dead-parts", "messages that can make no difference any more are dropped"},
    ReductionText{"facts", "messages that amount to the same are one"},
    ReductionText{"symmetry", "states that differ in the numbering of the servers are kept once"}};

// Why a property needs servers to keep their names, by the first states that there are: "" if none
// does. (A search looks at all of them.)
std::string name_dependence(const kit::Machine& machine, const kit::Symmetry& symmetry,
                            const std::vector<Property<Cluster>>& properties) {
  constexpr std::size_t states_max = 100;
  const auto is_same = [&](const Property<Cluster>& property, const Cluster& before,
                           const Cluster& after) {
    const auto ask = [&](const Cluster& one, const Cluster& next) {
      return property.holds ? property.holds(next) : property.holds_on_step(one, next);
    };
    const bool answer = ask(before, after);
    if (property.tells_names && !property.tells_names()) return true;
    for (std::size_t k = 1; k < symmetry.count(); ++k) {
      const kit::NewNames& to = symmetry.names(k);
      const kit::Protocol& protocol = machine.protocol();
      if (ask(renamed(protocol, before, to), renamed(protocol, after, to)) != answer) return false;
    }
    return true;
  };
  std::string found;
  SmallSearch<kit::World> search(machine.initial());
  while (found.empty() && search.size() < states_max && search.next()) {
    machine.for_each_step(search.state(), [&](const kit::Action&, const kit::World& next) {
      if (!search.add(next)) return;
      for (const auto& one : properties) {
        if (!is_same(one, search.state(), next)) found = one.name + " tells servers apart";
      }
    });
  }
  return found;
}

}  // namespace

kit::Reductions find_reductions(const std::shared_ptr<const kit::Tables>& tables,
                                const ReductionNames& names, const kit::Withheld& withheld) {
  kit::Reductions reductions;
  if (has_reduction(names, reduction_texts[0].name)) {
    reductions.dead_messages = std::make_shared<const kit::DeadMessages>(*tables, withheld);
  }
  if (has_reduction(names, reduction_texts[1].name)) {
    reductions.facts = std::make_shared<const kit::Facts>(*tables, withheld);
    if (!reductions.facts->obstacle().empty()) reductions.facts = nullptr;
  }
  if (has_reduction(names, reduction_texts[2].name)) {
    reductions.symmetry = std::make_shared<const kit::Symmetry>(tables, reductions.facts);
  }
  return reductions;
}

std::span<const ReductionText> kit_reductions() { return reduction_texts; }

ReductionPlan plan_reductions(const kit::Machine& machine,
                              const std::vector<Property<Cluster>>& properties,
                              const ReductionNames& names) {
  ReductionPlan plan;
  if (names.empty()) return plan;
  const auto tables = kit::tables_of(machine);
  require_narrow(*tables);
  const auto decide = [&](const ReductionText& text, std::string obstacle) {
    if (obstacle.empty()) {
      plan.in_force.emplace_back(text.name);
    } else {
      plan.switched_off.push_back({std::string(text.name), std::move(obstacle)});
    }
  };
  const auto reader = std::find_if(properties.begin(), properties.end(),
                                   [](const auto& one) { return one.reads_messages; });
  const std::string watched =
      reader == properties.end() ? "" : reader->name + " speaks of messages in flight";
  if (has_reduction(names, reduction_texts[0].name)) {
    const bool is_any = !watched.empty() || kit::DeadMessages(*tables).is_any();
    decide(reduction_texts[0], is_any ? watched : "no message ever dies");
  }
  if (has_reduction(names, reduction_texts[1].name)) {
    decide(reduction_texts[1], watched.empty() ? kit::Facts(*tables).obstacle() : watched);
  }
  if (has_reduction(names, reduction_texts[2].name)) {
    const kit::Symmetry symmetry(tables);
    std::string obstacle = symmetry.obstacle();
    if (obstacle.empty()) obstacle = name_dependence(machine, symmetry, properties);
    decide(reduction_texts[2], std::move(obstacle));
  }
  return plan;
}

}  // namespace scrutineer
