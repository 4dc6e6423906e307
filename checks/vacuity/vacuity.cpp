#include "checks/vacuity/vacuity.h"

#include <algorithm>
#include <condition_variable>
#include <map>
#include <mutex>
#include <thread>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/safety/kit_check.h"
#include "checks/safety/learner.h"
#include "checks/safety/novelty.h"
#include "checks/subject/evidence.h"
#include "checks/vacuity/cuts.h"
#include "checks/vacuity/small_searches.h"
#include "traces/text/amounts.h"

namespace scrutineer::served {
namespace {

// The small searches behind remarks heed a flag and no clock. This one sets a flag when the check's
// time is over, or its own flag is set.
class Alarm {
 public:
  explicit Alarm(const Deadline& deadline)
      : deadline_(deadline), watcher_([this](const std::stop_token& is_done) {
          std::mutex mutex;
          std::unique_lock lock(mutex);
          std::condition_variable_any done;
          while (!is_done.stop_requested() && !has_rung_) {
            look();
            done.wait_for(lock, is_done, std::chrono::milliseconds(20), [] { return false; });
          }
        }) {}
  [[nodiscard]] const std::atomic<bool>& has_rung() const { return has_rung_; }

 private:
  void look() {
    if (deadline_.is_reached()) has_rung_ = true;
  }

  const Deadline deadline_;
  std::atomic<bool> has_rung_{false};
  const WorkClock::Listening listening_{[this] { look(); }};
  std::jthread watcher_;
};

// The remarks on the search for safety properties.
class SearchRemarks {
 public:
  /// Takes the witnesses out of `outcome`.
  SearchRemarks(const Rulebook& rulebook, const Check& check, const CheckOptions& options,
                CheckOutcome& outcome)
      : rulebook_(rulebook),
        subject_(*check.protocol),
        check_(check),
        options_(options),
        outcome_(outcome),
        witnesses_(take_witnesses(outcome, check.properties)),
        settings_(rulebook.configured(check.settings, check.properties.names)) {}

  void add_all() {
    remark_on_term_bound();
    if (outcome_.stop == StopReason::exhausted) {
      const bool is_term_known = !subject_.premises_of(premise_of_term_bound).empty();
      for (Remark& one : remarks_on_cuts(*settings_.machine, start_in(settings_), check_.settings,
                                         is_term_known, options_.search.stop_requested)) {
        cuts_.push_back(std::move(one));
      }
      const auto asked = rulebook_.chosen(check_.properties, settings_);
      for (std::size_t k = 0; k < outcome_.properties.size(); ++k) {
        remark_on(outcome_.properties[k], asked[k]);
      }
      if (kit::bounds_of(check_.settings).max_cuts > 0 && settings_.rules->types().empty()) {
        add("max_cuts",
            "failed links lose nothing: there are no messages, and a service is always reached");
      }
      for (unsigned kind = 0; kind < outcome_.actions.size(); ++kind) remark_on_action(kind);
    }
    outcome_.remarks.insert(outcome_.remarks.end(), cuts_.begin(), cuts_.end());
  }

 private:
  [[nodiscard]] State start_in(const Settings& settings) const {
    const Path<Model> way = path_after(Model(settings), subject_.start());
    return state_after(way, way.steps.size());
  }
  [[nodiscard]] bool is_stopped() const {
    const std::atomic<bool>* const stop = options_.search.stop_requested;
    return stop != nullptr && stop->load();
  }

  void add(std::string subject, std::string text, bool is_decisive = false) {
    outcome_.remarks.push_back({std::move(subject), std::move(text), is_decisive});
  }

  [[nodiscard]] std::vector<const CheckedProperty*> premises_of(std::string_view property) const {
    std::vector<const CheckedProperty*> premises;
    for (const std::string_view name : subject_.premises_of(property)) {
      const auto found = std::ranges::find(witnesses_, name, &CheckedProperty::name);
      if (found != witnesses_.end()) premises.push_back(&*found);
    }
    return premises;
  }

