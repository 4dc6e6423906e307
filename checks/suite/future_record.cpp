#include "checks/suite/future_record.h"

#include <nlohmann/json.hpp>

#include "checks/report/plan.h"
#include "checks/subject/subject.h"
#include "checks/suite/outcome_record.h"
#include "traces/json/place.h"
#include "traces/replay/trace_file.h"

namespace scrutineer {
namespace {

// Each number with its name, for writing and reading alike.
template <class FutureOrConst, class Visit>
void visit_numbers(FutureOrConst& future, const Visit& visit) {
  visit("situations", future.situations);
  visit("combinations", future.combinations);
  visit("failing", future.failing);
  visit("at_bound", future.at_bound);
  visit("steps_at_most", future.steps_at_most);
  visit("without_majority", future.without_majority);
  visit("is_cut", future.is_cut);
  visit("is_vacuous", future.is_vacuous);
  visit("span", future.span);
}

}  // namespace

nlohmann::ordered_json future_record(const Future& future) {
  nlohmann::ordered_json json = {{"settings", nlohmann::ordered_json::object()}};
  for (const Setting& setting : future.settings.table()) {
    json["settings"][std::string(setting.key)] = value_text(setting, future.settings);
  }
  visit_numbers(future, [&](const char* name, const auto& value) { json[name] = value; });
  json["is_asked"] = future.stop != StopReason::violation;
  add_plan(json, future.reductions);
  if (future.trace == nullptr) return json;
  json["trace"] = future.trace->actions();
  json["sequel"] = sequel_json(future.sequel, future.trace->length());
  return json;
}

std::shared_ptr<const Future> read_future_record(const nlohmann::ordered_json& json,
                                                 const SuiteRun& run,
                                                 const FutureQuestion& question) {
  const auto future = std::make_shared<Future>();
  future->question = question;
  future->settings = run.settings;
  try {
    for (const auto& [key, value] : json.at("settings").items()) {
      assign_text(future->settings, key, value.get<std::string>());
    }
  } catch (const SettingError& error) {
    throw NotARecord(error.what());
  }
  visit_numbers(*future, [&](const char* name, auto& value) { json.at(name).get_to(value); });
  future->reductions = read_plan(json);
  if (!json.at("is_asked").get<bool>()) {
    future->stop = StopReason::violation;
    return future;
  }
  future->verdict = future->is_vacuous ? Verdict::expectation_not_met : Verdict::holds;
  if (json.contains("trace")) {
    const auto actions = json.at("trace").get<std::vector<std::string>>();
    future->verdict = Verdict::violated;
    future->trace = run.protocol->replayed(future->settings, {}, no_property, actions);
    try {
      const nlohmann::json sequel = json.at("sequel");
      future->sequel = read_sequel(JsonPlace(sequel), actions.size(), future->settings["servers"]);
    } catch (const NotATrace& error) {
      throw NotARecord(error.what());
    }
  }
  return future;
}

}  // namespace scrutineer
