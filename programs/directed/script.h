// What is to go wrong in one directed run, drawn before the run begins.
//
// Idea: a lease breaks at the extremes, and by one story. A node, the *victim*, gets the lease. Its
// last good renewal is as slow as it may be, and then its calls fail. A rival looks at the worst
// moment. A walk that throws dice at each step never keeps that up for a whole lease. So a script
// gives each node a few *moods*, and each mood treats all its calls and timers alike.
#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "explorer/walks/random_walk.h"
#include "model/servers.h"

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
  /// The arguments are weights.
  [[nodiscard]] Frequency frequency(int never, int sometimes, int always);

 private:
  RandomSource source_;
};

struct FaultProfile {
  int calls = 0;  // it is over when so many have ended; the last mood stays
  Frequency is_slow = Frequency::never;
  Frequency is_served_late = Frequency::never;  // just before its end, and not at once
  Frequency fails = Frequency::never;
  int spared = 0;  // so many calls after an input do not fail, such as a read
  Frequency takes_effect = Frequency::never;  // though it fails
  Frequency pauses = Frequency::never;
  Frequency misses_ticks = Frequency::never;
  bool is_partial = false;  // a slow call takes only a part of its bound, whatever the script says
};

/// So many ticks after the victim has come into a mood, or had the last call before it served.
struct Trigger {
  std::size_t profile = 0;
  int ticks = 0;
};

struct NodeScript {
  enum class Jitter : std::uint8_t { least, most, any };

  std::vector<FaultProfile> profiles = {{}};
  Trigger begin = {};
  Jitter jitter = Jitter::any;  // which of several due inputs it takes
  int seed = 0;                 // for all that its moods leave to chance
};

struct Script {
  enum class Order : std::uint8_t { victim_first, victim_last, any };

  /// `span`: the ticks that a handover has taken so far.
  [[nodiscard]] static Script drawn(ScriptDice& dice, int servers, int handover_ticks);
  /// This script with a few of its parts drawn anew.
  [[nodiscard]] Script varied(ScriptDice& dice, int servers, int handover_ticks) const;
  /// This script, but the victim's last mood ends after so many calls, and the rivals begin then.
  [[nodiscard]] Script healed_after(int calls) const;

  ServerId victim = 1;
  std::array<NodeScript, servers_max + 1> nodes = {};
  Order order = Order::victim_first;        // within a tick
  bool steps_down_late = false;             // a leader steps down as late as the bounds allow
  bool saves_orphans = false;               // until somebody begins to lead
  Frequency is_partial = Frequency::never;  // a delay or a pause takes only a part of its bound
  int unbounded_wait = 0;                   // the ticks that stand for `any`
  bool takes_long_bounds = false;  // else a bound beyond a handover's ticks counts as `any`
  Frequency beats_timer =
      Frequency::never;  // a slow call ends just before a timer of its node fires
  bool triggers_on_late_call =
      false;  // the cue after the last mood comes just before its call is served

  // A crash, a signal, and the inputs that a node need not take.
  ServerId disrupted_node = 1;
  Trigger disruption = {};
  int steps_before_disruption = 0;
  bool may_signal = false, may_crash = false, may_resign = false;
  int downtime = 0;
  int steps_per_variant = 1;
};

}  // namespace scrutineer::node
