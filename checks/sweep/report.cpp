#include "checks/sweep/report.h"

#include <algorithm>
#include <array>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "checks/report/json.h"
#include "checks/report/partitions.h"
#include "checks/report/simulated.h"
#include "checks/report/summary_lines.h"
#include "checks/subject/basis.h"
#include "checks/sweep/offer.h"
#include "checks/sweep/proved_runs.h"
#include "model/time_settings.h"
#include "model/user_text.h"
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

// The JSON keeps the names above, since programs read them.
std::string_view label_of(Status status) {
  return status == Status::hunted ? "partly searched" : name_of(status);
}

// The report shows only the largest bounds that were proved or hunted, and only the smallest bounds
// that were violated or not tried.
bool is_worth_showing(const ResultTable& table, const BoundsResult& result) {
  if (result.status == Status::refused) return false;
  const bool is_done = result.status == Status::proved || result.status == Status::hunted;
  return std::ranges::none_of(table.results, [&](const BoundsResult& other) {
    if (&other == &result || other.status != result.status) return false;
    return is_done ? other.bounds.includes(result.bounds) : result.bounds.includes(other.bounds);
  });
}

// For example, the short heading of "max_write_failures" is "writes".
std::string heading_of(const BoundsPlan& plan, const Axis& axis, bool is_short) {
  std::string heading = axis.keys.size() > 1 ? "max_inputs" : printable(axis.key());
  if (!is_short || &axis == &plan.servers()) return heading;
  if (!heading.starts_with("max_")) return heading.substr(0, heading.find('_'));
  heading.erase(0, std::string_view("max_").size());
  if (heading.ends_with("_failures")) heading.replace(heading.find('_'), heading.npos, "s");
  return heading;
}

std::string results_text(const ResultTable& table, bool has_short_headings) {
  const auto heading = [&](const Axis& axis) {
    return heading_of(table.plan, axis, has_short_headings);
  };
  const bool has_hunts =
      std::ranges::count(table.results, Status::hunted, &BoundsResult::status) > 0;
  const std::size_t status_width = has_hunts ? label_of(Status::hunted).size() : 11;
  const auto line = [&](std::string_view status, const auto& cell, std::string_view states,
                        std::string_view time) {
    std::string text = fmt::format("{:<{}}", status, status_width);
    for (const Axis& axis : table.plan.axes) {
      text += fmt::format("  {:>{}}", cell(axis), heading(axis).size());
    }
    text += fmt::format("  {:>11}  {:>7}", states, time);
    return text.erase(text.find_last_not_of(' ') + 1) + "\n";
  };
  std::string text = line("", heading, "states", "time");
  for (const Status status :
       {Status::violated, Status::proved, Status::hunted, Status::not_tried}) {
    std::vector<const BoundsResult*> shown;
    for (const BoundsResult& one : table.results) {
      if (one.status == status && is_worth_showing(table, one)) shown.push_back(&one);
    }
    std::ranges::sort(shown, {}, &BoundsResult::bounds);
    for (const BoundsResult* one : shown) {
      const auto value = [&](const Axis& axis) {
        return axis.text_at(one->bounds.position_on(axis));
      };
      const bool has_cost = status != Status::not_tried;
      text += line(label_of(status), value, has_cost ? count_text(one->states) : "",
                   has_cost ? fmt::format("{:.1f} s", one->seconds) : "");
    }
  }
  return text;
}

// Falls back to short headings if the table is too wide, since wrapped lines are hard to read.
std::string results_text(const ResultTable& table) {
  constexpr std::size_t columns_max = 100;
  const std::string text = results_text(table, table.plan.has_short_headings);
  return text.find('\n') <= columns_max ? text : results_text(table, true);
}

// Returns the warnings, and each "never seen" remark that all of the proofs have.
std::vector<std::string> urgent_remarks_in(const std::vector<const BoundsResult*>& proofs) {
  std::vector<std::string> texts;
  if (proofs.empty()) return texts;
  for (const Remark& remark : proofs.back()->proof->attempt.outcome.remarks) {
    const auto has_it = [&](const BoundsResult* one) {
      const std::vector<Remark>& all = one->proof->attempt.outcome.remarks;
      return std::ranges::count(all, remark.subject, &Remark::subject) > 0;
    };
    const bool is_open =
        remark.kind == Remark::Kind::never_seen && std::ranges::all_of(proofs, has_it);
    if (is_open || remark.kind == Remark::Kind::warning) texts.push_back(remark.text);
  }
  return texts;
}

