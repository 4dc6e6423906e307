// Sentences that cite steps.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "traces/explain/trial.h"
#include "traces/explanation.h"

namespace scrutineer {

/// Collects the steps that a sentence names while its text is put together, so that the two cannot
/// disagree: a step is written only through this.
class Citations {
 public:
  /// `names`: what each step is called, by step from 0 on; null if its number is its name. Has to
  /// outlive the citations.
  explicit Citations(const std::vector<std::size_t>* names = nullptr) : names_(names) {}

  /// "step 3"; "the start" for 0.
  std::string step(std::size_t k);
  /// "steps 3, 5 and 8"; "step 3" for one. REQUIRES: not empty.
  std::string steps(const std::vector<std::size_t>& list);
  /// Makes this step the culprit of the sentence, unless it has one.
  void blame(Culprit culprit);
  /// The sentence with the steps cited so far, which are then forgotten.
  [[nodiscard]] Sentence sentence(std::string text);
  /// Adds one sentence made of the clauses that are not empty. Returns whether there are any.
  bool add_to(Sentences& sentences, std::vector<std::string> clauses);

 private:
  std::size_t cite(std::size_t k);

  const std::vector<std::size_t>* names_;
  std::vector<std::size_t> cited_;
  std::optional<Culprit> culprit_;
};

/// "a", "a and b", "a, b and c".
[[nodiscard]] std::string listed(const std::vector<std::string>& parts,
                                 std::string_view last = "and");

/// "1 vote", "2 votes", "no vote".
[[nodiscard]] std::string counted(int count, std::string_view noun);

// -------------------------------------------------------------------------------------------------
// The rules that a violation is due to, in words.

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
