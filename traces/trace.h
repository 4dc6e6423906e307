// A behaviour that travels through code which does not know its protocol.
//
// Reports, suites and commands pass traces on; only their protocol looks into them
// (`protocol_services.h`). To everybody else a trace is the texts of its actions, from which the
// protocol can make it again.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "checks/safety/simulation.h"
#include "checks/subject/outcome.h"
#include "explorer/path.h"

namespace scrutineer {

class Trace {
 public:
  Trace() = default;
  Trace(const Trace&) = delete;
  Trace& operator=(const Trace&) = delete;
  virtual ~Trace() = default;

  /// "Timeout(n1)", ...: one a step.
  [[nodiscard]] virtual const std::vector<std::string>& actions() const = 0;
  [[nodiscard]] std::size_t length() const { return actions().size(); }
};

using TracePointer = std::shared_ptr<const Trace>;

template <class Model>
class TraceOf final : public Trace {
 public:
  TraceOf(const Model& model, Path<Model> path) : path_(std::move(path)) {
    for (const auto& step : path_.steps) actions_.push_back(model.describe(step.first));
  }
  [[nodiscard]] const std::vector<std::string>& actions() const override { return actions_; }
  [[nodiscard]] const Path<Model>& path() const { return path_; }

 private:
  Path<Model> path_;
  std::vector<std::string> actions_;
};

/// The behaviour of a trace. REQUIRES: one of this model; else it throws std::bad_cast.
template <class Model>
[[nodiscard]] const Path<Model>& path_of(const Trace& trace) {
  return dynamic_cast<const TraceOf<Model>&>(trace).path();
}

struct Future;  // checks/subject/liveness.h

struct ToldProperty : PropertySummary {
  TracePointer trace;                     // as in PropertyOutcome; null for none
  std::vector<TracePointer> others = {};  // the same
  /// Of a question about what follows, whose trace has settings of its own; null for any other.
  std::shared_ptr<const Future> future = nullptr;

  /// Steps of the trace. REQUIRES: trace.
  [[nodiscard]] std::size_t length() const { return trace->length(); }
};

struct ToldOutcome : OutcomeSummary {
  std::vector<ToldProperty> properties;
  /// What `verdict` and `stop` were before answers about the future were added; see `future.h`.
  std::optional<std::pair<Verdict, StopReason>> before_answers = {};
};

struct ToldSimulation : SimulationSummary {
  std::vector<ToldProperty> properties;
};

namespace detail {

template <class Model>
std::vector<ToldProperty> told(const Model& model, std::vector<PropertyOutcome<Model>> properties) {
  std::vector<ToldProperty> all;
  for (PropertyOutcome<Model>& one : properties) {
    TracePointer trace;
    if (one.trace) trace = std::make_shared<TraceOf<Model>>(model, *std::move(one.trace));
    std::vector<TracePointer> others;
    for (Path<Model>& other : one.others) {
      others.push_back(std::make_shared<TraceOf<Model>>(model, std::move(other)));
    }
    all.push_back({std::move(one), std::move(trace), std::move(others)});
  }
  return all;
}

}  // namespace detail

/// The outcome for those who do not know the protocol. `model` describes its actions.
template <class Model>
[[nodiscard]] ToldOutcome told(const Model& model, Outcome<Model> outcome) {
  auto properties = detail::told(model, std::move(outcome.properties));
  return {std::move(outcome), std::move(properties)};
}
template <class Model>
[[nodiscard]] ToldSimulation told(const Model& model, SimulationOutcome<Model> outcome) {
  auto properties = detail::told(model, std::move(outcome.properties));
  return {std::move(outcome), std::move(properties)};
}

}  // namespace scrutineer
