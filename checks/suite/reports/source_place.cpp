#include "checks/suite/reports/source_place.h"

#include <algorithm>
#include <filesystem>

#include <fmt/format.h>

#include "checks/subject/subject.h"

namespace scrutineer {
namespace {

namespace fs = std::filesystem;

// The way from `root` to a file below it; empty for any other file.
std::string path_below(const fs::path& root, const fs::path& file) {
  const fs::path way = file.lexically_relative(root);
  return way.empty() || *way.begin() == ".." ? "" : way.generic_string();
}

// Code hosts follow paths from the repository's root only. Links on the way to a file are followed
// only if the path itself leads elsewhere: a link within the repository is a file of it.
std::string repository_path(const std::string& root, const std::string& file) {
  if (root.empty() || file.empty()) return file;
  std::error_code error;
  const fs::path whole = fs::absolute(file, error).lexically_normal();
  std::string way = path_below(fs::path(root).lexically_normal(), whole);
  if (!way.empty()) return way;
  std::string real_way =
      path_below(fs::weakly_canonical(root, error), fs::weakly_canonical(whole, error));
  return real_way.empty() ? whole.generic_string() : real_way;
}

// A code host cannot show a file that was not there to be read.
std::optional<SourcePlace> place_of_site(const SuiteReport& report,
                                         const std::optional<Site>& site) {
  if (!site || site->excerpt.empty()) return std::nullopt;
  return SourcePlace{repository_path(report.repository, site->file), site->line};
}

}  // namespace

SourcePlace place_of(const SuiteReport& report, const SuiteRun& run) {
  return {repository_path(report.repository, report.anchor.value_or(report.suite.file)),
          std::max<std::size_t>(run.line, 1)};
}

SourcePlace place_of(const SuiteReport& report, const SuiteRun& run, const Bug& bug) {
  if (const auto place = place_of_site(report, bug.story.explanation.site)) return *place;
  for (const std::string& key : bug.story.explanation.blamed) {
    const auto line = run.places.lines.find(key);
    if (line == run.places.lines.end()) continue;
    return {repository_path(report.repository, run.places.file), line->second};
  }
  std::vector<std::string> declared = bug.story.explanation.blamed;
  declared.push_back(bug.property);
  for (const std::string& one : declared) {
    const std::size_t line = run.protocol->line_of(one);
    if (line == 0) continue;
    return {repository_path(report.repository, std::string(run.protocol->reference)), line};
  }
  return place_of(report, run);
}

SourcePlace place_of(const SuiteReport& report, const SuiteRun& run, const Moment& step,
                     const SourcePlace& otherwise) {
  if (const auto place = place_of_site(report, step.site)) return *place;
  const std::size_t line = run.protocol->line_of("step " + step.action_kind);
  if (line == 0) return otherwise;
  return {repository_path(report.repository, std::string(run.protocol->reference)), line};
}

std::string uri_of(const std::string& path) {
  std::string uri = path.starts_with('/') ? "file://" : "";
  for (const char c : path) {
    const auto byte = static_cast<unsigned char>(c);
    const bool is_plain = (byte >= '0' && byte <= '9') || (byte >= 'A' && byte <= 'Z') ||
                          (byte >= 'a' && byte <= 'z') ||
                          std::string_view("/._-~").find(c) != std::string_view::npos;
    uri += is_plain ? std::string(1, c) : fmt::format("%{:02X}", static_cast<unsigned>(byte));
  }
  return uri;
}

}  // namespace scrutineer
