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

/// Returns the run behind a path, as new processes have confirmed it. Throws kit::ProgramFault.
[[nodiscard]] Run run_of(const served::Settings& settings, const Path<served::Model>& path);

/// The first step that needs a node to pause; 0 if there is none.
[[nodiscard]] std::size_t first_pause(const Run& run);

/// The member `node` of a trace.
[[nodiscard]] nlohmann::ordered_json recording_json(const served::Settings& settings,
                                                    const Path<served::Model>& path);
/// Returns the program that a trace file or a result has recorded. Throws NotATrace.
[[nodiscard]] std::shared_ptr<CheckedProgram> recorded_program(const nlohmann::json& document);
/// The keys of the settings in a trace file, a result or a checkpoint.
[[nodiscard]] std::set<std::string> setting_keys(const nlohmann::json& document);

/// Returns the story of a trace, with the logs of its steps and the texts of its panics.
[[nodiscard]] Story story_of(served::KitTrace trace);

/// The lines that take one node through the run, `hello` first.
[[nodiscard]] std::string requests_text(const std::string& hello, const Run& run, ServerId server);

}  // namespace scrutineer::node
