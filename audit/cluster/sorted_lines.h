// Lines with the same time that are no longer in their order: "sort" puts them by their letters,
// and some exports put the newest time first but leave lines of one time as they were.
//
// Raft tells what was first: terms grow, and who leads has stood before. A log that breaks this
// within one time, and whose lines of one time are sorted, is put in the order that Raft has. What
// came first remains a guess, so nothing that rests on it counts against a server.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "audit/reading/stamp.h"

namespace scrutineer::audit {

struct ClusterNode;
struct Logs;

/// Looks at the lines of a log, one by one.
class LineSorting {
 public:
  void see(std::string_view line, Time time);
  /// Whether all lines are in the order of their letters, as a log can be by chance.
  [[nodiscard]] bool can_be_sorted() const {
    constexpr int asked = 5;
    return pairs_ >= asked && (unsorted_ == 0 || unsorted_words_ == 0);
  }
  /// The same, and that is no chance: many lines have the time of the one before them.
  [[nodiscard]] bool is_sorted() const {
    constexpr int asked = 10;
    return ties_ >= asked && can_be_sorted();
  }

 private:
  std::string last_;
  Time time_ = no_time;
  int pairs_ = 0;
  int ties_ = 0;
  int unsorted_ = 0;        // by their bytes
  int unsorted_words_ = 0;  // as most locales sort, which pass over what is no letter
};

/// Puts facts in the order of their times and of Raft, where the log has lost it.
void order_sorted_lines(const Logs& logs, ClusterNode& node);

/// Finds out whether somebody chose lines, as `grep "became leader"` does: then others are missing
/// that prove nothing by that.
void distrust_chosen_lines(const Logs& logs, ClusterNode& node);

/// Moves the line of a start before that of the state it begins in (`LogFormat::has_late_start`).
void put_starts_first(const Logs& logs, ClusterNode& node);

}  // namespace scrutineer::audit
