#include "checks/protocols/raft/subject.h"

#include <algorithm>

#include <fmt/format.h>

#include "checks/protocols/kit_subject.h"
#include "checks/protocols/raft/search.h"
#include "model/kit/actions.h"
#include "model/raft/packed_layout.h"
#include "model/raft/protocols.h"
#include "model/raft/setting_table.h"
#include "model/raft/variants.h"
#include "properties/raft/property_list.h"
#include "properties/ready_premises.h"
#include "traces/raft/phrases.h"

namespace scrutineer::raft {
namespace {

using Values = scrutineer::Settings;

// For the names of everything that may happen.
Settings with_all_parts() {
  Settings settings;
  settings.max_entries = settings.max_transfers = 1;
  settings.pre_vote = settings.check_quorum = true;
  settings.reads = Reads::read_index;
  settings.guards.persist_together = false;
  return settings;
}

// The election has more actions with its surroundings, and others with all its parts.
std::vector<std::string> other_actions() {
  auto names = kit::ActionKinds(*protocol_of({}, {.has_surroundings = true})).names;
  const kit::ActionKinds full(*full_protocol_of(with_all_parts()));
  names.insert(names.end(), full.names.begin(), full.names.end());
  return names;
}

// Without these guards a real round of heartbeats may confirm a read that the model's round does
// not (`model/raft/reads.cpp`), and "holds" would claim too much.
void require_meaningful_reads(const Settings& settings) {
  if (settings.max_entries == 0)
    throw SettingError("reads", "reads need a log; set max_entries to 2");
  if (settings.reads == Reads::any_leader) return;
  for (const std::string_view key :
       {"guards.quorum", "guards.persist_term", "guards.check_heartbeat_term",
        "guards.step_down_on_request"}) {
    const Setting& guard = setting_named(key);
    if (guard.get(settings) == guard.usual) continue;
    throw SettingError("reads",
                       fmt::format("the round of heartbeats for reads assumes that {} is {}", key,
                                   scrutineer::value_text(guard, guard.usual)));
  }
}

void require_consistent(const Values& values) {
  const Settings settings = settings_of(values);
  if (settings.reads != Reads::off) require_meaningful_reads(settings);
  if (!is_full(settings) || !mitigations::is_active(settings.mitigations)) return;
  throw SettingError("",
                     "mitigations work only with a plain election: without logs, pre-vote and "
                     "Raft's other extensions");
}

void require_askable(const PropertyChoice& choice, const Values& values) {
  require_available(choice, settings_of(values));
  const bool needs_partition =
      std::ranges::count(choice.liveness, despite_partial_partition, &LivenessQuestion::called) > 0;
  const bool has_links = static_cast<kit::CutKind>(values["cut"]) == kit::CutKind::links;
  if (!needs_partition || values["failing_links"] != no_bound) return;
  if (has_links && values["max_cuts"] >= 2) return;
  throw UnavailableProperty(
      fmt::format("question {} needs two servers that do not hear each other; set cut to "
                  "links, and max_cuts to 2 or more",
                  despite_partial_partition));
}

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
  protocol.table_variants = named_variants();
  protocol.require_consistent = require_consistent;
  protocol.require_available = require_askable;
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
             (text.is_default || (text.reads_logs && text.missing(settings_of(values)).empty()));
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
  protocol.ready_members = all_ready_members;
  protocol.bounds_to_raise = {"mitigations.max_grants"};
  protocol.may_happen = may_happen;
  protocol.other_actions = other_actions;
  protocol.tested_guard = tested_guard;
  return protocol;
}

// The representatives of `model/raft/reduction/`. They exist for the election without logs and
// other parts.
class Representatives final : public served::OwnRepresentatives {
 public:
  [[nodiscard]] std::span<const ReductionText> reductions() const override {
    return reduction_texts();
  }

  [[nodiscard]] bool exist(const Values& values) const override {
    return !is_full(settings_of(values));
  }

  [[nodiscard]] Values for_liveness(const Values& values, bool is_visited) const override {
    const Settings settings = settings_of(values);
    if (mitigations::is_active(settings.mitigations)) {
      throw SettingError("",
                         "a question about liveness needs a plain election, without mitigations");
    }
    return is_visited ? values_of(with_old_term(settings)) : values;
  }

  void require_supported(const Values& values, bool may_lower_terms) const override {
    if (may_lower_terms) require_comparable_terms(settings_of(values));
  }

  // They say nothing of single messages, so a question about messages gets no reduction.
  [[nodiscard]] bool are_servers_alike(const Values& values) const override {
    return settings_of(values).mitigations.max_removals == 0;
  }

  [[nodiscard]] ReductionPlan plan(const Values& values, const PropertyChoice& choice,
                                   const Questions& questions,
                                   const ReductionNames& asked) const override {
    std::vector<PropertyNeeds> needs = needs_of(choice);
    for (const Property<kit::Cluster>& one : questions) {
      if (one.reads_messages) return {};
      needs.push_back({one.name, one.reads, true});
    }
    return plan_reductions(settings_of(values), asked, needs);
  }

  [[nodiscard]] Outcome<kit::ReadableModel> search(const Values& values,
                                                   const PropertyChoice& choice,
                                                   const Questions& questions,
                                                   const CheckOptions& options,
                                                   const ReductionNames& in_force) const override {
    return raft::search(settings_of(values), choice, options, in_force, questions);
  }

  // For the same reason they serve only where all messages in flight may be lost.
  [[nodiscard]] served::Visit visit(const Values& values,
                                    const ReductionNames& in_force) const override {
    const Settings settings = settings_of(values);
    if (settings.terms == Terms::bounded || settings.max_losses == 0) return nullptr;
    return [settings, in_force](const kit::Bounds& bounds, const CheckOptions& options,
                                const auto& each) {
      Settings within = settings;
      within.max_cuts = bounds.max_cuts;
      if (bounds.max_cuts == 0) within.failing_links = no_bound;
      return visit_relative(within, in_force, options, each);
    };
  }
};

}  // namespace

const Subject& subject() {
  static const Representatives representatives;
  static const served::KitSubject raft(described_raft(), &phrases(), &representatives);
  return raft;
}

}  // namespace scrutineer::raft
