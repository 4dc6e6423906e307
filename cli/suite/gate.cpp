#include "cli/suite/gate.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <sstream>
#include <vector>

#include <fmt/format.h>
#include <re2/re2.h>

#include "checks/report/text.h"
#include "cli/files/input.h"
#include "cli/files/output.h"
#include "cli/files/toml_file.h"
#include "cli/suite/file.h"
#include "cli/suite/kept_trace.h"
#include "cli/suite/writing.h"
#include "cli/system/errors.h"
#include "programs/wire/wire.h"

namespace scrutineer::cli {
namespace {

std::string gate_file_text(const std::string& path) {
  if (path == "-" || is_special(path)) return "";
  return read_input_if_there(path, "a suite's file", std::uint64_t{1} << 20U).value_or("");
}

// A file with nothing but comments is a gate that has no runs yet.
toml::table gate_table(const std::string& path) {
  const bool has_keys = RE2::PartialMatch(gate_file_text(path), R"((?m)^\s*[^#\s])");
  return has_keys ? read_toml(path, "a suite's file") : toml::table();
}

std::vector<const toml::table*> runs_in(const toml::table& suite) {
  std::vector<const toml::table*> runs;
  if (const toml::array* const all = suite["run"].as_array()) {
    for (const toml::node& one : *all) {
      if (one.is_table()) runs.push_back(one.as_table());
    }
  }
  return runs;
}

// A new simulated run could have fewer runs, or lack an achievement that the code has just lost.
bool is_kept(const toml::table& run) {
  return run.contains("trace") || run["search"] == name_of(Method::simulate);
}

// The command `suite` says what is wrong with a trace.
bool keeps_finding(const std::string& path, const toml::table& run, const toml::table& subject,
                   const KeptTrace& found) try {
  for (const auto& [key, value] : subject) {
    if (run[key] != subject[key]) return false;
  }
  return run.contains("trace") && read_kept_trace(path, *run.get("trace")).is_same_finding(found);
} catch (const ConfigurationError&) {
  return false;
}

}  // namespace

void require_gate(const std::string& path) {
  if (path == "-" || is_special(path))
    throw UsageError(fmt::format(
        "--add-to-suite is '{}'; accepted: a file, since the trace goes beside it", path));
  const toml::table suite = gate_table(path);
  for (const auto& [key, node] : suite) {
    if (std::ranges::count(keys_of_suite, key.str()) > 0) continue;
    reject_node(
        path, node,
        fmt::format(
            "a suite has no key '{}'; accepted for --add-to-suite: a suite's file, or a new one",
            key.str()));
  }
  const std::vector<const toml::table*> runs = runs_in(suite);
  if (suite.contains("run") && (runs.empty() || runs[0]->is_inline()))
    reject_node(path, *suite.get("run"),
                "no run can be added to this; accepted: tables, written as [[run]]");
}

std::string add_to_gate(const std::string& path, const sweep::Finding& finding,
                        const std::string& settings_file) {
  const std::string document = story_of(finding.attempt.check, finding.property()).document();
  const std::string subject = subject_text(finding, settings_file, path);
  const KeptTrace found = kept_trace_in(document);
  const toml::table suite = gate_table(path);
  for (const toml::table* run : runs_in(suite)) {
    if (keeps_finding(path, *run, toml::parse(subject), found))
      return fmt::format("{} already tests for this bug, at line {}", path,
                         run->source().begin.line);
  }
  constexpr std::size_t name_max = 40;  // a question is its own name
  const std::filesystem::path trace =
      unused_name(std::filesystem::path(path).replace_extension().string() + "." +
                      node::identifier_of(finding.property().name).substr(0, name_max),
                  ".json");
  write_file(trace, document);
  std::string text = gate_file_text(path);
  if (!text.empty() && !text.ends_with('\n')) text += '\n';
  write_file(
      path,
      text + finding_run_text(finding, subject, trace.filename()).substr(text.empty() ? 1 : 0));
  return fmt::format("{} now tests for this bug; commit it with the saved run, {}", path,
                     trace.string());
}

std::string kept_runs_in(const std::string& path) {
  std::istringstream lines(gate_file_text(path));
  if (!RE2::PartialMatch(lines.str(), R"(\btrace["']?\s*=|=\s*["']simulate)")) return "";
  require_gate(path);
  const toml::table suite = gate_table(path);
  std::map<std::size_t, bool> beginnings;  // of tables, by line: whether the table stays
  for (const auto& [key, node] : suite) beginnings[node.source().begin.line] = false;
  for (const toml::table* run : runs_in(suite))
    beginnings[run->source().begin.line] = is_kept(*run);
  std::string text, comments;  // a comment belongs to what follows it
  bool stays = false;
  std::size_t number = 0;
  for (std::string line; std::getline(lines, line);) {
    if (beginnings.contains(++number)) stays = beginnings[number];
    comments += line + '\n';
    if (RE2::FullMatch(line, R"(\s*(#.*)?)")) continue;
    if (stays) text += comments;
    comments.clear();
  }
  return text.empty() || text.starts_with('\n') ? text : '\n' + text;
}

WrittenGate gate_after(const sweep::SweepResult& result, const std::vector<std::string>& properties,
                       const std::string& path) {
  const bool keeps_all = result.verdict == Verdict::incomplete;
  const std::string kept = kept_runs_in(path);
  // A file of which nothing stays is replaced, so it need not be readable.
  const toml::table suite = keeps_all || !kept.empty() ? gate_table(path) : toml::table();
  const std::vector<const toml::table*> old_runs = runs_in(suite);
  std::vector<sweep::ProvedRun> runs = gate_runs(result);
  // Baselines identify a run by its name, so a run keeps the long name that its gate already has.
  const std::string old_text = gate_file_text(path);
  for (sweep::ProvedRun& one : runs) {
    if (old_text.find(one.run.name + '"') == std::string::npos) one.run.name = short_name(one);
  }
  for (const toml::table* old : old_runs) {
    std::erase_if(runs, [&](const sweep::ProvedRun& one) {
      return (keeps_all || (is_kept(*old) && one.run.method == Method::simulate)) &&
             (*old)["name"] == one.run.name;
    });
  }
  if (!keeps_all || old_runs.empty()) return {suite_text(runs, properties, path, kept), runs};
  require_gate(path);
  return {old_text + further_runs_text(runs, path), runs, true};
}

}  // namespace scrutineer::cli
