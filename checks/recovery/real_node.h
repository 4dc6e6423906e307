// One node that runs with its real timers and real chance. No search keeps its states.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "checks/recovery/node_status.h"

namespace scrutineer::recovery {

using Time = std::chrono::microseconds;

/// What happens to the node. It first lets its time pass until `now`.
struct Stimulus {
  enum class Kind : std::uint8_t {
    begin,  // comes first, and brings the seed
    wait,
    deliver,
    refuse,  // its open calls to the peer fail
    write,
    long_timers,  // the timers that last over an hour fire
  };
  Kind kind = Kind::wait;
  ServerId peer = no_server;
  std::string body = {};
  std::uint64_t seed = 0;
  Time now{};
};

struct Reaction {
  struct Message {
    ServerId to;
    std::string body;
  };
  NodeStatus status = {};
  std::string view = {};  // "candidate t7"
  std::vector<Message> sent = {};
  bool takes_write = false;
  std::optional<Time> next = {};  // when its next timer fires
  Time longest{};                 // of the timers that it waits for, up to an hour
  std::string fired = {};         // the long timers, by their places in the code
  std::string panic = {};
  std::string inconclusive_reason = {};  // why the step is not like real code; that voids the run
};

/// One thread at a time.
class RealNode {
 public:
  virtual ~RealNode() = default;

  [[nodiscard]] virtual Reaction take(const Stimulus& stimulus) = 0;
  /// See `Nodes::waits`.
  [[nodiscard]] virtual std::vector<std::string> waits() = 0;
};

}  // namespace scrutineer::recovery
