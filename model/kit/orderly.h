// A protocol whose messages are faster than its timers.
//
// Elections end only where that is so: "broadcastTime << electionTimeout << MTBF" (Raft
// paper, 5.6). So a node does something by itself only when nothing is left to be delivered;
// messages still arrive in any order, and faults come at any moment. In such a network two
// questions have short answers: will the elections come to an end, and who goes on disturbing them.
//
// What cannot matter is taken out of a state (`plain`), so that few are left:
//   - The width of far gaps between terms (`term_gaps.h`). So a cluster that holds elections
//     for ever comes back to a state it was in.
//   - What became history, which no handler reads.
//   - Once it is calm, when nothing fails any more and nothing is repaired: the state of a node
//     that is down or that nobody can hear, and all that goes to it. It is down and without links
//     then, as if it had just begun, and that is what whoever asks for it sees.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <vector>

#include "model/kit/machine.h"
#include "model/kit/renaming.h"
#include "model/kit/term_gaps.h"

namespace scrutineer::kit {

/// troubled: nodes and links fail and come back, as far as the bounds allow. calm: neither.
enum class Weather : std::uint8_t { troubled, calm };

/// Immutable; any thread.
class Orderly {
 public:
  /// `terms`: of how many terms no node or message is behind another, where live gaps are exact.
  /// REQUIRES: a network in which a delivered message is gone.
  Orderly(const Machine& machine, int terms, GapWidths widths = {});

  [[nodiscard]] const Machine& machine() const { return machine_; }
  [[nodiscard]] int terms() const { return terms_; }
  [[nodiscard]] const TermGaps& gaps() const { return gaps_; }
  /// The state without what cannot matter. The same of all states that can do the same from then
  /// on.
  [[nodiscard]] World plain(World world, Weather weather) const;
  /// Takes the same out of a state, but leaves its terms as they are.
  void strip(World& world, Weather weather) const;
  /// Returns the nodes whose terms count.
  [[nodiscard]] ServerSet parts(const World& stripped, Weather weather) const;

  /// Whether a plain state with these terms has gone beyond the bound on terms.
  [[nodiscard]] bool is_beyond(const StateTerms& terms) const;
  [[nodiscard]] bool is_beyond(const World& plain, Weather weather) const {
    return is_beyond(gaps_.terms_of(plain, parts(plain, weather)));
  }
  /// The latest term that a node is in, of those that matter. A message may ask for a later one.
  [[nodiscard]] int latest_term(const World& world, Weather weather) const {
    return latest_term(world, parts(world, weather));
  }
  [[nodiscard]] int latest_term(const World& world, ServerSet nodes) const;

  /// Calls sink(action, next) for every step; `next` is not plain. Returns whether nothing is left
  /// to be delivered. `ready`, if given, gets what nodes could do by themselves, also while they
  /// have to wait for messages.
  using Ready = std::pair<Action, Value>;  // with its node after it
  bool for_each_step(const World& world, Weather weather, Machine::Sink sink,
                     std::vector<Ready>* ready = nullptr) const;

  /// Whether nothing is left to be delivered, once it is calm.
  [[nodiscard]] bool is_at_rest(const World& world) const;

  /// Those who take part once it is calm: they are up, and another one of them hears them, or they
  /// are a quorum by themselves.
  [[nodiscard]] ServerSet heard(const World& world) const;
  /// All others are down then, as if they had just begun, and without links.
  [[nodiscard]] World without_unheard(World world) const;
  /// The same done to these nodes alone.
  [[nodiscard]] World without(World world, ServerSet nodes) const;

 private:
  [[nodiscard]] bool is_left_out(const World& plain, ServerId i, Weather weather) const;
  [[nodiscard]] bool is_own_quorum(const World& world, ServerId i) const;
  [[nodiscard]] bool is_heard(const World& world, ServerId i) const;
  [[nodiscard]] Value down(ServerId i) const;

  const Machine& machine_;
  int terms_;
  TermGaps gaps_;
  bool has_common_inputs_;
  std::array<Value, servers_max + 1> down_{};  // by server: as it begins, but down
};

}  // namespace scrutineer::kit
