// Adds calls and time to the story of a node program.
//
// Calls are hidden members of the nodes, so the kit's story omits them. They become messages
// between the lanes, in one way for a run in ticks (`tick_story.cpp`) and in another for a run with
// sockets (`socket_story.cpp`). Both then share the explanation (`lease_story.cpp`) and the
// timeline (`lease_timeline.cpp`).
#pragma once

#include "programs/checked_program.h"
#include "traces/explain/wording.h"
#include "traces/kit/rulebook.h"

namespace scrutineer::node {

/// A packet with this label gets no reply, and its node has given up its calls.
inline constexpr const char* end_of_connection = "the end of a connection";

/// One call to the service. `request` and `transit` index Story::transits. `transit` is the request
/// until the call is served, and then the reply.
struct StoryCall {
  ServerId node;
  std::optional<std::size_t> slot;  // An orphan has no slot.
  std::uint64_t body;
  std::size_t request, transit;
  std::size_t served = 0;
  std::optional<std::size_t> ended = {};
  bool is_answered = false;                    // It has ended with its reply.
  std::size_t held_since = 0, held_ticks = 0;  // A wait for a lock does not make the call slow.
};

/// What the explanation needs to know about a run.
struct LeaseRun {
  Story& story;  // It begins as the kit's story of the trace.
  const served::KitTrace& trace;
  const Rules& rules;
  const Run& exchanges;
  const std::optional<SimulatedRun>& simulated;
  std::vector<StoryCall> calls = {};
  std::vector<std::size_t> times = {};  // Each step has its time, in ticks or milliseconds.
  std::vector<bool> passes_time = {};   // Nothing else happens at these steps.
  bool has_ticks = true;
  std::multimap<std::size_t, std::string> faults = {};  // Each step has its faults, as sentences.

  [[nodiscard]] std::size_t last() const { return trace.path.steps.size(); }
  [[nodiscard]] const kit::World& world(std::size_t k) const { return state_after(trace.path, k); }
  [[nodiscard]] std::size_t store_lane() const { return at(rules.servers()); }
  [[nodiscard]] std::string time_at(std::size_t k) const;
  [[nodiscard]] double seconds_at(std::size_t k) const;
  [[nodiscard]] bool leads(std::size_t k, ServerId i) const {
    return rules.leads(world(k).node[at(i)]);
  }
  /// Returns the call that the store serves at this step, or whose reply arrives, or null.
  [[nodiscard]] const StoryCall* call_behind(std::size_t k) const;
  /// Returns the line at which the node changes this member of its view, or sends, in step `k`.
  [[nodiscard]] std::optional<Site> site_at(std::size_t k, ServerId i,
                                            const std::string& member) const;
  [[nodiscard]] std::optional<Site> sending_of(const StoryCall& call) const;
  /// Says whether step `k` changes more in the store's view than a number, such as a ttl.
  [[nodiscard]] bool changes_store(std::size_t k) const;
  /// Says whether step `k` erases what the earlier step has written into the store's view.
  [[nodiscard]] bool undoes(std::size_t k, std::size_t earlier) const;
  /// Says whether step `k` leaves the properties alone, and changes nothing in the views but
  /// numbers, such as what is left of a lease.
  [[nodiscard]] bool only_counts_down(std::size_t k) const;
  /// Returns the index of a new transit.
  std::size_t send(std::size_t k, std::size_t from, std::size_t to, const std::string& label);
  void deliver(std::size_t k, std::size_t transit);
  /// Lets even the short list of steps show these lines, such as the rows that SQL has changed.
  void show_lines(std::size_t k, const std::string& lines);
};

void add_tick_story(LeaseRun& run);
/// REQUIRES: the run is a simulated one.
void add_socket_story(LeaseRun& run);

/// Describes what each step changes, and replaces the explanation of a lease's own properties.
/// `needs` then ends it. A finding also gets its timeline.
void explain_lease(const LeaseRun& run, FunctionRef<Sentence(Citations&)> needs);

}  // namespace scrutineer::node
