// The reached states and transitions with readable labels, to be drawn and analysed.
//
// Plain lists; `reached_states.h` takes them from a search.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace scrutineer {

struct ReachedState {
  std::string label;
  std::uint32_t level = 0;
  std::string violated;  // the invariants that fail here, "a, b"
};

struct ReachedTransition {
  std::size_t from = 0;  // positions in `states`
  std::size_t to = 0;
  std::string label;     // the action
  std::string violated;  // the step invariants that fail here
};

/// At most the asked number of states, in the order of levels, and the transitions among them.
struct ReachedGraph {
  std::vector<ReachedState> states;
  std::vector<ReachedTransition> transitions;
  std::uint64_t states_reached = 0;  // by the search

  [[nodiscard]] bool is_whole() const { return states.size() == states_reached; }
};

}  // namespace scrutineer
