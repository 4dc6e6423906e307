// A report on the terminal of a person: no line wider than the window, and a verdict that stands
// out.
#pragma once

#include <cstddef>
#include <string>

namespace scrutineer::cli {

/// Breaks the lines of more than `columns` (0: none) at spaces, under the text that they begin
/// with, and colors the verdict if `use_color`. Lines that have colors already stay as they are.
[[nodiscard]] std::string fitted(const std::string& text, std::size_t columns, bool use_color);

}  // namespace scrutineer::cli
