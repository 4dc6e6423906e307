// The steps that no line tells: what a run needs between the lines of formats that leave out steps.
//
// Each server is followed through its lines. Where the next line needs a term that the server does
// not have yet, a message of that term must have come; where a candidate counts a vote, or wins
// without naming its voters, somebody must have voted. A server that has no log, and one whose log
// begins later, may have sent what no other server can have sent.
//
// What comes of it are facts as a format without gaps would have them, so that `run.h` can
// hold them against the model. Only one run is tried, not all of them: if the model refuses it,
// nothing is proven.
#pragma once

#include <cstddef>

#include "audit/cluster/history.h"

namespace scrutineer::audit {

struct FilledLogs {
  Cluster cluster;                  // its facts are steps of the model
  std::size_t silent_steps = 0;     // how many of them no line tells
  std::vector<Misfit> unexplained;  // steps that need what nobody can have sent
};

[[nodiscard]] FilledLogs fill_in_steps(const Logs& logs, const Cluster& cluster);

}  // namespace scrutineer::audit
