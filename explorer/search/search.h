// Level-synchronous breadth-first search over any TransitionSystem: which states are reached.
//
// Breadth first, level by level, makes the first violation a shortest one. A level is completed
// before the search stops for a violation, and ties are broken by the order of states, so counts,
// verdicts and findings are the same for every number of threads and ranks, and in every run; only
// limits on time and interruptions end a search at a moment that differs. Storage is exact.
//
// `explorer/search/round.h` has the parallel part, `store/` the visited set and the levels,
// `explorer/search/search_checkpoint.h` what is written down of a search, `shortest_path.h` the way
// to a finding, `tests/explorer/reference_search.h` a plain search with the same answers.
//
// 1. Rounds. The search expands a level in rounds. In each round, workers expand slabs of the
//    frontier in parallel.
// 2. Sleep sets. Without reductions, three quarters of all steps only repeat others in another
//    order. The search counts those steps but does not take them. No state, count or order changes;
//    `explorer/search/sleep_sets.h` has the proof, and `--no-sleep-sets` takes every step. Without
//    sleep sets, with crashes or with reductions, a small filter drops successors that were
//    generated a moment ago.
// 3. Representatives. If reductions are on, each successor is replaced by its representative.
// 4. Keys. A state of up to 82 bits is its own key. A wider state is *folded*: dictionaries number
//    the values of its parts, and three such numbers form the key. That takes some 60 bits for a
//    state of 600.
// 5. The visited set. An invertible function mixes each key, and six of its bits select a *shard*.
//    One worker owns each shard and inserts its keys in slab order. A slot stores only the bits
//    that its position does not imply. Folding and mixing lose nothing, so two states are never
//    confused.
// 6. Levels. New states are appended to a log in the order of generation. The log can move to disk.
//    There are no parent pointers; each round notes where its new states begin.
// 7. Paths. After a violation the search walks back through the levels, and keeps the states on
//    shortest paths. It then walks forward over real steps, counts the paths and picks the tidiest.
//
// Checkpoints are written between rounds. They hold the log, the position, the counters and the
// findings.
//
// Ranks take the slabs in turn. Each successor travels to the rank that owns its hash, which
// answers with one bit whether it is new. A new state travels once more, to the rank that will
// expand it. Every rank builds the same tables by itself.
//
// Levels stay in the order of discovery, because sleep sets and the filter of recent states rely on
// it.
#pragma once

#include <algorithm>
#include <bit>
#include <functional>
#include <memory>
#include <new>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "explorer/base/workers.h"
#include "explorer/options.h"
#include "explorer/search/progress.h"
#include "explorer/search/property_watch.h"
#include "explorer/search/result.h"
#include "explorer/search/round.h"
#include "explorer/search/search_checkpoint.h"
#include "explorer/store/state_store.h"
#include "model/transition_system.h"
#include "properties/property.h"

namespace scrutineer {

/// Only packed states, and actions that are their bytes, can be sent to other ranks.
template <class Model>
inline constexpr bool can_be_shared =
    can_be_saved<Model> && std::is_trivially_copyable_v<typename Model::Action> &&
    std::is_default_constructible_v<typename Model::Action>;

template <TransitionSystem Model>
class Search {
 public:
  using State = typename Model::State;
  using Properties = std::vector<Property<State>>;

  /// `model` must outlive the search. Throws std::invalid_argument for a property without the
  /// function that its kind needs, and for a checkpoint, or ranks, of states that are not packed.
  Search(const Model& model, Properties properties, SearchOptions options)
      : model_(model),
        properties_(std::move(properties)),
        options_(std::move(options)),
        workers_(options_.threads),
        store_(store_for(model, options_)),
        step_filter_(model_, properties_),
        progress_(options_),
        saved_(model_, properties_, options_) {
    if (saved_.is_on() && !can_be_saved<Model>) {
      throw std::invalid_argument("only packed states can be written to a checkpoint");
    }
    if (!ranks().is_alone() && !can_be_shared<Model>) {
      throw std::invalid_argument("only packed states can be searched by several ranks");
    }
    result_.actions.assign(model_.action_kinds().size(), 0);
    result_.properties.resize(properties_.size());
    for (const Property<State>& property : properties_) {
      const bool is_step = property.kind == PropertyKind::step_invariant;
      if (is_step ? bool(property.holds_on_step) : bool(property.holds)) continue;
      throw std::invalid_argument("property " + property.name + " has nothing to evaluate");
    }
  }

