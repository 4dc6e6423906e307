// Further shortest paths, each of which tells another story than those before it.
//
// Idea: two paths tell the same story if each actor (a server, say) takes the same steps in the
// same order, whatever the actors are called and however their steps interleave. So a walk over the
// graph of all shortest paths remembers, beside a state, what each actor has done so far: its tale,
// a number. What several take part in (a tick of all clocks, a question to a lock service) is in
// the tale of each, since its order matters to each. States with the same tales are one, and the
// tidiest way to them is kept. What the last level has are the stories. (P. Godefroid calls them
// traces, after A. Mazurkiewicz: words up to the order of independent letters.)
//
// A tale is made of kinds of steps, which have no names in them. So two stories are sometimes taken
// for one, if they differ in nothing but who sent a message; never one for two.
//
// There may be as many stories as paths. Of each level only the tidiest states are gone on from,
// the same ones in every run. So what is found is true, and there may be more.
//
// Rejected: counting how often each kind of step is taken, which takes a leader that forgets its
// vote for a follower that does; listing paths one by one, since thousands tell the same.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <tuple>
#include <utility>
#include <vector>

#include "explorer/path.h"
#include "explorer/paths/tidiest_path.h"

namespace scrutineer {

namespace detail {

template <class Model>
class StoryWalk {
 public:
  using State = typename Model::State;
  using Action = typename Model::Action;

  StoryWalk(const Model& model, const ShortestView<Model>& view, const ActionTerms<Model>& terms)
      : model_(model), view_(view), terms_(terms) {}

  [[nodiscard]] std::vector<Path<Model>> others_than(const Path<Model>& told, std::size_t most) {
    for (const State& state : model_.initial_states()) {
      if (view_.contains(0, state)) add({state, {}, 0, {}, nowhere, {}});
    }
    for (std::size_t level = 0; level < view_.length; ++level) expand(level);
    Tales known{};
    for (const auto& step : told.steps) add_step(known, step.first);
    std::map<Tales, const Place*> stories;
    for (const Place& place : places_) {
      const Place*& one = stories[without_names(place.tales)];
      if (one == nullptr || place.cost < one->cost) one = &place;
    }
    stories.erase(without_names(known));
    std::vector<const Place*> ends;
    for (const auto& [tales, place] : stories) ends.push_back(place);
    std::sort(ends.begin(), ends.end(), [](const Place* a, const Place* b) {
      return std::tie(a->cost, a->before, a->action) < std::tie(b->cost, b->before, b->action);
    });
    if (ends.size() > most) ends.resize(most);
    std::vector<Path<Model>> paths;
    for (const Place* end : ends) paths.push_back(path_to(*end));
    return paths;
  }

 private:
  using Tales = std::array<std::uint64_t, actors_max + 1>;  // by actor; 0 is nobody
  static constexpr std::size_t nowhere = 0;                 // before an initial state

  // A state of the level that is walked over, and the last step of the tidiest way to it.
  struct Place {
    State state;
    Tales tales;
    Actor last = 0;
    PathCost cost;
    std::size_t before = 0;  // in `steps_`
    Action action;
  };
  struct Step {
    State state;  // that it leads to
    std::size_t before = 0;
    Action action;
  };
  using Key = std::tuple<State, Tales, Actor>;

  void add_step(Tales& tales, const Action& action) const {
    std::uint32_t parts = 1U << (terms_.actor ? terms_.actor(action) : 0);
    if (terms_.others) parts |= terms_.others(action);
    const std::uint64_t kind = terms_.kind ? terms_.kind(action) : 0;
    for (std::size_t i = 0; i < tales.size(); ++i) {
      if ((parts >> i & 1U) == 0) continue;
      tales[i] = (tales[i] + 1 + kind) * 0x9e3779b97f4a7c15U;
      tales[i] ^= tales[i] >> 32U;
    }
  }
  [[nodiscard]] static Tales without_names(Tales tales) {
    std::sort(tales.begin() + 1, tales.end());
    return tales;
  }
  // The same for all that differ in names only, or for as many of them as is easy.
  [[nodiscard]] Key key_of(const Place& place) const {
    if (!terms_.canonical) return {place.state, place.tales, place.last};
    ActorNames names;
    State state = terms_.canonical(place.state, names);
    Tales tales{};
    for (Actor i = 0; i <= actors_max; ++i) tales[names(i)] = place.tales[i];
    return {std::move(state), tales, names(place.last)};
  }

  void add(Place place) {
    const auto [found, is_new] = keys_.emplace(key_of(place), places_.size());
    if (is_new) {
      places_.push_back(std::move(place));
    } else if (place.cost < places_[found->second].cost) {
      places_[found->second] = std::move(place);
    }
  }

  void expand(std::size_t level) {
    constexpr std::size_t places_max = 4000;
    std::vector<Place> places = std::exchange(places_, {});
    keys_.clear();
    std::stable_sort(places.begin(), places.end(),
                     [](const Place& a, const Place& b) { return a.cost < b.cost; });
    if (places.size() > places_max) places.erase(places.begin() + places_max, places.end());
    for (const Place& place : places) {
      steps_.push_back({place.state, place.before, place.action});
      visit_successors(model_, place.state, [&](const Action& action, const State& next) {
        const bool is_last = view_.is_last_step && level + 1 == view_.length;
        const bool stays =
            is_last ? view_.is_last_step(place.state, next) : view_.contains(level + 1, next);
        if (stays) add(after(place, action, next));
      });
    }
  }

  [[nodiscard]] Place after(const Place& place, const Action& action, const State& next) const {
    Place result{next, place.tales, place.last, place.cost, steps_.size() - 1, action};
    add_step(result.tales, action);
    const Actor actor = terms_.actor ? terms_.actor(action) : Actor{0};
    if (actor != 0 && place.last != 0 && actor != place.last) ++result.cost.changes;
    if (actor != 0) result.last = actor;
    if (terms_.is_fault && terms_.is_fault(action)) ++result.cost.faults;
    return result;
  }

  [[nodiscard]] Path<Model> path_to(const Place& end) const {
    Path<Model> path;
    path.steps.emplace_back(end.action, end.state);
    std::size_t at = end.before;
    for (std::size_t k = 1; k < view_.length; ++k) {
      path.steps.emplace_back(steps_[at].action, steps_[at].state);
      at = steps_[at].before;
    }
    std::reverse(path.steps.begin(), path.steps.end());
    path.initial = steps_[at].state;
    return path;
  }

  const Model& model_;
  const ShortestView<Model>& view_;
  const ActionTerms<Model>& terms_;
  std::vector<Place> places_;        // of the level
  std::map<Key, std::size_t> keys_;  // of `places_`
  std::vector<Step> steps_;          // of the levels before
};

}  // namespace detail

/// At most `most` paths of `view`, which all tell other stories than `told` and than each other;
/// the tidiest ones first. `terms` has to know the kinds of actions. Throws what the model throws,
/// and std::bad_alloc.
template <class Model>
std::vector<Path<Model>> other_paths(const Model& model, const ShortestView<Model>& view,
                                     const ActionTerms<Model>& terms, const Path<Model>& told,
                                     std::size_t most) {
  if (most == 0 || view.length == 0) return {};
  return detail::StoryWalk<Model>(model, view, terms).others_than(told, most);
}

}  // namespace scrutineer
