#include "audit/model/run.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "audit/cluster/common_order.h"
#include "audit/model/server.h"
#include "audit/model/silent_steps.h"
#include "model/raft/setting_table.h"
#include "model/raft/variants.h"
#include "model/servers.h"

namespace scrutineer::audit {
namespace {

// Whether the lines are held against Raft as it should be.
bool is_usual(const ModelRules& rules) {
  return !rules.file && !rules.settings.pre_vote && rules.settings.guards == raft::Guards();
}

bool has_all_steps(const Logs& logs, const Cluster& cluster) {
  return std::all_of(cluster.nodes.begin(), cluster.nodes.end(), [&](const ClusterNode& node) {
    return std::all_of(node.facts.begin(), node.facts.end(),
                       [&](const Fact& fact) { return logs.formats[fact.format].has_exact_steps; });
  });
}

// The fewest guards whose absence explains all lines, one or two.
std::vector<std::string_view> guards_to_blame(const Logs& logs, const Cluster& cluster,
                                              const std::vector<const Fact*>& order) {
  struct Switch {
    std::string_view key;
    void (*set)(raft::Guards&);
  };
  using raft::Guards;
  static constexpr std::array switches = {
      Switch{"persist_term", [](Guards& g) { g.persist_term = false; }},
      Switch{"persist_vote", [](Guards& g) { g.persist_vote = false; }},
      Switch{"vote_once_per_term", [](Guards& g) { g.vote_once_per_term = false; }},
      Switch{"wait_for_quorum", [](Guards& g) { g.wait_for_quorum = false; }},
      Switch{"check_vote_term", [](Guards& g) { g.check_vote_term = false; }},
      Switch{"check_log", [](Guards& g) { g.check_log = raft::LogCheck::none; }},
      Switch{"quorum", [](Guards& g) { g.quorum = raft::QuorumRule::half; }}};
  constexpr std::size_t facts_max = 20'000;  // each set of guards is a replay
  if (order.size() > facts_max) return {};
  const auto explains = [&](const Switch& one, const Switch& other) {
    ModelRules rules;
    one.set(rules.settings.guards);
    other.set(rules.settings.guards);
    return replay_run(logs, cluster, rules, order, 1).unexplained.empty();
  };
  for (const Switch& one : switches) {
    if (explains(one, one)) return {one.key};
  }
  for (std::size_t k = 0; k < switches.size(); ++k) {
    for (std::size_t other = 0; other < k; ++other) {
      if (explains(switches[other], switches[k])) return {switches[other].key, switches[k].key};
    }
  }
  return {};
}

// One run with all lines, with what they leave out.
ModelRun find_filled_run(const Logs& logs, const Cluster& cluster, const ModelRules& rules) {
  const FilledLogs filled = fill_in_steps(logs, cluster);
  const Fact* premature = nullptr;
  const std::vector<const Fact*> order = common_order(filled.cluster, &premature);
  ModelRun run = replay_run(logs, filled.cluster, rules, order, 1);
  if (!run.unexplained.empty() && is_usual(rules))
    run.broken_guards = guards_to_blame(logs, filled.cluster, order);
  run.is_filled_in = true;
  run.is_usual = is_usual(rules);
  run.silent_steps = filled.silent_steps;
  const auto add = [&](const std::vector<Misfit>& misfits) {
    run.unexplained.insert(run.unexplained.end(), misfits.begin(), misfits.end());
  };
  add(std::exchange(run.gaps, {}));
  add(filled.unexplained);
  if (premature != nullptr) {
    run.unexplained.push_back(
        {fmt::format("{} knows something about {} that can only happen later",
                     cluster.node(premature->node).name, cluster.node(premature->peer).name),
         {premature->place}});
  }
  return run;
}

}  // namespace

ModelRun find_model_run(const Logs& logs, const Cluster& cluster,
                        const std::vector<const Fact*>& order, const ModelRules& rules) {
  if (cluster.nodes.size() > static_cast<std::size_t>(servers_max)) {
    ModelRun run;
    run.lack = fmt::format("the model has at most {} servers", servers_max);
    run.is_beyond_logs = true;
    return run;
  }
  if (!has_all_steps(logs, cluster)) return find_filled_run(logs, cluster, rules);
  constexpr std::size_t unexplained_max = 20;
  ModelRun run = replay_run(logs, cluster, rules, order, unexplained_max);
  run.is_filled_in = rules.file && has_more_than_lines_tell(rules);
  run.is_usual = is_usual(rules);
  if (!run.unexplained.empty() && is_usual(rules))
    run.broken_guards = guards_to_blame(logs, cluster, order);
  return run;
}

std::vector<std::string_view> model_variants() {
  std::vector<std::string_view> names;
  for (const Variant& one : raft::named_variants()) names.push_back(one.name);
  return names;
}

ModelRules rules_of(std::string_view variant) {
  for (const Variant& one : raft::named_variants()) {
    if (one.name == variant) return {std::string(variant), raft::settings_of(one.settings)};
  }
  return {};
}

ModelRules rules_from(std::string_view variant, const Settings& settings) {
  return {std::string(variant), raft::settings_of(moved_to(raft::plain_table(), settings))};
}

}  // namespace scrutineer::audit
