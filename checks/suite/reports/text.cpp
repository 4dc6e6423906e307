// The results of a suite on a terminal.
#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/report/partitions.h"
#include "checks/report/text.h"
#include "checks/suite/reports/suite_report.h"
#include "model/user_text.h"
#include "traces/formats/source.h"
#include "traces/text/amounts.h"

namespace scrutineer {
namespace {

std::string upper(std::string_view text) {
  std::string result(text);
  for (char& c : result) {
    if (c >= 'a' && c <= 'z') c = static_cast<char>(c - 'a' + 'A');
  }
  return result;
}

bool has_trace(const RunResult& result, const Bug& bug) {
  return bug.standing == BugStanding::fresh && is_reported(result, bug);
}

std::string bug_text(const RunResult& result, const Bug& bug, bool has_baseline) {
  const std::string head = fmt::format(
      "      {} {}", upper(standing_name(bug.standing, has_baseline)), printable(bug.fingerprint));
  if (has_trace(result, bug)) return head + "\n";
  return fmt::format("{}: it says that {}\n", head,
                     printable(result.outcome->properties.at(bug.outcome).sentence));
}

// Runs with other bounds reach one bug by other steps, but their traces blame the same line.
std::string cause_of(const Bug& bug) {
  const std::optional<Site>& site = bug.story.explanation.site;
  if (site && !site->definition.empty())
    return place_text({site->file, site->definition.begin()->first});
  return site ? place_text(*site) : bug.story.is_of_code ? bug.property : bug.fingerprint;
}

// An old leader may wait at several lines, and each run blames the one that it sees best.
bool waits_in(const Bug& bug, const Bug& other) {
  const std::optional<Site>& site = bug.story.explanation.site;
  return site && site->is_wait() && other.story.timeline &&
         std::ranges::any_of(other.story.timeline->events,
                             [&](const auto& one) { return one.line && one.line->is_at(*site); });
}

// The cause that most runs have met comes last, since a reader sees that screen.
std::string traces_text(const SuiteReport& report) {
  struct Group {
    std::string cause;
    const Bug* bug;
    std::string run;
    std::set<std::size_t> runs = {};
  };
  const auto seconds_of = [](const Bug& one) {
    return one.story.timeline ? one.story.timeline->end : 0;
  };
  std::vector<Group> groups;
  for (std::size_t k = 0; k < report.results.size(); ++k) {
    for (const Bug& bug : report.results[k].bugs) {
      if (!has_trace(report.results[k], bug)) continue;
      auto group = std::ranges::find_if(groups, [&](const Group& one) {
        return one.cause == cause_of(bug) || waits_in(bug, *one.bug) || waits_in(*one.bug, bug);
      });
      if (group == groups.end())
        group = groups.insert(group, {cause_of(bug), &bug, report.suite.runs[k].name});
      group->runs.insert(k);
      // A longer timeline shows more of the harm.
      if (seconds_of(bug) > seconds_of(*group->bug))
        std::tie(group->bug, group->run) = std::pair(&bug, report.suite.runs[k].name);
    }
  }
  std::ranges::stable_sort(groups, {}, [](const Group& one) { return one.runs.size(); });
  std::string text;
  for (const Group& one : groups) {
    text += fmt::format("\n{}\nThis is the trace of the run {}.\n", bug_trace(*one.bug),
                        printable(one.run));
    if (one.runs.size() > 1) {
      text +=
          fmt::format("{} runs {}. --only NAME shows the trace of another.\n", one.runs.size(),
                      one.bug->story.explanation.site ? "blame this code" : "break this property");
    }
  }
  return text.empty() ? text : text + "\n";
}

// A gate has the same bounds in each build, and their remarks would bury a new warning.
bool is_routine(const Remark& remark) {
  return remark.is_allowed || (remark.is_notice && remark.kind == Remark::Kind::of_bounds);
}

std::string remarks_text(const SuiteReport& report, bool is_full) {
  struct Group {
    std::size_t count = 0;
    std::string first_run;
    std::string first_text;
    bool is_same = true;  // all have that text
  };
  std::map<std::pair<bool, std::string>, Group> groups;  // by "is allowed" and subject
  std::set<std::string> routine;  // The subjects of the remarks that are left out.
  for (std::size_t k = 0; k < report.results.size(); ++k) {
    for (const Remark& remark : report.results[k].remarks) {
      // Any remark may be the reason why a run has not passed.
      if (!is_full && is_routine(remark) && report.results[k].status == RunStatus::passed) {
        routine.insert(remark.subject);
        continue;
      }
      // Warnings share their subject, and one must not hide another.
      const std::string topic = remark.kind == Remark::Kind::warning ? ' ' + remark.topic : "";
      Group& group = groups[{remark.is_allowed, remark.subject + topic}];
      group.is_same = group.is_same && (group.count == 0 || group.first_text == remark.text);
      if (group.count++ > 0) continue;
      group.first_run = report.suite.runs[k].name;
      group.first_text = remark.text;
    }
  }
  if (groups.empty() && routine.empty()) return "";
  std::string text = "remarks\n";
  for (const auto& [key, group] : groups) {
    text += fmt::format("  {}{}\n    in {}{}\n", printable(group.first_text),
                        key.first ? " (allowed)" : "", printable(group.first_run),
                        group.count == 1
                            ? ""
                            : fmt::format(", and {} in {}", group.is_same ? "the same" : "similar",
                                          count_text(group.count - 1, "more run", "more runs")));
  }
  if (routine.empty()) return text;
  return text +
         printable(fmt::format("  --full also shows the routine remarks on {}",
                               fmt::join(routine, ", "))) +
         '\n';
}

}  // namespace

std::string suite_run_text(const SuiteRun& run, const RunResult& result, bool has_baseline) {
  std::string text = fmt::format("{:<11}  {:<44}  {}", status_name(result.status),
                                 printable(run.name), printable(found_line(result)));
  if (result.is_of_schedule) {
    text += fmt::format("  (the steps of its trace, {:.2f} s)", result.outcome->seconds);
  } else if (result.outcome && result.outcome->simulated) {
    text +=
        fmt::format("  ({}, {:.2f} s)",
                    count_text(result.outcome->simulated->runs, "simulated run", "simulated runs"),
                    result.outcome->seconds);
  } else if (result.outcome) {
    text +=
        fmt::format("  ({}{} states, {}{:.2f} s)", run.is_hunt() ? "a partial search of " : "",
                    count_text(result.outcome->distinct),
                    result.is_cached ? "from the cache, originally " : "", result.outcome->seconds);
  }
  text += "\n";
  const bool is_told = !result.outcome || result.status == RunStatus::passed;
  if (!is_told) text += fmt::format("      {}\n", printable(result.reason));
  if (result.outcome && result.outcome->shapes) {
    for (const std::string& line : partition_lines(run.check(), *result.outcome))
      text += fmt::format("      {}\n", line);
  }
  for (const Bug& bug : result.bugs) {
    if (bug.standing != BugStanding::expected) text += bug_text(result, bug, has_baseline);
  }
  return text;
}

std::string suite_summary_text(const SuiteReport& report, bool is_full) {
  std::string text = "\n" + remarks_text(report, is_full) + traces_text(report);
  for (const BaselineEntry& entry : report.fixed) {
    text += fmt::format("FIXED {} in {}\n", printable(entry.fingerprint), printable(entry.run));
  }
  const auto cached = std::count_if(report.results.begin(), report.results.end(),
                                    [](const RunResult& result) { return result.is_cached; });
  text += fmt::format("{} in {:.2f} s", counts_line(report), report.seconds);
  if (cached > 0) text += fmt::format(", {} from the cache", cached);
  return text + fmt::format("\n{}\n", status_headline(worst_status(report)));
}

}  // namespace scrutineer
