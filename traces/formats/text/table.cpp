#include "traces/formats/text/table.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "traces/formats/table_rows.h"
#include "traces/formats/text/line.h"

namespace scrutineer {
namespace {

Ink ink_of(const TableCell& cell) {
  if (cell.is_same) return Ink::faint;
  if (!cell.is_up) return Ink::down;
  return cell.rank == 2 ? Ink::top : cell.rank == 1 ? Ink::rising : Ink::plain;
}

Ink ink_of(Note::Kind kind) {
  switch (kind) {
    case Note::Kind::message: return Ink::message;
    case Note::Kind::link: return Ink::down;
    case Note::Kind::log:
    case Note::Kind::property: return Ink::faint;
    case Note::Kind::alarm: return Ink::alarm;
    case Note::Kind::remark: break;
  }
  return Ink::plain;
}

// A step that the proof does not need is faint as a whole.
Ink ink_in(const TableRow& row, Ink usual) { return row.is_needed ? usual : Ink::faint; }

// Takes one line from `text`. It ends at a comma if it can, else at a space, else within a word.
std::string taken_line(std::string_view& text, std::size_t width) {
  std::size_t end = fitting_size(text, width);
  if (end < text.size()) {
    const std::size_t comma = text.rfind(", ", end);
    end = comma != text.npos ? comma : std::min(end, text.rfind(' ', end));
  }
  const std::string line(text.substr(0, end));
  text.remove_prefix(std::min(text.size(), text.find_first_not_of(", ", end)));
  return line;
}

class Drawing {
 public:
  Drawing(TextLayout layout, const RenderOptions& options)
      : layout_(std::move(layout)), options_(options), glyphs_(glyphs(options.use_unicode)) {}

  void draw_head(const std::vector<std::string>& names) {
    TextLine line;
    line.put(0, "step", Ink::strong);
    line.put(TextLayout::step_width, "action", Ink::strong);
    if (layout_.is_action_above) finish(line);
    for (std::size_t lane = 0; lane < names.size(); ++lane) {
      line.put(layout_.lane_begin(lane), names[lane], Ink::strong);
    }
    finish(line);
  }

  /// A bracket stands before the rows that repeat, from this one on.
  void begin_bracket() { bracket_ = glyphs_.first_repeated; }
  void end_bracket() {
    bracket_ = glyphs_.last_repeated;
    TextLine line;
    line.put(1, fmt::format("{0}{0}{0}", glyphs_.line), Ink::alarm);
    line.append(" and again", Ink::alarm);
    finish(line);
  }

  void draw(const TableRow& row) {
    std::vector<std::vector<std::string>> cells, on_arrow;
    std::size_t height = 1;
    for (std::size_t lane = 0; lane < row.cells.size(); ++lane) {
      cells.emplace_back();
      if (row.cells[lane]) cells[lane] = layout_.lines_of(*row.cells[lane], lane);
      if (cells[lane].size() > 1 && row.cells[lane]->is_cut) cells[lane] = two_lines(row, lane);
      has_same_view_ |= cells[lane].size() == 1 && row.cells[lane]->is_same_view;
      on_arrow.push_back(cells[lane]);
      if (row.arrow && row.cells[lane] && row.cells[lane]->is_reminder) {  // goes below the arrow
        cells[lane].insert(cells[lane].begin(), "");
        on_arrow[lane].clear();
      }
      height = std::max(height, cells[lane].size());
    }
    TextLine line;
    draw_step(line, row);
    if (layout_.is_action_above) finish(line);
    for (std::size_t y = 0; y < height; ++y) {
      if (y > 0) draw_lanes(line, row);  // below the texts, which may cross them
      for (std::size_t lane = 0; lane < cells.size(); ++lane) {
        if (y >= cells[lane].size()) continue;
        draw_cell(line, row, lane, cells[lane][y]);
      }
      if (y == 0 && row.arrow) draw_arrow(line, row, on_arrow);
      if (y == 0) draw_lanes(line, row);
      finish(line);
    }
    draw_notes(row);
  }

