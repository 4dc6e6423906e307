// What a subject offers to a sweep: its bounds, its faults and its strategies. This class is the
// offer of a model; a subject with more overrides it.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <vector>

#include "checks/sweep/plan_builder.h"
#include "checks/sweep/strategy.h"
#include "traces/kit/rulebook.h"

namespace scrutineer::sweep {

/// Any thread. Its functions may run the rules. Each `check` is one of the subject that makes this
/// offer.
class Offer {
 public:
  virtual ~Offer() = default;

  /// By default the climb of the ladder (`rising_bounds.h`).
  [[nodiscard]] virtual Strategies strategies() const;
  /// Whether a sweep goes on after a finding, to see how much the subject survives.
  [[nodiscard]] virtual bool finds_margins() const { return false; }
  /// By default servers, terms, entries, crashes and queues. Throws what the maker throws.
  [[nodiscard]] virtual BoundsPlan plan(PlanBuilder& builder, const Check& usual) const;

  /// Returns the subject's faults, in the order of a report.
  [[nodiscard]] virtual std::span<const Fault* const> faults() const;
  /// Whether one of these could happen, as far as the searches so far have shown.
  [[nodiscard]] virtual bool can_happen(const Fault& fault, const Check& check) const {
    return fault.setting_in(check.settings) != nullptr;
  }

  struct Growth {
    std::string text = {};                 // what has no end in the local states; usually empty
    std::vector<std::string> inputs = {};  // that bring much of it
    std::string key_to_leave_out = {};     // the setting that takes it out of the states, if any
  };
  [[nodiscard]] virtual Growth growth(const Check& /*check*/) const { return {}; }
  /// How often costly rules have been asked so far; 0 for other rules.
  [[nodiscard]] virtual std::uint64_t calls(const Check& /*check*/) const { return 0; }
  /// Whatever prepares the rules for new bounds has to end by then.
  virtual void limit_preparation(const Deadline& /*end*/) const {}
  /// The greater values of its own settings that the searches so far have needed.
  [[nodiscard]] virtual Assignments asked_settings(const Check& /*check*/) const { return {}; }
  /// The settings that the rules have declared themselves, and what the rules assume.
  [[nodiscard]] virtual SettingTable own_settings() const { return {}; }
  [[nodiscard]] virtual std::vector<std::string> assumptions(const Check& /*check*/) const {
    return {};
  }

  /// Whether a node has nowhere to keep anything across a restart.
  [[nodiscard]] virtual bool lacks_disk(const Check& /*check*/) const { return false; }
  /// Whether a node has to stand still in this run.
  [[nodiscard]] virtual bool needs_pause(const served::Settings& /*settings*/,
                                         const Path<served::Model>& /*path*/) const {
    return false;
  }
  /// What the run needs of the faults that only this subject has. See `least_bounds_of`.
  [[nodiscard]] virtual LeastBounds own_least_bounds(const served::Settings& /*settings*/,
                                                     const Path<served::Model>& /*path*/) const {
    return {};
  }

  struct Runs {
    int clean = 0;                // how many have ended without a violation
    bool are_meaningful = false;  // they have put the properties to the test
    std::string violated = {};    // the name of a property
    LeastBounds least = {};       // of the run that violates it
  };
  /// Takes the runs of a hunt whose settings fix their number, but makes no trace.
  [[nodiscard]] virtual Runs take_runs(const Check& /*check*/, const Deadline& /*end*/) const {
    return {};
  }

  /// Whether a later search may number the states otherwise, so that a trace has to be taken again.
  [[nodiscard]] virtual bool renumbers_states() const { return false; }

 protected:
  /// Adds the axes between the servers and the queues. Returns bounds that have room for the first
  /// state.
  virtual Assignments add_axes(PlanBuilder& builder, const Check& usual) const;
  /// See Ladder::blindness.
  [[nodiscard]] virtual std::string unobservable_reason(const Check& /*check*/) const { return ""; }
};

/// Throws kit::RuleFault if the check's subject offers no sweep.
[[nodiscard]] const Offer& offer_of(const Check& check);

/// Whether a cover can decide the check, and may have fewer states.
[[nodiscard]] bool is_for_cover(const Check& check);
/// Whether the nodes have a role and a term, from which a run's elections follow.
[[nodiscard]] bool shows_elections(const Check& check);
/// The faults that could happen to the subject, and that none of these checks allows.
[[nodiscard]] std::vector<std::string> faults_left_out(std::span<const Check* const> checks);

}  // namespace scrutineer::sweep
