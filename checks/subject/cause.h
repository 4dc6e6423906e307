// What tells one finding from another, and how bad each one is.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "model/kit/faults.h"
#include "traces/site.h"

namespace scrutineer {

/// The worst harm comes first.
enum class Harm : std::uint8_t {
  lost_data,
  two_leaders,
  stale_read,
  no_leader,
  panic,
  broken_rule,    // The run shows no harm, as when a node only changes its vote.
  lease_overlap,  // Any lease has two leaders after a long enough delay, pause or drift.
};

[[nodiscard]] constexpr std::string_view name_of(Harm harm) {
  constexpr auto names =
      std::to_array<std::string_view>({"lost data", "two leaders", "stale read", "no leader",
                                       "a panic", "broken rule", "an overlap"});
  return names.at(static_cast<std::size_t>(harm));
}

/// Many leases have two leaders after failed calls. That must not hide a bug which needs none, even
/// at the same line, so this symptom tells the two apart.
inline constexpr std::string_view after_failed_call = "after a failed call";

/// A race is another cause than a plain bug at the same line.
inline constexpr std::string_view after_race = "after a race inside a node";

/// A wrong bootstrap is one cause, whichever property it breaks.
inline constexpr std::string_view separate_clusters = "the nodes form two clusters";

/// Each run that meets this symptom costs a wait and a new process.
inline constexpr std::string_view endless_step = "a step never ends";

struct Cause {
  std::string property;
  Harm harm = Harm::broken_rule;
  std::optional<Site> line = {};  // The explanation blames this line.
  /// `recovers` has a symptom such as "no leader comes". A lease may have `after_failed_call`, and
  /// a stale read may need a pause.
  std::string symptom = {};
  /// Many lines may lead into one state, such as a stuck cluster. If not 0, this identifies it.
  std::uint64_t signature = 0;
  /// A later run may say more about a wrong read. A search cannot tell its harm, and a run with a
  /// pause cannot tell whether it needs one.
  enum class Doubt : std::uint8_t { none, about_time, about_harm };
  Doubt doubt = Doubt::none;
  /// The symptom says all, and the line is only where this run happens to show it.
  bool ignores_line = false;
  /// One `panic(err)` may serve many errors, and a fix may mend only one of them.
  std::string panic = {};

  /// Returns the name by which a team accepts this cause. Harmless edits do not change it.
  [[nodiscard]] std::string name() const;

  /// A helper such as `must(err)` panics for all its callers, so a panic's cause has the caller.
  [[nodiscard]] const SourceLine* caller() const {
    return harm == Harm::panic && line && !line->callers.empty() ? &line->callers.front() : nullptr;
  }

  /// Leaves out what differs from run to run, such as numbers, ids and quoted values.
  [[nodiscard]] std::string words_of_panic() const;

  [[nodiscard]] bool replaces(const Cause& other) const {
    return property == other.property && doubt < other.doubt &&
           (other.doubt == Doubt::about_harm ||
            (harm == other.harm && line && other.line && line->is_at(*other.line)));
  }

  [[nodiscard]] bool is_same(const Cause& other) const {
    if (symptom == separate_clusters && other.symptom == symptom) return true;
    if (property != other.property || symptom != other.symptom || harm != other.harm) return false;
    if (ignores_line && other.ignores_line) return true;
    if (!line || !other.line || (signature != 0 && signature == other.signature)) return true;
    return line->is_at(*other.line) && words_of_panic() == other.words_of_panic() &&
           (caller() == nullptr || other.caller() == nullptr || caller()->is_at(*other.caller()));
  }
};

/// A fault or another unusual condition that occurs in the run of a finding.
struct Need {
  std::string text;  // A report prints this text, such as "a crash" or "five servers".
  bool is_sure;      // A search has shown that the property holds if this need is not met.
  std::string in_json = text;

  /// Scripts read the JSON, so a preemption keeps its first name there.
  [[nodiscard]] static Need of(kit::Fault fault, bool is_sure) {
    const std::string name(kit::row_of(fault).name);
    return {name, is_sure, fault == kit::Fault::preemption ? "a delay" : name};
  }
};

/// The advice for a run in which a node without a disk goes down by this fault.
[[nodiscard]] inline std::string advice_on_lost_state(kit::Fault fault) {
  return "a node without a disk forgets everything in a restart. Give it a disk for what it must "
         "remember; or, if nodes never restart, say --set " +
         std::string(kit::row_of(fault).key) + "=0";
}

}  // namespace scrutineer
