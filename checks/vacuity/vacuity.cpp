// What a result is worth, for every protocol of the kit: guards that make no difference, properties
// that nothing can break, actions that never happen, a bound that cuts behaviour.
//
// Two findings refute a "holds": a guard that is off and cannot matter, and a property whose
// premise is never met. Such a check has not answered its question, so its verdict is *expectation
// not met*, unless the user allows the finding by name. The other findings only inform.
#include <algorithm>

#include <fmt/format.h>

#include "checks/check.h"
#include "checks/protocols/kit_subject.h"
#include "checks/vacuity/idle_guards.h"
#include "checks/vacuity/small_searches.h"
#include "checks/vacuity/twins.h"
#include "traces/text/amounts.h"

namespace scrutineer::served {
namespace {

// The remarks on the ordinary search of a check.
class SearchRemarks {
 public:
  /// Takes the witnesses out of `outcome`.
  SearchRemarks(const Services& services, const Question& question, ToldOutcome& outcome)
      : services_(services),
        question_(question),
        outcome_(outcome),
        witnesses_(take_witnesses(outcome, question.properties)),
        settings_(services.configured(question.settings, question.properties.names)) {}

  void add_all() {
    if (outcome_.stop == StopReason::exhausted) {
      const auto asked = services_.chosen(question_.properties, settings_);
      for (std::size_t k = 0; k < outcome_.properties.size(); ++k) {
        remark_on(outcome_.properties[k], asked[k]);
      }
      if (question_.settings["max_cuts"] > 0 && settings_.rules->types().empty()) {
        add("max_cuts",
            "failed links lose nothing: there are no messages, and a service is always reached");
      }
      for (unsigned kind = 0; kind < outcome_.actions.size(); ++kind) remark_on_action(kind);
    }
    remark_on_term_bound();
  }

 private:
  void add(std::string subject, std::string text, bool is_decisive = false) {
    outcome_.remarks.push_back({std::move(subject), std::move(text), is_decisive});
  }

  [[nodiscard]] std::vector<const ToldProperty*> premises_of(std::string_view property) const {
    std::vector<const ToldProperty*> premises;
    for (const std::string_view name : services_.premises_of(property)) {
      const auto found = std::ranges::find(witnesses_, name, &ToldProperty::name);
      if (found != witnesses_.end()) premises.push_back(&*found);
    }
    return premises;
  }

  void remark_on(ToldProperty& one, const Property<kit::Cluster>& property) {
    if (one.verdict == PropertyVerdict::expectation_not_met) {
      add(one.name, fmt::format("{} was never reached", one.name));
    }
    if (one.verdict != PropertyVerdict::holds || one.kind == PropertyKind::reachable) return;
    const std::string why = why_idle(property);
    if (why.empty()) return;
    // Nobody expects a single server to be at odds with others, unless it is asked for.
    const bool has_to_say =
        question_.settings["servers"] > 1 || question_.properties.companions_stop;
    if (has_to_say) one.verdict = PropertyVerdict::vacuous;
    add(one.name, fmt::format("{} says nothing here: {}", one.name, why), has_to_say);
  }

  // Why a property that holds says nothing of these behaviours; "" if it says something.
  [[nodiscard]] std::string why_idle(const Property<kit::Cluster>& property) const {
    const int servers = question_.settings["servers"];
    const auto& nodes_asked = services_.described().nodes_asked;
    const auto nodes = nodes_asked.find(property.name);
    if (nodes != nodes_asked.end() && nodes->second > servers) {
      return fmt::format("it is about {} different nodes, and there {}", nodes->second,
                         servers == 1 ? "is 1" : fmt::format("are {}", servers));
    }
    const auto has_sent = [](const Action&, const State& next) { return !next.messages.empty(); };
    if (property.reads_messages &&
        seek_step(*settings_.machine, has_sent, question_.stop_requested) == Sought::impossible) {
      return "no message is ever in flight";
    }
    const auto is_taken = [](const auto& action) { return action.second > 0; };
    if (property.holds_on_step && std::ranges::none_of(outcome_.actions, is_taken)) {
      return "nothing ever happens";
    }
    for (const ToldProperty* premise : premises_of(property.name)) {
      if (premise->verdict == PropertyVerdict::holds) continue;
      return "there is no reachable state in which " + premise->sentence + advice_on(premise->name);
    }
    return "";
  }