  /// Runs to the end, once. Throws std::invalid_argument if the model has no initial state: every
  /// invariant would hold of nothing. Memory that runs out ends it as a memory limit, and
  /// WorkStopped for its reason; any other exception (of the model, of a property) is passed on.
  /// Throws CheckpointError if it cannot go on from the checkpoint that it was given. On several
  /// ranks it is collective, and std::bad_alloc is passed on too: the others are in the middle of a
  /// round.
  const SearchResult<Model>& run() {
    progress_.begin();
    const std::optional<std::uint64_t> expanded = resume();
    try {
      if (expanded) {
        expand_level_from(*expanded);
      } else {
        insert_initial_states();
      }
      while (may_go_on() && store_.level_size(level()) > 0) expand_level();
    } catch (const std::bad_alloc&) {
      if (!ranks().is_alone()) throw;
      end_inside_round(StopReason::memory_limit);
    } catch (const WorkStopped& stopped) {
      if (!ranks().is_alone()) throw;
      end_inside_round(stopped.reason);
    }
    finish();
    return result_;
  }

  /// After `run`: frees what only the search needs. Returns the bytes that the states still take.
  std::uint64_t drop_indices() { return store_.drop_indices(); }

  /// After `run`: the states by level, for paths and graphs.
  [[nodiscard]] const StateStore<State>& store() const { return store_; }
  [[nodiscard]] std::span<const Origin> origins() const { return origins_; }
  [[nodiscard]] Workers& workers() { return workers_; }
  [[nodiscard]] const Properties& properties() const { return properties_; }
  [[nodiscard]] const SearchResult<Model>& result() const { return result_; }

 private:
  // Enough for the threads of a workstation; what a round has in transit should stay in its caches.
  static constexpr std::uint64_t slabs_per_round = 32;  // for each rank
  static constexpr std::uint64_t worth_threads = 512;   // of a level; below, one thread is faster

  // What a rank alone knows after a round.
  struct News {
    StopReason stop;  // that a signal or its clock asks for
    bool is_checkpoint_due;
    bool is_outgrown;
    RankLoad load;
  };

  [[nodiscard]] Ranks& ranks() const { return *options_.ranks; }
  [[nodiscard]] std::size_t level() const { return store_.level_count() - 1; }
  [[nodiscard]] bool may_go_on() const { return result_.stop == StopReason::exhausted; }

  // What was found stays; room is made for telling it.
  void end_inside_round(StopReason stop) {
    if (may_go_on()) result_.stop = stop;
    for (auto& slab : slabs_) slab->successors = {};
    store_.drop_indices();
    for (auto& slab : slabs_) take_tally(*slab);
    if (store_.level_count() > 0) close_level();
  }

  void insert_initial_states() {
    const std::vector<State> initial = model_.initial_states();
    if (initial.empty()) throw std::invalid_argument("the model has no initial state");
    watch_level();
    store_.begin_level();
    run_round({SlabRange{}}, false, [&](const SlabRange&, Slab<Model>& slab) {
      for (const State& one : initial) store_.push(slab.successors, representative_of(model_, one));
    });
    close_level();
  }

  // Takes the search up where its checkpoint ends, if there is one: the states are inserted again,
  // and the properties see them again. Returns how many states of the level were expanded.
  std::optional<std::uint64_t> resume() {
    if constexpr (can_be_saved<Model>) {
      if (!saved_.has_position()) return std::nullopt;
      const SearchPosition& position = saved_.take_up(store_, result_);
      progress_.set_restored(position.states());
      try {
        std::uint64_t done = 0;
        for (const std::uint64_t size : position.level_sizes) {
          if (done > 0) take_findings();
          watch_level();
          store_.begin_level();
          for (const std::uint64_t end = done + size; done < end;) {
            done = restore_round(done, end);
            store_.retire_below(std::min(store_.size(), position.expanded));
          }
        }
      } catch (const std::bad_alloc&) {
        throw saved_.no_room(StopReason::memory_limit);
      }
      saved_.close(store_, found_);
      return position.level_expanded;
    }
    return std::nullopt;
  }

  // Restores some of the positions [from, end), and returns the next one.
  std::uint64_t restore_round(std::uint64_t from, std::uint64_t end) {
    progress_.tell_restoring(store_);
    const std::uint64_t to = std::min(end, round_end(from));
    run_round(options_.checkpoint->slabs(from, to), false,
              [&](const SlabRange& range, Slab<Model>& slab) {
                saved_.read(store_, range, slab.successors);
              });
    if (!may_go_on()) throw saved_.no_room(result_.stop);
    return to;
  }

  // Expands the last level, whose successors become the next one.
  void expand_level() {
    watch_level();
    store_.begin_level();
    expand_level_from(0);
  }

