// Real runs of clusters with what is right to say of each: those of `../shared/logs` beside this
// repository if they are there, and the four of `examples/logs` always.
#pragma once

#include <algorithm>
#include <filesystem>
#include <map>
#include <sstream>
#include <string>
#include <vector>

#include <doctest/doctest.h>
#include <nlohmann/json.hpp>

#include "tests/run_program.h"
#include "traces/audit/reports/report.h"

namespace scrutineer::test {

using LogTexts = std::map<std::string, std::string>;  // by name: "n1.log"

struct LogRun {
  std::string name;  // "etcd/f-leader-paused-n3-zap"
  LogTexts logs;
  nlohmann::json expected;
};

inline std::vector<LogRun> log_runs_in(const std::filesystem::path& root) {
  std::vector<LogRun> runs;
  if (!std::filesystem::exists(root)) return runs;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(root)) {
    if (entry.path().filename() != "expected.json") continue;
    const std::filesystem::path folder = entry.path().parent_path();
    LogRun run{folder.lexically_relative(root).string(), {}, {}};
    run.expected = nlohmann::json::parse(read_file(entry.path().string()));
    for (const auto& log : std::filesystem::directory_iterator(folder)) {
      if (log.path().extension() != ".log") continue;
      run.logs[log.path().filename().string()] = read_file(log.path().string());
    }
    runs.push_back(std::move(run));
  }
  std::sort(runs.begin(), runs.end(),
            [](const LogRun& a, const LogRun& b) { return a.name < b.name; });
  return runs;
}

inline std::vector<LogRun> example_log_runs() {
  return log_runs_in(std::filesystem::path(SCRUTINEER_SOURCE_DIR) / "examples" / "logs");
}

inline std::vector<LogRun> all_log_runs() {
  const std::filesystem::path root = SCRUTINEER_SOURCE_DIR;
  std::vector<LogRun> runs = example_log_runs();
  for (LogRun& run : log_runs_in((root / ".." / "shared" / "logs").lexically_normal())) {
    runs.push_back(std::move(run));
  }
  return runs;
}

inline audit::Audit audit_of(const LogTexts& logs, const std::string& node_from = "",
                             const audit::ModelRules& rules = {}) {
  audit::LogReader reader(audit::known_log_formats(), node_from);
  for (const auto& [name, text] : logs) {
    std::istringstream in(text);
    reader.read(in, name);
  }
  return audit::audit_logs(reader.take(), rules);
}

inline nlohmann::json audit_json_of(const LogTexts& logs) {
  return nlohmann::json::parse(audit::audit_json(audit_of(logs)));
}

inline std::vector<std::string> log_lines_of(const std::string& text) {
  std::vector<std::string> lines;
  std::istringstream stream(text);
  for (std::string line; std::getline(stream, line);) lines.push_back(line);
  return lines;
}

inline std::string joined_lines(const std::vector<std::string>& lines) {
  std::string text;
  for (const std::string& line : lines) text += line + "\n";
  return text;
}

/// The judgement of an audit on a property.
inline const audit::Judgement& judgement_in(const audit::Audit& audit, std::string_view property) {
  const auto found =
      std::find_if(audit.judgements.begin(), audit.judgements.end(),
                   [&](const audit::Judgement& one) { return one.property == property; });
  REQUIRE(found != audit.judgements.end());
  return *found;
}

}  // namespace scrutineer::test
