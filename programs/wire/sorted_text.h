// The one spelling of a JSON value, without parsing it into a tree.
//
// A state is known by the hash of the text that `text_of_json` gives it, and stored files have
// these hashes. Each new state would cost a tree of thousands of nodes, only to be written again.
// This writes the same text in one pass. It leaves rare numbers and strings to the library, and the
// whole value if anything else is rare.
#pragma once

#include <set>
#include <string>
#include <string_view>

namespace scrutineer::node {

/// Returns the `text_of_json` of a member's value in an answer, after `leave_out`; an empty text if
/// `object_in` would refuse that answer.
[[nodiscard]] std::string sorted_text(std::string_view value,
                                      const std::set<std::string>& left_out);

}  // namespace scrutineer::node
