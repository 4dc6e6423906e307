// Node programs as the user names them: by --node, or by the key `node` of a file.
//
// Only these two start a program. A trace, a result or a checkpoint never does.
#pragma once

#include <chrono>
#include <optional>
#include <set>
#include <string>

#include <toml++/toml.h>

#include "checks/subject/subject.h"

namespace scrutineer::cli {

/// The values of --node and --node-timeout. They last for one command.
struct NodeOptions {
  std::string command;
  std::chrono::milliseconds timeout{2000};
  /// Of --time-limit. The walks that collect a program's words come before any search.
  std::optional<std::chrono::steady_clock::time_point> deadline;
};
[[nodiscard]] NodeOptions& node_options();

/// The program of --node; it starts now. `keys`: the settings that the user names. Throws
/// UsageError, kit::ProgramFault and ConfigurationError.
[[nodiscard]] const Subject& typed_program(const std::set<std::string>& keys);
/// The program of the first of these tables that names any protocol, with the settings of them all;
/// null if that is no program. --node takes its place. A table may be null.
[[nodiscard]] const Subject* program_in(const std::string& path,
                                        std::initializer_list<const toml::table*> tables,
                                        std::set<std::string> keys = {});
/// The program as far as a trace file or a result has recorded it. Throws NotATrace.
[[nodiscard]] const Subject& recorded_program(const nlohmann::json& document);

/// Forgets all programs and ends their processes. Their subjects stay, since settings refer to
/// them.
void end_programs();
/// The subjects of the programs of this command.
[[nodiscard]] std::vector<const Subject*> known_programs();

}  // namespace scrutineer::cli
