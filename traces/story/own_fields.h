// Finds the user's own fields in the `state` of ordinary Go, Python or Java, and compares them.
//
// A runtime writes that state for the search, which needs everything that decides the future: the
// frames of threads, timers, open calls, and which references share an object. A person wants only
// the fields of their own code. So this file drops the runtime's parts, and unwraps the rest. It
// serves only the page of a trace, and no verdict depends on it.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <nlohmann/json_fwd.hpp>

namespace scrutineer {

/// Each runtime writes references, collections and closures in its own way.
enum class StateForm : std::uint8_t { go, python, java };

struct FieldChange {
  std::string name;           // "node.votes"
  std::string before, after;  // A text is empty if the field is not there at that time.

  bool operator==(const FieldChange&) const = default;
};

/// Compares `state` and `disk` of two answers of one node. A field that only refers to an object
/// which the state has elsewhere is left out, since that object's fields show under another name.
[[nodiscard]] std::vector<FieldChange> changed_fields(const nlohmann::json& before,
                                                      const nlohmann::json& after, StateForm form);

}  // namespace scrutineer
