// The interface to one node that runs with its real timers and real random numbers. Its states are
// not cached.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "checks/recovery/node_status.h"

namespace scrutineer::recovery {

using Time = std::chrono::microseconds;

/// An event for the node. The node first advances its clock to `now`.
struct Stimulus {
  enum class Kind : std::uint8_t {
    begin,  // the first event, which carries the seed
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
  Time longest{};          // the length of its longest pending timer, ignoring timers over an hour
  std::string fired = {};  // the source locations of the timers that `long_timers` has fired
  std::string panic = {};
  std::string inconclusive_reason = {};  // set if the runtime could not simulate this step
};

/// Not thread-safe.
class RealNode {
 public:
  virtual ~RealNode() = default;

  [[nodiscard]] virtual Reaction take(const Stimulus& stimulus) = 0;
  /// See `Nodes::waits`.
  [[nodiscard]] virtual std::vector<std::string> waits() = 0;
};

}  // namespace scrutineer::recovery
