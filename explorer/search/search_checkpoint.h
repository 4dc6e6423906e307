// A search's side of its checkpoints: what of it is written down, and how it is taken up again.
//
// Idea: between two rounds a search is its log of states, a place in the level that is being
// expanded, some counters, and the findings so far. That is noted before each round (`note`), and
// written when it is due. A round that a limit or a signal cuts short is no such place: some of its
// slabs were expanded, others not. So what is written at the end is the last note, and the states
// after it do not count; the log only grows, hence they are simply those beyond it.
//
// Taking it up, the states are inserted again in the order of the log, a round at a time. The
// tables may then be laid out differently from those of the first run; that has no part in any
// result, because a level's order is that of generation (`explorer/search/round.h`), whichever
// slabs and shards there were. So a search that goes on is the search that was never interrupted.
// (Except where it ends at a limit on memory: how much a table takes depends on how it grew.)
//
// Another build may have written the states. So the first of them are found again and compared,
// which shows other numbers of local states, another layout and other representatives. And all
// properties of states are asked again, so a search may watch more of them than its checkpoint did.
//
// A step's action is of any type and is written as its place among the steps out of its state,
// which is the same every time (R2). It costs nothing for each state, microseconds a round, and
// nothing at all without a checkpoint.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "explorer/base/state_index.h"
#include "explorer/checkpoint/checkpoint.h"
#include "explorer/options.h"
#include "explorer/search/property_watch.h"
#include "explorer/search/result.h"
#include "explorer/store/state_store.h"
#include "model/transition_system.h"
#include "properties/property.h"

namespace scrutineer {

/// Only packed states can be written down.
template <class Model>
inline constexpr bool can_be_saved = IsWords<typename Model::State>::value;

/// REQUIRES: can_be_saved<Model>, for everything but construction, `is_on` and `is_due`.
template <class Model>
class SearchCheckpoint {
 public:
  using State = typename Model::State;
  using Action = typename Model::Action;
  using Store = StateStore<State>;
  using Properties = std::vector<Property<State>>;
  using Seconds = std::chrono::duration<double>;

  /// All must outlive it.
  SearchCheckpoint(const Model& model, const Properties& properties, const SearchOptions& options)
      : model_(model), properties_(properties), options_(options) {}

  [[nodiscard]] bool is_on() const { return options_.checkpoint != nullptr; }
  [[nodiscard]] bool has_position() const { return is_on() && folder().position().has_value(); }

  // ---- writing

  /// Before a round: `level` is being expanded, `from` of its states are.
  void note(const Store& store, std::size_t level, std::uint64_t from,
            const SearchResult<Model>& result, const PropertyWatch<Model>& found) {
    Note next;
    next.level_count = level + 2;
    next.states = store.size();
    next.level_expanded = from;
    next.expanded = result.expanded;
    next.actions = result.actions;
    next.pending.resize(properties_.size());
    for (std::size_t p = 0; p < properties_.size(); ++p) {
      next.findings.push_back(result.properties[p].finding);
      next.pending[p] = found.found(p);
    }
    note_ = std::move(next);
  }
  /// `elapsed`: of this run.
  [[nodiscard]] bool is_due(Seconds elapsed) const {
    return elapsed - last_attempt_ >= options_.checkpoint_interval;
  }
  /// Writes what was noted last.
  void write(const Store& store, Seconds elapsed) {
    last_attempt_ = elapsed;
    if (!note_) return;
    const auto begin = Clock::now();
    SearchPosition position = position_of(*note_, store);
    position.seconds = seconds_before_ + elapsed.count();
    folder().write(position, [&](const Checkpoint::Sink& sink) {
      store.read(saved_states(), note_->states, false, [&](Records records, const char*) {
        sink({records.first, records.count * store.record_bytes()});
      });
    });
    last_attempt_ += Clock::now() - begin;
    tell_of_checkpoint(options_, Clock::now() - begin, has_ended_);
  }
  /// Keeps the levels from taking the room that the next checkpoint needs.
  void reserve_disk(Store& store) const {
    store.file().leave_room(folder().descriptor(),
                            (store.size() - saved_states()) * store.record_bytes());
  }
  /// At the end of the search, for whatever reason it ended.
  void end(const Store& store, StopReason stop, Seconds elapsed) {
    has_ended_ = true;
    if (is_limit(stop)) {
      write(store, elapsed);
    } else if (!folder().complete()) {
      tell_of_checkpoint(options_, {}, true);
    }
  }

