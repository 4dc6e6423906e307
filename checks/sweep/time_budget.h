// How a sweep divides its time. All strategies take their shares from this table, and
// `docs/sweep.md` shows users the phases.
#pragma once

#include <chrono>

/// Each phase ends at this share of the whole time. It leaves unused time to the next phase.
namespace scrutineer::sweep::phase_end {

/// Short hunts try the cheapest bounds, up to the last likely ones.
inline constexpr double first_hunts = 0.07;
/// Code with clients is simulated at once, because a hunt hardly gets as far as a wrong read.
inline constexpr double early_simulation = 0.19;
/// Recovery is sampled early, because most of its bugs show within a second.
inline constexpr double first_recovery = 0.2;
/// Short hunts try all remaining bounds.
inline constexpr double short_hunts = 0.29;
/// Code with real timers is simulated, in place of the first sample of recovery.
inline constexpr double first_simulation = 0.34;
/// Ever longer hunts try the likely bounds.
inline constexpr double likely_hunts = 0.4;
/// Proofs get the longest phase, because only they can make the sweep hold.
inline constexpr double proofs = 0.85;
/// Recovery is sampled again, unless all bounds are proved.
inline constexpr double second_recovery = 0.9;
/// The simulation goes on. It gets all the time that hopeless proofs have left.
inline constexpr double second_simulation = 0.91;
/// Hunts try two faults at once, or a fault with one more server.
inline constexpr double pair_hunts = 0.96;
/// Long hunts try the smallest unproved bounds, and leave a moment for the report.
inline constexpr double long_hunts = 0.99;
/// A lease has this one phase instead of the hunts and the proofs.
inline constexpr double margins = 0.99;
/// A lease is simulated again if its margins have left time.
inline constexpr double last_simulation = 0.995;

}  // namespace scrutineer::sweep::phase_end

namespace scrutineer::sweep::time_budget {

// ---- shares of the whole time

/// The first election without faults, which tests the adapter, stops after this share.
inline constexpr double trial = 0.1;
/// The short hunts stop after this share, even if earlier phases have left them more.
inline constexpr double short_hunts = 0.1;
/// Each kind of failure that the short hunts have not reached gets one hunt of this length.
inline constexpr double missed_fault_hunt = 0.03;
/// The hunts in the likely bounds stop after this share.
inline constexpr double likely_hunts = 0.12;
/// In slow code, hunts without the inputs of leaders may take half of `likely_hunts`.
inline constexpr double election_hunts = likely_hunts / 2;
/// Each of the two samples of recovery stops after this share.
inline constexpr double recovery_sample = 0.14;
/// The first simulation stops after this share.
inline constexpr double first_simulation = recovery_sample;
/// It gets this share if no proof can make the sweep hold: without terms, or after a violation.
inline constexpr double simulation_without_proof = 0.4;
/// The first few simulated runs may take this share, since the sweep cannot hold without one.
inline constexpr double first_runs = 0.4;
/// After a finding, a simulation leaves this share for the last finding and the report.
inline constexpr double after_simulation = 0.05;
/// Each search that tries to simplify a violation gets this share.
inline constexpr double refining_search = 0.03;
/// After a node without a disk has lost its state, each search for worse harm gets this share.
inline constexpr double worse_violation = 0.1;
/// While a violation is postponed, the phases end this much earlier to leave time for refining it.
inline constexpr double postponed_reserve = 0.15;
/// After a finding, the hunts and the sample for other violated properties each get this share.
inline constexpr double further_look = 0.05;
/// That share is also capped, because the user is waiting for the verdict.
inline constexpr std::chrono::seconds further_look_max{6};
/// If a lease does not recover, the search for its margins and other bugs still gets this share.
inline constexpr double further_margins = 0.25;

// ---- shares of the proof phase, for one proof

/// A proof that the verdict depends on gets most of the phase.
inline constexpr double urgent_proof = 0.8;
/// A proof with more terms or entries gets a large share, because deep bugs need these.
inline constexpr double usual_proof = 0.3;
/// A proof with more servers or a failure gets less, because hunts find most bugs that need these.
inline constexpr double minor_proof = 0.1;

// ---- factors on the time of one search

/// A proof that has run out of time is retried with this many times as much.
inline constexpr double retry_factor = 3;
/// The retry is skipped unless it can get more than this many times as much.
inline constexpr double retry_factor_min = 1.5;
/// A proof with two elections takes at least this many times as long as a proof with one.
inline constexpr double second_election_factor = 4;
/// If the exact search may be smaller than the cover, it gets this part of a proof's time.
inline constexpr double exact_search = 1.0 / 3;
/// A hunt may spend this part of its time on preparing the rules.
inline constexpr double hunt_preparation = 0.25;
/// The search for a shortest run gets this many times `refining_search`.
inline constexpr double shortest_run_factor = 4;
/// A hunt for the same violation in a more reliable network gets this part of `refining_search`.
inline constexpr double network_hunt = 0.5;

// ---- factors on an even share: the time left, divided by the searches that are still to run

/// Most short hunts reach their state limit early, so a slow one may take much more.
inline constexpr double short_hunt_factor = 4;
/// Most hunts without the inputs of leaders end early too.
inline constexpr double election_hunt_factor = 2;
/// Most hunts under two conditions also reach their state limit early.
inline constexpr double pair_hunt_factor = 2;
/// Most batches of directed runs need far less than their share.
inline constexpr double directed_runs_factor = 2;
/// The searches for one margin of time may take a little from the later margins.
inline constexpr double time_margin_factor = 1.5;

// ---- shares of the time that is left

/// Finding out which axes a subject has may take this share.
inline constexpr double planning = 0.2;
/// The first walks only tell a simulation which members the view has.
inline constexpr double simulation_preparation = 0.005;

/// The search for the margins of a lease uses these shares of the time that is left.
namespace lease {

/// The verdict depends on the proof of the base bounds, so that proof gets most of the time.
inline constexpr double base_proof = 0.8;
/// No margin of time takes more than this share, so that the other conditions get a turn.
inline constexpr double time_margin_max = 0.8;
/// A search with unlimited delay, combined margins or one more condition gets half.
inline constexpr double usual_search = 0.5;
/// All searches for the margin of a broken connection divide this share.
inline constexpr double linger = 0.3;
/// Within the user's bounds a condition gets less, because the margins of time come after it.
inline constexpr double early_condition = 0.2;
/// A search that only looks for a quick violation under some conditions gets this share.
inline constexpr double quick_search = 0.1;
/// All searches under several conditions at once divide this share.
inline constexpr double joint_conditions = 0.4;
/// If a search takes longer than this share, directed runs make estimates before it is retried.
inline constexpr double before_estimates = 0.05;
/// Directed runs within the user's bounds get little, since only a proof can make the sweep hold.
inline constexpr double base_estimate = 0.05;
/// Directed runs get this share to estimate all margins.
inline constexpr double estimates = 0.3;
/// Directed runs get more if the base bounds have no proof, since no larger proof will be tried.
inline constexpr double final_estimates = 0.6;
/// If a violation is already known, the search for a shortest run gets this share.
inline constexpr double shortest_run = 0.1;

}  // namespace lease
}  // namespace scrutineer::sweep::time_budget
