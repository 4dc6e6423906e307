// A protocol whose messages are faster than its timers.
//
// Elections end only where that is so: "broadcastTime << electionTimeout << MTBF" (Raft
// paper, 5.6). So a node does something by itself only when nothing is left to be delivered;
// messages still arrive in any order, and faults come at any moment. In such a network two
// questions have short answers: will the elections come to an end, and who goes on disturbing them.
//
// What cannot matter is taken out of a state (`plain`), so that few are left:
//   - All terms are lowered by the same amount, to 1 for whoever is furthest behind. Handlers only
//     compare terms, so a cluster that holds elections for ever comes back to a state it was in.
//     Entries of logs keep their terms for ever. Those that all have left behind keep their order
//     only: they get the first terms, and all others come after them.
//   - What became history, which no handler reads.
//   - Once it is calm, when nothing fails any more and nothing is repaired: the state of a node
//     that is down or that nobody can hear, and all that goes to it. It is down and without links
//     then, as if it had just begun, and that is what whoever asks for it sees.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "model/kit/machine.h"
#include "model/kit/renaming.h"

namespace scrutineer::kit {

/// troubled: nodes and links fail and come back, as far as the bounds allow. calm: neither.
enum class Weather : std::uint8_t { troubled, calm };

/// Immutable; any thread.
class Orderly {
 public:
  /// `terms`: in a plain state no term goes beyond this one. The machine's own bound on terms may
  /// be higher. REQUIRES: a network in which a delivered message is gone.
  Orderly(const Machine& machine, int terms);

  [[nodiscard]] const Machine& machine() const { return machine_; }
  [[nodiscard]] int terms() const { return terms_; }
  /// The state without what cannot matter. The same of all states that can do the same from then
  /// on.
  [[nodiscard]] World plain(World world, Weather weather) const;

  /// The state with all terms one later; nothing if a node has no term yet.
  [[nodiscard]] std::optional<World> one_term_later(World world, Weather weather) const;

  /// Whether a plain state has gone beyond the bound on terms.
  [[nodiscard]] bool is_beyond(const World& plain, Weather weather) const;
  /// The latest term that a node is in, of those that matter. A message may ask for a later one.
  [[nodiscard]] int latest_term(const World& world, Weather weather) const {
    return terms_of_nodes(world, weather).greatest;
  }

  /// Calls sink(action, next) for every step; `next` is not plain. Returns whether nothing is left
  /// to be delivered. `ready`, if given, gets what nodes could do by themselves, also while they
  /// have to wait for messages.
  using Sink = std::function<void(const Action&, World next)>;
  using Ready = std::pair<Action, Value>;  // with its node after it
  bool for_each_step(const World& world, Weather weather, const Sink& sink,
                     std::vector<Ready>* ready = nullptr) const;

  /// Whether nothing is left to be delivered, once it is calm.
  [[nodiscard]] bool is_at_rest(const World& world) const;

  /// Those who take part once it is calm: they are up, and another one of them hears them.
  [[nodiscard]] ServerSet heard(const World& world) const;
  /// All others are down then, as if they had just begun, and without links.
  [[nodiscard]] World without_unheard(World world) const;

 private:
  [[nodiscard]] bool is_left_out(const World& plain, ServerId i, Weather weather) const;
  [[nodiscard]] bool is_heard(const World& world, ServerId i) const;
  [[nodiscard]] TermRange terms_of_nodes(const World& world, Weather weather) const;
  // Sets of terms, as bits.
  struct Terms {
    unsigned old = 0;   // of entries, and before all others
    unsigned live = 0;  // with 0 if a node has no term yet
  };
  [[nodiscard]] Terms terms_of(const World& world, Weather weather) const;
  template <class Visit, class AnyWorld>
  void for_each_value(AnyWorld& world, Weather weather, const Visit& visit) const;

  const Machine& machine_;
  int terms_;
  bool has_common_inputs_;
  std::array<Value, servers_max + 1> down_{};  // by server: as it begins, but down
};

}  // namespace scrutineer::kit
