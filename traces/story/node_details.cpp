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

DetailsOfSteps details_of_steps(const std::string& trace_file) {
  const nlohmann::json document = nlohmann::json::parse(trace_file);
  DetailsOfSteps steps;
  if (!document.contains("node")) return steps;
  for (const nlohmann::json& one : document["node"].at("exchanges")) {
    const auto server = one.at("server").get<std::size_t>();
    if (server > 0 && !one.contains("is_preview"))
      steps[one.at("step").get<std::size_t>()][server - 1] = node_details_in(one);
  }
  return steps;
}

}  // namespace scrutineer
