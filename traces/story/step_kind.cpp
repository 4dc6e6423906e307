#include "traces/story/step_kind.h"

#include <algorithm>

#include "checks/suite/baseline.h"

namespace scrutineer {

std::uint64_t step_kind(std::string action) {
  const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
  std::string kept;
  for (std::size_t k = 0; k < action.size(); ++k) {
    const bool is_name = k > 0 && action[k - 1] == 'n' && is_digit(action[k]);
    if (!is_name) kept += action[k];
  }
  std::sort(kept.begin(), kept.end());
  return text_hash(kept);
}

}  // namespace scrutineer
