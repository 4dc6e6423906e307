#include "checks/sweep/refining.h"

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "checks/subject/recovery.h"
#include "checks/sweep/offer.h"
#include "checks/sweep/time_budget.h"
#include "model/contract.h"
#include "traces/judge.h"
#include "traces/kit/uses.h"

namespace scrutineer::sweep {
namespace {

constexpr int usual_servers = 3;

struct Uses : served::Uses {
  bool pause = false;

  [[nodiscard]] bool has(const Fault& fault) const {
    const auto is_taken = [&](kit::StepVariant one) {
      return fault.event == kit::step_variant_bounds[one] && step_variant[one] > 0;
    };
    if (&fault == &faults::crash || &fault == &faults::power_loss) return crash > 0;
    if (&fault == &faults::broken_connection) return broken_connection > 0;
    return &fault == &faults::signal ? signal > 0
                                     : std::ranges::any_of(kit::step_variants, is_taken);
  }
};

const CheckedProperty& violation_in(const Attempt& attempt) {
  SCRUTINEER_REQUIRES(attempt.violated() != nullptr);
  return *attempt.violated();
}

std::pair<served::Settings, Path<served::Model>> violating_run(const Attempt& attempt) {
  const Check& check = attempt.check;
  const CheckedProperty& one = violation_in(attempt);
  const served::Settings here =
      check.protocol->rulebook()->for_traces(check.settings, one.of_trace());
  return {here, served::path_after(served::Model(here), actions_of(*one.trace))};
}

Uses uses_of(const Attempt& attempt) {
  const auto [here, path] = violating_run(attempt);
  return {served::uses_of(here, path), offer_of(attempt.check).needs_pause(here, path)};
}

// A finished search has shown that the violation is impossible without each of these.
struct ProvedNeeds {
  std::set<const Fault*> faults;
  bool has_duplicate = false;
  bool has_reordering = false;
  bool has_servers = false;
};

void list_needs(const Uses& uses, const ProvedNeeds& proved, Finding& finding) {
  const auto add = [&](const Fault& fault) {
    if (uses.has(fault)) finding.add_need(fault, proved.faults.contains(&fault));
  };
  const Settings& settings = finding.attempt.check.settings;
  const Setting* const power = faults::power_loss.setting_in(settings);
  const bool loses_power = power != nullptr && settings.get(*power) != 0;
  add(faults::crash);
  if (loses_power) add(faults::power_loss);
  if (uses.pause) finding.add_need("a pause", false);
  if (uses.has(faults::preemption)) {
    finding.needs.push_back(Need::of_preemption(proved.faults.contains(&faults::preemption)));
  }
  for (const Fault* one : faults::events) add(*one);
  if (uses.duplicate > 0) finding.add_need("a duplicate", proved.has_duplicate);
  if (uses.reordering > 0) finding.add_need("reordering", proved.has_reordering);
  const int servers = finding.attempt.check.settings["servers"];
  if (servers > usual_servers || (servers == 2 && proved.has_servers)) {
    finding.add_need_of_servers(servers, proved.has_servers);
  }
}

class Refiner {
 public:
  Refiner(Attempt found, const BoundsPlan& plan, Bounds bounds, Searches& searches,
          Seconds time_per_search)
      : best_(std::move(found)),
        name_(violation_in(best_).name),
        steps_(actions_of(*violation_in(best_).trace)),
        plan_(plan),
        bounds_(std::move(bounds)),
        searches_(searches),
        time_per_search_(time_per_search),
        changes_(best_.settings) {
    const Assignments usual = plan.settings_of(bounds_, searches.target);
    std::erase_if(changes_, [&](const auto& one) { return std::ranges::count(usual, one) > 0; });
  }

  Finding run() {
    // A recovery sample has already shrunk its trace, and other bounds would change its walks.
    const std::shared_ptr<const LivenessResult> sample = violation_in(best_).liveness;
    const bool is_shortest = sample == nullptr && seeks_shortest();
    const Uses uses = uses_of(best_);
    const std::string panic(best_.check.protocol->ending_property);
    Finding finding = Finding::of(std::move(best_), is_shortest);
    finding.follows_panic = sample == nullptr && name_ != panic && searches_.closed.contains(panic);
    list_needs(uses, proved_, finding);
    if (sample != nullptr && !sample->sequel.setback->down.is_empty()) {
      const Setback& setback = *sample->sequel.setback;
      finding.add_need(recovery::Scenario{setback.down, setback.is_silent}.need(), true);
    }
    if (const Fault* const fault = state_erasing_fault(finding.attempt))
      finding.note_lost_state(*fault);
    return finding;
  }

 private:
  // Returns whether `best_` is now proved to be a shortest run.
  bool seeks_shortest() try {
    lower_bounds();
    drop_servers();
    drop_needs();
    return seek(bounds_, Method::check, time_budget::shortest_run_factor * time_per_search_) ==
               Result::found &&
           best_.outcome.stop == StopReason::violation;
  } catch (const WorkStopped&) {
    return false;
  }

  [[nodiscard]] Assignments settings_of(const Bounds& bounds) const {
    Assignments all = with_changes(plan_.settings_of(bounds, searches_.target), changes_);
    if (!network_.empty()) all.emplace_back("network", network_);
    return all;
  }

  enum class Result : std::uint8_t { found, absent, open };

