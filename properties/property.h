// What must hold: the kinds of properties, and a property as a value that a search evaluates.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace scrutineer {

/// invariant: of every reachable state. step_invariant: of every transition that changes the
/// state. reachable: some reachable state is a witness; without one the run fails, which guards
/// every "holds" beside it against being vacuous.
enum class PropertyKind { invariant, step_invariant, reachable };

[[nodiscard]] constexpr std::string_view property_kind_name(PropertyKind kind) {
  switch (kind) {
    case PropertyKind::invariant: return "invariant";
    case PropertyKind::step_invariant: return "step invariant";
    case PropertyKind::reachable: break;
  }
  return "reachable";
}

/// A property of a model with this state type. The functions are called from several threads at
/// once and must depend on their arguments only.
template <class State>
struct Property {
  std::string name;
  PropertyKind kind = PropertyKind::invariant;
  std::string sentence;  // what it says, without a full stop
  std::string source;    // where it comes from
  /// Of a reachable property that is never asked for itself: the property that says nothing where
  /// this one is not reached. Its sentence follows "there is a reachable state in which".
  std::string premise_of = {};
  /// invariant: true where it holds. reachable: true for a witness.
  std::function<bool(const State&)> holds;
  /// step_invariant: true where the step keeps it. REQUIRES: true whenever the step changes
  /// nothing that the property reads, so that self-loops need not be looked at.
  std::function<bool(const State& before, const State& after)> holds_on_step;
  /// The variables of the model that it reads, by their field names; reductions may not hide
  /// them, and its answers are kept by their values. So none may be missing. Empty: unknown, hence
  /// all.
  std::vector<std::string_view> reads;
  /// Whether it also speaks of the messages in flight. Then no reduction may drop any of them.
  bool reads_messages = false;
  /// Whether it gives the same answer however the model's interchangeable parts (servers, say) are
  /// numbered. A reduction by symmetry needs it.
  bool is_symmetric = false;
  /// Where that is not known beforehand: whether an answer so far may have depended on it. Any
  /// thread sees what its own questions came to. Null: any answer may.
  std::function<bool()> tells_names;
  /// Whether a violation ends the search at the end of its level. A companion property (false)
  /// is reported with its own shortest counterexample, and the search goes on.
  bool stops_search = true;
  /// Of a step invariant: whether it only compares each node with what that node was before, and
  /// holds if all nodes pass. It may then be asked about moves that no behaviour has.
  bool judges_nodes_alone = false;
  /// Of a step invariant: whether it is known to hold in this model, so that no search has to ask.
  bool holds_on_all_steps = false;
};

// -------------------------------------------------------------------------------------------------
// The same properties on another form of the states.

/// `look(state)` makes of a state what the given properties speak of.
template <class State, class Seen, class Look>
[[nodiscard]] std::vector<Property<State>> rebound(const std::vector<Property<Seen>>& properties,
                                                   const Look& look) {
  std::vector<Property<State>> result;
  for (const Property<Seen>& given : properties) {
    Property<State> one;
    one.name = given.name;
    one.kind = given.kind;
    one.sentence = given.sentence;
    one.source = given.source;
    one.premise_of = given.premise_of;
    one.reads = given.reads;
    one.reads_messages = given.reads_messages;
    one.is_symmetric = given.is_symmetric;
    one.tells_names = given.tells_names;
    one.stops_search = given.stops_search;
    one.judges_nodes_alone = given.judges_nodes_alone;
    if (given.holds) {
      one.holds = [holds = given.holds, look](const State& state) { return holds(look(state)); };
    }
    if (given.holds_on_step) {
      one.holds_on_step = [holds = given.holds_on_step, look](const State& before,
                                                              const State& after) {
        return holds(look(before), look(after));
      };
    }
    result.push_back(std::move(one));
  }
  return result;
}

/// Whether `state`, or the step to it from `before`, violates the property or is its witness.
template <class State>
[[nodiscard]] bool is_decided(const Property<State>& property, const State* before,
                              const State& state) {
  if (property.kind == PropertyKind::step_invariant) {
    return before != nullptr && !property.holds_on_step(*before, state);
  }
  return property.holds(state) == (property.kind == PropertyKind::reachable);
}

}  // namespace scrutineer
