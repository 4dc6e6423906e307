// What a rule looks at, and what it decides: each conjunct of a handler as a sentence with its
// value.
//
// A rule that says only yes or no cannot answer "why not". So a handler asks for its conditions
// through its turn (`turn.h`), which notes them when somebody wants to know. Search, judge and
// explanations thus run the same lines.
//
// A *guard* is a rule of the protocol that can be switched off. It has a say in a condition in one
// of two ways: where it is off, the condition need not hold (it is waived), or the condition is
// another one.
#pragma once

#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "model/kit/fields.h"

namespace scrutineer::kit {

/// A set of a protocol's guards, by their places in its list: bit k for guard k.
using GuardSet = std::uint32_t;

/// One conjunct, as a sentence that holds or does not. The texts are empty unless the turn is told
/// (see `TurnLog`).
struct Condition {
  std::string text;    // "the message is in flight", without a full stop
  std::string denial;  // "the message is not in flight"
  bool holds = false;
  std::string_view setting = {};  // key of the setting behind it, "guards.quorum"; empty for none
  bool is_waived = false;         // it need not hold, for a guard is off
  int up_server = 0;              // the server that has to be up, if the condition is only that

  [[nodiscard]] bool is_met() const { return holds || is_waived; }
};

/// Something that a step does exactly if all the conditions are met.
struct Decision {
  std::string_view name;  // "wins"; one of a kind within an action
  std::string text;       // "n1 wins the election"
  std::vector<Condition> conditions;

  [[nodiscard]] bool is_taken() const {
    for (const Condition& one : conditions) {
      if (!one.is_met()) return false;
    }
    return true;
  }
};

}  // namespace scrutineer::kit

// -------------------------------------------------------------------------------------------------
// A rule of a protocol that can be switched off, to see what it is for.

namespace scrutineer {

/// Its setting is `guards.KEY`. Its place in the protocol's list is its number for
/// `TurnBase::is_off` and the like.
struct Guard {
  std::string_view key;       // "forward_only_higher"
  std::string_view sentence;  // what is true while it is on
  std::string_view source = {};
};

}  // namespace scrutineer

// -------------------------------------------------------------------------------------------------
// What an author's rule can do wrong, as far as only running it shows.

namespace scrutineer::kit {

/// A rule that cannot be carried out. `what()` says where and why, in one line.
class RuleFault : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

/// Rules that cannot be checked at all, whether or not a run reaches what has shown it.
class Refusal : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

/// Says where and why a rule fails in this call, if one does. Any other exception passes.
template <class Call>
[[nodiscard]] std::optional<std::string> fault_in(const Call& call) {
  try {
    call();
  } catch (const RuleFault& fault) {
    return fault.what();
  } catch (const OutOfRange& fault) {
    return std::string("a rule is at fault: ") + fault.what();
  }
  return std::nullopt;
}

}  // namespace scrutineer::kit
