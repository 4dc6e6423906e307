#include "cli/suite/file.h"

#include <algorithm>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/check.h"
#include "checks/simulated_check.h"
#include "checks/subject/ignored_settings.h"
#include "cli/files/node_programs.h"
#include "cli/files/protocols.h"
#include "cli/files/settings_file.h"
#include "cli/files/toml_file.h"
#include "cli/options/quantities.h"
#include "cli/options/view.h"
#include "cli/system/errors.h"
#include "model/kit/condition.h"
#include "model/user_text.h"
#include "properties/lua/question_text.h"

namespace scrutineer::cli {
namespace {

const std::vector<std::string_view> keys_of_any = [] {
  std::vector<std::string_view> keys = {
      "protocol",    "properties", "continue", "reductions",   "budget",     "allow",     "guards",
      "mitigations", "within",     "show",     "search",       "max_inputs", "leave_out", "seed",
      "situations",  "runs",       "keeps",    "allow_limits", "margins",    "measured",  "accept"};
  keys.insert(keys.end(), program_keys.begin(), program_keys.end());
  return keys;
}();
const std::vector<std::string_view> keys_of_run = {"name", "about", "variant",
                                                   "file", "trace", "expect"};

// A trace brings its own question.
const std::vector<std::string_view> keys_of_question = {"properties", "within"};

// What every run has a copy of, or is compared with, must not be as long as the file may be.
constexpr std::size_t text_bytes_max = 4096;
constexpr std::size_t expectation_work_max = 5'000'000;

// The tables, lists and values of a node.
std::size_t count_nodes(const toml::node& node) {
  std::size_t count = 1;
  if (const toml::array* const array = node.as_array()) {
    for (const toml::node& element : *array) count += count_nodes(element);
  } else if (const toml::table* const table = node.as_table()) {
    for (const auto& [key, value] : *table) count += count_nodes(value);
  }
  return count;
}

class SuiteReader {
 public:
  SuiteReader(const std::string& path, toml::table table,
              std::optional<std::chrono::milliseconds> deadline = {})
      : path_(path),
        table_(std::move(table)),
        deadline_(Deadline::after(deadline, Deadline::Clock::now())) {}

  Suite read() {
    Suite suite;
    suite.file = path_;
    require_keys(table_, keys_of_suite, {}, "a suite");
    suite.title = text_of(table_, "title");
    suite.about = text_of(table_, "about");
    questions_ = read_questions(path_, table_);
    if (const toml::node* node = table_.get("defaults")) {
      defaults_ = node->as_table();
      if (defaults_ == nullptr) reject_type(*node, "defaults", "a table");
      limit_programs_by({});
      if (names_program(*defaults_)) (void)program_in(path_, {defaults_});  // it brings settings
      require_keys(*defaults_, keys_of_any, settings(), "defaults");
    }
    const toml::node* const runs = table_.get("run");
    const bool has_runs = runs != nullptr && runs->is_array() && !runs->as_array()->empty();
    if (!has_runs) {
      throw ConfigurationError(fmt::format("{}: no run; accepted: at least one [[run]]", path_));
    }
    for (const toml::node& node : *runs->as_array()) {
      const toml::table* const run = node.as_table();
      if (run == nullptr) reject_type(node, "run", "a table, written as [[run]]");
      add_runs(suite, *run);
    }
    require_all_asked();
    limit_programs(deadline_);  // each search has its run's budget
    return suite;
  }

  void read_last(std::size_t count) {
    Suite suite;
    questions_ = read_questions(path_, table_);
    defaults_ = table_["defaults"].as_table();
    const toml::array& runs = *table_["run"].as_array();
    for (std::size_t k = runs.size() - count; k < runs.size(); ++k)
      add_runs(suite, *runs[k].as_table());
    // The defaults may have the settings of another program, which has not started.
    if (defaults_ != nullptr &&
        !(names_program(*defaults_) && names_program(*runs.back().as_table())))
      require_keys(*defaults_, keys_of_any, settings(), "defaults");
  }

  void require_run_keys(const toml::table& run) const {
    std::vector<std::string_view> keys = keys_of_run;
    keys.insert(keys.end(), keys_of_any.begin(), keys_of_any.end());
    require_keys(run, keys, settings(), "a run");
  }

