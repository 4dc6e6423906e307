// What a property of real code may know about one moment of a run. The search implements this over
// a state (`view_properties.cpp`), and the simulator over its cluster (`property_watch.h`).
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "programs/rules/ballots.h"
#include "programs/rules/client_rules.h"
#include "programs/wire/wire.h"

namespace scrutineer::node {

/// Each comment names what a property lists under `reads` if it calls the functions below.
class Facts {
 public:
  /// An entry that some node has committed at this index, in the term `by`.
  struct Decided {
    std::uint64_t entry, index, by;
  };

  virtual ~Facts() = default;

  [[nodiscard]] virtual int servers() const = 0;
  /// "up", "panic" and "cut".
  [[nodiscard]] virtual bool is_up(ServerId i) const = 0;
  [[nodiscard]] virtual bool has_panic() const = 0;
  [[nodiscard]] virtual bool is_cut(ServerId from, ServerId to) const = 0;

  // ---- the views of the nodes. A node that is down shows the view with which it would start.

  /// "role". A node that is down does not lead.
  [[nodiscard]] virtual bool leads(ServerId i) const = 0;
  /// "term", "voted_for" and "commit".
  [[nodiscard]] virtual std::uint64_t term(ServerId i) const = 0;
  [[nodiscard]] virtual ServerId voted_for(ServerId i) const = 0;
  [[nodiscard]] virtual std::uint64_t commit(ServerId i) const = 0;
  /// "log". `start` counts the entries that a snapshot has replaced, and `length` includes them.
  [[nodiscard]] virtual const std::vector<LogEntry>& log(ServerId i) const = 0;
  [[nodiscard]] virtual std::uint64_t start(ServerId i) const = 0;
  [[nodiscard]] std::uint64_t length(ServerId i) const { return start(i) + log(i).size(); }

  // ---- the store and the clients

  /// Returns a number of the store's view, or 0. A property lists it under `store_reads`, or lists
  /// "sessions" for the members that describe these.
  [[nodiscard]] virtual std::int64_t store(std::string_view member) const = 0;
  /// "clients".
  [[nodiscard]] virtual RegisterFlags clients() const = 0;

  // ---- the run so far

  /// "elected". Returns the most nodes that have led in any one term.
  [[nodiscard]] virtual int most_leaders_of_a_term() const = 0;
  /// "past_leaders". Only a program with a store has this fact.
  [[nodiscard]] virtual ServerSet past_leaders() const = 0;
  /// "decided".
  [[nodiscard]] virtual const std::vector<Decided>& decided() const = 0;
  /// "announced". Returns nothing while a search does not track that (`rules/ballots.h`).
  [[nodiscard]] virtual std::optional<Ballot> announced(ServerId i) const = 0;
};

}  // namespace scrutineer::node
