// What a verdict rests on beside its bounds, if Scrutineer cannot see inside the rules. The subject
// supplies it, and reports print it.
#pragma once

#include <set>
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

  /// The choices that the node program has made in one way only, although there were others.
  [[nodiscard]] virtual const std::set<std::string>& fixed_choices() const = 0;

  /// What helps if a search is too large.
  struct Remedy {
    std::string_view bounds;  // "max_term and max_entries"
    bool may_cover = true;
  };
  [[nodiscard]] virtual Remedy remedy() const = 0;
};

/// Names the choices for a report; empty if there are none. A choice may end with " at PLACE". A
/// brief text has every kind of choice, but only the first places of each.
[[nodiscard]] std::string fixed_choices_text(const std::set<std::string>& choices, bool is_brief);

}  // namespace scrutineer
