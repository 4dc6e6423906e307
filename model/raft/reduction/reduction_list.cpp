#include "model/raft/reduction/reduction_list.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>

namespace scrutineer::raft {
namespace {

std::string reason_in_settings(const ReductionText& text, const Settings& settings) {
  if (settings.mitigations.max_removals > 0) return "remove-peer makes servers' quorums differ";
  if (text.name == "symmetry" && settings.failing_links != no_bound) {
    return "failing_links tells servers apart";
  }
  const bool is_queued = settings.network == Network::fifo;
  if (is_queued && text.name != "symmetry") return "a dead message holds its place";
  const bool may_go_down = settings.max_crashes > 0 || settings.mitigations.max_repairs > 0;
  if (text.name == "facts" && settings.network == Network::rpc && may_go_down) {
    return "a crash ends the calls of its server";
  }
  if (text.name == "symmetry" || Premises(settings).terms_only_rise) return "";
  const std::string_view guard =
      settings.guards.check_heartbeat_term ? "persist_term" : "check_heartbeat_term";
  return fmt::format("terms may fall without {}", guard);
}

// Symmetry hides the names of servers; the other two hide messages and votes.
std::string reason_in_properties(const ReductionText& text,
                                 std::span<const PropertyNeeds> properties) {
  for (const PropertyNeeds& property : properties) {
    if (text.name == "symmetry") {
      if (!property.is_symmetric) return fmt::format("{} tells servers apart", property.name);
      continue;
    }
    if (property.reads.empty()) return fmt::format("{} may read anything", property.name);
    for (const std::string_view hidden : {"message", "votes"}) {
      if (std::ranges::count(property.reads, hidden) == 0) continue;
      return fmt::format("{} reads {}", property.name, hidden);
    }
  }
  return "";
}

}  // namespace

std::span<const ReductionText> reduction_texts() {
  static constexpr std::array<ReductionText, 3> texts = {{
      {"dead-parts", "messages and votes that can make no difference any more are dropped"},
      {"facts", "messages in flight that amount to the same are kept once, votes as their number",
       "dead-parts"},
      {"symmetry", "states that differ in the numbering of the servers are kept once"},
  }};
  return texts;
}

ReductionPlan plan_reductions(const Settings& settings, const ReductionNames& asked,
                              std::span<const PropertyNeeds> properties) {
  ReductionPlan plan;
  for (const ReductionText& text : reduction_texts()) {
    if (!has_reduction(asked, text.name)) continue;
    std::string reason = reason_in_settings(text, settings);
    if (reason.empty()) reason = reason_in_properties(text, properties);
    if (reason.empty() && !text.needs.empty() && !has_reduction(plan.in_force, text.needs)) {
      reason = fmt::format("it needs {}", text.needs);
    }
    if (reason.empty()) {
      plan.in_force.emplace_back(text.name);
    } else {
      plan.switched_off.push_back({std::string(text.name), std::move(reason)});
    }
  }
  return plan;
}

}  // namespace scrutineer::raft
