#include "cli/options/target.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/check.h"
#include "checks/subject/ignored_settings.h"
#include "cli/files/node_programs.h"
#include "cli/files/settings_file.h"
#include "cli/files/trace_source.h"
#include "cli/system/errors.h"
#include "model/kit/condition.h"
#include "model/time_settings.h"
#include "model/user_text.h"
#include "properties/lua/question_text.h"
#include "traces/judge.h"
#include "traces/replay/replay.h"
#include "traces/replay/trace_file.h"
#include "traces/text/decoding.h"

namespace scrutineer::cli {
namespace {

[[noreturn]] void reject_variant(const std::string& name) {
  const std::vector<std::string_view> names = variant_names();
  throw UsageError(fmt::format(
      "unknown variant '{}'{}; accepted: {}, or a file: settings *.toml, a protocol *.lua", name,
      did_you_mean(name, names), fmt::join(names, ", ")));
}

// The sentence of a variant says which guards are on.
bool has_guards_of(const Variant& variant, const Settings& settings) {
  const SettingTable table = settings.table();
  return std::all_of(table.begin(), table.end(), [&](const Setting& setting) {
    return !setting.key.starts_with("guards.") ||
           settings.get(setting) == variant.settings.get(setting);
  });
}

// What the file asks for, where a question about what follows names no goal: the same question, or
// what some state is to have. The protocol's own goal, if it asks for neither.
std::string with_goal_of_file(LivenessQuestion question, const Check& check) {
  const auto& known = check.protocol->properties;
  std::vector<std::string> goals;
  for (const std::string& text : check.properties_in_file) {
    const auto is_named = [&](const PropertyText& one) {
      return one.name == text && one.kind == PropertyKind::reachable;
    };
    if (const auto future = liveness_question(text)) {
      goals.push_back(future->goal);
    } else if (named_question(check.protocol->questions, text)) {
      goals.push_back(text);
    } else if (is_sought(text) || std::any_of(known.begin(), known.end(), is_named)) {
      goals.push_back(text);
    }
  }
  if (goals.size() > 1) {
    throw UsageError(
        fmt::format("{} names several goals: {}; accepted: one of them, with --property",
                    check.variant, fmt::join(property_names_in(goals), ", ")));
  }
  if (!goals.empty()) question.goal = goals.front();
  return question.name();
}

std::set<std::string> keys_of(const TypedSettings& settings) {
  std::set<std::string> keys;
  for (const auto& [key, value] : settings) keys.insert(key);
  return keys;
}

// A key given twice is a slip, not an order of precedence. So is a key beside its alias.
void require_once(const TypedSettings& all, SettingTable table) {
  for (auto one = all.begin(); one != all.end(); ++one) {
    const std::string key = usual_key(table, one->first);
    const auto again = std::find_if(one + 1, all.end(), [&](const auto& other) {
      return usual_key(table, other.first) == key;
    });
    if (again == all.end()) continue;
    throw UsageError(
        fmt::format("{} is given twice, as {} and {}", key, one->second, again->second));
  }
}

void assign_all(Check& check, const Target& target) {
  const TypedSettings typed = target.settings();
  const SettingTable table = check.settings.table();
  GivenTimes& times = check.simulation.given_times;
  require_once(typed, table);
  for (const auto& [key, value] : typed) {
    require_unit(setting_named(table, key), value, target.rounds_times);
    assign_given(check.settings, key, value, times);
  }
  // A choice that repeats the user's ticks keeps the user's exact time.
  for (const auto& [key, value] : target.chosen)
    assign_given(check.settings, key, text_with_unit(table, key, value, times), times);
  if (target.rounds_times) return;
  for (const auto& [key, time] : times) try {
      (void)whole_ticks(setting_named(table, key), time);
    } catch (const SettingError& error) {
      if (keys_of(typed).contains(key)) throw;
      throw ConfigurationError(fmt::format("{}: {}", target.name, error.what()));
    }
}

Check check_by_name(const Target& given, const std::set<std::string>& keys) {
  const std::string& target = given.name;
  Check check;
  check.variant = target;
  const bool is_file = is_file_name(target) && !is_protocol_file(target);
  const Variant* variant = nullptr;
  if (node_options().is_typed() && !is_file) {
    if (target != default_target()) {
      throw UsageError(
          fmt::format("{0} and {1} cannot go together; accepted beside {0}: a settings file",
                      node_options().words()[0], target));
    }
    check.protocol = &typed_program(keys);
    variant = &check.protocol->variants.front();
    check.variant = variant->name;
    check.settings = variant->settings;
  } else if (is_protocol_file(target)) {
    const FoundVariant found = variant_in_file(target);
    check.protocol = found.protocol;
    variant = found.variant;
    check.settings = variant->settings;
  } else if (is_file) {
    const FileSettings file = read_settings_file(target, keys);
    check.protocol = file.protocol;
    check.settings = file.settings;
    check.simulation.given_times = file.times;
    check.allowed = file.allowed;
    check.properties_in_file = file.properties;
    check.questions = file.questions;
    check.shown = file.shown;
    for (const auto& [key, line] : file.lines) check.keys_in_file.insert(key);
    variant = file.variant;
  } else {
    const FoundVariant found = find_variant(target);
    variant = found.variant;
    if (variant == nullptr) reject_variant(target);
    check.protocol = found.protocol;
    check.settings = variant->settings;
  }
  try {
    assign_all(check, given);
    check.protocol->require_supported(check.settings);
  } catch (const SettingError& error) {
    throw ConfigurationError(error.what());
  }
  check.description = description_of(*variant, check.settings, !is_file);
  return check;
}

Check check_from_trace(const Target& given, const std::set<std::string>& keys,
                       const Streams& streams) {
  const std::string& trace = given.start;
  const OpenTrace from = read_live_trace(trace, "", streams, keys);
  const std::size_t step = parse_step("--at", given.at, shown_name(trace), from.length());
  if (replay(from, false).fault) throw ConfigurationError(fmt::format("{} does not replay", trace));
  StartPoint start{fmt::format("step {} of {}", step, trace), actions_of(from.path)};
  start.actions.resize(step);

  Check check;
  check.variant = from.variant;
  check.protocol = &from.subject->starting(start);
  check.settings = moved_to(check.protocol->settings, from.model->settings);
  try {
    assign_all(check, given);
    check.protocol->require_supported(check.settings);
    if (!keys.empty()) {
      (void)replayed(*check.protocol->model(check.settings), no_property, start.actions);
    }
  } catch (const SettingError& error) {
    throw ConfigurationError(error.what());
  } catch (const TraceRejected& error) {
    throw ConfigurationError(
        fmt::format("{} is not a valid run under these settings: {}", trace, error.what()));
  }
  check.description = fmt::format("from step {} of {} on", step, trace);
  // Where nobody names a property, the question that the trace answers is asked on.
  const std::string question = asked_as(check.protocol->properties, from.property);
  if (is_question(question)) check.asked_at_start = question;
  return check;
}

}  // namespace

void add_target_options(Command& command, Target& target, const std::string& help) {
  // A program for the user's own protocol offers --max-term only if that protocol has terms.
  const bool has_terms = protocol_names().size() > 1 ||
                         find_setting(protocols().front()->settings, "max_term") != nullptr;
  command.add(option::target, &target.name, help);
  add_node_options(command);
  command.add(option::servers, &target.servers);
  if (has_terms) command.add(option::max_term, &target.max_term);
  command.add(option::set, &target.assignments);
}

void add_node_options(Command& command) {
  if (protocol_names().size() == 1) return;  // a program for the user's own protocol
  command.add(option::node, &node_options().command);
  auto& [go, python, java] = node_options().paths;
  command.add(option::go, &go);
  command.add(option::python, &python);
  command.add(option::java, &java);
  command.add(option::node_timeout, &node_options().timeout);
}

void add_start_options(Command& command, Target& target, const std::string& help) {
  command.add(option::start, &target.start, help);
  command.add(option::at, &target.at);
}

void require_start_for_at(const Target& target) {
  if (target.start.empty() && !target.at.empty()) throw UsageError("--at goes with --start");
}

TypedSettings Target::settings() const {
  TypedSettings all;
  if (!servers.empty()) all.emplace_back("servers", servers);
  if (!max_term.empty()) all.emplace_back("max_term", max_term);
  for (const std::string& word : assignments) {
    const std::size_t equals = word.find('=');
    if (equals == std::string::npos || equals == 0) {
      throw UsageError(fmt::format("--set is '{}'; accepted: KEY=VALUE", word));
    }
    all.emplace_back(word.substr(0, equals), word.substr(equals + 1));
  }
  require_once(all, {});
  return all;
}

std::string description_of(const Variant& variant, const Settings& settings, bool is_named) {
  const std::string changes = differences(settings, variant.settings);
  if (is_named && has_guards_of(variant, settings)) {
    return changes.empty() ? std::string(variant.sentence)
                           : fmt::format("{}; with {}", variant.sentence, changes);
  }
  return fmt::format("variant {}{}{}", variant.name, changes.empty() ? "" : " with ", changes);
}

bool is_file_name(const std::string& target) {
  return has_ending(target, ".toml") || is_protocol_file(target) ||
         target.find('/') != std::string::npos;
}

Check check_of_target(const Target& target, const Streams& streams) {
  std::set<std::string> keys = keys_of(target.settings());
  keys.merge(keys_of(target.chosen));
  Check check =
      target.start.empty() ? check_by_name(target, keys) : check_from_trace(target, keys, streams);
  check.simulation.given_keys = check.keys_in_file;
  for (const std::string& key : keys)
    check.simulation.given_keys.insert(usual_key(check.settings.table(), key));
  return check;
}

void require_heeded(const Target& target, const Check& check, bool is_exhaustive) {
  const std::set<std::string> typed = keys_of(target.settings());
  for (const Setting& row : check.settings.table()) {
    const std::string key(row.key);
    const Ignored ignored = why_ignored(key, check.settings, check.properties, is_exhaustive);
    // The steps before --start need the network and the timeouts that they were taken under.
    const bool is_typed = typed.contains(key) && (ignored.misleads || target.start.empty());
    if (ignored.why.empty() ||
        !(is_typed || (ignored.misleads && check.keys_in_file.contains(key)))) {
      continue;
    }
    throw ConfigurationError(fmt::format("{}{} would be ignored: {}",
                                         is_typed ? "" : target.name + ": ", key, ignored.why));
  }
}

std::vector<std::string> PropertyWords::names() const {
  std::vector<std::string> all = named;
  for (const std::string& question : holds) all.push_back("holds: " + question);
  for (const std::string& question : reaches) all.push_back("reaches: " + question);
  for (const std::string& question : within) all.push_back("within: " + question);
  return all;
}

void add_property_options(Command& command, PropertyWords& words) {
  command.add(option::property, &words.named);
  command.add(option::holds, &words.holds);
  command.add(option::reaches, &words.reaches);
  command.add(option::within, &words.within);
}

void add_sample_options(Command& command, PropertyWords& words,
                        const std::string& situations_help) {
  command.add(option::recovery_seed, &words.seed);
  command.add(option::situations, &words.situations, situations_help);
}

void take_properties(const PropertyWords& typed, Check& check) {
  std::vector<std::string> names = with_questions(typed.names(), check.questions);
  const bool are_named = !std::all_of(names.begin(), names.end(), is_constraint);
  for (const std::string& text : check.properties_in_file) {
    if (!are_named || is_constraint(text)) names.push_back(text);
  }
  if (!are_named && !check.asked_at_start.empty()) names.push_back(check.asked_at_start);
  for (std::string& name : names) {
    const auto future = liveness_question(name);
    if (future && future->goal.empty()) name = with_goal_of_file(*future, check);
  }
  try {
    choose_properties(check, names);
  } catch (const SettingError& error) {
    throw ConfigurationError(error.what());
  } catch (const kit::RuleFault& error) {
    throw ConfigurationError(with_place(error.what(), check.questions));
  } catch (const UnavailableProperty& error) {
    throw ConfigurationError(error.what());
  } catch (const UnknownProperty& error) {
    throw UsageError(error.what());
  }
  check.properties.set_sample(typed.seed, typed.situations);
  if ((typed.seed || typed.situations) && check.properties.recovery() == nullptr) {
    throw UsageError(
        fmt::format("{} is about recovers, which is not asked; accepted: with --property recovers",
                    typed.seed ? "--seed" : "--situations"));
  }
}

}  // namespace scrutineer::cli
