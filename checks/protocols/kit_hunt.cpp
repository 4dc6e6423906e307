// The searches of a kit protocol that need no tables: the hunt, and random walks. Both run the
// handlers on readable states, so they begin at once at any size.
#include <algorithm>
#include <deque>
#include <exception>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/protocols/kit_subject.h"
#include "checks/safety/kit_properties.h"
#include "checks/safety/novelty.h"
#include "checks/safety/simulation.h"
#include "explorer/work_clock.h"
#include "model/packed/known.h"
#include "properties/cluster_view.h"

namespace scrutineer::served {
namespace {

// Returns the bits of a node that a property reads; all of them if that is not known.
kit::Value members_read(const Property<State>& property, const kit::Protocol& rules) {
  const auto fields = rules.node_fields();
  if (property.reads.empty() || kit::is_wide(fields)) return ~kit::Value{0};
  std::vector<std::string_view> names = property.reads;
  names.emplace_back("up");  // a property need not name it
  kit::FieldSet members;
  for (const kit::FieldPlace& field : fields) {
    if (std::ranges::count(names, field.name) > 0) members.insert(field);
  }
  const auto is_known = [&](std::string_view name) {
    return name == rules.record_name() || name == rules.mark_name() ||
           std::ranges::count(fields, name, &kit::FieldPlace::name) > 0;
  };
  return std::ranges::all_of(names, is_known) ? members.of(~kit::Value{0}) : ~kit::Value{0};
}

// Most steps change nothing that a property reads. So each thread keeps the answers by a hash of
// that part. The judge asks the property itself, so a collision cannot invent a bug.
std::vector<Property<State>> with_kept_answers(std::vector<Property<State>> properties,
                                               const kit::Protocol& rules) {
  for (Property<State>& one : properties) {
    if (one.reads_messages) continue;
    const kit::Value members = members_read(one, rules);
    if (one.holds) {
      one.holds = [members, kept = KeptAnswers(), holds = one.holds](const State& state) {
        return kept.answer(hash_without_messages(state, members), [&] { return holds(state); });
      };
    }
    if (!one.holds_on_step) continue;
    one.holds_on_step = [members, kept = KeptAnswers(), holds = one.holds_on_step](
                            const State& before, const State& after) {
      const std::uint64_t from = hash_without_messages(before, members);
      const std::uint64_t to = hash_without_messages(after, members);
      return from == to || kept.answer(state_hash(from) + to, [&] { return holds(before, after); });
    };
  }
  return properties;
}

// The rules as both searches see them. They begin after `way`, and end at the constraint.
class Terrain : public kit::ReadableModel {
 public:
  Terrain(const Settings& here, const Path<Model>& way)
      : ReadableModel(kit::Machine(here.rules, here.machine->bounds(), end_of(way)).remembering()),
        plain(kit::Machine(here.rules, here.machine->bounds(), end_of(way))),
        way_(way),
        within_(with_kept_answers(on_worlds(here.rulebook->constraints(here)), *here.rules)) {}

  const kit::ReadableModel plain;  // for the judge

  void for_each_successor(const State& state, kit::Machine::Sink sink) const {
    if (!holds_all(within_, state)) return;
    if (!machine().bounds().has_queues()) return machine().for_each_step(state, sink);
    machine().for_each_step(state, [&](const Action& action, const State& next) {
      for (const kit::Value message : next.messages) require_sound_message(machine(), message);
      sink(action, next);
    });
  }
  [[nodiscard]] std::optional<State> after(const State& state, const Action& action) const {
    return holds_all(within_, state) ? machine().after(state, action) : std::nullopt;
  }

  // Throws kit::RuleFault with the steps if a handler fails at the end of the path. Else returns.
  void report_fault(const Path<Terrain>& path, const ShorteningLimits& limits) const {
    Property<State> has_no_fault;
    has_no_fault.holds = [&](const State& state) { return fault_in(state).empty(); };
    if (has_no_fault.holds(state_after(path, path.steps.size()))) return;
    const Path<Terrain> shorter = shorten(*this, has_no_fault, path, limits).path;
    std::vector<std::string> steps;
    for (const auto& step : way_.steps) steps.push_back(describe(step.first));
    for (const auto& step : shorter.steps) steps.push_back(describe(step.first));
    throw kit::RuleFault(
        fmt::format("{}; {}{}", fault_in(state_after(shorter, shorter.steps.size())),
                    steps.empty() ? "it happens in the initial state" : "a way there: ",
                    fmt::join(steps, ", ")));
  }

