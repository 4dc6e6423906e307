#include "programs/postgres/migrations.h"

#include <algorithm>
#include <fstream>
#include <span>
#include <sstream>

#include <fmt/format.h>
#include <glob.h>
#include <re2/re2.h>

#include "model/kit/condition.h"
#include "model/user_text.h"

namespace scrutineer::postgres {
namespace {

namespace fs = std::filesystem;

std::vector<std::string> matches_of(const fs::path& pattern) {
  glob_t found{};
  std::vector<std::string> all;
  if (glob(pattern.c_str(), 0, nullptr, &found) == 0)  // NOLINT(concurrency-mt-unsafe)
    all.assign(found.gl_pathv, found.gl_pathv + found.gl_pathc);
  globfree(&found);
  return all;
}

// golang-migrate, Diesel and Flyway keep the way back in files of their own.
bool is_way_back(const std::string& path) {
  static const RE2 name(R"((?:.*[._-])?down\.sql|U\d.*__.*)");
  return RE2::FullMatch(fs::path(path).filename().string(), name);
}

// Pads each number, so that 10_b.sql follows 9_a.sql.
std::string sorting_key_of(const std::string& path) {
  static const RE2 number(R"((\D*)(\d+))");
  std::string key;
  re2::StringPiece rest(path);
  for (std::string text, digits; RE2::Consume(&rest, number, &text, &digits);)
    key += fmt::format("{}{:0>24}", text, digits);
  return key.append(rest.data(), rest.size());
}

// goose, sql-migrate, dbmate and tern keep the way back below a comment.
std::string way_forward_in(const std::string& path) {
  static const RE2 way_back(
      R"((?is)(?m:^)\s*--+\s*(?:\+goose down|\+migrate down|migrate:down|create above / drop below).*)");
  // TextDecoder would change the line ends inside the SQL's strings.
  std::ifstream file(path);
  if (!file || fs::is_directory(path))
    throw kit::Refusal(fmt::format("the migration {} cannot be read", printable(path)));
  std::ostringstream whole;
  whole << file.rdbuf();
  std::string sql = whole.str();
  if (sql.find('\0') != sql.npos)
    throw kit::Refusal(fmt::format("the migration {} is not a text in UTF-8", printable(path)));
  if (constexpr std::string_view mark = "\xef\xbb\xbf"; sql.starts_with(mark))
    sql.erase(0, mark.size());
  RE2::Replace(&sql, way_back, "");
  return sql;
}

}  // namespace

std::vector<Script> migrations_in(const fs::path& folder, const std::string& path) {
  std::string literal = folder.string();
  RE2::GlobalReplace(&literal, R"([][*?\\])", R"(\\\0)");
  const fs::path pattern = fs::path(literal) / path;
  const bool is_folder = fs::is_directory(folder / path);
  std::vector<std::string> files = matches_of(is_folder ? pattern / "*.sql" : pattern);
  if (is_folder && files.empty()) files = matches_of(pattern / "*" / "*.sql");
  std::erase_if(files, is_way_back);
  if (files.empty()) {
    throw kit::Refusal(printable(fmt::format(
        "the adapter's migrations are '{}', but {} has no such file of SQL; accepted: a file, a "
        "folder or a pattern, relative to the adapter",
        path, folder.empty() ? "." : folder.string())));
  }
  std::ranges::sort(files, {}, sorting_key_of);
  std::vector<Script> scripts;
  for (const std::string& one : files)
    scripts.push_back({fs::path(one).lexically_normal(), way_forward_in(one)});
  return scripts;
}

}  // namespace scrutineer::postgres
