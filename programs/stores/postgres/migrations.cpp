#include "programs/stores/postgres/migrations.h"

#include <algorithm>
#include <fstream>
#include <functional>
#include <map>
#include <ranges>
#include <set>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <glob.h>
#include <re2/re2.h>

#include "model/kit/condition.h"
#include "model/user_text.h"

namespace scrutineer::postgres {
namespace {

namespace fs = std::filesystem;
using Files = std::vector<fs::path>;

bool is_named(const fs::path& file, const std::string& pattern) {
  return RE2::FullMatch(file.filename().string(), pattern);
}

Files matches_of(const fs::path& folder, const std::string& path) {
  std::string literal = folder.string();
  RE2::GlobalReplace(&literal, R"([][*?\\])", R"(\\\0)");
  glob_t found{};
  Files all;
  // NOLINTNEXTLINE(concurrency-mt-unsafe)
  if (glob((fs::path(literal) / path).c_str(), 0, nullptr, &found) == 0)
    all.assign(found.gl_pathv, found.gl_pathv + found.gl_pathc);
  globfree(&found);
  return all;
}

// Moves the files that fit out of the list, and returns them.
Files taken_from(Files& files, const auto& fits) {
  const auto rest = std::ranges::stable_partition(files, std::not_fn(fits));
  Files taken(rest.begin(), rest.end());
  files.erase(rest.begin(), rest.end());
  return taken;
}

void note(std::vector<std::string>& sentences, const Files& files, std::string_view why) {
  constexpr std::size_t names_max = 5;
  std::vector<std::string> names;
  for (const fs::path& one : files) names.push_back(one.lexically_normal());
  if (names.empty()) return;
  std::ranges::sort(names);
  names.resize(std::min(names.size(), names_max));
  const std::size_t more = files.size() - names.size();
  sentences.push_back(
      printable(fmt::format("the migrations leave out {}{}: {}", fmt::join(names, ", "),
                            more == 0 ? "" : fmt::format(" and {} more", more), why)));
}

// Diesel and Prisma have a folder for each migration, and Flyway looks into folders at any depth.
Files files_of_folder(const fs::path& folder, std::vector<std::string>& warnings) {
  std::map<int, Files> by_depth;
  Files others, files;
  std::error_code unreadable;
  for (fs::recursive_directory_iterator one(folder, unreadable), end; one != end;
       one.increment(unreadable)) {
    if (is_named(*one, R"(\..*|__pycache__|node_modules)")) {
      one.disable_recursion_pending();
    } else if (is_named(*one, R"((?i).*\.sql)")) {
      by_depth[one.depth()].push_back(*one);
    } else if (is_named(*one, R"((?:[VB]?\d|R__).*\.(?:go|py|java|kt|js|ts))") &&
               !is_named(*one, R"(.*_test\.go)")) {
      others.push_back(*one);
    }
  }
  note(warnings, others,
       "only SQL runs here; put what the election needs into the adapter's schema");
  const auto is_of_flyway = [](const fs::path& one) {
    return is_named(one, R"(([VUB]\d.*|R)__.*)");
  };
  Files deeper;
  for (auto& [depth, all] : by_depth) {
    Files& target = files.empty() ? files : deeper;
    target.insert(target.end(), all.begin(), all.end());
  }
  if (std::ranges::any_of(files, is_of_flyway))
    std::ranges::move(taken_from(deeper, is_of_flyway), std::back_inserter(files));
  note(warnings, deeper, "only the topmost files of a folder run; a pattern can name others");
  return files;
}

// golang-migrate, Diesel, yoyo and Flyway keep the way back in files of their own. But a name such
// as 2_step_down.sql is one only beside 2_step_up.sql or 2_step.sql.
bool is_way_back(const fs::path& file) {
  static const RE2 unsure(R"((?i)(.*)([_-])down(\.sql))");
  if (is_named(file, R"((?i:(?:.*\.|\d+[_-])?down\.sql|.*\.rollback\.sql)|U\d.*__.*)")) return true;
  std::string stem, sign, ending;
  return RE2::FullMatch(file.string(), unsure, &stem, &sign, &ending) &&
         (fs::exists(stem + sign + "up" + ending) || fs::exists(stem + ending));
}

// Pads each number, so that 10_b.sql follows 9_a.sql.
std::string padded(const std::string& text) {
  static const RE2 number(R"((\D*)(\d+))", RE2::Latin1);
  std::string key;
  re2::StringPiece rest(text);
  for (std::string before, digits; RE2::Consume(&rest, number, &before, &digits);)
    key += fmt::format("{}{:0>24}", before, digits);
  return key.append(rest.data(), rest.size());
}

// Returns a key for the version in a name of Flyway, such as V1_2__a.sql, or "" for other names.
std::string version_of(const fs::path& file) {
  std::string version;
  if (!RE2::FullMatch(file.filename().string(), R"([VB](\d+(?:[._]\d+)*)(?:__.*|\.(?i:sql)))",
                      &version))
    return "";
  std::ranges::replace(version, '_', '.');
  RE2::Replace(&version, R"((\.0+)+$)", "");
  return padded(version);
}

// Flyway runs its versions, and then its repeatable files by their names, between two callbacks.
std::pair<int, std::string> sorting_key_of(const fs::path& file) {
  if (is_named(file, R"(beforeMigrate(__.*)?\.sql)")) return {0, file.filename()};
  if (is_named(file, R"(afterMigrate(Applied)?(__.*)?\.sql)")) return {4, file.filename()};
  if (is_named(file, "R__.*")) {
    std::string description = file.stem();
    std::ranges::replace(description, '_', ' ');
    return {2, description};
  }
  if (const std::string version = version_of(file); !version.empty()) return {1, version};
  return {3, padded(file)};
}

// On an empty database, Flyway runs its latest baseline instead of all versions up to that one.
Files take_replaced_versions(Files& files) {
  fs::path baseline;
  for (const fs::path& one : files) {
    if (is_named(one, "B.*") && version_of(one) > version_of(baseline)) baseline = one;
  }
  return taken_from(files, [&](const fs::path& one) {
    return !baseline.empty() && one != baseline && !version_of(one).empty() &&
           version_of(one) <= version_of(baseline);
  });
}

std::string bytes_in(const fs::path& path) {
  return (std::ostringstream() << std::ifstream(path).rdbuf()).str();
}

std::string text_in(const fs::path& path) {
  const std::string name = printable(path.string());
  if (!std::ifstream(path) || fs::is_directory(path))
    throw kit::Refusal(fmt::format("the migration {} cannot be read", name));
  // TextDecoder would change the line ends inside the SQL's strings.
  std::string sql = bytes_in(path);
  if (sql.find('\0') != sql.npos)
    throw kit::Refusal(fmt::format("the migration {} is not a text in UTF-8", name));
  if (constexpr std::string_view mark = "\xef\xbb\xbf"; sql.starts_with(mark))
    sql.erase(0, mark.size());
  return sql;
}

// yoyo first runs the files that a comment such as "-- depends: 0001.a 0002.b" names.
void add_scripts(const fs::path& file, Files& waiting, std::vector<Script>& scripts) {
  static const RE2 comment(R"((?m)^--[ \t]*depends:([^\r\n]*))", RE2::Latin1);
  const std::string text = text_in(file);
  std::erase(waiting, file);
  re2::StringPiece rest(text);
  for (std::string line; RE2::FindAndConsume(&rest, comment, &line);) {
    std::istringstream names(line);
    for (std::string name; names >> name;) {
      const auto needed = std::ranges::find(waiting, fs::path(name), &fs::path::stem);
      if (needed != waiting.end()) add_scripts(fs::path(*needed), waiting, scripts);
    }
  }
  std::ranges::move(scripts_in(file.lexically_normal(), text), std::back_inserter(scripts));
}

}  // namespace

Migrations migrations_in(const fs::path& folder, const std::string& path) {
  Migrations all;
  Files files = fs::is_directory(folder / path) ? files_of_folder(folder / path, all.warnings)
                                                : matches_of(folder, path);
  if (!fs::is_regular_file(folder / path)) {
    note(all.skipped, taken_from(files, &is_way_back), "such a file undoes a migration");
    note(all.skipped, take_replaced_versions(files), "a baseline replaces such a file");
    const auto is_other_callback = [](const fs::path& one) {
      return is_named(one, R"((before|after)[A-Z]\w*\.sql)") && sorting_key_of(one).first == 3;
    };
    note(all.warnings, taken_from(files, is_other_callback),
         "of Flyway's callbacks, only beforeMigrate and afterMigrate run");
  }
  if (files.empty()) {
    throw kit::Refusal(printable(fmt::format(
        "the adapter's migrations are '{}', but {} has no such file of SQL; accepted: a file, a "
        "folder or a pattern, relative to the adapter",
        path, folder.empty() ? "." : folder.string())));
  }
  std::set<std::pair<std::pair<int, std::string>, fs::path>> sorted;
  for (const fs::path& one : files) sorted.emplace(sorting_key_of(one), one);
  std::ranges::copy(sorted | std::views::values, files.begin());
  while (!files.empty()) add_scripts(fs::path(files.front()), files, all.scripts);
  return all;
}

fs::path migrations_needed_with(const fs::path& file) {
  static const RE2 creation(R"(CREATE (?:UNLOGGED )?TABLE (?:IF NOT EXISTS )?(?:\S+ \. )?(\w+))");
  const std::string own = code_of(bytes_in(file));
  std::vector<std::string> tables;
  re2::StringPiece rest(own);
  for (std::string name; RE2::FindAndConsume(&rest, creation, &name);) tables.push_back(name);
  const RE2 mention(fmt::format(R"(\b({})\b)", fmt::join(tables, "|"))),
      change(fmt::format(R"((CREATE|ALTER) TABLE [^(;]*{})", mention.pattern()));
  const bool has_own_folder = is_named(file, R"((up|migration)\.sql)");
  const fs::path folder = has_own_folder ? file.parent_path().parent_path() : file.parent_path();
  std::vector<std::string> warnings;
  const auto matters = [&](const fs::path& one) {
    // A file of queries mentions the table too, but it has no version.
    const bool has_version = has_own_folder || is_named(one, R"(([VB]?\d|R__).*)");
    return one != file && !is_way_back(one) &&
           RE2::PartialMatch(code_of(bytes_in(one)), has_version ? mention : change);
  };
  return std::ranges::any_of(files_of_folder(folder, warnings), matters) ? folder : file;
}

}  // namespace scrutineer::postgres
