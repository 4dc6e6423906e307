#include "checks/report/advice.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/subject/basis.h"
#include "checks/subject/liveness.h"
#include "model/kit/bounds.h"
#include "model/user_text.h"

namespace scrutineer {
namespace {

// What makes a search for loops smaller, of what is not yet as small as it can be.
std::string smaller_loops_text(const LivenessResult& future) {
  const kit::Bounds bounds = kit::bounds_of(future.settings);
  const bool is_fast = future.question.assumes(Assumption::fast);
  std::vector<std::string> changes;
  if (!is_fast) changes.emplace_back("--fairness chance (fast messages)");
  if (is_fast && bounds.max_crashes > 0 && !bounds.are_messages_lost_in_crash()) {
    changes.emplace_back("--set network=rpc (no message waits for a server that is down)");
  }
  if (future.span > 2) changes.push_back(fmt::format("--set max_lag={}", future.span - 2));
  if (bounds.max_crashes > 0) {
    changes.push_back(fmt::format("--set max_crashes={}", bounds.max_crashes - 1));
  }
  if (bounds.max_cuts > 0 && bounds.failing_links.empty()) {
    changes.push_back(fmt::format("--set max_cuts={}", bounds.max_cuts - 1));
    changes.emplace_back("--set failing_links=n1-n2 (a known topology)");
  }
  if (bounds.servers > 3 || changes.empty()) changes.emplace_back("fewer servers");
  return fmt::format("hint        a smaller search may show a loop: {}\n",
                     fmt::join(changes, "\n            or "));
}

}  // namespace

std::string advice_text(const CheckOutcome& outcome, bool may_cover) {
  const StopReason stop = outcome.stop;
  const bool is_too_large = stop == StopReason::state_limit || stop == StopReason::memory_limit ||
                            stop == StopReason::time_limit || stop == StopReason::disk_full;
  if (!is_too_large || outcome.verdict == Verdict::violated) return "";
  for (const CheckedProperty& one : outcome.properties) {
    if (one.liveness && one.liveness->visited > 0) return smaller_loops_text(*one.liveness);
  }
  // Only the kit's protocols have tables, and only they can be hunted.
  if (!outcome.tables || !has_search(outcome)) return "";
  std::string text;
  if (!outcome.tables->endless.empty()) {
    text = fmt::format("growth      has no end in {}\n", outcome.tables->endless);
  } else if (outcome.basis != nullptr) {
    const Basis::Remedy remedy = outcome.basis->remedy();
    text = fmt::format("growth      can be bounded by {}\n", remedy.bounds);
    may_cover = may_cover && remedy.may_cover;
  } else if (!outcome.tables->widest.empty()) {
    text = fmt::format(
        "growth      is fastest in {}; lower their ranges, or the bounds on terms, entries and "
        "servers\n",
        printable(outcome.tables->widest));
  }
  text += "hint        the command hunt looks for violations in bounds that are too large\n";
  if (outcome.cover || !outcome.tables->endless.empty() || !may_cover) return text;
  return text + "            --search cover often proves them, with far fewer states\n";
}

std::string masked_text(const Check& check, const CheckOutcome& outcome) {
  std::vector<std::string_view> open;
  bool has_panicked = false;
  for (const CheckedProperty& one : outcome.properties) {
    if (one.verdict == PropertyVerdict::undecided) open.push_back(one.name);
    has_panicked |= one.verdict == PropertyVerdict::violated && check.protocol != nullptr &&
                    one.name == check.protocol->ending_property;
  }
  if (!has_panicked || open.empty() || !check.properties.companions_stop ||
      outcome.stop != StopReason::violation) {
    return "";
  }
  return fmt::format("hint        a panic came first; with --continue the search goes on for {}\n",
                     printable(fmt::format("{}", fmt::join(open, ", "))));
}

std::string unasked_text(const Check& check) {
  if (!check.chosen_bound.empty()) return fmt::format("growth      {}\n", check.chosen_bound);
  if (check.protocol == nullptr || !check.properties.liveness.empty()) return "";
  for (const Variant& variant : check.protocol->variants) {
    const std::string_view about = variant.violated.empty() ? variant.kept : variant.violated;
    if (!check.variant.ends_with(fmt::format(":{}", variant.name))) continue;
    if (!named_question(check.protocol->questions, about)) continue;
    return fmt::format("hint        this variant is about a question; add --property {}\n",
                       printable(about));
  }
  return "";
}

}  // namespace scrutineer