  // ---- taking up; REQUIRES: has_position()

  /// Sets the counts and the violated step invariants that the result had. Throws UnusableStates,
  /// and CheckpointError for damage and for more states than the limit on them.
  const SearchPosition& take_up(const Store& store, SearchResult<Model>& result) {
    const SearchPosition& position = *folder().position();
    folder().require_intact();
    if (position.action_kinds != action_kinds() ||
        position.significant != words_of(store.significant()) ||
        position.record_bytes != store.record_bytes()) {
      throw UnusableStates("this program lays them out differently");
    }
    for (const auto& one : properties_) {
      if (is_of_steps(one) && std::ranges::count(position.properties, one.name) == 0)
        throw UnusableStates(fmt::format("their steps were not checked for {}", one.name));
    }
    require_same_beginning(store);
    const auto& states_max = options_.limits.states_max;
    if (states_max && position.states() > *states_max) {
      throw CheckpointError(fmt::format("{} has {} states, more than the limit of {}",
                                        folder().folder(), position.states(), *states_max));
    }
    result.expanded = position.expanded;
    result.actions = position.actions;
    for (const std::uint64_t count : position.actions) result.generated_before += count;
    result.seconds_before = seconds_before_ = position.seconds;
    for_each_step(position.findings,
                  [&](std::size_t p, auto step) { result.properties[p].finding = step; });
    return position;
  }
  /// Makes candidates of the states of one of `Checkpoint::slabs`.
  void read(const Store& store, const SlabRange& slab, typename Store::Candidates& candidates) {
    const Bytes records = folder().read(slab);
    store.for_each({records.data(), slab.to - slab.from}, [&](const State& state) {
      if (options_.on_restored) options_.on_restored(state);
      store.push(candidates, state);
    });
  }
  /// After the last of them. `found` gets the violating steps of the level that is being filled.
  void close(const Store& store, PropertyWatch<Model>& found) {
    const SearchPosition& position = *folder().position();
    if (store.size() != position.states()) throw folder().damage("it has a state twice");
    for_each_step(position.pending, [&](std::size_t p, auto step) { found.offer(p, step); });
  }
  [[nodiscard]] CheckpointError no_room(StopReason limit) const {
    return CheckpointError(
        fmt::format("{} has {} states, which the {} has no room for; it is as it was",
                    folder().folder(), saved_states(), stop_reason_name(limit)));
  }

 private:
  using Clock = std::chrono::steady_clock;

  struct Note {
    std::size_t level_count = 0;
    std::uint64_t states = 0;
    std::uint64_t level_expanded = 0;
    std::uint64_t expanded = 0;
    std::vector<std::uint64_t> actions;
    std::vector<std::optional<Finding<Model>>> findings;  // by property
    std::vector<std::optional<Finding<Model>>> pending;
  };

  [[nodiscard]] Checkpoint& folder() const { return *options_.checkpoint; }
  [[nodiscard]] std::uint64_t saved_states() const {
    return has_position() ? folder().position()->states() : 0;
  }

