#include "checks/report/hunt.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/report/advice.h"
#include "checks/report/text.h"
#include "model/user_text.h"
#include "traces/text/amounts.h"

namespace scrutineer {

std::string hunt_details(const Check& check, const HuntOutcome& outcome) {
  PropertyResults results;
  for (std::size_t p = 0; p < outcome.properties.size(); ++p) {
    const CheckedProperty& one = outcome.properties[p];
    const bool is_witness = one.kind == PropertyKind::reachable;
    if (one.liveness) {
      results.push_back({one.name, sample_text(one), one.verdict == PropertyVerdict::undecided});
      continue;
    }
    const std::string result =
        one.trace ? fmt::format("{} {}; found {}", is_witness ? "witnessed after" : "violated in",
                                length_text(one),
                                outcome.found_at.empty()
                                    ? one.simulated_model ? "by a simulated run" : "by a walk"
                                    : fmt::format("at width {}", outcome.found_at[p]))
                  : fmt::format("undecided: no {} was found", is_witness ? "witness" : "violation");
    results.push_back({one.name, result, !one.trace});
  }
  std::string text = properties_text(results) + remarks_text(outcome.remarks);
  for (std::size_t k = 0; k < outcome.widths.size(); ++k) {
    const auto [states, is_over] = outcome.widths[k];
    if (states == 0) continue;
    text += fmt::format("width {:<5} {}{}\n", k + 1, count_text(states, "state", "states"),
                        is_over ? "" : ", not finished");
  }
  if (!outcome.widths.empty()) {
    text += "            each width is one search; a higher width skips fewer similar states\n";
  }
  return text +
         fmt::format("cost        {:.2f} s, {} at the peak\n", outcome.seconds,
                     size_text(check.peak_memory_bytes)) +
         masked_text(check, outcome);
}

std::string hunt_verdict(const Check& check, const HuntOutcome& outcome) {
  std::vector<std::string> violated;
  for (const CheckedProperty& one : outcome.properties) {
    if (one.verdict != PropertyVerdict::violated) continue;
    violated.push_back(fmt::format("{} in {}", one.name, length_text(one)));
  }
  std::string end = stop_text(outcome, check.limits);
  if (outcome.stop == StopReason::exhausted) end = "the last width ended, so try check";
  if (outcome.stop == StopReason::exhausted && outcome.widths.empty()) end = "its walks have ended";
  if (outcome.stop == StopReason::witnessed) end = "every witness was found";
  const std::string head =
      violated.empty()
          ? fmt::format("INCOMPLETE: the hunt met no violation; {}; nothing is proved", end)
          : fmt::format("VIOLATED: {}; found by a hunt, not proved shortest{}",
                        fmt::join(violated, ", "), is_limit(outcome.stop) ? "; " + end : "");
  if (outcome.simulated)
    return fmt::format("{}\n  {}", printable(head),
                       simulated_bounds_text(*outcome.properties.back().liveness));
  const std::string constraint = check.protocol->constraint;
  return fmt::format("{}\n  within {}{}{}; no reductions\n", printable(head),
                     check.protocol->bounds_text(check.settings), constraint.empty() ? "" : "; ",
                     printable(constraint));
}

std::string calls_text(std::uint64_t calls, std::uint64_t local_states) {
  return fmt::format("{} calls in {} local states", count_text(calls), count_text(local_states));
}

std::string hunt_progress_text(const Progress& progress) {
  if (progress.runs) {
    return fmt::format("{:.1f} s  simulation: {}", progress.elapsed.count(),
                       *progress.runs == 0 ? "timing elections without faults"
                                           : count_text(*progress.runs, "run", "runs"));
  }
  if (progress.situations) {
    return fmt::format("{:.1f} s  recovery from {} situations", progress.elapsed.count(),
                       count_text(*progress.situations));
  }
  return fmt::format(
      "{:.1f} s  partial search {}  {} states  {}{}", progress.elapsed.count(), progress.level,
      count_text(progress.distinct), size_text(progress.memory_bytes),
      progress.calls > 0 ? "  " + calls_text(progress.calls, progress.local_states) : "");
}

}  // namespace scrutineer
