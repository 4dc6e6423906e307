#include "programs/checked_program.h"

#include <algorithm>
#include <climits>
#include <new>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/subject/search_obstacle.h"
#include "explorer/activity.h"
#include "explorer/checkpoint/checkpoint.h"
#include "model/user_text.h"
#include "programs/properties/view_properties.h"
#include "properties/ready_premises.h"
#include "traces/text/amounts.h"

namespace scrutineer::node {
namespace {

constexpr kit::Surroundings surroundings{true, false};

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

}  // namespace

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
  bounds.has_local_tokens =
      for_progress_.contains(local_tokens_key) && values[local_tokens_key] != 0;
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
  if (family.rules.empty() && !simulated_words_.roles.empty()) {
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
  for (auto& [key, family] : families_) family.rules.clear();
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
