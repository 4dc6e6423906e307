// The results of a suite for programs; `docs/schemas/suite.json` describes the members.
#include <nlohmann/json.hpp>

#include "checks/report/json.h"
#include "checks/report/text.h"
#include "checks/suite/reports/suite_report.h"
#include "model/version.h"

namespace scrutineer {
namespace {

using Json = nlohmann::ordered_json;

// The result of `check --json`; its costs go to the run's. Limits are those that the file asks for:
// what was in force depends on the machine and on the deadline.
Json outcome_json(const SuiteRun& run, const RunResult& result) {
  if (!result.outcome) return {};

  std::vector<const Story*> told;
  for (const Bug& bug : result.bugs) told.push_back(&bug.story);
  const auto write = can_prove(run.method) ? report_json : hunt_json;
  Json json = Json::parse(write(run.check(result.reductions), *result.outcome, told));
  json.erase("seconds");
  json.erase("memory_bytes");
  return json;
}

Json run_json(const SuiteReport& report, const SuiteRun& run, const RunResult& result) {
  Json json = {{"name", run.name},         {"about", run.about},
               {"line", run.line},         {"status", status_name(result.status)},
               {"reason", result.reason},  {"comparisons", Json::array()},
               {"remarks", Json::array()}, {"bugs", Json::array()}};
  for (const Comparison& one : result.comparisons) {
    json["comparisons"].push_back({{"what", one.what},
                                   {"expected", one.expected},
                                   {"found", one.found},
                                   {"status", status_name(one.status)}});
  }
  for (const Remark& remark : result.remarks) {
    json["remarks"].push_back({{"subject", stored_key(run.settings.table(), remark.subject)},
                               {"text", remark.text},
                               {"allowed", remark.is_allowed}});
  }
  for (const Bug& bug : result.bugs) {
    json["bugs"].push_back({{"property", bug.property},
                            {"fingerprint", bug.fingerprint},
                            {"standing", standing_name(bug.standing, report.has_baseline)}});
  }
  json["search"] = name_of(run.method);
  json["result"] = outcome_json(run, result);
  if (run.schedule) json["followed_trace"] = result.is_of_schedule;
  json["is_cached"] = result.is_cached;
  json["seconds"] = result.outcome ? result.outcome->seconds : 0;
  json["search_bytes"] = result.outcome ? result.outcome->search_bytes : 0;
  return json;
}

}  // namespace

std::string suite_json(const SuiteReport& report) {
  Json json = Json::object();
  json["schema"] = json_schema_version;
  json["program"] = "scrutineer";
  json["version"] = version;
  json["suite"] = report.suite.file;
  json["title"] = report.suite.title;
  json["about"] = report.suite.about;
  json["strict"] = report.is_strict;
  json["status"] = status_name(worst_status(report));
  json["counts"] = Json::object();
  for (const RunStatus status : {RunStatus::passed, RunStatus::known, RunStatus::failed,
                                 RunStatus::undecided, RunStatus::error}) {
    json["counts"][std::string(status_name(status))] = count_of(report, status);
  }
  json["runs"] = Json::array();
  for (std::size_t k = 0; k < report.results.size(); ++k) {
    json["runs"].push_back(run_json(report, report.suite.runs[k], report.results[k]));
  }
  json["fixed"] = Json::array();
  for (const BaselineEntry& entry : report.fixed) {
    json["fixed"].push_back({{"fingerprint", entry.fingerprint}, {"run", entry.run}});
  }
  json["seconds"] = report.seconds;
  return json.dump(2, ' ', false, Json::error_handler_t::replace) + "\n";
}

}  // namespace scrutineer