  // Expands the last level but one, of which `done` states are expanded already.
  void expand_level_from(std::uint64_t done) {
    const std::size_t current = level() - 1;
    const std::uint64_t begin = store_.level_begin(current);
    const std::uint64_t end = store_.level_begin(level());
    const auto expand_slab = [&](const SlabRange& range, Slab<Model>& slab) {
      if (asked_stop() != StopReason::exhausted) return;
      expand(model_, store_, current, range.from - begin, range.to - begin, slab);
    };
    for (std::uint64_t from = begin + done; from < end && may_go_on();) {
      progress_.tell(store_, result_, loads_, current, from - begin);
      note_position(current, from - begin);
      store_.retire_below(from);
      const std::uint64_t to = std::min(end, round_end(from));
      origins_.push_back({store_.size(), from, to});
      run_round(store_.placement().slabs(from, to), end - begin >= worth_threads, expand_slab);
      // A search that has nothing left to do is complete, whatever the clock says.
      if (may_go_on() && result_.expanded < store_.size()) result_.stop = asked_stop_;
      if (may_go_on() && result_.expanded != to) throw std::logic_error("a slab was left out");
      from = to;
    }
    close_level();
  }

  // A round ends at a multiple of its size, a power of two; so longer rounds end where shorter ones
  // do. Near the limit on states they are those of a single process, so that all count the same
  // transitions. Threads have no say.
  [[nodiscard]] std::uint64_t round_end(std::uint64_t from) const {
    const Limits& limits = options_.limits;
    std::uint64_t states = store_.placement().slab_states(from) * slabs_per_round;
    if (const auto& max = limits.memory_bytes_max) {
      const std::uint64_t transit_bytes = 64 * (store_.record_bytes() + 16);  // for one state
      states = std::min(states, std::max<std::uint64_t>(*max / 4 / transit_bytes, 64));
    }
    const std::uint64_t room = limits.states_max.value_or(~std::uint64_t{0}) - store_.size();
    states = std::bit_floor(std::min(states, std::max(room, slabs_per_round)));
    constexpr std::uint64_t new_states_max = 256;  // out of one state, on average
    states = std::clamp(std::bit_floor(room / new_states_max), states,
                        states * std::bit_ceil(ranks().count()));
    return (from / states + 1) * states;
  }

  // Has `fill` make the candidates of this rank's slabs, and stores those of all ranks.
  void run_round(std::vector<SlabRange> slabs, bool is_parallel,
                 const std::function<void(const SlabRange&, Slab<Model>&)>& fill) {
    Round round{std::move(slabs)};
    std::vector<typename StateStore<State>::Candidates*> candidates;
    for (std::size_t number = 0; number < round.slabs.size(); ++number) {
      if (round.slabs[number].rank != ranks().rank()) continue;
      if (slabs_.size() == round.own.size()) slabs_.push_back(make_slab());
      candidates.push_back(&slabs_[round.own.size()]->successors);
      round.own.push_back(number);
    }
    workers_.for_each_index(round.own.size(), is_parallel, [&](std::size_t k) {
      candidates[k]->clear();
      fill(round.slabs[round.own[k]], *slabs_[k]);
      store_.hand_in(round.own[k], *candidates[k]);
    });

    std::uint64_t transit_bytes = options_.model_bytes ? options_.model_bytes() : 0;
    for (const auto& slab : slabs_) transit_bytes += slab->successors.bytes();
    if (const auto& max = options_.limits.states_max) round.states_max = *max;
    if (const auto& max = options_.limits.memory_bytes_max)
      round.bytes_max = *max - std::min(*max, transit_bytes);
    const auto see = [&](std::size_t k, const State& state, std::uint64_t place) {
      slabs_[k]->watch.see_state(state, place);
    };
    const RoundEnd end = store_.add(workers_, round, candidates, see);
    result_.stop = end.limit;
    if (end.limit == StopReason::memory_limit) result_.full_rank = end.rank;
    loads_[ranks().rank()].memory_bytes = store_.bytes() + transit_bytes;
    share_news();
  }

  // Moves what a slab has counted and found into the result.
  void take_tally(Slab<Model>& slab) {
    WorkClock::charge(WorkClock::step, slab.expanded);
    result_.expanded += std::exchange(slab.expanded, 0);
    for (std::size_t k = 0; k < slab.actions.size(); ++k) {
      loads_[ranks().rank()].generated += slab.actions[k];
      result_.actions[k] += std::exchange(slab.actions[k], 0);
    }
    found_.merge(slab.watch);
  }