  void remark_on(CheckedProperty& one, const Property<kit::Cluster>& property) {
    if (one.verdict == PropertyVerdict::expectation_not_met) {
      outcome_.remarks.push_back(never_reached(one.name));
    }
    if (one.verdict != PropertyVerdict::holds || one.kind == PropertyKind::reachable) return;
    const std::string why = why_idle(property);
    if (why.empty() && property.reads_messages && is_stopped() && !has_messages()) {
      add(one.name, fmt::format("nobody has seen a message that {} could read", one.name));
      outcome_.remarks.back().is_cut_short = true;
    }
    if (why.empty()) return;
    // Nobody expects a single server to be at odds with others, unless it is asked for.
    const bool has_to_say = check_.settings["servers"] > 1 || check_.properties.companions_stop;
    if (has_to_say) one.verdict = PropertyVerdict::vacuous;
    add(one.name, fmt::format("{} says nothing here: {}", one.name, why), has_to_say);
    outcome_.remarks.back().kind = Remark::Kind::vacuous;
  }

  [[nodiscard]] bool has_messages() const {
    unsigned kind = 0;
    return std::ranges::any_of(outcome_.actions, [&](const auto& action) {
      return settings_.machine->kinds().is_delivery(kind++) && action.second > 0;
    });
  }

  // Why a property that holds says nothing of these behaviours; "" if it says something.
  [[nodiscard]] std::string why_idle(const Property<kit::Cluster>& property) {
    const int servers = check_.settings["servers"];
    const auto& nodes_asked = rulebook_.described.nodes_asked;
    const auto nodes = nodes_asked.find(property.name);
    if (nodes != nodes_asked.end() && nodes->second > servers) {
      return fmt::format("it is about {} different nodes, and there {}", nodes->second,
                         servers == 1 ? "is 1" : fmt::format("are {}", servers));
    }
    const auto has_sent = [](const Action&, const State& next) { return !next.messages.empty(); };
    if (property.reads_messages && !has_messages() &&
        seek_step(*settings_.machine, has_sent, options_.search.stop_requested) ==
            Sought::impossible) {
      return "no message is ever in flight";
    }
    const auto is_taken = [](const auto& action) { return action.second > 0; };
    if (property.holds_on_step && std::ranges::none_of(outcome_.actions, is_taken)) {
      return "nothing ever happens";
    }
    for (const CheckedProperty* premise : premises_of(property.name)) {
      if (premise->verdict == PropertyVerdict::holds) continue;
      const auto [advice, is_new] = advice_.try_emplace(premise->name);
      if (is_new) advice->second = advice_on(premise->name);
      return "there is no reachable state in which " + premise->sentence + advice->second;
    }
    return "";
  }

  // Returns "; try max_term = 3" for a change that was seen to help. Else it names the suspects.
  [[nodiscard]] std::string advice_on(std::string_view premise) const {
    const bool is_built_in =
        rulebook_.described.file.empty() && !rulebook_.described.has_costly_rules;
    std::vector<SettingChange> changes;
    if (is_built_in) changes = searched_advice(premise);
    std::vector<std::string> keys;
    for (const Remark& one : cuts_) {
      const bool is_new = std::ranges::count(keys, one.subject) == 0;
      if (is_new && may_cut_behaviour(one.subject)) keys.push_back(one.subject);
    }
    if (changes.empty()) {
      for (const int by : {1, 2}) {
        // The code may be unfit for an input that the user has ruled out.
        for (const std::string& key : keys) {
          const bool is_ruled_out =
              key.starts_with(kit::budget_prefix) && check_.settings[key] == 0;
          if (!is_ruled_out) add_raised(check_.settings, key, by, changes);
        }
      }
      const auto first = std::ranges::find_if(changes, [&](const SettingChange& one) {
        scrutineer::Settings next = check_.settings;
        next.set(*one.setting, one.value);
        return is_hunted_down(premise, next);
      });
      changes = first == changes.end() ? std::vector<SettingChange>() : std::vector{*first};
    }
    if (!changes.empty()) return "; try " + values_text(changes);
    return keys.empty()
               ? ""
               : fmt::format("; if it can happen at all, raise {}", fmt::join(keys, " or "));
  }

