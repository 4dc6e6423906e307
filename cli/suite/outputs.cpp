#include "cli/suite/outputs.h"

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <functional>
#include <sstream>

#include <fmt/format.h>
#include <re2/re2.h>

#include "cli/files/input.h"
#include "cli/system/errors.h"

namespace scrutineer::cli {
namespace {

namespace fs = std::filesystem;

// GitHub takes a summary of at most 1 MiB for a step.
constexpr std::size_t summary_bytes_max = std::size_t{1} << 20U;

std::string step_summary() {
  const char* const path = std::getenv("GITHUB_STEP_SUMMARY");
  return path == nullptr ? "" : path;
}

void append_summary(const std::string& path, const SuiteReport& report) {
  std::error_code error;  // an unreadable size is that of a new file
  const auto size = fs::file_size(path, error);
  const std::size_t used = error ? 0 : std::min<std::size_t>(size, summary_bytes_max);
  const std::size_t room = summary_bytes_max - used;
  std::ofstream file(path, std::ios::app | std::ios::binary);
  file << suite_markdown_within(report, room) << std::flush;
  if (!file) throw OutputError(fmt::format("{} was not written", path));
}

// An old finding must not stay beside a new index. The user's own files are never linked from ours.
void remove_pages(const fs::path& page) {
  static const RE2 link(R"re(<a href="([\w.-]+\.html)["#])re");
  static const RE2 signature(
      R"(<p class="note">scrutineer |name="generator" content="scrutineer )");
  std::ostringstream old;
  old << std::ifstream(page).rdbuf();
  const std::string text = std::move(old).str();
  std::error_code error;  // writing reports what is wrong with the folder
  if (!RE2::PartialMatch(text, signature) || !fs::remove(page, error)) return;
  re2::StringPiece rest = text;
  for (std::string name; RE2::FindAndConsume(&rest, link, &name);)
    remove_pages(page.parent_path() / name);
}

void write_pages(const std::string& folder, const Pages& pages) {
  if (const fs::path index = fs::path(folder) / "index.html"; fs::is_regular_file(index))
    remove_pages(index);
  for (const auto& [name, text] : pages) {
    write_file((fs::path(folder) / name).string(), text);
  }
}

void write_annotations(const SuiteReport& report, const Streams& streams) {
  InertStream::behind(streams.out) << suite_annotations(report) << std::flush;
}

// Standard output has the summary.
void refuse_as_file(const std::string& option, const std::string& value) {
  if (value == "-") {
    throw UsageError(fmt::format("{} is '-'; accepted: a file, such as /dev/stdout", option));
  }
  refuse_option_as_file(option, value);
}

}  // namespace

void add_report_options(Command& command, SuiteOutputs& outputs, bool is_suite) {
  for (const SuiteReportFormat& format : suite_report_formats()) {
    const std::string name(format.name);
    if (name == "json" && !is_suite) continue;
    command.add(option::report_file, &outputs.files[name], std::string(format.sentence)).name =
        "--" + name;
  }
  command.add(option::html, &outputs.html);
  if (is_suite) {
    command.add(option::baseline, &outputs.baseline);
    command.add(option::update_baseline, &outputs.updates_baseline);
  }
  command.add(option::github, &outputs.is_github);
  const char* const github = std::getenv("GITHUB_ACTIONS");
  outputs.is_on_github = github != nullptr && std::string_view(github) == "true";
}

void require_outputs(const SuiteOutputs& outputs, NamedFiles files) {
  for (const auto& [name, path] : outputs.files) refuse_as_file("--" + name, path);
  refuse_as_file("--html", outputs.html);
  refuse_as_file("--baseline", outputs.baseline);
  for (const auto& [name, path] : outputs.files) {
    if (path.empty()) continue;
    require_writable(path);
    files.emplace_back("--" + name, path);
  }
  if (!outputs.baseline.empty()) {
    if (outputs.updates_baseline) require_writable(outputs.baseline);
    files.emplace_back("--baseline", outputs.baseline);
  }
  require_different_files(files);
  if (outputs.updates_baseline && outputs.baseline.empty()) {
    throw UsageError("--update-baseline goes with --baseline");
  }
  if (outputs.html.empty()) return;
  std::error_code error;  // what is wrong is said next
  fs::create_directories(outputs.html, error);
  require_writable_folder(outputs.html);
}

std::string repository_around(const std::string& suite_file) {
  const fs::path folder = place_of(suite_file).parent_path();
  const char* const workspace = std::getenv("GITHUB_WORKSPACE");
  if (workspace != nullptr && *workspace != '\0') {
    const fs::path way = folder.lexically_relative(place_of(workspace));
    if (!way.empty() && *way.begin() != "..") return workspace;
  }
  std::error_code error;  // what cannot be looked at is no checkout
  for (fs::path one = folder;; one = one.parent_path()) {
    if (fs::exists(one / ".git", error)) return one.string();
    if (one == one.root_path()) return "";
  }
}

Baseline read_baseline(const SuiteOutputs& outputs) {
  if (outputs.baseline.empty()) return {};
  constexpr std::uint64_t bytes_max = std::uint64_t{16} << 20U;
  const auto text = read_input_if_there(outputs.baseline, "a file of known bugs", bytes_max);
  if (!text) return {};  // it is made by --update-baseline
  try {
    return Baseline(*text);
  } catch (const NotABaseline& reason) {
    throw ConfigurationError(fmt::format("{}: {}", outputs.baseline, reason.what()));
  }
}

void write_outputs(const SuiteOutputs& outputs, const SuiteReport& report, const Baseline& baseline,
                   const Streams& streams,
                   const std::function<Pages(const SuiteReport&)>& pages_of) {
  std::string failures;
  const auto attempt = [&](const std::function<void()>& write) {
    try {
      write();
    } catch (const OutputError& error) {
      failures += (failures.empty() ? "" : "; ") + std::string(error.what());
    }
  };
  for (const SuiteReportFormat& format : suite_report_formats()) {
    const auto file = outputs.files.find(std::string(format.name));
    if (file == outputs.files.end() || file->second.empty()) continue;
    attempt([&] { write_file(file->second, format.render(report)); });
  }
  if (!outputs.html.empty()) attempt([&] { write_pages(outputs.html, pages_of(report)); });
  if (outputs.updates_baseline) {
    attempt([&] { write_file(outputs.baseline, baseline.updated(report.suite, report.results)); });
  }
  if (outputs.is_github || outputs.is_on_github) {
    write_annotations(report, streams);
    const std::string summary = step_summary();
    if (!summary.empty()) attempt([&] { append_summary(summary, report); });
  }
  if (!failures.empty()) throw OutputError(failures);
}

}  // namespace scrutineer::cli
