// The inputs of the runtimes for Go, Python and Java have short names, which users may type. A list
// of steps says instead what happens.
#pragma once

#include <string>

namespace scrutineer::node {

/// Returns "a timer fires" for "wake" and for "wake_2". Any other name comes back unchanged, since
/// the user's adapter may have chosen it.
[[nodiscard]] std::string input_words(const std::string& name);

}  // namespace scrutineer::node
