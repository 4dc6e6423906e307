#include "traces/explain/trial.h"

#include <algorithm>
#include <numeric>
#include <optional>
#include <utility>

namespace scrutineer {

bool Trial::decides(const kit::World& before, const kit::World& after) const {
  // A trial may ask about a state that no run reaches, for which the property was not written.
  bool is_decided = false;
  (void)kit::fault_in([&] {
    is_decided = property_.kind == PropertyKind::step_invariant
                     ? !property_.holds_on_step(before, after)
                     : property_.holds(after) == (property_.kind == PropertyKind::reachable);
  });
  return is_decided;
}

std::optional<std::vector<kit::World>> Trial::proof(kit::World world,
                                                    std::span<const kit::Action> actions) const {
  std::vector<kit::World> states;
  for (std::size_t k = 0; k < actions.size(); ++k) {
    auto next = successor(world, actions[k]);
    if (!next) return std::nullopt;
    const bool is_last = k + 1 == actions.size();
    if (decides(world, *next) != is_last) return std::nullopt;
    world = *next;
    states.push_back(*std::move(next));
  }
  if (states.empty()) return std::nullopt;
  return states;
}

std::vector<kit::Action> actions_of(const WorldPath& path) {
  std::vector<kit::Action> actions;
  for (const auto& step : path.steps) actions.push_back(step.first);
  return actions;
}

namespace {

using kit::Action;
using kit::World;

// What a step sends to this node, if it sends something there.
std::optional<kit::Value> sent_to(const kit::Machine& machine, const World& before,
                                  const Action& action, ServerId to) {
  for (const kit::Value message : sent_by(machine, before, action)) {
    if (machine.protocol().envelope(message).to == to) return message;
  }
  return std::nullopt;
}

class Run {
 public:
  Run(const OtherRules& there, const WorldPath& schedule)
      : there_(there),
        machine_(there.trial.machine()),
        schedule_(schedule),
        sent_at_(sending_steps(machine_, schedule)) {
    run_.path.initial = schedule.initial;
  }

  Rerun take_all() {
    for (std::size_t k = 1; k <= schedule_.steps.size(); ++k) take(k);
    return std::move(run_);
  }

 private:
  void take(std::size_t k) {
    const auto& [planned, after] = schedule_.steps[k - 1];
    const World before = state_after(run_.path, run_.path.steps.size());
    Action action = planned;
    std::optional<World> next = there_.trial.successor(before, action);
    if (!next && there_.falls_away && there_.falls_away(before, action)) {
      run_.step_of.push_back(0);
      return;
    }
    if (!next) next = take_nearest(k, before, action);
    const bool goes_alike = next && action == planned && is_same(after, *next);
    if (!goes_alike && run_.differs_at == 0) run_.differs_at = k;
    if (!next) {
      run_.step_of.push_back(0);
      return;
    }
    run_.decides = run_.decides || there_.trial.decides(before, *next);
    run_.path.steps.emplace_back(action, *std::move(next));
    run_.step_of.push_back(run_.path.steps.size());
  }

  // Another message, or another choice, in the place of what is not possible.
  std::optional<World> take_nearest(std::size_t k, const World& before, Action& action) const {
    if (machine_.kinds().is_delivery(action.kind)) {
      const std::size_t sender = sent_at_[k];
      const std::size_t there = sender == 0 ? 0 : run_.step_of[sender - 1];
      if (there == 0) return std::nullopt;
      const kit::Protocol& protocol = machine_.protocol();
      const auto message =
          sent_to(machine_, state_after(run_.path, there - 1), run_.path.steps[there - 1].first,
                  protocol.envelope(action.message).to);
      if (!message) return std::nullopt;
      action.message = *message;
      action.kind = machine_.kinds().delivery_of(protocol.envelope(*message).type);
      return there_.trial.successor(before, action);
    }
    if (machine_.common_input(action) == nullptr) return std::nullopt;
    for (const Action& other : machine_.all_of(action.kind)) {
      std::optional<World> next = there_.trial.successor(before, other);
      if (!next) continue;
      action = other;
      return next;
    }
    return std::nullopt;
  }

  [[nodiscard]] bool is_same(const World& here, const World& there) const {
    return there_.is_same ? there_.is_same(here, there) : here == there;
  }

  const OtherRules& there_;
  const kit::Machine& machine_;
  const WorldPath& schedule_;
  std::vector<std::size_t> sent_at_;
  Rerun run_;
};

}  // namespace

Rerun rerun(const OtherRules& there, const WorldPath& schedule) {
  return Run(there, schedule).take_all();
}

RulePlaces Blame::repair() const {
  if (!decisive.empty()) return {decisive.front()};
  return together;
}

Blame blame_for(const WorldPath& schedule, std::size_t count,
                const std::function<OtherRules(const RulePlaces&)>& repaired) {
  const auto prevents = [&](const RulePlaces& rules) {
    return !rerun(repaired(rules), schedule).decides;
  };
  Blame blame;
  std::vector<std::pair<std::size_t, std::size_t>> decisive;  // first difference, rule
  for (std::size_t rule = 0; rule < count; ++rule) {
    const Rerun run = rerun(repaired({rule}), schedule);
    if (run.decides) {
      blame.innocent.push_back(rule);
    } else {
      decisive.emplace_back(run.differs_at, rule);
    }
  }
  // The latest difference is the nearest to the violation: a rule that would have stopped an early
  // step prevents whatever came of it, but is rarely what a reader looks for.
  std::stable_sort(decisive.begin(), decisive.end(),
                   [](const auto& a, const auto& b) { return a.first > b.first; });
  for (const auto& one : decisive) blame.decisive.push_back(one.second);
  RulePlaces all(count);
  std::iota(all.begin(), all.end(), std::size_t{0});
  blame.is_allowed = !prevents(all);
  if (blame.is_allowed || !blame.decisive.empty()) return blame;
  // Fewer that still prevent it together; none of the result can be left out.
  for (std::size_t k = 0; k < all.size();) {
    RulePlaces fewer = all;
    fewer.erase(fewer.begin() + static_cast<std::ptrdiff_t>(k));
    if (prevents(fewer)) {
      all = std::move(fewer);
      k = 0;
    } else {
      ++k;
    }
  }
  blame.together = std::move(all);
  return blame;
}

}  // namespace scrutineer
