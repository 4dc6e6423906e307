// Turns a simulated run into the recording of an ordinary trace (`programs/traces/recording.h`).
// So the judge, the explanations, all formats and the debugger serve it like a run of a search.
//
// The recorded requests are a search's: a timer becomes the input `timeout`, and times, seeds and
// ids stay in `Exchange::line`. Each local state has only one transition, so nothing more is needed
// to tell them apart. A timer without a visible effect joins the next step of its node.
#pragma once

#include <memory>
#include <vector>

#include "programs/simulation/cluster/cluster.h"
#include "traces/kit/rulebook.h"

namespace scrutineer::simulation {

class Recording {
 public:
  /// REQUIRES: the cluster can become a trace. `words` are the live program's.
  Recording(const Cluster& cluster, const node::Vocabulary& words);

  /// Returns a program that knows only this run.
  [[nodiscard]] std::shared_ptr<node::CheckedProgram> program(node::SimulatedRun about) const;
  /// Takes the run's steps in the rules of that program, as far as they allow.
  [[nodiscard]] Path<served::Model> path(const node::Rules& rules,
                                         const kit::Machine& machine) const;

  [[nodiscard]] const node::Run& run() const { return run_; }
  [[nodiscard]] std::size_t length() const { return shown_.size(); }

 private:
  /// One step of the trace.
  struct Shown {
    Step step;
    node::Request request = {};
    std::string call_name = {};
    std::uint64_t call_body = 0;
    bool is_store_step = false;
    bool is_reply = false;  // The step's node hands its replies to their clients.
  };
  class Writer;

  [[nodiscard]] static bool is_action_of(const Shown& shown, const kit::Action& action,
                                         const kit::World& world, const node::Rules& rules,
                                         const kit::Machine& machine);

  const Setup& setup_;
  std::string greeting_;
  std::shared_ptr<node::Program> answers_;
  node::Vocabulary words_;
  node::Run run_;
  std::vector<Shown> shown_;
};

/// Returns the event's sites, notes and log. The other members stay empty.
[[nodiscard]] node::Exchange notes_of(const Event& event, const Setup& setup);

}  // namespace scrutineer::simulation
