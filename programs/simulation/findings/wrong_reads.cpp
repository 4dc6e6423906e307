#include "programs/simulation/findings/wrong_reads.h"

#include <algorithm>

#include <fmt/format.h>

#include "programs/properties/property_list.h"
#include "programs/simulation/findings/shrinking.h"
#include "programs/simulation/runs/last_reads.h"
#include "programs/simulation/runs/peer_faults.h"
#include "programs/traces/client_story.h"

namespace scrutineer::simulation {
namespace {

// It depends on chance who leads next, so a write that one run keeps may be lost in another.
constexpr std::uint64_t seeds_of_loss = 3;

struct Aftermath {
  LastReads reads;
  std::uint64_t cost = 0;
};

Aftermath aftermath_of(const Context& context, const Steps& steps, std::uint64_t seed, Wait wait) {
  Cluster cluster(context.setup, context.deadline);
  replay(cluster, steps);
  const LastReads reads =
      take_last_reads(*fault_free_driver(cluster, context.baseline.election, seed), wait);
  return {reads, cluster.requests};
}

// Returns the first aftermath that loses the write, or else the first that keeps it.
Aftermath worst_aftermath(const Context& context, const Steps& steps, Wait wait) {
  Aftermath worst;
  for (std::uint64_t seed = 1;
       seed <= seeds_of_loss && worst.reads.result != LastReads::Result::lost; ++seed) {
    const Aftermath one = aftermath_of(context, steps, seed, wait);
    worst.cost += one.cost;
    if (one.reads.result == LastReads::Result::lost ||
        worst.reads.result == LastReads::Result::undecided)
      worst.reads = one.reads;
  }
  return worst;
}

std::string aftermath_text(const LastReads& reads, const Setup& setup) {
  if (reads.result == LastReads::Result::undecided)
    return "It is unknown whether the write is lost: after the faults, no steady leader has "
           "answered enough reads.";
  if (reads.result == LastReads::Result::kept) {
    return fmt::format(
        "The read is stale, but the write is not lost: once the faults have ended, "
        "n{} leads and returns a newer value.",
        reads.leader);
  }
  return fmt::format("{}: once the faults have ended, n{} leads, and {} reads in {} all miss it.",
                     node::words_of_loss, reads.leader, reads.count, setup.text_of(reads.span));
}

void blame_time(Found& found) {
  found.cause.doubt = Cause::Doubt::about_time;
  found.cause.symptom = "after a pause or with a wrong clock";
  found.advice = fmt::format(
      "if the service reads under a lease, a pause or a wrong clock may be the cause; to look for "
      "wrong reads without them, say --set {}=false --set {}=1",
      node::pauses_key, node::max_slowdown_key);
}

// Returns the first few runs that violate the property without a pause or a wrong clock.
std::vector<Steps> runs_with_right_time(const Context& context, const Knowledge& known,
                                        const Violation& violation, std::uint64_t seed) {
  constexpr std::uint64_t tries_for_first = 200, tries_for_more = 40;
  constexpr std::size_t runs_max = 3;
  Avoided avoided{context.setup.faults_max, context.setup.longest};
  for (const Fault one : {Fault::pause, Fault::clock_jump, Fault::slow_clock})
    avoided.faults_max[one] = 0;
  // Shrinking needs the other half of the time.
  const Deadline deadline = context.deadline.later_by(-context.deadline.left() / 2);
  std::vector<Steps> all;
  const auto tries = [&] {
    return all.empty() && violation.has_time_fault ? tries_for_first : tries_for_more;
  };
  try {
    for (std::uint64_t k = 0; k < tries() && all.size() < runs_max; ++k) {
      Cluster cluster(context.setup, deadline);
      (void)cause_peer_faults(cluster, context.baseline.election, hash_of(seed, k), known, avoided);
      if (cluster.violations.empty() && cluster.clients.history.has_acknowledgement() &&
          !cluster.is_over())
        (void)take_last_reads(*fault_free_driver(cluster, context.baseline.election, k),
                              Wait::usual);
      const auto same =
          std::ranges::find(cluster.violations, violation.property, &Violation::property);
      if (same == cluster.violations.end() || same->has_time_fault ||
          cluster.first_broken_rule() != nullptr)
        continue;
      all.push_back(std::move(cluster.steps));
      all.back().resize(same->steps);
    }
  } catch (const WorkStopped&) {  // The runs so far will do.
  }
  return all;
}

Steps shrunk_read(const Context& context, const Steps& steps, std::size_t property,
                  bool tests_loss) {
  constexpr std::uint64_t budget_min = 15'000, trials_of_long_run = 60, factor_of_loss = 4;
  const auto try_steps = [&](const Steps& fewer) {
    Cluster cluster(context.setup, context.deadline);
    Trial trial;
    bool fails = replay_until_violated(cluster, fewer, property);
    if (fails && tests_loss) {
      const Aftermath after = worst_aftermath(context, cluster.steps, Wait::usual);
      std::tie(fails, trial.cost) =
          std::pair(after.reads.result == LastReads::Result::lost, after.cost / 4);
    }
    trial.cost += cluster.requests;
    if (fails) trial.taken = std::move(cluster.steps);
    return trial;
  };
  Cluster first(context.setup, {});
  (void)replay_until_violated(first, steps, property);
  const std::uint64_t budget = std::max(budget_min, trials_of_long_run * first.steps.size());
  return shrunk(context.setup, first.steps, false, tests_loss ? factor_of_loss * budget : budget,
                try_steps);
}

// To test each trial for the loss is slow. It is needed only if the run may also turn stale. The
// first wrong read of a run often shows the loss already, long before the last reads.
Steps shrunk_loss(const Context& context, const Steps& steps, std::size_t property) {
  Steps early = steps;
  for (Step& one : early) {
    if (one.kind == Step::Kind::get) one.kind = Step::Kind::last_get;
  }
  for (const bool tests_loss : {false, true}) {
    Steps fewer = shrunk_read(context, tests_loss ? steps : early, property, tests_loss);
    const LastReads reads = worst_aftermath(context.unlimited(), fewer, Wait::thorough).reads;
    if (reads.result == LastReads::Result::lost) return fewer;
  }
  return steps;
}

}  // namespace

TracedViolation examine_wrong_read(const Context& context, const Knowledge& known,
                                   const Steps& steps, const Violation& violation) {
  const Setup& setup = context.setup;
  const std::size_t property = violation.property;
  const bool is_loss = setup.watched[property].name == node::no_lost_write;
  std::vector<Steps> runs;
  if (!is_loss && !setup.is_lease)
    runs = runs_with_right_time(context, known, violation, steps.size());
  const bool has_right_time = !runs.empty() || !violation.has_time_fault;
  // The order of a run's elections and operations decides how short it can get.
  if (runs.empty() || !violation.has_time_fault) runs.push_back(steps);
  for (Steps& one : runs)
    one =
        is_loss ? shrunk_loss(context, one, property) : shrunk_read(context, one, property, false);
  Cluster cluster(setup, {}, Use::confirmation);
  if (!replay_until_violated(cluster, std::ranges::min(runs, {}, &Steps::size), property))
    return {};
  return trace_wrong_read(context, cluster, property, has_right_time);
}

TracedViolation trace_wrong_read(const Context& context, const Cluster& cluster,
                                 std::size_t property, bool has_right_time) {
  SCRUTINEER_REQUIRES(std::ranges::any_of(cluster.violations, [&](const Violation& one) {
    return one.property == property && one.steps == cluster.steps.size();
  }));
  const Setup& setup = context.setup;
  if (!std::ranges::all_of(cluster.results, [&](const Cluster::Result& one) {
        return cluster.clients.history.is_known(one.value);
      })) {
    // No later run can explain a value that nobody has written.
    const Tracer tracer(context, cluster, {});
    std::optional<Found> found = tracer.of_violation(setup.watched[property]);
    if (found)
      std::tie(found->is_searchable, found->cause.harm) = std::pair(false, Harm::broken_rule);
    return {std::move(found), tracer.faults};
  }
  const LastReads reads = worst_aftermath(context.unlimited(), cluster.steps, Wait::thorough).reads;
  const bool is_lost = reads.result == LastReads::Result::lost;
  if (!is_lost && setup.watched[property].name == node::no_lost_write) return {.is_harmless = true};
  // A lease's own story names its slow calls and pauses.
  const bool asks_for_time = !is_lost && !setup.is_lease;
  const bool needs_time = asks_for_time && !has_right_time && cluster.time_faults.has_any();
  std::vector<std::string> conclusions = {aftermath_text(reads, setup)};
  if (asks_for_time && !needs_time) {
    conclusions.emplace_back(cluster.time_faults.has_any()
                                 ? "Such a read needs no pause and no wrong clock. This run leaves "
                                   "out timers only to be short."
                                 : "Such a read needs no pause and no wrong clock.");
  }
  const Tracer tracer(context, cluster, {},
                      needs_time       ? TimeNeeds::pauses_and_clocks
                      : has_right_time ? TimeNeeds::none
                                       : TimeNeeds::pauses);
  std::optional<Found> found = tracer.of_violation(setup.watched[property], conclusions);
  if (!found) return {};
  found->is_searchable = false;
  if (found->cause.symptom != separate_clusters) {
    found->cause.harm = is_lost ? Harm::lost_data : Harm::stale_read;
    if (needs_time) blame_time(*found);
  }
  return {std::move(found), tracer.faults};
}

}  // namespace scrutineer::simulation
