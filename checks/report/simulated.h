// Reports what a simulation of real code has tried, and lists causes.
#pragma once

#include <span>
#include <string>

#include <nlohmann/json_fwd.hpp>

#include "checks/subject/simulator.h"

namespace scrutineer {

/// Returns labelled lines with the counts, the times and the warnings. `is_full` adds each kind of
/// fault, and the other remarks.
[[nodiscard]] std::string tally_text(const simulation::Tally& tally, bool is_full);
/// Returns a labelled line for each assumption. A sweep lists them by itself.
[[nodiscard]] std::string assumptions_text(const simulation::Tally& tally);
/// Returns "1,200 runs, 9,000 elections, 31,000 faults, 2.1 h of simulated time".
[[nodiscard]] std::string effort_text(const simulation::Tally& tally);
/// `docs/schemas/common.json` describes the members.
[[nodiscard]] nlohmann::ordered_json tally_json(const simulation::Tally& tally);

/// Returns the last lines of the command `simulate`. With `is_answer`, a clean sample is enough.
[[nodiscard]] std::string simulated_verdict(const CheckOutcome& outcome,
                                            std::span<const simulation::Found> findings,
                                            std::uint64_t seed, bool is_answer);

/// Returns a text such as "two leaders: election_safety at node.go:83".
[[nodiscard]] std::string cause_text(const Cause& cause);
/// Returns a numbered list of these texts; "" for a single finding.
[[nodiscard]] std::string findings_text(std::span<const std::string> findings);
[[nodiscard]] nlohmann::ordered_json cause_json(const Cause& cause);

}  // namespace scrutineer
