// The single searches of a sweep, which share its time, and the properties that are still open.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <set>
#include <string>

#include "checks/sweep/ladder.h"

namespace scrutineer::sweep {

using Clock = std::chrono::steady_clock;
using Seconds = std::chrono::duration<double>;

/// One search, and what it has found.
struct Attempt {
  Assignments settings;
  Check check;
  CheckOutcome outcome;

  /// The violated property that a report shows; null if there is none.
  [[nodiscard]] const CheckedProperty* violated() const;
};

/// The program has asked for greater values of its own settings, so the sweep has to begin again.
struct Raised {
  Assignments settings;
};

class Searches {
 public:
  /// Hears the progress of a search, with a name for it.
  using Show = std::function<void(const std::string& name, Method, const Progress&)>;

  /// `options` have the limit of memory, the threads and the signal; all must outlive this.
  Searches(const Target& its_target, const CheckOptions& options, Clock::time_point end, Show show)
      : target(its_target), options_(options), end_(end), show_(std::move(show)) {}

  /// What is left; nothing after a signal.
  [[nodiscard]] Seconds time_left() const;
  [[nodiscard]] CheckOptions options_for(Seconds time_max) const;

  /// A proof becomes a `check` where a cover cannot decide, or would gain nothing. `only`: the one
  /// property to ask beside `no_panic`, or empty for all that are open. Throws kit::RuleFault,
  /// WorkStopped and Raised.
  [[nodiscard]] Attempt run(const Assignments& settings, Method method, Seconds time_max,
                            std::optional<std::uint64_t> states_max = {},
                            const std::string& only = {}) const;

  const Target& target;
  std::set<std::string> closed;  // the properties that have a finding
  std::set<std::string> kept;    // the settings that must not be raised
  bool may_raise = true;

 private:
  void raise_if_asked(const Check& check) const;
  [[nodiscard]] static CheckOutcome outcome_of(Check& check, const CheckOptions& options,
                                               bool needs_premises);

  const CheckOptions& options_;
  Clock::time_point end_;
  Show show_;
};

/// Whether a cover can decide the check, and may have fewer states.
[[nodiscard]] bool is_for_cover(const Check& check);

/// Whether the nodes have a role and a term, from which a run's elections follow.
[[nodiscard]] bool shows_elections(const Check& check);

/// "servers 3, max_term 2".
[[nodiscard]] std::string text_of(const Assignments& settings);

}  // namespace scrutineer::sweep
