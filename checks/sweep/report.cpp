#include "checks/sweep/report.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "checks/report/json.h"
#include "checks/subject/evidence.h"
#include "checks/suite/suite_search.h"
#include "checks/sweep/faults.h"
#include "model/user_text.h"
#include "model/version.h"
#include "properties/lua/question_text.h"
#include "traces/json/fields.h"
#include "traces/text/amounts.h"

namespace scrutineer::sweep {
namespace {

std::string_view name_of(Status status) {
  constexpr std::array<std::string_view, 5> names = {"not tried", "only hunted", "proved",
                                                     "violated", "refused"};
  return names.at(static_cast<std::size_t>(status));
}

// A larger rung says more of what was done, and a smaller one of what was left or has failed.
bool is_worth_a_row(const Climb& climb, const RungResult& result) {
  if (result.status == Status::refused) return false;
  const bool is_done = result.status == Status::proved || result.status == Status::hunted;
  return std::ranges::none_of(climb.rungs, [&](const RungResult& other) {
    if (&other == &result || other.status != result.status) return false;
    return is_done ? includes(other.rung, result.rung) : includes(result.rung, other.rung);
  });
}

std::string rows_text(const Climb& climb) {
  const std::vector<Axis>& axes = climb.ladder.axes;
  const auto has_axis = [&](const Fault& one) {
    return climb.ladder.place_of(one.key).has_value();
  };
  const bool are_heads_short = climb.ladder.has_margins || std::ranges::any_of(events(), has_axis);
  const auto line = [&](std::string_view status, const auto& cell, std::string_view states,
                        std::string_view time) {
    std::string text = fmt::format("{:<11}", status);
    for (std::size_t a = 0; a < axes.size(); ++a) {
      std::string head = axes[a].keys.size() > 1 ? "max_inputs" : printable(axes[a].keys[0]);
      if (are_heads_short && a > 0) head.erase(0, std::string_view("max_").size());
      if (are_heads_short && head.ends_with("_failures"))
        head.replace(head.find('_'), head.npos, "s");
      text += fmt::format("  {:>{}}", cell(a, head), head.size());
    }
    text += fmt::format("  {:>11}  {:>7}", states, time);
    return text.erase(text.find_last_not_of(' ') + 1) + "\n";
  };
  std::string text = line(
      "", [](std::size_t, const std::string& head) { return head; }, "states", "time");
  for (const Status status :
       {Status::violated, Status::proved, Status::hunted, Status::not_tried}) {
    std::vector<const RungResult*> rows;
    for (const RungResult& one : climb.rungs) {
      if (one.status == status && is_worth_a_row(climb, one)) rows.push_back(&one);
    }
    std::ranges::sort(rows, {}, &RungResult::rung);
    for (const RungResult* one : rows) {
      const auto value = [&](std::size_t a, const std::string&) {
        return axes[a].text_at(one->rung[a]);
      };
      const bool has_cost = status != Status::not_tried;
      text += line(name_of(status), value, has_cost ? count_text(one->states) : "",
                   has_cost ? fmt::format("{:.1f} s", one->seconds) : "");
    }
  }
  return text;
}

std::vector<const Attempt*> judged_attempts(const Climb& climb) {
  std::vector<const Attempt*> all;
  for (const RungResult& one : climb.rungs) {
    if (one.is_judged) all.push_back(&*one.proof);
  }
  return all;
}

std::vector<std::string> notes_of(const Climb& climb) {
  std::vector<std::string> notes = climb.ladder.notes;
  for (const RungResult& one : climb.rungs) {
    const auto is_told = [&](const std::string& note) {
      return note.starts_with(one.refusal.substr(0, 28));
    };
    if (one.status == Status::refused && std::ranges::none_of(notes, is_told))
      notes.push_back(one.refusal);
  }
  // What the user should know of a proof, apart from the bounds that the table has.
  for (const RungResult& one : climb.rungs) {
    if (!one.is_judged) continue;
    for (const Remark& remark : one.proof->outcome.remarks) {
      const bool is_of_program = remark.subject == "view" || remark.subject == "leave_out" ||
                                 remark.subject == "bound" ||
                                 remark.text.find(" is off: ") != std::string::npos;
      const auto is_told = [&](const std::string& note) {
        return note.starts_with(remark.text.substr(0, 40));
      };
      if (is_of_program && std::ranges::none_of(notes, is_told)) notes.push_back(remark.text);
    }
  }
  // One proof in which a holder renews is enough.
  const Remark* unrenewed = nullptr;
  for (const Attempt* proof : judged_attempts(climb)) {
    const std::vector<Remark>& remarks = proof->outcome.remarks;
    const auto found = std::ranges::find(remarks, "renewal", &Remark::subject);
    if (found == remarks.end()) return notes;
    unrenewed = &*found;
  }
  if (unrenewed != nullptr) notes.push_back(unrenewed->text);
  return notes;
}

// A bound of 0 says nothing where the next line lists the faults that no proof had.
std::string bounds_text(const Attempt& proof) {
  Assignments all = {{"servers", std::to_string(proof.check.settings["servers"])}};
  for (const Setting& row : proof.check.settings.table()) {
    const int value = proof.check.settings.get(row);
    const auto is_it = [&](const auto& one) { return one.first == row.key; };
    const bool is_bound = row.key.starts_with("max_");
    const bool is_chosen = std::ranges::any_of(proof.settings, is_it);
    const bool is_shown =
        is_chosen ? !is_bound || value != 0 || row.says_any : is_bound && value != row.usual;
    if (is_shown && row.key != "servers") all.emplace_back(row.key, value_text(row, value));
  }
  return text_of(all);
}

std::vector<std::string> faults_left_out(const SweepResult& result) {
  std::vector<const Check*> checks;
  for (const ProvedRun& one : proved_runs(result)) checks.push_back(&one.proof->check);
  return sweep::faults_left_out(checks);
}

// The lines below the verdict.
std::string worth_text(const SweepResult& result) {
  std::string text;
  for (const Finding& one : result.findings) {
    if (!one.advice.empty() && text.empty()) text = fmt::format("  {}\n", one.advice);
  }
  if (!result.findings.empty()) return text;
  for (const ProvedRun& one : proved_runs(result)) {
    text += fmt::format("  proved with {}\n", bounds_text(*one.proof));
  }
  const std::vector<std::string> faults = faults_left_out(result);
  return faults.empty() ? text : text + fmt::format("  no proof had {}\n", fmt::join(faults, ", "));
}

std::vector<std::string> names_of(const SweepResult& result, bool are_witnesses) {
  std::vector<std::string> names;
  for (const Climb& climb : result.climbs) {
    for (const RungResult& rung : climb.rungs) {
      if (!rung.is_judged) continue;
      for (const CheckedProperty& one : rung.proof->outcome.properties) {
        const bool is_new = std::ranges::count(names, one.name) == 0;
        const bool is_of_kind = (one.kind == PropertyKind::reachable) == are_witnesses;
        if (is_new && is_of_kind && one.verdict == PropertyVerdict::holds)
          names.push_back(one.name);
      }
    }
  }
  return names;
}

std::string flags_of(const Assignments& settings) {
  std::vector<std::string> flags;
  for (const auto& [key, value] : settings) flags.push_back(fmt::format("--set {}={}", key, value));
  return fmt::format("{}", fmt::join(flags, " "));
}

std::string command_text_of(const Finding& finding, const Invocation& invocation) {
  std::vector<std::string> command = command_for(finding, invocation);
  for (std::string& word : command) word = shell_word(word);
  return fmt::format("{}", fmt::join(command, " "));
}

Json object_of(const Assignments& settings) {
  Json json = Json::object();
  for (const auto& [key, value] : settings) {
    const Json typed = Json::parse(value, nullptr, false);
    json[key] = typed.is_number() || typed.is_boolean() ? typed : Json(value);
  }
  return json;
}

}  // namespace

std::vector<std::string> command_for(const Finding& finding, const Invocation& invocation) {
  const Check& check = finding.attempt.check;
  std::vector<std::string> words = {invocation.program,
                                    check.method == Method::hunt ? "hunt" : "check"};
  words.insert(words.end(), invocation.target.begin(), invocation.target.end());
  for (const auto& [key, value] : finding.attempt.settings) {
    // A margin lies beyond the user's own bound.
    const auto typed = std::ranges::adjacent_find(words, [&key = key](auto& flag, auto& word) {
      return flag == "--set" && word.starts_with(key + "=");
    });
    if (typed != words.end()) words.erase(typed, typed + 2);
    words.insert(words.end(), {"--set", fmt::format("{}={}", key, value)});
  }
  words.insert(words.end(),
               {"--property", asked_as(check.protocol->properties, finding.property().name)});
  if (check.method == Method::cover) words.insert(words.end(), {"--search", "cover"});
  if (finding.follows_panic) words.emplace_back("--continue");
  return words;
}

std::string needs_text(const Finding& finding) {
  std::vector<std::string> parts;
  for (const std::string& one : finding.needs) {
    parts.push_back((std::ranges::count(finding.unsure, one) > 0 ? "perhaps " : "") + one);
  }
  const std::string needs =
      parts.empty() ? "nothing unusual" : fmt::format("{}", fmt::join(parts, ", "));
  return fmt::format("needs        {}\n", needs);
}

std::string table_text(const SweepResult& result, const Invocation& invocation) {
  std::string text;
  for (const Climb& climb : result.climbs) {
    if (!climb.ladder.varied.empty())
      text += fmt::format("with {}\n", text_of(climb.ladder.varied));
    text += rows_text(climb);
    text += fmt::format("fixed        {}\n", text_of(climb.ladder.fixed));
    for (const std::string& note : notes_of(climb))
      text += fmt::format("note         {}\n", printable(note));
    for (const Margin& one : climb.margins) text += fmt::format("margin       {}\n", one.text);
    if (!climb.passing.empty()) text += fmt::format("passes with  {}\n", flags_of(climb.passing));
  }
  const auto has_proof = [](const Climb& one) {
    return !one.ladder.has_margins && std::ranges::any_of(one.rungs, &RungResult::is_judged);
  };
  if (!result.findings.empty() && std::ranges::any_of(result.climbs, has_proof)) {
    text += "note         a proof leaves out the properties that had a finding before it\n";
  }
  text += "not tried    any larger bounds\n";
  if (!invocation.not_varied.empty()) {
    text +=
        fmt::format("not varied   {}; --vary NAME varies one\n", text_of(invocation.not_varied));
  }
  for (const std::string& one : invocation.assumptions) {
    text += fmt::format("assumes      {}\n", printable(one));
  }
  if (result.verdict != Verdict::holds) return text;
  return text + coverage_text(coverage_of(result), std::string_view("not tried    ").size());
}

SharedCoverage coverage_of(const SweepResult& result) {
  std::vector<const CheckOutcome*> outcomes;
  for (const Climb& climb : result.climbs) {
    for (const Attempt* proof : judged_attempts(climb)) outcomes.push_back(&proof->outcome);
  }
  return coverage_in(outcomes);
}

std::string verdict_text(const SweepResult& result) {
  std::vector<std::string> parts;
  for (const Finding& one : result.findings) {
    parts.push_back(fmt::format("{} in {}{}", one.property().name,
                                steps_text(one.property().length()),
                                one.is_shortest ? "" : " (not proved shortest)"));
  }
  std::string text = fmt::format("VIOLATED: {}", fmt::join(parts, ", "));
  if (result.verdict == Verdict::incomplete) {
    text = "INCOMPLETE: " + result.reason;
  } else if (result.verdict == Verdict::expectation_not_met) {
    text = "EXPECTATION NOT MET: " + result.reason;
  } else if (result.verdict == Verdict::holds) {
    text =
        fmt::format("HOLDS within the proved bounds: {}", fmt::join(names_of(result, false), ", "));
    const std::vector<std::string> seen = names_of(result, true);
    if (!seen.empty()) text += fmt::format("; witnessed: {}", fmt::join(seen, ", "));
  }
  return printable(text) + (result.is_interrupted ? " (the sweep was interrupted)\n" : "\n") +
         worth_text(result);
}

std::string json_text(const SweepResult& result, const Invocation& invocation) {
  Json json = {{"schema", "scrutineer-sweep"},
               {"version", 1},
               {"verdict", verdict_name(result.verdict)},
               {"reason", result.reason.empty() ? Json() : Json(result.reason)}};
  for (const char* list : {"rungs", "findings", "notes"}) json[list] = Json::array();
  for (const Climb& climb : result.climbs) {
    for (const RungResult& one : climb.rungs) {
      json["rungs"].push_back({{"settings", object_of(climb.ladder.settings_of(one.rung, {}))},
                               {"fixed", object_of(climb.ladder.fixed)},
                               {"status", name_of(one.status)},
                               {"states", one.states},
                               {"seconds", one.seconds}});
    }
    for (const std::string& note : notes_of(climb)) json["notes"].push_back(note);
    for (const Margin& one : climb.margins) {
      const Json held = !one.held ? Json() : *one.held == no_bound ? Json("any") : Json(*one.held);
      json["margins"].push_back(
          {{"setting", one.key},
           {"varied", object_of(climb.ladder.varied)},
           {"holds", held},
           {"text", one.text},
           {"command", one.finding ? Json(command_text_of(*one.finding, invocation)) : Json()}});
    }
    if (climb.passing.empty()) continue;
    Assignments passing = climb.ladder.varied;
    passing.insert(passing.end(), climb.passing.begin(), climb.passing.end());
    json["passes_with"].push_back(object_of(passing));
  }
  for (const Finding& one : result.findings) {
    const auto write = one.attempt.check.method == Method::hunt ? hunt_json : report_json;
    json["findings"].push_back(
        {{"property", one.property().name},
         {"length", one.property().length()},
         {"shortest", one.is_shortest},
         {"needs", one.needs},
         {"unsure", one.unsure},
         {"advice", one.advice.empty() ? Json() : Json(one.advice)},
         {"command", command_text_of(one, invocation)},
         {"result", Json::parse(write(one.attempt.check, one.attempt.outcome, {}))}});
  }
  json["not_varied"] = object_of(invocation.not_varied);
  json["assumes"] = invocation.assumptions;
  json["no_proof_had"] = faults_left_out(result);
  if (const SharedCoverage coverage = coverage_of(result))
    json["coverage"] = coverage_json(*coverage);
  return json.dump(2, ' ', false, Json::error_handler_t::replace) + "\n";
}

namespace {

// The run that repeats a search. It allows all remarks but the doubts.
SuiteRun run_of(const Attempt& proof, const std::set<std::string>& doubts = {}) {
  const Check& check = proof.check;
  SuiteRun run;
  run.protocol = check.protocol;
  run.name = "sweep";
  for (const auto& [key, value] : proof.settings)
    run.name += printable(fmt::format("/{}={}", key, value));
  run.variant = check.variant;
  run.description = check.description;
  run.settings = check.settings;
  run.properties = check.properties;
  run.method = check.method;
  run.allowed = check.allowed;
  for (const Remark& one : proof.outcome.remarks) {
    if (!one.is_notice && !doubts.contains(one.subject)) run.allowed.insert(one.subject);
  }
  for (const CheckedProperty& one : proof.outcome.properties) {
    if (one.verdict != PropertyVerdict::expectation_not_met || doubts.contains(one.name)) continue;
    run.expectation.properties.push_back({one.name, one.verdict, std::nullopt});
  }
  return run;
}

}  // namespace

std::vector<ProvedRun> proved_runs(const SweepResult& result) {
  std::vector<ProvedRun> all;
  for (const Climb& climb : result.climbs) {
    for (const RungResult& one : climb.rungs) {
      const auto is_larger = [&](const RungResult& other) {
        return &other != &one && other.is_judged && includes(other.rung, one.rung);
      };
      if (!one.is_judged || std::ranges::any_of(climb.rungs, is_larger)) continue;
      if (climb.ladder.has_margins && one.status != Status::proved) continue;
      all.push_back({run_of(*one.proof, climb.doubts), &*one.proof});
    }
  }
  return all;
}

std::string gate_text(const std::vector<ProvedRun>& runs, const std::string& file) {
  std::string text = printable(fmt::format("gate         {} checks these bounds, and no others:",
                                           file == "-" ? "the suite" : file));
  for (const ProvedRun& one : runs) text += "\n               " + bounds_text(*one.proof);
  return text + '\n';
}

SuiteReport suite_report_of(const SweepResult& result, const Check& check) {
  SuiteReport report;
  report.suite.title = "sweep of " + check.variant;
  const auto add = [&](const SuiteRun& run, const Attempt& attempt) {
    report.suite.runs.push_back(run);
    CheckOutcome outcome = attempt.outcome;
    for (Remark& one : outcome.remarks) one.is_allowed = run.allowed.contains(one.subject);
    outcome.verdict = earned_verdict(outcome);
    report.results.push_back(compared_result(run, std::move(outcome), attempt.check.reductions,
                                             attempt.check.limits, false, {}));
  };
  for (const Finding& one : result.findings) {
    SuiteRun run = run_of(one.attempt);
    run.name += printable("/" + one.property().name);
    add(run, one.attempt);
  }
  for (const ProvedRun& one : proved_runs(result)) add(one.run, *one.proof);
  if (result.reason.empty()) return report;
  report.suite.runs.push_back(run_of({{}, check, {}}));
  RunResult& open = report.results.emplace_back();
  open.status = result.verdict == Verdict::incomplete ? RunStatus::undecided : RunStatus::failed;
  open.reason = result.reason;
  return report;
}

}  // namespace scrutineer::sweep
