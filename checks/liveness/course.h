// How a cluster may go on under some assumptions, as two graphs. The first has all that can be
// reached while nodes and links fail. From its states the second goes on without faults and
// repairs: there it is *calm*. `settle.cpp` looks for loops in the second one.
//
// In a calm graph a step is marked if it begins a new term. Where nothing is left to chance, a step
// that does nothing and has no task says that the cluster may stay as it is.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "checks/liveness/futures.h"
#include "explorer/graph/forked_graph.h"
#include "explorer/graph/graph_checkpoint.h"
#include "model/kit/machine.h"
#include "properties/liveness.h"

namespace scrutineer::served {

/// One thread at a time. It refers to what it is asked.
class Course {
 public:
  using Node = StepGraph::Node;
  /// Where faults may end.
  struct Begin {
    Node troubled = 0;
    Node calm = 0;
    ServerId chosen = no_server;  // whose timer alone fires from then on
  };

  Course() = default;
  Course(const Course&) = delete;
  Course& operator=(const Course&) = delete;
  virtual ~Course() = default;

  /// Finds both graphs, as far as `saved` does not have them. Between rounds it asks `limit`.
  /// Returns why it did not come to its end; nothing if it did. Throws SettingError if the rules or
  /// the goal name a term, and with fast messages NarrowGaps (`term_classes.h`).
  using Limit = std::function<std::optional<StopReason>(std::size_t states, std::size_t bytes)>;
  virtual std::optional<StopReason> find(Workers& workers, const Limit& limit,
                                         GraphCheckpoint& saved) = 0;
  /// After `find`: whether it can do without the bound on the lag once it is calm. If so, the next
  /// `find` makes that calm graph, whose steps may be forks.
  virtual bool let_terms_run_away() { return false; }
  [[nodiscard]] virtual ForkedGraph forks() const { return {calm().graph(), {}, {}}; }

  [[nodiscard]] virtual const FoundGraph& troubled() const = 0;
  [[nodiscard]] virtual const FoundGraph& calm() const = 0;
  /// In the order of the first graph; without those where nobody could be elected.
  [[nodiscard]] const std::vector<Begin>& begins() const { return begins_; }
  [[nodiscard]] std::uint64_t without_majority() const { return without_majority_; }
  /// Whether a step was withheld where no node lags too far: see `lags_less`.
  [[nodiscard]] bool is_held_back() const {
    return troubled().is_held_back() || calm().is_held_back();
  }
  /// Whether a step may rename the servers. Such graphs give a verdict under `chance`, but no
  /// trace.
  [[nodiscard]] virtual bool renames_servers() const { return false; }
  /// See `explorer/graph/step_graph.h`.
  [[nodiscard]] virtual bool ages(StepGraph::Task) const { return false; }
  /// The types of messages that nobody takes where the bound on terms ends the way.
  [[nodiscard]] virtual std::vector<std::string> untaken() const { return {}; }

  // ---- with real terms, and with what does not matter; false if a trace has no room for the terms

  /// A shortest way to there, for an empty path.
  virtual bool go_to(const Begin& begin, Path<Model>& path) const = 0;
  /// A step of the calm graph, from the state that stands for the end of the path.
  virtual bool take(const StepGraph::Step& step, Path<Model>& path) const = 0;

 protected:
  std::vector<Begin> begins_;
  std::uint64_t without_majority_ = 0;
};

/// Where messages are faster than timers, and where they take any time. `width`: from which on an
/// old gap is far; 0 is as 1, within the terms of a trace.
[[nodiscard]] std::unique_ptr<Course> fast_course(const Asked& asked, const Effort& effort,
                                                  int width, bool renames_servers = false);
[[nodiscard]] std::unique_ptr<Course> free_course(const Asked& asked);

/// Tasks: what a server does by itself, and about whom; then deliveries.
[[nodiscard]] inline StepGraph::Task task_of(const Action& input) {
  constexpr std::size_t ids = servers_max + 1;
  return static_cast<StepGraph::Task>((input.kind * ids + at(input.server)) * ids + at(input.peer));
}
inline constexpr StepGraph::Task first_delivery_task = 32768;
/// Throws SettingError if there are too many messages.
[[nodiscard]] inline StepGraph::Task delivery_task(std::size_t message) {
  if (message + first_delivery_task >= StepGraph::no_task) {
    throw SettingError("", "there are too many messages for a loop; accepted: lower bounds");
  }
  return static_cast<StepGraph::Task>(first_delivery_task + message);
}
/// Whether no delivery is demanded in a state: with fast messages, that none is possible.
[[nodiscard]] inline bool is_at_rest(const StepGraph& graph, StepGraph::Node k) {
  return graph.ready(k).empty() || graph.ready(k).back().task < first_delivery_task;
}

// -------------------------------------------------------------------------------------------------
// What the assumptions of a question (`properties/liveness.h`) say of one step or state. The search
// for loops and their judge both ask here, and share nothing else.

/// Immutable; any thread. It refers to the machine.
class Demands {
 public:
  Demands(const kit::Machine& machine, const LivenessQuestion& question)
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
        input.server != no_server && before == after && rules_.signal(input.server, before) > 0;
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

  /// Whether a node is up, and linked both ways with a quorum whose logs are not newer than its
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
    ServerSet company = machine_.company_of(state, i);
    for (ServerId j = 1; j <= rules_.servers(); ++j) {
      if (age_of(j) > age_of(i)) company.erase(j);
    }
    return rules_.is_up(state.node[at(i)]) && rules_.is_electable(state.node, i, company);
  }

 private:
  const kit::Machine& machine_;
  const kit::Protocol& rules_;
  Fairness fairness_;
};

}  // namespace scrutineer::served
