#include "programs/wire/sites.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <optional>
#include <set>

#include <nlohmann/json.hpp>

#include "model/function_ref.h"
#include "model/user_text.h"
#include "programs/wire/definitions.h"
#include "programs/wire/language.h"
#include "programs/wire/plain_text.h"
#include "traces/text/paths.h"

namespace scrutineer::node {
namespace {

using nlohmann::json;

// The conditions that lead to a line say more than what follows it.
constexpr std::size_t lines_before = 3;
constexpr std::size_t lines_after = 1;
constexpr std::size_t callers_max = 2;

std::string short_text(const json& text) {
  constexpr std::size_t size_max = 200;
  if (!text.is_string()) return "";
  std::string spaced;
  for (const char c : beginning_of(text.get_ref<const std::string&>(), size_max)) {
    if (c != '\r') spaced += c == '\t' ? std::string(4, ' ') : std::string(1, c);
  }
  // A source file may contain any bytes. The round trip through JSON replaces invalid UTF-8.
  return printable(json::parse(text_of_json(spaced)).get<std::string>());
}

// Ignores a malformed location. Notes are only for people, so a bad one must not cost a finding.
std::optional<SourceLine> source_line_in(const json& one) {
  if (!one.is_object()) return std::nullopt;
  const json file = one.value("file", json());
  const json line = one.value("line", json());
  if (!file.is_string() || !line.is_number_unsigned() || line == 0 || line > INT32_MAX)
    return std::nullopt;
  return SourceLine{file, line, short_text(one.value("function", json()))};
}

// Returns the notes of a crash point, or the notes of the step itself if `crash_point` is 0.
json notes_at(const Answer& answer, std::size_t crash_point) {
  if (crash_point > answer.crash_points.size()) return json::array();
  const json all = object_in(answer.line());
  json notes =
      (crash_point == 0 ? all : all["crash_points"][crash_point - 1]).value("note", json());
  return notes.is_array() ? notes : json::array({notes});
}

std::vector<Site> sites_of_notes(const json& notes) {
  std::vector<Site> sites;
  for (const json& one : notes) {
    const std::optional<SourceLine> line = source_line_in(one);
    if (!line) continue;
    Site& site = sites.emplace_back(Site{*line, short_text(one.value("text", json()))});
    for (const json& caller : one.value("callers", json())) {
      const std::optional<SourceLine> call = source_line_in(caller);
      if (call && site.callers.size() < callers_max) site.callers.push_back(*call);
    }
    for (const json& name : one.value("changes", json())) site.changes.push_back(short_text(name));
    for (const json& row : one.value("definition", json())) {
      if (row.is_array() && row.size() == 2 && row[0].is_number_unsigned())
        site.definition[row[0]] = short_text(row[1]);
    }
  }
  return sites;
}

// Keeps only the first and the last site for each set of changes. A loop may write thousands of
// times, and reports use only these two.
std::vector<Site> without_middles(std::vector<Site> all) {
  std::map<std::vector<std::string>, std::pair<const Site*, const Site*>> ends;
  for (const Site& one : all) ends.try_emplace(one.changes, &one, &one).first->second.second = &one;
  std::vector<Site> kept;
  for (Site& one : all) {
    const auto [first, last] = ends[one.changes];
    if (&one == first || &one == last || one.is_wait()) kept.push_back(std::move(one));
  }
  return kept;
}

void for_each_line(std::vector<Site>& sites, FunctionRef<void(SourceLine&)> visit) {
  for (Site& site : sites) {
    visit(site);
    for (SourceLine& caller : site.callers) visit(caller);
  }
}

std::vector<std::string> lines_of_file(const std::string& path) {
  std::vector<std::string> lines;
  std::error_code error;
  // Reading a pipe could block for ever.
  if (!std::filesystem::is_regular_file(path, error)) return lines;
  std::ifstream file(path);
  for (std::string text; std::getline(file, text);) lines.push_back(std::move(text));
  return lines;
}

// Both numbers count from 0, and `end` may lie beyond the file.
std::map<std::size_t, std::string> numbered(std::span<const std::string> lines, std::size_t begin,
                                            std::size_t end) {
  std::map<std::size_t, std::string> all;
  for (std::size_t k = begin; k < std::min(end, lines.size()); ++k)
    all[k + 1] = short_text(lines[k]);
  return all;
}

void read_excerpt(SourceLine& one, std::span<const std::string> lines) {
  one.excerpt =
      numbered(lines, one.line - std::min(one.line, lines_before + 1), one.line + lines_after);
  if (!one.excerpt.contains(one.line)) one.excerpt.clear();
}

void read_definition(Site& site, std::span<const std::string> lines) {
  if (site.excerpt.empty() || std::ranges::count(site.changes, changes_network) == 0) return;
  const auto [begin, end] = definition_of(lines, site.line - 1);
  site.definition = numbered(lines, begin, end);
}

// A library in a jar has no source, so the user's call of it says more.
void prefer_readable_caller(Site& site) {
  const auto caller = std::ranges::find_if(site.callers, [](const SourceLine& one) {
    return !one.excerpt.empty() && !one.file.ends_with(find_language("java")->adapter_file);
  });
  if (!site.excerpt.empty() || caller == site.callers.end()) return;
  static_cast<SourceLine&>(site) = *caller;
  site.callers.erase(site.callers.begin(), caller + 1);
}

json source_line_json(const SourceLine& one, json& sources) {
  for (const auto& [number, text] : one.excerpt) {
    (*sources.emplace(one.file, json::object()).first)[std::to_string(number)] = text;
  }
  return {{"file", one.file}, {"line", one.line}, {"function", one.function}};
}

}  // namespace

bool is_in_library(const Site& site) { return std::ranges::count(site.changes, "(library)") > 0; }

std::vector<Site> sites_in(const Answer& answer, std::size_t crash_point,
                           const std::string& folder) {
  std::vector<Site> sites = sites_of_notes(notes_at(answer, crash_point));
  if (sites.empty() && crash_point > 0) sites = sites_of_notes(notes_at(answer, 0));
  sites = without_middles(std::move(sites));
  std::map<std::string, std::vector<std::string>> files;
  for_each_line(sites, [&](SourceLine& one) {
    one.file = path_from_here(std::filesystem::path(folder) / one.file);
    if (!files.contains(one.file)) files[one.file] = lines_of_file(one.file);
    read_excerpt(one, files[one.file]);
  });
  for (Site& one : sites) {
    prefer_readable_caller(one);
    read_definition(one, files[one.file]);
  }
  return sites;
}

std::vector<std::string> reasons_in(const Answer& answer, std::size_t crash_point) {
  std::vector<std::string> texts;
  for (const std::size_t point : std::set<std::size_t>{0, crash_point}) {
    for (const json& one : notes_at(answer, point)) {
      if (one.is_object() && one.value("why", json()) == true)
        texts.push_back(short_text(one.value("text", json())));
    }
  }
  return texts;
}

json sites_json(const std::vector<Site>& sites, json& sources) {
  json all = json::array();
  for (const Site& site : sites) {
    json callers = json::array();
    for (const SourceLine& one : site.callers) callers.push_back(source_line_json(one, sources));
    all.emplace_back(source_line_json(site, sources))
        .update({{"text", site.source_event},
                 {"changes", site.changes},
                 {"callers", std::move(callers)}});
    if (!site.definition.empty()) all.back()["definition"] = site.definition;
  }
  return all;
}

std::vector<Site> recorded_sites(const json& sites, const json& sources) {
  std::vector<Site> all = sites_of_notes(sites);
  for_each_line(all, [&](SourceLine& one) {
    const json lines = sources.value(one.file, json::object());
    if (!lines.contains(std::to_string(one.line))) return;
    for (auto k = one.line - std::min(one.line, lines_before); k <= one.line + lines_after; ++k) {
      const auto text = lines.find(std::to_string(k));
      if (text != lines.end()) one.excerpt[k] = short_text(*text);
    }
  });
  return all;
}

}  // namespace scrutineer::node
