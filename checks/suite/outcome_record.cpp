#include "checks/suite/outcome_record.h"

#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/report/records.h"
#include "checks/subject/subject.h"
#include "traces/json/fields.h"
#include "traces/judge.h"
#include "traces/text/hash.h"

namespace scrutineer {

template <>
struct Record<OutcomeSummary> {
  static void fields(auto& outcome, const auto& field) {
    field("verdict", outcome.verdict);
    field("stop", outcome.stop);
    field("distinct", outcome.distinct);
    field("generated", outcome.generated);
    field("expanded", outcome.expanded);
    field("depth", outcome.depth);
    field("levels", outcome.levels);
    field("search_bytes", outcome.search_bytes);
    field("seconds", outcome.seconds);
    field("actions", outcome.actions);
  }
};

template <>
struct Record<TableSummary> {
  static void fields(auto& tables, const auto& field) {
    field("form", tables.form);
    field("rounds", tables.rounds);
    field("rows", tables.rows);
    field("obstacle", tables.obstacle);
  }
};

template <>
struct Record<ShortestCount> {
  static void fields(auto& count, const auto& field) {
    field("paths", count.paths);
    field("paths_up_to_naming", count.paths_up_to_naming);
  }
};

template <>
struct Record<PropertySummary> {
  static void fields(auto& one, const auto& field) {
    field("name", one.name);
    field("verdict", one.verdict);
    field("kind", one.kind);
    field("sentence", one.sentence);
    field("stops_search", one.stops_search);
    field("shortest", one.shortest);
  }
};

template <>
struct Record<LivenessResult> {
  static void fields(auto& answer, const auto& field) {
    field("verdict", answer.verdict);
    field("stop", answer.stop);
    field("settings", answer.settings);
    field("plan", answer.reductions);
    field("situations", answer.situations);
    field("combinations", answer.combinations);
    field("failing", answer.failing);
    field("at_bound", answer.at_bound);
    field("steps_at_most", answer.steps_at_most);
    field("without_majority", answer.without_majority);
    field("is_cut", answer.is_cut);
    field("has_far_gaps", answer.has_far_gaps);
    field("has_services", answer.has_services);
    field("is_vacuous", answer.is_vacuous);
    field("span", answer.span);
  }
};

namespace {

constexpr std::string_view record_head = "scrutineer-result 1 ";

// A record must have a trace exactly where its verdict claims one, and the judge must accept it.
std::optional<Trace> trace_in(const Json& json, bool is_claimed, const SuiteRun& run,
                              const Settings& settings, std::string_view property) {
  if (is_claimed != json.contains("trace")) throw NotARecord("a trace does not fit its verdict");
  if (!is_claimed) return std::nullopt;
  return replayed(*run.protocol->model(settings, property), property,
                  json.at("trace").get<std::vector<std::string>>());
}

CheckedProperty read_checked(const Json& json, std::string_view name, const SuiteRun& run) {
  CheckedProperty one;
  read_record<PropertySummary>(json, one);
  if (one.name != name) throw NotARecord("it has other properties");
  if (one.verdict > PropertyVerdict::expectation_not_met) throw NotARecord("a verdict is unknown");
  const bool is_reachable = one.kind == PropertyKind::reachable;
  const bool is_claimed =
      one.verdict == (is_reachable ? PropertyVerdict::holds : PropertyVerdict::violated);
  one.trace = trace_in(json, is_claimed, run, run.settings, name);
  return one;
}

std::shared_ptr<const LivenessResult> read_answer(const Json& json,
                                                  const LivenessQuestion& question,
                                                  const SuiteRun& run) {
  const auto answer = std::make_shared<LivenessResult>();
  answer->question = question;
  answer->settings = run.settings;
  read_record(json, *answer);
  const bool is_claimed = answer->verdict == Verdict::violated;
  answer->trace = trace_in(json, is_claimed, run, answer->settings, no_property);
  if (!is_claimed) return answer;
  const nlohmann::json sequel = json.at("sequel");
  answer->sequel =
      read_sequel(JsonPlace(sequel), answer->trace->steps.size(), answer->settings["servers"]);
  return answer;
}

CheckOutcome outcome_of(const Json& json, const SuiteRun& run) {
  CheckOutcome outcome;
  read_record<OutcomeSummary>(json, outcome);
  if (outcome.verdict > Verdict::expectation_not_met) throw NotARecord("a verdict is unknown");
  for (const Json& one : json.value("reductions_off", Json::array())) {
    read_record(one, outcome.switched_off.emplace_back());
  }
  if (json.contains("tables")) read_record(json.at("tables"), outcome.tables.emplace());
  if (outcome.tables && outcome.tables->form > TableSummary::Form::none) {
    throw NotARecord("a form of tables is unknown");
  }
  if (!is_lasting(outcome)) throw NotARecord("the search met a limit");
  const std::vector<std::string_view> names = run.properties.names_and_witnesses();
  const Json& kept = json.at("properties");
  if (kept.size() != names.size()) throw NotARecord("it has other properties");
  for (std::size_t p = 0; p < names.size(); ++p) {
    outcome.properties.push_back(read_checked(kept[p], names[p], run));
  }
  for (std::size_t k = 0; k < run.properties.liveness.size(); ++k) {
    add_answer(outcome, read_answer(json.at("liveness").at(k), run.properties.liveness[k], run));
  }
  return outcome;
}

}  // namespace

// A sample is quick, and a record has neither its seed nor its remarks. It has no shapes either.
bool is_lasting(const CheckOutcome& outcome) {
  return !is_limit(outcome.stop) && !outcome.shapes &&
         std::ranges::none_of(outcome.properties, [](const auto& one) {
           return one.liveness != nullptr && one.liveness->question.is_sampled();
         });
}

std::string record_key(std::string_view program, const SuiteRun& run,
                       const ReductionNames& in_force) {
  std::string key =
      fmt::format("{}\n{}{}\n", program, run.protocol->reference, run.protocol->edition);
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

std::string outcome_record(const std::string& key, const CheckOutcome& whole) {
  CheckOutcome outcome = whole;
  const auto answers = take_answers(outcome);
  Json json = {{"key", key}, {"properties", Json::array()}};
  json.update(write_record<OutcomeSummary>(outcome));
  if (outcome.tables) json["tables"] = write_record(*outcome.tables);
  for (const SwitchedOff& one : outcome.switched_off) {
    json["reductions_off"].push_back(write_record(one));
  }
  for (const CheckedProperty& one : outcome.properties) {
    Json& record = json["properties"].emplace_back(write_record<PropertySummary>(one));
    if (one.trace) record["trace"] = actions_of(*one.trace);
  }
  for (const auto& answer : answers) {
    Json& record = json["liveness"].emplace_back(write_record(*answer));
    if (!answer->trace) continue;
    record["trace"] = actions_of(*answer->trace);
    record["sequel"] = sequel_json(answer->sequel, answer->trace->steps.size());
  }
  const std::string body = json.dump() + "\n";
  return fmt::format("{}{:016x}\n{}", record_head, text_hash(body), body);
}

CheckOutcome read_outcome_record(std::string_view text, const std::string& key,
                                 const SuiteRun& run) {
  const std::size_t end = text.find('\n');
  if (!text.starts_with(record_head) || end == std::string_view::npos)
    throw NotARecord("no result");
  const std::string_view body = text.substr(end + 1);
  if (text.substr(record_head.size(), end - record_head.size()) !=
      fmt::format("{:016x}", text_hash(body))) {
    throw NotARecord("its checksum does not match");
  }
  try {
    const Json json = Json::parse(body);
    if (json.at("key") != key) throw NotARecord("it answers another question");
    return outcome_of(json, run);
  } catch (const Json::exception& error) {
    throw NotARecord(error.what());
  } catch (const SettingError& error) {
    throw NotARecord(error.what());
  } catch (const NotATrace& error) {
    throw NotARecord(error.what());
  } catch (const TraceRejected& error) {
    throw NotARecord(error.what());
  }
}

}  // namespace scrutineer