 private:
  static std::vector<std::string_view> settings() {
    std::vector<std::string_view> keys;
    for (const Subject* protocol : known_protocols()) {
      for (const Setting& setting : protocol->settings) {
        if (setting.key.find('.') != std::string_view::npos) continue;
        for (const std::string_view key : {setting.key, setting.stored_key()}) {
          if (std::ranges::count(keys, key) == 0) keys.push_back(key);
        }
      }
    }
    return keys;
  }

  // A protocol may have a setting of its own by that name.
  static bool has_trace(const toml::table& run) {
    return run.contains("trace") && (std::ranges::count(settings(), "trace") == 0 ||
                                     run["trace"].value_or(std::string()).ends_with(".json"));
  }

  [[noreturn]] void reject_type(const toml::node& node, std::string_view key,
                                std::string_view accepted) const {
    reject_node(path_, node,
                fmt::format("{} is {}; accepted: {}", key, toml_type_name(node), accepted));
  }

  void require_keys(const toml::table& table, std::vector<std::string_view> accepted,
                    const std::vector<std::string_view>& more, std::string_view where) const {
    accepted.insert(accepted.end(), more.begin(), more.end());
    for (const auto& [key, node] : table) {
      const std::string_view name = key;
      if (std::find(accepted.begin(), accepted.end(), name) != accepted.end()) continue;
      reject_node(path_, node,
                  fmt::format("unknown key '{}' in {}{}; accepted: {}", name, where,
                              did_you_mean(name, accepted), fmt::join(accepted, ", ")));
    }
  }

  // Empty if there is no such key.
  [[nodiscard]] std::string text_of(const toml::table& table, std::string_view key) const {
    const toml::node* const node = table.get(key);
    if (node == nullptr) return "";
    std::string text = node->value_or(std::string());
    if (text.empty()) reject_type(*node, key, "a text that is not empty");
    if (text.size() > text_bytes_max) {
      reject_node(
          path_, *node,
          fmt::format("{} is longer than {} bytes; accepted: a shorter text", key, text_bytes_max));
    }
    return text;
  }

  // The run's own value, or the default.
  [[nodiscard]] const toml::node* value(const toml::table& run, std::string_view key) const {
    if (const toml::node* own = run.get(key)) return own;
    const bool is_of_trace = has_trace(run) && std::ranges::count(keys_of_question, key) > 0;
    return defaults_ == nullptr || is_of_trace ? nullptr : defaults_->get(key);
  }

  // At its own place, if it has one in a file; else at that of those who ask it.
  [[noreturn]] void reject_question(const toml::table& run, const kit::RuleFault& fault,
                                    const SuiteCell& cell) const {
    const std::string reason = fault.what();
    for (const QuestionTable* questions : {&questions_, &cell.questions}) {
      const std::string placed = with_place(reason, *questions);
      if (placed != reason) throw ConfigurationError(placed);
    }
    const char* const key = reason.starts_with("expression: ") ? "show"
                            : is_constraint(reason)            ? "within"
                                                               : "properties";
    const toml::node* const asking = value(run, key);
    reject_node(path_, asking != nullptr ? *asking : run, reason);
  }

  void require_available(const toml::table& table, const SuiteRun& run,
                         const SuiteCell& cell) const {
    try {
      run.protocol->require_available(run.properties, run.settings);
      require_method(run.check());
      require_recovery(run.check());
    } catch (const kit::RuleFault& error) {
      reject_question(table, error, cell);
    } catch (const UnavailableProperty& error) {
      reject_node(path_, table, fmt::format("{}: {}", run.name, error.what()));
    }
  }

  void limit_programs_by(const toml::table& run) const {
    Limits limits;
    if (const toml::node* node = value(run, "budget")) take_budget(limits, *node);
    const Deadline of_run = Deadline::after(limits.time_max, Deadline::Clock::now());
    limit_programs(of_run.not_after(deadline_.end()), limits.memory_bytes_max);
  }

  // The defaults serve many runs, so only a run's own settings count.
  void require_heeded(const toml::table& table, const SuiteRun& run) const {
    for (const Setting& row : run.settings.table()) {
      const toml::node* const node = table.get(row.key);
      if (node == nullptr) continue;
      const Ignored ignored =
          why_ignored(row.key, run.settings, run.properties, can_prove(run.method));
      if (!ignored.misleads) continue;
      reject_node(path_, *node,
                  fmt::format("{}: {} would be ignored: {}", run.name, row.key, ignored.why));
    }
  }

