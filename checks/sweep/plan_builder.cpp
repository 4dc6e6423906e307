#include "checks/sweep/plan_builder.h"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>

#include "checks/sweep/offer.h"
#include "model/contract.h"
#include "model/user_text.h"

namespace scrutineer::sweep {
namespace {

// The sweep tries these bounds in order. The order has these reasons:
//   -  A preset with a preemption or an event follows the same preset without it. For a subject
//      without that fault, the two are equal and the second is dropped.
//   -  Two terms with a crash come early, since that proof makes it needless to validate two
//      smaller ones.
//   -  4 and 5 servers come after the faults. Few bugs need them, and a node program cannot reuse
//      its cached transitions for another size of cluster.
//   -  A power loss cannot reuse them either. Its first preset is small, so that even a short sweep
//      may prove it.
//   -  Clients multiply the states, so most presets have none. The ones with clients leave room for
//      an entry of each leader and for a put, and only a subject with clients gets them.
constexpr auto bounds_presets = std::to_array<BoundsPreset>({
    {.servers = 3, .terms = 1, .inputs = 2},
    {.servers = 2, .terms = 2, .entries = 2, .inputs = 4, .queue = 1},
    {.servers = 3, .terms = 1, .crashes = 1, .inputs = 2},
    {.servers = 2, .terms = 1, .crashes = 1, .inputs = 2, .switches = 1},
    {.servers = 3, .terms = 2, .inputs = 3, .is_likely = true},
    {.servers = 3, .terms = 2, .crashes = 1, .inputs = 3, .is_likely = true},
    {.servers = 3, .terms = 2, .entries = 3, .inputs = 3, .clients = 1, .is_likely = true},
    {.servers = 3, .terms = 1, .inputs = 2, .preemptions = 1},
    {.servers = 3, .terms = 2, .inputs = 3, .preemptions = 1, .is_likely = true},
    {.servers = 3, .terms = 1, .crashes = 1, .inputs = 2, .switches = 1},
    {.servers = 3, .terms = 1, .inputs = 2, .events = 1, .has_events_alone = true},
    {.servers = 4, .terms = 1, .inputs = 2},
    {.servers = 5, .terms = 1, .inputs = 2},
    {.servers = 3, .terms = 1, .inputs = 2, .queue = 2},
    {.servers = 2, .terms = 3, .entries = 2, .crashes = 1, .inputs = 8},
    {.servers = 3, .terms = 2, .entries = 2, .inputs = 4},
    {.servers = 3, .terms = 2, .entries = 3, .crashes = 1, .inputs = 3, .clients = 1},
    {.servers = 3, .terms = 3, .inputs = 4},
    {.servers = 3, .terms = 2, .entries = 3, .inputs = 4, .clients = 2},
    {.servers = 3, .terms = 2, .crashes = 1, .inputs = 3, .switches = 1},
    {.servers = 3, .terms = 2, .inputs = 3, .events = 1, .has_events_alone = true},
    {.servers = 3, .terms = 1, .entries = 3, .crashes = 1, .inputs = 12, .queue = 1},
    {.servers = 4, .terms = 2, .inputs = 3},
    {.servers = 3, .terms = 2, .entries = 2, .inputs = 24, .queue = 1},
    {.servers = 3, .terms = 4, .inputs = 6},
    {.servers = 3, .terms = 3, .entries = 2, .inputs = 6},
    {.servers = 3, .terms = 2, .entries = 3, .inputs = 8, .queue = 2},
    {.servers = 3, .terms = 2, .entries = 2, .crashes = 1, .inputs = 4},
    {.servers = 3, .terms = 2, .crashes = 2, .inputs = 3},
    {.servers = 3, .terms = 3, .crashes = 1, .inputs = 6},
    {.servers = 3, .terms = 3, .inputs = 4, .preemptions = 1},
    {.servers = 3, .terms = 2, .crashes = 1, .inputs = 3, .preemptions = 1},
    {.servers = 3, .terms = 2, .inputs = 3, .preemptions = 2},
    {.servers = 3, .terms = 2, .crashes = 1, .inputs = 3, .events = 2},
    {.servers = 3, .terms = 2, .entries = 3, .inputs = 3, .preemptions = 1, .clients = 1},
    {.servers = 3, .terms = 3, .entries = 3, .crashes = 1, .inputs = 6, .clients = 2},
    {.servers = 5, .terms = 2, .inputs = 3},
    {.servers = 3, .terms = 4, .entries = 2, .inputs = 8, .queue = 1},
    {.servers = 2, .terms = 4, .entries = 3, .crashes = 2, .inputs = 48, .queue = 2},
    {.servers = 3, .terms = 3, .entries = 3, .crashes = 1, .inputs = 12, .queue = 1},
    {.servers = 4, .terms = 3, .entries = 2, .crashes = 1, .inputs = 8, .queue = 1},
    {.servers = 5, .terms = 3, .entries = 2, .crashes = 1, .inputs = 8, .queue = 1},
    {.servers = 3, .terms = 4, .entries = 3, .crashes = 2, .inputs = 48, .queue = 2},
});

// A walk is as cheap in wide bounds as in narrow ones.
constexpr BoundsPreset recovery_preset = {.servers = 3,
                                          .terms = 4,
                                          .entries = 3,
                                          .crashes = 2,
                                          .inputs = 48,
                                          .queue = 2,
                                          .preemptions = 2,
                                          .events = 1};

}  // namespace

PlanBuilder::PlanBuilder(const Target& its_target, Assignments varied, Assignments raised)
    : target(its_target),
      plan{.varied = std::move(varied), .raised = std::move(raised)},
      fixed_(target.fixed) {
  for (const auto& [key, value] : plan.varied) fixed_.insert(key);
}

Check PlanBuilder::check_with(Assignments more) const {
  std::erase_if(more, [&](const auto& one) { return is_fixed(one.first); });
  more.insert(more.begin(), plan.varied.begin(), plan.varied.end());
  more.insert(more.end(), plan.raised.begin(), plan.raised.end());
  more.insert(more.end(), plan.guessed.begin(), plan.guessed.end());
  return target.check_with(more);
}

bool PlanBuilder::is_fixed(std::string_view key) const { return fixed_.contains(std::string(key)); }

// ---- axes

void PlanBuilder::push(Axis axis, Column column) {
  SCRUTINEER_REQUIRES(!axis.values.empty() && plan.axes.empty() == (axis.key() == "servers"));
  axis.index = plan.axes.size();
  plan.axes.push_back(std::move(axis));
  columns_.push_back(column);
}

// Gives the axis the values that the presets have in this column, clamped to the setting's range.
void PlanBuilder::add_column(Axis axis, const Setting& setting, Column column) {
  std::set<int> values;
  for (const BoundsPreset& one : bounds_presets) {
    values.insert(std::clamp(column.first + one.*column.member, setting.min, setting.max));
  }
  axis.values.assign(values.begin(), values.end());
  push(std::move(axis), column);
}

void PlanBuilder::add(const Check& check, std::string_view key, int BoundsPreset::* column,
                      int first) {
  const Setting* const setting = find_setting(check.settings.table(), key);
  if (setting != nullptr && !is_fixed(key))
    add_column({{std::string(key)}, {}}, *setting, {column, first});
}

void PlanBuilder::add(const Check& check, Fault fault) {
  const Setting* const setting = row_of(fault).setting_in(check.settings.table());
  if (setting == nullptr || is_fixed(setting->key)) return;
  const auto column = fault == Fault::crash        ? &BoundsPreset::crashes
                      : fault == Fault::preemption ? &BoundsPreset::preemptions
                      : row_of(fault).is_switch()  ? &BoundsPreset::switches
                                                   : &BoundsPreset::events;
  add_column({{std::string(setting->key)}, {}, fault}, *setting, {column});
}

void PlanBuilder::add(Axis axis) {
  const bool is_passed = axis.may_exceed_users_bound && target.fixed.contains(axis.key());
  if (is_passed || !is_fixed(axis.key())) push(std::move(axis), {});
}

void PlanBuilder::keep_servers(const Check& usual) {
  if (plan.axes.empty()) push({{"servers"}, {usual.settings["servers"]}}, {});
}

// Hiding a counter saves far more states than a budget on its input does. Spot checks later test
// each value that the hidden member has had.
void PlanBuilder::leave_out_counters(const Assignments& probe) {
  constexpr std::size_t counters_max = 4;
  while (plan.guessed.size() < counters_max) {
    const Check check = check_with(probe);
    const Offer::Growth found = offer_of(check).growth(check);
    const std::string& key = found.key_to_leave_out;
    if (key.empty() || is_fixed(key) || has_key(plan.raised, key) || has_key(plan.guessed, key))
      return;
    plan.guessed.emplace_back(key, "true");
    plan.notes.push_back(
        printable(fmt::format("a member of the state only grows, so the sweep sets {0}; if the "
                              "code depends on it, pass --set {0}=false",
                              key)));
  }
}

// This repeats, because a budget on one input may reveal that another input also causes growth.
void PlanBuilder::add_budgets(Assignments probe) {
  constexpr const char* probing_budget = "8";
  std::vector<std::string> keys;
  std::string growth;
  for (std::size_t known = SIZE_MAX; std::exchange(known, keys.size()) != keys.size();) {
    const Check check = check_with(probe);
    const Offer::Growth found = offer_of(check).growth(check);
    if (known == 0 && !found.inputs.empty()) plan.notes.push_back("what grows is " + found.text);
    growth = found.text;
    for (const std::string& input : found.inputs) {
      const std::string key = fmt::format("{}{}", kit::budget_prefix, input);
      const std::size_t budgets = kit::bounds_of(check.settings).max_inputs.size();
      if (is_fixed(key) || std::ranges::count(keys, key) > 0 ||
          budgets + keys.size() - known >= kit::budgets_max) {
        continue;
      }
      keys.push_back(key);
      probe.emplace_back(key, probing_budget);
      plan.notes.push_back(fmt::format("the input {} has no end, so {} bounds it", printable(input),
                                       printable(key)));
    }
  }
  if (!growth.empty()) plan.notes.push_back("nothing ends the growth of " + growth);
  if (keys.empty()) return;
  add_column({std::move(keys), {}}, kit::budget_setting(kit::budget_prefix),
             {&BoundsPreset::inputs});
}

// ---- the finished plan

BoundsPlan PlanBuilder::finish(const Check& usual) {
  SCRUTINEER_REQUIRES(!plan.axes.empty());
  list_fixed(usual.settings);
  list_bounds();
  plan.recovery = {.bounds = bounds_for(recovery_preset)};
  return std::move(plan);
}

void PlanBuilder::list_fixed(Settings usual) {
  const kit::Bounds bounds = kit::bounds_of(usual);
  if (!bounds.failing_links.empty())
    usual.set(setting_named(usual.table(), "max_cuts"), bounds.max_cuts);
  for (const Setting& setting : usual.table()) {
    const std::string key(setting.key);
    const auto has_it = [&](const Axis& axis) { return std::ranges::count(axis.keys, key) > 0; };
    const bool matters = key == "network" || key == "max_cuts" || key == "timeouts" ||
                         (key == "failing_links" && !bounds.failing_links.empty()) ||
                         setting.says_any || (key.starts_with("max_") && is_fixed(key)) ||
                         (key.starts_with(kit::budget_prefix) && usual.get(setting) != no_bound);
    if (!matters || has_key(plan.varied, key) || std::ranges::any_of(plan.axes, has_it)) continue;
    plan.fixed.emplace_back(key, value_text(setting, usual));
  }
}

Bounds PlanBuilder::bounds_for(const BoundsPreset& preset) const {
  Bounds bounds(plan.axes.size());
  for (const Axis& axis : plan.axes) {
    const Column& column = columns_[axis.index];
    if (column.member == nullptr) continue;
    const auto position =
        std::ranges::lower_bound(axis.values, column.first + preset.*column.member);
    bounds = bounds.with(axis, std::min(static_cast<std::size_t>(position - axis.values.begin()),
                                        axis.last_position()));
  }
  return bounds;
}

void PlanBuilder::list_bounds() {
  const auto add_once = [](std::vector<Bounds>& all, const Bounds& bounds) {
    if (std::ranges::count(all, bounds) == 0) all.push_back(bounds);
  };
  for (const BoundsPreset& preset : bounds_presets) {
    const auto lacks = [&](int BoundsPreset::* column) {
      return preset.*column > 0 && std::ranges::count(columns_, column, &Column::member) == 0;
    };
    if (lacks(&BoundsPreset::switches) || lacks(&BoundsPreset::clients)) continue;
    BoundsPreset common = preset;
    if (preset.has_events_alone) common.events = 0;
    add_once(plan.bounds_to_try, bounds_for(common));
    if (preset.is_likely) add_once(plan.likely, bounds_for(common));
    for (const Axis& axis : plan.axes) {
      if (preset.has_events_alone && axis.is_event())
        add_once(plan.bounds_to_try, plan.with_one_more(bounds_for(common), axis));
    }
  }
}

}  // namespace scrutineer::sweep
