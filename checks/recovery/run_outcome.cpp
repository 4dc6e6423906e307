#include "checks/recovery/run_outcome.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "traces/explain/wording.h"

namespace scrutineer::recovery {

std::string_view RunOutcome::symptom_text() const {
  if (!own_symptom.empty()) return own_symptom;
  if (has_spin) return "a loop spins for ever";
  if (has_two_leaders) return "two nodes lead for ever";
  if (has_lasting_work) return "a former leader goes on with its work for ever";
  switch (late) {
    case Goal::nothing: return "no leader comes";
    case Goal::somebody: return "no leader gets a majority to follow it";
    case Goal::majority: return "no leader gets all nodes to follow it and catch up";
    case Goal::all:
    case Goal::steady: break;
  }
  return "no leader stays in office";
}

std::vector<std::string> dropped_goals(const Demand& demand, std::string_view why_alone) {
  std::vector<std::string> notes;
  const auto note = [&](std::string_view what, std::string_view why) {
    notes.push_back(fmt::format("recovers does not demand that {}, since {}", what, why));
  };
  constexpr std::string_view never = "that does not happen even without faults";
  if (demand.goal == Goal::somebody) note("the others follow the leader", why_alone);
  if (demand.goal == Goal::majority) note("all nodes follow the leader", never);
  if (demand.goal == Goal::all) note("the leader stays", never);
  if (demand.goal >= Goal::all && !demand.has_commits)
    note("all nodes commit the leader's log", never);
  return notes;
}

void explain_end_of_faults(Setback& setback, std::size_t steps, const std::string& lasting) {
  setback.why.push_back(
      {fmt::format("{} all messages in flight are lost{}. Nothing else fails. Even so, {}.",
                   steps == 0 ? "As the nodes start," : "Then",
                   lasting.empty() ? "" : ", and " + lasting, setback.claim),
       {steps + 1}});
  if (!setback.is_silent) return;
  setback.why.push_back(
      {"Calls to a silent node hang, as if its process were frozen. The cluster needs that to "
       "fail: a call to a dead host ends with the keep-alive of its connection.",
       {}});
}

void NodeEnds::add(ServerId i, const std::string& view, const std::vector<std::string>& waits) {
  const std::string text =
      fmt::format("{}{}{}", view, waits.empty() ? "" : ": ", fmt::join(waits, "; "));
  auto same = std::ranges::find(groups_, text, &Group::text);
  if (same == groups_.end()) same = groups_.insert(same, {text});
  same->nodes.push_back(fmt::format("n{}", i));
}

void NodeEnds::append_to(std::vector<std::string>& sentences) const {
  for (const auto& [text, nodes] : groups_) {
    sentences.push_back(
        fmt::format("{} {} as {}.", listed(nodes), nodes.size() == 1 ? "ends" : "end", text));
  }
}

}  // namespace scrutineer::recovery
