// The rules that a violation is due to, in words.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "traces/explain/trial.h"
#include "traces/explanation.h"

namespace scrutineer {

/// A rule that is broken, and could be put right.
struct BrokenRule {
  std::string key;     // of its setting, "guards.clear_votes"
  std::string name;    // "clear_votes"
  std::string state;   // "The guard clear_votes is off"
  std::string rule;    // what it leaves out: "a candidate forgets the votes of earlier candidacies"
  std::string right;   // its value when it is put right: "on"
  std::string home{};  // the protocol that has this rule, "Raft"; empty: nobody's in particular
};

/// "persist_vote, persist_term".
[[nodiscard]] std::string names_text(const std::vector<BrokenRule>& rules,
                                     const RulePlaces& places);

/// "clear_votes on", "quorum majority", "persist_vote and persist_term on".
[[nodiscard]] std::string repair_text(const std::vector<BrokenRule>& rules,
                                      const RulePlaces& repair);

/// Names the rules to blame, what each leaves out and the first step that this changes; and the
/// others that are broken and do not matter. Empty if there is nothing to blame.
[[nodiscard]] std::optional<Sentence> blame_text(const std::vector<BrokenRule>& rules,
                                                 const Blame& blame, std::size_t differs_at);

/// The keys of those to blame, that of the contrast first.
[[nodiscard]] std::vector<std::string> blamed_keys(const std::vector<BrokenRule>& rules,
                                                   const Blame& blame);

}  // namespace scrutineer