  [[nodiscard]] const std::string& text() const { return text_; }
  [[nodiscard]] bool is_cut() const { return is_cut_; }
  [[nodiscard]] bool has_same_view() const { return has_same_view_; }

 private:
  // The second line may reach the next cell of the row; that of a lone cell may also begin earlier.
  [[nodiscard]] std::vector<std::string> two_lines(const TableRow& row, std::size_t lane) {
    std::size_t begin = TextLayout::step_width;
    std::size_t end = right_edge();
    for (std::size_t other = 0; other < row.cells.size(); ++other) {
      if (!row.cells[other] || other == lane) continue;
      begin = layout_.lane_begin(lane);
      if (other > lane) end = std::min(end, layout_.lane_begin(other) - 2);
    }
    std::string_view rest = row.cells[lane]->brief;
    const std::string first = taken_line(rest, layout_.widths[lane]);
    is_cut_ |= columns_of(rest) > end - begin;
    return {first, cut_to(rest, end - begin)};
  }
  [[nodiscard]] std::size_t right_edge() const {
    return std::max(options_.columns, layout_.total());
  }

  void finish(TextLine& line) {
    if (!bracket_.empty()) line.put(0, std::exchange(bracket_, glyphs_.lane), Ink::alarm);
    text_ += line.rendered(options_.use_color);
    line = {};
  }

  // `text`: one line of the cell.
  void draw_cell(TextLine& line, const TableRow& row, std::size_t lane,
                 std::string_view text) const {
    const std::size_t begin = std::min(layout_.lane_begin(lane), right_edge() - columns_of(text));
    if (columns_of(text) > layout_.widths[lane]) {
      line.put(begin - 1, std::string(columns_of(text) + 2, ' '));
    }
    line.put(begin, text, ink_in(row, ink_of(*row.cells[lane])));
    for (const std::string& entry : row.cells[lane]->lost) {
      const std::string marked = struck_text(entry);
      for (auto at = text.find(marked); at != text.npos; at = text.find(marked, at + 1)) {
        line.put(begin + columns_of(text.substr(0, at)), marked, Ink::struck);
      }
    }
  }

  // An action that has its own line may need several.
  void draw_step(TextLine& line, const TableRow& row) {
    line.put(0, fmt::format("{:>4}", row.moment),
             ink_in(row, row.is_alarm ? Ink::alarm : Ink::strong));
    if (row.is_alarm) {
      line.append(glyphs_.alarm, Ink::alarm);
    } else if (!row.is_needed) {
      line.append(glyphs_.unneeded, Ink::faint);
    }
    const Ink ink = ink_in(row, row.is_alarm ? Ink::alarm : Ink::plain);
    std::string_view rest = row.action;
    while (layout_.is_action_above && TextLayout::step_width + columns_of(rest) > right_edge()) {
      line.put(TextLayout::step_width, taken_line(rest, right_edge() - TextLayout::step_width),
               ink);
      finish(line);
    }
    line.put(TextLayout::step_width, rest, ink);
    if (row.is_wide) line.append("  ");
  }

  // The letter stands in the sender's lane, or beside its text if the row has one.
  void draw_arrow(TextLine& line, const TableRow& row,
                  const std::vector<std::vector<std::string>>& cells) const {
    const auto [from, to, letter] = *row.arrow;
    const std::size_t size = columns_of(letter);
    const std::size_t tail = layout_.lane_begin(from);
    const std::size_t head = layout_.lane_begin(to);
    const bool is_right = from < to;
    std::size_t at = tail;
    if (!cells[from].empty()) {
      at = is_right ? tail + columns_of(cells[from][0]) + 1 : tail - size - 1;
    }
    const std::size_t begin =
        is_right ? at + size + 1 : head + (cells[to].empty() ? 1 : columns_of(cells[to][0])) + 1;
    const std::size_t end = is_right ? head - 2 : at - 2;
    const Ink ink = ink_in(row, Ink::message);
    for (std::size_t column = begin; column <= end; ++column) {
      if (!is_text(row, cells, column)) line.put(column, glyphs_.line, ink);
    }
    for (std::size_t lane = std::min(from, to) + 1; lane < std::max(from, to); ++lane) {
      if (cells[lane].empty()) line.put(layout_.lane_begin(lane), glyphs_.crossing, ink);
    }
    line.put(at, letter, ink);
    line.put(is_right ? end : begin, is_right ? glyphs_.right : glyphs_.left, ink);
  }