// Returns notes on the settings that the sweep has changed, and the bounds that it could not check.
std::vector<std::string> notes_on_plan(const ResultTable& table) {
  std::vector<std::string> notes = table.plan.notes;
  std::set<std::string> refused;
  for (const BoundsResult& one : table.results) {
    if (one.status != Status::refused || !refused.insert(one.refusal.what).second) continue;
    notes.push_back(fmt::format("{} cannot be checked: {}", one.refusal.what, one.refusal.why));
  }
  return notes;
}

// Returns all notes that the full report prints below the table.
std::vector<std::string> notes_of(const ResultTable& table) {
  std::vector<std::string> notes = notes_on_plan(table);
  // Several proofs may have the same caveat, so each topic is listed once.
  std::set<std::string> noted;
  for (const BoundsResult* one : table.validated_results()) {
    for (const Remark& remark : one->proof->attempt.outcome.remarks) {
      if (remark.kind != Remark::Kind::caveat) continue;
      if (noted.insert(remark.topic).second) notes.push_back(remark.text);
    }
  }
  std::ranges::move(urgent_remarks_in(table.validated_results()), std::back_inserter(notes));
  return notes;
}

// Describes the cheapest bounds with this status, as in "servers 4, max_term 2; 3 more". Returns ""
// if there are none.
std::string smallest_text(const ResultTable& table, Status status) {
  std::vector<const BoundsResult*> shown;
  for (const BoundsResult& one : table.results) {
    if (one.status == status) shown.push_back(&one);
  }
  if (shown.empty()) return "";
  Assignments nonzero;
  for (const Axis& axis : table.plan.axes) {
    const std::string value = axis.text_at(shown[0]->bounds.position_on(axis));
    if (shown[0]->bounds.value_on(axis) != 0)
      nonzero.emplace_back(heading_of(table.plan, axis, false), value);
  }
  return text_of(nonzero) + (shown.size() > 1 ? fmt::format("; {} more", shown.size() - 1) : "");
}

std::string not_varied_text(const Invocation& invocation) {
  if (invocation.not_varied.empty()) return "";
  std::vector<std::string> parts;
  for (const auto& [key, value] : invocation.not_varied) {
    parts.push_back(fmt::format("{}={}", key, value));
  }
  return labelled("only with",
                  fmt::format("{}; 'list settings' explains them; --vary NAME tries other values",
                              fmt::join(parts, ", ")));
}

std::vector<std::string> faults_left_out(const SweepResult& result) {
  std::vector<const Check*> checks;
  for (const ProvedRun& one : proved_runs(result)) checks.push_back(&one.proof->check);
  return sweep::faults_left_out(checks);
}

std::set<std::string> fixed_choices_in(const SweepResult& result) {
  std::set<std::string> all;
  for (const ProvedRun& one : proved_runs(result)) {
    if (const auto& basis = one.proof->outcome.basis)
      all.insert(basis->fixed_choices().begin(), basis->fixed_choices().end());
  }
  return all;
}

// A hunt may have run the code that these searches have missed, so the text names them.
std::string coverage_lines(const SweepResult& result, std::size_t shown_max) {
  const auto is_simulated = [](const ResultTable& one) { return !one.simulations.empty(); };
  // Beside a proof, the user wants to know which code that proof has not seen.
  if (result.verdict == Verdict::holds)
    return coverage_text(coverage_of(result, false), label_width, shown_max,
                         "the searches up to the last proof");
  if (std::ranges::none_of(result.tables, is_simulated)) return "";
  return coverage_text(
      coverage_of(result), label_width, shown_max,
      proved_runs(result).empty() ? "the simulated runs" : "the simulated runs and some searches");
}

// An obstacle may quote a kilobyte of messages, which only the full report prints.
constexpr std::string_view beginning_of_json = "{\"";

std::string reason_text(const SweepResult& result) {
  const std::size_t json = result.reason.find(beginning_of_json);
  if (json == std::string::npos || !result.reason.ends_with(result.search_obstacle) ||
      result.search_obstacle.empty())
    return result.reason;
  const std::size_t sentence = result.reason.rfind(". ", json);
  return result.reason.substr(0, std::min(sentence, json)) + "... (--full has the rest)";
}

