// A check's outcome and its behaviours as plain lines, for any model: a user's own has no columns
// of servers.
#pragma once

#include <string>

#include <fmt/format.h>

#include "checks/subject/outcome.h"
#include "explorer/path.h"

namespace scrutineer {

/// One line a step: its number, the action, the state it leads to. Ends with a newline.
template <class Model>
[[nodiscard]] std::string plain_trace(const Model& model, const Path<Model>& path) {
  std::string text =
      fmt::format("{:>4}  {:<32}  {}\n", 0, "(initial)", model.describe(path.initial));
  for (std::size_t k = 0; k < path.steps.size(); ++k) {
    const auto& [action, state] = path.steps[k];
    text +=
        fmt::format("{:>4}  {:<32}  {}\n", k + 1, model.describe(action), model.describe(state));
  }
  return text;
}

/// "one_leader  violated at depth 3: not "..."", and the counterexample. Ends with a newline.
template <class Model>
[[nodiscard]] std::string plain_property(const Model& model, const PropertyOutcome<Model>& one) {
  const std::string name = fmt::format("  {:<14} {}", one.name, verdict_name(one.verdict));
  if (one.verdict == PropertyVerdict::violated) {
    return fmt::format("{} at depth {}: not \"{}\"\n{}", name, one.length(), one.sentence,
                       plain_trace(model, *one.trace));
  }
  if (one.trace) return fmt::format("{} at depth {}: {}\n", name, one.length(), one.sentence);
  return fmt::format("{}: {}\n", name, one.sentence);
}

/// The counts, each property, the verdict. Ends with a newline.
template <class Model>
[[nodiscard]] std::string plain_report(const Model& model, const Outcome<Model>& outcome) {
  std::string text = fmt::format("{} distinct states, {} generated, depth {}; {:.2f} s, {} bytes\n",
                                 outcome.distinct, outcome.generated, outcome.depth,
                                 outcome.seconds, outcome.search_bytes);
  for (const auto& one : outcome.properties) text += plain_property(model, one);
  text += fmt::format("verdict: {}", verdict_name(outcome.verdict));
  if (is_limit(outcome.stop)) text += fmt::format(" (limit: {})", stop_reason_name(outcome.stop));
  return text + "\n";
}

}  // namespace scrutineer
