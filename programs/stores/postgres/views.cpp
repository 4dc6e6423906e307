#include "programs/stores/postgres/views.h"

#include <algorithm>
#include <iterator>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>
#include <nlohmann/json.hpp>

#include "model/contract.h"
#include "programs/stores/postgres/ties.h"
#include "programs/wire/wire.h"

namespace scrutineer::postgres {
namespace {

template <class Element>
std::vector<Element> only_in(const std::vector<Element>& one, const std::vector<Element>& other) {
  SCRUTINEER_REQUIRES(std::ranges::is_sorted(one) && std::ranges::is_sorted(other));
  std::vector<Element> rest;
  std::ranges::set_difference(one, other, std::back_inserter(rest));
  return rest;
}

std::vector<Row> rows_in(const Contents& contents, const std::string& table) {
  const auto found = contents.latest.tables.find(table);
  if (found == contents.latest.tables.end()) return {};
  std::vector<Row> rows = found->second;
  drop_microseconds(rows);
  std::ranges::sort(rows);
  return rows;
}

std::set<std::string> tables_in(const Contents& one, const Contents& other) {
  std::set<std::string> names;
  for (const Contents* contents : {&one, &other}) {
    for (const auto& [name, rows] : contents->latest.tables) names.insert(name);
  }
  return names;
}

// A timestamp would change the view at each tick, and hide the changes that matter.
nlohmann::json without_times(const std::vector<Row>& rows) {
  nlohmann::json all = nlohmann::json::array();
  for (const Row& row : rows) {
    nlohmann::json own = nlohmann::json::array();
    for (const Value& one : row) {
      if (!one.is_time() && !one.text.starts_with("1970-01-01 ")) own.push_back(one);
    }
    all.push_back(own.size() == 1 ? own[0] : own);
  }
  return all.size() == 1 ? all[0] : all.empty() ? nlohmann::json() : all;
}

// The greatest token never falls, whatever the order of the writes.
bool takes_greatest_write(std::string sql) {
  static const RE2 from_name(R"((?is)\bas\s+write_term\b.*)"), earlier_columns(R"((?is).*\bas\b)"),
      greatest(R"((?i)\b(max|greatest)\s*\()");
  if (!RE2::Replace(&sql, from_name, "")) return false;
  RE2::Replace(&sql, earlier_columns, "");
  return RE2::PartialMatch(sql, greatest);
}

nlohmann::json view_in(const Reply::Part& reply) {
  SCRUTINEER_REQUIRES(reply.columns && reply.rows.size() <= 1);
  nlohmann::json view = nlohmann::json::object();
  for (std::size_t k = 0; const auto& [name, type] : reply.columns.value()) {
    const Value value = reply.rows.empty() ? Value() : reply.rows[0][k++];
    nlohmann::json& member = view[name] = value;
    if (value.is_time()) member = nlohmann::json(member["now"]);
    if (value.kind != Value::Kind::text) continue;
    if (type == types::boolean) member = value.text == "t";
    if (types::is_number(type) && nlohmann::json::accept(value.text))
      member = nlohmann::json::parse(value.text);
  }
  return view;
}

// Returns what is wrong with the reply, as the rest of a sentence, or "".
std::string mistake_in_view(const std::string& sql, const Reply& reply) {
  if (!reply.error.empty() || !reply.parts.back().columns || reply.parts.back().rows.size() > 1)
    return fmt::format("returns {}; accepted: a SELECT with at most one row", reply.shown());
  const nlohmann::json view = view_in(reply.parts.back());
  std::set<std::string> names;
  for (const auto& [name, type] : reply.parts.back().columns.value()) {
    if (!names.insert(name).second)
      return fmt::format("has two columns named {}; give each its own name with AS", name);
    if ((name == "term" || name == "write_term") && !types::is_number(type))
      return fmt::format("has a {} that is not an integer; cast it, as in token::int", name);
    if (name.find("writ") != name.npos && !view.contains("write_term"))
      return fmt::format("has {} and no write_term, so fencing would be off; rename it", name);
  }
  if (!view.contains("write_term")) return "";
  if (!view.contains("term")) return "has write_term and no term; add the latest holder's token";
  if (takes_greatest_write(sql)) {
    return "takes the greatest token as write_term, which can never fall; take the token of the "
           "last write, as with ORDER BY id DESC LIMIT 1";
  }
  if (!view["term"].is_number() || view["write_term"] <= view["term"]) return "";
  return fmt::format(
      "has write_term {} above term {}; either these two are swapped, or the lease has gone back "
      "to a lower token",
      view["write_term"].dump(), view["term"].dump());
}

}  // namespace

std::string node_of(const std::string& connection) {
  return connection.substr(0, connection.find(' '));
}

std::string connection_text(const std::string& connection) {
  const std::string name = connection.substr(connection.find(' ') + 1);
  if (name.starts_with("broken")) return node_of(connection) + "'s broken connection";
  return fmt::format("{}'s connection {}", node_of(connection), name);
}

std::vector<std::string> changes_between(const Contents& before, const Contents& after) {
  std::vector<std::string> lines;
  for (const std::string& table : tables_in(before, after)) {
    const std::vector<Row> gone = only_in(rows_in(before, table), rows_in(after, table)),
                           added = only_in(rows_in(after, table), rows_in(before, table));
    const std::string name = short_name_of(table);
    if (gone.size() == 1 && added.size() == 1) {
      lines.push_back(fmt::format("in {}, {} becomes {}", name, shown(gone[0]), shown(added[0])));
      continue;
    }
    for (const Row& row : gone) lines.push_back(fmt::format("{} loses {}", name, shown(row)));
    for (const Row& row : added) lines.push_back(fmt::format("{} gains {}", name, shown(row)));
  }
  for (const auto& [key, holder] : only_in(before.advisory_locks, after.advisory_locks))
    lines.push_back(fmt::format("{} no longer holds the lock {}", connection_text(holder), key));
  for (const auto& [key, holder] : only_in(after.advisory_locks, before.advisory_locks))
    lines.push_back(fmt::format("{} holds the lock {}", connection_text(holder), key));
  return lines;
}

nlohmann::json usual_view(const Contents& contents, const Contents& first) {
  nlohmann::json view = {{"locks", nullptr}};
  for (const auto& [key, holder] : contents.advisory_locks)
    view["locks"].push_back(node_of(holder));
  for (const std::string& table : tables_in(contents, first)) {
    const nlohmann::json rows = without_times(rows_in(contents, table));
    if (rows != without_times(rows_in(first, table)))
      view["in_" + node::identifier_of(short_name_of(table))] = rows;
  }
  return view;
}

nlohmann::json view_member(const std::string& sql, const Reply& reply) {
  using nlohmann::json;
  // The code may create its tables later, but the first view decides whether `fencing` is on.
  if (!reply.error.empty() && reply.error.at("code") == "42P01") {
    const bool has_writes = sql.find("write_term") != std::string::npos;
    return {{"view", has_writes ? json{{"term", 0}, {"write_term", 0}} : json::object()}};
  }
  if (const std::string mistake = mistake_in_view(sql, reply); !mistake.empty())
    return {{"unsupported", "the adapter's view of the store " + mistake}};
  return {{"view", view_in(reply.parts.back())}};
}

}  // namespace scrutineer::postgres
