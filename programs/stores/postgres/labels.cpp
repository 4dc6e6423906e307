#include "programs/stores/postgres/labels.h"

#include <nlohmann/json.hpp>

#include "model/user_text.h"
#include "programs/wire/plain_text.h"

namespace scrutineer::postgres {
namespace {

constexpr std::size_t label_size_max = 34;

std::string beginning_of_sql(const std::string& sql) {
  const std::string text = one_line(sql, 2 * label_size_max);
  if (text.empty() || text == ";" || text.starts_with("--")) return "a ping";
  if (text.size() <= label_size_max) return text;
  const std::size_t end = text.find_last_of(" (", label_size_max - 3);
  return end == text.npos ? node::beginning_of(text, label_size_max) : text.substr(0, end) + "...";
}

std::string plain_label_of(const Statement& statement) {
  return (statement.is_prepare ? "prepare " : "") + beginning_of_sql(statement.sql);
}

std::string plain_label_of(const Reply& reply) {
  if (!reply.error.empty()) return "error " + reply.error.at("code");
  const std::string text = node::beginning_of(reply.shown(), 2 * label_size_max);
  return text == "('t')" ? "true" : text == "('f')" ? "false" : text.empty() ? "the reply" : text;
}

std::string plain_label_of(const nlohmann::json& body) {
  const std::string type = body.at("type");
  if (type == "Query" || type == "Prepare")
    return plain_label_of(Statement{.sql = body.at("sql"), .is_prepare = type == "Prepare"});
  if (type == "Lost") return "the end of its connection";
  if (type == "Error")
    return plain_label_of(Reply{.error = {{"code", body.at("error").at("code")}}});
  return plain_label_of(
      Reply{{{{}, body.value("rows", std::vector<Row>()), body.value("tag", "")}}});
}

}  // namespace

std::string label_of(const Statement& statement) { return printable(plain_label_of(statement)); }
std::string label_of(const Reply& reply) { return printable(plain_label_of(reply)); }

// A trace file may have been edited, so any JSON may be a body.
std::string label_of(const nlohmann::json& body) try {
  return printable(plain_label_of(body));
} catch (const nlohmann::json::exception&) {
  return node::members_text(body);
}

}  // namespace scrutineer::postgres
