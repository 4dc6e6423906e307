// What the assumptions of a question (`properties/fairness.h`) say of one step or state. The search
// for loops and their judge both ask here, and share nothing else.
#pragma once

#include "model/kit/machine.h"
#include "properties/future_question.h"

namespace scrutineer::served {

/// Immutable; any thread. It refers to the machine.
class Demands {
 public:
  Demands(const kit::Machine& machine, const FutureQuestion& question)
      : machine_(machine), rules_(machine.protocol()), fairness_(question.fairness) {}

  /// Whether an action is the timer that begins an election: it waits while a signal is heard.
  [[nodiscard]] bool is_timeout(const kit::Action& action) const {
    const kit::ActionKinds& kinds = machine_.kinds();
    return kinds.is_input(action.kind) &&
           rules_.inputs()[kinds.input_of(action.kind)].waits_for_silence;
  }
  /// `chosen`: whose timer alone fires; `no_server` for all.
  [[nodiscard]] bool allows(const kit::Action& action, ServerId chosen) const {
    return chosen == no_server || action.server == chosen || !is_timeout(action);
  }
  /// Whether an input has to be taken if it stays possible. It is a heartbeat if its node gives a
  /// signal and stays as it is; every other one is a timer.
  [[nodiscard]] bool is_demanded(const kit::Action& input, kit::Value before,
                                 kit::Value after) const {
    if (fairness_.has(Assumption::chance)) return true;
    if (fairness_.has(Assumption::alone) && is_timeout(input)) return true;
    const bool only_sends =
        input.server != no_server && before == after && rules_.signal(before) > 0;
    return fairness_.has(only_sends ? Assumption::heartbeats : Assumption::timers);
  }

  /// Whether a behaviour can stay without faults and repairs from here on.
  [[nodiscard]] bool may_stay_calm(const kit::World& state) const {
    for (ServerId i = 1; i <= rules_.servers() && fairness_.has(Assumption::restart); ++i) {
      if (!rules_.is_up(state.node[at(i)])) return false;
    }
    for (ServerId i = 1; i <= rules_.servers() && fairness_.has(Assumption::mutual); ++i) {
      for (ServerId j = 1; j < i; ++j) {
        if (state.cut.contains(i, j) != state.cut.contains(j, i)) return false;
      }
    }
    return true;
  }

  /// Whether a node is up, and linked both ways with a majority whose logs are not newer than its
  /// own (Raft paper, section 5.4.1).
  [[nodiscard]] bool could_be_elected(const kit::World& state, ServerId i) const {
    const auto age_of = [&](ServerId j) {
      std::pair<int, int> age;
      for (const kit::FieldPlace& field : rules_.node_fields()) {
        if (field.kind != kit::FieldKind::entries) continue;
        const auto log = kit::Entries::from_mask(field.number_in(state.node[at(j)]));
        age = std::max(age, {log.last_term(), log.size()});
      }
      return age;
    };
    const ServerSet company = machine_.company_of(state, i);
    int count = 0;
    for (ServerId j = 1; j <= rules_.servers(); ++j) {
      if (company.contains(j) && age_of(j) <= age_of(i)) ++count;
    }
    return rules_.is_up(state.node[at(i)]) && 2 * count > rules_.servers();
  }

 private:
  const kit::Machine& machine_;
  const kit::Protocol& rules_;
  Fairness fairness_;
};

}  // namespace scrutineer::served
