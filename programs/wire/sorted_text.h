// Writes a JSON value in canonical form, without parsing it into a tree.
//
// A state is identified by the hash of its `text_of_json`, and stored files contain these hashes.
// The library would build a tree of thousands of nodes for each new state, only to print it again.
// This code produces the same text directly. It falls back on the library for unusual numbers and
// strings, and for the whole value if anything else is unusual.
#pragma once

#include <set>
#include <string>
#include <string_view>

namespace scrutineer::node {

/// Returns what `text_of_json` would give for this value after `leave_out`. Returns "" if
/// `object_in` would refuse an answer that contains the value.
[[nodiscard]] std::string sorted_text(std::string_view value,
                                      const std::set<std::string>& left_out);

}  // namespace scrutineer::node
