// Builds the last lines that `sweep` and `simulate` print.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/report/text.h"
#include "checks/subject/subject.h"
#include "model/user_text.h"
#include "traces/text/amounts.h"

namespace scrutineer {

inline constexpr std::size_t label_width = 13;

/// Returns a line with the text in a column beside the label; "" if the text is empty.
[[nodiscard]] inline std::string labelled(std::string_view label, const std::string& text) {
  return text.empty() ? "" : fmt::format("{:<{}}{}\n", label, label_width, printable(text));
}

/// Lists violations as in "vote_once in 4 steps, no_panic in 9 steps". A property may have several
/// causes, and only its first one is listed.
class ViolationList {
 public:
  void add(const CheckedProperty& one, std::string_view suffix = "") {
    if (!named_.insert(one.name).second) return;
    parts_.push_back(violation_text(one) + std::string(suffix));
  }
  void leave_out(const CheckedProperty& one) { named_.insert(one.name); }

  [[nodiscard]] std::string text() const { return fmt::to_string(fmt::join(parts_, ", ")); }

 private:
  std::set<std::string> named_;
  std::vector<std::string> parts_;
};

}  // namespace scrutineer
