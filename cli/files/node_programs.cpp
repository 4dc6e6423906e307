#include "cli/files/node_programs.h"

#include <algorithm>
#include <array>
#include <deque>
#include <filesystem>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "checks/report/json.h"
#include "checks/report/text.h"
#include "cli/files/output.h"
#include "cli/files/runtimes.h"
#include "cli/files/toml_file.h"
#include "cli/system/errors.h"
#include "cli/system/signals.h"
#include "explorer/work_clock.h"
#include "model/contract.h"
#include "programs/adapter/trial.h"
#include "programs/traces/recording.h"

namespace scrutineer::cli {
namespace {

struct Programs {
  std::deque<node::ProgramSubject> subjects;
  std::map<node::Command, std::shared_ptr<node::ProcessPool>> pools;
  std::map<std::pair<node::Command, std::set<std::string>>, const node::ProgramSubject*> current;
  const node::ProgramSubject* latest = nullptr;
  std::map<node::Command, node::Command> built;  // The keys lack the words and the confinement.
  Deadline deadline;
  std::optional<std::uint64_t> memory_bytes_max;
  bool limits_walks = false;
  Deadline end_of_builds;
  WorkClock::duration build_time{};
};
Programs& programs() {
  static Programs all;
  return all;
}

void limit(node::ProcessPool& pool) {
  pool.deadline = Deadline(programs().deadline.end(), &stop_flag());
  pool.memory_bytes_max = programs().memory_bytes_max;
}

const node::ProgramSubject& subject_of(const std::shared_ptr<node::CheckedProgram>& program) {
  try {
    return programs().subjects.emplace_back(program);
  } catch (const std::invalid_argument& error) {
    throw ConfigurationError(
        fmt::format("the node program's answer to hello is wrong: {}", error.what()));
  }
}

void limit_walks(node::ProcessPool& pool) {
  const auto most = std::min(programs().deadline.left() / 3, Deadline::Seconds(20));
  pool.walks_end = Deadline(Deadline::Clock::now()).later_by(most);
}

// A command that simulates at once fixes its deadline first, so it cannot wait for a lazy build.
bool builds_whole_clients(const node::ProgramSubject& subject, node::ProcessPool& pool) {
  if (!subject.program().environment().has_sockets || !pool.command.build_for_sockets) return false;
  std::ignore = pool.command_for(true);
  limit(pool);
  return true;
}

const node::ProgramSubject& program_of(const node::Command& command, std::set<std::string> keys) {
  std::erase_if(keys, [](const std::string& key) { return key.find('.') == std::string::npos; });
  const node::ProgramSubject*& subject = programs().current[{command, keys}];
  std::shared_ptr<node::ProcessPool>& pool = programs().pools[command];
  const bool is_new = pool == nullptr;
  if (is_new) {
    pool = std::make_shared<node::ProcessPool>(command);
    if (programs().limits_walks) limit_walks(*pool);
  }
  limit(*pool);
  if (subject == nullptr) subject = &subject_of(node::CheckedProgram::started(pool, keys));
  if (is_new && programs().limits_walks && builds_whole_clients(*subject, *pool))
    limit_walks(*pool);
  if (is_new) node::require_working_draft(subject->program(), subject->variants.front().settings);
  programs().latest = subject;
  return *subject;
}

// The time limit of a command does not count its builds.
std::vector<std::string> built_in_own_time(
    const std::function<std::vector<std::string>(const Deadline&)>& build) {
  const auto begin = WorkClock::now();
  std::vector<std::string> words = build(Deadline(programs().end_of_builds.end(), &stop_flag()));
  const auto time = WorkClock::now() - begin;
  programs().build_time += time;
  Deadline& deadline = programs().deadline;
  if (deadline.has_end())
    deadline = deadline.later_by(time).not_after(programs().end_of_builds.end());
  return words;
}

// A suite names the same code in many runs, so a command builds it once.
node::Command command_on_runtime(const node::Code& code) {
  const node::Command key{{}, "", node_options().timeout, code};
  node::Command& command = programs().built.try_emplace(key, key).first->second;
  if (command.confinement != nullptr) return command;
  command.words = built_in_own_time(std::bind_front(build_program, code));
  command.confinement = confinement_for(code.language);
  if (code.language == "go") {
    const auto words = std::make_shared<std::vector<std::string>>();
    command.build_for_sockets =
        std::make_shared<const std::function<std::vector<std::string>()>>([=] {
          if (words->empty())
            *words = built_in_own_time(std::bind_front(build_go_package_for_sockets, code.path));
          return *words;
        });
  }
  return command;
}

// As a shell splits them, with quotes and backslashes; nothing is expanded.
std::vector<std::string> words_of_command(const std::string& text) {
  std::vector<std::string> words;
  char quote = 0;
  bool is_in_word = false;
  for (std::size_t k = 0; k < text.size(); ++k) {
    const char c = text[k];
    const bool is_blank = quote == 0 && (c == ' ' || c == '\t' || c == '\n');
    if (!std::exchange(is_in_word, !is_blank) && !is_blank) words.emplace_back();
    const bool escapes = c == '\\' && k + 1 < text.size() && quote != '\'' &&
                         (quote == 0 || std::string_view("\"\\$`").find(text[k + 1]) != text.npos);
    if (escapes) {
      words.back() += text[++k];
    } else if (quote == 0 ? c == '"' || c == '\'' : c == quote) {
      quote = quote == 0 ? c : '\0';
    } else if (!is_blank) {
      words.back() += c;
    }
  }
  if (quote == 0 && !words.empty()) return words;
  throw UsageError(fmt::format("--node is '{}'; accepted: a command{}", text,
                               quote != 0 ? " whose quotes are closed" : ""));
}

node::Command command_in(const std::string& path, const toml::node& node) {
  const toml::array* const list = node.as_array();
  if (list == nullptr || list->empty() || !list->is_homogeneous(toml::node_type::string)) {
    reject_node(path, node, R"(node must be the words of a command: ["python3", "node.py"])");
  }
  node::Command command{{}, std::filesystem::path(path).parent_path(), node_options().timeout};
  for (const toml::node& word : *list) command.words.push_back(word.as_string()->get());
  return command;
}

node::Command command_under(std::string_view key, const std::string& path, const toml::node& node) {
  if (key == "node") return command_in(path, node);
  const std::string code = node.value_or(std::string());
  if (code.empty()) {
    reject_node(path, node, fmt::format("{} must be {}", key, node::find_language(key)->path_rule));
  }
  try {
    return command_on_runtime({std::string(key), std::filesystem::path(path).parent_path() / code});
  } catch (const ConfigurationError& error) {
    reject_node(path, node, error.what());
  }
}

// Returns the key by which the table names a program; empty if it names none.
std::string_view program_key_in(const std::string& path, const toml::table& table) {
  std::string_view found;
  for (const std::string_view key : program_keys) {
    if (!table.contains(key)) continue;
    if (!found.empty())
      reject_node(path, *table.get(found), fmt::format("{} and {} cannot go together", found, key));
    found = key;
  }
  return found;
}

}  // namespace

node::Code NodeOptions::code() const {
  for (std::size_t k = 0; k < paths.size(); ++k) {
    if (!paths[k].empty()) return {std::string(node::languages[k].name), paths[k]};
  }
  return {};
}

std::vector<std::string> NodeOptions::words() const {
  if (!command.empty()) return {"--node", command};
  if (const node::Code typed = code(); typed.is_ordinary())
    return {"--" + typed.language, typed.path};
  return {};
}

NodeOptions& node_options() {
  static NodeOptions options;
  return options;
}

void limit_programs(const Deadline& deadline, std::optional<std::uint64_t> memory_bytes_max) {
  programs().deadline = deadline;
  programs().memory_bytes_max = memory_bytes_max;
  for (const auto& [command, pool] : programs().pools) limit(*pool);
}

void limit_first_walks() { programs().limits_walks = true; }

void limit_builds(const Deadline& deadline) { programs().end_of_builds = deadline; }

WorkClock::duration unlimited_build_time() {
  const bool is_limited = programs().end_of_builds.has_end();
  return is_limited ? WorkClock::duration() : programs().build_time;
}

std::unique_ptr<SignalWatch> watch_while_program_starts(bool may_pause) {
  return node_options().is_typed() ? std::make_unique<SignalWatch>(may_pause) : nullptr;
}

const node::ProgramSubject& typed_program(const std::set<std::string>& keys) {
  const NodeOptions& typed = node_options();
  if (typed.code().is_ordinary()) return program_of(command_on_runtime(typed.code()), keys);
  return program_of({words_of_command(typed.command), "", typed.timeout}, keys);
}

const node::ProgramSubject& program_on_trial(const node::Code& code) {
  end_programs();
  const node::Command command = command_on_runtime(code);
  const auto pool = programs().pools[command] = std::make_shared<node::ProcessPool>(command);
  limit(*pool);
  const std::shared_ptr<node::CheckedProgram> program = node::CheckedProgram::started(pool, {});
  const node::ProgramSubject& subject = subject_of(program);
  builds_whole_clients(subject, *pool);
  return subject;
}

bool names_program(const toml::table& table) {
  return std::ranges::any_of(program_keys,
                             [&](std::string_view key) { return table.contains(key); });
}

const Subject* program_in(const std::string& path, std::initializer_list<const toml::table*> tables,
                          std::set<std::string> keys) {
  const toml::table* naming = nullptr;
  for (const toml::table* table : tables) {
    if (table == nullptr) continue;
    const auto has = [&](const char* key) { return table->contains(key); };
    if (naming == nullptr && (names_program(*table) || has("protocol") || has("variant")))
      naming = table;
    for (const auto& [group, value] : *table) {
      keys.emplace(group.str());
      if (!value.is_table() || (group != "max_inputs" && group != "leave_out")) continue;
      for (const auto& [name, one] : *value.as_table()) {
        keys.insert(fmt::format("{}.{}", group.str(), name.str()));
      }
    }
  }
  const bool is_typed = node_options().is_typed();
  const std::string_view kind = naming == nullptr ? "" : program_key_in(path, *naming);
  const toml::node* const node = naming == nullptr || kind.empty() ? nullptr : naming->get(kind);
  for (const char* key : {"protocol", "variant"}) {
    if (naming == nullptr || !naming->contains(key) || (node == nullptr && !is_typed)) continue;
    reject_node(path, *naming->get(key), fmt::format("a node program has no {}", key));
  }
  if (is_typed) return &typed_program(keys);
  if (node == nullptr) return nullptr;
  const node::Command command = command_under(kind, path, *node);
  try {
    return &program_of(command, keys);
  } catch (const kit::Refusal& fault) {
    reject_node(path, *node, fault.what());
  }
}

const node::ProgramSubject& recorded_program(const nlohmann::json& document,
                                             std::string_view property) {
  return subject_of(node::recorded_program(document, property));
}

// Only the program could tell its name and its settings, so the result has neither.
int end_without_result(const WorkStopped& stopped, const Limits& limits, const std::string& json,
                       const Streams& streams) {
  Check check;
  check.protocol =
      &subject_of(std::make_shared<node::CheckedProgram>(nullptr, "{}", std::set<std::string>()));
  check.variant = check.protocol->name;
  check.limits = limits;
  CheckOutcome outcome;
  outcome.stop = stopped.reason;
  (json == "-" ? streams.err : streams.out) << fmt::format(
      "INCOMPLETE: {} {}; nothing is proved\n", stop_text(outcome, limits), stopped.moment);
  if (json == "-") {
    streams.out << report_json(check, outcome);
  } else if (!json.empty()) {
    write_file(json, report_json(check, outcome));
  }
  return exit_status_after(stopped);
}

void end_programs() {
  for (const auto& [command, pool] : std::exchange(programs().pools, {})) pool->end_all();
  programs().current.clear();
  programs().built.clear();
  limit_programs({});
  limit_builds({});
  programs().limits_walks = false;
  programs().build_time = {};
  node_options() = {};
}

const node::ProgramSubject& latest_program() {
  SCRUTINEER_REQUIRES(programs().latest != nullptr);
  return *programs().latest;
}

std::vector<const Subject*> known_programs() {
  std::vector<const Subject*> all;
  for (const auto& [key, subject] : programs().current) {
    if (subject != nullptr) all.push_back(subject);
  }
  return all;
}

}  // namespace scrutineer::cli
