#include "checks/protocols/kit_subject.h"

#include <algorithm>
#include <map>
#include <mutex>
#include <stdexcept>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "checks/safety/kit_check.h"
#include "checks/safety/learner.h"
#include "checks/sweep/offer.h"
#include "checks/vacuity/cuts.h"
#include "checks/vacuity/vacuity.h"
#include "explorer/work_clock.h"
#include "properties/lua/questions.h"
#include "traces/kit/phrases.h"

namespace scrutineer::served {
namespace {

// The rules, with the state after `way` as their initial state.
kit::ReadableModel model_after(const Settings& settings, const Path<Model>& way) {
  return kit::ReadableModel(kit::Machine(settings.rules, settings.machine->bounds(), end_of(way)));
}

}  // namespace

KitSubject::KitSubject(ServedProtocol protocol, const Phrases* words,
                       const OwnRepresentatives* representatives)
    : Subject(catalogue_of(protocol)),
      rulebook_(*this, std::move(protocol), words),
      representatives_(representatives),
      own_properties_(properties.size()) {
  reductions = representatives != nullptr ? representatives->reductions() : kit_reductions();
}

const sweep::Offer* KitSubject::sweep_offer() const {
  static const sweep::Offer usual;
  return &usual;
}

// ---- settings

std::unique_ptr<KitSubject> KitSubject::copy_for(ServedProtocol protocol) const {
  return std::make_unique<KitSubject>(std::move(protocol), &rulebook_.phrases, representatives_);
}

std::unique_ptr<KitSubject> KitSubject::with(ServedProtocol protocol) const {
  auto other = copy_for(std::move(protocol));
  other->own_properties_ = own_properties_;
  return other;
}

void KitSubject::begin_at(const StartPoint& start) {
  start_ = start.actions;
  start_name_ = start.called;
  if (start.called.empty()) return;
  constraint += fmt::format("{}from {} on", constraint.empty() ? "" : "; ", start.called);
}

// Each subject is made once and kept, because settings and views refer to it.
const Subject& KitSubject::asking(std::span<const std::string> names) const {
  static std::mutex making;
  static std::map<std::pair<const KitSubject*, std::string>, std::unique_ptr<KitSubject>> known;
  std::vector<std::string> added;
  std::string key;
  for (const std::string& text : names) {
    const auto liveness = liveness_question(text);
    const std::string& asked = liveness ? liveness->goal : text;
    // A trace brings the question that it answers.
    const auto is_it = [&](const PropertyText& one) {
      return asked_as(properties, one.name) == asked;
    };
    if (std::ranges::any_of(properties, is_it)) continue;
    added.push_back(asked);
    if (is_question(asked)) key += asked + "\n";
  }
  if (key.empty()) return *this;
  const std::lock_guard lock(making);
  std::unique_ptr<KitSubject>& other = known[{this, key}];
  if (other != nullptr) return *other;
  try {
    other = with(scrutineer::asking(rulebook_.described, added));
  } catch (const std::invalid_argument& error) {
    throw kit::RuleFault(fmt::format("a question cannot be asked: {}", error.what()));
  }
  other->begin_at({start_name_, start_});
  // The cache knows properties by name, and a name says nothing of its question.
  for (const PropertyText& text : other->properties) {
    const std::string asked = asked_as(other->properties, text.name);
    if (asked != text.name) other->edition += " " + asked;
  }
  return *other;
}

const Subject& KitSubject::starting(const StartPoint& start) const {
  static std::mutex making;
  static std::map<std::pair<const KitSubject*, StartPoint>, std::unique_ptr<KitSubject>> known;
  const std::lock_guard lock(making);
  std::unique_ptr<KitSubject>& other = known[{this, start}];
  if (other != nullptr) return *other;
  other = with(rulebook_.described);
  other->begin_at(start);
  for (const std::string& action : start.actions) other->edition += " " + action;
  return *other;
}

bool KitSubject::has_representatives(const Values& values) const {
  return representatives_ != nullptr && constraint.empty() && representatives_->exist(values);
}

// A question may name a term, and then lower terms would change its answer.
bool KitSubject::lowers_terms(const Values& values) const {
  return has_representatives(values) && properties.size() == own_properties_;
}

void KitSubject::require_supported(const Values& values) const {
  const ServedProtocol& protocol = rulebook_.described;
  if (protocol.require_consistent) protocol.require_consistent(values);
  if (has_representatives(values)) {
    return representatives_->require_supported(values, lowers_terms(values));
  }
  try {
    (void)rulebook_.configured(values);
  } catch (const kit::RuleFault& error) {
    const std::string why = error.what();
    throw SettingError(
        "", why.starts_with(protocol.file) ? why : fmt::format("{}: {}", protocol.file, why));
  }
}

void KitSubject::require_available(const PropertyChoice& choice, const Values& values) const {
  const ServedProtocol& protocol = rulebook_.described;
  if (protocol.require_available) protocol.require_available(choice, values);
  if (kit::has_relative_terms(values) && choice.has_search() && !lowers_terms(values)) {
    throw UnavailableProperty(
        "terms is relative; accepted with these rules and questions: bounded, or a question about "
        "liveness");
  }
  const auto is_users = [&](std::string_view one) {
    return is_question(asked_as(properties, one));
  };
  if (std::ranges::none_of(choice.names, is_users) && !leaves_states_out) return;
  // The settings decide which members exist, and only an answer shows that one is missing.
  const served::Settings here = rulebook_.configured(values, choice.names);
  const State initial = here.machine->initial();
  for (const auto& some : {rulebook_.chosen(choice, here), rulebook_.constraints(here)}) {
    for (const Property<kit::Cluster>& one : some) {
      (void)(one.holds ? one.holds(initial) : one.holds_on_step(initial, initial));
    }
  }
}

// ---- plans

OwnRepresentatives::Questions KitSubject::questions_in(const PropertyChoice& choice,
                                                       const Values& values) const {
  PropertyChoice users;
  for (const PropertyText& one : std::span(properties).subspan(own_properties_)) {
    if (std::ranges::count(choice.names, one.name) > 0) users.names.push_back(one.name);
  }
  if (users.names.empty()) return {};
  return rulebook_.chosen(users, rulebook_.configured(values, choice.names));
}

ReductionPlan KitSubject::derived_plan(const Values& values, const PropertyChoice& choice,
                                       const ReductionNames& asked) const {
  if (choice.asked().size() == 1 && choice.recovery() != nullptr) return {};
  const served::Settings here = rulebook_.configured(values, choice.names_and_witnesses());
  if (!choice.has_search())
    return plan_liveness(
        here, *std::ranges::find_if_not(choice.liveness, &LivenessQuestion::is_sampled), asked);
  PropertyChoice all = choice;
  if (all.witnesses.empty()) all.witnesses = witnesses_for(choice);  // they may read messages
  std::vector<Property<kit::Cluster>> read = rulebook_.chosen(all, here);
  for (auto& one : rulebook_.constraints(here)) read.push_back(std::move(one));
  return plan_reductions(*here.machine, read, asked);
}

ReductionPlan KitSubject::plan(const Values& values, const PropertyChoice& choice,
                               const ReductionNames& asked) const {
  if (!has_representatives(values) || !choice.has_search()) {
    return derived_plan(values, choice, asked);
  }
  const auto users = questions_in(choice, values);
  ReductionPlan own = representatives_->plan(values, choice, users, asked);
  if (users.empty()) return own;
  // The derived plan tries whether a question tells servers apart, and it may allow more.
  ReductionPlan derived = derived_plan(values, choice, asked);
  for (const SwitchedOff& one : derived.switched_off) {
    if (one.name != "symmetry" || std::erase(own.in_force, one.name) == 0) continue;
    own.switched_off.push_back(one);
  }
  return own.in_force.size() >= derived.in_force.size() ? own : derived;
}

// Only a search could tell that of other rules, or of a property in Lua.
bool KitSubject::are_servers_alike(const Values& values, const PropertyChoice& choice) const {
  if (representatives_ == nullptr || !representatives_->are_servers_alike(values) ||
      !start_.empty())
    return false;
  const served::Settings here = rulebook_.configured(values, choice.names_and_witnesses());
  std::vector<Property<kit::Cluster>> read = rulebook_.chosen(choice, here);
  for (auto& one : rulebook_.constraints(here)) read.push_back(std::move(one));
  for (const LivenessQuestion& one : choice.liveness)
    read.push_back(rulebook_.property(here, one.goal));
  return std::ranges::all_of(read, &Property<kit::Cluster>::is_symmetric);
}

// ---- searches

std::vector<CheckedProperty> KitSubject::with_traces(
    const served::Settings& searched, const Path<Model>& way,
    std::vector<PropertyOutcome<kit::ReadableModel>> found) const {
  auto all = with_paths<AnyModel>(std::move(found), [&](const Path<kit::ReadableModel>& path) {
    Path<Model> whole = way;
    whole.steps.insert(whole.steps.end(), path.steps.begin(), path.steps.end());
    return trace_of(searched, whole);
  });
  for (const CheckedProperty& one : all) {
    if (one.trace && one.verdict == PropertyVerdict::violated) confirm(searched, *one.trace);
  }
  if (searched.rules->services().empty()) return all;
  // A service keeps history only for the properties that are asked, so a trace needs its own rules.
  for (CheckedProperty& one : all) {
    if (!one.trace) continue;
    const Model own(rulebook_.for_traces(searched.values, one.name));
    const auto take_again = [&](Trace& trace) {
      trace = trace_of(own.settings(), path_after(own, actions_of(trace)));
    };
    take_again(*one.trace);
    std::ranges::for_each(one.others, take_again);
  }
  return all;
}

CheckOutcome KitSubject::check(const Values& values, const PropertyChoice& choice,
                               const CheckOptions& options, const ReductionNames& in_force) const {
  const served::Settings here = rulebook_.configured(values, choice.names_and_witnesses());
  const Path<Model> way = path_after(Model(here), start_);
  const auto asked = rulebook_.chosen(choice, here);
  const auto begin = WorkClock::now();
  const bool is_relative = kit::has_relative_terms(values);
  std::optional<Outcome<kit::ReadableModel>> own;
  if (has_representatives(values) && (is_relative || !options.closure_rows_max)) {
    const auto users = questions_in(choice, values);
    if (representatives_->plan(values, choice, users, in_force).in_force == in_force) {
      Learner learner(options);  // its own representatives need the closure, within the limits
      const auto stop = learner.limited([&] {
        own = representatives_->search(values, choice, users, learner.options(), in_force);
      });
      if (stop) own = after_limit(model_after(here, way), asked, *stop);
      if (own && !stop) own->tables.emplace();
      if (stop == StopReason::outgrown && !is_relative) own.reset();
    }
  }
  Outcome<kit::ReadableModel> found =
      own ? *std::move(own)
          : scrutineer::check(model_after(here, way), asked, options.left_since(begin), in_force,
                              rulebook_.constraints(here));
  auto checked = with_traces(here, way, std::move(found.properties));
  return {static_cast<OutcomeSummary&&>(found), std::move(checked)};
}

LivenessResult KitSubject::check_liveness(const Values& values, const LivenessQuestion& question,
                                          const CheckOptions& options,
                                          const ReductionNames& in_force) const {
  const auto visit_of = [&](const Values& these) {
    const bool may_visit = !question.is_of_end() && lowers_terms(these);
    return may_visit ? representatives_->visit(these, in_force) : nullptr;
  };
  const Values prepared = representatives_ == nullptr
                              ? values
                              : representatives_->for_liveness(values, visit_of(values) != nullptr);
  return served::check_liveness({*this, rulebook_, prepared, question, options, in_force},
                                visit_of(prepared));
}

// ---- what a result is worth

void KitSubject::check_vacuity(const Check& check, const CheckOptions& options,
                               CheckOutcome& outcome) const {
  served::check_vacuity(rulebook_, check, options, outcome);
}

Subject::WalkRemarks KitSubject::remark_on_walks(const Values& values, const WalkOutcome& outcome,
                                                 const std::atomic<bool>* stop) const {
  const PropertyChoice defaults = properties.empty() ? PropertyChoice() : choose(values, {});
  GuardQuestion question{*this, rulebook_, values, defaults, stop};
  question.may_make_tables = false;
  WalkRemarks found{remarks_on_guards(question), {}};
  const served::Settings here = rulebook_.configured(values);
  for (std::size_t kind = 0; kind < outcome.action_kinds.size(); ++kind) {
    found.is_expected.push_back(is_expected(here, kind));
  }
  return found;
}

std::vector<std::string> KitSubject::remark_subjects() const {
  std::vector<std::string> all = {std::string(recovers_name)};
  for (const Setting& one : settings) {
    if (one.key.starts_with(guard_prefix)) all.emplace_back(one.key.substr(guard_prefix.size()));
  }
  for (const PropertyText& text : properties) all.emplace_back(text.name);
  for (const Setting& one : settings) {
    if (may_cut_behaviour(one.key)) all.emplace_back(one.key);
  }
  const ServedProtocol& described = rulebook_.described;
  if (!described.has_costly_rules &&
      rulebook_.configured(variants.front().settings).rules->types().empty())
    all.emplace_back("max_cuts");
  if (described.own_remark_subjects)
    std::ranges::move(described.own_remark_subjects(), std::back_inserter(all));
  return all;
}

std::vector<std::string> KitSubject::action_names() const {
  const ServedProtocol& described = rulebook_.described;
  std::vector<std::string> all;
  if (!described.has_costly_rules)
    all = rulebook_.configured(variants.front().settings).machine->kinds().names;
  if (described.other_actions)
    std::ranges::move(described.other_actions(), std::back_inserter(all));
  return all;
}

// ---- traces

std::shared_ptr<const TraceModel> KitSubject::model(const Values& values,
                                                    std::string_view property) const {
  return trace_model(*this, rulebook_.for_traces(values, property), property);
}

std::vector<Lane> KitSubject::lanes(const Values& values) const {
  return lanes_of(rulebook_.configured(values));
}

std::string KitSubject::bounds_text(const Values& values, std::optional<int> max_lag) const {
  return rulebook_.phrases.bounds_text(values, max_lag);
}

TraceFile KitSubject::open(const nlohmann::json& document, std::string_view property) const {
  const std::optional<nlohmann::json> migrated = rulebook_.phrases.migrated(document);
  return Subject::open(migrated ? *migrated : document, property);
}

}  // namespace scrutineer::served
