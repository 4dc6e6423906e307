// The violations that the searches and the directed runs of one lease have found.
//
// Each counts at the least bounds that its run needs. For example, a search with calls of any
// length finds a run whose slowest call takes 5 s. Then no margin or estimate may reach 5 s.
#pragma once

#include <deque>
#include <string>
#include <utility>

#include "checks/sweep/searches.h"
#include "programs/wire/wire.h"

namespace scrutineer::node {

struct KnownViolation {
  sweep::Bounds searched;
  sweep::Bounds least;
  sweep::Attempt attempt;

  [[nodiscard]] bool is_shortest() const {
    return attempt.check.method == Method::check && !attempt.violated()->simulated_model;
  }
  /// Lists the raised bounds as the finding's needs. `raised` is an axis whose next lower value is
  /// known to hold, or null.
  [[nodiscard]] sweep::Finding finding(const sweep::ResultTable& table,
                                       const Environment& environment,
                                       const sweep::Axis* raised) const;
};

/// Returns "a crash" or "three servers". REQUIRES: !axis.counts_ticks().
[[nodiscard]] std::string_view condition_text(const sweep::Axis& axis);

class KnownViolations {
 public:
  /// `searches` must outlive this object.
  KnownViolations(sweep::BoundsPlan its_plan, const sweep::Searches& searches)
      : plan(std::move(its_plan)), searches_(searches) {}

  void add(const sweep::Bounds& searched, sweep::Attempt attempt);

  /// Returns the best violation to show for these bounds, or null. The pointer stays valid.
  [[nodiscard]] const KnownViolation* within(const sweep::Bounds& bounds) const;
  /// Returns the violation that was found first, or null.
  [[nodiscard]] const KnownViolation* first() const {
    return all_.empty() ? nullptr : &all_.front();
  }

  const sweep::BoundsPlan plan;

 private:
  const sweep::Searches& searches_;
  std::deque<KnownViolation> all_;
};

}  // namespace scrutineer::node
