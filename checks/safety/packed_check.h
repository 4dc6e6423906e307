// One search of any protocol of the kit, compiled once for all: search, traces, judge.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <vector>

#include "checks/subject/options.h"
#include "checks/subject/outcome.h"
#include "model/kit/texts.h"
#include "model/packed/world.h"
#include "model/reduction/represented_model.h"
#include "model/transition_system.h"
#include "properties/property.h"

namespace scrutineer {

/// What is searched, and what is known of it.
struct PackedCheck {
  /// The judge replays with it.
  kit::ReadableModel model;
  /// A search keeps their answers (`checks/safety/kit_properties.h`); the judge asks anew.
  std::vector<Property<kit::Cluster>> properties = {};

  std::shared_ptr<const kit::Tables> tables = {};  // of the model's machine; null: none
  kit::Reductions reductions = {};

  /// Under which names the properties are asked; null: under those of the symmetry in force.
  std::shared_ptr<const kit::Symmetry> names = {};

  /// States of which one of these is false are not expanded.
  std::vector<Property<kit::Cluster>> within = {};
  /// Representatives of states that differ in nothing but the names of servers. Null if nothing is
  /// known of that but the symmetry in force, if there is any.
  std::shared_ptr<const kit::Representatives> orbits = {};
  /// The one property is a reachable one, and its witnesses are the states where a handler fails.
  bool seeks_fault = false;
};

/// Searches and tells, for each property, the verdict and the tidiest of the shortest traces. With
/// sleep sets where they apply. It ends as `outgrown` with the first level that meets a
/// marked row, or without tables a handler's failure. REQUIRES without tables: one rank and no
/// checkpoint. Throws TraceRejected on a fault of this program, and what properties throw.
[[nodiscard]] Outcome<kit::ReadableModel> run(const PackedCheck& check,
                                              const CheckOptions& options);

/// Throws kit::RuleFault for the handler that fails at the end of this shortest way.
[[noreturn]] void throw_fault_after(const kit::Machine& machine,
                                    const Path<kit::ReadableModel>& way);

// -------------------------------------------------------------------------------------------------
// The packed states of a protocol, of one width for all, for what is done after a search.
//
// A search has the narrowest states that fit, and a version of everything for each width, which
// takes minutes to compile. Analyses of a trace look at some thousand states; the widest form does
// for all of them, compiled once and called through a pointer.

/// The same steps in the same order as `kit::PackedModel`. Immutable; any thread.
class PackedSpace {
 public:
  using State = Words<kit::state_words_max>;
  using Action = kit::PackedAction;

  /// Throws std::logic_error if the states are wider.
  explicit PackedSpace(const std::shared_ptr<const kit::Tables>& tables,
                       kit::Reductions reductions = {});
  PackedSpace(const PackedSpace&) = delete;
  PackedSpace& operator=(const PackedSpace&) = delete;
  ~PackedSpace();

  [[nodiscard]] std::vector<State> initial_states() const;
  void for_each_successor(const State& state, SuccessorSink<State, Action> sink) const;
  [[nodiscard]] State representative(const State& state) const {
    return reductions_.represented(state);
  }

  /// Throws PackedOverflow for a state outside the bounds.
  [[nodiscard]] State pack(const kit::World& world) const;
  [[nodiscard]] kit::World unpack(const State& state) const;
  [[nodiscard]] kit::Action unpack(const Action& action) const;

 private:
  std::unique_ptr<const kit::PackedModel<kit::state_words_max>> model_;
  kit::Reductions reductions_;
};

}  // namespace scrutineer
