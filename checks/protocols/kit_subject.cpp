#include "checks/protocols/kit_subject.h"

#include <algorithm>
#include <functional>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/progress/futures.h"
#include "checks/safety/kit_check.h"
#include "checks/subject/outcome.h"
#include "model/kit/condition.h"
#include "model/packed/tables.h"
#include "model/user_text.h"
#include "properties/lua/questions.h"
#include "traces/kit/phrases.h"
#include "traces/replay/replay_definitions.h"
#include "traces/text/settings.h"

namespace scrutineer::served {
namespace {

std::vector<std::string_view> asked_by(const PropertyChoice& choice) {
  std::vector<std::string_view> names = choice.names;
  names.insert(names.end(), choice.witnesses.begin(), choice.witnesses.end());
  return names;
}

// `declared`: the key in ServedProtocol::lines of what is wrong.
[[noreturn]] void reject(const ServedProtocol& protocol, std::string_view declared,
                         const std::string& why) {
  const auto line = protocol.lines.find(declared);
  if (line == protocol.lines.end()) throw std::invalid_argument(why);
  throw kit::RuleFault(fmt::format("{}:{}: {}", protocol.file, line->second, why));
}

void require_different(const ServedProtocol& protocol, std::vector<std::string_view> names,
                       std::string_view what) {
  std::sort(names.begin(), names.end());
  const auto twice = std::adjacent_find(names.begin(), names.end());
  if (twice == names.end()) return;
  std::string last;  // the one that the file declares last is one too many
  for (const std::string_view prefix : {"", "guards.", "setting "}) {
    const auto line = protocol.lines.find(fmt::format("{}{}", prefix, *twice));
    if (line == protocol.lines.end()) continue;
    if (last.empty() || line->second > protocol.lines.at(last)) last = line->first;
  }
  reject(protocol, last, fmt::format("two of its {} are '{}'", what, *twice));
}

}  // namespace

Services::Services(ServedProtocol protocol)
    : protocol_(std::move(protocol)),
      edition_(std::string(protocol_.edition) + protocol_.constraint) {
  if (protocol_.table.empty()) add_own_settings();
  texts_of_properties_ = protocol_.property_texts.empty()
                             ? protocol_.properties({1, 1, kit::all_parts})
                             : protocol_.property_texts;
  std::vector<std::string_view> names;  // a remark is allowed by them
  for (const Guard& guard : protocol_.guards) names.emplace_back(guard.key);
  for (const Property<kit::Cluster>& one : texts_of_properties_) {
    if (one.premise_of.empty()) names.emplace_back(one.name);
  }
  require_different(protocol_, names, "guards or properties");
  names.clear();
  for (const Setting& setting : settings()) names.push_back(setting.key);
  require_different(protocol_, names, "settings");
  const scrutineer::Settings correct(settings());
  for (const Property<kit::Cluster>& one : texts_of_properties_) {
    if (!one.premise_of.empty()) continue;
    const bool is_default = !protocol_.is_default || protocol_.is_default(correct, one.name);
    properties_.push_back(
        {one.name, one.kind, is_default, !one.stops_search, one.sentence, one.source});
  }
  variants_.push_back({protocol_.name, correct, protocol_.sentence, protocol_.source});
  for (std::size_t g = 0; g < protocol_.guards.size(); ++g) {
    const Guard& guard = protocol_.guards[g];
    std::string name = fmt::format("{}-without-{}", protocol_.name, guard.key);
    std::replace(name.begin(), name.end(), '_', '-');
    scrutineer::Settings broken = correct;
    assign_text(broken, guard_keys_[g], "false");
    variants_.push_back(
        {texts_.emplace_back(std::move(name)), std::move(broken),
         texts_.emplace_back(fmt::format("without the rule that {}", guard.sentence)),
         guard.source});
  }
  add_own_variants();
}

void Services::add_own_variants() {
  for (const ServedVariant& own : protocol_.variants) {
    scrutineer::Settings values(settings());
    try {
      for (const auto& [key, value] : own.settings) assign_text(values, key, value);
    } catch (const SettingError& error) {
      reject(protocol_, fmt::format(":{}", own.name),
             fmt::format("variant {}: {}", own.name, error.what()));
    }
    variants_.push_back(
        {own.name, std::move(values), own.sentence, own.source, true, own.violated, own.length});
  }
}

void Services::add_own_settings() {
  table_ = kit::surrounding_settings(protocol_.surroundings);
  table_.insert(table_.end(), protocol_.settings.begin(), protocol_.settings.end());
  for (const auto& [key, value] : protocol_.usual.settings) {
    try {
      const Setting& row = setting_named(table_, key);
      table_[static_cast<std::size_t>(&row - table_.data())].usual = value_of_text(row, value);
    } catch (const SettingError& error) {
      reject(protocol_, "usual", error.what());
    }
  }
  for (const Guard& guard : protocol_.guards) {
    const std::string& key = texts_.emplace_back(fmt::format("{}{}", guard_prefix, guard.key));
    table_.push_back(guard_setting(key, guard.sentence));
    guard_keys_.push_back(key);
  }
}

PropertyChoice Services::choose(const scrutineer::Settings& values,
                                std::span<const std::string> names) const {
  if (properties_.empty() && names.empty()) {
    throw UnknownProperty(
        fmt::format("nothing is asked: {} has no property; accepted: one, or a question",
                    protocol_.file.empty() ? protocol_.name : protocol_.file));
  }
  std::vector<PropertyText> known = properties_;
  for (PropertyText& text : known) {
    if (protocol_.is_default) text.is_default = protocol_.is_default(values, text.name);
  }
  return choose_properties(known, names, questions());
}

std::shared_ptr<const kit::Protocol> Services::rules_within(
    const kit::Extent& extent, const scrutineer::Settings& values) const {
  kit::GuardList guards{guard_keys_, 0};
  for (std::size_t g = 0; g < guard_keys_.size(); ++g) {
    guards.off |= (values[guard_keys_[g]] == 0 ? 1U : 0U) << g;
  }
  for (const Setting& own : protocol_.settings) guards.settings.push_back(values[own.key]);
  return protocol_.protocol(extent, guards);
}

Settings Services::configured(const scrutineer::Settings& values,
                              std::vector<std::string_view> asked, unsigned parts) const {
  const kit::Bounds bounds = kit::bounds_of(values);
  std::shared_ptr<const kit::Protocol> rules =
      protocol_.rules ? protocol_.rules(values, asked, parts)
                      : rules_within({bounds.servers, kit::max_term_of(values)}, values);
  auto machine = std::make_shared<const kit::Machine>(rules, bounds);
  return {this, values, std::move(asked), std::move(rules), std::move(machine)};
}

std::span<const ReductionText> Services::reductions() const { return kit_reductions(); }

std::string Services::constraint() const {
  std::vector<std::string> texts;
  if (!protocol_.constraint.empty())
    texts.push_back("only from states with " + std::string(protocol_.constraint));
  if (!start_.called.empty()) texts.push_back("from " + start_.called + " on");
  return fmt::format("{}", fmt::join(texts, "; "));
}

void Services::require_supported(const scrutineer::Settings& settings) const {
  try {
    require_narrow(*kit::tables_of(*configured(settings).machine));
  } catch (const kit::TooManyLocalStates& error) {
    const std::string advice = "; accepted: lower bounds, or members with fewer values";
    throw SettingError("", error.what() + (protocol_.file.empty() ? "" : advice));
  } catch (const StateTooWide& error) {
    throw SettingError("", error.what());
  } catch (const kit::RuleFault& error) {
    const std::string why = error.what();
    const bool has_place = why.starts_with(protocol_.file);
    throw SettingError("", has_place ? why : fmt::format("{}: {}", protocol_.file, why));
  } catch (const kit::OutOfRange& error) {
    throw SettingError("",
                       fmt::format("a rule of {} is at fault: {}", protocol_.name, error.what()));
  }
}

ReductionNames Services::choose_reductions(std::span<const std::string> names) const {
  if (names.size() == 1 && names[0] == "none") return {};
  std::vector<std::string_view> known;
  for (const ReductionText& text : reductions()) known.push_back(text.name);
  for (const std::string& name : names) {
    if (std::find(known.begin(), known.end(), name) != known.end()) continue;
    throw UnknownReduction(fmt::format("unknown reduction '{}'{}; accepted: {}, or none alone",
                                       name, did_you_mean(name, known), fmt::join(known, ", ")));
  }
  return {names.begin(), names.end()};
}

ReductionPlan Services::plan(const scrutineer::Settings& values, const PropertyChoice& properties,
                             const ReductionNames& asked) const {
  const Settings settings = configured(values, asked_by(properties));
  if (!properties.has_search()) return plan_future(settings, properties.futures.front(), asked);
  PropertyChoice all = properties;
  // A premise may speak of messages.
  if (all.witnesses.empty()) all.witnesses = witnesses_for(properties, values);
  std::vector<Property<kit::Cluster>> read = chosen(all, settings);
  for (auto& one : constraints(extent_of(settings))) read.push_back(std::move(one));
  return plan_reductions(*settings.machine, read, asked);
}

Property<kit::Cluster> Services::cluster_property(const Settings& settings,
                                                  std::string_view name) const {
  const std::vector<Property<kit::Cluster>> all = clusters(extent_of(settings));
  return *std::find_if(all.begin(), all.end(), [&](const auto& one) { return one.name == name; });
}

// Which members there are depends on the settings, and only an answer tells that one is missing.
void Services::require_available(const PropertyChoice& choice,
                                 const scrutineer::Settings& values) const {
  if (kit::has_relative_terms(values) && choice.has_search() && !lowers_terms(values)) {
    throw UnavailableProperty(
        "terms is relative; accepted with these rules and questions: bounded, or a question about "
        "progress");
  }
  const bool has_question =
      std::any_of(choice.names.begin(), choice.names.end(),
                  [&](std::string_view name) { return is_question(asked_as(properties_, name)); });
  if (!has_question && protocol_.constraint.empty()) return;
  const Settings settings = configured(values, choice.names);
  const State initial = settings.machine->initial();
  std::vector<Property<kit::Cluster>> asked = chosen(choice, settings);
  for (auto& one : constraints(extent_of(settings))) asked.push_back(std::move(one));
  for (const Property<kit::Cluster>& one : asked) {
    (void)(one.holds ? one.holds(initial) : one.holds_on_step(initial, initial));
  }
}

std::vector<PropertySummary> Services::asked(const PropertyChoice& choice) const {
  return summaries_of(chosen_among(texts_of_properties_, choice));
}

std::vector<Property<kit::Cluster>> Services::chosen(const PropertyChoice& choice,
                                                     const Settings& settings) const {
  std::vector<Property<kit::Cluster>> all = clusters(extent_of(settings));
  if (protocol_.witnesses && !choice.witnesses.empty()) {
    for (auto& one : protocol_.witnesses(settings.values, extent_of(settings))) {
      all.push_back(std::move(one));
    }
  }
  return chosen_among(std::move(all), choice);
}

std::vector<std::string_view> Services::told_beside(const scrutineer::Settings&,
                                                    std::string_view of) const {
  std::vector<std::string_view> names;
  for (const PropertyText& text : properties_) names.push_back(text.name);
  const auto found = std::find(names.begin(), names.end(), of);
  if (found != names.end()) std::rotate(names.begin(), found, found + 1);
  return names;
}

const Phrases& Services::phrases() const {
  static const Phrases all{};
  return all;
}

std::vector<ToldProperty> Services::traced(
    const Settings& searched, const Path<Model>& way,
    std::vector<PropertyOutcome<kit::ReadableModel>> found) const {
  // What stands around the nodes may have a history for those properties only that were asked.
  const bool has_services = !searched.rules->services().empty();
  const Model model(searched);
  std::vector<ToldProperty> all = detail::told(model, told_whole(way, std::move(found)));
  for (ToldProperty& one : all) {
    if (!has_services || !one.trace) continue;
    const Model teller(to_tell(searched.values, one.name));
    const auto tell_again = [&](TracePointer& trace) {
      trace = std::make_shared<TraceOf<Model>>(teller, path_after(teller, trace->actions()));
    };
    tell_again(one.trace);
    for (TracePointer& other : one.others) tell_again(other);
  }
  return all;
}

Outcome<kit::ReadableModel> Services::search(const Settings& settings, kit::Machine machine,
                                             const PropertyChoice& properties,
                                             const CheckOptions& options,
                                             const ReductionNames& reductions) const {
  return scrutineer::check(kit::ReadableModel(std::move(machine)), chosen(properties, settings),
                           options, reductions, constraints(extent_of(settings)));
}

ToldOutcome Services::check(const scrutineer::Settings& values, const PropertyChoice& properties,
                            const CheckOptions& options, const ReductionNames& reductions) const {
  const Settings settings = configured(values, asked_by(properties));
  const Path<Model> way = path_after(Model(settings), start_.actions);
  auto found = search(settings, machine_after(settings, way), properties, options, reductions);
  auto told = traced(settings, way, std::move(found.properties));
  return {std::move(found), std::move(told)};
}

ToldSimulation Services::simulate(const scrutineer::Settings& values,
                                  const PropertyChoice& properties,
                                  const SimulationOptions& options) const {
  const Settings settings = configured(values, asked_by(properties));
  const Path<Model> way = path_after(Model(settings), start_.actions);
  auto found =
      scrutineer::simulate(kit::ReadableModel(machine_after(settings, way)),
                           chosen(properties, settings), options, constraints(extent_of(settings)));
  auto told = traced(settings, way, std::move(found.properties));
  return {std::move(found), std::move(told)};
}

Story Services::tell(const TraceSubject& subject, const Trace& trace,
                     std::optional<ShortestCount> shortest) const {
  TraceFile file{subject.variant, subject.description, to_tell(subject.settings, subject.property),
                 subject.property, path_of<Model>(trace)};
  file.sequel = subject.sequel;
  Story story = tell_explained(file);
  story.explanation.shortest = std::move(shortest);
  return story;
}

nlohmann::ordered_json Services::trace_json(const scrutineer::Settings& settings,
                                            std::string_view property, const Trace& trace) const {
  return detail::path_json(path_of<Model>(trace), to_tell(settings, property));
}

TracePointer Services::replayed(const scrutineer::Settings& values, const PropertyChoice& choice,
                                std::string_view property,
                                const std::vector<std::string>& actions) const {
  const Model model(to_tell(values, property));
  const auto asked = on_worlds(chosen(choice, model.settings()));
  return replayed_trace(model, asked, property, actions);
}

std::vector<std::vector<Reading>> Services::read(const scrutineer::Settings& values,
                                                 std::span<const std::string> expressions,
                                                 const std::vector<std::string>& actions) const {
  const Model model(configured(values));
  const auto read_state = reader_of(protocol_, expressions, model.settings().rules);
  const Path<Model> path = path_after(model, actions);
  std::vector<std::vector<Reading>> all;
  for (std::size_t k = 0; k <= actions.size(); ++k) all.push_back(read_state(state_after(path, k)));
  return all;
}

std::unique_ptr<OpenedTrace> Services::open(const nlohmann::json& document,
                                            std::string_view property) const {
  return std::make_unique<OpenedTraceOf<Model>>(
      read_trace<Model>(document, property, configured(variants_.front().settings)));
}

std::unique_ptr<Exploration> Services::explore(const TraceSubject& subject) const {
  const Settings settings = to_tell(subject.settings, no_property);
  return std::make_unique<ExplorationOf<Model>>(
      TraceFile{subject.variant, subject.description, settings, std::string(no_property),
                path_after(Model(settings), start_.actions)});
}

}  // namespace scrutineer::served
