#include "checks/report/plan.h"

#include <nlohmann/json.hpp>

namespace scrutineer {

void add_plan(nlohmann::ordered_json& json, const ReductionPlan& plan) {
  json["reductions"] = plan.in_force;
  json["reductions_off"] = nlohmann::ordered_json::array();
  for (const SwitchedOff& off : plan.switched_off) {
    json["reductions_off"].push_back({{"name", off.name}, {"reason", off.reason}});
  }
}

ReductionPlan read_plan(const nlohmann::ordered_json& json) {
  ReductionPlan plan;
  json.at("reductions").get_to(plan.in_force);
  for (const auto& off : json.at("reductions_off")) {
    plan.switched_off.push_back({off.at("name"), off.at("reason")});
  }
  return plan;
}

}  // namespace scrutineer