 private:
  [[nodiscard]] std::string fault_in(const State& state) const {
    const auto take_steps = [&] { for_each_successor(state, [](const Action&, const State&) {}); };
    return kit::fault_in(take_steps).value_or("");
  }

  const Path<Model>& way_;
  std::vector<Property<State>> within_;
};

// One search for each width. They take turns, so that an endless width cannot starve the next one.
// Turns are counted in states, never in time, so the result is the same for any number of threads.
class Hunt {
 public:
  Hunt(const Terrain& terrain, const std::vector<Property<State>>& properties,
       const SearchOptions& options)
      : terrain_(terrain),
        asked_(with_kept_answers(properties, terrain.machine().protocol())),
        options_(options) {
    for (const Property<State>& one : properties) found.push_back({summary_of(one)});
    outcome.found_at.resize(found.size());
    for (int width = 1; width <= novelty_width_max; ++width) {
      searches_.emplace_back(terrain, seeds_, lister(width), workers_);
      if (!terrain.machine().protocol().has_costly_turns()) continue;
      const auto poll = [this] { deadline_.heed(); };
      searches_.back().set_courtesy({announcer(terrain.machine(), workers_, poll), poll});
    }
    try {
      outcome.stop = run();
    } catch (const std::bad_alloc&) {
      outcome.stop = StopReason::memory_limit;
    } catch (const WorkStopped& stopped) {
      outcome.stop = stopped.reason;
    }
    for (const Search& one : searches_) outcome.widths.push_back({one.kept(), one.is_over()});
    outcome.search_bytes = bytes();
    searches_.clear();
    for (std::size_t p = 0; p < found.size(); ++p) {
      if (found[p].trace) judge(terrain.plain, properties[p], *found[p].trace);
    }
    outcome.seconds = std::chrono::duration<double>(WorkClock::now() - begin_).count();
  }

  HuntOutcome outcome;  // without its properties
  std::vector<PropertyOutcome<kit::ReadableModel>> found;

 private:
  using Search = NoveltySearch<Terrain>;
  static constexpr std::uint64_t states_per_turn = 4096;

  // A step that decides a property has one more feature, so the search keeps it.
  [[nodiscard]] Search::Lister lister(int width) const {
    return [this, width](const State* before, const Action* action, const State& state,
                         Features& out) {
      list_features(terrain_.machine(), width, before, action, state, out);
      for (std::size_t p = 0; p < asked_.size(); ++p) {
        if (!found[p].trace && is_decided(asked_[p], before, state)) out.push_back(state_hash(p));
      }
    };
  }

  // Each width that is still open gets half as many states as the open width below it.
  [[nodiscard]] std::size_t next_turn() const {
    std::size_t next = searches_.size();
    std::uint64_t least = UINT64_MAX;
    for (std::size_t k = 0, rank = 0; k < searches_.size(); ++k) {
      if (searches_[k].is_over()) continue;
      const std::uint64_t cost = (searches_[k].kept() + 4 * states_per_turn) << rank++;
      if (cost < least) next = k;
      least = std::min(least, cost);
    }
    return next;
  }

  StopReason run() {
    while (!searches_.back().is_over()) {
      const std::size_t k = next_turn();
      Search& search = searches_[k];
      const auto keep = [&](const State* before, const State& state) {
        return see(k, before, state);
      };
      const auto fail = [&](std::uint64_t number, const std::exception_ptr& failure) {
        terrain_.report_fault(search.path_to(number), shortening_);
        std::rethrow_exception(failure);
      };
      const std::uint64_t goal = search.expanded() + states_per_turn;
      while (!search.is_over() && search.expanded() < goal) {
        look_at_limits(k);
        if (stop_ || !search.advance(goal - search.expanded(), keep, fail)) return *stop_;
      }
    }
    return StopReason::exhausted;
  }