  [[nodiscard]] std::optional<KeptTrace> trace_of(const toml::table& table) const {
    if (!has_trace(table)) return std::nullopt;
    for (const std::string_view key : keys_of_question) {
      if (!table.contains(key)) continue;
      reject_node(path_, *table.get(key),
                  fmt::format("a run with a trace asks the property of that "
                              "trace; accepted: {} in a run of its own",
                              key));
    }
    return read_kept_trace(path_, *table.get("trace"));
  }

  void add_runs(Suite& suite, const toml::table& table) {
    limit_programs_by(table);
    // What a protocol file brings is known from then on.
    if (const toml::node* node = value(table, "protocol")) (void)protocol_in(path_, *node);
    (void)program_in(path_, {&table, defaults_});
    require_run_keys(table);
    static const toml::table nothing;
    const std::optional<KeptTrace> trace = trace_of(table);
    const auto cells = cells_of(path_, table, defaults_ == nullptr ? nothing : *defaults_, trace);
    const toml::node* const expect = table.get("expect");
    require_few_runs(path_, table, suite.runs.size() + cells.size());
    if (expect != nullptr) {
      require_little_work(*expect, cells.size());
      require_wheres_met(path_, *expect, cells);
    }
    const std::string name = text_of(table, trace && !table.contains("name") ? "trace" : "name");
    const SuiteRun common = common_part(table, *cells.front().protocol);
    for (const SuiteCell& cell : cells) {
      SuiteRun run = common;
      run.name = cell_name(name, cell);
      run.protocol = cell.protocol;
      run.variant = cell.variant;
      run.description = cell.description;
      run.settings = cell.settings;
      run.places = cell.places;
      if (trace) run.schedule = trace->schedule;
      if (trace && !trace->schedule.script.empty() && !table.contains("search"))
        run.method = Method::simulate;
      take_times(run, table, cell);
      take_properties(run, table, cell);
      take_simulation(run, table);
      take_shown(run, table, cell);
      run.allowed.insert(cell.allowed.begin(), cell.allowed.end());
      require_one_line(table, run.name);
      require_available(table, run, cell);
      require_heeded(table, run);
      if (expect != nullptr) take_expectation(run, path_, *expect, cell);
      expect_sample(run);
      if (!names_.insert(run.name).second) {
        reject_node(path_, table,
                    fmt::format("two runs are called '{}'; accepted: another name", run.name));
      }
      suite.runs.push_back(std::move(run));
    }
  }

  // Each cell is held against each expectation.
  void require_little_work(const toml::node& expect, std::size_t cells) {
    expectation_work_ += count_nodes(expect) * cells;
    if (expectation_work_ <= expectation_work_max) return;
    reject_node(
        path_, expect,
        fmt::format("expect is too long for {} runs; accepted: a shorter list, or runs with "
                    "lists of their own",
                    cells));
  }

  // Names stand in files with a line for each run, where no other character could be read back.
  void require_one_line(const toml::table& table, const std::string& name) const {
    if (printable(name) == name) return;
    reject_node(path_, table,
                fmt::format("the run's name '{}' has a control character; accepted: a 'name' of "
                            "printed characters",
                            name));
  }

  // What all cells of a run have in common.
  [[nodiscard]] SuiteRun common_part(const toml::table& table, const Subject& protocol) const {
    SuiteRun run;
    run.about = text_of(table, "about");
    run.line = table.source().begin.line;
    take_reductions(run, table, protocol);
    if (const toml::node* node = value(table, "continue")) {
      if (!node->is_boolean()) reject_type(*node, "continue", "true or false");
      run.continue_after_violation = node->as_boolean()->get();
    }
    if (const toml::node* node = value(table, "budget")) take_budget(run.budget, *node);
    if (const toml::node* node = value(table, "search")) {
      const std::string search = scalar_text(path_, "search", *node);
      const auto* const named = std::ranges::find(method_names, search);
      if (named == method_names.end()) {
        reject_node(
            path_, *node,
            fmt::format("search is '{}'; accepted: {}", search, fmt::join(method_names, ", ")));
      }
      run.method = static_cast<Method>(named - method_names.begin());
    }
    if (run.is_hunt() && !run.budget.time_max) run.budget.time_max = usual_hunt_time;
    if (defaults_ != nullptr) take_allowed(run, *defaults_);
    take_allowed(run, table);
    return run;
  }

