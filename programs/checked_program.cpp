#include "programs/checked_program.h"

#include <algorithm>
#include <climits>
#include <new>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "checks/subject/search_obstacle.h"
#include "explorer/activity.h"
#include "explorer/checkpoint/checkpoint.h"
#include "model/user_text.h"
#include "programs/properties/view_properties.h"
#include "programs/spot_checks/spot_checks.h"
#include "properties/ready_premises.h"
#include "traces/text/amounts.h"

namespace scrutineer::node {
namespace {

using nlohmann::json;

constexpr kit::Surroundings surroundings{true, false};

std::string setting_text(const json& value) {
  return printable(value.is_string() ? value.get<std::string>() : text_of_json(value));
}

constexpr std::string_view local_tokens = "local_tokens";

std::string hello_with(int servers, const json& settings) {
  json names = json::array();
  for (ServerId i = 1; i <= servers; ++i) names.push_back(fmt::format("n{}", i));
  return fmt::format(R"({{"type":"hello","version":1,"nodes":{},"settings":{}}})",
                     text_of_json(names), text_of_json(settings));
}

std::vector<kit::FieldPlace> shown_fields(std::span<const kit::FieldPlace> fields) {
  std::vector<kit::FieldPlace> shown;
  std::ranges::remove_copy_if(fields, std::back_inserter(shown), &kit::FieldPlace::is_hidden);
  return shown;
}

// Lists all settings that change the rules, except max_term. Checkpoints store a hash of the text.
std::string family_key(const Settings& values) {
  std::string key = directed_runs_in(values) > 0 ? "directed " : "";
  for (const Setting& setting : values.table()) {
    const bool is_idle = setting.key == "max_term" || setting.is_effort ||
                         (setting.is_optional && values.get(setting) == setting.usual);
    if (!is_idle) key += fmt::format("{}={} ", setting.stored_key(), values.get(setting));
  }
  return key;
}

std::vector<int> values_of(SettingTable table, const Settings& values) {
  std::vector<int> all;
  for (const Setting& setting : table) all.push_back(values[setting.key]);
  return all;
}

std::vector<Setting> call_settings(const Environment& environment, std::string_view tick) {
  std::vector<Setting> all = CallBounds::settings(environment);
  for (Setting& setting : all) {
    const auto is_time = [&](const kit::FaultRow& row) {
      return row.counts_ticks() && row.key == setting.key;
    };
    if (setting.key == linger_key || std::ranges::any_of(kit::faults, is_time))
      setting.form = tick;  // See `model/time_settings.h`.
  }
  return all;
}

}  // namespace

int directed_runs_in(const Settings& values) {
  const Setting* const setting = find_setting(values.table(), directed_runs_key);
  return setting != nullptr && setting->is_effort ? values.get(*setting) : 0;
}

CheckedProgram::CheckedProgram(std::shared_ptr<ProcessPool> pool, std::string greeting,
                               const std::set<std::string>& keys)
    : pool_(std::move(pool)), greeting_(std::move(greeting)) {
  const json hello = object_in(greeting_);
  const auto text_in = [&](const char* name, const char* usual) {
    const bool is_there =
        hello.contains(name) && hello[name].is_string() && hello[name] != json("");
    return kept(printable(is_there ? hello[name].get<std::string>() : usual));
  };
  described_.name = text_in("name", "node");
  described_.sentence = text_in("sentence", "a node program");
  dialect_.has_hashes = !is_live();
  dialect_.environment = Environment::of(hello);
  reports_pauses_ = hello.value("reports_pauses", json()) == true;
  dialect_.has_events = hello.value("events", json()) == true;
  reports_waits_ = dialect_.has_events && hello.value("waits", json()) == true;
  has_simulation_ = dialect_.has_events && hello.value("simulation", json()) == true &&
                    dialect_.environment.has_service() == dialect_.environment.has_time();
  dialect_.has_clients = dialect_.has_events && hello.value("clients", json()) == true;
  for (const char* format : {"go", "lcov"}) {
    if (hello.value("coverage", json()) == format) dialect_.coverage = format;
  }
  for (std::string& name : texts_in(hello, "hides")) dialect_.hidden.insert(std::move(name));
  std::set<std::string> all = keys;
  try {
    read_settings(hello);
    const json usual = hello.value("usual", json());
    if (!usual.is_null() && !usual.is_object()) throw std::invalid_argument("usual is no object");
    for (const auto& [key, value] : usual.items()) {
      described_.usual.settings.emplace_back(kept(key), kept(setting_text(value)));
      all.insert(key);
    }
  } catch (const std::exception& error) {
    throw kit::Refusal(fmt::format(
        R"(the node program's answer to hello is wrong: {}; accepted: "settings": {{NAME: )"
        R"({{"default": ..., "min": ..., "max": ..., "choices": [...]}}}}, )"
        R"("usual": {{KEY: VALUE}})",
        printable(error.what())));
  }
  add_settings(all);
}

void CheckedProgram::read_settings(const json& hello) {
  const json all = hello.value("settings", json());
  for (const auto& [key, own] : all.items()) {
    if (!own.is_object() || !own.contains("default") || identifier_of(key) != key) {
      throw std::invalid_argument(
          fmt::format("the setting '{}' needs a plain name and a default", key));
    }
    const json& usual = own["default"];
    Setting& setting = described_.settings.emplace_back(
        integer_setting(kept(key), own.value("min", 0), own.value("max", 1'000'000), 0,
                        kept(printable(own.value("sentence", "a setting of the node program")))));
    if (usual.is_string()) {
      if (!own.contains("choices")) {
        throw std::invalid_argument(
            fmt::format("the setting '{}' is a text, so it needs its choices", key));
      }
      setting.type = SettingType::choice;
      for (const std::string word : own.at("choices")) {
        choices_[setting.choices.emplace_back(kept(printable(word)))] = word;
      }
    }
    if (usual.is_boolean()) setting.type = SettingType::boolean;
    if (setting.type != SettingType::integer) {
      setting.min = 0;
      setting.max = usual.is_boolean() ? 1 : static_cast<int>(setting.choices.size()) - 1;
    }
    if (own.value("ticks", json()) == true) setting.form = kept(dialect_.environment.tick);
    setting.usual = value_of_text(setting, setting_text(usual));
    setting.is_optional = own.value("optional", json()) == true;
    setting.is_off_at_0 = setting.is_optional && usual == false;
    if (!own.contains("for_progress")) continue;
    for_progress_[setting.key] = value_of_text(setting, setting_text(own["for_progress"]));
  }
  declared_ = described_.settings.size();
}

void CheckedProgram::add_settings(const std::set<std::string>& keys) {
  std::vector<Setting>& settings = described_.settings;
  settings.push_back(bound_setting("max_entries", "the length of a log, at most"));
  // A program may have declared one of the following names itself. Its own setting then wins.
  const auto add = [&](Setting setting) {
    if (find_setting(settings, setting.stored_key()) != nullptr) return;
    if (find_setting(settings, setting.key) != nullptr)
      setting.key = std::exchange(setting.alias, {});
    settings.push_back(std::move(setting));
  };
  add(kit::row_of(kit::Fault::preemption).setting());
  for (const kit::FaultRow& row :
       kit::faults_in_stored_order({kit::Fault::failed_write, kit::Fault::failed_dial})) {
    if (row.is_event() && dialect_.has_events) add(row.setting());
  }
  if (dialect_.has_events && dialect_.environment.has_service()) {
    add({.key = local_tokens,
         .type = SettingType::boolean,
         .max = 1,
         .sentence =
             "a new token differs only from the ones that its own node holds, which is quicker",
         .is_off_at_0 = true});
    for_progress_[local_tokens] = 1;  // Searches for progress need tables, which need local tokens.
  }
  if (dialect_.has_clients) {
    add(integer_setting(max_puts_key, 0, 255, 1, "writes of clients in a run, at most"));
    add(integer_setting(max_gets_key, 0, 255, 1, "reads of clients in a run, at most"));
  }
  add(spot_checks_setting());
  if (dialect_.environment.has_service() && dialect_.environment.has_time()) {
    Setting runs =
        integer_setting(directed_runs_key, 0, 1'000'000, 0,
                        "the number of runs that a hunt steers to the extremes of the bounds");
    runs.is_effort = true;
    add(std::move(runs));
  }
  if (has_simulation_ && !dialect_.environment.has_service()) {
    add({.key = max_slowdown_key,
         .type = SettingType::integer,
         .min = 1,
         .max = 10,
         .sentence = "how many times slower the clock of one node runs in a simulation, at most",
         .usual = 3,
         .is_effort = true});
    add({.key = pauses_key,
         .type = SettingType::boolean,
         .max = 1,
         .sentence = "a node may pause in a simulation",
         .usual = 1,
         .is_effort = true});
    add({.key = lasting_cuts_key,
         .type = SettingType::boolean,
         .max = 1,
         .sentence = "a simulation also demands a leader while the links of one node stay cut",
         .usual = 1,
         .is_effort = true});
  }
  for (const std::string& key : keys) {
    if (key.starts_with(kit::budget_prefix)) settings.push_back(kit::budget_setting(kept(key)));
    if (!key.starts_with(leave_out_prefix)) continue;
    settings.push_back(
        {kept(key), SettingType::boolean, 0, 1, {}, "this member is no part of state"});
  }
  for (Setting& setting : std::span(settings).subspan(declared_)) setting.is_optional = true;
  std::ranges::move(call_settings(dialect_.environment, kept(dialect_.environment.tick)),
                    std::back_inserter(settings));
}

std::shared_ptr<CheckedProgram> CheckedProgram::started(const std::shared_ptr<ProcessPool>& pool,
                                                        const std::set<std::string>& keys) {
  if (pool->first_greeting.empty()) {
    const Activity starting([] { return "starting the program"; });
    auto process = std::make_unique<Process>(pool->command);
    pool->first_greeting = pool->greet(*process, hello_with(3, json::object()));
    pool->give_back(std::move(process));
  }
  return std::make_shared<CheckedProgram>(pool, pool->first_greeting, keys);
}

ServedProtocol CheckedProgram::served(const std::shared_ptr<CheckedProgram>& program) {
  ServedProtocol served = program->described_;
  served.reference = program_reference;
  served.ending_property = no_panic;
  served.recording_member = "node";
  served.may_change_unseen = served.has_costly_rules = served.has_last_term = true;
  served.any_word_may_be_name = true;
  served.knows_only_traces = !program->is_live();
  if (program->simulated_run_) served.bounds_of_simulation = bounds_of_simulation;
  served.surroundings = surroundings;
  served.history = "elected";
  served.ready_members = all_ready_members;
  served.property_texts = listed_view_properties(program->dialect_.environment.has_service(),
                                                 program->dialect_.has_clients);
  served.rules = [program](const Settings& values, std::span<const std::string_view> asked,
                           unsigned) {
    return program->rules(values, program->dialect_.environment.has_service() &&
                                      std::ranges::any_of(asked, asks_for_handover));
  };
  served.properties = [program](const kit::Extent& extent) {
    return view_properties(program->rules_of(extent));
  };
  served.witnesses = [program](const Settings&, const kit::Extent& extent) {
    return view_witnesses(program->rules_of(extent));
  };
  served.node_fields = [program](const kit::Extent& extent) {
    return shown_fields(program->rules_of(extent)->node_fields());
  };
  if (program->dialect_.environment.has_service()) {
    served.service_names = {program->dialect_.environment.service};
    served.service_fields = [program](const kit::Extent& extent) {
      return shown_fields(program->rules_of(extent)->services()[0].fields);
    };
  }
  served.is_default = [program](const Settings& values, std::string_view name) {
    return default_properties(program->rules(values)->words(), values).contains(name);
  };
  served.own_remark_subjects = [program] {
    std::vector<std::string> names = {"max_inputs", "leave_out", "view",    "bound",
                                      "tick",       "renewal",   "adapter", "sql"};
    for (const kit::FaultRow& row : kit::faults) {
      if (!row.has_budget() || row.setting_in(program->described_.settings) == nullptr) continue;
      names.emplace_back(row.key);
      if (!row.alias.empty()) names.emplace_back(row.alias);
    }
    // A program names its inputs itself, so a word that is close to one of them is a typo.
    for (const auto& rules : program->rules_so_far()) {
      for (const auto& [name, most] : rules->words().inputs) names.push_back(identifier_of(name));
    }
    return names;
  };
  served.other_actions = [program] {
    std::vector<std::string> names;
    for (const auto& rules : program->rules_so_far()) {
      for (std::string& name : kit::ActionKinds(*rules).names) names.push_back(std::move(name));
    }
    return names;
  };
  served.require_consistent = [program](const Settings& values) {
    program->require_sensible(values);
  };
  served.require_available = [program](const PropertyChoice& choice, const Settings& values) {
    require_in_view(*program->rules(values), choice);
  };
  return served;
}

std::vector<std::shared_ptr<const Rules>> CheckedProgram::rules_so_far() {
  const std::lock_guard lock(mutex_);
  std::vector<std::shared_ptr<const Rules>> all;
  for (const auto& [parts, rules] : by_parts_) all.push_back(rules);
  return all;
}

void CheckedProgram::require_sensible(const Settings& values) {
  if (kit::has_relative_terms(values)) {
    throw SettingError("terms",
                       "terms cannot be relative for a node program, since nobody knows where its "
                       "state keeps them; accepted: bounded terms, up to max_term");
  }
  const Vocabulary& words = rules(values)->words();
  std::vector<std::string_view> names;
  for (const auto& [name, points] : words.inputs) names.push_back(name);
  // A budget for an input that the walks have missed is harmless, unless its name is a typo.
  for (const auto& [name, most] : kit::bounds_of(values).max_inputs) {
    const auto is_usual = [&, &name = name](const auto& one) {
      return one.first.ends_with("." + name);
    };
    if (words.inputs.contains(name) || !kit::budget_key(name).starts_with(kit::budget_prefix) ||
        nearest_name(name, names).empty() ||
        std::ranges::any_of(described_.usual.settings, is_usual)) {
      continue;
    }
    throw SettingError(fmt::format("{}{}", kit::budget_prefix, name),
                       fmt::format("the node program offers no input '{}'{}; accepted: {}", name,
                                   did_you_mean(name, names),
                                   printable(fmt::format("{}", fmt::join(names, ", ")))));
  }
}

std::optional<int> CheckedProgram::added_value(const Settings& values, std::string_view key) const {
  const Setting* const setting = find_setting(values.table(), key);
  if (setting == nullptr || find_setting(own_settings(), key) != nullptr) return std::nullopt;
  return values.get(*setting);
}

bool CheckedProgram::rules_out_pauses(const Settings& values) const {
  const Setting* const setting = find_setting(values.table(), "clock");
  return added_value(values, pauses_key) == 0 ||
         (setting != nullptr && value_text(*setting, values) == "exact");
}

void CheckedProgram::fit_to_progress(Settings& values) const {
  for (const auto& [key, value] : for_progress_)
    values.set(setting_named(values.table(), key), value);
}

std::string CheckedProgram::hello_for(const Settings& values) const {
  json own = json::object();
  for (const Setting& setting : own_settings()) {
    const int value = values[setting.key];
    json& entry = own[std::string(setting.key)] = value;
    if (setting.type == SettingType::boolean) entry = value != 0;
    if (setting.type == SettingType::choice) entry = choices_.at(setting.choices[at(value)]);
  }
  return hello_with(values["servers"], own);
}

const std::shared_ptr<Program>& CheckedProgram::program_for(const Settings& values) {
  const std::lock_guard lock(mutex_);
  Dialect dialect = dialect_for(values["servers"]);
  for (const Setting& setting : values.table()) {
    if (!setting.key.starts_with(leave_out_prefix) || values.get(setting) == 0) continue;
    dialect.left_out.emplace(setting.key.substr(leave_out_prefix.size()));
  }
  const std::string hello = hello_for(values);
  // Directed runs get their own cache. They go far beyond the bounds of any proof, whose spot
  // checks would otherwise test all their transitions.
  std::shared_ptr<Program>& program =
      programs_[fmt::format("{}{}{}", hello, dialect.left_out, directed_runs_in(values) > 0)];
  if (program == nullptr) {
    program = is_live() ? std::make_shared<Program>(pool_, hello, dialect) : recorded_;
  }
  return program;
}

bool CheckedProgram::uses_disk(const Settings& values) {
  const std::lock_guard lock(mutex_);
  return with_disk_.contains(values_of(own_settings(), values)) || program_for(values)->has_disk();
}

void CheckedProgram::note_disk(const Settings& values) {
  const std::lock_guard lock(mutex_);
  with_disk_.insert(values_of(own_settings(), values));
}

std::shared_ptr<const Rules> CheckedProgram::make_rules(const Settings& values, Family& family,
                                                        bool keeps_leaders) {
  StepBounds bounds{kit::bounds_of(values), values["max_term"], values["max_entries"],
                    CallBounds::of(values, dialect_.environment), keeps_leaders};
  bounds.max_puts = added_value(values, max_puts_key).value_or(1);
  bounds.max_gets = added_value(values, max_gets_key).value_or(1);
  if (simulated_run_) {
    bounds.cluster = bounds_of_simulation(values["servers"]);
    bounds.max_puts = bounds.max_gets = INT_MAX;
  }
  bounds.has_local_tokens = for_progress_.contains(local_tokens) && values[local_tokens] != 0;
  const Program::FirstCalls limited(*program_for(values));
  auto made = std::make_shared<const Rules>(program_for(values), bounds, family.needed,
                                            family.words, kit::hash_of_text(family_key(values)));
  family.words = made->words();
  if (family.words.has_clients) has_shown_clients_ = true;
  return by_parts_[made->extent().parts] = made;
}

// A sweep makes directed runs under dozens of bounds on time. One set of first walks serves them
// all.
void CheckedProgram::share_words(const Settings& values, Family& family) {
  Settings timeless = values;
  for (const char* key : {"max_delay", "max_pause", "max_drift"})
    timeless.set(setting_named(values.table(), key), 0);
  const auto& first =
      directed_words_.try_emplace(family_key(timeless), family.needed).first->second;
  if (first == family.needed) return;
  family.needed = first;
  family.growth.try_emplace(values["max_term"]);
  (void)learn_words(values);
}

std::shared_ptr<const Rules> CheckedProgram::rules(const Settings& values, bool keeps_leaders) {
  const std::lock_guard lock(mutex_);
  Family& family = families_[family_key(values)];
  if (family.cut_at && *family.cut_at != pool_->walks_end.end()) {
    family.cut_at.reset();
    family.growth.clear();
    family.rules.clear();
  }
  if (is_live() && directed_runs_in(values) > 0) share_words(values, family);
  if (!simulated_words_.roles.empty()) {
    family.needed->add_views(simulated_words_);
    (void)learn_words(values);
  }
  const int terms = values["max_term"];
  const std::pair key(terms, keeps_leaders);
  // Only a family's first rules get walks. Later rules must keep the same vocabulary, so that
  // states fit both.
  while (family.rules[key] == nullptr) {
    if (!is_live()) family.words = recorded_words_;
    const auto made = family.rules[key] = make_rules(values, family, keeps_leaders);
    if (!is_live() || !family.growth.empty()) break;
    const Growth growth = walk(made, values, family);
    if (!learn_words(values)) family.growth[terms] = growth;
  }
  return family.rules[key];
}

// Runs the first walks. It ignores faults and limits: the search meets them again, and then only
// that run of a suite fails. A refusal may depend on chance, so it is saved for the search.
Growth CheckedProgram::walk(const std::shared_ptr<const Rules>& rules, const Settings& values,
                            Family& family) const {
  const Deadline end = is_live() ? pool_->walks_end : Deadline();
  const Program::FirstCalls limited(rules->program());
  const Activity walking([&] {
    return fmt::format("first walks through the code: {} calls",
                       count_text(rules->program().counts().calls));
  });
  Growth growth;
  try {
    (void)kit::fault_in([&] {
      growth =
          run_first_walks(rules, kit::bounds_of(values), values["max_entries"] != no_bound, end);
    });
  } catch (const kit::Refusal& fault) {
    if (family.refusal.empty()) family.refusal = fault.what();
  } catch (const WorkStopped&) {
  } catch (const std::bad_alloc&) {
  }
  if (end.is_reached()) family.cut_at = end.end();
  return growth;
}

void CheckedProgram::require_unrefused(const Settings& values) {
  const std::lock_guard lock(mutex_);
  rules(values)->program().require_searchable();
  const std::string& refusal = families_[family_key(values)].refusal;
  if (!refusal.empty()) throw kit::Refusal(refusal);
}

void CheckedProgram::require_runnable(const Settings& values) try {
  require_unrefused(values);
} catch (const kit::Refusal& refusal) {
  if (search_obstacle_in(refusal.what()).empty()) throw;
}

bool CheckedProgram::is_only_simulated(const Settings& values) try {
  (void)first_state(values);
  program_for(values)->require_searchable();
  return false;
} catch (const kit::Refusal& refusal) {
  return !search_obstacle_in(refusal.what()).empty();
}

void CheckedProgram::learn_views(Vocabulary words) {
  const std::lock_guard lock(mutex_);
  simulated_words_ = std::move(words);
}

bool CheckedProgram::lacks_words(const Settings& values) {
  const std::lock_guard lock(mutex_);
  Family& family = families_[family_key(values)];
  const std::lock_guard needing(family.needed->mutex);
  return family.needed->words != family.words;
}

bool CheckedProgram::learn_words(const Settings& values) {
  const std::lock_guard lock(mutex_);
  if (!lacks_words(values)) return false;
  Family& family = families_[family_key(values)];
  const std::lock_guard needing(family.needed->mutex);
  family.words = family.needed->words;
  family.rules.clear();
  return true;
}

void CheckedProgram::with_all_words(const Settings& values, const SearchOptions& options,
                                    FunctionRef<void()> work) {
  const Program::MemoryLimit memory_limit(*program_for(values), options.limits.memory_bytes_max);
  const auto words_now = [&] {
    const std::lock_guard lock(mutex_);
    return families_[family_key(values)].words;
  };
  for (;;) {
    require_unrefused(values);
    const Vocabulary words = words_now();
    try {
      return work();
    } catch (const kit::RuleFault&) {
      // Another run of a suite may have learned the missing word meanwhile.
      if (!learn_words(values) && words_now() == words) throw;
    }
    if (options.checkpoint != nullptr) options.checkpoint->begin_again();
  }
}

Growth CheckedProgram::growth(const Settings& values) {
  const std::lock_guard lock(mutex_);
  const auto made = rules(values);
  Family& family = families_[family_key(values)];
  const auto [place, is_new] = family.growth.try_emplace(values["max_term"]);
  if (is_new) place->second = walk(made, values, family);
  return place->second;
}

// Leaves room for one entry from each term's leader, and one from a client.
std::optional<int> CheckedProgram::needed_entries(const Settings& values) {
  if (!is_live() || !growth(values).is_of_log) return std::nullopt;
  return std::min(first_state(values).entries + values["max_term"] + 1, 255);
}

CheckedProgram::FirstState CheckedProgram::first_state(const Settings& values) {
  FirstState first;
  Program& program = *program_for(values);
  const Program::FirstCalls limited(program);
  for (ServerId i = 1; i <= values["servers"]; ++i) {
    const Answer& start = *program.transition_for(nullptr, {Request::Kind::start, i})->answer;
    const std::uint64_t entries =
        std::min(start.log_start + log_of(start.log).size(), term_limit / 2);
    first.term = std::max(first.term, static_cast<int>(start.term));
    first.entries = std::max(first.entries, static_cast<int>(entries));
  }
  return first;
}

std::shared_ptr<const Rules> CheckedProgram::rules_of(const kit::Extent& extent) {
  const std::lock_guard lock(mutex_);
  return by_parts_.at(extent.parts);
}

Run CheckedProgram::confirmed(const Rules& rules, Run run) {
  const auto is_same = [](const Exchange& one, const Exchange& other) {
    return one.step == other.step && one.server == other.server && one.request == other.request;
  };
  const std::lock_guard lock(mutex_);
  for (const auto& [program, known] : runs_) {
    if (program == &rules.program() && std::ranges::equal(run, known, is_same)) return known;
  }
  if (!is_live()) return run;
  rules.program().confirm(run);
  return runs_.emplace_back(&rules.program(), std::move(run)).second;
}

Run CheckedProgram::kept_run(std::size_t steps) {
  SCRUTINEER_REQUIRES(simulated_run_.has_value());
  Run run = runs_.front().second;
  std::erase_if(run, [&](const Exchange& one) { return one.step > steps; });
  return run;
}

void CheckedProgram::keep(std::shared_ptr<Program> program, Vocabulary words, Run run,
                          std::optional<SimulatedRun> simulated) {
  simulated_run_ = std::move(simulated);
  runs_.emplace_back(program.get(), std::move(run));
  recorded_ = std::move(program);
  recorded_words_ = std::move(words);
}

}  // namespace scrutineer::node
