#include "cli/suite/writing.h"

#include <algorithm>
#include <cmath>
#include <filesystem>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/sweep/offer.h"
#include "cli/files/output.h"
#include "cli/files/protocols.h"
#include "cli/files/settings_file.h"
#include "model/time_settings.h"
#include "programs/checked_program.h"
#include "programs/wire/wire.h"

namespace scrutineer::cli {
namespace {

namespace fs = std::filesystem;

std::string toml_text(std::string_view text) {
  std::string all = "\"";
  for (const char c : text) {
    if (c == '"' || c == '\\') all += '\\';
    const bool is_control = static_cast<unsigned char>(c) < 0x20 || c == 0x7f;
    all += is_control ? fmt::format("\\u{:04x}", static_cast<int>(c)) : std::string(1, c);
  }
  return all + '"';
}

std::string toml_list(const auto& texts) {
  std::vector<std::string> all;
  for (const auto& one : texts) all.push_back(toml_text(one));
  return fmt::format("[{}]", fmt::join(all, ", "));
}

// An input may have any name.
std::string toml_key(std::string_view key) {
  const std::size_t begin = key.find('.') + 1;
  const std::string_view name = key.substr(begin);
  const bool is_bare = node::identifier_of(name) == name;
  return std::string(key.substr(0, begin)) + (is_bare ? std::string(name) : toml_text(name));
}

std::string seen_from(const fs::path& folder, const fs::path& file) {
  const fs::path place = place_of(fs::absolute(file).parent_path()) / file.filename();
  return place.lexically_relative(folder).string();
}

// A suite runs a program in its own folder. So each word that names a file has to do so from there.
std::vector<std::string> words_from(const fs::path& folder, const Subject::Origin& command) {
  std::vector<std::string> words = command.words;
  for (std::string& word : words) {
    const bool is_first = &word == words.data();
    const fs::path file = fs::path(command.working_folder) / word;
    std::error_code error;  // what cannot be looked at is no file
    if (word.empty() || word.starts_with('/') || !fs::exists(file, error)) continue;
    if (is_first && word.find('/') == std::string::npos) continue;  // it is on the PATH
    word = seen_from(folder, file);
    if (is_first && word.find('/') == std::string::npos) word.insert(0, "./");
  }
  return words;
}

std::string origin_text(const Subject::Origin& origin, const fs::path& folder) {
  const std::string& first = origin.words.front();
  switch (origin.form) {
    case Subject::Origin::Form::folder:
      return toml_text(place_of(first).lexically_relative(folder).string());
    case Subject::Origin::Form::command: return toml_list(words_from(folder, origin));
    case Subject::Origin::Form::name: break;
  }
  return toml_text(is_protocol_file(first) ? seen_from(folder, first) : first);
}

// A protocol may have settings of its own by these names.
std::string sample_lines(const Settings& settings, std::uint64_t seed, const char* unit,
                         std::uint64_t count) {
  std::string text;
  for (const auto& [key, value] : {std::pair("seed", seed), {unit, count}}) {
    if (find_setting(settings.table(), key) == nullptr)
      text += fmt::format("{} = {}\n", key, value);
  }
  return text;
}

std::string setting_line(const Setting& row, int value, const GivenTimes& times = {}) {
  const std::string told = value_with_unit(row, value, times);
  const bool is_bare = row.type == SettingType::boolean ||
                       (row.type == SettingType::integer && told == std::to_string(value));
  return fmt::format("{} = {}\n", toml_key(row.key), is_bare ? told : toml_text(told));
}

fs::path folder_of_suite(const std::string& path) {
  return path == "-" ? place_of(".") : place_of(fs::absolute(path).parent_path());
}

// What a run gets if no search has shown how long it takes.
constexpr std::string_view usual_budget = "budget = { time = \"5m\" }\n";
constexpr std::string_view comment_on_sample =
    "  # a sample proves nothing, but a violation fails it\n";
// Without it, `allow = ["election_safety"]` would seem to allow two leaders.
constexpr std::string_view comment_on_allow = "  # accepts remarks on these, but no violation\n";
const std::string expectation_of_hunt =
    fmt::format("expect.verdict = \"sampled\"{}", comment_on_sample);

bool has_default(const toml::table& defaults, const Setting& row) {
  const std::size_t dot = row.key.find('.');
  if (dot == std::string_view::npos)
    return defaults.contains(row.key) || defaults.contains(row.stored_key());
  return defaults[row.key.substr(0, dot)][row.key.substr(dot + 1)].node() != nullptr;
}

// A margin of 0 keeps nothing.
std::string figure_lines(const simulation::Figures& figures) {
  using Kind = simulation::Figure::Kind;
  std::string text;
  for (const simulation::Figure& row : simulation::figure_rows) {
    if (!figures.contains(row.name) || (row.kind == Kind::margin && figures.at(row.name) == 0))
      continue;
    const double value = figures.at(row.name);
    text +=
        fmt::format("{}.{} = {}\n", row.kind == Kind::margin ? "margins" : "measured", row.name,
                    row.kind == Kind::count
                        ? fmt::format("{:.0f}", value)
                        : fmt::format("\"{:g}s\"", row.kind == Kind::time
                                                       ? std::max(std::ceil(value * 10), 1.0) / 10
                                                       : value));
  }
  return text;
}

// A simulation must repeat each bound that the user has set, even if it has its default.
std::string simulation_lines(const Settings& settings, const Settings& usual,
                             const simulation::Request& request, const toml::table& defaults = {}) {
  std::string text = sample_lines(settings, request.seed, "runs", request.runs);
  for (const Setting& row : settings.table()) {
    const bool is_changed = settings.get(row) != usual[row.key] && row.key != "max_entries";
    // A simulation has no value for "not set", so it keeps a bound that the defaults set.
    const bool is_overridden = has_default(defaults, row) && !row.key.starts_with("max_");
    if (is_changed || is_overridden || request.given_keys.contains(std::string(row.key)))
      text += setting_line(row, settings.get(row), request.given_times);
  }
  if (!request.keeps.empty()) text += fmt::format("keeps = {}\n", toml_list(request.keeps));
  if (request.allows_limits) text += "allow_limits = true\n";
  text += figure_lines(request.kept);
  if (!request.accepted.empty()) text += fmt::format("accept = {}\n", toml_list(request.accepted));
  return text.append(expectation_of_hunt);
}

std::string allow_line(const std::set<std::string>& allowed) {
  return allowed.empty() ? "" : fmt::format("allow = {}{}", toml_list(allowed), comment_on_allow);
}

std::string properties_line(const Check& check, const std::vector<std::string>& typed) {
  return fmt::format(
      "properties = {}\n",
      toml_list(typed.empty() ? check.properties_in_file : with_questions(typed, check.questions)));
}

constexpr std::string_view default_properties = "properties = []\n";

// Returns the line, unless the defaults say the same.
std::string unless_default(const std::string& line, const toml::table& defaults) {
  const toml::table parsed = toml::parse(line);
  const std::string_view key = parsed.begin()->first.str();
  const bool is_same = defaults.contains(key) ? toml::table{{key, *defaults.get(key)}} == parsed
                                              : line == default_properties;
  return is_same ? "" : line;
}

}  // namespace

std::string subject_line(const Subject& subject, const std::string& path) {
  const Subject::Origin origin = subject.origin();
  return fmt::format("{} = {}\n", origin.key, origin_text(origin, folder_of_suite(path)));
}

bool has_users_comment(const std::string& lines) {
  for (std::size_t at = lines.find('#'); at != std::string::npos; at = lines.find('#', at + 1)) {
    const std::string_view rest = std::string_view(lines).substr(at);
    if (!rest.starts_with(comment_on_sample.substr(2)) &&
        !rest.starts_with(comment_on_allow.substr(2)))
      return true;
  }
  return false;
}

std::string run_text(const sweep::ProvedRun& one, const std::vector<std::string>& properties,
                     const std::string& path, const toml::table& defaults) {
  constexpr double slower = 10;  // a machine of CI may be, before the run is undecided
  const SuiteRun& run = one.run;
  const sweep::Attempt& proof = *one.proof;
  std::string text = fmt::format("\n[[run]]\nname = {}\n{}search = {}\n", toml_text(run.name),
                                 unless_default(subject_line(*run.protocol, path), defaults),
                                 toml_text(name_of(run.method)));
  if (defaults.contains("within")) text += "within = []\n";
  const Settings& usual = run.protocol->variants.front().settings;
  if (run.method == Method::simulate) {
    // The list makes the gate fail if the view loses a member.
    std::vector<std::string> names = run.properties.asked();
    for (std::string& name : names) name = asked_as(run.protocol->properties, name);
    text += fmt::format("properties = {}\n", toml_list(names)) +
            simulation_lines(run.settings, usual, run.simulation, defaults);
  } else if (const LivenessQuestion* const sample = run.properties.recovery()) {
    text += fmt::format("properties = [{}]\n", toml_text(sample->name()));
    text += sample_lines(run.settings, sample->seed, "situations", sample->situations);
  } else {
    text += unless_default(properties_line(proof.check, properties), defaults);
  }
  for (const Setting& row : run.settings.table()) {
    const int value = run.settings.get(row);
    const bool is_usual = value == usual[row.key] && !sweep::has_key(proof.settings, row.key) &&
                          !has_default(defaults, row);
    if (!is_usual && run.method != Method::simulate) text += setting_line(row, value);
  }
  if (run.is_hunt()) return text.append(usual_budget).append(expectation_of_hunt);
  text += fmt::format("budget = {{ time = \"{:.0f}m\" }}\n",
                      1 + std::ceil(proof.outcome.seconds * slower / 60));
  text += allow_line(run.allowed);
  for (const PropertyExpectation& expected : run.expectation.properties) {
    text += fmt::format("expect.{} = {}\n", toml_text(expected.property),
                        toml_text(verdict_name(expected.verdict)));
  }
  return text;
}

std::string suite_head(const sweep::ProvedRun& first, const std::vector<std::string>& properties,
                       const std::string& path) {
  const Check& check = first.proof->check;
  const char* const title = can_prove(check.method) ? "the proved bounds of " : "the gate of ";
  return fmt::format("title = {}\n\n[defaults]\n{}{}", toml_text(title + check.variant),
                     subject_line(*check.protocol, path),
                     unless_default(properties_line(check, properties), {}));
}

// The fix of a model lies in its settings file, so the run has to read that again.
std::string subject_text(const sweep::Finding& finding, const std::string& settings_file,
                         const std::string& path) {
  const Check& check = finding.attempt.check;
  const fs::path folder = folder_of_suite(path);
  if (settings_file.empty() || check.protocol->runs_code())
    return subject_line(*check.protocol, path);
  std::string text = fmt::format("file = {}\n", toml_text(seen_from(folder, settings_file)));
  const Settings in_file = read_settings_file(settings_file).settings;
  for (const Setting& row : in_file.table()) {
    if (check.settings[row.key] != in_file.get(row))
      text += setting_line(row, check.settings[row.key]);
  }
  return text;
}

std::string finding_run_text(const sweep::Finding& finding, const std::string& subject,
                             const std::string& trace) {
  Check check = finding.attempt.check;
  check.properties.liveness.clear();
  const std::shared_ptr<const LivenessResult>& sample = finding.property().liveness;
  Method method = !sample && sweep::is_for_cover(check) ? Method::cover : Method::check;
  // The sweep directs runs only where searches take too long, and so they would after the fix.
  const int runs = node::directed_runs_in(check.settings);
  if (runs > 0) method = Method::hunt;
  if (check.method == Method::simulate) method = Method::simulate;
  std::string text = fmt::format("\n[[run]]\ntrace = {}\n{}search = {}\n", toml_text(trace),
                                 subject, toml_text(name_of(method)));
  if (method == Method::simulate) {
    check.simulation.runs = std::max(check.simulation.runs, simulation::usual_runs);
    // The trace has all settings, but does not say which bounds the user has set.
    std::erase_if(check.simulation.given_keys,
                  [](const std::string& key) { return !key.starts_with("max_"); });
    text += simulation_lines(check.settings, check.settings, check.simulation);
  } else if (sample) {
    text += sample_lines(check.settings, sample->question.seed, "situations",
                         std::max(sample->situations, usual_situations));
  }
  if (runs > 0) {
    text += fmt::format("{} = {}\n{}", node::directed_runs_key,
                        std::max(runs, node::directed_runs_of_gate), expectation_of_hunt);
  }
  return text.append(allow_line(check.allowed)).append(usual_budget);
}

}  // namespace scrutineer::cli