  // A search by novelty needs no tables, which take seconds for Lua or a node program.
  [[nodiscard]] bool is_hunted_down(std::string_view premise,
                                    const scrutineer::Settings& values) const {
    constexpr std::uint64_t states_max = 4000;
    try {
      subject_.require_supported(values);
      const Settings next = rulebook_.configured(values, check_.properties.names);
      const Property<kit::Cluster> witness = rulebook_.property(next, premise);
      Workers alone(1);
      const auto poll = [&] {
        if (is_stopped()) throw WorkStopped{StopReason::interrupted};
      };
      const auto see = [&](const State& state) {
        if (witness.holds(state)) throw WorkStopped{StopReason::witnessed};
      };
      (void)visit_novel(*next.machine, std::array{start_in(next)}, 2, states_max, alone, poll, see);
    } catch (const WorkStopped& stopped) {
      return stopped.reason == StopReason::witnessed;
    } catch (const std::runtime_error&) {
      // Rules may fail in bounds that the user has not asked about.
    }
    return false;
  }

  [[nodiscard]] std::vector<SettingChange> searched_advice(std::string_view premise) const {
    const scrutineer::Settings& values = check_.settings;
    std::vector<SettingChange> changes;
    for (const int by : {1, 2}) {
      add_raised(values, "max_term", by, changes);
      add_raised(values, "servers", by, changes);
    }
    for (const std::string_view key : rulebook_.described.bounds_to_raise) {
      add_raised(values, key, 1, changes);
    }
    add_raised(values, "max_crashes", 1, changes);
    return fewest_changes(values, changes, [&](const auto& next) { return is_met(premise, next); });
  }

  [[nodiscard]] bool is_met(std::string_view premise, const scrutineer::Settings& values) const {
    PropertyChoice choice;
    choice.witnesses = {premise};
    CheckOptions options;
    options.search.threads = 1;
    options.search.limits.states_max = 20'000;
    options.search.stop_requested = options_.search.stop_requested;
    try {
      const Settings next = rulebook_.configured(values);
      // An advice is not worth the seconds that large tables take.
      (void)kit::tables_of(*next.machine, {{next.rules->turns_max() / 128}});
      subject_.require_supported(values);
    } catch (const SettingError&) {
      return false;
    } catch (const kit::TablesTooLarge&) {
      return false;
    }
    const ReductionPlan plan = subject_.plan(values, choice, subject_.all_reductions());
    const CheckOutcome found = subject_.check(values, choice, options, plan.in_force);
    return found.properties.front().verdict == PropertyVerdict::holds;
  }

  void remark_on_action(unsigned kind) {
    const auto& [name, count] = outcome_.actions[kind];
    if (count > 0 || !is_expected(rulebook_.configured(check_.settings), kind)) return;
    // A cover may have left the cuts out.
    if (outcome_.cover && settings_.machine->kinds().is_of_links(kind)) return;
    const auto drops_messages = [](const std::string& one) { return one != "symmetry"; };
    const kit::ActionKinds& kinds = settings_.machine->kinds();
    const bool is_post = kind >= kinds.first_post && kind < kinds.torn;
    const auto seek = [&] {
      const auto is_it = [kind](const Action& action, const State&) { return action.kind == kind; };
      return seek_step(*settings_.machine, is_it, options_.search.stop_requested);
    };
    Sought sought = Sought::impossible;
    if (!rulebook_.described.may_happen) {
      // A setting may have switched the action off on purpose, so only a proof is worth a remark.
      if (!check_.reductions.in_force.empty() && seek() != Sought::impossible) return;
    } else if (kinds.is_delivery(kind) && !is_post &&
               std::ranges::any_of(check_.reductions.in_force, drops_messages)) {
      // Seeking can take longer than a small search.
      if (!options_.seeks_actions) {
        return add(name, name + " was not taken in this reduced search");
      }
      sought = seek();
    }
    if (sought == Sought::impossible) add(name, name + " was never enabled");
    if (sought != Sought::not_found) return;
    add(name, name + " was never seen enabled (a partial search without reductions looked for it)");
  }

  void remark_on_term_bound() {
    const scrutineer::Settings& values = check_.settings;
    for (const CheckedProperty* witness : premises_of(premise_of_term_bound)) {
      if (witness->verdict != PropertyVerdict::holds) continue;
      const int last = kit::span_of(values);
      const std::string how =
          kit::has_relative_terms(values)
              ? fmt::format("a server that would leave another one {} terms behind waits", last)
              : fmt::format("only this bound forbids a timeout, {} after {}",
                            outcome_.cover ? "as" : "first", steps_text(witness->length()));
      cuts_.push_back({"max_term", fmt::format("max_term {} leaves out some runs: {}", last, how)});
    }
  }

