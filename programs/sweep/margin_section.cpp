#include "programs/sweep/margin_section.h"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "checks/sweep/report.h"
#include "traces/json/fields.h"

namespace scrutineer::node {

std::string MarginSection::text() const {
  std::string text;
  for (const Margin& one : margins) text += fmt::format("margin       {}\n", one.text);
  if (is_proof_refused)
    text += "no proof     the node program was refused; --full has a note on why\n";
  if (passing.empty()) return text;
  text += "passes with ";
  for (const auto& [key, value] : passing) text += fmt::format(" --set {}={}", key, value);
  return text + '\n';
}

std::vector<std::string> MarginSection::margin_texts() const {
  std::vector<std::string> texts;
  const std::string with = varied.empty() ? "" : fmt::format("with {}: ", sweep::text_of(varied));
  for (const Margin& one : margins) texts.push_back(with + one.text);
  return texts;
}

void MarginSection::add_to(Json& result, const sweep::Invocation& invocation) const {
  const auto bound = [](std::optional<int> value) {
    return !value ? Json() : *value == no_bound ? Json("any") : Json(*value);
  };
  for (const Margin& one : margins) {
    result[one.is_joint ? "joint_margins" : "margins"].push_back(
        {{"setting", stored_key(invocation.settings, one.key)},
         {"varied", invocation.json_of(varied)},
         {"holds", bound(one.held)},
         {"estimate", bound(one.estimate)},
         {"text", one.text},
         {"command", one.finding ? Json(command_line_for(*one.finding, invocation)) : Json()}});
  }
  if (passing.empty()) return;
  sweep::Assignments all = varied;
  all.insert(all.end(), passing.begin(), passing.end());
  result["passes_with"].push_back(invocation.json_of(all));
}

}  // namespace scrutineer::node
