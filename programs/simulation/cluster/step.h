// The steps of a simulated run.
//
// A step names its message by link, kind and calling thread, and its timer by the code that waits
// for it; never by a term or an index. It also has its own seed. So a replay can leave out a whole
// election, and the later steps still find their messages and draw the same numbers.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "model/contract.h"
#include "model/kit/step_variants.h"
#include "model/servers.h"
#include "programs/clients/waiting_clients.h"
#include "programs/simulation/cluster/trouble.h"

namespace scrutineer::simulation {

using Time = std::chrono::microseconds;
/// The tick of a lease counts as this long. `Setup::seconds` gives the true length.
inline constexpr Time tick_time = std::chrono::seconds(1);

/// The faults inside one step.
struct Twist {
  std::uint32_t preempt = 0;  // Unless it is 0, this number picks the places of a preemption.
  std::uint32_t one_in = 0;
  kit::StepVariant failure = kit::StepVariant::none;
  std::uint32_t failure_at = 0;
  /// The node crashes inside the step. For a crash, this means that it loses what is not synced.
  bool has_crash_point = false;
  bool lets_others_first = false;  // It preempts each thread that has woken another one.

  bool operator==(const Twist&) const = default;
};

struct Step {
  enum class Kind : std::uint8_t {
    start,
    crash,
    timer,
    input,
    resume,
    deliver,  // A message arrives, or the store's reply to a call.
    fail,     // A call fails.
    serve,    // The store handles a call.
    drop,     // A call that its node has given up never reaches the store.
    tick,
    lose,  // All messages in flight are lost.
    put,
    get,
    last_get,  // See `runs/last_reads.h`.
    close,     // The store hears that connections of the node have ended.
    cut,       // The connection that `input` names breaks.
    // Only a simulation with sockets has the other kinds. Their `key` is a connection.
    wait,     // The node says what it shows now.
    receive,  // Something reaches the node's socket.
    arrive,   // Something from the node's socket reaches the store.
    expire,   // Time passes at the store.
    trouble,
  };

  Kind kind = Kind::start;
  ServerId node = no_server;
  std::size_t message = 0;  // This index into `Cluster::messages` is valid in only one run.
  std::string input = {};
  std::uint32_t key = 0;    // This is the key of the timer or of the message.
  std::uint32_t cause = 0;  // The step with this id has sent the message or preempted the thread.
  std::uint32_t nth = 0;    // That step has sent this many messages with the same key before.
                            // With sockets, this many steps have come before at the same time.
  ServerSet late = {};      // These clocks miss the tick.
  Twist twist = {};
  bool is_copy = false;    // The message has arrived before.
  bool is_orphan = false;  // The node has given up this call to the store.
  bool may_stall = false;  // PostgreSQL may stop half way through the call that it serves.
  Trouble trouble = {};
  bool is_automatic = false;  // With sockets, the step follows from the earlier ones.

  std::uint32_t id = 0;
  std::uint32_t seed = 1;
  Time time{};
  Time skew{};  // The node's clock is this far ahead of `time`.

  [[nodiscard]] bool has_message() const { return kind >= Kind::deliver && kind <= Kind::drop; }
  [[nodiscard]] bool is_of_client() const { return kind >= Kind::put && kind <= Kind::last_get; }
  [[nodiscard]] bool is_at_store() const {
    return kind == Kind::serve || kind == Kind::close || kind == Kind::cut ||
           kind >= Kind::arrive || (kind == Kind::start && node == no_server);
  }
  [[nodiscard]] node::ClientCall call() const {
    SCRUTINEER_REQUIRES(is_of_client());
    if (kind == Kind::put) return node::ClientCall::put;
    return kind == Kind::get ? node::ClientCall::get : node::ClientCall::last_get;
  }
};

/// A script begins with the first start of each node, after the store's.
using Steps = std::vector<Step>;

/// Combines numbers into a hash. Traces store such hashes, so the function must not change.
[[nodiscard]] constexpr std::uint64_t hash_of(const auto&... parts) {
  std::uint64_t hash = 1;
  ((hash = scrambled(31 * hash + static_cast<std::uint64_t>(parts))), ...);
  return hash;
}

}  // namespace scrutineer::simulation
