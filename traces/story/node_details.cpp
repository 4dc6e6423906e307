#include "traces/story/node_details.h"

#include <nlohmann/json.hpp>

namespace scrutineer {
namespace {

std::string text_member_of(const nlohmann::json& object, const char* name) {
  return object.contains(name) && object[name].is_string() ? object[name].get<std::string>() : "";
}

bool has_list(const nlohmann::json& object, const char* name) {
  return object.contains(name) && object[name].is_array();
}

}  // namespace

nlohmann::json node_details_json(const NodeDetails& details) {
  nlohmann::json members = nlohmann::json::object();
  if (details.waits) members["waits"] = *details.waits;
  if (!details.fields) return members;
  nlohmann::json& fields = members["fields"] = nlohmann::json::array();
  for (const FieldChange& one : *details.fields)
    fields.push_back({{"name", one.name}, {"before", one.before}, {"after", one.after}});
  return members;
}

NodeDetails node_details_in(const nlohmann::json& exchange) {
  NodeDetails details;
  if (has_list(exchange, "fields")) {
    std::vector<FieldChange>& fields = details.fields.emplace();
    for (const nlohmann::json& one : exchange["fields"]) {
      fields.push_back({text_member_of(one, "name"), text_member_of(one, "before"),
                        text_member_of(one, "after")});
    }
  }
  if (has_list(exchange, "waits")) {
    std::vector<std::string>& waits = details.waits.emplace();
    for (const nlohmann::json& one : exchange["waits"]) {
      if (one.is_string()) waits.push_back(one.get<std::string>());
    }
  }
  return details;
}

}  // namespace scrutineer
