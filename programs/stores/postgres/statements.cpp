#include "programs/stores/postgres/statements.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <sstream>

#include <fmt/format.h>
#include <re2/re2.h>
#include <nlohmann/json.hpp>

#include "programs/wire/plain_text.h"

namespace scrutineer::postgres {
namespace {

struct Obstacle {
  std::string_view sign, why;
  bool stops_simulation = true;
};

constexpr auto refused_tags = std::to_array<Obstacle>({
    {"LISTEN", no_notifications, false},
    {"COPY", "only a simulation plays COPY", false},
    {"REFRESH", "a state has no rows of materialized views", false},
    {"ALTER DATABASE", "a state has no settings of the database; set them on the connection"},
    {"ALTER ROLE", "a state has no settings of roles; set them on the connection"},
});

// `server.cpp` revokes the rights for most of these.
constexpr auto refused_errors = std::to_array<Obstacle>({
    {"denied for function pg_sleep", "a statement takes no time, so pg_sleep is not played"},
    {"denied for function pg_terminate_backend", "no session may end another one"},
    {"denied for function pg_cancel_backend", "no session may cancel another one"},
    {"denied for view pg_stat_activity", "pg_stat_activity is not played; pg_locks is"},
    {"denied for function uuid_extract_timestamp",
     "a UUID from uuidv7() has no time here, so uuid_extract_timestamp is not played"},
    {"denied for function uuidv7", "a UUID has no time here, so uuidv7(shift) is not played"},
    {"denied for function array_s", "array_sample and array_shuffle are not played; random() is"},
    {"denied to create temporary tables", "a state has no temporary tables"},
    {"is not yet defined in this session",
     "currval and lastval last only until the end of their transaction; use RETURNING", false},
});

// Reads "-c search_path=jobs --lock_timeout=5s".
void add_switches(const std::string& text, std::map<std::string, std::string>& options) {
  std::istringstream words(text);
  for (std::string word; words >> word;) {
    const std::size_t begin = word.starts_with('-') ? 2 : 0, equals = word.find('=');
    if (equals != word.npos && equals > begin)
      options[word.substr(begin, equals - begin)] = word.substr(equals + 1);
  }
}

}  // namespace

Statement Statement::of(const nlohmann::json& body) {
  Statement statement{.sql = body.at("sql"),
                      .types = body.value("types", std::vector<Oid>()),
                      .is_prepare = body.at("type") == "Prepare",
                      .options = body.value("options", std::map<std::string, std::string>())};
  if (body.contains("args")) statement.arguments = body["args"].get<Row>();
  if (const auto switches = statement.options.extract("options"))
    add_switches(switches.mapped(), statement.options);
  return statement;
}

void to_json(nlohmann::json& made, const Statement& statement) {
  made[statement.is_prepare ? "prepare" : "sql"] = statement.sql;
  if (statement.arguments) made["args"] = *statement.arguments;
  if (!statement.types.empty()) made["types"] = statement.types;
  if (!statement.options.empty()) made["options"] = statement.options;
}

bool Statement::mentions(std::string_view lower_case) const {
  return !std::ranges::search(sql, lower_case, [](char own, char sought) {
            return std::tolower(static_cast<unsigned char>(own)) == sought;
          }).empty();
}

std::string one_line(const std::string& sql, std::size_t size) {
  static const RE2 blanks(R"((?:\s|(?m:^)--.*|\s--\s.*)+)");
  std::string text = " " + sql + " ";
  RE2::GlobalReplace(&text, blanks, " ");
  if (text.size() < 2) return node::beginning_of(sql.substr(0, sql.find('\n')), size);
  return node::beginning_of(text.substr(1, text.size() - 2), size);
}

std::string Statement::shown() const {
  const std::string text = (is_prepare ? "prepares " : "") + one_line(sql, 360);
  return !arguments || arguments->empty() ? text : text + " with " + postgres::shown(*arguments);
}

Reply Reply::of(const std::vector<Result>& results, bool has_order, Milliseconds present) {
  Reply reply;
  for (const Result& result : results) {
    reply.parameters = result.parameters;
    reply.error = result.error;
    if (!result.error.empty()) break;
    Part& part = reply.parts.emplace_back(Part{{}, rows_of(result, present), result.tag});
    // The order would otherwise depend on where earlier restores have left free space.
    if (!has_order) std::ranges::sort(part.rows);
    if (!result.columns) continue;
    part.columns.emplace();
    for (const Column& one : *result.columns) part.columns->emplace_back(one.name, one.type);
  }
  // A detail may quote a whole row, whose timestamps cannot age there.
  static const RE2 timestamp(R"(\d-\d\d \d\d:\d\d)");
  if (reply.error.contains("detail") && RE2::PartialMatch(reply.error["detail"], timestamp))
    reply.error.erase("detail");
  return reply;
}

bool Reply::has_tag(FunctionRef<bool(std::string_view)> fits) const {
  return std::ranges::any_of(parts, [&](const Part& one) { return fits(one.tag); });
}

std::string Reply::obstacle(const Statement& statement, bool is_simulated) const {
  for (const Obstacle& one : refused_tags) {
    if (is_simulated && !one.stops_simulation) continue;
    if (has_tag([&](std::string_view tag) { return tag.starts_with(one.sign); }))
      return std::string(one.why);
  }
  for (const Obstacle& one : refused_errors) {
    if (is_simulated && !one.stops_simulation) continue;
    if (!error.empty() && error.at("message").find(one.sign) != std::string::npos)
      return std::string(one.why);
  }
  if (is_simulated) {
    const bool has_id = statement.mentions("txid_current") || statement.mentions("pg_current_xact");
    return has_id ? "the id of a transaction differs from run to run; use a sequence" : "";
  }
  const bool declares = has_tag([](std::string_view tag) { return tag == "DECLARE CURSOR"; });
  return declares && statement.mentions("with hold") ? "a cursor ends with its transaction" : "";
}

std::string Reply::shown() const {
  constexpr std::size_t rows_max = 3;
  if (!error.empty()) return fmt::format("error {}: {}", error.at("code"), error.at("message"));
  if (parts.empty()) return "";
  const Part& last = parts.back();
  std::string text = last.tag.starts_with("SELECT") ? "" : last.tag;
  if (text.empty() && last.rows.empty()) return last.tag.empty() ? "" : "no row";
  for (std::size_t k = 0; k < std::min(last.rows.size(), rows_max); ++k)
    text += (text.empty() ? "" : " ") + postgres::shown(last.rows[k]);
  if (last.rows.size() > rows_max) text += fmt::format(" and {} more", last.rows.size() - rows_max);
  return text;
}

void to_json(nlohmann::json& made, const Reply& reply) {
  made = nlohmann::json::object();
  nlohmann::json earlier;
  for (const Reply::Part& part : reply.parts) {
    if (&part != reply.parts.data())
      earlier.push_back(std::exchange(made, nlohmann::json::object()));
    if (part.columns) made["columns"] = nlohmann::json::array();
    for (const auto& [name, type] : part.columns.value_or(decltype(part.columns)::value_type()))
      made["columns"].push_back(nlohmann::json::array({name, type}));
    if (!part.rows.empty()) made["rows"] = part.rows;
    if (!part.tag.empty()) made["tag"] = part.tag;
  }
  if (!reply.error.empty() && !reply.parts.empty())
    earlier.push_back(std::exchange(made, nlohmann::json::object()));
  if (!earlier.empty()) made["earlier"] = std::move(earlier);
  if (!reply.parameters.empty()) made["parameters"] = reply.parameters;
  if (!reply.error.empty()) made["error"] = reply.error;
  made["type"] = reply.error.empty() ? "Done" : "Error";
}

}  // namespace scrutineer::postgres
