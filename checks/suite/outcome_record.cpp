#include "checks/suite/outcome_record.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "checks/report/json.h"
#include "checks/subject/liveness.h"
#include "checks/subject/subject.h"
#include "checks/suite/baseline.h"
#include "traces/json/place.h"
#include "traces/judge.h"
#include "traces/replay/trace_file.h"

namespace scrutineer {
namespace {

using Json = nlohmann::ordered_json;
using One = ToldProperty;

constexpr std::string_view record_head = "scrutineer-result 1 ";

// The verdicts have a form that the outcome's own enumerations give back; by their numbers.
template <class Enum>
Enum enum_of(const Json& json, Enum last) {
  const auto number = json.get<unsigned>();
  if (number > static_cast<unsigned>(last)) throw NotARecord("a number is out of range");
  return static_cast<Enum>(number);
}

template <class Enum>
Json number_of(Enum value) {
  return static_cast<unsigned>(value);
}

// As text: the numbers may be larger than those of JSON.
Json shortest_record(const std::optional<ShortestCount>& shortest) {
  if (!shortest) return {};
  return {shortest->paths, shortest->paths_up_to_naming};
}

std::optional<ShortestCount> shortest_of(const Json& json) {
  if (json.is_null()) return std::nullopt;
  const auto count = [&](std::size_t at) {
    const auto text = json.at(at).get<std::string>();
    if (text.empty() || text.find_first_not_of("0123456789") != std::string::npos) {
      throw NotARecord("a number of paths is none");
    }
    return text;
  };
  return ShortestCount{count(0), count(1)};
}

// `one` is the property before its search.
One property_of(const Json& json, One one, const SuiteRun& run) {
  if (json.at("name") != one.name) throw NotARecord("the properties are others");
  one.verdict = enum_of(json.at("verdict"), PropertyVerdict::expectation_not_met);
  const bool is_reachable = one.kind == PropertyKind::reachable;
  const bool has_trace =
      one.verdict == (is_reachable ? PropertyVerdict::holds : PropertyVerdict::violated);
  if (has_trace != !json.at("trace").is_null()) throw NotARecord("a trace and no claim");
  if (!has_trace) return one;
  one.trace = run.protocol->replayed(run.settings, run.properties, one.name,
                                     json.at("trace").get<std::vector<std::string>>());
  one.shortest = shortest_of(json.at("shortest"));
  return one;
}

ToldOutcome outcome_of(const Json& json, const SuiteRun& run) {
  ToldOutcome outcome;
  outcome.verdict = enum_of(json.at("verdict"), Verdict::expectation_not_met);
  outcome.stop = enum_of(json.at("stop"), StopReason::interrupted);
  json.at("distinct").get_to(outcome.distinct);
  json.at("generated").get_to(outcome.generated);
  json.at("expanded").get_to(outcome.expanded);
  json.at("depth").get_to(outcome.depth);
  json.at("levels").get_to(outcome.levels);
  json.at("search_bytes").get_to(outcome.search_bytes);
  json.at("seconds").get_to(outcome.seconds);
  for (const auto& [name, count] : json.at("actions").items()) {
    outcome.actions.emplace_back(name, count.get<std::uint64_t>());
  }
  if (!is_lasting(outcome)) throw NotARecord("the search met a limit");
  const Json& kept = json.at("properties");
  std::vector<PropertySummary> asked;
  if (run.properties.has_search()) asked = run.protocol->asked(run.properties);
  if (kept.size() != asked.size()) throw NotARecord("the properties are others");
  for (std::size_t p = 0; p < asked.size(); ++p) {
    outcome.properties.push_back(property_of(kept[p], {std::move(asked[p]), nullptr}, run));
  }
  for (std::size_t k = 0; k < run.properties.futures.size(); ++k) {
    add_answer(outcome,
               read_future_record(json.at("futures").at(k), run, run.properties.futures[k]));
  }
  return outcome;
}

}  // namespace

bool is_lasting(const ToldOutcome& outcome) { return !is_limit(outcome.stop); }

std::string record_key(std::string_view program, const SuiteRun& run,
                       const ReductionNames& in_force) {
  std::string key =
      fmt::format("{}\n{}{}\n", program, run.protocol->reference(), run.protocol->edition());
  for (const Setting& setting : run.settings.table()) {
    key += fmt::format("{} = {}\n", setting.key, value_text(setting, run.settings));
  }
  key += fmt::format("properties {}\nwitnesses {}\n", fmt::join(run.properties.asked(), " "),
                     fmt::join(run.properties.witnesses, " "));
  key += fmt::format("companions stop {}, go on {}\nreductions", run.properties.companions_stop,
                     run.continue_after_violation);
  for (const std::string& name : in_force) key += " " + name;
  const Limits& budget = run.budget;
  const auto milliseconds = budget.time_max.value_or(std::chrono::milliseconds(0)).count();
  return key + fmt::format("\nbudget {} states, {} bytes, {} ms\n", budget.states_max.value_or(0),
                           budget.memory_bytes_max.value_or(0), milliseconds);
}

std::string outcome_record(const std::string& key, const ToldOutcome& whole) {
  ToldOutcome outcome = whole;
  const auto answers = take_answers(outcome);
  Json json = {{"key", key},
               {"verdict", number_of(outcome.verdict)},
               {"stop", number_of(outcome.stop)},
               {"distinct", outcome.distinct},
               {"generated", outcome.generated},
               {"expanded", outcome.expanded},
               {"depth", outcome.depth},
               {"levels", outcome.levels},
               {"search_bytes", outcome.search_bytes},
               {"seconds", outcome.seconds},
               {"actions", Json::object()},
               {"properties", Json::array()}};
  for (const auto& [name, count] : outcome.actions) json["actions"][name] = count;
  for (const One& one : outcome.properties) {
    json["properties"].push_back({{"name", one.name},
                                  {"verdict", number_of(one.verdict)},
                                  {"trace", one.trace ? Json(one.trace->actions()) : Json()},
                                  {"shortest", shortest_record(one.shortest)}});
  }
  for (const auto& one : answers) json["futures"].push_back(future_record(*one));
  const std::string body = json.dump() + "\n";
  return fmt::format("{}{:016x}\n{}", record_head, text_hash(body), body);
}

ToldOutcome read_outcome_record(std::string_view text, const std::string& key,
                                const SuiteRun& run) {
  const std::size_t end = text.find('\n');
  if (!text.starts_with(record_head) || end == std::string_view::npos)
    throw NotARecord("no result");
  const std::string_view body = text.substr(end + 1);
  if (text.substr(record_head.size(), end - record_head.size()) !=
      fmt::format("{:016x}", text_hash(body))) {
    throw NotARecord("its checksum is another");
  }
  try {
    const Json json = Json::parse(body);
    if (json.at("key") != key) throw NotARecord("it answers another question");
    return outcome_of(json, run);
  } catch (const Json::exception& error) {
    throw NotARecord(error.what());
  } catch (const TraceRejected& error) {
    throw NotARecord(error.what());
  }
}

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
