// A node program as the subject of checks. Begin here to read `programs/`.
//
// The kit does the searching, as for any protocol. This class adds what only real code needs. A
// search restarts when the program uses a new name (`rules/vocabulary.h`). New processes confirm
// each counterexample. Spot checks test the program's `state` before any property is said to hold.
#pragma once

#include <memory>

#include "checks/protocols/kit_subject.h"
#include "programs/checked_program.h"
#include "programs/simulation/runs/baseline.h"

namespace scrutineer::node {

/// Its functions may also throw kit::Refusal.
class ProgramSubject final : public served::KitSubject {
 public:
  /// Throws std::invalid_argument if two things in the program's `hello` have one name.
  explicit ProgramSubject(const std::shared_ptr<CheckedProgram>& program);

  [[nodiscard]] CheckedProgram& program() const { return *program_; }

  [[nodiscard]] const sweep::Offer* sweep_offer() const override { return offer_.get(); }
  [[nodiscard]] bool runs_code() const override { return true; }
  [[nodiscard]] bool has_simulator() const override {
    return program_->has_simulation() && program_->is_live() && !starts_in_trace() &&
           !leaves_states_out;
  }
  [[nodiscard]] bool has_coverage() const override { return program_->has_coverage(); }
  [[nodiscard]] std::shared_ptr<const Coverage> coverage(const Values& values) const override;
  [[nodiscard]] Origin origin() const override;

  [[nodiscard]] Standing standing_of(const PropertyText& property) const override;
  [[nodiscard]] std::vector<std::string_view> simulated_defaults(
      const Values& values) const override;
  std::string add_needed_bound(Values& values) const override;
  void fit_to_progress(Values& values) const override { program_->fit_to_progress(values); }

  [[nodiscard]] std::shared_ptr<void> limit_rules(const Deadline& deadline) const override {
    return program_->pool().overtime.add_budget(deadline);
  }
  [[nodiscard]] CheckOutcome check(const Values& values, const PropertyChoice& choice,
                                   const CheckOptions& options,
                                   const ReductionNames& in_force) const override;
  [[nodiscard]] CheckOutcome cover(const Values& values, const PropertyChoice& choice,
                                   const CheckOptions& options,
                                   const ReductionNames& in_force) const override;
  [[nodiscard]] LivenessResult check_liveness(const Values& values,
                                              const LivenessQuestion& question,
                                              const CheckOptions& options,
                                              const ReductionNames& in_force) const override;
  [[nodiscard]] std::string obstacle_to_recovery(const Values& values) const override;
  [[nodiscard]] CheckOutcome sample_recovery(const Values& values, const PropertyChoice& choice,
                                             const SearchOptions& options,
                                             recovery::Tally& tally) const override;
  [[nodiscard]] std::optional<std::string> objection_to_setback(
      const Values& values, const std::vector<std::string>& actions,
      const Setback& setback) const override;
  [[nodiscard]] WalkOutcome simulate(const Values& values, const PropertyChoice& choice,
                                     const SimulationOptions& options) const override;
  [[nodiscard]] std::unique_ptr<simulation::Simulator> simulator(const Check& check) const override;
  [[nodiscard]] HuntOutcome hunt(const Values& values, const PropertyChoice& choice,
                                 const SearchOptions& options) const override;
  [[nodiscard]] std::optional<CheckOutcome> follow(const Values& values,
                                                   const PropertyChoice& choice,
                                                   const Schedule& schedule) const override;
  /// Returns whether `follow_walk` decides a stored walk that violates `recovers`.
  [[nodiscard]] bool simulates_walks() const;
  /// Takes the walk's steps in a simulated cluster, and waits for a leader. Returns and throws like
  /// `follow`. REQUIRES: `simulates_walks`, and the schedule has a setback.
  [[nodiscard]] std::optional<CheckOutcome> follow_walk(const Values& values,
                                                        const Schedule& schedule) const;
  [[nodiscard]] CheckOutcome rehearse(Check trial, CheckOptions options,
                                      FunctionRef<void(const std::string&)> show) const override;

  void check_vacuity(const Check& check, const CheckOptions& options,
                     CheckOutcome& outcome) const override;

 private:
  ProgramSubject(std::shared_ptr<CheckedProgram> program, ServedProtocol protocol,
                 std::shared_ptr<const served::Phrases> phrases);

  [[nodiscard]] std::unique_ptr<KitSubject> copy_for(ServedProtocol protocol) const override;
  [[nodiscard]] std::string obstacle_in_rules(const Values& values) const override;
  [[nodiscard]] bool has_stale_rules(const Values& values) const override {
    return program_->lacks_words(values);
  }
  [[nodiscard]] std::unique_ptr<const recovery::Nodes> nodes_in(
      const served::Settings& here) const override;
  void confirm(const served::Settings& here, const Trace& trace) const override;

  [[nodiscard]] HuntOutcome direct_runs(const Values& values, const PropertyChoice& choice,
                                        const SearchOptions& options) const;
  [[nodiscard]] std::unique_ptr<simulation::Simulator> simulator(const Check& check,
                                                                 simulation::Measure measure) const;
  void compare_with_whole_clients(const Check& check, const CheckOptions& options,
                                  CheckOutcome& outcome) const;  // See `whole_clients.cpp`.
  void count_calls(const Values& values, SearchOptions& options) const;
  [[nodiscard]] std::string fit_options(const Values& values, CheckOptions& options) const;
  void require_searchable(const Values& values, const PropertyChoice& choice) const;
  [[nodiscard]] CheckOutcome search(const Values& values, const CheckOptions& options,
                                    FunctionRef<CheckOutcome(const CheckOptions&)> once) const;
  [[nodiscard]] CheckOutcome check_in_stages(const Values& values, const PropertyChoice& choice,
                                             const CheckOptions& options,
                                             const ReductionNames& in_force) const;

  std::shared_ptr<CheckedProgram> program_;
  std::shared_ptr<const served::Phrases> phrases_;
  std::shared_ptr<const sweep::Offer> offer_;
  mutable std::mutex comparing_;
  mutable std::set<std::string> agreed_;  // The whole clients have found nothing in these bounds.
};

}  // namespace scrutineer::node