  void require_same_beginning(const Store& store) const {
    const std::uint64_t count = std::min<std::uint64_t>(saved_states(), 16384);
    StateIndex<State> first;
    for (const State& state : model_.initial_states())
      first.insert(representative_of(model_, state));
    for (std::size_t k = 0; k < first.size() && first.size() < count; ++k) {
      visit_successors(model_, State(first[k]), [&](const Action&, const State& next) {
        first.insert(representative_of(model_, next));
      });
    }
    for (SlabRange slab : folder().slabs(0, count)) {
      if (slab.rank != options_.ranks->rank()) continue;
      const Bytes records = folder().read(slab);
      store.for_each({records.data(), slab.to - slab.from}, [&](const State& state) {
        if (first.find(state) != slab.from++) throw UnusableStates("this program finds others");
      });
    }
    (void)options_.ranks->gather("");  // nobody uses them while another rank may still object
  }

  [[nodiscard]] static bool is_of_steps(const Property<State>& property) {
    return property.kind == PropertyKind::step_invariant;
  }
  // Calls take(p, finding) for each stored finding of a step invariant; p is its place today.
  template <class Take>
  void for_each_step(const std::vector<SavedFinding>& findings, const Take& take) const {
    for (const SavedFinding& one : findings) {
      const std::string& name = folder().position()->properties[one.property];
      for (std::size_t p = 0; p < properties_.size(); ++p) {
        if (properties_[p].name == name && is_of_steps(properties_[p])) take(p, finding_of(one));
      }
    }
  }

  [[nodiscard]] static std::vector<std::uint64_t> words_of(const State& state) {
    return {state.begin(), state.end()};
  }
  [[nodiscard]] static State state_of(const std::vector<std::uint64_t>& words) {
    State state{};
    for (std::size_t k = 0; k < std::min(words.size(), state.size()); ++k) state[k] = words[k];
    return state;
  }
  [[nodiscard]] std::vector<std::string> action_kinds() const {
    const auto kinds = model_.action_kinds();
    return {kinds.begin(), kinds.end()};
  }
  [[nodiscard]] std::vector<std::string> property_names() const {
    std::vector<std::string> names;
    for (const auto& property : properties_) names.push_back(property.name);
    return names;
  }

  [[nodiscard]] SearchPosition position_of(const Note& note, const Store& store) const {
    SearchPosition position;
    position.action_kinds = action_kinds();
    position.properties = property_names();
    position.significant = words_of(store.significant());
    position.record_bytes = store.record_bytes();
    std::uint64_t below = 0;
    for (std::size_t level = 0; level + 1 < note.level_count; ++level) {
      position.level_sizes.push_back(store.level_size(level));
      below += position.level_sizes.back();
    }
    position.level_sizes.push_back(note.states - below);
    position.level_expanded = note.level_expanded;
    position.expanded = note.expanded;
    position.actions = note.actions;
    for (std::size_t p = 0; p < properties_.size(); ++p) {
      if (note.findings[p]) position.findings.push_back(saved(p, *note.findings[p]));
      if (note.pending[p]) position.pending.push_back(saved(p, *note.pending[p]));
    }
    return position;
  }

  [[nodiscard]] SavedFinding saved(std::size_t property, const Finding<Model>& finding) const {
    SavedFinding one;
    one.property = property;
    one.state = words_of(finding.state);
    one.length = finding.length;
    if (!finding.step) return one;
    one.next = words_of(finding.step->second);
    std::uint64_t place = 0;
    visit_successors(model_, finding.state, [&](const Action& action, const State& next) {
      if (std::pair(action, next) == *finding.step) one.action = place;
      ++place;
    });
    return one;
  }
  [[nodiscard]] Finding<Model> finding_of(const SavedFinding& one) const {
    Finding<Model> finding{state_of(one.state), std::nullopt, one.length};
    std::uint64_t place = 0;
    visit_successors(model_, finding.state, [&](const Action& action, const State& next) {
      if (place++ == one.action && words_of(next) == one.next) finding.step.emplace(action, next);
    });
    if (!finding.step) throw UnusableStates("one of their steps is not a step of this model");
    return finding;
  }

  const Model& model_;
  const Properties& properties_;
  const SearchOptions& options_;
  std::optional<Note> note_;
  double seconds_before_ = 0;
  Seconds last_attempt_{};
  bool has_ended_ = false;
};

}  // namespace scrutineer