  // "; try max_term = 3", or nothing. Each try makes tables, which take a protocol file seconds.
  [[nodiscard]] std::string advice_on(std::string_view premise) const {
    if (!services_.described().file.empty()) return "";
    const scrutineer::Settings& values = question_.settings;
    std::vector<SettingChange> changes;
    for (const int by : {1, 2}) {
      add_raised(values, "max_term", by, changes);
      add_raised(values, "servers", by, changes);
    }
    for (const std::string_view key : services_.described().bounds_to_raise) {
      add_raised(values, key, 1, changes);
    }
    add_raised(values, "max_crashes", 1, changes);
    changes =
        fewest_changes(values, changes, [&](const auto& next) { return is_met(premise, next); });
    return changes.empty() ? "" : "; try " + values_text(changes);
  }

  [[nodiscard]] bool is_met(std::string_view premise, const scrutineer::Settings& values) const {
    PropertyChoice choice;
    choice.witnesses = {premise};
    CheckOptions options;
    options.search.threads = 1;
    options.search.limits.states_max = 20'000;
    options.search.stop_requested = question_.stop_requested;
    try {
      const Settings next = services_.configured(values);
      // An advice is not worth the seconds that large tables take.
      if (!has_small_tables(*next.machine, next.rules->turns_max() / 128)) return false;
      services_.require_supported(values);
    } catch (const SettingError&) {
      return false;  // no search has room for it
    }
    const ReductionPlan plan = services_.plan(values, choice, all_reductions(services_));
    const ToldOutcome found = services_.check(values, choice, options, plan.in_force);
    return found.properties.front().verdict == PropertyVerdict::holds;
  }

  void remark_on_action(unsigned kind) {
    const auto& [name, count] = outcome_.actions[kind];
    if (count > 0 || !services_.is_expected(kind, question_.settings)) return;
    const auto drops_messages = [](const std::string& one) { return one != "symmetry"; };
    const kit::ActionKinds& kinds = settings_.machine->kinds();
    const bool is_post = kind >= kinds.first_post && kind != kinds.torn;
    const auto seek = [&] {
      const auto is_it = [kind](const Action& action, const State&) { return action.kind == kind; };
      return seek_step(*settings_.machine, is_it, question_.stop_requested);
    };
    Sought sought = Sought::impossible;
    if (!services_.described().may_happen) {
      // A setting may have switched the action off on purpose, so only a proof is worth a remark.
      if (!question_.reductions.empty() && seek() != Sought::impossible) return;
    } else if (kinds.is_delivery(kind) && !is_post &&
               std::ranges::any_of(question_.reductions, drops_messages)) {
      // Seeking can take longer than a small search.
      if (!question_.seeks_actions) {
        return add(name, name + " was not taken in this search, which is reduced");
      }
      sought = seek();
    }
    if (sought == Sought::impossible) add(name, name + " was never enabled");
    if (sought != Sought::not_found) return;
    add(name, name + " was never seen enabled (sought without reductions, not everywhere)");
  }

  void remark_on_term_bound() {
    const scrutineer::Settings& values = question_.settings;
    for (const ToldProperty* witness : premises_of(premise_of_term_bound)) {
      if (witness->verdict != PropertyVerdict::holds) continue;
      const int last = kit::span_of(values);
      const std::string how =
          kit::has_relative_terms(values)
              ? fmt::format("a server that would leave another one {} terms behind waits", last)
              : "it alone forbids a timeout, first after " + steps_text(witness->length());
      add("max_term", fmt::format("max_term {} cuts behaviour: {}", last, how));
    }
  }

