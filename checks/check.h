// The five steps of a check, in their order. Read `check.cpp` first: it is the path that the
// commands `check` and `resume` take, and suites too.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "checks/subject/subject.h"
#include "traces/formats/format_list.h"

namespace scrutineer {

/// 1. Settings. Looks up the properties and questions that the user names. Throws SettingError,
/// UnknownProperty, UnavailableProperty and kit::RuleFault.
void choose_properties(Check& check, std::span<const std::string> names);

/// Throws UnavailableProperty if the check's method cannot decide what it asks.
void require_method(const Check& check);

/// Throws UnavailableProperty if the check asks `recovers`, and cannot.
void require_recovery(const Check& check);

/// 2. Plan. Keeps the asked reductions that are sound here; by default all are asked.
void plan_reductions(Check& check, const std::optional<ReductionNames>& asked = {});

/// Asks the search for the premises of the properties too. `judge_outcome` needs them.
void add_premises(Check& check);

/// 3. Search. Afterwards `check.reductions` says what was in force. Throws what the subject throws,
/// and TellsServersApart only with a checkpoint, which belongs to the search as it was planned.
[[nodiscard]] CheckOutcome run_searches(Check& check, const CheckOptions& options);

/// The search of a hunt: by novelty, or by a sample if it asks `recovers`. Walks go on
/// from the tally, if there is one.
[[nodiscard]] HuntOutcome run_hunt(const Check& check, const SearchOptions& options,
                                   recovery::Tally* tally = nullptr);

/// 4. Judge. Adds the remarks, and sets the verdict that the evidence earns.
void judge_outcome(const Check& check, const CheckOptions& options, CheckOutcome& outcome);

/// 5. Report. `sought`: the names of reachable properties whose witnesses the user wants to see.
[[nodiscard]] std::string render_report(const Check& check, const CheckOutcome& outcome,
                                        const RenderOptions& view,
                                        const std::vector<std::string>& sought = {});

}  // namespace scrutineer
