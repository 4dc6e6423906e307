// Runs the searches of a sweep on the real subject.
#pragma once

#include <functional>
#include <set>
#include <string>

#include "checks/sweep/searches.h"

namespace scrutineer::sweep {

class Offer;

class RealSearches final : public Searches {
 public:
  /// Receives the progress of a search. `name` lists the search's bounds.
  using Show = std::function<void(const std::string& name, Method, const Progress&)>;

  /// All searches take their threads, memory limit and stop signal from `options`.
  RealSearches(const Target& its_target, CheckOptions options, Clock::time_point end, Show show);

  [[nodiscard]] Clock::time_point now() const override { return Clock::now(); }
  [[nodiscard]] BoundsPlan plan(const Assignments& varied, const Assignments& raised) override;
  [[nodiscard]] Attempt run(const SearchRequest& request) override;
  void validate(Attempt& attempt) override;
  [[nodiscard]] Simulating simulating(const BoundsPlan::Simulation& plan, std::uint64_t seed,
                                      bool asks_recovery) override;
  [[nodiscard]] std::optional<simulation::Found> simulate(simulation::Simulator& simulator,
                                                          simulation::Effort effort) override;
  [[nodiscard]] std::optional<Cause> cause_of(const Attempt& violation) const override;
  void list_faults(Finding& finding) const override;
  [[nodiscard]] std::optional<Fault> state_erasing_fault(const Attempt& violation) const override;
  [[nodiscard]] LeastBounds least_bounds_of(const Attempt& violation) const override;
  [[nodiscard]] Finding refined(Attempt violation, const BoundsPlan& plan, const Bounds& bounds,
                                Seconds time_per_search) override;
  void renew_traces(Attempt& attempt) const override;

 private:
  void limit_preparation(Seconds time_max) const;
  [[nodiscard]] Check check_for(const SearchRequest& request) const;
  [[nodiscard]] CheckOptions options_for(Seconds time_max) const;
  [[nodiscard]] Assignments asked_by(const Check& check) const;

  CheckOptions options_;
  Show show_;
  const Clock::time_point begin_ = Clock::now();
  Clock::time_point last_progress_ = begin_;
  const Offer* offer_ = nullptr;               // This offer made the latest plan.
  std::set<std::string> kept_ = target.fixed;  // These settings must not be raised.
};

}  // namespace scrutineer::sweep
