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

Sought seek_state(const kit::Machine& machine, const kit::World& start,
                  FunctionRef<bool(const kit::World&)> is_it,
                  const std::atomic<bool>* stop_requested, int walks) {
  constexpr int walk_steps = 40;
  constexpr std::size_t states_max = 30'000;
  constexpr std::size_t states_before_walks = 200;  // many models have no more
  const kit::Machine quick = machine.remembering();
  const auto is_stopped = [&] { return stop_requested != nullptr && stop_requested->load(); };
  const auto successors = [&](const kit::World& world) {
    std::vector<kit::World> all;
    quick.for_each_step(world, [&](const kit::Action&, const kit::World& next) {
      if (next != world) all.push_back(next);
    });
    return all;
  };
  const auto walk_finds = [&] {
    std::mt19937_64 random(1);  // its sequence is the same everywhere, unlike a distribution's
    for (int walk = 0; walk < walks && !is_stopped(); ++walk) {
      std::vector<kit::World> choices = {start};
      for (int step = 0; step < walk_steps && !choices.empty(); ++step) {
        const kit::World& world = choices[random() % choices.size()];
        if (is_it(world)) return true;
        choices = successors(world);
      }
    }
    return false;
  };
  SmallSearch<kit::World> search(start);
  for (std::size_t count = 1; search.next(); ++count) {
    if (is_it(search.state()) || (count == states_before_walks && walk_finds()))
      return Sought::found;
    if ((search.size() > states_max && count >= states_before_walks) || is_stopped())
      return Sought::not_found;
    for (const kit::World& next : successors(search.state())) search.add(next);
  }
  return Sought::impossible;
}

Sought seek_step(const kit::Machine& machine,
                 const std::function<bool(const kit::Action&, const kit::World& next)>& is_it,
                 const std::atomic<bool>* stop_requested) {
  const kit::Machine quick = machine.remembering();
  const auto has_it = [&](const kit::World& world) {
    bool is_found = false;
    quick.for_each_step(world, [&](const kit::Action& action, const kit::World& next) {
      is_found = is_found || is_it(action, next);
    });
    return is_found;
  };
  return seek_state(machine, machine.initial(), has_it, stop_requested);
}

}  // namespace scrutineer::served
