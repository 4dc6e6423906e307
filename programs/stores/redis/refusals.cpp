#include "programs/stores/redis/refusals.h"

#include <array>

#include <fmt/format.h>
#include <re2/re2.h>

#include "programs/stores/surroundings.h"

namespace scrutineer::redis {
namespace {

struct Addition {
  std::pair<int, int> release;
  const char* commands;
  const char* option = "";
};

// A script may hide the error of an older server, so we do not wait for it.
constexpr auto additions = std::to_array<Addition>({
    {{7, 2}, " ZRANK ZREVRANK ", "WITHSCORE"},
    {{7, 4},
     " HEXPIRE HPEXPIRE HEXPIREAT HPEXPIREAT HEXPIRETIME HPEXPIRETIME HTTL HPTTL HPERSIST "},
    {{7, 4}, " HSCAN ", "NOVALUES"},
    {{8, 0}, " HGETDEL HGETEX HSETEX "},
    {{8, 2}, " XACKDEL XDELEX "},
    {{8, 4}, " DELEX DIGEST MSETEX "},
    {{8, 4}, " SET ", "IFEQ"},
    {{8, 4}, " SET ", "IFNE"},
    {{8, 4}, " SET ", "IFDEQ"},
    {{8, 4}, " SET ", "IFDNE"},
});

std::string advice_on_version(const Installed& installed) {
  return fmt::format("{} has version {}, so install a newer one, or set {} to its path",
                     installed.program.string(), installed.version,
                     stores::Surroundings::redis_variable);
}

bool has_option(const Words& command, const std::string& option) {
  if (const std::string_view script = script_of(command); !script.empty()) {
    const std::string text = in_capitals(std::string(script));
    return text.find('"' + option + '"') != text.npos ||
           text.find('\'' + option + '\'') != text.npos;
  }
  for (std::size_t k = 3; k < command.size(); ++k) {
    if (has_word(command, k, option)) return true;
  }
  return false;
}

void check_settings(const Words& command) {
  static const RE2 readable(
      "(?i)notify-keyspace-events|maxmemory(-policy)?|appendonly|save|timeout|databases|"
      "cluster-enabled|tcp-keepalive");
  const bool is_set = has_word(command, 1, "SET");
  for (std::size_t k = 2; k < command.size(); k += is_set ? 2 : 1) {
    if (is_set ? has_word(command, k, "NOTIFY-KEYSPACE-EVENTS")
               : RE2::FullMatch(command[k], readable))
      continue;
    throw Obstacle(fmt::format("the Redis command {} is used", label_of_command(command)),
                   "the store lets a node set only notify-keyspace-events, and read a few settings "
                   "by their full names");
  }
}

}  // namespace

void check_command(const Words& command, const Installed& installed) {
  if (command[0] == "SENTINEL") refuse_cluster("Redis Sentinel");
  if (command[0] == "CONFIG") check_settings(command);
  if (command[0] == "MODULE") check_denial(command[0], false);  // It never gets as far as the ACL.
  Words names = commands_in(script_of(command));
  names.push_back(command[0]);
  for (const Addition& one : additions) {
    const std::string option = one.option;
    for (const std::string& name : names) {
      if (installed.release >= one.release ||
          std::string_view(one.commands).find(' ' + name + ' ') == name.npos ||
          (!option.empty() && !has_option(command, option)))
        continue;
      throw Obstacle(fmt::format("the Redis command {}{}{} needs Redis {}.{}", name,
                                 option.empty() ? "" : " with ", option, one.release.first,
                                 one.release.second),
                     advice_on_version(installed));
    }
  }
}

void check_reply(const Words& command, const nlohmann::json& reply, const Installed& installed) {
  static const RE2 lack(
      "^ERR (unknown (sub)?command|Unknown Redis command|syntax error|Unsupported option|"
      "Error compiling|DB index is out)");
  // Clients try these when they connect, and expect an older server to fail.
  if (command[0] == "CLIENT" || command[0] == "HELLO" || command[0] == "COMMAND") return;
  if (reply.is_array()) {
    for (const nlohmann::json& part : reply) check_reply(command, part, installed);
  }
  if (!reply.is_object()) return;
  const std::string error = escaped(reply.at("error"));
  if (!RE2::PartialMatch(error, lack)) return;
  throw Obstacle(fmt::format("Redis answers {} with `{}`", label_of_command(command), error),
                 "mend the command, unless it is a newer one: " + advice_on_version(installed));
}

void check_denial(const std::string& name, bool is_search) {
  if (name.empty()) return;
  throw Obstacle(fmt::format("the Redis command {} is used", name),
                 is_search ? "a search has no state for it"
                           : "the store is one server without replicas, and has no command that "
                             "administers it, or whose reply differs from run to run");
}

void check_address(std::string& first, std::string address) {
  static const RE2 own_machine(R"(^(127\.0\.0\.1|\[?::1\]?|):(\d))");
  RE2::Replace(&address, own_machine, R"(localhost:\2)");
  if (first.empty()) first = address;
  if (first == address) return;
  throw Obstacle(
      fmt::format("this calls Redis at {}, and an earlier call went to {}", address, first),
      "the store is one server, so give all clients the same address");
}

void refuse_cluster(std::string_view kind) {
  throw Obstacle(fmt::format("{} is used", kind),
                 "the store is one server, which never fails over, so let the adapter pass in a "
                 "plain client");
}

Words instead_of_info(const Installed& installed, std::string_view more_lines) {
  return {"ECHO",
          fmt::format("# Server\r\nredis_version:{}\r\nredis_mode:standalone\r\nrole:master\r\n"
                      "connected_slaves:0\r\ncluster_enabled:0\r\nloading:0\r\n"
                      "maxmemory_policy:noeviction\r\n{}",
                      installed.version, more_lines)};
}

}  // namespace scrutineer::redis