  // A question that nobody asks looks as if it were answered.
  void require_all_asked() const {
    for (const auto& [name, question] : questions_) {
      const bool is_asked =
          std::any_of(asked_.begin(), asked_.end(), [&, &text = question.text](const auto& one) {
            return one.find(text) != std::string::npos;  // or it is the goal of one
          });
      if (is_asked) continue;
      reject_node(path_, *table_.at_path("questions." + name).node(),
                  fmt::format("no run asks '{}'; accepted: a run with it in its {}", name,
                              is_constraint(question.text) ? "within" : "properties"));
    }
  }

  // Which are the defaults may depend on the settings.
  void take_properties(SuiteRun& run, const toml::table& table, const SuiteCell& cell) {
    const toml::node* const node = value(table, "properties");
    std::vector<std::string> names = cell.properties;
    if (node != nullptr) {
      names = with_questions(scalar_texts(path_, "properties", *node), questions_);
      names = with_questions(std::move(names), cell.questions);
    }
    for (const std::string& text : cell.properties) {
      if (node != nullptr && is_constraint(text)) names.push_back(text);
    }
    // A run with a trace has no list of properties, so it also asks the ones that it expects.
    for (const PropertyText& one : run.protocol->properties) {
      const bool is_expected = has_trace(table) && table["expect"][one.name];
      if (is_expected && std::ranges::count(names, one.name) == 0) names.emplace_back(one.name);
    }
    const toml::node* const within = value(table, "within");
    if (within != nullptr) {
      for (std::string& text : constraints_in(path_, *within, questions_)) {
        names.push_back(std::move(text));
      }
    }
    asked_.insert(names.begin(), names.end());
    try {
      const Subject& asked = run.protocol->asking(names);
      if (&asked != run.protocol) run.settings = moved_to(asked.settings, run.settings);
      run.protocol = &asked;
      if (run.method != Method::simulate) (void)asked.add_needed_bound(run.settings);
      run.properties = run.protocol->choose(run.settings, property_names_in(names));
      if (!run.properties.liveness.empty()) asked.fit_to_progress(run.settings);
    } catch (const UnknownProperty& error) {
      reject_node(path_, node != nullptr ? *node : table, error.what());
    } catch (const kit::RuleFault& error) {
      reject_question(table, error, cell);
    }
    run.properties.set_sample(sample_number(run, table, "seed", 0),
                              sample_number(run, table, "situations", 1));
    if (can_prove(run.method))
      run.properties.witnesses = run.protocol->witnesses_for(run.properties);
    for (const LivenessQuestion& one : run.properties.liveness) {
      if (can_prove(run.method) || (!run.is_hunt() && one.is_sampled())) continue;
      reject_node(path_, node != nullptr ? *node : table,
                  fmt::format("a {} cannot decide '{}'; accepted: search = \"check\"",
                              run.is_hunt() ? "hunt" : "simulation", one.name()));
    }
  }

  // Only a simulation can use a time between two ticks.
  void take_times(SuiteRun& run, const toml::table& table, const SuiteCell& cell) const try {
    run.simulation.given_times = cell.times;
    if (run.method == Method::simulate) return;
    for (const auto& [key, time] : cell.times)
      (void)whole_ticks(setting_named(run.settings.table(), key), time);
  } catch (const SettingError& error) {
    const toml::node* const node = value(table, error.key());
    reject_node(path_, node != nullptr ? *node : table, error.what());
  }