  const Services& services_;
  const Question& question_;
  ToldOutcome& outcome_;
  std::vector<ToldProperty> witnesses_;
  Settings settings_;
};

}  // namespace

std::vector<std::string_view> Services::witnesses_for(const PropertyChoice& choice,
                                                      const scrutineer::Settings&) const {
  std::vector<std::string_view> witnesses;
  if (!choice.has_search()) return witnesses;
  for (const Property<kit::Cluster>& one : texts_of_properties_) {
    const bool is_sought = one.premise_of == premise_of_term_bound ||
                           std::ranges::count(choice.names, one.premise_of) > 0;
    if (is_sought && std::ranges::count(witnesses, one.name) == 0) witnesses.emplace_back(one.name);
  }
  return witnesses;
}

std::vector<std::string_view> Services::premises_of(std::string_view property) const {
  std::vector<std::string_view> names;
  for (const Property<kit::Cluster>& one : texts_of_properties_) {
    if (one.premise_of == property) names.emplace_back(one.name);
  }
  return names;
}

std::vector<std::string> Services::remark_subjects() const {
  std::vector<std::string> subjects;
  for (const Setting& one : settings()) {
    if (one.key.starts_with(guard_prefix))
      subjects.emplace_back(one.key.substr(guard_prefix.size()));
  }
  for (const PropertyText& text : properties_) subjects.emplace_back(text.name);
  if (!premises_of(premise_of_term_bound).empty()) subjects.emplace_back("max_term");
  const Settings usual = configured(variants_.front().settings);
  if (usual.rules->types().empty()) subjects.emplace_back("max_cuts");
  const auto& actions = usual.machine->kinds().names;
  subjects.insert(subjects.end(), actions.begin(), actions.end());
  return subjects;
}

bool Services::is_expected(std::size_t kind, const scrutineer::Settings& values) const {
  const Settings settings = configured(values);
  const kit::Bounds& bounds = settings.machine->bounds();
  const kit::ActionKinds& kinds = settings.machine->kinds();
  const bool has_links = bounds.servers > 1;
  if (kind >= kinds.count) return false;  // it is there only for the history of some property
  if (protocol_.may_happen && !protocol_.may_happen(values, kinds.names[kind])) return false;
  if (kind >= kinds.first_shared && kind != kinds.torn) return true;
  if (kinds.is_input(static_cast<unsigned>(kind))) return true;
  if (kind < kinds.crash) {
    const auto type = static_cast<unsigned>(kind) - kinds.first_delivery;
    return has_links && settings.rules->is_used(type);
  }
  if (kind <= kinds.restart || kind == kinds.torn) return bounds.max_crashes > 0;
  const bool is_of_groups = kind == kinds.partition;
  return has_links && bounds.max_cuts > 0 && is_of_groups == (bounds.cut == kit::CutKind::groups);
}

void Services::weigh(ToldOutcome& outcome, const Question& question) const {
  const auto answers = take_answers(outcome);
  if (question.properties.has_search()) SearchRemarks(*this, question, outcome).add_all();
  for (const auto& one : answers) add_answer(outcome, one);

  GuardQuestion of_guards{*this, question.settings, question.properties, question.stop_requested,
                          outcome.stop == StopReason::exhausted};
  for (const ToldProperty& one : outcome.properties) {
    const bool is_violated = one.verdict == PropertyVerdict::violated;
    if (is_violated && one.trace) of_guards.traces.push_back(one.trace->actions());
    if (one.verdict == PropertyVerdict::holds) of_guards.holding.push_back(one.name);
  }
  of_guards.holds = of_guards.is_exhausted && outcome.verdict == Verdict::holds;
  const std::vector<Remark> on_guards = remarks_on_guards(of_guards);
  outcome.remarks.insert(outcome.remarks.begin(), on_guards.begin(), on_guards.end());

  for (Remark& remark : outcome.remarks) {
    remark.is_allowed = question.allowed.contains(remark.subject);
    if (!remark.is_decisive || remark.is_allowed || outcome.verdict != Verdict::holds) continue;
    outcome.verdict = Verdict::expectation_not_met;
  }
}

std::vector<Remark> Services::remarks_on_walks(const scrutineer::Settings& values,
                                               const std::atomic<bool>* stop_requested) const {
  const PropertyChoice defaults = properties_.empty() ? PropertyChoice() : choose(values, {});
  return remarks_on_guards({*this, values, defaults, stop_requested});
}

}  // namespace scrutineer::served
