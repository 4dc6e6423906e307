#include "checks/safety/packed_check.h"

#include <algorithm>
#include <atomic>
#include <optional>
#include <utility>
#include <vector>

#include <fmt/ranges.h>

#include "checks/safety/kit_check.h"
#include "checks/safety/kit_properties.h"
#include "checks/safety/learner.h"
#include "checks/safety/model_check.h"
#include "checks/safety/tidiest_trace.h"
#include "model/kit/condition.h"
#include "model/packed/encounters.h"
#include "model/packed/numbered_model.h"

namespace scrutineer {
namespace {

// The properties as a search of packed states asks them; they must not outlive `check`.
template <std::size_t Count>
std::vector<Property<Words<Count>>> asked_of_packed(const PackedCheck& check) {
  return on_packed<Count>(check.tables, check.names ? check.names : check.reductions.symmetry,
                          check.properties);
}

// Tells what was found on packed states in readable terms.
template <std::size_t Count>
class Unpacked {
 public:
  Unpacked(const kit::RepresentedModel<Count>& packed, const PackedCheck& check)
      : packed_(packed), tidiest_(check) {}

  template <class T>
  auto operator()(const T& packed_thing) const {
    return kit::unpack(packed_.tables(), packed_thing);
  }
  [[nodiscard]] std::optional<Shortest<kit::ReadableModel>> tidiest(
      std::size_t property, const ShortestGraph<Words<Count>>& graph,
      const WalkLimits& limits) const {
    const auto contains = [&](std::size_t level, const PackedSpace::State& wide) {
      Words<Count> state;
      std::copy_n(wide.begin(), Count, state.begin());
      return graph.levels[level].contains(packed_.representative(state));
    };
    return tidiest_.of(property, graph.length, contains, limits);
  }

 private:
  const kit::RepresentedModel<Count>& packed_;
  TidiestTraces tidiest_;
};

// What was found is true; what was not found may be outside.
void admit_constraint(Outcome<kit::ReadableModel>& outcome) {
  if (outcome.stop != StopReason::exhausted) return;
  outcome.stop = StopReason::constraint;
  outcome.verdict = Verdict::incomplete;
  for (auto& one : outcome.properties) {
    if (!one.trace) one.verdict = PropertyVerdict::undecided;
    if (one.verdict == PropertyVerdict::violated) outcome.verdict = Verdict::violated;
  }
}

// A failure may lie in the step itself, or in the state that it leads to.
void take_all_steps(const kit::Machine& machine, const kit::World& world) {
  machine.for_each_step(
      world, [&](const kit::Action&, const kit::World& next) { require_sound(machine, next); });
}

// The user's constraint on the states of one search.
template <class State>
class Constraint {
 public:
  explicit Constraint(std::vector<Property<State>> within) : within_(std::move(within)) {}

  // Null if there is no constraint.
  [[nodiscard]] std::function<bool(const State&)> is_expanded() {
    if (within_.empty()) return nullptr;
    return [this](const State& state) {
      const bool is_inside = holds_all(within_, state);
      if (!is_inside) is_any_outside_ = true;
      return is_inside;
    };
  }
  [[nodiscard]] bool is_any_outside() const { return is_any_outside_.load(); }