  // Afterwards all ranks have the same counts and findings, and take the same decisions.
  void share_news() {
    const std::uint64_t expanded = result_.expanded;
    const std::vector<std::uint64_t> actions = result_.actions;
    for (auto& slab : slabs_) take_tally(*slab);
    Bytes own;
    own.put(News{asked_stop(), saved_.is_due(progress_.elapsed()),
                 options_.is_outgrown && options_.is_outgrown(), loads_[ranks().rank()]});
    own.put(result_.expanded - expanded);
    for (std::size_t k = 0; k < actions.size(); ++k) own.put(result_.actions[k] - actions[k]);
    if constexpr (can_be_shared<Model>) found_.write(own);

    const std::vector<Bytes> all = ranks().gather(std::move(own));
    result_.memory_bytes = 0;
    for (std::size_t r = 0; r < all.size(); ++r) {
      ByteReader in(all[r]);
      const auto news = in.take<News>();
      if (asked_stop_ == StopReason::exhausted) asked_stop_ = news.stop;
      if (r == 0) is_checkpoint_due_ = news.is_checkpoint_due;
      is_outgrown_ = is_outgrown_ || news.is_outgrown;
      loads_[r] = news.load;
      result_.memory_bytes += news.load.memory_bytes;
      if (r == ranks().rank()) continue;
      result_.expanded += in.take<std::uint64_t>();
      for (std::uint64_t& count : result_.actions) count += in.take<std::uint64_t>();
      if constexpr (can_be_shared<Model>) found_.merge(in);
    }
  }

  [[nodiscard]] std::unique_ptr<Slab<Model>> make_slab() {
    auto slab = std::make_unique<Slab<Model>>();
    slab->actions.assign(result_.actions.size(), 0);
    slab->watch = found_;
    slab->step_filter = &step_filter_;
    return slab;
  }

  void watch_level() {
    found_.reset(properties_, result_.properties);
    for (auto& slab : slabs_) slab->watch = found_;
  }

  void take_findings() {
    for (std::size_t p = 0; p < properties_.size(); ++p) {
      if (result_.properties[p].finding || !found_.found(p)) continue;
      result_.properties[p].finding = found_.found(p);
      result_.properties[p].finding->length = static_cast<std::uint32_t>(level());
    }
  }

  // Takes what was found in the level, and decides whether the search stops for it.
  void close_level() {
    take_findings();
    if (is_outgrown_ && may_go_on() && outgrown_levels_++ == options_.levels_after_outgrown)
      result_.stop = StopReason::outgrown;
    if (options_.continue_after_violation || !may_go_on()) return;
    const auto reason = reason_to_stop(result_, properties_, static_cast<std::uint32_t>(level()));
    if (reason) result_.stop = *reason;
  }

  // By a signal or by the clock of this rank; `exhausted` if neither asks for one.
  [[nodiscard]] StopReason asked_stop() const {
    return options_.deadline(progress_.begun()).reason_to_stop().value_or(StopReason::exhausted);
  }

  // Between two rounds: what a checkpoint would have, and one if it is due.
  void note_position(std::size_t current, std::uint64_t from) {
    if constexpr (can_be_saved<Model>) {
      if (!saved_.is_on() || is_outgrown_) return;
      saved_.note(store_, current, from, result_, found_);
      if (is_checkpoint_due_) saved_.write(store_, progress_.elapsed());
      saved_.reserve_disk(store_);
    }
  }

  void finish() {
    if constexpr (can_be_saved<Model>) {
      if (saved_.is_on()) saved_.end(store_, result_.stop, progress_.elapsed());
      result_.file_bytes = store_.file().size();
      result_.level_file_failure = store_.file().failure();
    }
    result_.distinct = store_.size();
    std::vector<std::uint64_t>& levels = result_.levels;
    for (std::size_t k = 0; k < store_.level_count(); ++k) levels.push_back(store_.level_size(k));
    while (levels.size() > 1 && levels.back() == 0) levels.pop_back();
    result_.depth = static_cast<std::uint32_t>(levels.empty() ? 0 : levels.size() - 1);
    for (const std::uint64_t count : result_.actions) result_.generated += count;
    slabs_.clear();
    conclude(result_, properties_);
  }

  const Model& model_;
  Properties properties_;
  SearchOptions options_;
  Workers workers_;
  StateStore<State> store_;
  StepFilter<Model> step_filter_;
  SearchProgress<Model> progress_;
  SearchCheckpoint<Model> saved_;
  std::vector<std::unique_ptr<Slab<Model>>> slabs_;
  std::vector<Origin> origins_;
  SearchResult<Model> result_;
  // As all ranks know them after the last round.
  PropertyWatch<Model> found_;  // in this level
  std::vector<RankLoad> loads_ = std::vector<RankLoad>(ranks().count());
  StopReason asked_stop_ = StopReason::exhausted;
  bool is_checkpoint_due_ = false;
  bool is_outgrown_ = false;
  std::uint32_t outgrown_levels_ = 0;
};

}  // namespace scrutineer