  void take_simulation(SuiteRun& run, const toml::table& table) const {
    const auto is_ours = [&](std::string_view key) {
      return find_setting(run.settings.table(), key) == nullptr;
    };
    const bool simulates = run.method == Method::simulate;
    for (const std::string_view key :
         {"runs", "keeps", "allow_limits", "margins", "measured", "accept"}) {
      if (!table.contains(key) || !is_ours(key) || simulates) continue;
      reject_node(path_, *table.get(key),
                  fmt::format("{} is about a simulation; accepted: search = \"simulate\"", key));
    }
    simulation::Request& request = run.simulation;
    for (const Setting& row : run.settings.table()) {
      for (const std::string_view key : {row.key, row.stored_key()}) {
        if (value(table, key) != nullptr || run.places.lines.contains(key))
          request.given_keys.emplace(row.key);
      }
    }
    if (!simulates || !run.protocol->has_simulator()) return;
    request.seed = sample_number(run, table, "seed", 0).value_or(request.seed);
    for (const std::string_view key : {"situations", "runs"})
      request.runs = sample_number(run, table, key, 1).value_or(request.runs);
    if (const toml::node* const node = value(table, "keeps"); node != nullptr && is_ours("keeps"))
      request.keeps = achievements_in(*node);
    if (const toml::node* const node = value(table, "accept");
        node != nullptr && is_ours("accept")) {
      for (const std::string& name : scalar_texts(path_, "accept", *node))
        request.accepted.insert(name);
    }
    if (const toml::node* const node = value(table, "allow_limits")) {
      if (!node->is_boolean()) reject_type(*node, "allow_limits", "true or false");
      request.allows_limits = node->as_boolean()->get();
    }
    for (const std::string_view key : {"margins", "measured"}) {
      if (const toml::node* const node = value(table, key); node != nullptr && is_ours(key))
        take_figures(request, key, *node);
    }
    Check check = run.check();
    ask_for_simulation(check);
    run.properties = check.properties;
  }

  void take_figures(simulation::Request& request, std::string_view key,
                    const toml::node& node) const try {
    using simulation::Figure;
    if (!node.is_table()) reject_type(node, key, "a table");
    if (!request.allows_limits)
      reject_node(path_, node, fmt::format("{} needs allow_limits = true", key));
    std::vector<std::string_view> known;
    for (const Figure& row : simulation::figure_rows) {
      if ((row.kind == Figure::Kind::margin) != (key == "margins")) continue;
      known.push_back(row.name);
      const toml::node* const one = node.as_table()->get(row.name);
      if (one == nullptr) continue;
      const std::string name(row.name);
      if (row.kind == Figure::Kind::count && one->value_exact<std::int64_t>().value_or(-1) < 0)
        reject_type(*one, name, "an integer of at least 0");
      request.kept[row.name] =
          row.kind == Figure::Kind::count
              ? one->value_or(0.0)
              : Deadline::Seconds(parse_duration(name, scalar_text(path_, name, *one))).count();
    }
    require_keys(*node.as_table(), known, {}, key);
  } catch (const UsageError& error) {
    reject_node(path_, node, error.what());
  }

  [[nodiscard]] std::set<std::string_view> achievements_in(const toml::node& node) const {
    std::vector<std::string_view> known;
    for (const simulation::Achievement* one : simulation::achievements) known.push_back(one->name);
    std::set<std::string_view> named;
    for (const std::string& name : scalar_texts(path_, "keeps", node)) {
      const auto one = std::ranges::find(known, name);
      if (one == known.end())
        reject_node(path_, node,
                    fmt::format("keeps has '{}'{}; accepted: {}", name, did_you_mean(name, known),
                                fmt::join(known, ", ")));
      named.insert(*one);
    }
    return named;
  }

  // A protocol may have a setting of its own by that name.
  [[nodiscard]] std::optional<std::uint64_t> sample_number(const SuiteRun& run,
                                                           const toml::table& table,
                                                           std::string_view key,
                                                           std::int64_t least) const {
    const toml::node* const node = value(table, key);
    if (node == nullptr || find_setting(run.settings.table(), key) != nullptr) return std::nullopt;
    if (!node->is_integer() || node->as_integer()->get() < least) {
      reject_type(*node, key, fmt::format("an integer of at least {}", least));
    }
    if (table.contains(key) && run.properties.recovery() == nullptr &&
        run.method != Method::simulate) {
      reject_node(path_, *node,
                  fmt::format("{} is about recovers, which the run does not ask; accepted: "
                              "properties = [\"recovers\"]",
                              key));
    }
    return static_cast<std::uint64_t>(node->as_integer()->get());
  }