 private:
  std::vector<Property<State>> within_;
  std::atomic<bool> is_any_outside_{false};
};

// `meets_fault` tells of a searched state whether a handler fails there.
template <class Model, class Teller, class State = typename Model::State>
Outcome<kit::ReadableModel> search_model(const PackedCheck& check, const Model& model,
                                         std::vector<Property<State>> asked,
                                         const std::function<bool(const State&)>& meets_fault,
                                         Constraint<State>& constraint, const Teller& teller,
                                         CheckOptions options) {
  auto judged = on_worlds(check.properties);
  if (check.seeks_fault) {
    options.search.is_outgrown = nullptr;
    asked[0].holds = meets_fault;
    judged[0].holds = [&](const kit::World& world) {
      return kit::fails([&] { take_all_steps(check.model.machine(), world); });
    };
  }
  if (const auto is_expanded = constraint.is_expanded()) {
    // An earlier run has asked these states, and its answers are gone.
    options.search.on_restored = [is_expanded](std::span<const std::uint64_t> words) {
      State state;
      std::copy(words.begin(), words.end(), state.begin());
      (void)is_expanded(state);
    };
  }
  auto outcome = check_translated(model, std::move(asked), check.model, judged, teller, options);
  if (options.search.ranks->any(constraint.is_any_outside())) admit_constraint(outcome);
  return outcome;
}

template <std::size_t Count>
Outcome<kit::ReadableModel> run_of_width(const PackedCheck& check, CheckOptions options) {
  using State = Words<Count>;
  const kit::Tables& tables = *check.tables;
  Constraint<State> constraint(
      on_packed<Count>(check.tables, check.reductions.symmetry, check.within));
  const kit::RepresentedModel<Count> packed(check.tables, check.reductions,
                                            constraint.is_expanded());
  if (const kit::Encounters* const met = tables.encounters()) {
    options.search.is_outgrown = [met] { return met->is_any(); };
  }
  options.search.model_bytes = [&tables] {
    return tables.is_large() ? tables.bytes() : tables.protocol().bytes();
  };
  const auto meets_fault = [&packed](const State& state) {
    (void)kit::Tables::has_met_fault();
    visit_successors(packed, state, [](const kit::PackedAction&, const State&) {});
    return kit::Tables::has_met_fault();
  };
  auto asked = asked_of_packed<Count>(check);
  if (options.learner != nullptr) {  // the model and the properties may have taken seconds
    const SearchOptions now = options.learner->options().search;
    options.search.limits.time_max = now.limits.time_max;
    options.search.elapsed_before = now.elapsed_before;
  }
  return search_model(check, packed, std::move(asked), {meets_fault}, constraint,
                      Unpacked<Count>(packed, check), std::move(options));
}

// ---- without tables

using Numbered = kit::NumberedModel::State;

// Most properties do not read messages, so their answers are kept by all the rest of a state.
std::vector<Property<Numbered>> on_numbered(const kit::NumberedModel& model,
                                            const std::vector<Property<kit::Cluster>>& properties) {
  auto all = rebound<Numbered>(
      properties, [&model](const Numbered& state) { return model.unpack(state, false); });
  for (std::size_t k = 0; k < all.size(); ++k) {
    Property<Numbered>& one = all[k];
    if (one.holds_on_step) {
      one.holds_on_step = [kept = KeptAnswers(), holds = one.holds_on_step](const Numbered& before,
                                                                            const Numbered& after) {
        const std::uint64_t from = kit::NumberedModel::core_of(before);
        const std::uint64_t to = kit::NumberedModel::core_of(after);
        return from == to || kept.answer(from << 32U | to, [&] { return holds(before, after); });
      };
    } else if (one.holds && one.reads_messages) {
      one.holds = [&model, holds = properties[k].holds](const Numbered& state) {
        return holds(model.unpack(state));
      };
    } else if (one.holds) {
      one.holds = [kept = KeptAnswers(), holds = one.holds](const Numbered& state) {
        return kept.answer(kit::NumberedModel::core_of(state), [&] { return holds(state); });
      };
    }
  }
  return all;
}

// Tells what was found on numbered states in readable terms.
struct Renumbered {
  const kit::NumberedModel& model;
  const PackedCheck& check;

