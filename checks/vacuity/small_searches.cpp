#include "checks/vacuity/small_searches.h"

#include <array>
#include <random>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "explorer/base/small_search.h"

namespace scrutineer {

std::vector<SettingChange> fewest_changes(const Settings& settings,
                                          std::span<const SettingChange> changes,
                                          const std::function<bool(const Settings&)>& suffices) {
  const auto is_enough = [&](std::span<const SettingChange> some) {
    Settings next = settings;
    for (const SettingChange& change : some) next.set(*change.setting, change.value);
    return suffices(next);
  };
  for (const SettingChange& one : changes) {
    if (is_enough({&one, 1})) return {one};
  }
  for (std::size_t a = 0; a < changes.size(); ++a) {
    for (std::size_t b = a + 1; b < changes.size(); ++b) {
      if (changes[a].setting == changes[b].setting) continue;
      const std::array two = {changes[a], changes[b]};
      if (is_enough(two)) return {two.begin(), two.end()};
    }
  }
  return {};
}

void add_raised(const Settings& settings, std::string_view key, int by,
                std::vector<SettingChange>& changes) {
  const Setting* const setting = find_setting(settings.table(), key);
  if (setting == nullptr) return;
  const int value = settings.get(*setting) + by;
  if (value <= setting->max) changes.push_back({setting, value});
}

std::string values_text(std::span<const SettingChange> changes) {
  std::vector<std::string> parts;
  for (const SettingChange& change : changes) {
    parts.push_back(
        fmt::format("{} = {}", change.setting->key, value_text(*change.setting, change.value)));
  }
  return fmt::format("{}", fmt::join(parts, " and "));
}

std::string advice_text(const Settings& settings, std::span<const SettingChange> changes) {
  if (changes.empty()) return "";
  std::vector<std::string> parts;
  for (const SettingChange& change : changes) {
    parts.push_back(
        fmt::format("{} is {}", change.setting->key, value_text(*change.setting, settings)));
  }
  return fmt::format("{}; try {}", fmt::join(parts, " and "), values_text(changes));
}

}  // namespace scrutineer

namespace scrutineer::served {

Sought seek_step(const kit::Machine& machine,
                 const std::function<bool(const kit::Action&, const kit::World& next)>& is_it,
                 const std::atomic<bool>* stop_requested) {
  constexpr int walks = 64;
  constexpr int walk_steps = 40;
  constexpr std::size_t states_max = 30'000;
  bool is_found = false;
  const auto successors = [&](const kit::World& world) {
    std::vector<kit::World> all;
    machine.for_each_step(world, [&](const kit::Action& action, kit::World next) {
      is_found = is_found || is_it(action, next);
      all.push_back(std::move(next));
    });
    return all;
  };
  std::mt19937_64 random(1);  // its sequence is the same everywhere, unlike a distribution's
  for (int walk = 0; walk < walks && !is_found; ++walk) {
    std::vector<kit::World> choices = {machine.initial()};
    for (int step = 0; step < walk_steps && !choices.empty() && !is_found; ++step) {
      choices = successors(choices[random() % choices.size()]);
    }
  }
  SmallSearch<kit::World> search(machine.initial());
  while (!is_found && search.next()) {
    const bool is_stopped = stop_requested != nullptr && stop_requested->load();
    if (search.size() > states_max || is_stopped) return Sought::not_found;
    for (const kit::World& next : successors(search.state())) search.add(next);
  }
  return is_found ? Sought::found : Sought::impossible;
}

}  // namespace scrutineer::served
