// The rows of a table of a trace, before anything is drawn: for the terminal and for Markdown.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "traces/formats/format_list.h"
#include "traces/formats/notes.h"

namespace scrutineer {

/// A lane as a row shows it: two texts, of which a format takes the one it has room for.
struct TableCell {
  std::string text;
  std::string brief;
  int rank = -1;  // as in LaneState
  bool is_up = true;
  bool is_same = false;                // nothing changed
  std::vector<std::string> lost = {};  // as in LaneState; the two texts do not have them
  bool is_long = false;                // of a lane with no short text: see Lane::leading
  bool is_cut = false;                 // a format with little room may cut it to two lines
  bool is_reminder = false;            // the step has not changed it, but the property reads it
  bool is_same_view = false;           // it says only that no visible field has changed
};

/// A delivery between two lanes that are shown.
struct TableArrow {
  std::size_t from = 0;  // positions among the lanes shown
  std::size_t to = 0;
  std::string letter;
};

struct TableRow {
  std::size_t moment = 0;
  std::string action;    // of a delivery with an arrow only the message: "RequestVote t1"
  bool is_wide = false;  // the action may go on over the lanes: none says anything
  std::vector<std::optional<TableCell>> cells;  // empty where nothing is to be said
  std::vector<bool> is_up;                      // by lane shown
  std::optional<TableArrow> arrow;
  std::vector<Note> notes;
  bool is_needed = true;  // by the proof
  bool is_alarm = false;  // decides the property
};

/// The rows that `options` ask for, of the lanes that they ask for.
[[nodiscard]] std::vector<TableRow> table_rows(const Story& story, const RenderOptions& options,
                                               std::string_view message_arrow);

/// How to read the cells: the story's key, or what a cell shows if it is not the whole state.
[[nodiscard]] std::string cells_key(const Story& story, bool is_full, bool is_brief);

/// The lanes that `options` ask for, ascending.
[[nodiscard]] std::vector<std::size_t> shown_lanes(const Story& story,
                                                   const RenderOptions& options);

/// "(steps 2 to 5 of 9, and of the lanes n1, n2)" where `options` leave something out, else empty.
[[nodiscard]] std::string left_out_text(const Story& story, const RenderOptions& options);

}  // namespace scrutineer
