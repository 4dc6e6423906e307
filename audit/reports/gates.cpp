// The audit for CI: JUnit, one test case for each property, and SARIF 2.1.0, whose results point to
// lines of the logs.
#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "audit/reports/report.h"
#include "checks/suite/reports/sarif_parts.h"
#include "checks/suite/reports/source_place.h"
#include "traces/text/escaping.h"
#include "traces/text/junit.h"

namespace scrutineer::audit {
namespace {

using GateJson = nlohmann::ordered_json;

GateJson place_json(const Audit& audit, const Place& place) {
  return {{"physicalLocation",
           {{"artifactLocation", {{"uri", uri_of(audit.logs.files[place.file].path)}}},
            {"region", {{"startLine", place.line}}}}}};
}

}  // namespace

std::string audit_junit(const Audit& audit, bool is_strict) {
  JunitSuite suite{"audit"};
  for (const Judgement& judgement : audit.judgements) {
    JunitCase& one = suite.cases.emplace_back();
    one.name = judgement.property;
    if (judgement.standing == Standing::satisfied) continue;
    const bool is_violated = judgement.standing == Standing::violated;
    one.element = is_violated || (is_strict && !judgement.is_beyond_logs) ? "failure" : "skipped";
    one.type = is_violated ? "violated" : "not checked";
    one.message = printable(judgement.reason);
  }
  return junit_document("audit", 0, {suite});
}

std::string audit_sarif(const Audit& audit) {
  GateJson rules = GateJson::array();
  GateJson results = GateJson::array();
  GateJson notifications = GateJson::array();
  for (std::size_t k = 0; k < audit.judgements.size(); ++k) {
    const Judgement& judgement = audit.judgements[k];
    rules.push_back(sarif_rule(judgement.property, judgement.sentence, "docs/audit.md"));
    if (judgement.standing == Standing::unchecked) {
      notifications.push_back(
          {{"level", "warning"},
           {"message", sarif_message(fmt::format("{} cannot be checked: {}.", judgement.property,
                                                 judgement.reason))}});
    }
    if (judgement.standing != Standing::violated) continue;
    GateJson places = GateJson::array();
    for (const Place& place : judgement.places) {
      if (place.line != 0) places.push_back(place_json(audit, place));
    }
    results.push_back({{"ruleId", judgement.property},
                       {"ruleIndex", k},
                       {"level", "error"},
                       {"message", sarif_message(judgement.reason + ".")},
                       {"locations", std::move(places)}});
  }
  return sarif_document(std::move(rules), std::move(notifications), true, std::move(results));
}

}  // namespace scrutineer::audit
