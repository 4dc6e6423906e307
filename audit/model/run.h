// Whether some run of the model has all lines of the logs.
//
// Each line of a format that leaves out no step is one event at one server: a timeout, a message
// that arrives, a crash. The handlers of the model itself (`model/raft/raft.h`) carry it out, on
// their plain structs, and what they make of the server must be what the line says. Messages must
// have been sent: the lines are taken in the order of `common_order`. So a line that the model does
// not allow is shown with the condition that forbids it, and the guard behind that.
//
// Terms are as in the logs, without a bound. The handlers only compare them, so each turn gets
// small numbers in the same order. What a server voted before its log begins is not known: every
// vote is a hypothesis, and those that a later line contradicts are dropped.
//
// Formats that leave out steps have them filled in first (`silent_steps.h`). Then a run that is
// found explains all lines, and one that is not found proves nothing.
//
// Rejected: to translate a log into a trace of the search. Its states have at most 7 terms, and a
// calm night has more.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "audit/cluster/cluster.h"
#include "audit/cluster/history.h"
#include "model/kit/protocol.h"
#include "model/raft/settings.h"
#include "model/settings.h"

namespace scrutineer::audit {

// -------------------------------------------------------------------------------------------------
// What the lines of logs can be held against: variants of Raft, settings of one's own, and protocol
// files.

/// Guards that may be off, and parts that must be on. Bounds do not matter: logs have their own.
///
/// With `pre_vote`, servers whose format logs that they ask first have to do so. `sticky_votes`
/// forbids nothing that a log shows: a server that votes may have lost its leader's messages.
/// A leader may always step down, with `check_quorum` or without.
struct ModelRules {
  std::string variant;  // empty for the correct one; of a protocol file its name
  raft::Settings settings;
  /// The rules of a protocol file within any bounds; empty for those that are built in.
  std::function<std::shared_ptr<const kit::Protocol>(const kit::Extent&)> file = {};
};

/// The names of variants; the first is correct.
[[nodiscard]] std::vector<std::string_view> model_variants();

/// REQUIRES: `variant` is one of them.
[[nodiscard]] ModelRules rules_of(std::string_view variant);

/// Settings of Raft that began as `variant`.
[[nodiscard]] ModelRules rules_from(std::string_view variant, const Settings& settings);

struct ModelRun {
  std::string lack;             // why the lines cannot be held against the model; empty: they are
  bool is_beyond_logs = false;  // the model is what lacks something
  bool is_filled_in = false;    // lines leave out steps: what is unexplained may yet have a run
  bool is_usual = true;         // the lines are held against Raft as it should be
  std::uint64_t steps = 0;
  std::uint64_t silent_steps = 0;   // that no line tells
  std::vector<Misfit> unexplained;  // lines, the first ones
  std::vector<Misfit> gaps;         // where lines are missing: see `audit/cluster/gaps.h`
  /// Guards without which the model has such a run, if there are few: what the cluster seems to do.
  std::vector<std::string_view> broken_guards;
};

/// `order` is that of `common_order`.
[[nodiscard]] ModelRun find_model_run(const Logs& logs, const Cluster& cluster,
                                      const std::vector<const Fact*>& order,
                                      const ModelRules& rules);

// -------------------------------------------------------------------------------------------------
// Holds the lines of logs against the model, one by one: see `run.h`.

/// Stops behind `unexplained_max` lines that the model does not allow. REQUIRES: each line of
/// `order` is one step, and `cluster` has at most `servers_max` nodes.
[[nodiscard]] ModelRun replay_run(const Logs& logs, const Cluster& cluster, const ModelRules& rules,
                                  const std::vector<const Fact*>& order,
                                  std::size_t unexplained_max);

// -------------------------------------------------------------------------------------------------
// What a server did and forgot, because it was killed before its store had it.
//
// etcd's raft package logs a step, then saves the term and the vote, and sends messages only after
// that. A server that is killed in between starts again in the term before, with its log whole, and
// may vote anew. That is legal, but a store that lost the step leaves the same lines. So these
// lines are left out, before they look like a term that went back, and the logs cannot be checked.
//
// If another server heard of the step, it was saved, and the store lost it later. So it did if the
// log is shorter than it was, or has entries of a later term. And what the server saw of others did
// happen: a leader of the term that it forgot is one, whoever leads that term again (etcd issue
// 10000).

/// REQUIRES: clocks are compared.
void drop_unsaved_steps(Logs& logs, Cluster& cluster);

}  // namespace scrutineer::audit
