#include "cli/suite/gate.h"

#include <algorithm>
#include <filesystem>
#include <ranges>
#include <set>
#include <span>
#include <vector>

#include <fmt/format.h>
#include <re2/re2.h>

#include "checks/report/text.h"
#include "cli/files/input.h"
#include "cli/files/node_programs.h"
#include "cli/files/output.h"
#include "cli/files/toml_file.h"
#include "cli/suite/file.h"
#include "cli/suite/kept_trace.h"
#include "cli/suite/swept_run.h"
#include "cli/suite/writing.h"
#include "cli/system/errors.h"
#include "model/user_text.h"
#include "programs/wire/wire.h"

namespace scrutineer::cli {
namespace {

std::string gate_file_text(const std::string& path) {
  if (path == "-" || is_special(path)) return "";
  std::string text = read_input_if_there(path, "a suite's file", toml_bytes_max).value_or("");
  if (!text.empty() && !text.ends_with('\n')) text += '\n';
  return text;
}

// A file with nothing but comments is a gate that has no runs yet.
toml::table gate_table(const std::string& path, const std::string& text) {
  const bool has_keys = RE2::PartialMatch(text, R"((?m)^\s*[^#\s])");
  return has_keys ? parse_toml(path, "a suite's file", text) : toml::table();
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

void require_appendable(const std::string& path, const toml::table& suite) {
  for (const auto& [key, node] : suite) {
    if (std::ranges::count(keys_of_suite, key.str()) > 0) continue;
    reject_node(
        path, node,
        fmt::format("a suite has no key '{}'; accepted: a suite's file, or a new one", key.str()));
  }
  if (suite.contains("defaults") && !suite["defaults"].is_table())
    reject_node(path, *suite.get("defaults"), "defaults is no table; accepted: [defaults]");
  const std::vector<const toml::table*> runs = runs_in(suite);
  if (suite.contains("run") && (runs.empty() || runs[0]->is_inline()))
    reject_node(path, *suite.get("run"),
                "no run can be added to this; accepted: tables, written as [[run]]");
}

// Makes sure that the command `suite` takes the last runs of a text that is about to be written.
void read_back(const std::string& path, const std::string& text, std::size_t new_runs) try {
  if (text.size() > toml_bytes_max) throw ConfigurationError("it would be larger than 1 MiB");
  require_last_runs(path, gate_table(path, text), new_runs);
} catch (const ConfigurationError& error) {
  throw ConfigurationError(
      fmt::format("{} was not written, since it would not be readable: {}", path, error.what()));
} catch (const WorkStopped&) {
  // After a signal no program answers, and the user still wants the proofs so far.
}

// Returns whether the run names the same program or protocol as `wanted`, which has just that key.
bool has_subject(const std::string& path, const toml::table& suite, const toml::table& run,
                 const toml::table& wanted) {
  const bool has_own = names_program(run) || run.contains("protocol") || run.contains("variant") ||
                       run.contains("file");
  const std::string_view key = wanted.begin()->first.str();
  const auto named = has_own ? run[key] : suite["defaults"][key];
  if (!named.is_string() || !wanted[key].is_string())
    return named.is_array() && wanted[key].is_array() &&
           *named.as_array() == *wanted[key].as_array();
  const auto place = [&](const auto& name) {
    return place_of(std::filesystem::path(path).parent_path() / name.value_or(std::string())) / "";
  };
  return place(named) == place(wanted[key]);
}

// The user may fix the first three bounds, and then the plan has no axis for them.
std::set<std::string> bound_keys_of(const sweep::SweepResult& result) {
  std::set<std::string> keys = {"max_term", "max_entries", "max_crashes"};
  for (const sweep::ResultTable& table : result.tables) {
    for (const sweep::Axis& axis : table.plan.other_axes())
      keys.insert(axis.keys.begin(), axis.keys.end());
  }
  return keys;
}

// One run of the gate, old or new.
struct GateEntry {
  std::optional<SweptRun> swept;  // Only runs that a sweep of this subject could write have one.
  std::string name;
  // If a sweep may delete the run, it lies between these offsets of the old text.
  std::size_t begin = 0, end = 0;
  bool stays = true;
  bool is_matrix = false;

  // The cells of a matrix have names such as NAME/servers=3.
  [[nodiscard]] bool may_have_cell(const std::string& other) const {
    return is_matrix && other.starts_with(name + '/') &&
           other.find('=', other.rfind('/')) != std::string::npos;
  }
};

// Sets the offsets if the run stands between empty lines as a sweep has left it: without a comment
// or a key that only a user writes.
void find_untouched(GateEntry& entry, const std::string& text, const toml::table& run) try {
  for (const char* key : {"about", "show", "continue", "reductions"}) {
    if (run.contains(key)) return;
  }
  if (run["budget"]["memory"] || run["budget"]["states"]) return;
  std::size_t header = 0;
  for (std::size_t line = 1; line < run.source().begin.line; ++line)
    header = text.find('\n', header) + 1;
  const std::size_t gap = text.rfind("\n\n", header);
  const std::size_t begin = gap == std::string::npos ? 0 : gap + 1;
  const std::size_t end = std::min(text.find("\n\n", header), text.size() - 1) + 1;
  const std::string lines = text.substr(begin, end - begin);
  const bool follows_comment = RE2::PartialMatch(text.substr(0, begin), R"((^|\n)\s*#.*\s*$)");
  if (follows_comment || has_users_comment(lines) ||
      toml::parse(lines) != toml::table{{"run", toml::array{run}}})
    return;
  entry.begin = begin;
  entry.end = end;
} catch (const toml::parse_error&) {
  // The empty line is inside a value, where no sweep writes one.
}

std::vector<GateEntry> entries_in(const std::string& path, const std::string& text,
                                  const Subject& subject, const std::set<std::string>& bound_keys) {
  const toml::table suite = gate_table(path, text);
  require_appendable(path, suite);
  const toml::table wanted = toml::parse(subject_line(subject, path));
  std::vector<GateEntry> all;
  for (const toml::table* run : runs_in(suite)) {
    GateEntry& entry = all.emplace_back();
    entry.name = (*run)["name"].value_or((*run)["trace"].value_or(std::string()));
    for (const Setting& row : subject.settings)
      entry.is_matrix |= toml::node_view(value_in_run(suite, *run, row.key)).is_array();
    if (!has_subject(path, suite, *run, wanted)) continue;
    entry.swept = read_swept_run(path, suite, *run, subject.variants.front().settings, bound_keys);
    if (entry.swept) find_untouched(entry, text, *run);
  }
  return all;
}

// Drops each run that another one includes. Of two equal runs the earlier stays, so that baselines
// find its name. Returns whether a new simulation has given way to an older one: the new one could
// lack an achievement that the code has just lost, or undo the user's number of runs.
bool drop_needless(std::vector<GateEntry>& all, std::size_t old_count) {
  bool keeps_simulation = false;
  const auto old_entries = std::span(all).first(old_count);
  for (GateEntry& one : std::span(all).subspan(old_count)) {
    one.stays = std::ranges::none_of(old_entries, [&](const GateEntry& old) {
      // A list in the defaults may make a matrix of a new run, and then only its name tells.
      return one.swept ? old.swept && old.swept->simulates_same(*one.swept) : old.name == one.name;
    });
    keeps_simulation |= !one.stays;
  }
  for (std::size_t k = all.size(); k-- > 0;) {
    GateEntry& one = all[k];
    if (!one.stays || !one.swept || (k < old_count && one.end == 0)) continue;
    one.stays = std::ranges::none_of(all, [&](const GateEntry& other) {
      return &other != &one && other.stays && other.swept && other.swept->includes(*one.swept) &&
             (k >= old_count || other.swept->kind != one.swept->kind ||
              other.swept->time_max >= one.swept->time_max);
    });
  }
  return keeps_simulation;
}

}  // namespace

void require_gate(const std::string& path, const Subject& subject) {
  (void)entries_in(path, gate_file_text(path), subject, {});
}

std::string add_to_gate(const std::string& path, const sweep::Finding& finding,
                        const std::string& settings_file) {
  const std::string document = story_of(finding.attempt.check, finding.property()).document();
  const std::string subject = subject_text(finding, settings_file, path);
  const KeptTrace found = kept_trace_in(document);
  std::string text = gate_file_text(path);
  const toml::table suite = gate_table(path, text);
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
  // The file may still have a run whose trace was deleted. That run now has a trace again.
  const auto names_trace = [&](const toml::table* run) {
    return (*run)["trace"] == trace.filename().string();
  };
  if (std::ranges::none_of(runs_in(suite), names_trace)) {
    text += finding_run_text(finding, subject, trace.filename()).substr(text.empty() ? 1 : 0);
    read_back(path, text, 1);
    write_file(path, text);
  }
  return fmt::format("{} now tests for this bug; commit it with the saved run, {}", path,
                     trace.string());
}

WrittenGate gate_after(const sweep::SweepResult& result, const Subject& subject,
                       const std::vector<std::string>& properties, const std::string& path) {
  std::vector<sweep::ProvedRun> runs = gate_runs(result);
  for (sweep::ProvedRun& one : runs) one.run.name = short_name(one);
  std::string text = gate_file_text(path);
  if (gate_table(path, text).empty())
    text += (text.empty() ? "" : "\n") + suite_head(runs.front(), properties, path);
  const toml::table suite = gate_table(path, text);
  const std::size_t old_count = runs_in(suite).size();
  const toml::table nothing;
  const toml::table& defaults =
      suite["defaults"].is_table() ? *suite["defaults"].as_table() : nothing;
  const auto text_of_run = [&](const sweep::ProvedRun& one) {
    return run_text(one, properties, path, defaults);
  };
  std::string with_all = text;
  for (const sweep::ProvedRun& one : runs) with_all += text_of_run(one);
  std::vector<GateEntry> all = entries_in(path, with_all, subject, bound_keys_of(result));
  const bool keeps_simulation = drop_needless(all, old_count);

  std::multiset<std::string> names;
  for (const GateEntry& one : std::span(all).first(old_count) | std::views::reverse) {
    if (one.stays) names.insert(one.name);
    if (!one.stays) text.erase(one.begin, one.end - one.begin);
  }
  const std::size_t kept = names.size();
  std::vector<sweep::ProvedRun> added;
  for (std::size_t k = 0; k < runs.size(); ++k) {
    if (!all[old_count + k].stays) continue;
    sweep::ProvedRun& one = added.emplace_back(runs[k]);
    const auto has_name = [&](const GateEntry& old) { return old.may_have_cell(one.run.name); };
    for (int nth = 2; names.contains(one.run.name) || std::ranges::any_of(all, has_name); ++nth)
      one.run.name = fmt::format("{}/{}", runs[k].run.name, nth);
    names.insert(one.run.name);
    text += text_of_run(one);
  }
  std::string report = gate_text(added, path, kept, old_count - kept);
  if (keeps_simulation)
    report += "gate         its older samples stay as they are; delete one to get it anew\n";
  for (const sweep::ResultTable& table : result.tables) {
    if (table.simulations.empty()) continue;
    if (const std::string why = table.simulations[0].outcome.simulated->shortcoming(); !why.empty())
      report += printable(fmt::format("gate         it gains no simulation, since {}", why)) + '\n';
  }
  if (added.empty() && kept == old_count) return {"", report};
  read_back(path, text, added.size());
  return {text, report};
}

}  // namespace scrutineer::cli