  // Whether a lane that the arrow crosses has its text there, or a space beside it.
  [[nodiscard]] bool is_text(const TableRow& row,
                             const std::vector<std::vector<std::string>>& cells,
                             std::size_t column) const {
    for (std::size_t lane = 0; lane < cells.size(); ++lane) {
      if (cells[lane].empty() || lane == row.arrow->from || lane == row.arrow->to) continue;
      const std::size_t begin = layout_.lane_begin(lane);
      if (column + 1 >= begin && column <= begin + columns_of(cells[lane][0])) return true;
    }
    return false;
  }

  void draw_lanes(TextLine& line, const TableRow& row) const {
    for (std::size_t lane = 0; lane < row.cells.size(); ++lane) {
      const bool is_up = row.is_up[lane];
      line.underlay(layout_.lane_begin(lane), is_up ? glyphs_.lane : glyphs_.down_lane,
                    is_up ? Ink::faint : Ink::down);
    }
  }

  void draw_notes(const TableRow& row) {
    constexpr std::size_t indent = TextLayout::step_width;
    for (const Note& note : row.notes) {
      for (TextLine& line : wrapped(note.text, indent, indent + 2, options_.columns,
                                    ink_in(row, ink_of(note.kind)))) {
        finish(line);
      }
    }
  }

