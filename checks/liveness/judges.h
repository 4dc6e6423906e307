// The judges of what follows a trace (`traces/story/sequel.h`). They run the handlers on plain
// states: no tables, no reductions, no graph of the search. Every trap and every loop passes them
// before anybody sees it, and `replay` asks them again.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "model/kit/machine.h"
#include "model/kit/orderly.h"
#include "properties/liveness.h"
#include "traces/kit/rulebook.h"
#include "traces/story/sequel.h"

namespace scrutineer::served {

/// Why a trace is no counterexample.
struct Objection {
  std::string text;              // "ReceiveVote(t2 n3>n1 granted) stays possible and never comes"
  std::vector<Action> way = {};  // from its end on, which shows that
};

/// REQUIRES: a behaviour of the machine, and a sequel that is no longer than it.
[[nodiscard]] std::optional<Objection> objection_to_loop(const Settings& settings,
                                                         const Path<Model>& path,
                                                         const LivenessQuestion& question,
                                                         const Sequel& sequel);
/// How much later the latest term is of those who take part.
[[nodiscard]] int terms_between(const Settings& settings, const State& before, const State& after);
/// The nodes whose terms rise in a round, if another one that takes part stays in its term.
[[nodiscard]] ServerSet running_away(const kit::Orderly& rules, const State& before,
                                     const State& after);

/// What can follow from a state by calm steps, nearest first.
struct CalmFuture {
  std::uint64_t states = 0;
  bool is_whole = true;                    // else there are more than were looked at
  bool is_at_bound = false;                // max_term or a full queue withholds a step from one
  bool is_endless = false;                 // terms rise for ever, and none brings the goal
  std::optional<State> end;                // the nearest from which nothing follows
  std::optional<std::vector<Action>> way;  // to the goal; then the others say nothing
};
inline constexpr std::size_t judged_states_max = 200'000;
/// Where several losses are tried.
inline constexpr std::size_t tried_states_max = 5000;
/// With or without repairs, and in as many steps, as the question says.
[[nodiscard]] CalmFuture bounded_future(const Settings& settings, const State& begin,
                                        const LivenessQuestion& question, std::size_t states_max);
/// The same, but no bound is in the way if it is certain that no goal lies beyond it.
[[nodiscard]] CalmFuture calm_future(const Settings& settings, const State& begin,
                                     const LivenessQuestion& question,
                                     std::size_t states_max = judged_states_max);
/// Of the nearest states, with as many terms as the rules take. Its way and its end are states and
/// actions of `wide`; it is at a bound where a handler fails.
[[nodiscard]] CalmFuture later_future(const Settings& settings, const Settings& wide,
                                      const State& begin, const LivenessQuestion& question);

/// The state after all losses of a sequel.
[[nodiscard]] State after_losses(const kit::Machine& machine, const State& state,
                                 const Sequel& sequel);
/// Each way to lose what is in flight in so many losses, fewest links first; the first loses
/// nothing, the last all.
[[nodiscard]] std::vector<Sequel> all_losses(const kit::Machine& machine, const State& state,
                                             int losses_max);

/// Whether the protocol has the question of the trace. REQUIRES: a sequel.
[[nodiscard]] bool is_answerable(const KitTrace& trace);
/// Of either kind. REQUIRES: `is_answerable`.
[[nodiscard]] std::optional<Objection> objection_to(const KitTrace& trace);

/// Adds to the story of such a trace why its claim is true (`sequel_story.cpp`).
void explain_sequel(Story& story, const KitTrace& trace);

// -------------------------------------------------------------------------------------------------
// Where the bound on terms, or that on queues, alone decides what nodes can do.

/// Whether a bound on terms, entries or inputs alone keeps a live node from what it does by itself,
/// or from what it would do with a message. One thread.
class TermBound {
 public:
  /// Without `counts_entries`, a full log is a rule like any other.
  explicit TermBound(const kit::Machine& machine, bool counts_entries = true)
      : machine_(machine),
        rules_(machine.protocol()),
        inputs_(machine.helpful_inputs()),
        counts_entries_(counts_entries) {}

  bool stops(ServerId i, kit::Value node, kit::Value message) {
    kit::Event event;
    event.kind = kit::Event::Kind::delivery;
    event.message = message;
    return stops(i, node, event);
  }
  bool stops_any(const State& world) {
    for (const Action& input : inputs_) {
      if (stops(world, input)) return true;
    }
    return std::any_of(world.messages.begin(), world.messages.end(), [&](kit::Value message) {
      const kit::Envelope envelope = rules_.envelope(message);
      if (rules_.service_of(envelope.type) >= 0) return false;
      return !world.cut.contains(envelope.from, envelope.to) &&
             stops(envelope.to, world.node[at(envelope.to)], message);
    });
  }

  /// Whether a calm step sends what finds its queue full.
  [[nodiscard]] bool fills_queue(const State& state) const {
    bool is_dropped = false;
    if (!machine_.bounds().has_queues()) return false;
    machine_.for_each_step(state, [&](const Action& action, const State& next) {
      if (!machine_.kinds().is_calm(action.kind)) return;
      for (const auto& [node, event] : machine_.events_of(state, action)) {
        const auto sent = rules_.turn(node, state.node[at(node)], event).sent;
        for (const kit::Value message : sent) {
          const kit::Envelope envelope = rules_.envelope(message);
          if (rules_.service_of(envelope.type) >= 0 ||
              state.cut.contains(envelope.from, envelope.to))
            continue;
          const bool is_taken =
              event.kind == kit::Event::Kind::delivery && event.message == message;
          const auto gained = std::ranges::count(next.messages, message) -
                              std::ranges::count(state.messages, message) + (is_taken ? 1 : 0);
          is_dropped = is_dropped || gained < std::ranges::count(sent, message);
        }
      }
    });
    return is_dropped;
  }

  // What all nodes do together is possible only if it is so for each of them.
  bool stops(const State& world, const Action& input) {
    if (machine_.kinds().is_crash[input.kind]) return false;
    bool is_any_stopped = machine_.is_spent(world, input.kind);
    for (const auto& [i, event] : machine_.events_of(world, input)) {
      if (i == no_server) continue;
      const kit::Value node = world.node[at(i)];
      const bool is_stopped = stops(i, node, event);
      if (!is_stopped && !rules_.turn(i, node, event).is_possible) return false;
      is_any_stopped = is_any_stopped || is_stopped;
    }
    return is_any_stopped;
  }

  bool stops(ServerId i, kit::Value node, const kit::Event& event) {
    const auto [place, is_new] = known_.emplace(std::tuple(i, node, event), false);
    if (!is_new || !rules_.is_up(node)) return place->second;
    kit::TurnNotes notes;
    notes.has_texts = false;
    if (rules_.turn(i, node, event, &notes).is_possible) return false;
    const auto is_met_or_of_terms = [&](const kit::Condition& one) {
      return one.is_met() || one.setting == "max_term" ||
             one.setting.starts_with(kit::budget_prefix) ||
             (counts_entries_ && one.setting == "max_entries");
    };
    place->second = std::all_of(notes.needs.begin(), notes.needs.end(), is_met_or_of_terms);
    return place->second;
  }

 private:
  const kit::Machine& machine_;
  const kit::Protocol& rules_;
  std::vector<Action> inputs_;
  bool counts_entries_;
  std::map<std::tuple<ServerId, kit::Value, kit::Event>, bool> known_;
};

}  // namespace scrutineer::served
