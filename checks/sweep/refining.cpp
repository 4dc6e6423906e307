#include "checks/sweep/refining.h"

#include <algorithm>
#include <ranges>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "checks/subject/recovery.h"
#include "checks/sweep/offer.h"
#include "checks/sweep/schedule.h"
#include "model/contract.h"
#include "traces/judge.h"
#include "traces/kit/uses.h"

namespace scrutineer::sweep {
namespace {

constexpr int usual_servers = 3;

using served::Uses;

// A switch changes the effect of another fault, so a run has it wherever it has that one.
bool has(const Uses& uses, Fault fault) {
  return uses.fault[row_of(fault).is_switch() ? row_of(fault).comes_with.value() : fault] > 0;
}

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
  Uses uses = served::uses_of(here, path);
  uses.fault[Fault::pause] = offer_of(attempt.check).first_pause(here, path);
  return uses;
}

// A finished search has shown that the violation is impossible without each of these.
struct ProvedNeeds {
  std::set<Fault> faults;
  bool has_servers = false;
};

void list_needs(const Uses& uses, const ProvedNeeds& proved, Finding& finding) {
  const Settings& settings = finding.attempt.check.settings;
  for (const kit::FaultRow& row : kit::faults) {
    const Setting* const setting = row.setting_in(settings.table());
    const bool is_off = row.is_switch() && (setting == nullptr || settings.get(*setting) == 0);
    if (has(uses, row.fault) && !is_off)
      finding.add_need(row.fault, proved.faults.contains(row.fault));
  }
  const int servers = settings["servers"];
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
    if (const std::optional<Fault> fault = state_erasing_fault(finding.attempt))
      finding.note_lost_state(*fault);
    return finding;
  }

 private:
  // Returns whether `best_` is now proved to be a shortest run.
  bool seeks_shortest() try {
    lower_bounds();
    drop_servers();
    drop_needs();
    return seek(bounds_, Method::check, schedule::growth * time_per_search_) == Result::found &&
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
    // A fault such as a failed write needs a crash, so it has to go before that.
    for (const Axis& axis : plan_.axes | std::views::reverse) {
      if (axis.fault && bounds_.raises(axis) &&
          seek(bounds_.with(axis, 0), Method::cover, time_per_search_) == Result::absent)
        proved_.faults.insert(*axis.fault);
    }
    if (searches_.target.fixed.contains("network") || has_key(plan_.varied, "network")) return;
    if (has(uses_of(best_), Fault::duplicate) && is_absent_in("at-most-once"))
      proved_.faults.insert(Fault::duplicate);
    const Uses uses = uses_of(best_);
    if (has(uses, Fault::reordering) && !has(uses, Fault::duplicate) && is_absent_in("fifo"))
      proved_.faults.insert(Fault::reordering);
  }

  // Returns whether the violation is proved impossible in this network. A cover is the same for all
  // networks, so this needs a hunt or an exact search.
  bool is_absent_in(std::string network) {
    std::swap(network, network_);
    Result result = seek(bounds_, Method::hunt, time_per_search_ * schedule::half);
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

std::optional<Fault> state_erasing_fault(const Attempt& violation) {
  if (!offer_of(violation.check).lacks_disk(violation.check)) return std::nullopt;
  const Uses uses = uses_of(violation);
  for (const kit::FaultRow& row : kit::faults) {
    const bool may_end_node = row.fault == Fault::crash || row.is_event();
    if (may_end_node && uses.going_down > 0 && has(uses, row.fault)) return row.fault;
  }
  return std::nullopt;
}

LeastBounds least_bounds_of(const Check& check, const served::Settings& settings,
                            const Path<served::Model>& path) {
  LeastBounds least = offer_of(check).own_least_bounds(settings, path);
  const Uses uses = served::uses_of(settings, path);
  for (const kit::FaultRow& row : kit::faults) {
    const bool is_known =
        row.fault == Fault::crash || row.comes_with == Fault::crash || row.has_budget();
    if (is_known && !has(uses, row.fault)) least[row.fault] = 0;
  }
  return least;
}

LeastBounds least_bounds_of(const Attempt& violation) {
  // A simulated run may use all that its bounds allow.
  if (violation_in(violation).simulated_model) {
    LeastBounds all;
    for (const kit::FaultRow& row : kit::faults) {
      const Settings& settings = violation.check.settings;
      if (const Setting* const setting = row.setting_in(settings.table()))
        all[row.fault] = settings.get(*setting);
    }
    return all;
  }
  const auto [here, path] = violating_run(violation);
  return least_bounds_of(violation.check, here, path);
}

Finding refined(Attempt violation, const BoundsPlan& plan, Bounds bounds, Searches& searches,
                Seconds time_per_search) {
  return Refiner(std::move(violation), plan, std::move(bounds), searches, time_per_search).run();
}

}  // namespace scrutineer::sweep