  void take_shown(SuiteRun& run, const toml::table& table, const SuiteCell& cell) const {
    const toml::node* const node = value(table, "show");
    const auto typed = node == nullptr ? cell.shown : scalar_texts(path_, "show", *node);
    try {
      run.shown = shown_expressions(typed, *run.protocol, run.settings);
    } catch (const kit::RuleFault& error) {
      reject_question(table, error, cell);
    }
  }

  void take_reductions(SuiteRun& run, const toml::table& table, const Subject& protocol) const {
    const toml::node* const node = value(table, "reductions");
    if (node == nullptr || node->value_or(std::string()) == "all") return;
    try {
      run.reductions = protocol.choose_reductions(scalar_texts(path_, "reductions", *node));
    } catch (const UnknownReduction& error) {
      reject_node(path_, *node, fmt::format("{}, or all", error.what()));
    }
  }

  void take_budget(Limits& budget, const toml::node& node) const {
    const toml::table* const table = node.as_table();
    if (table == nullptr) reject_type(node, "budget", "a table of time, memory and states");
    require_keys(*table, {"time", "memory", "states"}, {}, "budget");
    const auto text = [&](const char* key) {
      const toml::node* const one = table->get(key);
      return one == nullptr ? std::string() : scalar_text(path_, key, *one);
    };
    try {
      if (table->contains("time")) budget.time_max = parse_duration("time", text("time"));
      if (table->contains("memory")) budget.memory_bytes_max = parse_size("memory", text("memory"));
      if (table->contains("states")) budget.states_max = parse_count("states", text("states"));
    } catch (const UsageError& error) {
      reject_node(path_, node, error.what());
    }
  }

  void take_allowed(SuiteRun& run, const toml::table& table) const {
    const toml::node* const node = table.get("allow");
    if (node == nullptr) return;
    for (const std::string& word : allowed_words(path_, *node)) run.allowed.insert(word);
  }

  const std::string& path_;
  toml::table table_;
  Deadline deadline_;
  const toml::table* defaults_ = nullptr;
  QuestionTable questions_;
  std::set<std::string> asked_;  // properties, questions and constraints of all runs
  std::set<std::string> names_;
  std::size_t expectation_work_ = 0;
};

}  // namespace

// The protocol, and the variants that it declares, each with what it says of them.
Suite suite_of_protocol(const std::string& path) {
  const Subject& protocol = *find_protocol(path);
  Suite suite;
  suite.file = path;
  for (const Variant& variant : protocol.variants) {
    if (&variant != &protocol.variants.front() && !variant.is_expected) continue;
    SuiteRun& run = suite.runs.emplace_back();
    run.protocol = &protocol;
    run.name = run.variant = variant.name;
    run.line = protocol.line_of(fmt::format(":{}", variant.name));
    run.description = variant.sentence;
    run.settings = variant.settings;
    const auto& known = protocol.properties;
    const auto fallen = std::find_if(known.begin(), known.end(), [&](const PropertyText& one) {
      return one.name == variant.violated;
    });
    try {
      std::vector<std::string> names;  // what falls goes alone: others may fall before it
      if (!variant.violated.empty()) names.emplace_back(variant.violated);
      if (!variant.kept.empty()) names.emplace_back(variant.kept);
      run.properties = protocol.choose(run.settings, names);
    } catch (const UnknownProperty& error) {  // there is none
      throw ConfigurationError(error.what());
    }
    run.properties.witnesses = protocol.witnesses_for(run.properties);
    if (variant.violated.empty()) continue;
    PropertyExpectation& expected = run.expectation.properties.emplace_back();
    expected.property = variant.violated;
    const bool is_sought = fallen != known.end() && fallen->kind == PropertyKind::reachable;
    expected.verdict = is_sought ? PropertyVerdict::expectation_not_met : PropertyVerdict::violated;
    expected.length = variant.length;
  }
  return suite;
}

Suite read_suite_file(const std::string& path, std::optional<std::chrono::milliseconds> deadline) {
  if (is_protocol_file(path)) return suite_of_protocol(path);
  return SuiteReader(path, read_toml(path, "a suite's file"), deadline).read();
}

void require_last_runs(const std::string& path, toml::table suite, std::size_t count) {
  SuiteReader(path, std::move(suite)).read_last(count);
}

void require_keys_of_run(const std::string& path, const toml::table& run) {
  SuiteReader(path, {}).require_run_keys(run);
}

}  // namespace scrutineer::cli
