// The simulation of a node program: many short runs that only go forward, with real timers and
// random faults. It dumps no state, and replays only to shrink a finding. Begin here to read this
// folder.
//
//   1. `runs/baseline.h` times an election without faults. All other times are multiples of that.
//   2. `runs/run.h` causes faults, ends them, and waits for one leader. Its drivers choose the
//      steps, and `cluster/cluster.h` sends them over the wire and evaluates the properties.
//   3. This class takes the runs in parallel, and reads their records in order. It picks the
//      violations that may have a new cause, and tells later runs what to avoid.
//   4. `findings/` shrinks such a run, and turns it into an ordinary trace.
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "checks/subject/simulator.h"
#include "programs/simulation/findings/tracing.h"
#include "programs/traces/departure.h"

namespace scrutineer::simulation {

/// Returns the remarks that later runs may still take back.
using LatestRemarks = std::function<std::vector<Remark>()>;

/// The program must be the check's, and must outlive the result. The tally begins with `remarks`.
/// REQUIRES: it is live, and has a simulation.
[[nodiscard]] std::unique_ptr<Simulator> make_simulator(node::CheckedProgram& program,
                                                        const Check& check, SubjectMaker subject_of,
                                                        std::vector<Remark> remarks,
                                                        LatestRemarks latest_remarks,
                                                        Measure measure);

/// Takes the script of a recorded run in a live program, and returns the first difference. Throws
/// NotATrace and kit::Refusal.
[[nodiscard]] std::optional<node::Departure> departure_from(const node::Run& recorded,
                                                            const std::string& script,
                                                            node::CheckedProgram& live,
                                                            const Settings& values);

}  // namespace scrutineer::simulation
