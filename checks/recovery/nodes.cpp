#include "checks/recovery/nodes.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "checks/liveness/futures.h"
#include "model/user_text.h"

namespace scrutineer::recovery {
namespace {

const kit::FieldPlace* member_of(const kit::Protocol& rules, std::string_view name,
                                 kit::FieldKind kind) {
  for (const kit::FieldPlace& field : rules.node_fields()) {
    if (field.name == name && field.kind == kind) return &field;
  }
  return nullptr;
}

bool shows_roles(const kit::Protocol& rules) {
  const kit::FieldPlace* const role = member_of(rules, "role", kit::FieldKind::choice);
  return role != nullptr && std::ranges::any_of(role->words, is_leader_word);
}

// Lifts the budgets of inputs, except for budgets of 0: with these the user has disabled an input.
kit::Machine fault_free_machine(std::shared_ptr<const kit::Protocol> rules, kit::Bounds bounds) {
  bounds.network = kit::Network::fifo;
  bounds.max_queue = bounds.max_crashes = 255;
  bounds.max_cuts = 0;
  bounds.needs_suspicion = false;
  std::erase_if(bounds.max_inputs, [](const auto& one) { return one.second > 0; });
  return {std::move(rules), bounds};
}

}  // namespace

Stage::Stage(const kit::Machine& plain) : machine(plain.remembering()) {
  for (const Action& input : machine.all_inputs()) inputs[at(input.server)].push_back(input);
}

Nodes::Nodes(const served::Settings& its_settings)
    : Nodes(its_settings, served::with_many_terms(its_settings).rules) {}

Nodes::Nodes(const served::Settings& its_settings,
             std::shared_ptr<const kit::Protocol> beyond_bounds)
    : settings(its_settings),
      with_faults(*its_settings.machine),
      fault_free(fault_free_machine(std::move(beyond_bounds), its_settings.machine->bounds())) {}

NodeStatus Nodes::status(const Stage& stage, kit::Value node) const {
  using kit::FieldKind;
  const kit::Protocol& rules = stage.machine.protocol();
  const auto number = [&](std::string_view name, FieldKind kind) -> std::uint64_t {
    const kit::FieldPlace* const field = member_of(rules, name, kind);
    return field == nullptr ? 0 : field->number_in(node);
  };
  const kit::FieldPlace* const role = member_of(rules, "role", FieldKind::choice);
  if (role == nullptr || !rules.is_up(node)) return {};
  const std::string_view word = role->words[role->number_in(node)];
  const auto log = kit::Entries::from_mask(number("log", FieldKind::entries));
  return {role_of(word, is_leader_word(word)), number("term", FieldKind::term), at(log.size()),
          log.last_term(), number("commit", FieldKind::number)};
}

World Nodes::to_fault_free(const World& state_with_faults) const {
  return served::moved(with_faults.machine, state_with_faults, fault_free.machine);
}

std::vector<Action> Nodes::variants_of(const Action& step, kit::StepVariant step_variant) const {
  const kit::ActionKinds& kinds = with_faults.machine.kinds();
  std::vector<Action> all;
  for (unsigned kind = kinds.torn; kind < kinds.count && kinds.is_delivery(step.kind); ++kind) {
    if (kinds.step_variant[kind] == step_variant) all.push_back({kind, no_server, step.message});
  }
  return all;
}

// A bound of 0 does not count: it disables a part of the protocol on purpose.
std::string Nodes::bound_against(const World& world, const Action& step) const {
  const auto is_bound = [&](const kit::Condition& one) {
    const Setting* const row = find_setting(settings.values.table(), one.setting);
    return one.setting.starts_with("max_") && (row == nullptr || settings.values.get(*row) != 0);
  };
  for (const auto& [i, event] : fault_free.machine.events_of(world, step)) {
    kit::TurnNotes notes;
    notes.has_texts = false;
    if (fault_free.machine.protocol().turn(i, world.node[at(i)], event, &notes).is_possible)
      continue;
    std::erase_if(notes.needs, [](const kit::Condition& one) { return one.is_met(); });
    const bool is_only_bound = !notes.needs.empty() && std::ranges::all_of(notes.needs, is_bound);
    return is_only_bound ? std::string(notes.needs.front().setting) : "";
  }
  return "";
}

std::string Nodes::cut_in(const World& before, const Action& step) const {
  const kit::Protocol& rules = fault_free.machine.protocol();
  if (rules.abilities().cut_log == nullptr) return "";
  for (const auto& [i, event] : fault_free.machine.events_of(before, step)) {
    kit::TurnNotes notes;
    (void)rules.turn(i, before.node[at(i)], event, &notes);
    if (!notes.cut.empty()) return rules.abilities().cut_log->name_of_bound(notes.cut);
  }
  return "";
}

std::vector<std::string> Nodes::waits(const World& world, ServerId i) const {
  const kit::Machine& machine = fault_free.machine;
  for (const Action& input : fault_free.inputs[at(i)]) {
    if (!fault_free.is_timeout(input) || !bound_against(world, input).empty()) continue;
    const std::string refusal = kit::conditions_of(machine, world, input).refusal();
    const std::string place =
        settings.rulebook->catalogue.place_of_step(machine.kinds().names[input.kind]);
    return {fmt::format("{}{} is {}", kit::describe(machine, input),
                        place.empty() ? "" : " (" + place + ")",
                        refusal.empty() ? "possible" : "not possible, as " + refusal)};
  }
  return {};
}

std::string obstacle_to_recovery(const served::Settings& settings) {
  const Catalogue& catalogue = settings.rulebook->catalogue;
  if (std::ranges::count(catalogue.properties, recovers_name, &PropertyText::name) > 0) {
    return "the protocol has a property of its own by that name";
  }
  if (catalogue.leaves_states_out) return "its walks do not stay within a constraint";
  if (kit::has_relative_terms(settings.values)) return "its walks need bounded terms";
  return shows_roles(*settings.rules) ? "" : R"(its nodes have no role "leader")";
}

}  // namespace scrutineer::recovery
