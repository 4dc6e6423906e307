#include "checks/sweep/faults.h"

#include <algorithm>
#include <array>

#include "checks/protocols/kit_subject.h"
#include "programs/checked_program.h"

namespace scrutineer::sweep {
namespace {

constexpr Fault fault_of(std::string_view key, kit::Detour detour) {
  return {key, kit::detour_texts[detour].need, kit::detour_texts[detour].budget};
}

constexpr std::size_t event_count = 3;
constexpr auto all_faults = std::to_array<Fault>({
    {"max_crashes", "a crash"},
    {"max_delay", "a slow call"},
    {"max_pause", "a pause"},
    {"max_drift", "a slow clock"},
    {"max_failures", "a failed call"},
    {"max_orphans", "a call that lands after its end"},
    {"max_delays", "a race inside a node", kit::detour_texts[kit::Detour::delay].budget},
    {"max_signals", "a signal", kit::signal_budget},
    fault_of("max_write_failures", kit::Detour::failed_write),
    fault_of("max_dial_failures", kit::Detour::failed_dial),
});

}  // namespace

std::span<const Fault> events() { return std::span(all_faults).last(event_count); }

bool can_happen(const Fault& fault, const Check& check) {
  const Setting* const row = find_setting(check.settings.table(), fault.key);
  if (row == nullptr) return false;
  if (fault.key == "max_crashes") return true;
  const auto& program =
      static_cast<const served::KitSubject&>(*check.protocol).rulebook().described.program;
  if (program == nullptr) return false;
  if (fault.budget.empty()) return program->environment() != node::Environment{};
  return kit::is_event_setting(*row) &&
         program->program_for(check.settings)->has_event(fault.budget);
}

std::vector<std::string> faults_left_out(std::span<const Check* const> checks) {
  std::vector<std::string> all;
  const auto any = [&](const auto& is_so) {
    return std::ranges::any_of(checks, [&](const Check* one) { return is_so(*one); });
  };
  for (const Fault& fault : all_faults) {
    if (any([&](const Check& one) { return can_happen(fault, one); }) &&
        !any([&](const Check& one) { return one.settings[fault.key] != 0; })) {
      all.emplace_back(fault.need);
    }
  }
  // A cover stands for every network, but a gate or a repeat has the one that the settings name.
  const auto has = [&](kit::Network network) {
    return any([&](const Check& one) { return kit::bounds_of(one.settings).network == network; });
  };
  if (!checks.empty() && !has(kit::Network::duplicating)) all.emplace_back("a duplicate");
  if (has(kit::Network::fifo)) all.emplace_back("reordering");
  return all;
}

}  // namespace scrutineer::sweep
