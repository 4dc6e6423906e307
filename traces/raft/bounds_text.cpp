#include "traces/raft/bounds_text.h"

#include <initializer_list>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/raft/setting_table.h"

namespace scrutineer::raft {
namespace {

std::string guards_text(const Settings& settings) {
  std::vector<std::string> off;
  const Settings correct;
  for (const Setting& setting : full_table()) {
    if (!setting.key.starts_with("guards.")) continue;
    if (setting.get(settings) == setting.get(correct)) continue;
    std::string name(setting.key.substr(7));
    if (setting.type == SettingType::choice) {
      name = fmt::format("{} {}", name, value_text(setting, settings));
    }
    off.push_back(std::move(name));
  }
  if (off.empty()) return "all guards on";
  return fmt::format("guards off: {}", fmt::join(off, ", "));
}

// "; mitigations leases, lease_ticks 2, ...": those that act, with what bounds them; else nothing.
std::string mitigations_text(const Settings& settings) {
  const mitigations::Settings& m = settings.mitigations;
  std::vector<std::string> keys;
  const auto add = [&keys](bool acts, std::initializer_list<const char*> all) {
    if (acts) keys.insert(keys.end(), all.begin(), all.end());
  };
  add(m.leases, {"leases", "lease_ticks", "max_drift", "lease_from", "max_grants"});
  add(m.max_writes > 0 || has_tokens(m), {"fencing"});
  add(has_tokens(m), {"token_ticks"});
  add(m.max_writes > 0, {"max_writes"});
  add(m.max_removals > 0, {"max_removals"});
  add(m.max_repairs > 0, {"max_repairs", "repair_rule"});
  std::vector<std::string> parts;
  for (const std::string& key : keys) {
    const Setting& setting = setting_named("mitigations." + key);
    parts.push_back(setting.type == SettingType::boolean
                        ? key
                        : fmt::format("{} {}", key, value_text(setting, settings)));
  }
  return parts.empty() ? "" : fmt::format("; mitigations {}", fmt::join(parts, ", "));
}

// "; max_entries 1, pre_vote": what there is beside the election.
std::string parts_text(const Settings& settings) {
  std::vector<std::string> parts;
  for (const std::string_view key : {"max_entries", "max_transfers", "pre_vote", "check_quorum",
                                     "sticky_votes", "close_calls"}) {
    const Setting& setting = setting_named(key);
    if (setting.get(settings) == setting.usual) continue;
    parts.push_back(setting.type == SettingType::boolean
                        ? std::string(key)
                        : fmt::format("{} {}", key, value_text(setting, settings)));
  }
  return parts.empty() ? "" : fmt::format("; {}", fmt::join(parts, ", "));
}

}  // namespace

std::string bounds_text(const Settings& settings) {
  std::vector<std::string> parts;
  for (const std::string_view key : {"servers", "max_term", "max_crashes", "max_cuts"}) {
    const bool is_lag = key == "max_term" && settings.terms == Terms::relative;
    parts.push_back(is_lag ? fmt::format("any number of terms while no server is {} behind another",
                                         settings.max_term)
                           : fmt::format("{} {}", key, value_text(setting_named(key), settings)));
  }
  std::string text = fmt::format("{}; network {}", fmt::join(parts, ", "),
                                 value_text(setting_named("network"), settings));
  if (settings.network == Network::fifo) text += fmt::format(", max_queue {}", settings.max_queue);
  if (settings.max_cuts > 0) {
    text += fmt::format(", cut {}, cut_messages {}", value_text(setting_named("cut"), settings),
                        value_text(setting_named("cut_messages"), settings));
  }
  return fmt::format("{}; timeouts {}{}; {}{}", text,
                     value_text(setting_named("timeouts"), settings), parts_text(settings),
                     guards_text(settings), mitigations_text(settings));
}

}  // namespace scrutineer::raft
