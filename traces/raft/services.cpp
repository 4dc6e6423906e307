#include "traces/raft/services.h"

#include <algorithm>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "model/kit/action_kinds.h"
#include "model/raft/codec.h"
#include "model/raft/packed_layout.h"
#include "model/raft/protocols.h"
#include "model/raft/setting_table.h"
#include "model/raft/variants.h"
#include "properties/raft/progress_questions.h"
#include "properties/raft/property_list.h"
#include "traces/check/asked_properties.h"
#include "traces/raft/bounds_text.h"
#include "traces/raft/check/remarks.h"
#include "traces/raft/check/search.h"
#include "traces/raft/first_format.h"
#include "traces/raft/phrases.h"
#include "traces/served/services.h"

namespace scrutineer::raft {
namespace {

using Values = scrutineer::Settings;

ReductionNames names_of(const ReductionChoice& choice) {
  ReductionNames names;
  for (const ReductionText& text : reduction_texts()) {
    if (choice.has(text.reduction)) names.emplace_back(text.name);
  }
  return names;
}

ReductionChoice choice_of(const ReductionNames& names) {
  ReductionChoice choice;
  for (const ReductionText& text : reduction_texts()) {
    choice.set(text.reduction, std::find(names.begin(), names.end(), text.name) != names.end());
  }
  return choice;
}

// For the names of everything that may happen.
Settings with_all_parts() {
  Settings settings;
  settings.max_entries = settings.max_transfers = 1;
  settings.pre_vote = settings.check_quorum = true;
  settings.guards.persist_together = false;
  return settings;
}

// Of the election with what stands around it; those of the election alone come first.
const std::vector<std::string>& names_of_actions() {
  static const kit::ActionKinds kinds(*protocol_of({}, {.has_surroundings = true}));
  return kinds.names;
}

// With logs a heartbeat is an append without entries: either name is read everywhere.
constexpr std::array<std::pair<std::string_view, std::string_view>, 5> names_with_logs = {{
    {"sendheartbeats", "sendappend"},
    {"heartbeat", "append"},
    {"receiveheartbeat", "receiveappend"},
    {"heartbeatreject", "appendreject"},
    {"receiveheartbeatreject", "receiveappendreject"},
}};

ServedProtocol described() {
  ServedProtocol protocol;
  protocol.name = protocol_name;
  protocol.sentence = "Raft's leader election; with settings for its log, pre-vote and more";
  protocol.table = plain_table();
  protocol.rules = [](const Values& values, std::span<const std::string_view> asked,
                      unsigned parts) {
    const Settings settings = settings_of(values);
    const bool has_all = is_full(settings) || (parts & part::full) != 0;
    if (has_all) return full_protocol_of(settings);
    mitigations::History history = history_for(asked);
    history.has_surroundings |= (parts & part::surrounded) != 0;
    return protocol_of(settings, history);
  };
  protocol.properties = [](const kit::Extent& extent) { return cluster_properties(extent); };
  for (const PropertyText& text : property_texts()) {
    Property<kit::Cluster>& one = protocol.property_texts.emplace_back();
    one.name = text.name;
    one.kind = text.kind;
    one.sentence = text.sentence;
    one.source = text.source;
    one.stops_search = !text.is_companion;
  }
  protocol.questions = progress_questions;
  protocol.is_default = [](const Values& values, std::string_view property) {
    const auto texts = property_texts();
    return std::any_of(texts.begin(), texts.end(), [&](const PropertyText& text) {
      return text.name == property &&
             (text.is_default || (text.reads_logs && values["max_entries"] > 0));
    });
  };
  protocol.history = "elected";
  protocol.node_fields = [](const kit::Extent& extent) {
    const Codec codec(extent);
    const auto fields = codec.node_fields();
    return std::vector<kit::FieldPlace>(fields.begin(), fields.end());
  };
  return protocol;
}

// The election alone, and with what stands around it, has reductions of its own, and weighs results
// by the premises of its properties. All else is as for every protocol of the kit.
class Services final : public served::Services {
 public:
  Services() : Services(described(), false) {}
  /// `is_varied`: with questions of the user's, or from another state on.
  Services(ServedProtocol protocol, bool is_varied)
      : served::Services(std::move(protocol)), is_varied_(is_varied) {}

