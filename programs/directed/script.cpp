#include "programs/directed/script.h"

#include <algorithm>
#include <climits>
#include <utility>

namespace scrutineer::node {
namespace {

// The weights favour the one story, and leave every other mixture a chance.
Mood lucky_mood(ScriptDice& dice, int calls) {
  return {.calls = calls,
          .is_slow = dice.often(1, 1, 4),
          .is_served_late = dice.often(4, 1, 1),
          .fails = dice.often(7, 1, 0),
          .takes_effect = dice.often(1, 0, 1),
          .pauses = dice.often(2, 1, 1),
          .misses_ticks = dice.often(3, 0, 1)};
}

Mood unlucky_mood(ScriptDice& dice, int calls) {
  return {.calls = calls,
          .is_slow = dice.often(1, 2, 2),
          .is_served_late = dice.often(1, 1, 1),
          .fails = dice.often(1, 1, 8),
          .spared = dice.one_in(3) ? 1 + dice.below(2) : 0,
          .takes_effect = dice.often(8, 1, 1),
          .pauses = dice.often(1, 2, 3),
          .misses_ticks = dice.often(1, 1, 4)};
}

std::vector<Mood> moods_of_victim(ScriptDice& dice, int span) {
  std::vector<Mood> moods = {{.calls = dice.below(7)}};
  if (dice.one_in(6)) moods.push_back(unlucky_mood(dice, 1 + dice.below(span)));
  moods.push_back(lucky_mood(dice, 1 + dice.below(2)));
  moods.push_back(unlucky_mood(dice, 0));
  return moods;
}

std::vector<Mood> moods_of_mishap(ScriptDice& dice) {
  std::vector<Mood> moods = {{.calls = 1 + dice.below(6)}, {}, {}};
  moods[1] = dice.one_in(2) ? lucky_mood(dice, 2) : unlucky_mood(dice, 1);
  return moods;
}

// A few calls fail, and the next one reaches the store as late as it can. By then the lease
// may be a rival's.
void end_with_late_call(ScriptDice& dice, int span, Script& script) {
  const int failures = dice.one_in(4) ? dice.below(span) : 1 + dice.below(2);
  script.nodes[at(script.victim)].moods = {
      {.calls = 1 + dice.below(4)},
      {.calls = failures,
       .is_slow = dice.often(1, 0, 2),
       .fails = Often::always,
       .is_partial = true},
      {.is_slow = Often::always, .is_served_late = Often::always}};
  // A rival takes a free key at its first call, but it has to watch a Kubernetes Lease for long.
  script.cues_late_call = !dice.one_in(3);
  for (Casting& node : script.nodes) node.begin = {script.cues_late_call ? 3U : 1U};
  script.nodes[at(script.victim)].begin = {};
  script.order = Script::Order::victim_last;
  script.is_partial = Often::never;
  script.takes_long_bounds = true;
  script.beats_timer = dice.often(0, 1, 3);
}

Cue cue_among(ScriptDice& dice, std::size_t moods, int span) {
  const std::size_t mood = dice.one_in(4) ? at(dice.below(static_cast<int>(moods))) : moods - 1;
  return {mood, dice.one_in(2) ? 0 : dice.below(dice.one_in(2) ? 4 : span + 1)};
}

}  // namespace

Often ScriptDice::often(int never, int sometimes, int always) {
  const int drawn = below(never + sometimes + always);
  if (drawn < never) return Often::never;
  return drawn < never + sometimes ? Often::sometimes : Often::always;
}

Script Script::drawn(ScriptDice& dice, int servers, int span) {
  Script script;
  script.victim = 1 + dice.below(servers);
  // The other story: one thing goes wrong, and the victim's later calls get through.
  const bool is_mishap = dice.one_in(4);
  const std::vector<Mood> moods = is_mishap ? moods_of_mishap(dice) : moods_of_victim(dice, span);
  for (ServerId i = 1; i <= servers; ++i) {
    Casting& node = script.nodes[at(i)];
    node.seed = dice.below(INT_MAX);
    if (dice.one_in(2)) node.jitter = static_cast<Casting::Jitter>(dice.below(2));
    if (i == script.victim) {
      node.moods = moods;
      continue;
    }
    node.begin = cue_among(dice, moods.size(), span);
    if (!dice.one_in(5)) continue;
    node.moods = {{.calls = dice.below(4)}, lucky_mood(dice, 1 + dice.below(4)), {}};
  }
  if (dice.one_in(3)) script.order = dice.one_in(3) ? Order::victim_last : Order::any;
  script.clings = !dice.one_in(4);
  script.saves_orphans = !dice.one_in(3);
  script.is_partial = dice.often(5, 2, 1);
  script.endless = 1 + dice.below(3 * span);
  script.struck = dice.one_in(4) ? 1 + dice.below(servers) : script.victim;
  script.blow = is_mishap ? Cue{1} : cue_among(dice, moods.size(), span);
  script.may_signal = !dice.one_in(4);
  script.may_crash = !dice.one_in(4);
  script.may_resign = is_mishap || dice.one_in(4);
  script.steps_before_blow = dice.below(4);
  script.downtime = dice.one_in(2) ? 0 : dice.below(2 * span);
  script.steps_per_detour = 1 << dice.below(5);
  script.takes_long_bounds = !dice.one_in(3);
  script.beats_timer = dice.often(6, 1, 1);
  if (dice.one_in(5)) end_with_late_call(dice, span, script);
  return script;
}

Script Script::varied(ScriptDice& dice, int servers, int span) const {
  Script other = drawn(dice, servers, span);
  std::swap(other.nodes[at(other.victim)], other.nodes[at(victim)]);
  Script mixed = *this;
  const auto mix = [&](auto& part, const auto& others, int odds = 6) {
    if (dice.one_in(odds)) part = others;
  };
  for (ServerId i = 1; i <= servers; ++i) {
    Casting& node = mixed.nodes[at(i)];
    const Casting& fresh = other.nodes[at(i)];
    mix(node.seed, fresh.seed, 2);
    mix(node.jitter, fresh.jitter);
    if (i == victim) continue;
    mix(node.begin, cue_among(dice, nodes[at(victim)].moods.size(), span), 3);
    mix(node.moods, fresh.moods, 3);
  }
  std::vector<Mood>& moods = mixed.nodes[at(victim)].moods;
  const std::vector<Mood>& fresh = other.nodes[at(victim)].moods;
  mix(moods[0], fresh[0]);
  for (const int k : {-2, -1}) {
    mix(moods.end()[k].calls, fresh.end()[k].calls);
    mix(moods.end()[k].spared, fresh.end()[k].spared);
    for (const auto part :
         {&Mood::is_slow, &Mood::is_served_late, &Mood::pauses, &Mood::misses_ticks})
      mix(moods.end()[k].*part, fresh.end()[k].*part);
  }
  mix(mixed.order, other.order);
  mix(mixed.clings, other.clings);
  mix(mixed.is_partial, other.is_partial);
  mix(mixed.endless, other.endless);
  mix(mixed.takes_long_bounds, other.takes_long_bounds);
  mix(mixed.beats_timer, other.beats_timer);
  return mixed;
}

Script Script::healed_after(int calls) const {
  Script healed = *this;
  std::vector<Mood>& moods = healed.nodes[at(victim)].moods;
  moods.back().calls = calls;
  for (Casting& node : healed.nodes) node.begin = {moods.size()};
  healed.nodes[at(victim)].begin = {};
  moods.emplace_back();
  return healed;
}

}  // namespace scrutineer::node
