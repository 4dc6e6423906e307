// Says which of the user's calls would give a wrong verdict on our one server.
#pragma once

#include "programs/stores/redis/server.h"

namespace scrutineer::redis {

/// The functions below throw this. A search passes it to the node, which knows the user's line.
struct Obstacle : std::runtime_error {
  Obstacle(const std::string& text, const std::string& remedy)
      : std::runtime_error(text), advice(remedy) {}
  std::string advice;
};

/// Refuses what the installed server lacks, and settings that are not harmless.
void check_command(const Words& command, const Installed& installed);
/// Refuses an error that may come from the installed version, or from a mistake in the command.
void check_reply(const Words& command, const nlohmann::json& reply, const Installed& installed);
/// `name` comes from `Server::denied_command`.
void check_denial(const std::string& name, bool is_search);
/// `first` is the address of the earlier calls, or becomes this one.
void check_address(std::string& first, std::string address);
[[noreturn]] void refuse_cluster(std::string_view kind);

/// Returns a command whose reply stands in for INFO. The server's own differs from run to run.
[[nodiscard]] Words instead_of_info(const Installed& installed, std::string_view more_lines = "");

}  // namespace scrutineer::redis
