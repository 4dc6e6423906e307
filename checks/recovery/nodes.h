// What recovery has to know about nodes beyond their rules: who leads, what an input is for, and
// how to go on beyond the bounds. This class reads that from a model. A subject that runs real code
// overrides it.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "checks/recovery/node_status.h"
#include "checks/recovery/real_node.h"
#include "traces/kit/rulebook.h"

namespace scrutineer::recovery {

using kit::Action;
using kit::World;

/// Runs try out an input of the purpose `other`, to see what it does.
enum class Purpose : std::uint8_t {
  other,
  due,      // a timer has run out, and its node has to act before time passes
  reply,    // a call of a service goes on
  resume,   // a preempted thread goes on
  expiry,   // the deadlines of open calls pass
  failure,  // open calls fail
};

/// Rules in their surroundings, with their inputs sorted by node.
struct Stage {
  explicit Stage(const kit::Machine& plain);

  kit::Machine machine;
  std::array<std::vector<Action>, servers_max + 1> inputs;  // at 0: the ones that all take together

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

/// Immutable; any thread. Its functions throw what the rules throw.
class Nodes {
 public:
  explicit Nodes(const served::Settings& its_settings);
  Nodes(const Nodes&) = delete;
  Nodes& operator=(const Nodes&) = delete;
  virtual ~Nodes() = default;

  const served::Settings settings;
  /// Walks stay within the bounds of the check. Calm runs have the most terms that the rules take,
  /// and a network that keeps the order of each link.
  const Stage with_faults, fault_free;

  /// Whether time is a step of its own. Calm runs then go tick by tick.
  [[nodiscard]] virtual bool goes_by_ticks() const { return !fault_free.inputs[no_server].empty(); }
  [[nodiscard]] virtual NodeStatus status(const Stage& stage, kit::Value node) const;
  [[nodiscard]] virtual World to_fault_free(const World& state_with_faults) const;

  // ---- inputs

  [[nodiscard]] virtual Purpose purpose(kit::Value /*node*/, const Action& /*input*/) const {
    return Purpose::other;
  }
  /// False if the node cannot take the input now. It runs no rule, so true promises nothing.
  [[nodiscard]] virtual bool offers(kit::Value /*node*/, const Action& /*input*/) const {
    return true;
  }
  /// The same step with each of its crash points (for `StepVariant::none`) or step variants, in
  /// their order.
  [[nodiscard]] virtual std::vector<Action> variants_of(const Action& step,
                                                        kit::StepVariant step_variant) const;

  // ---- doubts

  /// Whether a walk may take this step, which is possible in `walked`.
  [[nodiscard]] virtual bool is_realistic(const World& /*before*/, const Action& /*step*/) const {
    return true;
  }
  /// The bound that forbids this step of `calm`; else "".
  [[nodiscard]] virtual std::string bound_against(const World& world, const Action& step) const;
  /// What a bound of the rules themselves leaves out of this step of `calm`; else "".
  [[nodiscard]] std::string cut_in(const World& before, const Action& step) const;
  /// Whether a rule may have failed only because the rules have to be made anew.
  [[nodiscard]] virtual bool are_stale() const { return false; }

  /// What a live node of `calm` waits for, with the place in its code where that is known.
  [[nodiscard]] virtual std::vector<std::string> waits(const World& world, ServerId i) const;

  // ---- only for code with real timers

  [[nodiscard]] virtual bool has_real_time() const { return false; }
  /// What becomes of a node of `calm` when its open calls to this peer fail.
  [[nodiscard]] virtual kit::Outcome refused_by(ServerId peer, ServerId me, kit::Value node) const;
  [[nodiscard]] virtual std::unique_ptr<RealNode> real_node(ServerId me, kit::Value node) const;

 protected:
  Nodes(const served::Settings& its_settings, std::shared_ptr<const kit::Protocol> beyond_bounds);
};

/// Says why recovery cannot be asked of these rules; empty if it can.
[[nodiscard]] std::string obstacle_to_recovery(const served::Settings& settings);

}  // namespace scrutineer::recovery