// Returns the lines below the verdict.
std::string verdict_details(const SweepResult& result) {
  std::string text;
  for (const Finding& one : result.findings) {
    if (!one.advice.empty() && text.empty()) text = fmt::format("  {}\n", one.advice);
  }
  ViolationList others;
  for (const Finding& one : result.findings) others.leave_out(one.property());
  for (const Finding& one : result.others) others.add(one.property());
  if (const std::string list = others.text(); !list.empty())
    text += fmt::format("  also violated: {}\n", printable(list));
  if (!result.findings.empty()) {
    const Finding& first = result.findings[0];
    // Hardly anybody breaks a rule of votes by design.
    const BoundsPlan& plan = result.tables.at(0).plan;
    if (first.cause && first.attempt.check.protocol->has_simulator() &&
        (plan.has_margins || plan.lacks_terms))
      text += fmt::format("  if it is by design: --accept {}\n", shell_word(first.cause->name()));
    return text;
  }
  if (result.verdict == Verdict::sampled && proved_runs(result).empty())
    return text + "  nothing is proved" +
           (result.search_obstacle.empty() ? "; --prove asks for a proof\n" : "\n");
  for (const ProvedRun& one : proved_runs(result)) {
    text +=
        fmt::format("  {}proved with {}\n", result.tables[0].plan.lacks_terms ? "no_panic is " : "",
                    bounds_text(*one.proof));
  }
  std::set<std::string> partitions;
  for (const ProvedRun& one : proved_runs(result)) {
    if (one.proof->check.protocol->runs_code()) continue;
    for (const std::string& line : partition_lines(one.proof->check, one.proof->outcome))
      partitions.insert(line);
  }
  for (const std::string& line : partitions) text += fmt::format("  {}\n", line);
  const std::vector<std::string> faults = faults_left_out(result);
  return faults.empty() ? text : text + fmt::format("  no proof had {}\n", fmt::join(faults, ", "));
}

std::string remark_on_length(const Finding& finding) {
  const Check& check = finding.attempt.check;
  if (check.method == Method::simulate)
    return fmt::format(" (found in simulated run {})", count_text(check.simulation.runs));
  return finding.is_shortest ? "" : " (not proved shortest)";
}

std::string sampled_verdict(const SweepResult& result) {
  std::uint64_t runs = 0;
  for (const ResultTable& table : result.tables) {
    for (const Attempt& one : table.simulations) runs += one.outcome.simulated->runs;
  }
  const Check& check = result.tables.at(0).simulations.at(0).check;
  std::vector<std::string> names = check.properties.asked();
  std::erase_if(names, [&](const std::string& name) {
    const auto text = std::ranges::find(check.protocol->properties, name, &PropertyText::name);
    return text != check.protocol->properties.end() && text->kind == PropertyKind::reachable;
  });
  return fmt::format("PASSED (sampled): {} with faults met no bug; checked: {}",
                     count_text(runs, "run", "runs"), fmt::join(names, ", "));
}

std::vector<std::string> names_of(const SweepResult& result, bool are_witnesses) {
  std::vector<std::string> names;
  for (const ResultTable& table : result.tables) {
    for (const BoundsResult* proved : table.validated_results()) {
      for (const CheckedProperty& one : proved->proof->attempt.outcome.properties) {
        const bool is_new = std::ranges::count(names, one.name) == 0;
        const bool is_of_kind = (one.kind == PropertyKind::reachable) == are_witnesses;
        if (is_new && is_of_kind && one.verdict == PropertyVerdict::holds)
          names.push_back(one.name);
      }
    }
  }
  return names;
}

}  // namespace

Json Invocation::json_of(const Assignments& values) const {
  Json json = Json::object();
  for (const auto& [key, value] : values) {
    const Json typed = Json::parse(value, nullptr, false);
    json[stored_key(settings, key)] = typed.is_number() || typed.is_boolean() ? typed : Json(value);
  }
  return json;
}

