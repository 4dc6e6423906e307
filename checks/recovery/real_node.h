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
    begin,  // This event comes first, and carries the seed.
    wait,
    deliver,
    refuse,  // The node's open calls to the peer fail.
    write,
    long_timers,  // The timers that last over an hour fire.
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
  std::string view = {};  // The view is a summary such as "candidate t7".
  std::vector<Message> sent = {};
  bool takes_write = false;
  std::optional<Time> next = {};  // The node's next timer fires at this time.
  Time longest{};  // The longest pending timer has this length. Timers over an hour do not count.
  std::string fired = {};  // The timers that `long_timers` has fired have these source locations.
  std::string panic = {};
  // A reason is set if the runtime could not simulate this step.
  std::string inconclusive_reason = {};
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
