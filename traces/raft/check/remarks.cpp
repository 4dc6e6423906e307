#include "traces/raft/check/remarks.h"

#include <algorithm>
#include <functional>
#include <random>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/raft/packed_layout.h"
#include "model/raft/protocols.h"
#include "model/raft/setting_table.h"
#include "model/raft/variants.h"
#include "properties/raft/election_safety.h"
#include "properties/raft/witnesses.h"
#include "traces/check/advice.h"
#include "traces/check/planned.h"
#include "traces/raft/check/guard_standing.h"
#include "traces/raft/check/search.h"
#include "traces/text/amounts.h"
#include "traces/text/settings.h"

namespace scrutineer::raft {
namespace {

// How far an action is sought, see the header.
constexpr std::uint64_t states_sought = 20'000;
constexpr int walks = 64;
constexpr int walk_steps = 40;

// How far a guard is: to the end where the search came to its own, else as far as an action.
constexpr std::uint64_t guard_states_max = 200'000;

void add(ToldOutcome& outcome, std::string_view subject, std::string text,
         bool is_decisive = false) {
  outcome.remarks.push_back({std::string(subject), std::move(text), is_decisive, false});
}

// ---- actions

// Whether it delivers a message that a reduction may drop.
bool is_between_servers(std::string_view action) {
  return action.starts_with("Receive") && action != "ReceiveLease" && action != "ReceiveWrite";
}

void remark_on_actions(const Question& question, ToldOutcome& outcome) {
  const bool drops_messages = question.reductions.dead_parts || question.reductions.facts;
  for (const auto& [name, count] : outcome.actions) {
    if (count > 0 || !is_expected(name, question.settings)) continue;
    const bool is_dropped = drops_messages && is_between_servers(name);
    std::string text = fmt::format("{} was never enabled", name);
    if (is_dropped && !question.seeks_actions) {
      text = fmt::format("{} was not taken in this search, which is reduced", name);
    } else if (is_dropped) {
      const Sought sought = seek_action(question.settings, name);
      if (sought == Sought::found) continue;
      if (sought == Sought::not_found) {
        text = fmt::format("{} was never seen enabled (sought without reductions, not everywhere)",
                           name);
      }
    }
    add(outcome, name, std::move(text));
  }
}

// ---- advice

bool is_supported(const Settings& settings) {
  try {
    require_narrow(settings);
    return true;
  } catch (const TooWide&) {
    return false;
  }
}

// The fewest changes after which this is true, and a search is possible.
std::vector<SettingChange> fewest(const Settings& settings,
                                  const std::vector<SettingChange>& changes,
                                  const std::function<bool(const Settings&)>& suffices) {
  return fewest_changes(values_of(settings), changes, [&](const scrutineer::Settings& values) {
    const Settings next = settings_of(values);
    return is_supported(next) && suffices(next);
  });
}

// The variant that is correct Raft but for this guard, which is as in `settings`; or null.
const Variant* variant_without(const Setting& guard, const Settings& settings) {
  Settings broken;
  guard.set(broken, guard.get(settings));
  const auto all = variants();
  const auto found = std::find_if(all.begin(), all.end(), [&](const Variant& variant) {
    return variant.settings.guards == broken.guards;
  });
  return found == all.end() ? nullptr : &*found;
}

// What the variant without this guard alone has beyond `settings`: it has the smallest bounds that
// are known to show what becomes of an election without it. Empty if there is none.
std::vector<SettingChange> changes_to_variant(const Settings& settings, const Setting& guard) {
  const Variant* const known = variant_without(guard, settings);
  if (known == nullptr) return {};
  const scrutineer::Settings here = values_of(settings);
  const scrutineer::Settings there = values_of(known->settings);
  std::vector<SettingChange> changes;
  for (const std::string_view key : {"max_crashes", "max_term", "servers"}) {
    if (here[key] < there[key]) add_raised(here, key, there[key] - here[key], changes);
  }
  // The known violations are those of the defaults in everything else.
  for (const std::string_view key : {"network", "timeouts"}) {
    const scrutineer::Setting& row = scrutineer::setting_named(plain_table(), key);
    if (here[key] != there[key]) changes.push_back({&row, there[key]});
  }
  return changes;
}

// Whether that variant violates election safety.
bool is_variant_violated(const Settings& settings, const Setting& guard) {
  const Variant* const known = variant_without(guard, settings);
  if (known == nullptr) return false;
  PropertyChoice choice;
  choice.names = {ElectionSafety::name};
  CheckOptions options;
  options.search.threads = 1;
  const ReductionPlan plan = plan_check(known->settings, choice, every_reduction);
  return search(known->settings, choice, options, plan.in_force).verdict == Verdict::violated;
}

// Bounds raised by one, by two where that is common.
std::vector<SettingChange> raised_bounds(const Settings& settings) {
  const scrutineer::Settings values = values_of(settings);
  std::vector<SettingChange> changes;
  for (const int by : {1, 2}) {
    add_raised(values, "max_term", by, changes);
    add_raised(values, "servers", by, changes);
  }
  if (settings.mitigations.leases) add_raised(values, "mitigations.max_grants", 1, changes);
  add_raised(values, "max_crashes", 1, changes);
  return changes;
}

// ---- guards

GuardEffect effect_of(const std::string& guard, const Settings& settings) {
  for (const GuardStanding& one : standing_of_guards(settings, states_sought)) {
    if (one.guard == guard) return one.effect;
  }
  return GuardEffect::matters;  // it is on
}

std::string guard_text(const Setting& guard, const Settings& settings) {
  const std::string_view name = guard.key.substr(guard.key.find('.') + 1);
  return guard.type == SettingType::boolean
             ? fmt::format("{} is off", name)
             : fmt::format("{} is {}", name, value_text(guard, settings));
}

// Guards that were switched on together have one sentence, with the advice for the first of them.
std::string cannot_matter(const GuardStanding& one, const Settings& settings) {
  const std::string& first = one.together.empty() ? one.guard : one.together.front();
  const Setting& guard = setting_named("guards." + first);
  const auto changes =
      fewest(settings, changes_to_variant(settings, guard),
             [&](const Settings& next) { return effect_of(first, next) == GuardEffect::matters; });
  std::string text = fmt::format("{} and cannot matter", guard_text(guard, settings));
  if (!one.together.empty()) {
    const std::vector<std::string> others(one.together.begin(), one.together.end() - 1);
    text = fmt::format("{} and {} are off and cannot matter, not even together",
                       fmt::join(others, ", "), one.together.back());
  }
  const std::string advice = advice_text(values_of(settings), changes);
  return advice.empty() ? text + " within these bounds" : fmt::format("{}: {}", text, advice);
}

std::string same_value(const Setting& guard, const Settings& settings) {
  Settings next = settings;
  while (next.servers < servers_max &&
         quorum_size(next) == quorum_size(QuorumRule::majority, next.servers)) {
    ++next.servers;
  }
  return fmt::format(
      "{}, which with {} servers asks for as many votes as a majority; {} servers tell them apart",
      guard_text(guard, settings), settings.servers, next.servers);
}

// What is known of guards that do matter, where nothing fell: the bounds may still be too small.
std::string needs_more(const Setting& guard, const Settings& settings) {
  std::vector<SettingChange> bounds = changes_to_variant(settings, guard);
  std::erase_if(bounds,
                [](const SettingChange& one) { return one.setting->type != SettingType::integer; });
  if (bounds.empty() || !is_variant_violated(settings, guard)) return "";
  return fmt::format("{} and nothing falls: the known violation needs {}",
                     guard_text(guard, settings), values_text(bounds));
}

void remark_on_guards(const Question& question, ToldOutcome& outcome) {
  const Settings& settings = question.settings;
  const bool is_exhausted = outcome.stop == StopReason::exhausted;
  const bool is_safe =
      outcome.verdict == Verdict::holds &&
      std::any_of(
          outcome.properties.begin(), outcome.properties.end(), [](const ToldProperty& one) {
            return one.name == ElectionSafety::name && one.verdict == PropertyVerdict::holds;
          });
  for (const GuardStanding& one : standing_of_guards(
           settings, is_exhausted ? guard_states_max : states_sought, question.stop_requested)) {
    const Setting& guard = setting_named("guards." + one.guard);
    if (one.effect == GuardEffect::same_value) {
      add(outcome, one.guard, same_value(guard, settings));
    } else if (one.effect == GuardEffect::matters) {
      std::string text = is_safe ? needs_more(guard, settings) : "";
      if (!text.empty()) add(outcome, one.guard, std::move(text));
    } else if (is_exhausted && one.effect == GuardEffect::cannot_matter) {
      add(outcome, one.guard, cannot_matter(one, settings), true);
    } else {
      add(outcome, one.guard,
          fmt::format("{} and was not seen to matter", guard_text(guard, settings)));
    }
  }
}

// ---- properties

bool is_met(std::string_view premise, const Settings& settings) {
  PropertyChoice choice;
  choice.witnesses = {premise};
  CheckOptions options;
  options.search.threads = 1;
  options.search.limits.states_max = states_sought;
  const ReductionPlan plan = plan_check(settings, choice, every_reduction);
  return search(settings, choice, options, plan.in_force).properties.at(0).verdict ==
         PropertyVerdict::holds;
}

template <class Texts>
const auto& text_named(const Texts& texts, std::string_view name) {
  return *std::find_if(texts.begin(), texts.end(),
                       [&](const auto& text) { return text.name == name; });
}

std::string vacuous(const PropertyText& property, const Settings& settings) {
  const auto changes = fewest(settings, raised_bounds(settings),
                              [&](const Settings& next) { return is_met(property.premise, next); });
  const std::string text =
      fmt::format("{} says nothing here: there is no reachable state in which {}", property.name,
                  text_named(witness_texts(), property.premise).sentence);
  return changes.empty() ? text : fmt::format("{}; try {}", text, values_text(changes));
}

void remark_on_properties(const Question& question, const std::vector<ToldProperty>& witnesses,
                          ToldOutcome& outcome) {
  for (ToldProperty& one : outcome.properties) {
    if (one.verdict == PropertyVerdict::expectation_not_met) {
      add(outcome, one.name, fmt::format("{} was never reached", one.name));
    }
    if (one.verdict != PropertyVerdict::holds || one.kind == PropertyKind::reachable) continue;
    const PropertyText& text = text_named(property_texts(), one.name);
    const bool is_met = std::any_of(witnesses.begin(), witnesses.end(), [&](const auto& witness) {
      return witness.name == text.premise && witness.verdict == PropertyVerdict::holds;
    });
    if (is_met) continue;
    // Nobody expects an election of one server to be disputed, unless it is asked for.
    const bool is_alone =
        question.settings.servers == 1 && text.is_default && !question.properties.companions_stop;
    if (!is_alone) one.verdict = PropertyVerdict::vacuous;
    add(outcome, one.name, vacuous(text, question.settings), one.stops_search && !is_alone);
  }
}

void remark_on_bounds(const Question& question, const std::vector<ToldProperty>& witnesses,
                      ToldOutcome& outcome) {
  for (const ToldProperty& one : witnesses) {
    if (one.name != TimeoutCut::name || one.verdict != PropertyVerdict::holds) continue;
    if (question.settings.terms == Terms::relative) {
      add(outcome, "max_term",
          fmt::format("max_term {0} cuts behaviour: a server that would leave another one {0} "
                      "terms behind waits",
                      question.settings.max_term));
      continue;
    }
    add(outcome, "max_term",
        fmt::format("max_term {} cuts behaviour: it alone forbids a timeout, first after {}",
                    question.settings.max_term, steps_text(one.length())));
  }
}

}  // namespace

void weigh(ToldOutcome& outcome, const Question& question) {
  const std::vector<ToldProperty> witnesses = take_witnesses(outcome, question.properties);
  remark_on_guards(question, outcome);
  if (outcome.stop == StopReason::exhausted) {
    remark_on_properties(question, witnesses, outcome);
    remark_on_actions(question, outcome);
  }
  remark_on_bounds(question, witnesses, outcome);
  for (Remark& remark : outcome.remarks) {
    remark.is_allowed = question.allowed.count(remark.subject) == 1;
    if (!remark.is_decisive || remark.is_allowed || outcome.verdict != Verdict::holds) continue;
    outcome.verdict = Verdict::expectation_not_met;
  }
}

std::vector<Remark> remarks_on_walks(const Settings& settings,
                                     const std::atomic<bool>* stop_requested) {
  ToldOutcome walked;
  walked.stop = StopReason::interrupted;
  const PropertyChoice none;
  remark_on_guards({settings, none, {}, {}, false, stop_requested}, walked);
  return std::move(walked.remarks);
}

std::vector<std::string> remark_subjects() {
  std::vector<std::string> subjects = {"max_term"};
  for (const Setting& setting : full_table()) {
    const std::size_t dot = setting.key.find('.');
    if (setting.key.starts_with(guard_prefix)) subjects.emplace_back(setting.key.substr(dot + 1));
  }
  for (const PropertyText& text : property_texts()) subjects.emplace_back(text.name);
  return subjects;
}

bool is_expected(std::string_view action, const Settings& settings) {
  const mitigations::Settings& m = settings.mitigations;
  const bool has_links = settings.servers > 1;
  const bool has_cuts = has_links && settings.max_cuts > 0;
  if (action == "Timeout" || action == "SendHeartbeats") return true;
  // (A restart follows a repair too, but then it is the repair that is missing.)
  if (action == "Crash" || action == "Restart") return settings.max_crashes > 0;
  if (action == "Partition") return has_cuts && settings.cut == CutKind::groups;
  if (action == "CutLink" || action == "HealLink")
    return has_cuts && settings.cut == CutKind::links;
  // Only a heartbeat of an earlier term is rejected, and terms begin with 1.
  if (action == "ReceiveHeartbeatReject") {
    return has_links && settings.max_term > 1 && settings.guards.check_heartbeat_term;
  }
  if (is_between_servers(action)) return has_links;
  if (action == "Acquire" || action == "ReceiveLease") return m.leases;
  if (action == "Tick") return m.leases || has_tokens(m);
  if (action == "RegisterToken") return has_tokens(m);
  if (action == "RemovePeer") return has_links && m.max_removals > 0;
  if (action == "Repair") return has_links && m.max_repairs > 0;
  return m.max_writes > 0;
}

Sought seek_action(const Settings& settings, std::string_view action) {
  CheckOptions options;
  options.search.threads = 1;
  options.search.limits.states_max = states_sought;
  const auto outcome = search(settings, {}, options);
  for (const auto& [name, count] : outcome.actions) {
    if (name == action && count > 0) return Sought::found;
  }
  if (outcome.stop == StopReason::exhausted) return Sought::impossible;
  const kit::Machine machine(protocol_of(settings), surroundings_of(settings));
  std::mt19937_64 random(1);  // its sequence is the same everywhere, unlike a distribution's
  for (int walk = 0; walk < walks; ++walk) {
    kit::World world = machine.initial();
    for (int step = 0; step < walk_steps; ++step) {
      std::vector<kit::World> steps;
      bool is_found = false;
      machine.for_each_step(world, [&](const kit::Action& one, kit::World next) {
        is_found = is_found || machine.kinds().names[one.kind] == action;
        steps.push_back(std::move(next));
      });
      if (is_found) return Sought::found;
      if (steps.empty()) break;
      world = std::move(steps[random() % steps.size()]);
    }
  }
  return Sought::not_found;
}

}  // namespace scrutineer::raft
