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
#include <string>
#include <string_view>
#include <vector>

#include "audit/cluster/history.h"
#include "audit/model/variants.h"

namespace scrutineer::audit {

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

}  // namespace scrutineer::audit