  TextLayout layout_;
  const RenderOptions& options_;
  const Glyphs& glyphs_;
  std::string_view bracket_;  // of the next line
  std::string text_;
  bool is_cut_ = false;
  bool has_same_view_ = false;
};

}  // namespace

TextTable text_table(const Story& story, const RenderOptions& options) {
  auto rows = table_rows(story, options, glyphs(options.use_unicode).arrow);
  for (TableRow& row : rows) {
    for (std::optional<TableCell>& cell : row.cells) {
      if (!cell) continue;
      cell->text = with_lost(cell->text, cell->lost);
      cell->brief = with_lost(cell->brief, cell->lost);
    }
  }
  std::vector<std::string> names;
  for (const std::size_t lane : shown_lanes(story, options)) {
    names.push_back(story.lanes[lane].name);
  }
  const TextLayout layout = layout_for(rows, names, options.columns);
  Drawing drawing(layout, options);
  drawing.draw_head(names);
  for (const TableRow& row : rows) {
    const bool is_first = &row == &rows.front() || !story.repeats(row.moment - 1);
    if (story.repeats(row.moment) && is_first) drawing.begin_bracket();
    drawing.draw(row);
    if (story.repeats(row.moment) && row.moment == story.length()) drawing.end_bracket();
  }
  return {drawing.text(), layout.is_brief, drawing.is_cut(), drawing.has_same_view()};
}

namespace {

// A text broken at spaces, but never within braces.
std::vector<std::string> pieces_of(const std::string& text, std::size_t width) {
  std::vector<std::string> words(1);
  int depth = 0;
  for (const char c : text) {
    depth += (c == '{' ? 1 : 0) - (c == '}' ? 1 : 0);
    if (c == ' ' && depth == 0) {
      words.emplace_back();
    } else {
      words.back() += c;
    }
  }
  std::vector<std::string> lines;
  for (const std::string& word : words) {
    if (!lines.empty() && columns_of(lines.back()) + 1 + columns_of(word) <= width) {
      lines.back() += " " + word;
    } else {
      lines.push_back(word);
    }
  }
  return lines;
}

// An arrow whose sender's lane has a text as well leaves from beside that text.
std::size_t gap_for(const std::vector<TableRow>& rows) {
  std::size_t gap = 3;
  for (const TableRow& row : rows) {
    if (!row.arrow || !row.cells[row.arrow->from] || row.cells[row.arrow->from]->is_reminder)
      continue;
    gap = std::max(gap, 4 + columns_of(row.arrow->letter));
  }
  return gap;
}

TextLayout one_line_layout(const std::vector<TableRow>& rows, const std::vector<std::string>& names,
                           bool is_brief) {
  TextLayout layout;
  layout.is_brief = is_brief;
  layout.gap = gap_for(rows);
  for (const std::string& name : names) layout.widths.push_back(columns_of(name));
  for (const TableRow& row : rows) {
    if (!row.is_wide) layout.action_width = std::max(layout.action_width, columns_of(row.action));
    for (std::size_t lane = 0; lane < names.size(); ++lane) {
      if (!row.cells[lane]) continue;
      const std::string& text = is_brief ? row.cells[lane]->brief : row.cells[lane]->text;
      layout.widths[lane] = std::max(layout.widths[lane], columns_of(text));
    }
  }
  return layout;
}

// Lanes of one width, their texts over several lines where they must be.
TextLayout stacked_layout(TextLayout layout, const std::vector<TableRow>& rows,
                          const std::vector<std::string>& names, std::size_t columns,
                          bool is_action_above) {
  layout.is_action_above = is_action_above;
  std::size_t least = 2;
  for (const std::string& name : names) least = std::max(least, columns_of(name));
  for (const TableRow& row : rows) {
    for (const auto& cell : row.cells) {
      if (!cell) continue;
      if (cell->is_long) {
        constexpr std::size_t head_max = 16;  // "pre-candidate t1"
        std::string_view text = cell->brief;
        text = text.substr(0, text.find(','));
        least = std::max(least, columns_of(taken_line(text, head_max)));
        continue;
      }
      for (const std::string& piece : pieces_of(cell->brief, 0)) {
        least = std::max(least, columns_of(piece));
      }
    }
  }
  const std::size_t begin = layout.lane_begin(0);
  const std::size_t room = columns + layout.gap > begin ? columns + layout.gap - begin : 0;
  const std::size_t each = std::max(room / layout.widths.size(), least + layout.gap);
  std::fill(layout.widths.begin(), layout.widths.end(), each - layout.gap);
  return layout;
}

}  // namespace

std::size_t TextLayout::lane_begin(std::size_t lane) const {
  std::size_t column = step_width + (is_action_above ? 0 : action_width + 2);
  for (std::size_t before = 0; before < lane; ++before) column += widths[before] + gap;
  return column;
}

std::vector<std::string> TextLayout::lines_of(const TableCell& cell, std::size_t lane) const {
  if (!is_brief) return {cell.text};
  if (!cell.is_long) return pieces_of(cell.brief, widths[lane]);
  std::vector<std::string> lines;
  for (std::string_view rest = cell.brief; !rest.empty();) {
    lines.push_back(taken_line(rest, widths[lane]));
  }
  return lines;
}

TextLayout layout_for(const std::vector<TableRow>& rows, const std::vector<std::string>& names,
                      std::size_t columns) {
  for (const bool is_brief : {false, true}) {
    TextLayout layout = one_line_layout(rows, names, is_brief);
    if (layout.total() <= columns) return layout;
  }
  const TextLayout brief = one_line_layout(rows, names, true);
  TextLayout layout = stacked_layout(brief, rows, names, columns, false);
  return layout.total() <= columns ? layout : stacked_layout(brief, rows, names, columns, true);
}

}  // namespace scrutineer
