// A *script* plans the faults of one directed run. It is drawn at random before the run begins.
//
// Most leases break in the same scenario. One node, the *victim*, gets the lease. Its last
// successful renewal is as slow as the bounds allow, and then its calls fail. A rival tries to take
// the lease at the worst moment. A walk that chooses each step at random never keeps that up for a
// whole lease. So a script gives each node a sequence of *fault profiles*, and each profile treats
// all calls and timers alike.
#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "explorer/walks/random_walk.h"
#include "model/servers.h"
#include "programs/directed/odds.h"

namespace scrutineer::node {

enum class Frequency : std::uint8_t { never, sometimes, always };

class ScriptDice {
 public:
  ScriptDice(std::uint64_t seed, std::uint64_t number) : source_(seed, number) {}

  [[nodiscard]] int below(int count) { return static_cast<int>(source_.below(at(count))); }
  [[nodiscard]] bool one_in(int count) { return below(count) == 0; }
  [[nodiscard]] bool happens(Frequency frequency) {
    return frequency == Frequency::sometimes ? one_in(2) : frequency == Frequency::always;
  }
  [[nodiscard]] Frequency frequency(const odds::Weights& weights);

 private:
  RandomSource source_;
};

/// Says how often each fault hits the calls and timers of a node, for one phase of a run.
struct FaultProfile {
  /// The profile ends after this many finished calls. A node's last profile never ends.
  int calls = 0;
  Frequency is_slow = Frequency::never;
  /// The service handles a slow call at its end, instead of at once.
  Frequency is_served_late = Frequency::never;
  Frequency fails = Frequency::never;
  int spared = 0;  // This many calls after each input never fail, such as a read before a write.
  /// The service handles a call although the caller sees it fail.
  Frequency takes_effect = Frequency::never;
  Frequency pauses = Frequency::never;
  Frequency misses_ticks = Frequency::never;
  /// A slow call takes only part of its bound, whatever Script::is_partial says.
  bool is_partial = false;
};

/// The moment `ticks` after the victim enters the profile with this index. The count already starts
/// when the service handles the last call of the previous profile.
struct Trigger {
  std::size_t profile = 0;
  int ticks = 0;
};

struct NodeScript {
  enum class Jitter : std::uint8_t { least, most, any };

  std::vector<FaultProfile> profiles = {{}};
  Trigger begin = {};           // The node takes no optional input before this moment.
  Jitter jitter = Jitter::any;  // Selects among several due inputs.
  int seed = 0;                 // Seeds all choices that the profiles leave to chance.
};

struct Script {
  enum class Order : std::uint8_t { victim_first, victim_last, any };

  /// Draws a new script. `handover_ticks`, the longest handover so far, scales its waits.
  [[nodiscard]] static Script drawn(ScriptDice& dice, int servers, int handover_ticks);
  /// Returns a copy with a few parts drawn anew.
  [[nodiscard]] Script varied(ScriptDice& dice, int servers, int handover_ticks) const;
  /// Returns a copy in which the victim's last profile ends after `calls` calls. The victim is then
  /// fault-free, and the rivals begin.
  [[nodiscard]] Script healed_after(int calls) const;

  ServerId victim = 1;
  std::array<NodeScript, servers_max + 1> nodes = {};
  Order order = Order::victim_first;  // The order in which nodes act within a tick.
  bool steps_down_late = false;       // A leader steps down as late as the bounds allow.
  bool saves_orphans = false;         // Orphans reach the service only when a node begins to lead.
  Frequency is_partial = Frequency::never;  // A delay or a pause takes only part of its bound.
  int unbounded_wait = 0;  // The ticks that a delay or a pause lasts if its bound is `any`.
  /// If false, a bound longer than a handover is capped at `unbounded_wait`.
  bool takes_long_bounds = false;
  /// A slow call ends just before a timer of its node fires.
  Frequency beats_timer = Frequency::never;
  /// An extra trigger fires just before a call of the victim's last profile is served.
  bool triggers_on_late_call = false;

  // A run has at most one *disruption*: a signal, a crash or an optional input at this node.
  ServerId disrupted_node = 1;
  Trigger disruption = {};
  int steps_before_disruption = 0;
  bool may_signal = false, may_crash = false, may_resign = false;
  int downtime = 0;           // The ticks until a node that went down restarts.
  int steps_per_variant = 1;  // One step in this many picks among its variants and crash points.
};

}  // namespace scrutineer::node
