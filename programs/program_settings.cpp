// Reads a node program's answer to hello, and adds Scrutineer's settings to those that it declares.
#include <algorithm>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "explorer/activity.h"
#include "model/user_text.h"
#include "programs/checked_program.h"
#include "programs/spot_checks/spot_checks.h"

namespace scrutineer::node {
namespace {

using nlohmann::json;

std::string setting_text(const json& value) {
  return printable(value.is_string() ? value.get<std::string>() : text_of_json(value));
}

std::string hello_with(int servers, const json& settings) {
  json names = json::array();
  for (ServerId i = 1; i <= servers; ++i) names.push_back(fmt::format("n{}", i));
  return fmt::format(R"({{"type":"hello","version":1,"nodes":{},"settings":{}}})",
                     text_of_json(names), text_of_json(settings));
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
    add({.key = local_tokens_key,
         .type = SettingType::boolean,
         .max = 1,
         .sentence =
             "a new token differs only from the ones that its own node holds, which is quicker",
         .is_off_at_0 = true});
    for_progress_[local_tokens_key] =
        1;  // Searches for progress need tables, which need local tokens.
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

}  // namespace scrutineer::node