  [[nodiscard]] std::span<const scrutineer::Variant> variants() const override {
    static const std::vector<scrutineer::Variant> all = [] {
      std::vector<scrutineer::Variant> list;
      for (const std::span<const Variant> some : {raft::variants(), full_variants()}) {
        for (const Variant& one : some) {
          list.push_back({one.name, values_of(one.settings), one.sentence, one.source});
          list.back().family = one.family;
        }
      }
      return list;
    }();
    return all;
  }
  [[nodiscard]] std::vector<std::string> remark_subjects() const override {
    const kit::ActionKinds kinds(*full_protocol_of(with_all_parts()));
    std::vector<std::string> subjects = raft::remark_subjects();
    for (const std::string& name : names_of_actions()) subjects.push_back(name);
    for (const std::string& name : kinds.names) subjects.push_back(name);
    return subjects;
  }
  [[nodiscard]] std::vector<std::string_view> told_beside(const Values& values,
                                                          std::string_view of) const override {
    std::vector<std::string_view> names = raft::told_beside(settings_of(values), of);
    for (const scrutineer::PropertyText& text : properties()) {
      const bool is_question = text.name == of && (names.empty() || names.front() != of);
      if (is_question) names.insert(names.begin(), text.name);
    }
    return names;
  }
  [[nodiscard]] std::unique_ptr<OpenedTrace> open(const nlohmann::json& document,
                                                  std::string_view property) const override {
    return served::Services::open(in_todays_form(document), property);
  }
  [[nodiscard]] const served::Phrases& phrases() const override { return raft::phrases(); }
  [[nodiscard]] std::string_view synonym_of(std::string_view name) const override {
    for (const auto& [one, other] : names_with_logs) {
      if (name == one || name == other) return name == one ? other : one;
    }
    return {};
  }
  [[nodiscard]] std::string bounds_text(const Values& values) const override {
    return raft::bounds_text(settings_of(values));
  }

  void require_supported(const Values& values) const override {
    const Settings settings = settings_of(values);
    if (is_full(settings) && mitigations::is_active(settings.mitigations)) {
      throw SettingError("",
                         "mitigations stand around an election alone: without logs, pre-vote and "
                         "what else Raft has beside it");
    }
    if (is_own(values)) require_comparable_terms(settings);
    try {
      if (is_own(values)) return require_narrow(settings);
      served::Services::require_supported(values);
    } catch (const TooWide& error) {
      throw SettingError("", error.what());
    } catch (const SettingError& error) {
      const bool has_queues = settings.network == Network::fifo;
      throw SettingError("",
                         fmt::format("{}; lower max_entries, max_term or servers{}", error.what(),
                                     has_queues ? "" : ", or set network to fifo"));
    }
  }
  void require_available(const PropertyChoice& choice, const Values& values) const override {
    raft::require_available(choice, settings_of(values));
    served::Services::require_available(choice, values);
    const bool needs_partition =
        std::ranges::count(choice.futures, despite_partial_partition, &FutureQuestion::called) > 0;
    const bool has_links = static_cast<kit::CutKind>(values["cut"]) == kit::CutKind::links;
    if (needs_partition && (!has_links || values["max_cuts"] < 2)) {
      throw UnavailableProperty(
          fmt::format("question {} needs two servers that do not hear each other; set cut to "
                      "links, and max_cuts to 2 or more",
                      despite_partial_partition));
    }
  }
  [[nodiscard]] std::span<const scrutineer::ReductionText> reductions() const override {
    static const std::vector<scrutineer::ReductionText> all(reduction_texts().begin(),
                                                            reduction_texts().end());
    return all;
  }
  [[nodiscard]] ReductionNames choose_reductions(
      std::span<const std::string> names) const override {
    return names_of(raft::choose_reductions(names));
  }
  [[nodiscard]] scrutineer::ReductionPlan plan(const Values& values,
                                               const PropertyChoice& properties,
                                               const ReductionNames& asked) const override {
    if (is_own(values) && properties.has_search()) {
      ReductionPlan plan = plan_check(settings_of(values), properties, choice_of(asked));
      return {names_of(plan.in_force), std::move(plan.switched_off)};
    }
    scrutineer::ReductionPlan plan = served::Services::plan(values, properties, asked);
    if (!may_reduce_as_own(values) || !properties.has_search()) return plan;
    scrutineer::ReductionPlan own = own_plan(values, properties, asked);
    for (const SwitchedOff& one : plan.switched_off) {
      if (one.name != "symmetry" || std::erase(own.in_force, one.name) == 0) continue;
      own.switched_off.push_back(one);  // a question tells servers apart
    }
    return own.in_force.size() >= plan.in_force.size() ? own : plan;
  }

