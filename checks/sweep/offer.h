// Tells a sweep which bounds, faults and strategies a subject has. This base class serves models.
// Node programs override it in `programs/sweep/program_offer.cpp`.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <vector>

#include "checks/sweep/plan_builder.h"
#include "checks/sweep/strategy.h"
#include "traces/kit/rulebook.h"

namespace scrutineer::sweep {

struct Attempt;

/// Thread-safe. The functions may run the rules. Each `check` must belong to this offer's subject.
class Offer {
 public:
  virtual ~Offer() = default;

  /// The default is the one strategy in `rising_bounds.h`.
  [[nodiscard]] virtual Strategies strategies() const;
  /// Returns whether the sweep continues after a finding, to measure what the subject survives.
  [[nodiscard]] virtual bool finds_margins() const { return false; }
  /// The default plan raises servers, terms, entries, crashes and queues. Throws Unfit.
  [[nodiscard]] virtual BoundsPlan plan(PlanBuilder& builder, const Check& usual) const;

  /// Returns whether this fault can affect the subject, as far as the searches so far have shown.
  [[nodiscard]] virtual bool can_happen(Fault fault, const Check& check) const {
    return fault == Fault::crash && row_of(fault).setting_in(check.settings.table()) != nullptr;
  }

  struct Growth {
    // The text says what grows without limit in a node's state, if anything does.
    std::string text = {};
    std::vector<std::string> inputs = {};  // These inputs cause much of the growth.
    std::string key_to_leave_out = {};     // This setting, if any, hides the growing member.
  };
  [[nodiscard]] virtual Growth growth(const Check& /*check*/) const { return {}; }
  /// Returns how many calls the node program has answered so far; 0 for a model.
  [[nodiscard]] virtual std::uint64_t calls(const Check& /*check*/) const { return 0; }
  /// Sets a deadline for preparing the rules for new bounds, such as a node program's first walks.
  virtual void limit_preparation(const Deadline& /*end*/) const {}
  /// Returns the subject's own settings that the searches have found too low, with higher values.
  [[nodiscard]] virtual Assignments asked_settings(const Check& /*check*/) const { return {}; }
  /// Returns the settings that the rules have declared themselves.
  [[nodiscard]] virtual SettingTable own_settings() const { return {}; }
  [[nodiscard]] virtual std::vector<std::string> assumptions(const Check& /*check*/) const {
    return {};
  }
  /// Returns further assumptions, which even the short report lists.
  [[nodiscard]] virtual std::vector<std::string> relies_on(const Check& /*check*/) const {
    return {};
  }
  /// Returns what the searches so far have noticed beside the properties. Each report lists it.
  [[nodiscard]] virtual std::vector<std::string> warnings(const Check& /*check*/) const {
    return {};
  }

  /// Returns whether a node loses all its state in a restart.
  [[nodiscard]] virtual bool lacks_disk(const Check& /*check*/) const { return false; }
  /// Returns the first step that is possible only if a node pauses, or 0.
  [[nodiscard]] virtual std::size_t first_pause(const served::Settings& /*settings*/,
                                                const Path<served::Model>& /*path*/) const {
    return 0;
  }
  /// Returns the run's least bounds for the faults that only this subject has (`least_bounds_of`).
  [[nodiscard]] virtual LeastBounds own_least_bounds(const served::Settings& /*settings*/,
                                                     const Path<served::Model>& /*path*/) const {
    return {};
  }

  /// Returns nothing for a model, whose findings keep the order in which they came.
  [[nodiscard]] virtual std::optional<Cause> cause_of(const Attempt& /*violation*/) const {
    return std::nullopt;
  }
  /// Returns whether the check is about an election without terms, such as Bully.
  [[nodiscard]] virtual bool lacks_terms(const Check& /*check*/) const { return false; }

  struct Runs {
    int clean = 0;                // This many runs have ended without a violation.
    bool are_conclusive = false;  // The runs have put the properties to the test.
    std::string violated = {};    // The runs have violated this property, unless the name is empty.
    LeastBounds least = {};       // No lower bounds allow the violating run.
  };
  /// Takes as many directed runs as the check's settings ask for. Unlike a hunt, it builds no
  /// trace.
  [[nodiscard]] virtual Runs take_runs(const Check& /*check*/, const Deadline& /*end*/) const {
    return {};
  }

  /// Returns whether a later search may renumber the states, so that earlier traces need a replay.
  [[nodiscard]] virtual bool renumbers_states() const { return false; }

 protected:
  /// Adds all axes except servers and queues. Returns bounds that are large enough for the initial
  /// state.
  virtual Assignments add_axes(PlanBuilder& builder, const Check& usual) const;
  /// See `BoundsPlan::unobservable_reason`.
  [[nodiscard]] virtual std::string unobservable_reason(const Check& /*check*/) const { return ""; }
};

/// Throws kit::RuleFault if the check's subject offers no sweep.
[[nodiscard]] const Offer& offer_of(const Check& check);

/// Returns whether the covering search can decide the check, and is likely to need fewer states.
[[nodiscard]] bool is_for_cover(const Check& check);
/// Returns whether the nodes show a role and a term, so that elections can be counted.
[[nodiscard]] bool shows_elections(const Check& check);
/// Returns the names of the faults that can affect the subject, but that none of the checks allows.
[[nodiscard]] std::vector<std::string> faults_left_out(std::span<const Check* const> checks);

}  // namespace scrutineer::sweep
