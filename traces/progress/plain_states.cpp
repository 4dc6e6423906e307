#include "traces/progress/plain_states.h"

#include <algorithm>

#include <fmt/format.h>

namespace scrutineer::served {
namespace {

TaskSet set_of(std::uint8_t task) { return task == StepGraph::no_task ? 0 : TaskSet{1} << task; }

}  // namespace

std::optional<StopReason> PlainStates::follow_all(const Effort& effort) {
  for (Node k = 0; k < states_.size(); ++k) {
    if (k % 1024 == 0) {
      if (const auto stop = effort.reached(states_.size())) return stop;
    }
    follow(k);
  }
  return std::nullopt;
}

bool PlainStates::is_any_at_bound() const {
  return std::find(is_at_bound_.begin(), is_at_bound_.end(), true) != is_at_bound_.end();
}

std::uint8_t PlainStates::task_of(const Action& action) const {
  const auto place = tasks_.find({action.kind, action.server});
  return place == tasks_.end() ? StepGraph::no_task : place->second;
}

std::vector<PlainStates::Node> PlainStates::way_to(Node to) const {
  std::vector<Node> way = {to};
  while (from_[way.back()] != way.back()) way.push_back(from_[way.back()]);
  std::reverse(way.begin(), way.end());
  return way;
}

PlainStates::Node PlainStates::number_of(State plain) {
  const auto [place, is_new] =
      numbers_.emplace(std::move(plain), static_cast<Node>(states_.size()));
  if (is_new) {
    states_.push_back(&place->first);
    from_.push_back(current_.value_or(place->second));
  }
  return place->second;
}

// Only of what nodes do by themselves.
std::uint8_t PlainStates::number_of_task(const Action& action) {
  if (!rules_.machine().kinds().is_input(action.kind)) return StepGraph::no_task;
  const auto next = static_cast<std::uint8_t>(tasks_.size() + 1);
  const auto [place, is_new] = tasks_.try_emplace({action.kind, action.server}, next);
  if (is_new && next >= tasks_max) {
    throw SettingError("", fmt::format("servers do more than {} different things by themselves; "
                                       "accepted: fewer servers",
                                       tasks_max - 1));
  }
  return place->second;
}

void PlainStates::follow(Node k) {
  current_ = k;
  const int term = rules_.latest_term(state(k), weather_);
  std::vector<StepGraph::Step> steps;
  std::vector<Action> ready;
  bool is_at_bound = false;
  TaskSet withheld = 0;
  const auto take = [&](const Action& action, const State& next) {
    const int next_term = rules_.latest_term(next, weather_);
    State plain = rules_.plain(next, weather_);
    const std::uint8_t task = number_of_task(action);
    if (rules_.is_beyond(plain, weather_)) {
      is_at_bound = true;
      withheld |= set_of(task);
    } else {
      const bool is_marked = weather_ == kit::Weather::calm
                                 ? next_term > term
                                 : rules_.machine().kinds().is_fault(action.kind);
      steps.push_back({number_of(std::move(plain)), is_marked, task});
    }
  };
  const bool is_quiet = rules_.for_each_step(state(k), weather_, take, &ready);
  ready_.push_back(is_quiet ? 0 : deliver_all);
  for (const Action& action : ready) ready_.back() |= set_of(number_of_task(action));
  withheld_.push_back(withheld);
  is_at_bound_.push_back(is_at_bound);
  graph_.add(std::move(steps));
  current_.reset();
}

}  // namespace scrutineer::served
