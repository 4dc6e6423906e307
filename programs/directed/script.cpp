#include "programs/directed/script.h"

#include <algorithm>
#include <climits>
#include <utility>

namespace scrutineer::node {
namespace {

FaultProfile slow_profile(ScriptDice& dice, int calls) {
  return {.calls = calls,
          .is_slow = dice.frequency(odds::renewal_is_slow),
          .is_served_late = dice.frequency(odds::renewal_is_served_late),
          .fails = dice.frequency(odds::renewal_fails),
          .takes_effect = dice.frequency(odds::renewal_takes_effect),
          .pauses = dice.frequency(odds::renewal_pauses),
          .misses_ticks = dice.frequency(odds::renewal_misses_ticks)};
}

FaultProfile failing_profile(ScriptDice& dice, int calls) {
  return {.calls = calls,
          .is_slow = dice.frequency(odds::outage_is_slow),
          .is_served_late = dice.frequency(odds::outage_is_served_late),
          .fails = dice.frequency(odds::outage_fails),
          .spared = dice.one_in(odds::outage_spares_calls) ? 1 + dice.below(2) : 0,
          .takes_effect = dice.frequency(odds::outage_takes_effect),
          .pauses = dice.frequency(odds::outage_pauses),
          .misses_ticks = dice.frequency(odds::outage_misses_ticks)};
}

std::vector<FaultProfile> lasting_fault_profiles(ScriptDice& dice, int handover_ticks) {
  std::vector<FaultProfile> profiles = {{.calls = dice.below(7)}};
  if (dice.one_in(odds::early_outage))
    profiles.push_back(failing_profile(dice, 1 + dice.below(handover_ticks)));
  profiles.push_back(slow_profile(dice, 1 + dice.below(2)));
  profiles.push_back(failing_profile(dice, 0));
  return profiles;
}

std::vector<FaultProfile> transient_fault_profiles(ScriptDice& dice) {
  std::vector<FaultProfile> profiles = {{.calls = 1 + dice.below(6)}, {}, {}};
  profiles[1] =
      dice.one_in(odds::transient_fault_is_slow) ? slow_profile(dice, 2) : failing_profile(dice, 1);
  return profiles;
}

// A few calls fail, and the next one reaches the store as late as it can. By then the lease
// may be a rival's.
void end_with_late_call(ScriptDice& dice, int handover_ticks, Script& script) {
  const int failures =
      dice.one_in(odds::many_failures_first) ? dice.below(handover_ticks) : 1 + dice.below(2);
  script.nodes[at(script.victim)].profiles = {
      {.calls = 1 + dice.below(4)},
      {.calls = failures,
       .is_slow = dice.frequency(odds::first_failures_are_slow),
       .fails = Frequency::always,
       .is_partial = true},
      {.is_slow = Frequency::always, .is_served_late = Frequency::always}};
  script.triggers_on_late_call = !dice.one_in(odds::rivals_begin_early);
  for (NodeScript& node : script.nodes) node.begin = {script.triggers_on_late_call ? 3U : 1U};
  script.nodes[at(script.victim)].begin = {};
  script.order = Script::Order::victim_last;
  script.is_partial = Frequency::never;
  script.takes_long_bounds = true;
  script.beats_timer = dice.frequency(odds::late_call_beats_timer);
}

Trigger draw_trigger(ScriptDice& dice, std::size_t profiles, int handover_ticks) {
  const std::size_t profile = dice.one_in(odds::trigger_at_any_profile)
                                  ? at(dice.below(static_cast<int>(profiles)))
                                  : profiles - 1;
  return {profile, dice.one_in(odds::trigger_at_once)
                       ? 0
                       : dice.below(dice.one_in(odds::trigger_soon) ? 4 : handover_ticks + 1)};
}

}  // namespace

Frequency ScriptDice::frequency(const odds::Weights& weights) {
  const auto [never, sometimes, always] = weights;
  const int drawn = below(never + sometimes + always);
  if (drawn < never) return Frequency::never;
  return drawn < never + sometimes ? Frequency::sometimes : Frequency::always;
}

Script Script::drawn(ScriptDice& dice, int servers, int handover_ticks) {
  Script script;
  script.victim = 1 + dice.below(servers);
  // In the second scenario only one thing goes wrong, and the victim's later calls succeed.
  const bool is_transient = dice.one_in(odds::transient_fault);
  const std::vector<FaultProfile> profiles =
      is_transient ? transient_fault_profiles(dice) : lasting_fault_profiles(dice, handover_ticks);
  for (ServerId i = 1; i <= servers; ++i) {
    NodeScript& node = script.nodes[at(i)];
    node.seed = dice.below(INT_MAX);
    if (dice.one_in(odds::extreme_jitter))
      node.jitter = static_cast<NodeScript::Jitter>(dice.below(2));
    if (i == script.victim) {
      node.profiles = profiles;
      continue;
    }
    node.begin = draw_trigger(dice, profiles.size(), handover_ticks);
    if (!dice.one_in(odds::slow_rival)) continue;
    node.profiles = {{.calls = dice.below(4)}, slow_profile(dice, 1 + dice.below(4)), {}};
  }
  if (dice.one_in(odds::other_order))
    script.order = dice.one_in(odds::victim_last) ? Order::victim_last : Order::any;
  script.steps_down_late = !dice.one_in(odds::prompt_step_down);
  script.saves_orphans = !dice.one_in(odds::orphans_land_any_time);
  script.is_partial = dice.frequency(odds::partial_wait);
  script.unbounded_wait = 1 + dice.below(3 * handover_ticks);
  script.disrupted_node =
      dice.one_in(odds::disrupt_any_node) ? 1 + dice.below(servers) : script.victim;
  script.disruption =
      is_transient ? Trigger{1} : draw_trigger(dice, profiles.size(), handover_ticks);
  script.may_signal = !dice.one_in(odds::no_signal);
  script.may_crash = !dice.one_in(odds::no_crash);
  script.may_resign = is_transient || dice.one_in(odds::resignation);
  script.steps_before_disruption = dice.below(4);
  script.downtime = dice.one_in(odds::instant_restart) ? 0 : dice.below(2 * handover_ticks);
  script.steps_per_variant = 1 << dice.below(5);
  script.takes_long_bounds = !dice.one_in(odds::long_bounds_capped);
  script.beats_timer = dice.frequency(odds::call_beats_timer);
  if (dice.one_in(odds::late_call)) end_with_late_call(dice, handover_ticks, script);
  return script;
}

Script Script::varied(ScriptDice& dice, int servers, int handover_ticks) const {
  Script other = drawn(dice, servers, handover_ticks);
  std::swap(other.nodes[at(other.victim)], other.nodes[at(victim)]);
  Script mixed = *this;
  const auto mix = [&](auto& part, const auto& others, int chance = odds::redraw_part) {
    if (dice.one_in(chance)) part = others;
  };
  for (ServerId i = 1; i <= servers; ++i) {
    NodeScript& node = mixed.nodes[at(i)];
    const NodeScript& fresh = other.nodes[at(i)];
    mix(node.seed, fresh.seed, odds::redraw_seed);
    mix(node.jitter, fresh.jitter);
    if (i == victim) continue;
    mix(node.begin, draw_trigger(dice, nodes[at(victim)].profiles.size(), handover_ticks),
        odds::redraw_rival);
    mix(node.profiles, fresh.profiles, odds::redraw_rival);
  }
  std::vector<FaultProfile>& profiles = mixed.nodes[at(victim)].profiles;
  const std::vector<FaultProfile>& fresh = other.nodes[at(victim)].profiles;
  mix(profiles[0], fresh[0]);
  for (const int k : {-2, -1}) {
    mix(profiles.end()[k].calls, fresh.end()[k].calls);
    mix(profiles.end()[k].spared, fresh.end()[k].spared);
    for (const auto part : {&FaultProfile::is_slow, &FaultProfile::is_served_late,
                            &FaultProfile::pauses, &FaultProfile::misses_ticks})
      mix(profiles.end()[k].*part, fresh.end()[k].*part);
  }
  mix(mixed.order, other.order);
  mix(mixed.steps_down_late, other.steps_down_late);
  mix(mixed.is_partial, other.is_partial);
  mix(mixed.unbounded_wait, other.unbounded_wait);
  mix(mixed.takes_long_bounds, other.takes_long_bounds);
  mix(mixed.beats_timer, other.beats_timer);
  return mixed;
}

Script Script::healed_after(int calls) const {
  Script healed = *this;
  std::vector<FaultProfile>& profiles = healed.nodes[at(victim)].profiles;
  profiles.back().calls = calls;
  for (NodeScript& node : healed.nodes) node.begin = {profiles.size()};
  healed.nodes[at(victim)].begin = {};
  profiles.emplace_back();
  return healed;
}

}  // namespace scrutineer::node
