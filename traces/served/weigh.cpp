// What a result is worth: guards that make no difference, properties that nothing can break,
// actions that never happen.
#include <algorithm>

#include <fmt/format.h>

#include "traces/check/advice.h"
#include "traces/check/planned.h"
#include "traces/served/idle_guards.h"
#include "traces/served/services.h"
#include "traces/text/settings.h"

namespace scrutineer::served {
namespace {

// What to set, so that this guard matters: what it belongs to, or a larger bound. Empty if nothing
// is found that helps.
std::string advice_on(const Settings& settings, std::string_view key,
                      const std::atomic<bool>* stop_requested) {
  const scrutineer::Settings& values = settings.values;
  std::vector<SettingChange> changes;
  const std::string_view home = setting_named(values.table(), key).belongs_to;
  if (!home.empty() && values[home] == 0) add_raised(values, home, 1, changes);
  for (const std::string_view bound : {"max_crashes", "max_term", "servers", "max_cuts"}) {
    add_raised(values, bound, 1, changes);
  }
  const auto matters = [&](const scrutineer::Settings& next) {
    try {
      settings.services->require_supported(next);
      return is_seen_to_matter(with_values(settings, next), key, stop_requested);
    } catch (const SettingError&) {
      return false;  // no search has room for it
    }
  };
  return advice_text(values, fewest_changes(values, changes, matters));
}

// Why a property that holds says nothing of these behaviours; "" if it does. `nodes`: of how many
// different ones it speaks.
std::string why_idle(const Property<kit::Cluster>& property, int nodes, const Settings& settings,
                     const ToldOutcome& outcome, const std::atomic<bool>* stop_requested) {
  const int servers = settings.values["servers"];
  const kit::ActionKinds& kinds = settings.machine->kinds();
  if (nodes > servers) {
    return fmt::format("it is about {} different nodes, and there {}", nodes,
                       servers == 1 ? "is 1" : fmt::format("are {}", servers));
  }
  bool is_any_step = false;
  bool is_any_delivery = false;
  for (unsigned kind = 0; kind < outcome.actions.size(); ++kind) {
    if (outcome.actions[kind].second == 0) continue;
    is_any_step = true;
    is_any_delivery |= kind >= kinds.first_delivery && !kinds.is_input(kind) &&
                       (kind < kinds.crash || kind >= kinds.first_post);
  }
  if (property.reads_messages && !is_any_delivery && is_ever_silent(settings, stop_requested)) {
    return "no message is ever in flight";
  }
  const bool is_of_steps = property.kind == PropertyKind::step_invariant;
  return is_of_steps && !is_any_step ? "nothing ever happens" : "";
}

}  // namespace

void Services::weigh(ToldOutcome& outcome, const Question& question) const {
  const std::vector<ToldProperty> premises = take_witnesses(outcome, question.properties);
  if (outcome.stop != StopReason::exhausted) return;
  const auto add = [&](const std::string& subject, std::string text, bool is_decisive = false) {
    const bool is_allowed = question.allowed.count(subject) == 1;
    outcome.remarks.push_back({subject, std::move(text), is_decisive, is_allowed});
    if (!is_decisive || is_allowed || outcome.verdict != Verdict::holds) return;
    outcome.verdict = Verdict::expectation_not_met;
  };
  const Settings settings = configured(question.settings, question.properties.names);
  for (const IdleGuard& one : idle_guards(settings, question.stop_requested)) {
    const std::string name = one.key.substr(guard_prefix.size());
    std::string text = name + " is off and was not seen to matter";
    if (one.is_certain) {
      const std::string advice = advice_on(settings, one.key, question.stop_requested);
      text = name + " is off and cannot matter" +
             (advice.empty() ? " within these bounds" : ": " + advice);
    }
    add(name, std::move(text), one.is_certain);
  }
  const std::vector<Property<kit::Cluster>> all = clusters(extent_of(settings));
  for (ToldProperty& one : outcome.properties) {
    if (one.verdict == PropertyVerdict::expectation_not_met) {
      add(one.name, fmt::format("{} was never reached", one.name));
    }
    const auto nodes = protocol_.nodes_asked.find(one.name);
    const int servers = question.settings["servers"];
    const int count = nodes == protocol_.nodes_asked.end() ? 1 : nodes->second;
    if (one.verdict != PropertyVerdict::holds || one.kind == PropertyKind::reachable) continue;
    const auto asked = std::find_if(all.begin(), all.end(),
                                    [&](const auto& known) { return known.name == one.name; });
    std::string why = why_idle(*asked, count, settings, outcome, question.stop_requested);
    for (const ToldProperty& premise : premises) {
      const auto known = std::find_if(all.begin(), all.end(),
                                      [&](const auto& each) { return each.name == premise.name; });
      const bool is_met = premise.verdict == PropertyVerdict::holds;
      if (known->premise_of != one.name || is_met || !why.empty()) continue;
      why = "there is no reachable state in which " + known->sentence;
    }
    if (why.empty()) continue;
    // Nobody expects a single server to be at odds with others, unless it is asked for.
    const bool has_to_say = servers > 1 || question.properties.companions_stop;
    if (has_to_say) one.verdict = PropertyVerdict::vacuous;
    add(one.name, fmt::format("{} says nothing here: {}", one.name, why), has_to_say);
  }
  if (question.settings["max_cuts"] > 0 && settings.rules->types().empty()) {
    add("max_cuts",
        "failed links lose nothing: there are no messages, and a service is always reached");
  }
  std::vector<std::size_t> unseen;
  for (std::size_t k = 0; k < outcome.actions.size(); ++k) {
    const auto& [name, count] = outcome.actions[k];
    if (count > 0 || !is_expected(k, question.settings)) continue;
    unseen.push_back(k);
  }
  // A message that a reduction dropped could have been delivered.
  if (!unseen.empty() && !question.reductions.empty()) {
    unseen = never_taken(settings, std::move(unseen), question.stop_requested);
  }
  for (const std::size_t k : unseen) {
    add(outcome.actions[k].first, fmt::format("{} was never enabled", outcome.actions[k].first));
  }
}

}  // namespace scrutineer::served