std::vector<std::string> Invocation::target_for(const Check& check, Assignments changes) const {
  // Only a simulation takes a time between two ticks, so a search gets it rounded.
  const GivenTimes& given = check.simulation.given_times;
  const GivenTimes exact = check.method == Method::simulate ? given : GivenTimes();
  const SettingTable table = check.settings.table();
  for (const auto& [key, time] : given) {
    const int ticks = check.settings[key];
    if (!has_key(changes, key) && ticks * tick_of(setting_named(table, key)).value() != time)
      changes.emplace_back(key, std::to_string(ticks));
  }
  std::vector<std::string> words = target;
  for (const auto& [key, value] : changes) {
    // A margin's finding may exceed a bound that the user has set, so its value replaces the
    // user's.
    const auto typed = std::ranges::adjacent_find(words, [&key = key](auto& flag, auto& word) {
      return flag == "--set" && word.starts_with(key + "=");
    });
    if (typed != words.end()) words.erase(typed, typed + 2);
    words.insert(words.end(), {"--set", key + "=" + text_with_unit(table, key, value, exact)});
  }
  return words;
}

std::vector<std::string> command_for(const Finding& finding, const Invocation& invocation) {
  const Check& check = finding.attempt.check;
  const std::shared_ptr<const LivenessResult>& sample = finding.property().liveness;
  std::vector<std::string> words = {invocation.program,
                                    check.method == Method::hunt && !sample ? "hunt" : "check"};
  if (check.method == Method::simulate) words.back() = "simulate";
  // Only a sweep tells the limits of a lease from its bugs.
  if (check.simulation.allows_limits) words.back() = "sweep";
  std::ranges::move(invocation.target_for(check, finding.attempt.settings),
                    std::back_inserter(words));
  if (check.method == Method::simulate) {
    // Each finding steers the later runs, so the command has to ask the same properties.
    for (const std::string& name : check.properties.asked()) {
      if (!invocation.has_usual_properties &&
          !(check.simulation.allows_limits && name == recovers_name))
        words.insert(words.end(), {"--property", asked_as(check.protocol->properties, name)});
    }
    words.insert(words.end(), {"--seed", std::to_string(check.simulation.seed), "--continue"});
    if (!check.simulation.allows_limits)
      words.insert(words.end() - 1, {"--walks", std::to_string(check.simulation.runs)});
    return words;
  }
  words.insert(words.end(),
               {"--property", asked_as(check.protocol->properties, finding.property().name)});
  if (const LivenessQuestion* const walks = check.properties.recovery()) {
    if (!sample) words.insert(words.end(), {"--property", walks->name()});
    if (walks->seed != usual_seed)
      words.insert(words.end(), {"--seed", std::to_string(walks->seed)});
    if (sample && sample->situations > usual_situations)
      words.insert(words.end(), {"--situations", std::to_string(sample->situations)});
  }
  if (check.method == Method::cover) words.insert(words.end(), {"--search", "cover"});
  if (finding.follows_panic) words.emplace_back("--continue");
  return words;
}

std::string command_line_for(const Finding& finding, const Invocation& invocation) {
  std::vector<std::string> command = command_for(finding, invocation);
  for (std::string& word : command) word = shell_word(word);
  return fmt::format("{}", fmt::join(command, " "));
}

std::string needs_text(const Finding& finding) {
  std::vector<std::string> sure, unsure;
  for (const Need& one : finding.needs) (one.is_sure ? sure : unsure).push_back(one.text);
  if (finding.needs.empty()) sure.emplace_back("nothing unusual");
  const std::string others = fmt::format("{}, which the bug may not need", fmt::join(unsure, ", "));
  if (sure.empty()) return fmt::format("the run has  {}\n", others);
  return fmt::format("needs        {}{}\n", fmt::join(sure, ", "),
                     unsure.empty() ? "" : "; the run also has " + others);
}

// The simulation's section may have a warning already.
void add_warnings(const Invocation& invocation, std::string& text) {
  for (const std::string& one : invocation.warnings) {
    if (const std::string lines = labelled("warning", one); text.find(lines) == std::string::npos)
      text += lines;
  }
}

