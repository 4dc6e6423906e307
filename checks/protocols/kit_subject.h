// All that the program does with a protocol of the kit, from its handlers and lists alone.
#pragma once

#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "checks/progress/futures.h"
#include "checks/subject/subject.h"
#include "properties/served_protocol.h"
#include "traces/kit/terms.h"
#include "traces/text/settings.h"

namespace scrutineer::served {

class Phrases;

/// Immutable; any thread.
class Services : public ProtocolServices {
 public:
  explicit Services(ServedProtocol protocol);

  /// `asked`: the properties that will be asked of its states; `parts`: what these have at least.
  /// Throws SettingError for settings that the protocol's members cannot have.
  [[nodiscard]] Settings configured(const scrutineer::Settings& values,
                                    std::vector<std::string_view> asked = {},
                                    unsigned parts = 0) const;
  /// The rules under the guards and own settings among `values`, within any bounds. REQUIRES: it
  /// has no table of all its settings.
  [[nodiscard]] std::shared_ptr<const kit::Protocol> rules_within(
      const kit::Extent& extent, const scrutineer::Settings& values) const;
  /// Its properties, in the order of their list.
  [[nodiscard]] std::vector<Property<kit::Cluster>> clusters(const kit::Extent& extent) const {
    return protocol_.properties(extent);
  }

  /// The chosen properties, then the chosen witnesses, with their functions.
  [[nodiscard]] std::vector<Property<kit::Cluster>> chosen(const PropertyChoice& choice,
                                                           const Settings& settings) const;
  /// The names of the witnesses without which this property says nothing.
  [[nodiscard]] std::vector<std::string_view> premises_of(std::string_view property) const;
  [[nodiscard]] const ServedProtocol& described() const { return protocol_; }

  /// One property. REQUIRES: there is one of this name.
  [[nodiscard]] Property<kit::Cluster> cluster_property(const Settings& settings,
                                                        std::string_view name) const;
  /// Throws kit::RuleFault too, for a question that cannot be asked under these settings.
  void require_available(const PropertyChoice& choice,
                         const scrutineer::Settings& settings) const override;
  [[nodiscard]] std::vector<std::string_view> witnesses_for(
      const PropertyChoice& choice, const scrutineer::Settings& settings) const override;
  /// The properties whose standing is told at each step of a trace of the property `of`, it first.
  [[nodiscard]] virtual std::vector<std::string_view> told_beside(
      const scrutineer::Settings& settings, std::string_view of) const;

  [[nodiscard]] std::string_view name() const override { return protocol_.name; }
  [[nodiscard]] std::string_view sentence() const override { return protocol_.sentence; }
  [[nodiscard]] std::string_view reference() const override {
    return protocol_.file.empty() ? protocol_.name : protocol_.file;
  }
  [[nodiscard]] std::size_t line_of(std::string_view declared) const override {
    const auto line = protocol_.lines.find(declared);
    return line == protocol_.lines.end() ? 0 : line->second;
  }
  [[nodiscard]] std::string constraint() const override;
  [[nodiscard]] bool leaves_states_out() const override { return !protocol_.constraint.empty(); }
  [[nodiscard]] std::string_view edition() const override { return edition_; }
  [[nodiscard]] SettingTable settings() const override {
    return protocol_.table.empty() ? SettingTable(table_) : protocol_.table;
  }
  [[nodiscard]] std::span<const Variant> variants() const override { return variants_; }
  [[nodiscard]] std::span<const PropertyText> properties() const override { return properties_; }
  [[nodiscard]] std::span<const NamedQuestion> questions() const override {
    return protocol_.questions;
  }
  [[nodiscard]] std::span<const ReductionText> reductions() const override;
  [[nodiscard]] std::vector<std::string> remark_subjects() const override;

  [[nodiscard]] PropertyChoice choose(const scrutineer::Settings& settings,
                                      std::span<const std::string> names) const override;
  [[nodiscard]] const ProtocolServices& asking(std::span<const std::string> names) const override;
  [[nodiscard]] const ProtocolServices& starting(const StartPoint& start) const override;
  void require_supported(const scrutineer::Settings& settings) const override;
  [[nodiscard]] ReductionNames choose_reductions(std::span<const std::string> names) const override;
  [[nodiscard]] ReductionPlan plan(const scrutineer::Settings& settings,
                                   const PropertyChoice& properties,
                                   const ReductionNames& asked) const override;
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
  [[nodiscard]] std::vector<Remark> remarks_on_walks(
      const scrutineer::Settings& settings, const std::atomic<bool>* stop_requested) const override;
  [[nodiscard]] bool is_expected(std::size_t kind,
                                 const scrutineer::Settings& settings) const override;

  /// What an action or a type of message is called under other settings, both in lower case; empty
  /// if it has one name only.
  [[nodiscard]] virtual std::string_view synonym_of(std::string_view /*name*/) const { return {}; }

  /// What the protocol says of its traces itself.
  [[nodiscard]] virtual const Phrases& phrases() const;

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

 protected:
  /// How all clusters are visited of which it is asked what can follow; null for the search of
  /// the kit.
  [[nodiscard]] virtual Visit visit_of(const scrutineer::Settings& settings,
                                       const ReductionNames& reductions) const {
    (void)settings, (void)reductions;
    return nullptr;
  }
  /// Whether a check of invariants may have relative terms.
  [[nodiscard]] virtual bool lowers_terms(const scrutineer::Settings& settings) const {
    (void)settings;
    return false;
  }
  /// The same services for the same protocol, which has more properties or begins elsewhere.
  [[nodiscard]] virtual std::unique_ptr<Services> with(ServedProtocol protocol) const {
    return std::make_unique<Services>(std::move(protocol));
  }
  /// The search of a check. `machine`: begins where the user wants it.
  [[nodiscard]] virtual Outcome<kit::ReadableModel> search(const Settings& settings,
                                                           kit::Machine machine,
                                                           const PropertyChoice& properties,
                                                           const CheckOptions& options,
                                                           const ReductionNames& reductions) const;

 private:
  [[nodiscard]] Settings to_tell(const scrutineer::Settings& values,
                                 std::string_view property) const {
    return configured(values, told_beside(values, property));
  }
  [[nodiscard]] Settings for_future(const scrutineer::Settings& values) const;
  [[nodiscard]] Future foresee_traps(const scrutineer::Settings& values,
                                     const FutureQuestion& question, const CheckOptions& options,
                                     const ReductionNames& reductions) const;

  // Behaviours that a search found from the end of `way` on, as traces of their properties.
  [[nodiscard]] std::vector<ToldProperty> traced(
      const Settings& searched, const Path<Model>& way,
      std::vector<PropertyOutcome<kit::ReadableModel>> found) const;
  void add_own_settings();
  void add_own_variants();
  [[nodiscard]] std::vector<Property<kit::Cluster>> constraints(const kit::Extent& extent) const {
    return protocol_.within ? protocol_.within(extent) : std::vector<Property<kit::Cluster>>{};
  }

  ServedProtocol protocol_;
  StartPoint start_;
  std::string edition_;  // with the constraint, which decides what is found as the rules do
  std::deque<std::string> texts_;             // that the views below refer to
  std::vector<std::string_view> guard_keys_;  // "guards.KEY"
  std::vector<Setting> table_;
  std::vector<Property<kit::Cluster>> texts_of_properties_;
  std::vector<PropertyText> properties_;
  std::vector<Variant> variants_;
};

}  // namespace scrutineer::served
