#include "programs/directed/directed_hunt.h"

#include <algorithm>
#include <new>

#include "explorer/paths/shortening.h"
#include "programs/directed/director.h"
#include "programs/properties/property_list.h"
#include "properties/cluster_view.h"
#include "traces/judge.h"

namespace scrutineer::node {
namespace {

// Shortening has a budget, because it reaches many new local states and each one costs a replay.
constexpr std::uint64_t steps_of_shortening = 30'000;

using WorldProperties = std::vector<Property<kit::World>>;

// Records the properties that the last step decides. Throws WorkStopped if that ends the hunt.
void note_decided(const WorldProperties& asked, const Director::Steps& run, bool continues,
                  DirectedHunt& hunt) {
  const std::size_t last = run.steps.size();
  const kit::World* const before = last == 0 ? nullptr : &state_after(run, last - 1);
  bool is_open = false;
  for (std::size_t p = 0; p < asked.size(); ++p) {
    auto& one = hunt.found[p];
    if (!one.trace && is_decided(asked[p], before, state_after(run, last))) {
      const bool is_witness = one.kind == PropertyKind::reachable;
      one.trace = run;
      one.verdict = is_witness ? PropertyVerdict::holds : PropertyVerdict::violated;
      if (!is_witness) hunt.outcome.verdict = Verdict::violated;
      if (!is_witness && one.stops_search && !continues) throw WorkStopped{StopReason::violation};
    }
    is_open |= !one.trace;
  }
  const bool is_violated = hunt.outcome.verdict == Verdict::violated;
  if (!is_open) throw WorkStopped{is_violated ? StopReason::violation : StopReason::witnessed};
}

}  // namespace

DirectedHunt::DirectedHunt(CheckedProgram& program, const served::Settings& here,
                           const kit::World& start, const PropertyChoice& choice,
                           const SearchOptions& options, const Deadline& deadline, bool shortens) {
  const auto begin = Deadline::Clock::now();
  const std::shared_ptr<const Rules> rules = program.rules_of(here.rules->extent());
  const kit::ReadableModel plain(here.machine->with(here.machine->bounds(), start));
  const kit::ReadableModel quick(plain.machine().remembering());
  const WorldProperties asked = on_worlds(here.rulebook->chosen(choice, here));
  const WorldProperties within = on_worlds(here.rulebook->constraints(here));
  for (const auto& one : asked) found.push_back({summary_of(one)});
  Director director(quick.machine(), *rules, CallBounds::of(here.values, rules->environment()));
  const auto goes_on = [&](const Director::Steps& run) {
    note_decided(asked, run, options.continue_after_violation, *this);
    if (++outcome.distinct == options.limits.states_max) throw WorkStopped{StopReason::state_limit};
    WorkClock::charge(WorkClock::step);
    deadline.heed();
    const kit::World& now = state_after(run, run.steps.size());
    return std::ranges::all_of(within, [&](const auto& one) { return one.holds(now); });
  };
  try {
    for (const int all = directed_runs_in(here.values); runs < all; ++runs)
      director.simulate(goes_on);
  } catch (const std::bad_alloc&) {
    outcome.stop = StopReason::memory_limit;
  } catch (const WorkStopped& stopped) {
    outcome.stop = stopped.reason;
  }
  is_conclusive = director.has_seen_handover() || !rules->words().has("role");
  const bool has_ended = outcome.stop == StopReason::exhausted;
  outcome.is_whole_sample = has_ended && is_conclusive;
  if (has_ended && !is_conclusive) {
    outcome.remarks.push_back(notice(std::string(handover), "the lease changed hands in no run"));
  }
  if (std::ranges::count(choice.names, linearizable) > 0)
    outcome.remarks.push_back(
        notice(std::string(linearizable), "directed runs have no clients, so they do not test it"));
  for (std::size_t p = 0; p < found.size() && shortens; ++p) {
    auto& trace = found[p].trace;
    if (!trace) continue;
    // A shorter run might leave the constraint.
    if (within.empty()) {
      const ShorteningLimits limits{deadline.with_grace(), steps_of_shortening};
      try {
        trace = shorten(quick, asked[p], *trace, limits).path;
      } catch (const kit::RuleFault&) {
        // The program has refused a step that only the shortening tried, so keep the original run.
        if (program.lacks_words(here.values)) throw;
      }
    }
    judge(plain, asked[p], *trace);
  }
  outcome.seconds = Deadline::Seconds(Deadline::Clock::now() - begin).count();
}

}  // namespace scrutineer::node
