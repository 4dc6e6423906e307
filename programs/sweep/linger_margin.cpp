#include "programs/sweep/linger_margin.h"

#include <algorithm>

#include <fmt/format.h>

#include "checks/sweep/schedule.h"
#include "model/time_settings.h"
#include "programs/properties/view_properties.h"
#include "programs/rules/calls.h"

namespace scrutineer::node {
namespace {

constexpr int ticks_max = 64;

class LingerSearch {
 public:
  LingerSearch(LeaseSweep& lease, sweep::Bounds bounds)
      : lease_(lease), bounds_(std::move(bounds)) {}

  // The ticks double until the properties hold, and a bisection follows.
  std::optional<Margin> run() {
    for (int ticks = 0; ticks <= ticks_max && !held_ && decides(ticks);)
      ticks = std::max(1, 2 * ticks);
    if (!violated_) return std::nullopt;
    while (held_ && *held_ > *violated_ + 1 && decides((*held_ + *violated_) / 2)) {
    }
    const bool is_proved = held_ && lease_.scheduler.validate(*proof_) &&
                           proof_->proof->attempt.outcome.verdict == Verdict::holds;
    if (!is_proved) held_.reset();
    return Margin{.key = std::string(linger_key), .held = held_, .text = text()};
  }

 private:
  // A violation without a broken connection says nothing about this margin.
  bool decides(int ticks) try {
    sweep::BoundsResult result{bounds_};
    // A lease row does not depend on its connection, and a long search would show only that.
    const sweep::Seconds time_max = lease_.scheduler.left_until(end_) / (ticks == 0 ? 4 : 1);
    if (time_max <= sweep::Seconds()) return false;
    auto attempt = lease_.scheduler.search(
        lease_.table, result,
        {{{std::string(linger_key), std::to_string(ticks)}}, Method::check, time_max});
    if (attempt && attempt->violated() != nullptr) {
      sweep::LeastBounds least = lease_.scheduler.searches.least_bounds_of(*attempt);
      if (least[kit::Fault::broken_connection] + least[kit::Fault::store_error] == 0) return false;
      violated_ = ticks;
      property_ = attempt->violated()->name;
      return true;
    }
    if (!attempt || !attempt->is_exhaustive()) return false;
    held_ = ticks;
    result.proof.emplace(*std::move(attempt));
    proof_.emplace(std::move(result));
    return true;
  } catch (const kit::RuleFault&) {
    return false;
  }

  [[nodiscard]] std::string text() const {
    const auto time = [&](int ticks) { return lease_.environment.time_text(at(ticks)); };
    if (!held_) {
      return fmt::format(
          "after a broken connection, {} is violated even if the store keeps the lock for {}{}",
          property_, time(*violated_),
          *violated_ < ticks_max ? "; longer times are undecided" : "");
    }
    const std::string limit = *held_ == 1 ? "less than " + time(1) : "up to " + time(*held_ - 1);
    const std::string harm = property_ == without_terms
                                 ? fmt::format("a node leads for {} without its lock", limit)
                                 : fmt::format("{} is violated for {}", property_, limit);
    const SettingTable settings = proof_->proof->attempt.check.settings.table();
    return fmt::format(
        "after a broken connection, {}{}; holds if the store keeps the lock for {} (--set {}={})",
        harm, lease_.has_users_bounds() ? "" : ", if calls take no time", time(*held_), linger_key,
        value_with_unit(setting_named(settings, linger_key), *held_));
  }

  LeaseSweep& lease_;
  const sweep::Bounds bounds_;
  const Deadline end_ = Deadline(lease_.scheduler.searches.now())
                            .later_by(lease_.time_left() * sweep::schedule::some);
  std::optional<int> violated_, held_;  // These are the greatest and the least such values so far.
  std::string property_;
  std::optional<sweep::BoundsResult> proof_;
};

}  // namespace

std::optional<Margin> linger_margin(LeaseSweep& lease, const sweep::Bounds& bounds) {
  const sweep::Axis* const axis = lease.table.plan.axis_of(kit::Fault::broken_connection);
  if (axis == nullptr || lease.scheduler.searches.target.fixed.contains(std::string(linger_key)))
    return std::nullopt;
  return LingerSearch(lease, lease.table.plan.with_one_more(bounds, *axis)).run();
}

}  // namespace scrutineer::node
