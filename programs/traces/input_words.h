// The inputs of the runtimes for Go, Python and Java have short names, which users may type. A list
// of steps says instead what happens.
#pragma once

#include <string>

namespace scrutineer::node {

/// Returns "the timer of node.go:31 (2s) fires" for "wake" and for "wake_2", if the step's note
/// names that timer. An unknown name comes back unchanged, since the adapter may have chosen it.
[[nodiscard]] std::string input_words(const std::string& name, const std::string& note);

}  // namespace scrutineer::node