  [[nodiscard]] std::vector<std::string_view> witnesses_for(const PropertyChoice& choice,
                                                            const Values& values) const override {
    return is_own(values) ? raft::witnesses_for(choice) : std::vector<std::string_view>{};
  }
  [[nodiscard]] std::vector<PropertySummary> asked(const PropertyChoice& choice) const override {
    std::vector<PropertySummary> all = served::Services::asked(choice);
    for (const WitnessText& one : witness_texts()) {
      if (std::ranges::count(choice.witnesses, one.name) == 0) continue;
      all.push_back({std::string(one.name), PropertyKind::reachable, std::string(one.sentence),
                     PropertyVerdict::undecided, false, std::nullopt});
    }
    return all;
  }
  void weigh(ToldOutcome& outcome, const scrutineer::Question& question) const override {
    if (!is_own(question.settings)) return served::Services::weigh(outcome, question);
    const Settings settings = settings_of(question.settings);
    raft::weigh(outcome, {settings, question.properties, choice_of(question.reductions),
                          question.allowed, question.seeks_actions, question.stop_requested});
  }
  [[nodiscard]] std::vector<Remark> remarks_on_walks(
      const Values& values, const std::atomic<bool>* stop_requested) const override {
    if (!is_own(values)) return {};
    return raft::remarks_on_walks(settings_of(values), stop_requested);
  }
  [[nodiscard]] bool is_expected(std::size_t kind, const Values& values) const override {
    const Settings settings = settings_of(values);
    if (is_full(settings)) return served::Services::is_expected(kind, values);
    return raft::is_expected(names_of_actions()[kind], settings);
  }

  [[nodiscard]] Future foresee(const Values& values, const FutureQuestion& question,
                               const CheckOptions& options,
                               const ReductionNames& reductions) const override {
    const Settings settings = settings_of(values);
    if (mitigations::is_active(settings.mitigations)) {
      throw SettingError("", "what can follow is asked of an election alone, without mitigations");
    }
    const bool has_old_term = !question.is_of_end() && visit_of(values, reductions);
    return served::Services::foresee(has_old_term ? values_of(with_old_term(settings)) : values,
                                     question, options, reductions);
  }

 protected:
  [[nodiscard]] bool lowers_terms(const Values& values) const override { return is_own(values); }
  // Its representatives say nothing of single messages.
  [[nodiscard]] served::Visit visit_of(const Values& values,
                                       const ReductionNames& reductions) const override {
    const Settings settings = settings_of(values);
    if (settings.terms == Terms::bounded || !is_own(values) || settings.max_losses == 0)
      return nullptr;
    return [settings, choice = choice_of(reductions)](
               const kit::Bounds& bounds, const CheckOptions& options, const auto& visit) {
      Settings within = settings;
      within.max_cuts = bounds.max_cuts;
      return visit_relative(within, choice, options, visit);
    };
  }
  [[nodiscard]] std::unique_ptr<served::Services> with(ServedProtocol protocol) const override {
    return std::make_unique<Services>(std::move(protocol), true);
  }
  [[nodiscard]] Outcome<kit::ReadableModel> search(
      const served::Settings& settings, kit::Machine machine, const PropertyChoice& properties,
      const CheckOptions& options, const ReductionNames& reductions) const override {
    if (is_own(settings.values)) {
      return raft::search(settings_of(settings.values), properties, options, choice_of(reductions));
    }
    const bool has_own = !reductions.empty() && may_reduce_as_own(settings.values) &&
                         own_plan(settings.values, properties, reductions).in_force == reductions;
    if (has_own) {
      return raft::search_asking(settings_of(settings.values), properties,
                                 chosen(properties, extent_of(settings)), options,
                                 choice_of(reductions));
    }
    return served::Services::search(settings, std::move(machine), properties, options, reductions);
  }
  [[nodiscard]] SimulationOutcome<kit::ReadableModel> walk(
      const served::Settings& settings, kit::Machine machine, const PropertyChoice& properties,
      const SimulationOptions& options) const override {
    if (is_own(settings.values)) {
      return raft::walk(settings_of(settings.values), properties, options);
    }
    return served::Services::walk(settings, std::move(machine), properties, options);
  }

 private:
  // Questions of the user's about nodes can have the election's own reductions too. Nothing is in
  // force for one about messages.
  [[nodiscard]] bool may_reduce_as_own(const Values& values) const {
    return !is_full(settings_of(values)) && constraint().empty();
  }
  [[nodiscard]] scrutineer::ReductionPlan own_plan(const Values& values,
                                                   const PropertyChoice& properties,
                                                   const ReductionNames& asked) const {
    std::vector<PropertyNeeds> needs = needs_of(properties);
    const auto texts = property_texts();
    const std::vector<Property<kit::Cluster>> all =
        chosen(properties, served::extent_of(configured(values, properties.names)));
    for (const Property<kit::Cluster>& one : all) {
      const bool is_built_in = std::any_of(texts.begin(), texts.end(),
                                           [&](const auto& text) { return text.name == one.name; });
      if (is_built_in) continue;
      if (one.reads_messages) return {};
      needs.push_back({one.name, one.reads, true});  // the general plan knows of names
    }
    ReductionPlan plan = plan_reductions(settings_of(values), choice_of(asked), needs);
    return {names_of(plan.in_force), std::move(plan.switched_off)};
  }
  // Whether the search is the election's own.
  [[nodiscard]] bool is_own(const Values& values) const {
    return !is_varied_ && !is_full(settings_of(values));
  }

  bool is_varied_;
};

}  // namespace

const ProtocolServices& services() {
  static const Services all;
  return all;
}

}  // namespace scrutineer::raft