  bool see(std::size_t k, const State* before, const State& state) {
    heap_of_state_ = 32 + sizeof(kit::Value) * (state.messages.size() + state.marks.size());
    for (std::size_t p = 0; p < found.size(); ++p) {
      if (found[p].trace || !is_decided(asked_[p], before, state)) continue;
      const Path<Terrain> path = searches_[k].path_to(searches_[k].kept() - 1);
      found[p].trace = {shorten(terrain_, asked_[p], path, shortening_).path};
      outcome.found_at[p] = static_cast<int>(k) + 1;
      const bool is_witness = found[p].kind == PropertyKind::reachable;
      found[p].verdict = is_witness ? PropertyVerdict::holds : PropertyVerdict::violated;
      if (!is_witness) outcome.verdict = Verdict::violated;
      const bool is_last = std::ranges::all_of(found, [](auto& one) { return bool(one.trace); });
      if (!is_witness && found[p].stops_search && !options_.continue_after_violation) {
        stop_ = StopReason::violation;
      } else if (is_last) {
        const bool is_violated = outcome.verdict == Verdict::violated;
        stop_ = is_violated ? StopReason::violation : StopReason::witnessed;
      }
    }
    if (++outcome.distinct == options_.limits.states_max && !stop_) stop_ = StopReason::state_limit;
    return !stop_;
  }

  [[nodiscard]] std::uint64_t bytes() const {
    std::uint64_t sum = terrain_.machine().protocol().bytes();
    for (const Search& one : searches_) {
      sum += one.bytes() + (one.kept() - one.expanded()) * heap_of_state_;
    }
    return sum;
  }

  void look_at_limits(std::size_t k) {
    deadline_.heed();
    const WorkClock::time_point now = WorkClock::now();
    if (bytes() > options_.limits.memory_bytes_max.value_or(UINT64_MAX)) {
      stop_ = StopReason::memory_limit;
    }
    if (!options_.on_progress || now - last_progress_ < options_.progress_interval) return;
    last_progress_ = now;
    Progress progress;
    progress.distinct = outcome.distinct;
    progress.level = static_cast<std::uint32_t>(k) + 1;
    progress.memory_bytes = bytes();
    progress.elapsed = now - begin_;
    options_.on_progress(progress);
  }

  const Terrain& terrain_;
  std::vector<Property<State>> asked_;
  const SearchOptions& options_;
  WorkClock::time_point begin_ = WorkClock::now();
  WorkClock::time_point last_progress_ = begin_;
  Deadline deadline_ = options_.deadline(begin_);
  ShorteningLimits shortening_{deadline_.with_grace()};
  Workers workers_{options_.threads};
  std::vector<State> seeds_ = terrain_.initial_states();
  std::deque<Search> searches_;
  std::uint64_t heap_of_state_ = 0;  // of the last state; it stands for all in the frontiers
  std::optional<StopReason> stop_;
};

}  // namespace

HuntOutcome KitSubject::hunt(const Values& values, const PropertyChoice& choice,
                             const SearchOptions& options) const {
  const served::Settings here = rulebook_.configured(values, choice.names_and_witnesses());
  const Path<Model> way = path_after(Model(here), start_);
  const Terrain terrain(here, way);
  Hunt done(terrain, on_worlds(rulebook_.chosen(choice, here)), options);
  done.outcome.properties = with_traces(here, way, std::move(done.found));
  return std::move(done.outcome);
}

WalkOutcome KitSubject::simulate(const Values& values, const PropertyChoice& choice,
                                 const SimulationOptions& options) const {
  const served::Settings here = rulebook_.configured(values, choice.names_and_witnesses());
  const Path<Model> way = path_after(Model(here), start_);
  const Terrain terrain(here, way);
  const ShorteningLimits limits{options.deadline().with_grace()};
  SimulationOptions own = options;
  own.on_failure = [&](const WalkFinding& place) {
    terrain.report_fault(walked_path(terrain, options.seed, place), limits);
  };
  const auto asked = on_worlds(rulebook_.chosen(choice, here));
  auto found =
      simulate_judged(terrain, with_kept_answers(asked, *here.rules), terrain.plain, asked, own);
  auto checked = with_traces(here, way, std::move(found.properties));
  return {static_cast<SimulationSummary&&>(found), std::move(checked)};
}

}  // namespace scrutineer::served
