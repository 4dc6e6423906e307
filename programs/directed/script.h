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

enum class Often : std::uint8_t { never, sometimes, always };

class ScriptDice {
 public:
  ScriptDice(std::uint64_t seed, std::uint64_t number) : source_(seed, number) {}

  [[nodiscard]] int below(int count) { return static_cast<int>(source_.below(at(count))); }
  [[nodiscard]] bool one_in(int count) { return below(count) == 0; }
  [[nodiscard]] bool says(Often often) {
    return often == Often::sometimes ? one_in(2) : often == Often::always;
  }
  /// The arguments are weights.
  [[nodiscard]] Often often(int never, int sometimes, int always);

 private:
  RandomSource source_;
};

struct Mood {
  int calls = 0;  // it is over when so many have ended; the last mood stays
  Often is_slow = Often::never;
  Often is_served_late = Often::never;  // just before its end, and not at once
  Often fails = Often::never;
  int spared = 0;                     // so many calls after an input do not fail, such as a read
  Often takes_effect = Often::never;  // though it fails
  Often pauses = Often::never;
  Often misses_ticks = Often::never;
  bool is_partial = false;  // a slow call takes only a part of its bound, whatever the script says
};

/// So many ticks after the victim has come into a mood, or had the last call before it served.
struct Cue {
  std::size_t mood = 0;
  int ticks = 0;
};

struct Casting {
  enum class Jitter : std::uint8_t { least, most, any };

  std::vector<Mood> moods = {{}};
  Cue begin = {};
  Jitter jitter = Jitter::any;  // which of several due inputs it takes
  int seed = 0;                 // for all that its moods leave to chance
};

struct Script {
  enum class Order : std::uint8_t { victim_first, victim_last, any };

  /// `span`: the ticks that a handover has taken so far.
  [[nodiscard]] static Script drawn(ScriptDice& dice, int servers, int span);
  /// This script with a few of its parts drawn anew.
  [[nodiscard]] Script varied(ScriptDice& dice, int servers, int span) const;
  /// This script, but the victim's last mood ends after so many calls, and the rivals begin then.
  [[nodiscard]] Script healed_after(int calls) const;

  ServerId victim = 1;
  std::array<Casting, servers_max + 1> nodes = {};
  Order order = Order::victim_first;  // within a tick
  bool clings = false;                // a leader steps down as late as the bounds allow
  bool saves_orphans = false;         // until somebody begins to lead
  Often is_partial = Often::never;    // a delay or a pause takes only a part of its bound
  int endless = 0;                    // the ticks that stand for `any`
  bool takes_long_bounds = false;     // else a bound beyond a handover's ticks counts as `any`
  Often beats_timer = Often::never;   // a slow call ends just before a timer of its node fires
  bool cues_late_call = false;  // the cue after the last mood comes just before its call is served

  // A crash, a signal, and the inputs that a node need not take.
  ServerId struck = 1;
  Cue blow = {};
  int steps_before_blow = 0;
  bool may_signal = false, may_crash = false, may_resign = false;
  int downtime = 0;
  int steps_per_detour = 1;
};

}  // namespace scrutineer::node
