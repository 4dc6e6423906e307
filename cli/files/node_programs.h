// Node programs as the user names them: by an option such as --node or --go, or by that key of a
// file.
//
// Only these start a program. A trace, a result or a checkpoint never does.
#pragma once

#include <algorithm>
#include <array>
#include <chrono>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <toml++/toml.h>

#include "cli/system/signals.h"
#include "cli/system/streams.h"
#include "programs/subject/program_subject.h"

namespace scrutineer::cli {

/// Each of these keys of a file names a program, and so does the option of the same name.
inline constexpr auto program_keys = [] {
  std::array<std::string_view, node::languages.size() + 1> keys;
  std::ranges::transform(node::languages, keys.begin(), &node::Language::name);
  keys.back() = "node";
  return keys;
}();
/// An error lists these options if a command needs a program and has none.
inline constexpr std::string_view program_options =
    "--node with its command, --go DIR, --python FILE or --java PATH";

/// The values of --node, --node-timeout and the languages' options. They last for one command.
struct NodeOptions {
  std::string command;
  std::array<std::string, node::languages.size()> paths;  // They have the order of the languages.
  std::chrono::milliseconds timeout{2000};

  [[nodiscard]] bool is_typed() const { return !words().empty(); }
  [[nodiscard]] node::Code code() const;
  /// The option that names the program, and its value; empty if there is none.
  [[nodiscard]] std::vector<std::string> words() const;
};
[[nodiscard]] NodeOptions& node_options();

/// Limits all requests to the programs of this command, and the memory of the walks that collect a
/// program's words. Call it only while no search runs.
void limit_programs(const Deadline& deadline, std::optional<std::uint64_t> memory_bytes_max = {});

/// Lets the first walks through a program take only a third of the time that is left when it
/// starts, and at most 20 s. A partial search needs no more, since it learns what it lacks on its
/// way, and a sweep lets them go on later.
void limit_first_walks();

/// Limits the builds of Go and Java by a time that the user has given. Without such a limit a build
/// takes its time, and the limit of `limit_programs` moves by as much: with an empty cache, Go may
/// need all of a default. A build that is too late throws WorkStopped.
void limit_builds(const Deadline& deadline);
/// How long the builds of this command have taken outside of any limit.
[[nodiscard]] Deadline::Clock::duration unlimited_build_time();

/// Lets a signal end the build and the start of a typed program with a report. Returns null without
/// such a program, since the reading of a model would not heed the signal.
[[nodiscard]] std::unique_ptr<SignalWatch> watch_while_program_starts(bool may_pause = false);

/// The program of `node_options`; it starts now. `keys`: the settings that the user names. Throws
/// UsageError, kit::Refusal and ConfigurationError.
[[nodiscard]] const node::ProgramSubject& typed_program(const std::set<std::string>& keys);
/// Ends all programs, and starts this one from its files as they are now. Unlike the other
/// functions, it accepts a draft that does not work yet.
[[nodiscard]] const node::ProgramSubject& program_on_trial(const node::Code& code);
[[nodiscard]] bool names_program(const toml::table& table);
/// The program of the first of these tables that names any protocol, with the settings of them all;
/// null if that is no program. A typed program takes its place. A table may be null.
[[nodiscard]] const Subject* program_in(const std::string& path,
                                        std::initializer_list<const toml::table*> tables,
                                        std::set<std::string> keys = {});
/// The program as far as a trace file or a result has recorded it. Throws NotATrace.
[[nodiscard]] const node::ProgramSubject& recorded_program(const nlohmann::json& document,
                                                           std::string_view property);

/// Reports a check that a limit or a signal has ended while it waited for its program, and returns
/// the exit status. `json`: the file of --json, if any.
int end_without_result(const WorkStopped& stopped, const Limits& limits, const std::string& json,
                       const Streams& streams);

/// Forgets all programs and ends their processes. Their subjects stay, since settings refer to
/// them.
void end_programs();
/// Returns the program that an option or a file has named last. REQUIRES: there is one.
[[nodiscard]] const node::ProgramSubject& latest_program();
/// The subjects of the programs of this command.
[[nodiscard]] std::vector<const Subject*> known_programs();

}  // namespace scrutineer::cli
