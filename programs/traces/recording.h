// What a node program did in a trace: its requests, its answers and its logs.
//
// Idea: a trace must open without the program, and must never start one. So its file has the
// answers that new processes gave along the trace, and these are the only rows of a program that is
// not live. Stories are told from such rows too, so `check` and `show` tell the same.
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

/// The first step that needs a node to pause; 0 if there is none.
[[nodiscard]] std::size_t first_pause(const Run& run);

/// The member `node` of a trace.
[[nodiscard]] nlohmann::ordered_json recording_json(CheckedProgram& program,
                                                    const served::Settings& settings,
                                                    const Path<served::Model>& path);
/// Returns the program that a trace file or a result has recorded. Throws NotATrace.
[[nodiscard]] std::shared_ptr<CheckedProgram> recorded_program(const nlohmann::json& document);
/// The keys of the settings in a trace file, a result or a checkpoint.
[[nodiscard]] std::set<std::string> setting_keys(const nlohmann::json& document);

/// Gives the run's answers to a program that is not live; the run then has that program's copies.
void load_answers(Program& program, Run& run, const std::vector<std::string>& answers);

/// The lines that take one node through the run, `hello` first.
[[nodiscard]] std::string requests_text(const std::string& hello, const Run& run, ServerId server);

}  // namespace scrutineer::node
