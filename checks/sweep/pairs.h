// Hunts under two conditions at once. A *condition* is one fault, or one more server.
//
// Each condition may be harmless alone. For example, a follower that gets SIGTERM deletes the
// leader's key, and only a third server can then take it. There are too many pairs to prove them,
// so each gets a short hunt, and then a longer one.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "checks/sweep/scheduler.h"

namespace scrutineer::sweep {

/// Runs the pair hunts for one result table, and reports them.
class PairHunts final : public Section {
 public:
  /// `needless` means that the bounds have a proof, or a violation that the report shows.
  enum class Result : std::uint8_t { missed, clean, needless };
  using Hunt = FunctionRef<Result(const Bounds&, Seconds time_max, std::uint64_t states_max)>;

  explicit PairHunts(Assignments varied) : varied_(std::move(varied)) {}

  /// Calls `hunt` for each pair of the axes, with both raised above `base`.
  void run(const Scheduler& scheduler, const BoundsPlan& plan, const Bounds& base,
           std::span<const Axis* const> axes, const Deadline& end, Hunt hunt);
  /// Classifies a hunt without a violation. A hunt that saw very few states counts as missed.
  [[nodiscard]] static Result result_of(const Attempt& hunt);

  [[nodiscard]] Topic topic() const override { return Topic::partial_search; }
  [[nodiscard]] std::string text() const override;
  void add_to(nlohmann::ordered_json& result, const Invocation& invocation) const override;

 private:
  Assignments varied_;
  /// The key holds the settings of the two axes.
  std::map<std::pair<std::string, std::string>, Result> results_;
};

}  // namespace scrutineer::sweep
