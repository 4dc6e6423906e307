// Tells recovery what the rules alone do not: who leads, what an input is for, and how to run
// beyond the bounds of the check. The class Nodes reads this from a model. Node programs override
// it in `programs/recovery`.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "checks/recovery/node_status.h"
#include "traces/kit/rulebook.h"

namespace scrutineer::recovery {

using kit::Action;
using kit::World;

/// What an input is for. For `other`, a run has to try the input to learn what it does.
enum class Purpose : std::uint8_t {
  other,
  due,      // A timer has run out, and its node has to act before time passes.
  reply,    // A service handles a call, or its reply arrives.
  resume,   // A preempted thread goes on.
  expiry,   // The deadlines of open calls pass.
  failure,  // Open calls fail.
};

/// The state machine for one half of a sample: the walk with faults, or the run after it.
struct Stage {
  explicit Stage(const kit::Machine& plain);

  kit::Machine machine;
  /// Indexed by ServerId. Index 0 has the inputs that all nodes take together, such as a tick.
  std::array<std::vector<Action>, servers_max + 1> inputs;

  [[nodiscard]] int servers() const { return machine.bounds().servers; }
  [[nodiscard]] const kit::InputText& text_of(const Action& input) const {
    return machine.protocol().inputs()[machine.kinds().input_of(input.kind)];
  }
  [[nodiscard]] bool name_contains(const Action& input, std::string_view word) const {
    return kit::lower(text_of(input).name).find(word) != std::string::npos;
  }
  [[nodiscard]] bool is_timeout(const Action& input) const {
    return text_of(input).waits_for_silence || name_contains(input, "timeout");
  }
};

/// Immutable and thread-safe. The functions pass on exceptions from the rules.
class Nodes {
 public:
  explicit Nodes(const served::Settings& its_settings);
  Nodes(const Nodes&) = delete;
  Nodes& operator=(const Nodes&) = delete;
  virtual ~Nodes() = default;

  const served::Settings settings;
  /// `with_faults` has the bounds of the check. `fault_free` has as many terms as the rules
  /// support, and a network that keeps the order of each link.
  const Stage with_faults, fault_free;

  /// Returns whether time passes in explicit steps. Fault-free runs then go tick by tick.
  [[nodiscard]] virtual bool goes_by_ticks() const { return !fault_free.inputs[no_server].empty(); }
  /// Returns whether the nodes elect through a store, which any one of them can do alone.
  [[nodiscard]] virtual bool has_store() const { return false; }
  [[nodiscard]] virtual NodeStatus status(const Stage& stage, kit::Value node) const;
  [[nodiscard]] virtual World to_fault_free(const World& state_with_faults) const;
  /// Takes down the nodes that these steps have asked to stop. The steps lead to `end`.
  [[nodiscard]] virtual World without_stopped(World end, std::span<const Action> /*steps*/) const {
    return end;
  }

  // ---- inputs

  [[nodiscard]] virtual Purpose purpose(kit::Value /*node*/, const Action& /*input*/) const {
    return Purpose::other;
  }
  /// Returns false if the node cannot take the input now. This is only a quick filter: the rules
  /// may still reject an input that passes it.
  [[nodiscard]] virtual bool offers(kit::Value /*node*/, const Action& /*input*/) const {
    return true;
  }
  /// Returns all variants of this kind that the step has. For `StepVariant::none`, returns the step
  /// with each of its crash points.
  [[nodiscard]] virtual std::vector<Action> variants_of(const Action& step,
                                                        kit::StepVariant step_variant) const;

  // ---- reasons why a run is inconclusive

  /// Returns whether real code would go on after this step of `with_faults` as the rules do. For
  /// example, a step that drops a waiting thread could block the cluster by itself.
  [[nodiscard]] virtual bool is_realistic(const World& /*before*/, const Action& /*step*/) const {
    return true;
  }
  /// Returns the name of the bound that forbids this step of `fault_free`; empty if none does.
  [[nodiscard]] virtual std::string bound_against(const World& world, const Action& step) const;
  /// Returns the name of a bound inside the rules that cuts this step of `fault_free` short; empty
  /// if none does.
  [[nodiscard]] std::string cut_in(const World& before, const Action& step) const;
  /// Returns whether the rules must be rebuilt, for example because a node program has shown a new
  /// role. A failure of stale rules says nothing about the code.
  [[nodiscard]] virtual bool are_stale() const { return false; }

  /// Describes what a live node of `fault_free` waits for, with source locations if they are known.
  [[nodiscard]] virtual std::vector<std::string> waits(const World& world, ServerId i) const;

 protected:
  Nodes(const served::Settings& its_settings, std::shared_ptr<const kit::Protocol> beyond_bounds);
};

/// Returns why `recovers` cannot be sampled for these rules; empty if it can.
[[nodiscard]] std::string obstacle_to_recovery(const served::Settings& settings);

}  // namespace scrutineer::recovery
