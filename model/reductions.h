// The reductions of a search, by their names: what there is, what is asked for, what is in force.
#pragma once

#include <algorithm>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

namespace scrutineer {

/// What `list reductions` shows.
struct ReductionText {
  std::string_view name;
  std::string_view sentence;
  std::string_view needs = {};  // another reduction, without which this one does not work
};

/// In the order of their protocol's list.
using ReductionNames = std::vector<std::string>;

[[nodiscard]] inline bool has_reduction(const ReductionNames& names, std::string_view name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

/// A reduction's name that the list does not have; `what()` names the nearest and all accepted.
class UnknownReduction : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

/// A reduction that was asked for and is not in force.
struct SwitchedOff {
  std::string name;
  std::string reason;
};

struct ReductionPlan {
  ReductionNames in_force;
  std::vector<SwitchedOff> switched_off;

  /// Takes these out of force, as far as they are in it.
  void switch_off(const std::vector<SwitchedOff>& some) {
    for (const SwitchedOff& one : some) {
      if (std::erase(in_force, one.name) == 0) continue;
      // A remark on a part of it, such as "symmetry in loops", goes with it.
      std::erase_if(switched_off,
                    [&](const auto& part) { return part.name.starts_with(one.name); });
      switched_off.push_back(one);
    }
  }
};

}  // namespace scrutineer
