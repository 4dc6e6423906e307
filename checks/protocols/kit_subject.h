// A protocol of the kit as the subject of checks. Everything follows from its handlers and lists.
//
// A protocol may bring two things of its own: words for its traces (`traces/kit/phrases.h`), and
// representatives that merge more states than the kit can derive. Raft brings both.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <vector>

#include "checks/liveness/futures.h"
#include "checks/subject/subject.h"
#include "traces/kit/rulebook.h"

namespace scrutineer::recovery {
class Nodes;
}  // namespace scrutineer::recovery

namespace scrutineer::served {

/// A protocol's own reductions, with the search that uses them. Immutable; any thread.
class OwnRepresentatives {
 public:
  using Values = scrutineer::Settings;
  using Questions = std::vector<Property<kit::Cluster>>;  // that the user has added

  virtual ~OwnRepresentatives() = default;

  [[nodiscard]] virtual std::span<const ReductionText> reductions() const = 0;
  [[nodiscard]] virtual bool exist(const Values& values) const = 0;
  [[nodiscard]] virtual bool are_servers_alike(const Values& values) const = 0;
  /// Prepares the settings for a liveness check. `is_visited`: `visit` has returned a function.
  /// Throws SettingError.
  [[nodiscard]] virtual Values for_liveness(const Values& values, bool is_visited) const = 0;

  // ---- REQUIRES: exist(values)

  /// Throws SettingError. `may_lower_terms`: the search may use relative terms.
  virtual void require_supported(const Values& values, bool may_lower_terms) const = 0;
  [[nodiscard]] virtual ReductionPlan plan(const Values& values, const PropertyChoice& choice,
                                           const Questions& questions,
                                           const ReductionNames& asked) const = 0;
  [[nodiscard]] virtual Outcome<kit::ReadableModel> search(
      const Values& values, const PropertyChoice& choice, const Questions& questions,
      const CheckOptions& options, const ReductionNames& in_force) const = 0;
  /// Returns how a liveness check visits all clusters, or null to leave that to the kit.
  [[nodiscard]] virtual Visit visit(const Values& values, const ReductionNames& in_force) const = 0;
};

class KitSubject : public Subject {
 public:
  using Values = scrutineer::Settings;

  /// Both hooks may be null, and must outlive the subject. Throws as `catalogue_of`.
  explicit KitSubject(ServedProtocol protocol, const Phrases* words = nullptr,
                      const OwnRepresentatives* representatives = nullptr);

  [[nodiscard]] const Rulebook* rulebook() const final { return &rulebook_; }
  [[nodiscard]] const sweep::Offer* sweep_offer() const override;

  [[nodiscard]] const Subject& asking(std::span<const std::string> names) const override;
  [[nodiscard]] const Subject& starting(const StartPoint& start) const override;
  void require_supported(const Values& values) const override;
  void require_available(const PropertyChoice& choice, const Values& values) const override;

  [[nodiscard]] ReductionPlan plan(const Values& values, const PropertyChoice& choice,
                                   const ReductionNames& asked) const override;
  [[nodiscard]] bool are_servers_alike(const Values& values,
                                       const PropertyChoice& choice) const override;
  [[nodiscard]] CheckOutcome check(const Values& values, const PropertyChoice& choice,
                                   const CheckOptions& options,
                                   const ReductionNames& in_force) const override;
  [[nodiscard]] std::string obstacle_to_cover(const Values& values,
                                              const PropertyChoice& choice) const override;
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
  /// Says why the cluster does recover after these actions; nothing if it does not. Throws
  /// TraceRejected if they are not possible.
  [[nodiscard]] virtual std::optional<std::string> objection_to_setback(
      const Values& values, const std::vector<std::string>& actions, const Setback& setback) const;
  [[nodiscard]] WalkOutcome simulate(const Values& values, const PropertyChoice& choice,
                                     const SimulationOptions& options) const override;
  [[nodiscard]] HuntOutcome hunt(const Values& values, const PropertyChoice& choice,
                                 const SearchOptions& options) const override;

  void check_vacuity(const Check& check, const CheckOptions& options,
                     CheckOutcome& outcome) const override;
  [[nodiscard]] WalkRemarks remark_on_walks(const Values& values, const WalkOutcome& outcome,
                                            const std::atomic<bool>* stop) const override;
  [[nodiscard]] std::vector<std::string> remark_subjects() const override;
  [[nodiscard]] std::vector<std::string> action_names() const override;

  [[nodiscard]] std::shared_ptr<const TraceModel> model(
      const Values& values, std::string_view property = no_property) const override;
  [[nodiscard]] std::vector<Lane> lanes(const Values& values) const override;
  [[nodiscard]] std::string bounds_text(const Values& values,
                                        std::optional<int> max_lag = {}) const override;
  [[nodiscard]] TraceFile open(const nlohmann::json& document,
                               std::string_view property) const override;

 protected:
  /// Returns a subject of the same kind for this protocol, which has more questions.
  [[nodiscard]] virtual std::unique_ptr<KitSubject> copy_for(ServedProtocol protocol) const;
  /// Says why the rules are unfit for a cover; empty if they are fit.
  [[nodiscard]] virtual std::string obstacle_in_rules(const Values& /*values*/) const { return ""; }
  /// Whether a step may have failed only because a node program's vocabulary has to grow.
  [[nodiscard]] virtual bool has_stale_rules(const Values& /*values*/) const { return false; }
  [[nodiscard]] virtual std::unique_ptr<const recovery::Nodes> nodes_in(
      const served::Settings& here) const;
  /// Hears each counterexample before anybody else does, and may throw to reject it.
  virtual void confirm(const served::Settings& /*settings*/, const Trace& /*trace*/) const {}
  /// The search began at the end of `way`; its traces begin in the initial state.
  [[nodiscard]] std::vector<CheckedProperty> with_traces(
      const served::Settings& searched, const Path<Model>& way,
      std::vector<PropertyOutcome<kit::ReadableModel>> found) const;

 private:
  [[nodiscard]] std::unique_ptr<KitSubject> with(ServedProtocol protocol) const;
  void begin_at(const StartPoint& start);
  [[nodiscard]] bool has_representatives(const Values& values) const;
  [[nodiscard]] bool lowers_terms(const Values& values) const;
  [[nodiscard]] OwnRepresentatives::Questions questions_in(const PropertyChoice& choice,
                                                           const Values& values) const;
  [[nodiscard]] ReductionPlan derived_plan(const Values& values, const PropertyChoice& choice,
                                           const ReductionNames& asked) const;

  Rulebook rulebook_;
  const OwnRepresentatives* representatives_;
  std::size_t own_properties_;  // the user's questions follow them in the catalogue
};

/// Returns the model of one of the subject's configurations for traces of `property`.
[[nodiscard]] std::shared_ptr<const TraceModel> trace_model(const KitSubject& subject,
                                                            const Settings& settings,
                                                            std::string_view property);

}  // namespace scrutineer::served