  const Rulebook& rulebook_;
  const Subject& subject_;
  const Check& check_;
  const CheckOptions& options_;
  CheckOutcome& outcome_;
  std::vector<CheckedProperty> witnesses_;
  Settings settings_;
  std::vector<Remark> cuts_;                   // they come last, and advice needs them first
  std::map<std::string, std::string> advice_;  // by premise
};

}  // namespace

std::vector<CheckedProperty> take_witnesses(CheckOutcome& outcome, const PropertyChoice& choice) {
  const auto first =
      outcome.properties.end() - static_cast<std::ptrdiff_t>(choice.witnesses.size());
  std::vector<CheckedProperty> witnesses(first, outcome.properties.end());
  outcome.properties.erase(first, outcome.properties.end());
  outcome.verdict = earned_verdict(outcome);
  return witnesses;
}

bool is_expected(const Settings& settings, std::size_t kind) {
  const auto& may_happen = settings.rulebook->described.may_happen;
  const kit::Bounds& bounds = settings.machine->bounds();
  const kit::ActionKinds& kinds = settings.machine->kinds();
  const bool has_links = bounds.servers > 1;
  if (kind >= kinds.count) return false;  // it is there only for the history of some property
  if (may_happen && !may_happen(settings.values, kinds.names[kind])) return false;
  if (kinds.is_crash[kind] || kind == kinds.restart) return bounds.max_crashes > 0;
  // The number of a step variant means nothing to a user.
  if (kinds.step_variant[kind] != kit::StepVariant::none) return false;
  const kit::Budgets& budgets = settings.machine->budgets_of(static_cast<unsigned>(kind));
  if (!budgets.empty()) return bounds.max_inputs[budgets.front()].second > 0;
  if (kind >= kinds.first_shared) return true;
  if (kinds.is_input(static_cast<unsigned>(kind))) return true;
  if (kind < kinds.crash) {
    const auto type = static_cast<unsigned>(kind) - kinds.first_delivery;
    return has_links && settings.rules->is_used(type);
  }
  const bool is_of_groups = kind == kinds.partition;
  return has_links && bounds.max_cuts > 0 && is_of_groups == (bounds.cut == kit::CutKind::groups);
}

void check_vacuity(const Rulebook& rulebook, const Check& check, const CheckOptions& given,
                   CheckOutcome& outcome) {
  CheckOptions options = given;
  std::optional<Alarm> alarm;
  if (given.search.limits.time_max) {
    constexpr std::chrono::milliseconds enough(300);  // most guards show their effect in less
    const Deadline::Clock::time_point now = Deadline::Clock::now();
    const Deadline::Seconds spent(outcome.seconds - outcome.seconds_before);
    alarm.emplace(given.search.deadline(now).later_by(-spent).not_before(now + enough));
    options.search.stop_requested = &alarm->has_rung();
  }
  const auto answers = take_answers(outcome);
  if (check.properties.has_search()) SearchRemarks(rulebook, check, options, outcome).add_all();
  std::vector<Remark> remarks = std::exchange(outcome.remarks, {});  // the user may allow them
  for (const auto& one : answers) {
    add_answer(outcome, one);
    remarks.insert(remarks.end(), one->remarks.begin(), one->remarks.end());
  }

  // A sample claims nothing that an idle guard could make hollow.
  PropertyChoice claimed = check.properties;
  if (std::erase_if(claimed.liveness, [](const auto& one) { return one.is_sampled(); }) > 0 &&
      claimed.asked().empty()) {
    outcome.remarks = std::move(remarks);
    return;
  }
  GuardQuestion of_guards{*check.protocol,
                          rulebook,
                          check.settings,
                          claimed,
                          options.search.stop_requested,
                          outcome.stop == StopReason::exhausted};
  for (const CheckedProperty& one : outcome.properties) {
    const bool is_violated = one.verdict == PropertyVerdict::violated;
    if (is_violated && one.trace) of_guards.traces.push_back(actions_of(*one.trace));
    if (one.verdict == PropertyVerdict::holds) of_guards.holding.push_back(one.name);
  }
  of_guards.allowed = check.allowed;
  of_guards.holds = of_guards.is_exhausted && outcome.verdict == Verdict::holds;
  outcome.remarks = remarks_on_guards(of_guards);
  outcome.remarks.insert(outcome.remarks.end(), remarks.begin(), remarks.end());
}

}  // namespace scrutineer::served
