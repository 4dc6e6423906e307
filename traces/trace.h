// A behaviour of any protocol, in one type. Results, reports and suites pass such traces on, and
// only the protocol's model (`traces/replay/trace_model.h`) looks into their states.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "explorer/path.h"
#include "model/kit/machine.h"

namespace scrutineer {

/// A protocol of the kit fills in `world`; a bare model gives each state a text of its own.
struct TraceState {
  kit::World world = {};
  std::string text = {};
  bool operator==(const TraceState&) const = default;
};

struct TraceAction {
  std::string text;       // "Timeout(n1)"
  kit::Action step = {};  // of a protocol of the kit
  bool operator==(const TraceAction&) const = default;
};

/// Takes the place of the model in `Path` and `Outcome`.
struct AnyModel {
  using State = TraceState;
  using Action = TraceAction;
};

using Trace = Path<AnyModel>;

/// The property of a trace that claims nothing.
inline constexpr std::string_view no_property = "none";

/// A model can make a trace again from these texts.
[[nodiscard]] inline std::vector<std::string> actions_of(const Trace& trace) {
  std::vector<std::string> texts;
  for (const auto& step : trace.steps) texts.push_back(step.first.text);
  return texts;
}

}  // namespace scrutineer
