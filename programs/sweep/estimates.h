// What directed runs (`programs/directed/`) say of the margins of a lease that is too long for
// exhaustive searches.
//
// Idea: bisect each bound with a few runs. Then try four times as many just below the least value
// that has fallen, and so on. So there is a rough answer for every bound early. A violation is a
// true run; a value without one is only an estimate.
//
// Rejected: exhaustive searches with scaled times. Only the adapter could scale them, rounding
// moves the margins, and each violation would need a run at the true times anyway.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "checks/sweep/scheduler.h"

namespace scrutineer::node {

class CheckedProgram;

/// For one ladder, and for the same axes after the sweep has begun again.
class Estimates {
 public:
  Estimates(std::shared_ptr<CheckedProgram> program, sweep::Scheduler& scheduler,
            sweep::Ladder ladder)
      : program_(std::move(program)), scheduler_(scheduler), ladder_(std::move(ladder)) {}

  [[nodiscard]] bool fits(const sweep::Ladder& ladder) const;

  /// Tries the base, the other rungs, and the base with each of these axes raised. It goes on from
  /// earlier calls. The traces of its violations come after `time_max`.
  void seek(const sweep::Rung& base, std::span<const sweep::Rung> others,
            std::span<const sweep::Axis* const> axes, sweep::Seconds time_max);

  /// The hunts that have found a violation.
  [[nodiscard]] const std::map<sweep::Rung, sweep::Attempt>& violations() const {
    return violations_;
  }
  /// How many runs on this rung have met no violation; 0 if one has on a rung within it.
  [[nodiscard]] int clean_runs(const sweep::Rung& rung) const;
  /// The hunt that repeats the first of these runs. REQUIRES: there are some.
  [[nodiscard]] sweep::Attempt clean_hunt(const sweep::Rung& rung) const;
  /// On how many rungs within this one a run has fallen, also if no time was left for its trace.
  [[nodiscard]] std::size_t falls_within(const sweep::Rung& rung) const;

 private:
  struct Tried {
    int clean_runs = 0;
    bool is_telling = false;  // see DirectedHunt
    bool is_refused = false;
    std::string fallen = {};           // the name of a property
    sweep::Assignments settings = {};  // under which it has fallen
    std::optional<Check> clean_check = {};  // that has taken the clean runs
  };
  enum class Result : std::uint8_t { clean, fallen, refused, late };

  [[nodiscard]] Deadline within(sweep::Seconds time) const;
  Result probe(const sweep::Rung& rung, int runs, const Deadline& end);
  void play(const Check& check, const Deadline& end, Tried& tried) const;
  bool raises_settings(const Check& check);
  [[nodiscard]] std::size_t first_obstacle(const sweep::Rung& base, const sweep::Axis& axis) const;
  void narrow(const sweep::Rung& base, const sweep::Axis& axis, int runs, const Deadline& end);
  void take_traces();

  std::shared_ptr<CheckedProgram> program_;
  sweep::Scheduler& scheduler_;
  sweep::Ladder ladder_;
  sweep::Assignments raised_;  // the program's own settings, as these runs have needed them
  std::map<sweep::Rung, Tried> tried_;
  std::map<sweep::Rung, sweep::Attempt> violations_;
};

}  // namespace scrutineer::node
