// Real runs of clusters with what is right to say of each: the packed runs in `runs/`, and the
// short ones in `examples/logs`.
#pragma once

#include <zstd.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <sstream>
#include <string>
#include <vector>

#include <doctest/doctest.h>
#include <nlohmann/json.hpp>

#include "audit/reports/report.h"
#include "tests/paths.h"
#include "tests/run_program.h"

namespace scrutineer::test {

using LogTexts = std::map<std::string, std::string>;  // by name: "n1.log"

struct LogRun {
  std::string name;  // "etcd/f-leader-paused-n3-zap"
  LogTexts logs;
  nlohmann::json expected;
};

inline const std::filesystem::path audit_tests_folder = test_paths::source() + "/tests/audit";

/// The files of a folder, unpacked and without their ending ".zst".
inline LogTexts unpacked_files(const std::filesystem::path& folder) {
  LogTexts texts;
  for (const auto& entry : std::filesystem::directory_iterator(folder)) {
    const std::string bytes = read_file(entry.path().string());
    const bool is_packed = entry.path().extension() == ".zst";
    std::string& text = texts[(is_packed ? entry.path().stem() : entry.path().filename()).string()];
    text = bytes;
    if (!is_packed) continue;
    text.resize(ZSTD_getFrameContentSize(bytes.data(), bytes.size()));
    REQUIRE(ZSTD_decompress(text.data(), text.size(), bytes.data(), bytes.size()) == text.size());
  }
  return texts;
}

inline std::vector<LogRun> log_runs_in(const std::filesystem::path& root, std::size_t count) {
  std::vector<LogRun> runs;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(root)) {
    if (!entry.path().filename().string().starts_with("expected.json")) continue;
    const std::filesystem::path folder = entry.path().parent_path();
    LogRun run{folder.lexically_relative(root).string(), unpacked_files(folder), {}};
    run.expected = nlohmann::json::parse(run.logs.extract("expected.json").mapped());
    runs.push_back(std::move(run));
  }
  REQUIRE(runs.size() == count);
  std::sort(runs.begin(), runs.end(),
            [](const LogRun& a, const LogRun& b) { return a.name < b.name; });
  return runs;
}

inline std::vector<LogRun> example_log_runs() {
  return log_runs_in(std::filesystem::path(test_paths::source()) / "examples" / "logs", 5);
}

inline std::vector<LogRun> all_log_runs() {
  std::vector<LogRun> runs = example_log_runs();
  for (LogRun& run : log_runs_in(audit_tests_folder / "runs", 20)) runs.push_back(std::move(run));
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
