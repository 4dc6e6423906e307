// Records a node program's requests, answers and logs in a trace file, and reads them back.
//
// A trace must open without the program, and must never start one. So the file contains the answers
// that new processes gave along the trace. Loading it gives a Program that is not live and has only
// these transitions. `check` builds its story from a recording too, so it prints the same as
// `show`.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "programs/checked_program.h"
#include "traces/kit/rulebook.h"

namespace scrutineer::node {

/// Returns the run behind a path, as new processes have confirmed it. Throws kit::Refusal.
[[nodiscard]] Run run_of(CheckedProgram& program, const served::Settings& settings,
                         const Path<served::Model>& path);

/// Takes one node after the other through its steps again, and notes where its threads wait after
/// each. A recorded run already has that.
void add_waits(Run& run, const CheckedProgram& checked, const Program& program);

/// Returns the first step that needs a node to pause, or 0 if there is none.
[[nodiscard]] std::size_t first_pause(const Run& run);

/// Returns the changed fields and the waiting threads after each step.
[[nodiscard]] DetailsOfSteps details_of_steps(CheckedProgram& program,
                                              const served::Settings& settings,
                                              const Path<served::Model>& path);

/// Returns the member `node` of a trace file.
[[nodiscard]] nlohmann::ordered_json recording_json(CheckedProgram& program,
                                                    const served::Settings& settings,
                                                    const Path<served::Model>& path);
/// Returns the program that a trace file or a result has recorded. Each simulated run has a
/// program of its own; `property` chooses one, and "" the first. Throws NotATrace.
[[nodiscard]] std::shared_ptr<CheckedProgram> recorded_program(const nlohmann::json& document,
                                                               std::string_view property = {});
/// Returns the keys of the settings in a trace file, a result or a checkpoint.
[[nodiscard]] std::set<std::string> setting_keys(const nlohmann::json& document);

/// Caches the run's answers in a program that is not live, and points the run at the cached
/// answers.
void load_answers(Program& program, Run& run, const std::vector<std::string>& answers);

/// Returns the lines that take one node through the run, `hello` first.
[[nodiscard]] std::string requests_text(const std::string& hello, const Run& run, ServerId server);

}  // namespace scrutineer::node
