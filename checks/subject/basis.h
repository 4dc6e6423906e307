// What a verdict rests on beside its bounds, if Scrutineer cannot see inside the rules. The subject
// supplies it, and reports print it.
#pragma once

#include <string>
#include <string_view>

#include <nlohmann/json_fwd.hpp>

namespace scrutineer {

struct OutcomeSummary;

/// Immutable; any thread.
class Basis {
 public:
  virtual ~Basis() = default;

  /// Lines of a report. `is_brief`: nothing is said to hold, so little rests on them.
  [[nodiscard]] virtual std::string text(bool is_brief) const = 0;
  /// Adds its members to the result of this outcome.
  virtual void add_to(nlohmann::ordered_json& result, const OutcomeSummary& outcome) const = 0;

  /// What helps if a search is too large.
  struct Remedy {
    std::string_view bounds;  // "max_term and max_entries"
    bool may_cover = true;
  };
  [[nodiscard]] virtual Remedy remedy() const = 0;
};

}  // namespace scrutineer