std::string table_text(const SweepResult& result, const Invocation& invocation) {
  std::string text;
  for (const ResultTable& table : result.tables) {
    if (!table.plan.varied.empty()) text += fmt::format("with {}\n", text_of(table.plan.varied));
    text += results_text(table);
    text += fmt::format("fixed        {}\n", text_of(table.plan.fixed));
    for (const std::string& note : notes_of(table))
      text += fmt::format("note         {}\n", printable(note));
    for (const auto& one : table.sections) text += one->full_text();
  }
  const auto has_proof = [](const ResultTable& one) { return !one.validated_results().empty(); };
  if (!result.closed.empty() && std::ranges::any_of(result.tables, has_proof)) {
    text += "note         a proof leaves out the properties that had a finding before it\n";
  }
  add_warnings(invocation, text);
  text += "not tried    any larger bounds\n";
  if (!result.findings.empty() || reason_text(result) != result.reason)
    text += labelled("no search", result.search_obstacle);
  text += not_varied_text(invocation);
  text += labelled("one outcome", fixed_choices_text(fixed_choices_in(result), false));
  for (const std::string& one : invocation.relies_on) text += labelled("assumes", one);
  for (const std::string& one : invocation.assumptions) text += labelled("assumes", one);
  constexpr std::size_t branches_max = 5;
  return text + coverage_lines(result, branches_max);
}

std::string summary_text(const SweepResult& result, const Invocation& invocation) {
  const bool has_finding = !result.findings.empty();
  std::string text;
  const bool is_only_sample = result.verdict == Verdict::sampled && proved_runs(result).empty();
  constexpr std::size_t branches_max = 2;
  std::size_t caveats = 0;
  for (const ResultTable& table : result.tables) {
    std::string own;
    for (const auto& one : table.sections) {
      if (!has_finding || !one->margin_texts().empty()) own += one->text();
    }
    if (!has_finding && result.search_obstacle.empty() && !is_only_sample) {
      std::vector<std::string> notes = notes_on_plan(table);
      std::ranges::move(urgent_remarks_in(table.validated_results()), std::back_inserter(notes));
      for (const std::string& note : notes) {
        if (std::ranges::count(invocation.warnings, note) == 0) own += labelled("note", note);
      }
      caveats += notes_of(table).size() - notes.size();
      const std::string untried = smallest_text(table, Status::not_tried);
      const std::string hunted = smallest_text(table, Status::hunted);
      if (!hunted.empty()) own += labelled("not proved", "partly searched: " + hunted);
      own += labelled(name_of(Status::not_tried),
                      untried + (untried.empty() ? "" : "; ") + "any larger bounds");
    }
    if (!own.empty() && !table.plan.varied.empty())
      text += fmt::format("with {}\n", text_of(table.plan.varied));
    text += own;
  }
  for (const std::string& one : invocation.relies_on) text += labelled("assumes", one);
  add_warnings(invocation, text);
  if (has_finding && result.wants_proof) text += labelled("no search", result.search_obstacle);
  if (has_finding) return text;
  if (is_only_sample) return text + coverage_lines(result, branches_max);
  text += not_varied_text(invocation);
  text += labelled("one outcome", fixed_choices_text(fixed_choices_in(result), true));
  text +=
      labelled("rests on",
               fmt::format("{} and {}; --full lists them, and all bounds",
                           count_text(invocation.assumptions.size(), "assumption", "assumptions"),
                           count_text(caveats, "remark", "remarks")));
  return text + coverage_lines(result, branches_max);
}

std::vector<std::string> margin_texts(const SweepResult& result) {
  std::vector<std::string> texts;
  for (const ResultTable& table : result.tables) {
    for (const auto& one : table.sections)
      std::ranges::move(one->margin_texts(), std::back_inserter(texts));
  }
  return texts;
}

SharedCoverage coverage_of(const SweepResult& result, bool counts_simulation) {
  std::vector<const CheckOutcome*> outcomes;
  for (const ResultTable& table : result.tables) {
    for (const BoundsResult* one : table.validated_results())
      outcomes.push_back(&one->proof->attempt.outcome);
    for (const Attempt& one : table.simulations) {
      if (counts_simulation) outcomes.push_back(&one.outcome);
    }
  }
  return coverage_in(outcomes);
}

std::string causes_text(const SweepResult& result) {
  std::vector<std::string> lines;
  for (const auto* list : {&result.findings, &result.others}) {
    for (const Finding& one : *list) {
      if (!one.cause) continue;
      std::string& line = lines.emplace_back(cause_text(*one.cause));
      // The report shows no run of these findings, so only their faults hint at their causes.
      constexpr std::size_t faults_max = 2;  // More of them come from a run that was not shrunk.
      if (list == &result.findings || one.needs.empty() || one.needs.size() > faults_max) continue;
      std::vector<std::string> faults;
      for (const Need& need : one.needs) faults.push_back(need.text);
      if (faults.size() > 1 || !line.ends_with(faults[0]))
        line += fmt::format(" (with {})", fmt::join(faults, ", "));
    }
  }
  const std::string text = findings_text(lines);
  if (text.empty() || result.others.empty()) return text;
  return text +
         labelled("", "one bug may cause several: fix the first, or add --continue to see each");
}

