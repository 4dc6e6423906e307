// One server under some rules, with terms as large as those of real clusters.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "audit/model/variants.h"
#include "model/kit/turn.h"
#include "model/raft/state.h"

namespace scrutineer::audit {

/// What a line says of two logs: the terms and places of their last entries.
struct LogComparison {
  int term = 0;   // of the other one beside the server's own: -1, 0, 1
  int index = 0;  // the same
};

/// All but its term.
struct ModelServer : raft::Server {
  std::vector<std::int64_t> more = {};  // what only a protocol file has; none: as it begins
  bool operator==(const ModelServer&) const = default;
};

/// What became of a turn.
struct ModelTurn {
  ModelServer server;
  std::int64_t term = 0;
  bool is_possible = false;
  bool grants = false;  // it sent a vote
  std::string refusal;  // the conditions that are not met, where texts were asked for
};

/// The rules, for servers whose terms are given beside them.
class ModelServers {
 public:
  ModelServers() = default;
  ModelServers(const ModelServers&) = delete;
  ModelServers& operator=(const ModelServers&) = delete;
  virtual ~ModelServers() = default;

  struct Event {
    enum class Kind : std::uint8_t { timeout, lost_quorum, crash, message };
    Kind kind = Kind::timeout;
    raft::MessageType type = raft::MessageType::vote;
    std::int64_t term = 0;
    ServerId from = no_server;
    bool granted = false;
    LogComparison log = {};
  };

  /// `decision`: the name of what should come of it, for the refusal; empty for no texts.
  [[nodiscard]] virtual ModelTurn turn(ServerId me, const ModelServer& server, std::int64_t term,
                                       const Event& event,
                                       std::string_view decision = {}) const = 0;
};

/// Those of so many servers.
[[nodiscard]] std::unique_ptr<const ModelServers> servers_under(const ModelRules& rules,
                                                                int servers);

}  // namespace scrutineer::audit
