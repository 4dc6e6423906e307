// Any number of terms, for any protocol whose tables allow it.
//
// Idea: once every node has left a term behind, all terms are lowered by one (`renaming.h`).
// Messages of terms that are over for everybody become one class for each type and link. That is
// sound if no rule can tell the difference, and the tables say whether one can: each row is held
// against the row that lowering makes of it. So nothing rests on the type of a member, and a
// protocol file that compares a term with a number is refused like any other.
//
// What became history is forgotten, so this is for questions that do not read it.
//
// Proof. Let L lower every term by one, and map messages of terms 2 and 1 to term 1. The tables
// reach two terms beyond the allowed distance, and are closed under L. For every event, and every
// local state whose terms are at least 2:
//
// 1. No term falls below 2. So a message of term 1 stays older than every server.
// 2. L commutes with the step where the terms are at least 3, including everything that is sent.
//    This covers both messages that L merges, so no rule can tell how old an old message is.
// 3. L does not change who hears whom.
//
// A refusal names the row that fails. By 2 and 3, each step of a state has a counterpart in its
// lowered state, and the converse holds too. In the duplicating network, two old messages that
// became one can do no more than one. So L is a bisimulation, and so are its powers.
//
// A step may be missing in the last term; one that does something must still satisfy 2. A log entry
// of term 2 prevents the lowering. Because tables have a last term and runs do not, a message
// counts as dead or covered only if it stays so after L.
//
// Rejected: keeping old messages apart; a network that duplicates would then never be in the same
// state twice.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <vector>

#include "model/kit/renaming.h"
#include "model/packed/tables.h"

namespace scrutineer::kit {

/// The greatest term of tables in which nodes may be less than `span` terms apart: there is one for
/// old messages, and one for the step that goes too far.
[[nodiscard]] constexpr int terms_for_span(int span) { return span + least_relative_term; }

[[nodiscard]] bool has_terms(const Protocol& protocol);
/// Throws SettingError where the number of old messages would count. That takes no tables.
void require_copies(const Machine& machine);

/// Immutable; any thread. `parts` are the nodes that count: the others stay as they are.
class RelativeTerms {
 public:
  /// REQUIRES: tables with relative terms. Throws SettingError that
  /// names a row which is another one in later terms, or goes back to an earlier term.
  explicit RelativeTerms(std::shared_ptr<const Tables> tables);

  void forget_history(std::span<std::uint64_t> words) const;
  /// Lowers all terms as far as that goes. Returns whether it did.
  bool lower(std::span<std::uint64_t> words, ServerSet parts) const;
  /// Whether a node is `span` terms behind another, or an old entry has kept terms from being
  /// lowered for as long. REQUIRES: tables up to `terms_for_span(span)`.
  [[nodiscard]] bool is_beyond(std::span<const std::uint64_t> words, ServerSet parts,
                               int span) const;
  [[nodiscard]] int latest_term(std::span<const std::uint64_t> words, ServerSet parts) const {
    return terms_of(words, parts).greatest;
  }

 private:
  static constexpr std::uint32_t none = ~std::uint32_t{0};
  struct Local {
    TermRange terms;  // without those of entries
    std::uint32_t lowered = none;
  };

  [[nodiscard]] TermRange terms_of(std::span<const std::uint64_t> words, ServerSet parts) const;
  bool lower_once(std::span<std::uint64_t> words, ServerSet parts) const;

  std::shared_ptr<const Tables> tables_;

  std::array<std::vector<Local>, servers_max + 1> locals_;
  std::vector<std::pair<std::uint16_t, std::uint32_t>> aging_;  // bits of messages: from, to
  std::vector<std::uint64_t> kept_;                             // by word: what is no history
};

}  // namespace scrutineer::kit