std::string verdict_text(const SweepResult& result) {
  ViolationList violations;
  for (const Finding& one : result.findings) violations.add(one.property(), remark_on_length(one));
  std::string text = "VIOLATED: " + violations.text();
  if (result.verdict == Verdict::incomplete) {
    text = "INCOMPLETE: " + reason_text(result);
  } else if (result.verdict == Verdict::expectation_not_met) {
    text = "EXPECTATION NOT MET: " + result.reason;
  } else if (result.verdict == Verdict::sampled) {
    text = sampled_verdict(result);
  } else if (result.verdict == Verdict::holds) {
    text =
        fmt::format("HOLDS within the proved bounds: {}", fmt::join(names_of(result, false), ", "));
    const std::vector<std::string> seen = names_of(result, true);
    if (!seen.empty()) text += fmt::format("; witnessed: {}", fmt::join(seen, ", "));
  }
  return printable(text) + (result.is_interrupted ? " (the sweep was interrupted)\n" : "\n") +
         verdict_details(result);
}

std::string json_text(const SweepResult& result, const Invocation& invocation) {
  Json json = {{"schema", "scrutineer-sweep"},
               {"version", 1},
               {"verdict", verdict_name(result.verdict)},
               {"reason", result.reason.empty() ? Json() : Json(result.reason)}};
  for (const char* list : {"rungs", "findings", "notes"}) json[list] = Json::array();
  for (const ResultTable& table : result.tables) {
    for (const BoundsResult& one : table.results) {
      json["rungs"].push_back(
          {{"settings", invocation.json_of(table.plan.settings_of(one.bounds, {}))},
           {"fixed", invocation.json_of(table.plan.fixed)},
           {"status", name_of(one.status)},
           {"states", one.states},
           {"seconds", one.seconds}});
    }
    for (const std::string& note : notes_of(table)) json["notes"].push_back(note);
    for (const auto& one : table.sections) one->add_to(json, invocation);
  }
  for (const Finding& one : result.findings) {
    const auto write = can_prove(one.attempt.check.method) ? report_json : hunt_json;
    std::vector<std::string> needs, unsure;
    for (const Need& need : one.needs) {
      needs.push_back(need.in_json);
      if (!need.is_sure) unsure.push_back(need.in_json);
    }
    json["findings"].push_back(
        {{"property", one.property().name},
         {"length", one.property().length()},
         {"shortest", one.is_shortest},
         {"needs", needs},
         {"unsure", unsure},
         {"advice", one.advice.empty() ? Json() : Json(one.advice)},
         {"command", command_line_for(one, invocation)},
         {"result", Json::parse(write(one.attempt.check, one.attempt.outcome, {}))}});
    if (one.cause) json["findings"].back().update(cause_json(*one.cause));
  }
  json["also_violated"] = Json::array();
  for (const Finding& one : result.others) {
    json["also_violated"].push_back({{"property", one.property().name},
                                     {"length", one.property().length()},
                                     {"command", command_line_for(one, invocation)}});
    if (one.cause) json["also_violated"].back().update(cause_json(*one.cause));
  }
  json["not_varied"] = invocation.json_of(invocation.not_varied);
  json["assumes"] = invocation.assumptions;
  for (const std::string& one : invocation.relies_on) json["assumes"].push_back(one);
  if (!invocation.warnings.empty()) json["warnings"] = invocation.warnings;
  if (!result.search_obstacle.empty()) json["search_obstacle"] = result.search_obstacle;
  json["fixed_choices"] = fixed_choices_in(result);
  json["no_proof_had"] = faults_left_out(result);
  if (const SharedCoverage coverage = coverage_of(result))
    json["coverage"] = coverage_json(*coverage);
  return json.dump(2, ' ', false, Json::error_handler_t::replace) + "\n";
}

}  // namespace scrutineer::sweep
