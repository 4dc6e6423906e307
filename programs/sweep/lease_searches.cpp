#include "programs/sweep/lease_searches.h"

#include <algorithm>
#include <utility>

#include "checks/sweep/schedule.h"

namespace scrutineer::node {

using sweep::Bounds;
using sweep::BoundsResult;
using sweep::Status;
namespace schedule = sweep::schedule;

LeaseSearches::Result LeaseSearches::search(const Bounds& bounds, double share) {
  BoundsResult& result = lease_.table.result_at(bounds);
  const auto is_open = [&] {
    return result.status < Status::violated && !result.proof &&
           lease_.time_left() > sweep::Seconds();
  };
  if (result.status == Status::not_tried && is_open()) {
    if (estimator_.is_due()) {
      search_once(result, std::min(share, schedule::glance));
      if (is_open()) estimator_.estimate_before_retry(bounds);
    }
    const KnownViolation* const known = lease_.violations.within(bounds);
    if (is_open() && known == nullptr) search_once(result, share);
    if (is_open() && known != nullptr && (known->searched == bounds || known->least == bounds))
      search_once(result, std::min(share, schedule::little));
  }
  if (lease_.is_violated(bounds)) return Result::violated;
  return result.proof ? Result::finished : Result::undecided;
}

void LeaseSearches::search_once(BoundsResult& result, double share) try {
  auto attempt =
      lease_.scheduler.search(lease_.table, result, Method::check, lease_.time_left() * share);
  if (attempt && attempt->violated() != nullptr) {
    result.status = Status::violated;
    lease_.violations.add(result.bounds, *std::move(attempt));
  } else if (attempt && attempt->is_exhaustive()) {
    result.proof.emplace(*std::move(attempt));
  }
} catch (const kit::RuleFault& fault) {
  if (result.bounds == lease_.base) throw;
  result.refuse({"some bounds", fault.what()});
} catch (const WorkStopped&) {
  // Beyond the user's bounds on time, a lost violation costs only a margin, and not the verdict.
  const auto is_beyond = [&](const sweep::Axis* one) {
    return result.bounds.position_on(*one) > lease_.base.position_on(*one);
  };
  if (!lease_.has_users_bounds() || std::ranges::none_of(lease_.time_axes(), is_beyond)) throw;
}

bool LeaseSearches::validate(const Bounds& bounds) {
  BoundsResult& result = lease_.table.result_at(bounds);
  if (!result.proof) return false;
  if (!lease_.scheduler.validate(result)) {
    if (!result.proof) return false;
    result.status = Status::violated;
    lease_.violations.add(bounds, std::exchange(result.proof, {}).value().attempt);
    return false;
  }
  if (!lease_.holds(bounds)) return true;
  for (BoundsResult& one : lease_.table.results) {
    if (bounds.includes(one.bounds)) one.status = std::max(one.status, Status::proved);
  }
  return true;
}

bool LeaseSearches::prove_base() try {
  return search(lease_.base, schedule::most) == Result::finished && validate(lease_.base);
} catch (const kit::Refusal& refusal) {
  // New processes confirm each violation of a directed run. So a long lease can still have a
  // finding, although the program is refused for proofs.
  constexpr std::uint64_t states_of_long_lease = 100'000;
  BoundsResult& result = lease_.table.result_at(lease_.base);
  const bool is_long = estimator_.has_estimated() || result.states > states_of_long_lease;
  if (!estimator_.is_available() || !is_long) throw;
  if (lease_.has_users_bounds() || !lease_.table.plan.guessed.empty()) throw;
  if (!estimator_.has_estimated()) estimator_.estimate(schedule::some);
  if (lease_.violations.first() == nullptr) throw;
  lease_.section->is_proof_refused = true;
  result.refuse({"the lowest bounds", refusal.what()});
  return false;
}

}  // namespace scrutineer::node