  // Searches these bounds for the same violation. If it is found, it replaces `best_`.
  Result seek(const Bounds& bounds, Method method, Seconds time_max) try {
    if (searches_.time_left() == Seconds()) return Result::open;
    Attempt other = searches_.run(
        {.settings = settings_of(bounds), .method = method, .time_max = time_max, .only = name_});
    if (other.violated() == nullptr || other.violated()->name != name_) {
      return other.is_exhaustive() ? Result::absent : Result::open;
    }
    best_ = std::move(other);
    bounds_ = bounds;
    return Result::found;
  } catch (const kit::RuleFault&) {
    return Result::open;  // The rules are unfit for these bounds.
  }

  [[nodiscard]] Bounds lower(const Axis& axis) const {
    return bounds_.with(axis, bounds_.position_on(axis) - 1);
  }

  // Lowers each bound as long as the original steps still replay.
  void lower_bounds() {
    for (const Axis& axis : plan_.other_axes()) {
      while (bounds_.raises(axis) && searches_.time_left() > Seconds() && replays_with_less(axis)) {
      }
    }
  }

  bool replays_with_less(const Axis& axis) try {
    Bounds less = lower(axis);
    const Check check = searches_.target.check_with(settings_of(less));
    (void)replayed(*check.protocol->model(check.settings, name_), name_, steps_);
    bounds_ = std::move(less);
    return true;
  } catch (const TraceRejected&) {
    return false;
  } catch (const kit::RuleFault&) {
    return false;
  } catch (const UnknownProperty&) {
    return false;
  }

  void drop_servers() {
    const Axis& servers = plan_.servers();
    if (plan_.servers_of(bounds_) == 2 && bounds_.position_on(servers) < servers.last_position()) {
      const Bounds more = bounds_.with(servers, bounds_.position_on(servers) + 1);
      proved_.has_servers = seek(more, Method::cover, time_per_search_) == Result::absent;
    }
    while (plan_.servers_of(bounds_) > usual_servers && bounds_.raises(servers)) {
      const Result result = seek(lower(servers), Method::cover, time_per_search_);
      proved_.has_servers = result == Result::absent;
      if (result != Result::found) break;
    }
  }

  void drop_needs() {
    try_without(faults::power_loss);
    try_without(faults::crash);
    try_without(faults::preemption);
    for (const Fault* one : faults::events) try_without(*one);
    if (searches_.target.fixed.contains("network") || has_key(plan_.varied, "network")) return;
    if (uses_of(best_).duplicate > 0) proved_.has_duplicate = is_absent_in("at-most-once");
    const Uses uses = uses_of(best_);
    if (uses.reordering > 0 && uses.duplicate == 0) proved_.has_reordering = is_absent_in("fifo");
  }

  void try_without(const Fault& fault) {
    const Axis* const axis = plan_.axis_of(fault);
    if (axis == nullptr || !bounds_.raises(*axis)) return;
    if (seek(bounds_.with(*axis, 0), Method::cover, time_per_search_) == Result::absent)
      proved_.faults.insert(&fault);
  }

  // Returns whether the violation is proved impossible in this network. A cover is the same for all
  // networks, so this needs a hunt or an exact search.
  bool is_absent_in(std::string network) {
    std::swap(network, network_);
    Result result = seek(bounds_, Method::hunt, time_per_search_ * time_budget::network_hunt);
    if (result == Result::open) result = seek(bounds_, Method::check, time_per_search_);
    if (result != Result::found) network_ = std::move(network);
    return result == Result::absent;
  }

  Attempt best_;
  const std::string name_;
  const std::vector<std::string> steps_;  // The original violation took these steps.
  const BoundsPlan& plan_;
  Bounds bounds_;
  Searches& searches_;
  const Seconds time_per_search_;
  Assignments changes_;  // In these settings, the original search differed from its bounds.
  ProvedNeeds proved_;
  std::string network_;  // Unless it is empty, this network overrides the target's.
};

}  // namespace

void list_faults(Finding& finding) { list_needs(uses_of(finding.attempt), {}, finding); }

const Fault* state_erasing_fault(const Attempt& violation) {
  if (!offer_of(violation.check).lacks_disk(violation.check)) return nullptr;
  const Uses uses = uses_of(violation);
  if (uses.going_down == 0) return nullptr;
  if (uses.has(faults::crash)) return &faults::crash;
  const auto* const event =
      std::ranges::find_if(faults::events, [&](const Fault* one) { return uses.has(*one); });
  return event == faults::events.end() ? nullptr : *event;
}

LeastBounds least_bounds_of(const Check& check, const served::Settings& settings,
                            const Path<served::Model>& path) {
  LeastBounds least = offer_of(check).own_least_bounds(settings, path);
  const Uses uses{served::uses_of(settings, path)};
  for (const Fault* one : offer_of(check).faults()) {
    const bool is_known =
        one == &faults::crash || one == &faults::power_loss || one->event != nullptr;
    if (is_known && !uses.has(*one)) least[one] = 0;
  }
  return least;
}

LeastBounds least_bounds_of(const Attempt& violation) {
  const auto [here, path] = violating_run(violation);
  return least_bounds_of(violation.check, here, path);
}

Finding refined(Attempt violation, const BoundsPlan& plan, Bounds bounds, Searches& searches,
                Seconds time_per_search) {
  return Refiner(std::move(violation), plan, std::move(bounds), searches, time_per_search).run();
}

}  // namespace scrutineer::sweep
