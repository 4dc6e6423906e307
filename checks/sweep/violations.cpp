#include "checks/sweep/violations.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "checks/sweep/schedule.h"

namespace scrutineer::sweep {
namespace {

bool is_panic(const Attempt& attempt, const CheckedProperty& one) {
  return one.name == attempt.check.protocol->ending_property;
}

bool panics_at_start(const Attempt& attempt) {
  const CheckedProperty* const one = attempt.violated();
  return one != nullptr && is_panic(attempt, *one) && one->length() == 0;
}

// Refuses all bounds with this many servers, since code may be written for one size of cluster.
void refuse_servers(ResultTable& table, int servers, const std::string& why) {
  for (BoundsResult& one : table.results) {
    if (table.plan.servers_of(one.bounds) != servers || one.status == Status::violated) continue;
    one.refuse({fmt::format("{} servers", servers), why});
  }
}

// Returns nothing if the rules cannot run within the result's bounds, and marks them as refused.
std::optional<Attempt> search_if_fit(Scheduler& scheduler, ResultTable& table, BoundsResult& result,
                                     const SearchRequest& request) {
  const int servers = table.plan.servers_of(result.bounds);
  const bool is_usual_size = servers == table.plan.servers_of(table.results.front().bounds);
  try {
    std::optional<Attempt> attempt = scheduler.search(table, result, request);
    if (is_usual_size || !attempt || !panics_at_start(*attempt)) return attempt;
    refuse_servers(table, servers, "a node panics as it starts");
  } catch (const Unfit& fault) {
    if (!is_usual_size) {
      refuse_servers(table, servers, fault.what());
    } else if (result.status != Status::violated) {
      result.refuse({"some bounds", fault.what()});
    }
  } catch (const kit::RuleFault& fault) {
    if (is_usual_size) throw;
    refuse_servers(table, servers, fault.what());
  }
  return std::nullopt;
}

// Any restart lowers the term of a node without a disk, which violates a minor property. This looks
// for a violation that shows the real harm, such as two leaders.
Attempt with_worst_violation(Scheduler& scheduler, Attempt found) try {
  Searches& searches = scheduler.searches;
  if (found.violated()->stops_search || !searches.state_erasing_fault(found)) return found;
  for (const CheckedProperty& other : found.outcome.properties) {
    const bool is_worse = other.stops_search && other.kind == PropertyKind::invariant &&
                          !is_panic(found, other) && !searches.closed.contains(other.name);
    if (!is_worse) continue;
    Attempt worse = searches.run({.settings = found.settings,
                                  .method = Method::cover,
                                  .time_max = scheduler.share_of_whole(schedule::little),
                                  .only = other.name});
    if (worse.violated() != nullptr) return worse;
  }
  return found;
} catch (const WorkStopped&) {
  return found;
}

void take_finding(Scheduler& scheduler, const ResultTable& table, const Bounds& bounds,
                  Attempt attempt) {
  Searches& searches = scheduler.searches;
  scheduler.close(attempt.violated()->name);
  const auto is_open = [&](const CheckedProperty& one) {
    return one.kind != PropertyKind::reachable && !one.liveness &&
           !searches.closed.contains(one.name);
  };
  if (!attempt.violated()->liveness) {
    scheduler.has_open_invariant = std::ranges::any_of(attempt.outcome.properties, is_open);
  }
  if (scheduler.has_finding() && (scheduler.looks_further() || !scheduler.options.continues)) {
    Finding rough = Finding::of(attempt, false);
    rough.cause = searches.cause_of(rough.attempt);
    searches.list_faults(rough);
    if (const std::optional<Fault> fault = searches.state_erasing_fault(attempt))
      rough.note_lost_state(*fault);
    if (!scheduler.is_worst(rough)) return scheduler.add_finding(std::move(rough));
  }
  scheduler.add_finding(searches.refined(std::move(attempt), table.plan, bounds,
                                         scheduler.share_of_whole(schedule::glance)));
  if (scheduler.looks_further()) return;
  if (!scheduler.options.continues || !scheduler.has_open_invariant) scheduler.stop();
}

}  // namespace

bool take_violation(Scheduler& scheduler, ResultTable& table, const Bounds& bounds,
                    Attempt attempt) {
  const bool is_first = !scheduler.looks_further();
  Attempt violation = with_worst_violation(scheduler, std::move(attempt));
  const std::optional<Fault> fault = scheduler.searches.state_erasing_fault(violation);
  if (fault && table.plan.axis_of(*fault) != nullptr) {
    if (table.postponed.empty() && is_first) scheduler.options.on_postponed();
    table.postponed.push_back({std::move(violation), bounds, *fault});
    return false;
  }
  if (is_first) scheduler.options.on_violation(violation);
  take_finding(scheduler, table, bounds, std::move(violation));
  return true;
}

std::optional<Attempt> search_bounds(Scheduler& scheduler, ResultTable& table, BoundsResult& result,
                                     Method method, Seconds time_max,
                                     std::optional<std::uint64_t> states_max,
                                     const Assignments& changes) {
  const Deadline end = Deadline(scheduler.searches.now()).later_by(time_max);
  do {
    if (scheduler.looks_further()) time_max = scheduler.left_until(end);
    auto attempt = search_if_fit(scheduler, table, result, {changes, method, time_max, states_max});
    if (!attempt || attempt->violated() == nullptr) return attempt;
    result.status = Status::violated;
    if (!take_violation(scheduler, table, result.bounds, *std::move(attempt))) return std::nullopt;
  } while (scheduler.time_left() > Seconds() && scheduler.has_open_invariant);
  return std::nullopt;
}

bool is_open_to_search(const ResultTable& table, const BoundsResult& result) {
  const auto bars = [&](const Postponed& one) {
    return result.bounds.raises(*table.plan.axis_of(one.fault));
  };
  return result.status != Status::refused && std::ranges::none_of(table.postponed, bars);
}

void take_postponed(Scheduler& scheduler, ResultTable& table) {
  for (Postponed& one : table.postponed) {
    if (scheduler.searches.closed.contains(one.attempt.violated()->name)) continue;
    scheduler.searches.renew_traces(one.attempt);
    take_finding(scheduler, table, one.bounds, one.attempt);
  }
}

}  // namespace scrutineer::sweep
