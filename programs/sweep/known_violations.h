// The violations that the searches and the directed runs of one lease have found.
//
// Each counts at the least bounds that its run needs. For example, a search with calls of any
// length finds a run whose slowest call takes 5 s. Then no margin or estimate may reach 5 s.
#pragma once

#include <deque>
#include <tuple>
#include <utility>

#include "checks/sweep/searches.h"

namespace scrutineer::node {

struct KnownViolation {
  sweep::Rung searched;
  sweep::Rung least;
  sweep::Attempt attempt;

  [[nodiscard]] bool is_shortest() const { return attempt.check.method == Method::check; }
};

class KnownViolations {
 public:
  /// The searches must outlive it.
  KnownViolations(sweep::Ladder its_ladder, const sweep::Searches& searches)
      : ladder(std::move(its_ladder)), searches_(searches) {}

  void add(const sweep::Rung& searched, sweep::Attempt attempt) {
    sweep::Rung least = ladder.lowered(searched, searches_.least_bounds_of(attempt));
    all_.push_back({searched, std::move(least), std::move(attempt)});
  }

  /// The best one to show for this rung; null if it has none. The pointer stays valid.
  [[nodiscard]] const KnownViolation* within(const sweep::Rung& rung) const {
    const auto rank = [&](const KnownViolation& one) {
      return std::tuple(rung.includes(one.searched), one.is_shortest());
    };
    const KnownViolation* best = nullptr;
    for (const KnownViolation& one : all_) {
      if (rung.includes(one.least) && (best == nullptr || rank(one) > rank(*best))) best = &one;
    }
    return best;
  }
  /// Null if there is none.
  [[nodiscard]] const KnownViolation* first() const {
    return all_.empty() ? nullptr : &all_.front();
  }

  const sweep::Ladder ladder;

 private:
  const sweep::Searches& searches_;
  std::deque<KnownViolation> all_;
};

}  // namespace scrutineer::node
