#include "traces/replay/replay.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "traces/json/fields.h"
#include "traces/replay/trace_file.h"
#include "traces/text/amounts.h"

namespace scrutineer {

std::string_view replay_fault_kind_name(ReplayFaultKind kind) {
  switch (kind) {
    case ReplayFaultKind::initial_state: return "initial state";
    case ReplayFaultKind::not_enabled: return "not enabled";
    case ReplayFaultKind::other_state: return "other state";
    case ReplayFaultKind::claim: return "claim";
    case ReplayFaultKind::contradiction: break;
  }
  return "contradiction";
}

std::string replay_text(const Replay& replay) {
  if (replay.fault) return replay.fault->text;
  const std::string steps = steps_text(replay.steps);
  if (replay.sequel) {
    return fmt::format("replays: {}; {}", steps, claim_text(*replay.sequel, replay.steps));
  }
  if (replay.property == no_property) {
    return fmt::format("replays: {}, and claims nothing of a property", steps);
  }
  const bool is_witness = replay.kind == PropertyKind::reachable;
  return fmt::format("replays: {}, {} is {} {}", steps, replay.property,
                     is_witness ? "witnessed" : "violated",
                     replay.steps == 0 ? "in the initial state" : "at the last one");
}

std::string replay_json(const std::string& name, const Replay& replay) {
  Json json = {{"schema", "scrutineer-replay"}, {"version", 1}, {"file", name}};
  json["replays"] = !replay.fault.has_value();
  json["steps"] = replay.steps;
  json["property"] = replay.property;
  if (replay.sequel) json["sequel"] = sequel_json(*replay.sequel, replay.steps);
  json["fault"] = Json();
  if (const auto& fault = replay.fault) {
    json["fault"] = {{"kind", replay_fault_kind_name(fault->kind)},
                     {"step", fault->step ? Json(*fault->step) : Json()},
                     {"text", fault->text},
                     {"unmet", conditions_json(fault->unmet)},
                     {"differences", changes_json(fault->differences, "model", "file")}};
  }
  // A file's name may have any bytes; JSON has UTF-8 only.
  return json.dump(2, ' ', false, Json::error_handler_t::replace) + "\n";
}

// The first few; a whole state that is another one is not worth a page.
std::string differences_text(const std::vector<kit::Change>& differences) {
  constexpr std::size_t shown_max = 3;
  if (differences.empty()) return "in what no text shows, as a value behind the end of a list";
  std::vector<std::string> parts;
  for (const kit::Change& change : differences) {
    if (parts.size() == shown_max) break;
    parts.push_back(fmt::format("{} is {} in the model, {} in the file", change.what, change.before,
                                change.after));
  }
  std::string text = fmt::format("{}", fmt::join(parts, "; "));
  if (differences.size() > shown_max) {
    text += fmt::format("; and {} more", differences.size() - shown_max);
  }
  return text;
}

Json conditions_json(const std::vector<kit::Condition>& conditions) {
  Json json = Json::array();
  for (const kit::Condition& one : conditions) {
    json.push_back({{"text", one.text},
                    {"denial", one.denial},
                    {"holds", one.holds},
                    {"is_waived", one.is_waived},
                    {"setting", one.setting.empty() ? Json() : Json(one.setting)}});
  }
  return json;
}

Json changes_json(const std::vector<kit::Change>& changes, const char* before, const char* after) {
  Json json = Json::array();
  for (const kit::Change& one : changes) {
    json.push_back({{"what", one.what}, {before, one.before}, {after, one.after}});
  }
  return json;
}

}  // namespace scrutineer
