// The probabilities of directed runs. An integer N means a chance of one in N.
//
// They favour the scenario that `script.h` describes, and leave other combinations a chance. A
// change to any of them changes all directed runs, and so the margins that a sweep estimates.
#pragma once

namespace scrutineer::node::odds {

/// The relative chances of drawing each Frequency.
struct Weights {
  int never, sometimes, always;
};

// ---- the scenario

inline constexpr int transient_fault = 4;          // The victim recovers after one fault.
inline constexpr int transient_fault_is_slow = 2;  // That fault is slowness, and not a failure.
inline constexpr int early_outage = 6;             // The victim also fails before its last renewal.
inline constexpr int slow_rival = 5;               // A rival has a slow profile too.
inline constexpr int late_call = 5;                // The script ends with one very late call.

// ---- a slow profile, as for the last successful renewal

inline constexpr Weights renewal_is_slow = {1, 1, 4};
inline constexpr Weights renewal_is_served_late = {4, 1, 1};
inline constexpr Weights renewal_fails = {7, 1, 0};
inline constexpr Weights renewal_takes_effect = {1, 0, 1};
inline constexpr Weights renewal_pauses = {2, 1, 1};
inline constexpr Weights renewal_misses_ticks = {3, 0, 1};

// ---- a failing profile, as for the outage after that renewal

inline constexpr Weights outage_is_slow = {1, 2, 2};
inline constexpr Weights outage_is_served_late = {1, 1, 1};
inline constexpr Weights outage_fails = {1, 1, 8};
inline constexpr Weights outage_takes_effect = {8, 1, 1};
inline constexpr Weights outage_pauses = {1, 2, 3};
inline constexpr Weights outage_misses_ticks = {1, 1, 4};
inline constexpr int outage_spares_calls = 3;

// ---- a script that ends with a late call

inline constexpr int many_failures_first = 4;
inline constexpr Weights first_failures_are_slow = {1, 0, 2};
inline constexpr Weights late_call_beats_timer = {0, 1, 3};
/// A rival takes a free key at once, but must watch a Kubernetes Lease for a long time first.
inline constexpr int rivals_begin_early = 3;

// ---- triggers

inline constexpr int trigger_at_any_profile = 4;  // Otherwise it waits for the last profile.
inline constexpr int trigger_at_once = 2;
inline constexpr int trigger_soon = 2;  // Otherwise it may wait for a whole handover.

// ---- timing

inline constexpr int extreme_jitter = 2;
inline constexpr int other_order = 3;  // The victim does not act first in each tick.
inline constexpr int victim_last = 3;  // Otherwise that other order is random.
inline constexpr int prompt_step_down = 4;
inline constexpr int orphans_land_any_time = 3;
inline constexpr int long_bounds_capped = 3;
inline constexpr Weights partial_wait = {5, 2, 1};
inline constexpr Weights call_beats_timer = {6, 1, 1};

// ---- the disruption

inline constexpr int disrupt_any_node = 4;  // Otherwise it hits the victim.
inline constexpr int no_signal = 4;
inline constexpr int no_crash = 4;
inline constexpr int resignation = 4;
inline constexpr int instant_restart = 2;
inline constexpr int skip_disrupting_input = 4;  // This gives the later inputs a chance.

// ---- varying a near miss

inline constexpr int redraw_seed = 2;     // A node gets a new seed.
inline constexpr int redraw_rival = 3;    // A rival gets a new trigger, or new profiles.
inline constexpr int redraw_part = 6;     // Any other part is drawn anew.
inline constexpr int heal_near_miss = 5;  // The victim's outage ends as it steps down.

// ---- during a run

inline constexpr int heal_after_handover = 4;
inline constexpr int follower_favours_input = 2;  // See `is_favoured` in `director.cpp`.
inline constexpr int leader_favours_input = 8;
inline constexpr int orphan_lands = 4;  // It is multiplied by Script::steps_per_variant.

}  // namespace scrutineer::node::odds
