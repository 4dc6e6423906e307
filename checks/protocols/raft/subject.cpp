#include "checks/protocols/raft/subject.h"

#include <algorithm>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "checks/protocols/kit_subject.h"
#include "checks/protocols/raft/search.h"
#include "model/kit/actions.h"
#include "model/raft/packed_layout.h"
#include "model/raft/protocols.h"
#include "model/raft/setting_table.h"
#include "model/raft/variants.h"
#include "properties/raft/property_list.h"
#include "traces/raft/first_format.h"
#include "traces/raft/phrases.h"
#include "traces/raft/words.h"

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

bool may_happen(const Values& values, std::string_view action) {
  const Settings settings = settings_of(values);
  const mitigations::Settings& m = settings.mitigations;
  const bool has_peers = settings.servers > 1;
  // Only a heartbeat of an earlier term is rejected, and terms begin with 1.
  if (action == "ReceiveHeartbeatReject") {
    return settings.max_term > 1 && settings.guards.check_heartbeat_term;
  }
  if (action == "Acquire" || action == "ReceiveLease") return m.leases;
  if (action == "Tick") return m.leases || has_tokens(m);
  if (action == "RegisterToken") return has_tokens(m);
  if (action == "RemovePeer") return has_peers && m.max_removals > 0;
  if (action == "Repair") return has_peers && m.max_repairs > 0;
  return !action.ends_with("Write") || m.max_writes > 0;
}

std::optional<std::string> tested_guard(const Values& values, std::string_view guard) {
  const Settings settings = settings_of(values);
  // A candidate that loses to another keeps its votes, if only its own, and stands again with them.
  if (guard == "guards.clear_votes" && settings.servers > 2 && settings.max_term > 1) return "";
  const auto is_majority = [&](int servers) {
    return quorum_size(settings.guards.quorum, servers) ==
           quorum_size(QuorumRule::majority, servers);
  };
  const bool has_fewer_members = settings.mitigations.max_removals > 0;
  if (guard != "guards.quorum" || has_fewer_members || !is_majority(settings.servers)) {
    return std::nullopt;
  }
  // Both other rules differ from a majority for every even number of servers.
  const int even = settings.servers < servers_max ? settings.servers + 1 : servers_max - 1;
  return fmt::format(
      "which with {} servers asks for as many votes as a majority; {} servers tell them apart",
      settings.servers, even);
}

ServedProtocol described_raft() {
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
  protocol.property_texts = listed_properties();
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
  protocol.witnesses = [](const Values& values, const kit::Extent& extent) {
    return cluster_witnesses(settings_of(values), extent);
  };
  protocol.bounds_to_raise = {"mitigations.max_grants"};
  protocol.may_happen = may_happen;
  protocol.tested_guard = tested_guard;
  return protocol;
}

// Raft is a protocol of the kit that brings two things of its own: words for its traces, and
// representatives for the election without logs and other parts.
class Services final : public served::Services {
 public:
  using served::Services::Services;

  [[nodiscard]] std::span<const scrutineer::Variant> variants() const override {
    static const std::vector<scrutineer::Variant> all = [] {
      std::vector<scrutineer::Variant> list;
      for (const std::span<const Variant> some : {raft::variants(), full_variants()}) {
        for (const Variant& one : some) {
          list.push_back({one.name, values_of(one.settings), one.sentence, one.source});
          list.back().family = one.family;
          list.back().violated = one.violated;
        }
      }
      return list;
    }();
    return all;
  }
  [[nodiscard]] std::vector<std::string> remark_subjects() const override {
    const kit::ActionKinds kinds(*full_protocol_of(with_all_parts()));
    std::vector<std::string> subjects = served::Services::remark_subjects();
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
    if (lowers_terms(values)) require_comparable_terms(settings);
    try {
      if (has_representatives(values)) return require_narrow(settings);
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
    if (!has_representatives(values) || !properties.has_search()) {
      return served::Services::plan(values, properties, asked);
    }
    scrutineer::ReductionPlan own = own_plan(values, properties, asked);
    if (questions_in(properties, values).empty()) return own;
    // The general plan tries whether a question tells servers apart, and may allow more.
    scrutineer::ReductionPlan plan = served::Services::plan(values, properties, asked);
    for (const SwitchedOff& one : plan.switched_off) {
      if (one.name != "symmetry" || std::erase(own.in_force, one.name) == 0) continue;
      own.switched_off.push_back(one);
    }
    return own.in_force.size() >= plan.in_force.size() ? own : plan;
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
  // A question may name a term, and then lower terms would change its answer.
  [[nodiscard]] bool lowers_terms(const Values& values) const override {
    return has_representatives(values) && !has_questions();
  }
  // Its representatives say nothing of single messages.
  [[nodiscard]] served::Visit visit_of(const Values& values,
                                       const ReductionNames& reductions) const override {
    const Settings settings = settings_of(values);
    if (settings.terms == Terms::bounded || !lowers_terms(values) || settings.max_losses == 0)
      return nullptr;
    return [settings, choice = choice_of(reductions)](
               const kit::Bounds& bounds, const CheckOptions& options, const auto& visit) {
      Settings within = settings;
      within.max_cuts = bounds.max_cuts;
      return visit_relative(within, choice, options, visit);
    };
  }
  [[nodiscard]] std::unique_ptr<served::Services> with(ServedProtocol protocol) const override {
    return std::make_unique<Services>(std::move(protocol));
  }
  [[nodiscard]] Outcome<kit::ReadableModel> search(
      const served::Settings& settings, kit::Machine machine, const PropertyChoice& properties,
      const CheckOptions& options, const ReductionNames& reductions) const override {
    const Values& values = settings.values;
    if (!has_representatives(values) ||
        own_plan(values, properties, reductions).in_force != reductions) {
      return served::Services::search(settings, std::move(machine), properties, options,
                                      reductions);
    }
    return raft::search(settings_of(values), properties, options, choice_of(reductions),
                        questions_in(properties, values));
  }

 private:
  [[nodiscard]] bool has_representatives(const Values& values) const {
    return !is_full(settings_of(values)) && constraint().empty();
  }
  [[nodiscard]] bool has_questions() const { return properties().size() > property_texts().size(); }

  // The user's questions among the chosen properties.
  [[nodiscard]] std::vector<Property<kit::Cluster>> questions_in(const PropertyChoice& choice,
                                                                 const Values& values) const {
    PropertyChoice questions;
    for (const scrutineer::PropertyText& one : properties().subspan(property_texts().size())) {
      if (std::ranges::count(choice.names, one.name) > 0) questions.names.push_back(one.name);
    }
    if (questions.names.empty()) return {};
    return chosen(questions, configured(values, choice.names));
  }

  // Raft's representatives say nothing of single messages, so a question about them gets none.
  [[nodiscard]] scrutineer::ReductionPlan own_plan(const Values& values,
                                                   const PropertyChoice& properties,
                                                   const ReductionNames& asked) const {
    std::vector<PropertyNeeds> needs = needs_of(properties);
    const std::vector<Property<kit::Cluster>> questions = questions_in(properties, values);
    for (const Property<kit::Cluster>& one : questions) {
      if (one.reads_messages) return {};
      needs.push_back({one.name, one.reads, true});
    }
    ReductionPlan plan = plan_reductions(settings_of(values), choice_of(asked), needs);
    return {names_of(plan.in_force), std::move(plan.switched_off)};
  }
};

}  // namespace

const ProtocolServices& services() {
  static const Services all(described_raft());
  return all;
}

}  // namespace scrutineer::raft
