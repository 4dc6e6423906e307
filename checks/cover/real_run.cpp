#include "checks/cover/real_run.h"

#include <algorithm>

#include "checks/safety/novelty.h"
#include "explorer/paths/shortening.h"

namespace scrutineer::cover {
namespace {

using Run = Path<kit::ReadableModel>;

const kit::World& last_of(const Run& run) { return state_after(run, run.steps.size()); }

bool decides(const Property<kit::World>& property, const kit::World& before,
             const kit::World& state) {
  const bool is_step = hash_without_messages(before) != hash_without_messages(state);
  return is_decided(property, is_step ? &before : nullptr, state);
}

// Depth first, since several steps may lead to the images of one core.
class Tracker {
 public:
  Tracker(const Trail& trail, const Property<kit::World>& property, const kit::Machine& machine)
      : run{{machine.initial(), {}}}, trail_(trail), property_(property), machine_(machine) {}

  // REQUIRES: the run ends in an image of this core of the trail.
  bool follow(std::size_t place) {
    if (tries_left_-- <= 0) return false;
    const std::size_t length = run.steps.size();
    for (auto& step : steps_after_saturation()) {
      const bool is_end = decides(property_, last_of(run), step.second);
      if (!is_end && !is_on_trail(step.second, place + 1)) continue;
      run.steps.push_back(std::move(step));
      if (is_end || follow(place + 1)) return true;
      run.steps.pop_back();
    }
    run.steps.resize(length);
    return false;
  }

  Run run;

 private:
  [[nodiscard]] bool is_on_trail(const kit::World& world, std::size_t place) const {
    return place < trail_.size() &&
           std::ranges::count(
               trail_[place], hash_without_messages(world),
               [](const auto& one) { return hash_without_messages(one); }) > 0;
  }

  // Appends the steps that only add messages, and returns the steps that change the core then.
  [[nodiscard]] std::vector<std::pair<kit::Action, kit::World>> steps_after_saturation() {
    for (;;) {
      const kit::World world = last_of(run);
      const std::size_t length = run.steps.size();
      std::vector<std::pair<kit::Action, kit::World>> changing;
      std::vector<kit::Action> adding;
      machine_.for_each_step(world, [&](const kit::Action& action, const kit::World& next) {
        if (&next == &world) return;
        if (hash_without_messages(next) == hash_without_messages(world) &&
            std::ranges::includes(next.messages, world.messages)) {
          adding.push_back(action);
        } else {
          changing.emplace_back(action, next);
        }
      });
      for (const kit::Action& action : adding) {
        auto next = machine_.after(last_of(run), action);
        const bool adds = next && next->messages.size() > last_of(run).messages.size();
        if (adds) run.steps.emplace_back(action, *std::move(next));
      }
      if (run.steps.size() == length) return changing;
    }
  }

  const Trail& trail_;
  const Property<kit::World>& property_;
  const kit::Machine& machine_;
  std::ptrdiff_t tries_left_ = 8 * std::ssize(trail_);
};

}  // namespace

std::optional<Run> real_run_along(const Trail& trail, const Property<kit::World>& property,
                                  const kit::Machine& covered, const kit::Machine& real,
                                  const Deadline& deadline) {
  Run run{{real.initial(), {}}};
  if (is_decided<kit::World>(property, nullptr, run.initial)) return run;
  const kit::ReadableModel quick(covered.remembering());
  Tracker tracker(trail, property, quick.machine());
  if (!tracker.follow(0)) return std::nullopt;
  for (const auto& [action, state] : shorten(quick, property, tracker.run, {deadline}).path.steps) {
    std::optional<kit::World> next = real.after(last_of(run), action);
    if (!next) return std::nullopt;
    const bool is_end = decides(property, last_of(run), *next);
    run.steps.emplace_back(action, *std::move(next));
    if (is_end) return run;
  }
  return std::nullopt;
}

}  // namespace scrutineer::cover
