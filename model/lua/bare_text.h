// The text of a protocol file without what only people read.
#pragma once

#include <string>
#include <string_view>

namespace scrutineer::script {

/// The same text with blanks for comments, and for texts of more than a word: names that stand in
/// the rest are those that the file uses. Lines and columns stay. REQUIRES: a text that Lua
/// accepts.
[[nodiscard]] std::string without_remarks(std::string_view text);

}  // namespace scrutineer::script
