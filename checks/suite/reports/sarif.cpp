// SARIF 2.1.0 (OASIS, "Static Analysis Results Interchange Format"), as code scanning reads it: a
// rule is a property, a result a counterexample that nobody expected, with one thread flow for each
// server. Its fingerprint makes one bug one alert, whatever commit or bound finds it.
//
// What a must-fail run was to find is no result; what was not decided, and faults of the program,
// are notifications of the tool.
#include <algorithm>
#include <map>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "checks/report/text.h"
#include "checks/subject/subject.h"
#include "checks/suite/baseline.h"
#include "checks/suite/reports/sarif_parts.h"
#include "checks/suite/reports/source_place.h"
#include "checks/suite/reports/suite_report.h"
#include "traces/formats/text/steps.h"

namespace scrutineer {
namespace {

using Json = nlohmann::ordered_json;

constexpr std::string_view expectation_rule = "expectation";
constexpr std::string_view remark_rule = "remark";

// The properties of all protocols in the suite; one name is one rule.
std::vector<PropertyText> properties_in(const Suite& suite) {
  std::vector<PropertyText> all;
  for (const SuiteRun& run : suite.runs) {
    for (const PropertyText& text : run.protocol->properties) {
      const bool is_known = std::any_of(all.begin(), all.end(), [&](const PropertyText& other) {
        return other.name == text.name;
      });
      if (!is_known) all.push_back(text);
    }
  }
  return all;
}

Json rules_json(const Suite& suite) {
  Json rules = Json::array();
  for (const PropertyText& text : properties_in(suite))
    rules.push_back(sarif_rule(text.name, text.sentence, text.source));
  rules.push_back(sarif_rule(expectation_rule, "a run ends as its suite expects",
                             "A count, a length or a verdict is not what the suite's file says."));
  rules.push_back(sarif_rule(remark_rule, "a result proves as much as it seems to",
                             "Reported by --strict; a suite lists known remarks under allow."));
  return rules;
}

std::size_t rule_index(const Suite& suite, std::string_view rule) {
  std::size_t index = 0;
  for (const PropertyText& text : properties_in(suite)) {
    if (text.name == rule) return index;
    ++index;
  }
  return rule == expectation_rule ? index : index + 1;
}

Json location_json(const SourcePlace& place, const SuiteRun& run) {
  Json json = {{"physicalLocation",
                {{"artifactLocation", {{"uri", uri_of(place.file)}}},
                 {"region", {{"startLine", place.line}}}}},
               {"logicalLocations", Json::array({{{"fullyQualifiedName", run.name}}})}};
  if (place.file.empty()) json.erase("physicalLocation");
  return json;
}

// Whom a step happens at: a lane, or the network.
std::string actor_name(const Story& story, const Moment& moment) {
  return moment.actor ? story.lanes[*moment.actor].name : "network";
}

Json code_flow_json(const SuiteReport& report, const SourcePlace& place, const SuiteRun& run,
                    const Story& story) {
  // GitHub rejects a file if one result has over 10,000 steps, and shows only 1,000 of them. So
  // this keeps the end, where the violation is.
  constexpr std::size_t steps_max = 1000, columns = 200;
  const std::size_t left_out = story.length() - std::min(story.length(), steps_max);
  std::map<std::string, Json> flows;  // by actor; n1 ... n7 sort as they should
  for (std::size_t k = left_out + 1; k <= story.length(); ++k) {
    const Moment& moment = story.moments[k];
    Json location = location_json(place_of(report, run, moment, place), run);
    const std::string actor = actor_name(story, moment);
    const std::string text = story.is_of_code
                                 ? (moment.actor ? actor + ": " : "") + step_text(story, k, columns)
                                 : moment.action;
    location["message"] = sarif_message(fmt::format("{}. {}", k, text));
    Json& flow = flows[actor];
    flow["id"] = actor;
    flow["locations"].push_back({{"location", std::move(location)}, {"executionOrder", k}});
  }
  Json thread_flows = Json::array();
  for (auto& [actor, flow] : flows) thread_flows.push_back(std::move(flow));
  return {{"threadFlows", std::move(thread_flows)}};
}

Json result_json(const SuiteReport& report, const SourcePlace& place, const SuiteRun& run,
                 std::string_view rule, const std::string& text, const std::string& fingerprint) {
  // GitHub tells alerts apart by the line hash alone. Without ours it hashes the line, and bugs
  // that share a line become one alert.
  const std::string hash = fmt::format("{:016x}:1", text_hash(fingerprint));
  return {
      {"ruleId", rule},
      {"ruleIndex", rule_index(report.suite, rule)},
      {"level", "error"},
      {"message", sarif_message(text)},
      {"locations", Json::array({location_json(place, run)})},
      {"partialFingerprints", {{"scrutineer/v1", fingerprint}, {"primaryLocationLineHash", hash}}}};
}

Json bug_json(const SuiteReport& report, const SuiteRun& run, const RunResult& result,
              const Bug& bug) {
  const auto& property = result.outcome->properties.at(bug.outcome);
  const SourcePlace place = place_of(report, run, bug);
  // Beside a line of code, a reader needs the reason more than the bounds.
  std::string why;
  for (const Sentence& one : bug.story.explanation.proof) why += " " + one.text;
  Json json =
      result_json(report, place, run, bug.property,
                  fmt::format("{}: {} is violated in {}: it says that {}.{} Within {}.", run.name,
                              bug.property, length_text(property), property.sentence,
                              bug.story.is_of_code ? why : "", bounds_line(run, result)),
                  bug.fingerprint);
  if (report.has_baseline) {
    json["baselineState"] = bug.standing == BugStanding::known ? "unchanged" : "new";
  }
  if (bug.story.length() > 0) {
    json["codeFlows"] = Json::array({code_flow_json(report, place, run, bug.story)});
  }
  return json;
}

// What is not as expected and no bug: a must-fail run that holds, a count, a length, a remark.
void add_other_results(Json& results, const SuiteReport& report, const SuiteRun& run,
                       const RunResult& result) {
  const bool has_bugs = std::any_of(result.bugs.begin(), result.bugs.end(), [](const Bug& bug) {
    return bug.standing != BugStanding::expected;
  });
  for (const Comparison& one : result.comparisons) {
    const bool is_told = has_bugs && (one.what == "verdict" || one.is_property);
    if (one.status != RunStatus::failed || is_told) continue;
    results.push_back(result_json(report, place_of(report, run), run, expectation_rule,
                                  fmt::format("{}: {}.", run.name, one.reason),
                                  fmt::format("{}:{}", run.name, one.what)));
  }
  for (const Remark& remark : result.remarks) {
    if (!report.is_strict || !remark.fails_strict_suite()) continue;
    results.push_back(result_json(report, place_of(report, run), run, remark_rule,
                                  fmt::format("{}: {}.", run.name, remark.text),
                                  fmt::format("{}:{}", run.name, remark.subject)));
  }
}

Json notifications_json(const SuiteReport& report) {
  Json notifications = Json::array();
  for (std::size_t k = 0; k < report.results.size(); ++k) {
    const RunResult& result = report.results[k];
    const SuiteRun& run = report.suite.runs[k];
    if (result.status != RunStatus::undecided && result.status != RunStatus::error) continue;
    notifications.push_back(
        {{"level", result.status == RunStatus::error ? "error" : "warning"},
         {"message",
          sarif_message(fmt::format("{} was not decided: {}.", run.name, result.reason))},
         {"locations", Json::array({location_json(place_of(report, run), run)})}});
  }
  return notifications;
}

}  // namespace

std::string suite_sarif(const SuiteReport& report) {
  Json results = Json::array();
  for (std::size_t k = 0; k < report.results.size(); ++k) {
    const RunResult& result = report.results[k];
    const SuiteRun& run = report.suite.runs[k];
    for (const Bug& bug : result.bugs) {
      if (is_reported(result, bug)) results.push_back(bug_json(report, run, result, bug));
    }
    add_other_results(results, report, run, result);
  }
  return sarif_document(rules_json(report.suite), notifications_json(report),
                        count_of(report, RunStatus::error) == 0, std::move(results));
}

}  // namespace scrutineer
