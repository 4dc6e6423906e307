#include "checks/report/json.h"

#include <algorithm>

#include <nlohmann/json.hpp>

#include "checks/report/records.h"
#include "checks/report/simulated.h"
#include "checks/subject/basis.h"
#include "checks/subject/subject.h"
#include "model/kit/shapes.h"
#include "model/version.h"
#include "properties/lua/question_text.h"
#include "traces/json/fields.h"
#include "traces/replay/trace_file.h"

namespace scrutineer {
namespace {

// As strings: the numbers may be larger than those of JSON's readers.
Json shortest_json(const std::optional<ShortestCount>& shortest) {
  if (!shortest) return {};
  return {{"paths", shortest->paths}, {"paths_up_to_naming", shortest->paths_up_to_naming}};
}

Json sentence_json(const Sentence& sentence) {
  return {{"text", sentence.text}, {"steps", sentence.steps}};
}

Json rule_json(const Explanation& explanation) {
  if (!explanation.broken_rule) return {};
  Json json = {{"settings", explanation.blamed}};
  json.update(sentence_json(*explanation.broken_rule));
  return json;
}

Json contrast_json(const std::optional<Contrast>& contrast) {
  if (!contrast) return {};
  return {{"step", contrast->step},
          {"difference", contrast->difference},
          {"consequence", contrast->consequence},
          {"actions", contrast->actions}};
}

Json explanation_json(const Explanation& explanation) {
  Json json = {{"proof", Json::array()},
               {"rule", rule_json(explanation)},
               {"contrast", contrast_json(explanation.contrast)},
               {"unneeded_steps", Json::array()}};
  for (const Sentence& one : explanation.proof) json["proof"].push_back(sentence_json(one));
  for (std::size_t k = 0; k < explanation.is_needed.size(); ++k) {
    if (!explanation.is_needed[k]) json["unneeded_steps"].push_back(k + 1);
  }
  return json;
}

// Why the trace of a property is as it is; null without a trace.
Json explanation_json(const CheckedProperty& one, const Check& check,
                      const std::vector<const Story*>& told) {
  if (!one.trace) return {};
  const auto story = std::find_if(told.begin(), told.end(),
                                  [&](const Story* other) { return other->property == one.name; });
  return explanation_json(story != told.end() ? (*story)->explanation
                                              : story_of(check, one).explanation);
}

// What follows its trace.
Json future_json(const LivenessResult& future) {
  const LivenessQuestion& question = future.question;
  Json json = {
      {"settings", settings_json(future.settings)},
      {"fairness", question.is_of_end() ? Json(question.fairness.names()) : Json()},
      {"situations", future.situations},
      {"visited", future.visited},
      {"combinations", future.combinations},
      {"failing", future.failing},
      {"at_bound", future.at_bound},
      {"first_at_bound", future.first_open},
      {"steps_at_most", future.steps_at_most},
      {"without_majority", future.without_majority},
      {"cut", future.is_cut},
      {"sequel", future.trace ? sequel_json(future.sequel, future.trace->steps.size()) : Json()}};
  if (question.is_sampled()) json["seed"] = question.seed;
  return json;
}

Json shapes_json(const std::vector<kit::LinkSet>& shapes) {
  Json json = Json::array();
  for (const kit::LinkSet& one : shapes) json.push_back(kit::setting_text(one));
  return json;
}

Json properties_json(const CheckOutcome& outcome, const Check& check,
                     const std::vector<const Story*>& told) {
  Json json = Json::array();
  for (const auto& one : outcome.properties) {
    const auto trace_json = [&](const Trace& trace) {
      return path_json(*trace_file_of(check, one, trace).model, trace);
    };
    json.push_back({{"name", one.name},
                    {"kind", one.liveness ? "progress" : property_kind_name(one.kind)},
                    {"verdict", verdict_name(one.verdict)},
                    {"length", one.trace ? Json(one.length()) : Json()},
                    {"shortest", shortest_json(one.shortest)},
                    {"explanation", explanation_json(one, check, told)},
                    {"trace", one.trace ? trace_json(*one.trace) : Json()}});
    if (one.liveness) json.back()["future"] = future_json(*one.liveness);
    if (outcome.shapes) json.back()["failing_shapes"] = shapes_json(one.failing_shapes);
    // A result can be read without the file that has the question.
    const std::string asked = asked_as(check.protocol->properties, one.name);
    if (asked != one.name) json.back()["question"] = asked;
    for (const Trace& other : one.others) json.back()["others"].push_back(trace_json(other));
  }
  return json;
}

template <class T>
Json optional_json(const std::optional<T>& value) {
  return value ? Json(*value) : Json();
}

Json remarks_json(const Check& check, const CheckOutcome& outcome) {
  Json json = Json::array();
  for (const Remark& remark : outcome.remarks) {
    json.push_back({{"subject", stored_key(check.settings.table(), remark.subject)},
                    {"text", remark.text},
                    {"decisive", remark.is_decisive},
                    {"allowed", remark.is_allowed}});
  }
  return json;
}

Json tables_json(const TableSummary& tables) {
  constexpr std::array forms = {"closure", "learned", "none"};
  return {{"form", forms.at(static_cast<std::size_t>(tables.form))},
          {"rounds", tables.rounds},
          {"widest", tables.widest.empty() ? Json() : Json(tables.widest)}};
}

Json limits_json(const Limits& limits, StopReason stop) {
  Json seconds;
  if (limits.time_max) seconds = std::chrono::duration<double>(*limits.time_max).count();
  return {{"states_max", optional_json(limits.states_max)},
          {"memory_bytes_max", optional_json(limits.memory_bytes_max)},
          {"seconds_max", seconds},
          {"reached", is_limit(stop) ? Json(stop_reason_name(stop)) : Json()}};
}

Json result_json(const Check& check, const CheckOutcome& outcome,
                 const std::vector<const Story*>& told) {
  Json json = Json::object();
  json["schema"] = json_schema_version;
  json["program"] = "scrutineer";
  json["version"] = version;
  json["model"] = check.protocol->reference;
  json["variant"] = check.variant;
  json["description"] = check.description;
  json["verdict"] = verdict_name(outcome.verdict);
  json["stop"] = stop_reason_name(outcome.stop);
  json["settings"] = settings_json(check.settings);
  json["properties"] = properties_json(outcome, check, told);
  json["remarks"] = remarks_json(check, outcome);
  json["distinct"] = outcome.distinct;
  json["generated"] = outcome.generated;
  json["expanded"] = outcome.expanded;
  json["depth"] = outcome.depth;
  json["levels"] = outcome.levels;
  json["exact_depth"] = outcome.exact_depth();
  json["tables"] = outcome.tables ? tables_json(*outcome.tables) : Json();
  if (const auto& cover = outcome.cover) {
    json["cover"] = {{"states", cover->members},
                     {"cores", cover->cores},
                     {"rows", cover->rows},
                     {"certified", cover->is_certified},
                     {"suspected", cover->suspected}};
  }
  if (const auto& shapes = outcome.shapes) {
    json["shapes"] = {{"count", shapes->shapes},
                      {"searches", shapes->searches},
                      {"undecided", shapes_json(shapes->undecided)}};
  }
  if (outcome.simulated) json["simulation"] = tally_json(*outcome.simulated);
  if (outcome.basis != nullptr) outcome.basis->add_to(json, outcome);
  json["actions"] = Json::object();
  for (const auto& [name, count] : outcome.actions) json["actions"][name] = count;
  json["limits"] = limits_json(check.limits, outcome.stop);
  json.update(write_record(check.reductions));
  json["storage"] = "exact";
  json["seconds"] = outcome.seconds;
  json["memory_bytes"] = check.peak_memory_bytes;
  return json;
}

// A file's name may have any bytes; JSON has UTF-8 only.
std::string result_text(const Json& json) {
  return json.dump(2, ' ', false, Json::error_handler_t::replace) + "\n";
}

}  // namespace

std::string report_json(const Check& check, const CheckOutcome& outcome,
                        const std::vector<const Story*>& told) {
  return result_text(result_json(check, outcome, told));
}

std::string hunt_json(const Check& check, const CheckOutcome& outcome,
                      const std::vector<const Story*>& told) {
  Json json = result_json(check, outcome, told);
  for (const char* count : {"generated", "expanded", "depth", "levels", "actions", "storage"}) {
    json[count] = nullptr;
  }
  return result_text(json);
}

}  // namespace scrutineer
