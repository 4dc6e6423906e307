// All that the program does with a model of one's own (`checks/protocols/own_model.h`), from its
// texts alone.
#pragma once

#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "checks/protocols/own_description.h"
#include "checks/subject/subject.h"

namespace scrutineer::own {

/// Immutable; any thread. What is a question of nodes and messages throws kit::RuleFault: who can
/// still be elected, expressions over nodes, a state to begin with.
class Services final : public ProtocolServices {
 public:
  explicit Services(OwnDescription own);

  [[nodiscard]] std::shared_ptr<const OwnModel> model(const scrutineer::Settings& settings) const {
    return own_.model(settings);
  }

  [[nodiscard]] std::string_view name() const override { return own_.name; }
  [[nodiscard]] std::string_view sentence() const override { return own_.sentence; }
  [[nodiscard]] SettingTable settings() const override { return own_.settings; }
  [[nodiscard]] std::span<const Variant> variants() const override { return variants_; }
  [[nodiscard]] std::span<const PropertyText> properties() const override { return texts_; }
  [[nodiscard]] std::span<const ReductionText> reductions() const override { return {}; }
  [[nodiscard]] std::vector<std::string> remark_subjects() const override;

  [[nodiscard]] const ProtocolServices& asking(std::span<const std::string> names) const override;
  [[nodiscard]] const ProtocolServices& starting(const StartPoint& start) const override;
  void require_supported(const scrutineer::Settings&) const override {}
  [[nodiscard]] ReductionNames choose_reductions(std::span<const std::string> names) const override;
  [[nodiscard]] ReductionPlan plan(const scrutineer::Settings&, const PropertyChoice&,
                                   const ReductionNames&) const override {
    return {};
  }
  [[nodiscard]] std::vector<PropertySummary> asked(const PropertyChoice& choice) const override;

  [[nodiscard]] ToldOutcome check(const scrutineer::Settings& settings,
                                  const PropertyChoice& properties, const CheckOptions& options,
                                  const ReductionNames& reductions) const override;
  [[nodiscard]] Future foresee(const scrutineer::Settings& settings, const FutureQuestion& question,
                               const CheckOptions& options,
                               const ReductionNames& reductions) const override;
  void weigh(ToldOutcome& outcome, const Question& question) const override;
  [[nodiscard]] ToldSimulation simulate(const scrutineer::Settings& settings,
                                        const PropertyChoice& properties,
                                        const SimulationOptions& options) const override;
  [[nodiscard]] bool is_expected(std::size_t, const scrutineer::Settings&) const override {
    return true;
  }

  [[nodiscard]] std::string bounds_text(const scrutineer::Settings& settings) const override;
  [[nodiscard]] std::vector<Lane> lanes(const scrutineer::Settings& settings) const override;
  [[nodiscard]] Story tell(const TraceSubject& subject, const Trace& trace,
                           std::optional<ShortestCount> shortest) const override;
  [[nodiscard]] nlohmann::ordered_json trace_json(const scrutineer::Settings& settings,
                                                  std::string_view property,
                                                  const Trace& trace) const override;
  [[nodiscard]] std::string canonical_slice(const scrutineer::Settings& settings,
                                            std::string_view property, const Trace& trace,
                                            const std::vector<bool>& is_needed) const override;

  [[nodiscard]] TracePointer replayed(const scrutineer::Settings& settings,
                                      const PropertyChoice& choice, std::string_view property,
                                      const std::vector<std::string>& actions) const override;
  [[nodiscard]] std::vector<std::vector<Reading>> read(
      const scrutineer::Settings& settings, std::span<const std::string> expressions,
      const std::vector<std::string>& actions) const override;
  [[nodiscard]] std::unique_ptr<OpenedTrace> open(const nlohmann::json& document,
                                                  std::string_view property) const override;
  [[nodiscard]] std::unique_ptr<Exploration> explore(const TraceSubject& subject) const override;

 private:
  OwnDescription own_;
  std::deque<std::string> names_;                // that the views below refer to
  std::vector<Property<std::string>> declared_;  // the same
  std::vector<std::string> kinds_;
  std::vector<PropertyText> texts_;
  std::vector<Variant> variants_;
};

}  // namespace scrutineer::own
