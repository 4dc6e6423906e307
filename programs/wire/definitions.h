// Finds the script or the SQL statement that a line of source sends, since the bug is often there.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <utility>

namespace scrutineer::node {

/// Returns the first line of the definition and the one after its last, or twice the same line if
/// there is none. It follows the names on `line` to their assignments. Lines count from 0.
[[nodiscard]] std::pair<std::size_t, std::size_t> definition_of(std::span<const std::string> file,
                                                                std::size_t line);

}  // namespace scrutineer::node
