// The search by novelty for any protocol of the kit. It runs the handlers and needs no tables.
//
// The width says which features count as new:
//   1  a local state; a message with its receiver's local state; a mark; the state of the services,
//      the links and the counters of faults
//   2  width 1, and the local state of the node that moved with each message in flight
//   3  width 2, and two local states
//   4  width 1 and two local states, each anew for every state of the marks, services and faults
//   5  like width 4, but all local states together instead of two
//   6  the whole state
// Where links are queues, a message counts with its place, and a sender with the length of its
// queue. Else it would be nothing new to take a harmless message off a queue.
//
// Widths 4 and 5 serve the bugs that need a decision or a crash first. With the feature of width 2
// they grow much larger, and find these bugs later.
#pragma once

#include <cstdint>
#include <span>

#include "explorer/hunt/novelty_search.h"
#include "model/kit/machine.h"

namespace scrutineer {

/// The last width, which keeps every state.
inline constexpr int novelty_width_max = 6;

/// Appends the features of a step at this width, as NoveltySearch::Lister asks.
void list_features(const kit::Machine& machine, int width, const kit::World* before,
                   const kit::Action* action, const kit::World& state, Features& out);

/// Of the nodes' values, only the bits in `members` count.
[[nodiscard]] std::uint64_t hash_without_messages(const kit::World& world,
                                                  kit::Value members = ~kit::Value{0});

/// Announces the turns of a batch to a node program (`model/kit/coming_turns.h`), as long
/// as the batches bring new calls. The machine and the workers must outlive it.
[[nodiscard]] std::function<void(const std::deque<kit::World>&, std::size_t)> announcer(
    const kit::Machine& machine, Workers& workers, std::function<void()> poll);

/// Calls `see` in order, from the calling thread, with the seeds and with each state that the
/// search keeps, up to `states_max` states. A state whose handler throws (kit::RuleFault,
/// kit::OutOfRange) is not expanded further. Returns whether it came to its end before
/// `states_max`. `poll` is called between batches, and `heed_limits` by any thread while such
/// rules answer; both may throw. The first state that `is_sought` is kept even if it is not
/// novel.
bool visit_novel(
    const kit::Machine& machine, std::span<const kit::World> seeds, int width,
    std::uint64_t states_max, Workers& workers, FunctionRef<void()> poll,
    FunctionRef<void(const kit::World&)> see, const std::function<void()>& heed_limits = [] {},
    const std::function<bool(const kit::World&)>& is_sought = {});

}  // namespace scrutineer