  kit::World operator()(const Numbered& state) const { return model.unpack(state); }
  kit::Action operator()(const kit::Action& action) const { return action; }
  [[nodiscard]] std::optional<Shortest<kit::ReadableModel>> tidiest(
      std::size_t property, const ShortestGraph<Numbered>& graph, const WalkLimits& limits) const {
    if (check.seeks_fault) return std::nullopt;
    const auto contains = [&](std::size_t level, const kit::World& world) {
      return graph.levels[level].contains(model.pack(world));
    };
    return tidiest_readable(check.model, check.properties.at(property), graph.length, contains,
                            limits);
  }
};

Outcome<kit::ReadableModel> run_without_tables(const PackedCheck& check, CheckOptions options) {
  const kit::Machine& machine = check.model.machine();
  kit::NumberedModel model(machine);
  Constraint<Numbered> constraint(on_numbered(model, check.within));
  const auto is_expanded = constraint.is_expanded();
  model.constrain(is_expanded);
  options.search.is_outgrown = [&model] { return model.has_met_fault(); };
  options.search.model_bytes = [&] { return model.bytes() + machine.protocol().bytes(); };
  const auto meets_fault = [&](const Numbered& state) {
    return (!is_expanded || is_expanded(state)) &&
           kit::fails([&] { take_all_steps(machine, model.unpack(state)); });
  };
  return search_model(check, model, on_numbered(model, check.properties), {meets_fault}, constraint,
                      Renumbered{model, check}, std::move(options));
}

}  // namespace

template std::vector<Property<Words<kit::state_words_max>>> on_packed<kit::state_words_max>(
    const std::shared_ptr<const kit::Tables>&, const std::shared_ptr<const kit::Symmetry>&,
    const std::vector<Property<kit::Cluster>>&);

// A width that no count has is rounded up. The words beyond the layout stay zero and cost no memory
// in the store, which keeps significant bits only. A state of 4 or 8 is half of a vector register
// or a whole one; one of 7 or 10 takes a quarter longer.
Outcome<kit::ReadableModel> run(const PackedCheck& check, const CheckOptions& options) {
  if (check.tables == nullptr) return run_without_tables(check, options);
  const std::size_t words = check.tables->layout().bits.word_count();
  if (words <= 2) return run_of_width<2>(check, options);
  if (words <= 4) return run_of_width<4>(check, options);
  return words <= 8 ? run_of_width<8>(check, options)
                    : run_of_width<kit::state_words_max>(check, options);
}

void throw_fault_after(const kit::Machine& machine, const Path<kit::ReadableModel>& way) {
  std::vector<std::string> steps;
  for (const auto& step : way.steps) steps.push_back(kit::describe(machine, step.first));
  const bool has_start = way.initial != machine.first_state();
  std::string there =
      has_start ? "it happens after the steps of --start" : "it happens in the initial state";
  if (!steps.empty()) {
    there = fmt::format("a shortest way there{}: {}",
                        has_start ? ", after the steps of --start" : "", fmt::join(steps, ", "));
  }
  const kit::World& last = state_after(way, way.steps.size());
  bool is_crash = true;
  const auto fault = kit::fault_in([&] {
    for (ServerId i = 1; i <= machine.bounds().servers; ++i) {
      (void)machine.after(last, {machine.kinds().crash, i});
    }
    is_crash = false;
    take_all_steps(machine, last);
  });
  if (!fault) throw TraceRejected("no handler fails at the end of the way to a fault");
  const std::string text = fmt::format("{}; {}", *fault, there);
  if (is_crash) throw CrashFault(text);
  throw kit::RuleFault(text);
}

PackedSpace::PackedSpace(const std::shared_ptr<const kit::Tables>& tables,
                         kit::Reductions reductions)
    : model_(std::make_unique<const kit::PackedModel<kit::state_words_max>>(tables)),
      reductions_(std::move(reductions)) {}

PackedSpace::~PackedSpace() = default;

std::vector<PackedSpace::State> PackedSpace::initial_states() const {
  return model_->initial_states();
}

void PackedSpace::for_each_successor(const State& state, SuccessorSink<State, Action> sink) const {
  model_->for_each_successor(state, sink);
}

PackedSpace::State PackedSpace::pack(const kit::World& world) const {
  State words{};
  kit::pack(model_->tables(), world, words);
  return words;
}

kit::World PackedSpace::unpack(const State& state) const {
  return kit::unpack(model_->tables(), state);
}

kit::Action PackedSpace::unpack(const Action& action) const {
  return kit::unpack(model_->tables(), action);
}

}  // namespace scrutineer
