// The tables of one check: the closure where it is small, else tables that the check learns.
//
// Idea: work in rounds. A round runs on the tables of all values that are known. If it meets no
// marked row, its result is exact. Otherwise the results of the rows that it met become known, a
// search by novelty goes on from the states in which it met them, and the next round begins.
//
// The reductions stay sound. Think of a protocol in which each marked row leads to an error state
// of its own. The tables describe it exactly, and it has the real runs up to their first marked
// row. A delivery with a marked row does something, so its message is not dead. No two marked rows
// have the same effect, so facts drop neither. Symmetry maps marked rows to marked rows. So if the
// reduced search meets no marked row within k steps, no run of k steps does.
//
// A round ends with a whole level, and every budget is a count. So the known values depend on the
// protocol and the check alone, and not on threads, ranks or the clock.
//
// Rejected: rows only for the pairs that have met. No message would ever be dead, since some local
// state has always not met it yet.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "checks/safety/limited_work.h"
#include "checks/safety/thresholds.h"
#include "checks/subject/options.h"
#include "checks/subject/outcome.h"
#include "model/kit/condition.h"
#include "model/packed/tables.h"
#include "model/reductions.h"

namespace scrutineer {

/// A run has reached a handler that fails, and it is the handler of a crash.
class CrashFault : public kit::RuleFault {
 public:
  using kit::RuleFault::RuleFault;
};

/// Returns the closure if that is sure to take no more than a moment; else null. Nothing is sure of
/// interpreted rules.
[[nodiscard]] std::shared_ptr<const kit::Tables> quick_closure(const kit::Machine& machine);

/// For one thread, whose table work it limits and shares out. All machines that it is given must
/// have the same rules, if they have the same extent.
class Learner final : public LimitedWork {
 public:
  explicit Learner(const CheckOptions& options);

  /// Returns null if the closure is not small. Throws WorkStopped.
  [[nodiscard]] std::shared_ptr<const kit::Tables> closure_of(const kit::Machine& machine);
  /// Returns the tables for this round. Throws WorkStopped, kit::TablesTooLarge, and UnusableStates
  /// if the checkpoint's states belong to other tables.
  [[nodiscard]] std::shared_ptr<const kit::Tables> tables_of(const kit::Machine& machine);
  /// While it is brief, tables that take more than a second or two are too large.
  void set_brief(bool is_brief) {
    is_brief_ = is_brief;
    not_closed_.clear();
  }

  /// Forgets what the last round has met, and calls `limited`.
  [[nodiscard]] std::optional<StopReason> run_round(FunctionRef<void()> work);
  /// Whether this rank has met the edge of its tables in this round.
  [[nodiscard]] bool is_outgrown() const;
  enum class Lesson : std::uint8_t { none, values, fault };
  /// Takes in what a round of so many states has met. `none`: the round is exact. If the round has
  /// met no fault, `scout` may search further on the same tables to meet more rows. Collective.
  [[nodiscard]] Lesson learn(std::uint64_t states, const std::function<void()>& scout = {});
  /// Throws the failure of the row that `learn` has reported.
  [[noreturn]] void throw_fault() const;

  /// The options for a search that begins now: with the time that is left, and with this learner.
  [[nodiscard]] CheckOptions options();
  /// Notes the reductions that the tables of this round do not allow.
  void switch_off(const std::vector<SwitchedOff>& reductions);
  [[nodiscard]] const std::vector<SwitchedOff>& switched_off() const { return switched_off_; }
  /// Says which values are most numerous in this machine's learned tables; empty without any.
  [[nodiscard]] std::string widest(const kit::Machine& machine) const;
  [[nodiscard]] std::uint32_t rounds() const { return rounds_; }

  /// `visit_novel` (`novelty.h`) within the limits. Throws as `tables_of`.
  bool visit(const kit::Machine& machine, std::span<const kit::World> seeds, int width,
             std::uint64_t states_max, FunctionRef<void(const kit::World&)> see,
             const std::function<bool(const kit::World&)>& is_sought = {});

 private:
  using Key = std::array<std::uint64_t, 3>;  // an extent
  struct Knowledge {
    std::optional<kit::Machine> machine;  // the first of this extent
    std::vector<std::uint64_t> stored;    // by a checkpoint, until that machine comes
    kit::Known known;
    bool looks_symmetric = true;
    std::uint64_t digest = 0;  // of the last tables, if the protocol is a node program
    std::optional<std::uint64_t> stored_digest;
  };

  [[nodiscard]] static Key key_of(const kit::Machine& machine);
  [[nodiscard]] Knowledge& knowledge_of(const kit::Machine& machine);
  [[nodiscard]] std::shared_ptr<const kit::Tables> learned_tables(const kit::Machine& machine);
  bool guess(const kit::Machine& machine, const std::vector<kit::World>& seeds,
             std::uint64_t states_max, Knowledge& knowledge);
  [[nodiscard]] Lesson learn_from(const kit::Tables& tables, std::uint64_t states,
                                  const std::function<void()>& scout);
  void read_checkpoint();
  void tell_checkpoint() const;

  CheckOptions options_;
  bool is_brief_ = false;
  bool has_other_states_ = false;  // the checkpoint has states of a closure
  std::map<Key, Knowledge> knowledge_;
  std::vector<std::pair<Key, kit::Bounds>> not_closed_;
  std::vector<std::shared_ptr<const kit::Tables>> in_use_;  // of this round, if they have an edge
  std::vector<SwitchedOff> switched_off_;
  std::function<void()> fault_;
  std::uint32_t rounds_ = 0;
};

}  // namespace scrutineer
