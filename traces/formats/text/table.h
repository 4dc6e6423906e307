// The table of the terminal view: a row a step, a column a lane, an arrow for every delivery.
//
//   step  action           n1                     n2                     n3
//      1  Timeout(n1)      candidate t1 >n1 {n1}  |                      |
//         sends RequestVote t1: a>n2 arrives at 2, b>n3 still in flight at the end
//      2  RequestVote t1   a ------------------>  follower t1 >n1        |
//
// The arrow runs within the row of the delivery, from the sender's column to the receiver's; the
// letter at its tail leads back to the row of the sending, which in turn tells the fate of every
// message ahead. Rejected: slanted arrows over several rows (unreadable beyond two at a time), and
// a margin of connectors beside the table (wide, and it says nothing about who speaks to whom).
//
// The words of a lane shrink with the room: words, letters, letters over several lines, and at last
// the action on a line of its own. A lane without letters shows what changed, in two lines at most.
// Its second line may run across the lanes beside it, because most steps change only one.
//
// The last row adds the members that the property reads. Beyond 90 characters, a message of
// real code loses its longest members that have one value in the whole trace. Flags and the member
// `reply` always stay, and a long string is cut.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "traces/formats/format_list.h"
#include "traces/formats/table_rows.h"

namespace scrutineer {

struct TextTable {
  std::string text;            // ends with a newline
  bool is_brief = false;       // its lanes speak in letters
  bool is_cut = false;         // a cell lacks its end
  bool has_same_view = false;  // a cell says that no visible field has changed
};

/// The table of the moments, lanes and notes that `options` ask for; no line is wider than
/// `options.columns` unless a lane's shortest form or the longest action needs more.
[[nodiscard]] TextTable text_table(const Story& story, const RenderOptions& options);

// -------------------------------------------------------------------------------------------------
// How wide the columns of the terminal's table are, and in how many words its lanes speak.

struct TextLayout {
  static constexpr std::size_t step_width = 6;  // "   4~ "

  bool is_brief = false;
  bool is_action_above = false;  // on a line of its own
  std::size_t action_width = 6;
  std::size_t gap = 3;              // between lanes; an arrow's head needs it
  std::vector<std::size_t> widths;  // of the lanes

  [[nodiscard]] std::size_t lane_begin(std::size_t lane) const;
  [[nodiscard]] std::size_t total() const { return lane_begin(widths.size()) - gap; }
  /// The lines of a cell in its lane.
  [[nodiscard]] std::vector<std::string> lines_of(const TableCell& cell, std::size_t lane) const;
};

/// The first of these that fits into `columns`, or else the last: words, letters, letters over
/// several lines, and the same with the action on a line of its own.
[[nodiscard]] TextLayout layout_for(const std::vector<TableRow>& rows,
                                    const std::vector<std::string>& names, std::size_t columns);

}  // namespace scrutineer
