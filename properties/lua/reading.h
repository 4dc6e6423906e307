// What an expression says of a state.
#pragma once

#include <string>

namespace scrutineer {

/// Its value for each choice of nodes, "n1 2, n2 0"; of a truth, the choices of which it is true:
/// "n1, n3".
struct Reading {
  std::string text;
  bool is_true = false;  // a truth, and true of somebody
  bool operator==(const Reading&) const = default;
};

}  // namespace scrutineer
