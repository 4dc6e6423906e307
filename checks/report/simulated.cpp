#include "checks/report/simulated.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "checks/report/summary_lines.h"
#include "model/user_text.h"
#include "traces/formats/source.h"
#include "traces/formats/text/line.h"
#include "traces/text/amounts.h"

namespace scrutineer {
namespace {

using simulation::simulated_time_text;

std::string durations_text(const simulation::Durations& all) {
  return fmt::format("{} (median), {} at worst", simulated_time_text(all.median()),
                     simulated_time_text(all.worst()));
}

nlohmann::ordered_json durations_json(const simulation::Durations& all) {
  if (all.count() == 0) return {};
  return {{"median", all.median()}, {"worst", all.worst()}, {"samples", all.count()}};
}

// Returns the remarks of the runs, and remarks on what has gone wrong in them.
std::vector<Remark> remarks_of(const simulation::Tally& tally) {
  std::vector<Remark> all = tally.remarks;
  const auto add = [&](const simulation::Mishaps& mishaps, std::string_view what) {
    if (mishaps.count == 0) return;
    const std::string text = fmt::format("{} {}: {}", count_text(mishaps.count, "run", "runs"),
                                         what, mishaps.first_reason);
    all.push_back({.subject = "", .text = text, .kind = Remark::Kind::warning});
  };
  add(tally.void_runs, "ended early");
  add(tally.undecided, "may not recover, but that is not confirmed");
  add(tally.unconfirmed, "may show a bug");
  for (const auto& [name, why] : tally.vacuous)
    all.push_back({.subject = "", .text = why, .kind = Remark::Kind::warning});
  if (!tally.untested.empty())
    all.push_back(
        notice("", fmt::format("no simulated run has tested {}", fmt::join(tally.untested, ", "))));
  return all;
}

std::string figures_text(const simulation::Tally& tally, bool is_full) {
  std::string text;
  for (const simulation::Figure& row : simulation::figure_rows) {
    if (!tally.figures.contains(row.name)) continue;
    const double value = tally.figures.at(row.name);
    if (row.kind != simulation::Figure::Kind::margin) {
      const bool is_shown = is_full || row.name == "failover_after_stop" ||
                            (row.name == "leaked_threads" && value > 0);
      if (row.name == "overlap_after_loss" && value > 0)
        text += labelled("limit", row.text_with(value));
      else if (is_shown)
        text += labelled("measured", row.text_with(value));
      continue;
    }
    const auto limit = tally.overlaps_at.find(row.name);
    const std::string survived = value > 0 ? fmt::format("survives {:g} s; ", value) : "";
    text +=
        labelled("margin", fmt::format("{}: {}{}", row.words, survived,
                                       limit == tally.overlaps_at.end()
                                           ? "longer ones were not tried"
                                           : fmt::format("two leaders at {:g} s", limit->second)));
  }
  if (tally.session_overlaps.count() > 0) {
    text += labelled("limit", fmt::format("{}; two nodes then lead for up to {} in these runs",
                                          tally.accepts_outages
                                              ? "a leader outlasts its lease after a failed call"
                                              : "the lease goes with its session or connection",
                                          simulated_time_text(tally.session_overlaps.worst())));
  }
  for (const std::string& name : tally.accepted) text += labelled("accepted", name);
  return text;
}

}  // namespace

std::string effort_text(const simulation::Tally& tally) {
  std::uint64_t faults = 0;
  for (const auto& [name, count] : tally.faults) faults += count;
  return fmt::format("{}, {}, {}, {} of simulated time", count_text(tally.runs, "run", "runs"),
                     count_text(tally.elections, "election", "elections"),
                     count_text(faults, "fault", "faults"), simulated_time_text(tally.seconds));
}

std::string tally_text(const simulation::Tally& tally, bool is_full) {
  if (!tally.obstacle.empty()) return labelled("simulated", "nothing: " + tally.obstacle);
  std::string text = labelled("simulated", effort_text(tally));
  if (is_full) {
    std::vector<std::string> parts = {"events " + count_text(tally.events)};
    for (const auto& [name, count] : tally.faults)
      parts.push_back(fmt::format("{} {}", name, count_text(count)));
    text += labelled("", fmt::to_string(fmt::join(parts, ", ")));
  }
  if (tally.writes + tally.reads > 0) {
    text += labelled("clients", fmt::format("{} and {} succeeded in these runs",
                                            count_text(tally.writes, "write", "writes"),
                                            count_text(tally.reads, "read", "reads")));
  }
  if (tally.failover.count() > 0)
    text +=
        labelled("failover", "a lost leader is replaced after " + durations_text(tally.failover));
  if (tally.resignation.count() > 0)
    text += labelled("cut off",
                     "a leader that is cut off resigns after " + durations_text(tally.resignation));
  if (is_full && tally.vacancy.count() > 0)
    text += labelled("no leader", "after the faults, for " + durations_text(tally.vacancy));
  text += figures_text(tally, is_full);
  for (const Remark& one : remarks_of(tally)) {
    const bool is_warning = one.kind == Remark::Kind::warning;
    if (is_full || one.kind != Remark::Kind::caveat)
      text += labelled(is_warning ? "warning" : "note", one.text);
  }
  return text;
}

std::string assumptions_text(const simulation::Tally& tally) {
  std::string text;
  for (const std::string& one : tally.relies_on) text += labelled("assumes", one);
  return text;
}

nlohmann::ordered_json tally_json(const simulation::Tally& tally) {
  std::vector<std::string> warnings, remarks;
  for (const Remark& one : remarks_of(tally))
    (one.kind == Remark::Kind::warning ? warnings : remarks).push_back(one.text);
  if (!tally.obstacle.empty()) remarks.push_back(tally.obstacle);
  return {{"runs", tally.runs},
          {"events", tally.events},
          {"elections", tally.elections},
          {"leader_changes", tally.leader_changes},
          {"faults", tally.faults},
          {"simulated_seconds", tally.seconds},
          {"recovered", tally.recovered},
          {"writes", tally.writes},
          {"reads", tally.reads},
          {"failover", durations_json(tally.failover)},
          {"resignation", durations_json(tally.resignation)},
          {"vacancy", durations_json(tally.vacancy)},
          {"achieved", tally.achieved},
          {"figures", tally.figures},
          {"overlaps_at", tally.overlaps_at},
          {"session_overlap", durations_json(tally.session_overlaps)},
          {"accepted", tally.accepted},
          {"assumes", tally.relies_on},
          {"warnings", warnings},
          {"remarks", remarks}};
}

std::string simulated_verdict(const CheckOutcome& outcome,
                              std::span<const simulation::Found> findings, std::uint64_t seed,
                              bool is_answer) {
  const std::string runs = count_text(outcome.simulated->runs, "run", "runs");
  if (findings.empty()) {
    const std::string end =
        is_limit(outcome.stop) ? "; " + WorkStopped{outcome.stop, "first"}.text() : "";
    return fmt::format("{}: {} met no violation{}; nothing is proved\n  sampled with --seed {}\n",
                       is_answer ? "SAMPLED" : "INCOMPLETE", runs, end, seed);
  }
  ViolationList violations;
  for (const simulation::Found& one : findings) violations.add(one.property);
  return fmt::format(
      "VIOLATED: {}; found at random; not known to be the shortest\n  in {} with --seed {}{}\n",
      printable(violations.text()), runs, seed,
      findings[0].advice.empty() ? "" : "; " + findings[0].advice);
}

std::string cause_text(const Cause& cause) {
  if (cause.ignores_line && cause.harm != Harm::panic)
    return fmt::format("{}: {}", name_of(cause.harm), cause.symptom);
  // "no leader: recovers" would read as if the cluster did.
  if (cause.property == recovers_name && !cause.symptom.empty()) {
    return fmt::format("{}: {}{}", name_of(cause.harm), cause.symptom,
                       cause.line ? ", at " + place_text(*cause.line) : "");
  }
  const bool has_message = !cause.panic.empty() && !cause.ignores_line;
  return fmt::format("{}: {}{}{}{}{}", name_of(cause.harm), cause.property,
                     cause.line ? " at " + place_text(*cause.line) : "",
                     cause.caller() ? ", called from " + place_text(*cause.caller()) : "",
                     cause.symptom.empty() ? "" : "; " + cause.symptom,
                     has_message ? fmt::format("; \"{}\"", cut_to(cause.panic, 80)) : "");
}

std::string findings_text(std::span<const std::string> findings) {
  if (findings.size() < 2) return "";
  std::string text;
  for (std::size_t k = 0; k < findings.size(); ++k)
    text += labelled(k == 0 ? "findings" : "", fmt::format("{}. {}", k + 1, findings[k]));
  return text;
}

nlohmann::ordered_json cause_json(const Cause& cause) {
  nlohmann::ordered_json json = {{"cause", cause.name()},
                                 {"harm", name_of(cause.harm)},
                                 {"place", nullptr},
                                 {"symptom", nullptr}};
  if (cause.line) json["place"] = place_text(*cause.line);
  if (!cause.symptom.empty()) json["symptom"] = cause.symptom;
  return json;
}

}  // namespace scrutineer
