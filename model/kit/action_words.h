// Actions as people type them: the words in which traces print them, read back.
#pragma once

#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

namespace scrutineer::kit {

/// Words that are no action; `what()` says why in one line, and which forms are accepted.
class UnreadableAction : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

/// In small letters.
[[nodiscard]] std::string lower(std::string_view text);

/// What people type, taken apart: words of letters and digits, in small letters, and every other
/// character but white space, commas and parentheses alone; "->" is ">".
[[nodiscard]] std::vector<std::string> tokens_of(std::string_view text);

}  // namespace scrutineer::kit
