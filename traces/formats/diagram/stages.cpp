// The last two stages of `lay_out`: it places the rows, then the messages between them.
#include <tuple>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "traces/formats/diagram/plan.h"

namespace scrutineer::diagram {
namespace {

// A field in words. One that equals the lane's tone needs no name; one that was emptied says so.
std::optional<Word> word_of(const std::string& name, const std::string& text,
                            const std::string* before, const std::string& tone) {
  const bool is_changed = before != nullptr && *before != text;
  if (text.empty()) {
    if (!is_changed) return std::nullopt;
    return Word{"no " + name, false, true};
  }
  if (text == tone) return Word{text, true, is_changed};
  return Word{name + " " + text, false, is_changed};
}

std::vector<Word> words_of(const Story& story, std::size_t lane, std::size_t moment) {
  const LaneState& state = story.moments[moment].lanes[lane];
  const LaneState* before = moment == 0 ? nullptr : &story.moments[moment - 1].lanes[lane];
  std::vector<Word> words;
  const bool is_down = !state.is_up;
  if (is_down) words.push_back({"down", true, before != nullptr && before->is_up});
  for (std::size_t f = 0; f < state.fields.size() && f < story.lanes[lane].fields.size(); ++f) {
    if (is_down && state.fields[f] == "down") continue;  // said already
    const std::string* earlier =
        before != nullptr && f < before->fields.size() ? &before->fields[f] : nullptr;
    const bool is_leading = f < story.lanes[lane].leading.value_or(state.fields.size());
    const bool is_read = f < state.is_read.size() && state.is_read[f];
    if (!is_leading && !is_read && earlier != nullptr && *earlier == state.fields[f]) continue;
    auto word = word_of(story.lanes[lane].fields[f], state.fields[f], earlier, state.tone);
    if (word) words.push_back(*word);
  }
  for (const std::string& entry : state.lost) words.push_back({entry, false, false, true});
  if (words.empty() && !state.brief.empty()) words.push_back({state.brief, false, false});
  return words;
}

// Greedily, as prose is set.
std::vector<std::vector<Word>> set_in_lines(const std::vector<Word>& words, std::size_t columns) {
  std::vector<std::vector<Word>> lines;
  std::size_t used = 0;
  for (const Word& word : words) {
    for (const std::string& piece : wrapped(word.text, columns)) {
      const std::size_t width = columns_of(piece);
      if (lines.empty() || used + 3 + width > columns) {
        lines.emplace_back();
        used = 0;
      }
      used += width + (lines.back().empty() ? 0 : 3);
      lines.back().push_back({piece, word.is_headline, word.is_changed, word.is_lost});
    }
  }
  return lines;
}

int box_height(const std::vector<std::vector<Word>>& lines) {
  return static_cast<int>(lines.size()) * line_height + 8;
}

int boxes_height(const RowDraft& row) {
  int height = dot_height;
  for (const auto& lines : row.boxes) {
    if (!lines.empty()) height = std::max(height, box_height(lines));
  }
  return height;
}

// How far the labels reach below the upper edge of the boxes.
int labels_bottom(const RowDraft& row) {
  std::map<std::size_t, int> bottoms;  // by gap
  for (const LabelDraft& draft : row.labels) {
    const int first = row.has_labels_beside(draft.gap) ? 1 : boxes_height(row) + label_margin;
    int& bottom = bottoms.try_emplace(draft.gap, first).first->second;
    bottom += static_cast<int>(draft.lines.size()) * line_height;
  }
  int lowest = 0;
  for (const auto& [gap, bottom] : bottoms) lowest = std::max(lowest, bottom);
  return lowest;
}

// The text above the boxes where other links fail than before.
std::vector<std::string> strip_lines(const Plan& plan, const RowDraft& draft,
                                     const Diagram& diagram) {
  if (!draft.begins_band) return {};
  const int width = diagram.width - diagram.gutter_width - 16;
  const auto columns = static_cast<std::size_t>(width * 10 / glyph_width_tenths);
  return wrapped("failed links: " + plan.story.moments[draft.moment].failed_links_text, columns);
}

Row placed_row(const Plan& plan, const RowDraft& draft, int top, const Diagram& diagram) {
  const Moment& moment = plan.story.moments[draft.moment];
  const auto strip = static_cast<int>(strip_lines(plan, draft, diagram).size());
  Row row;
  row.moment = draft.moment;
  row.is_needed = is_needed(plan.story, draft.moment);
  row.is_fault = moment.is_fault;
  row.is_decisive = decisive_moment(plan.story) == draft.moment;
  row.boxes_top = top + row_padding + (strip == 0 ? 0 : strip * line_height + 5);
  row.boxes_bottom = row.boxes_top + boxes_height(draft);
  // Below the labels, which an arrow from the dot would cross out otherwise.
  row.dot_y = row.boxes_top + std::max(dot_height / 2, labels_bottom(draft) - 3);
  row.action = block_at(gutter_margin, row.boxes_top + 4, draft.action);
  row.remarks = block_at(gutter_margin, row.action.area.bottom() + 2, draft.remarks);
  const int floors = std::max(row.boxes_bottom + (draft.labels.empty() ? 0 : send_margin),
                              row.boxes_top + labels_bottom(draft));
  const int bottom = std::max(floors, row.remarks.area.bottom()) + row_padding;
  row.area = {0, top, diagram.width, bottom - top};
  return row;
}

void place_boxes(const Plan& plan, const RowDraft& draft, const Row& row, Diagram& diagram) {
  const Moment& moment = plan.story.moments[draft.moment];
  for (std::size_t c = 0; c < draft.boxes.size(); ++c) {
    if (draft.boxes[c].empty()) continue;
    const LaneState& state = moment.lanes[plan.lanes[c]];
    StateBox box;
    box.column = c;
    box.moment = draft.moment;
    box.area = {diagram.columns[c].x - plan.box_width / 2, row.boxes_top, plan.box_width,
                box_height(draft.boxes[c])};
    box.lines = draft.boxes[c];
    box.rank = state.rank;
    box.is_up = state.is_up;
    box.is_actor = moment.actor == plan.lanes[c];
    box.is_changed = state.is_changed;
    diagram.boxes.push_back(box);
  }
}

// One bar for all moments in which nothing changes that a bar shows.
void place_bars(const Plan& plan, Diagram& diagram) {
  for (std::size_t c = 0; c < plan.lanes.size(); ++c) {
    int top = diagram.head_height;
    for (std::size_t r = 0; r < diagram.rows.size(); ++r) {
      const LaneState& state = plan.story.moments[diagram.rows[r].moment].lanes[plan.lanes[c]];
      const bool is_last = r + 1 == diagram.rows.size();
      if (!is_last) {
        const LaneState& next = plan.story.moments[diagram.rows[r + 1].moment].lanes[plan.lanes[c]];
        if (next.rank == state.rank && next.is_up == state.is_up) continue;
      }
      const int bottom =
          is_last ? diagram.rows[r].area.bottom() : diagram.rows[r + 1].boxes_top + 4;
      diagram.bars.push_back({c, top, bottom, state.rank, state.is_up});
      top = bottom;
    }
  }
}

void place_bands(const Plan& plan, Diagram& diagram) {
  for (std::size_t r = 0; r < diagram.rows.size(); ++r) {
    const Row& row = diagram.rows[r];
    const std::string& links = plan.story.moments[row.moment].failed_links_text;
    if (links.empty()) continue;
    if (plan.rows[r].begins_band) {
      const int left = diagram.gutter_width;
      Band band;
      band.area = {left, row.area.y, diagram.width - left, 0};
      band.text = block_at(left + 8, row.area.y + 4, strip_lines(plan, plan.rows[r], diagram));
      diagram.bands.push_back(band);
    }
    Area& area = diagram.bands.back().area;
    area.height = row.area.bottom() - area.y;
  }
}

}  // namespace

TextBlock block_at(int x, int y, const std::vector<std::string>& lines) {
  std::size_t widest = 0;
  for (const std::string& line : lines) widest = std::max(widest, columns_of(line));
  const int height = static_cast<int>(lines.size()) * line_height;
  return {{x, y, text_width(widest), height}, lines};
}

std::vector<std::vector<Word>> box_lines(const Plan& plan, std::size_t lane, std::size_t moment) {
  return set_in_lines(words_of(plan.story, lane, moment), plan.is_wide() ? 17 : 22);
}

void place_rows(const Plan& plan, Diagram& diagram) {
  int top = diagram.head_height;
  for (const RowDraft& draft : plan.rows) {
    diagram.rows.push_back(placed_row(plan, draft, top, diagram));
    place_boxes(plan, draft, diagram.rows.back(), diagram);
    top = diagram.rows.back().area.bottom();
  }
  diagram.height = top;
  place_bars(plan, diagram);
  place_bands(plan, diagram);
}

namespace {

// How the message that `moment` sends fares, as far as its label tells. What is lost later, or
// delivered after the last moment shown, has an arrow to somewhere, and the label of any other.
Fate label_fate(const Transit& transit, std::size_t moment) {
  if (moment != transit.sent) return Fate::again;
  if (!transit.delivered.empty()) return Fate::delivered;
  if (transit.lost) return *transit.lost == moment ? Fate::lost : Fate::delivered;
  return Fate::open;
}

// To the left only if the receiver is there; a message to oneself goes right where there is room.
bool goes_left(std::size_t from, std::size_t to, std::size_t columns) {
  return to == from ? from + 1 == columns && from > 0 : to < from;
}

std::size_t label_columns(const Plan& plan) { return plan.is_wide() ? 11 : 18; }

std::size_t longest_word(const std::string& text) {
  std::size_t longest = 0;
  std::size_t begin = 0;
  while (begin < text.size()) {
    const std::size_t end = std::min(text.find(' ', begin), text.size());
    longest = std::max(longest, columns_of(text.substr(begin, end - begin)));
    begin = end + 1;
  }
  return longest;
}

// What stands behind a stub.
std::string receivers(const Story& story, const std::vector<std::size_t>& transits, Fate fate) {
  std::vector<std::string> names;
  for (const std::size_t t : transits) names.push_back(story.lanes[story.transits[t].to].name);
  return fmt::format("{}{}", fmt::join(names, ", "), fate == Fate::again ? " again" : "");
}

const Row* row_of(const Diagram& diagram, const Plan& plan, std::size_t moment) {
  return plan.is_shown(moment) ? &diagram.rows[moment - plan.first] : nullptr;
}

const StateBox* box_of(const Diagram& diagram, std::size_t column, std::size_t moment) {
  for (const StateBox& box : diagram.boxes) {
    if (box.column == column && box.moment == moment) return &box;
  }
  return nullptr;
}

// Where an arrow leaves a lane at a moment.
Point departure(const Diagram& diagram, const Row& row, std::size_t column) {
  const StateBox* box = box_of(diagram, column, row.moment);
  const int y = box != nullptr ? box->area.bottom() : row.dot_y;
  return {diagram.columns[column].x, y};
}

// Where an arrow that comes from the left (or right) meets a lane at a moment.
Point arrival(const Diagram& diagram, const Row& row, std::size_t column, bool is_from_left) {
  const StateBox* box = box_of(diagram, column, row.moment);
  const int side = is_from_left ? -1 : 1;
  const int x = diagram.columns[column].x;
  if (box != nullptr) return {x + side * 10, box->area.y};
  return {x + side * 6, row.dot_y};
}

class Messages {
 public:
  Messages(const Plan& plan, Diagram& diagram) : plan_(plan), diagram_(diagram) {}

  void place() {
    for (const RowDraft& draft : plan_.rows) place_labels(draft);
    for (std::size_t t = 0; t < plan_.story.transits.size(); ++t) place_arrows(t);
  }

 private:
  void place_labels(const RowDraft& draft) {
    const Row& row = *row_of(diagram_, plan_, draft.moment);
    std::map<std::size_t, int> next_line;  // by gap
    for (const LabelDraft& one : draft.labels) {
      const bool is_beside = draft.has_labels_beside(one.gap);
      const int first = is_beside ? row.boxes_top + 1 : row.boxes_bottom + label_margin;
      int& y = next_line.try_emplace(one.gap, first).first->second;
      const std::size_t column = one.sender();
      const int edge = edge_of(draft, column, is_beside);
      const int distance = edge + (one.has_stub ? stub_width + 7 : 8);
      const int axis = diagram_.columns[column].x;
      Label label;
      label.text = block_at(axis + distance, y, one.lines);
      if (one.is_left) label.text.area.x = axis - distance - label.text.area.width;
      label.is_left = one.is_left;
      label.fate = one.fate;
      label.moment = draft.moment;
      label.transits = one.transits;
      label.is_needed = is_needed(plan_.story, draft.moment);
      if (one.has_stub) {
        const int middle = y + line_height / 2 + 1;
        const int side = one.is_left ? -1 : 1;
        diagram_.arrows.push_back({one.transits[0],
                                   one.fate,
                                   {axis + side * edge, middle},
                                   {axis + side * (edge + stub_width), middle},
                                   draft.moment,
                                   label.is_needed});
      }
      y += label.text.area.height;
      diagram_.labels.push_back(std::move(label));
    }
  }

  // How far what stands at the sender reaches from its axis.
  [[nodiscard]] int edge_of(const RowDraft& draft, std::size_t column, bool is_beside) const {
    return is_beside && !draft.boxes[column].empty() ? plan_.box_width / 2 : 6;
  }

  void place_arrows(std::size_t t) {
    const Transit& transit = plan_.story.transits[t];
    const auto from = plan_.column_of(transit.from);
    const auto to = plan_.column_of(transit.to);
    if (!from || !to || transit.sent > plan_.last) return;
    const Row* sent = row_of(diagram_, plan_, transit.sent);
    const Point start = sent != nullptr ? departure(diagram_, *sent, *from)
                                        : Point{diagram_.columns[*from].x, diagram_.head_height};
    for (std::size_t d = 0; d < transit.delivered.size(); ++d) {
      const Fate fate = d == 0 ? Fate::delivered : Fate::duplicate;
      place_arrow(t, fate, start, *from, *to, transit.delivered[d]);
    }
    const bool is_lost_later =
        transit.delivered.empty() && transit.lost && *transit.lost > transit.sent;
    if (is_lost_later) place_arrow(t, Fate::lost, start, *from, *to, *transit.lost);
  }

  void place_arrow(std::size_t t, Fate fate, Point start, std::size_t from, std::size_t to,
                   std::size_t moment) {
    if (moment < plan_.first) return;
    const Transit& transit = plan_.story.transits[t];
    const bool is_leftward = goes_left(from, to, plan_.lanes.size());
    const int receiver = diagram_.columns[to].x;
    const int gap = receiver + (is_leftward ? plan_.pitch / 2 : -plan_.pitch / 2);
    const Row* row = row_of(diagram_, plan_, moment);
    Arrow arrow{t, fate, start, {}, moment, true};
    if (row == nullptr) {
      arrow.fate = Fate::beyond;
      arrow.to = {gap, diagram_.height};
    } else if (fate == Fate::lost) {
      arrow.to = {gap, row->dot_y};
    } else {
      arrow.to = arrival(diagram_, *row, to, !is_leftward);
    }
    arrow.is_needed = is_needed(plan_.story, transit.sent) &&
                      (fate == Fate::lost || is_needed(plan_.story, moment));
    diagram_.arrows.push_back(arrow);
  }

  const Plan& plan_;
  Diagram& diagram_;
};

}  // namespace

std::vector<LabelDraft> label_drafts(const Plan& plan, std::size_t moment) {
  const Story& story = plan.story;
  // By gap, side and text; what is the same for several receivers is said once.
  std::map<std::tuple<std::size_t, bool, std::string>, std::map<Fate, std::vector<std::size_t>>>
      groups;
  for (const std::size_t t : story.moments[moment].sent) {
    const Transit& transit = story.transits[t];
    const auto from = plan.column_of(transit.from);
    const auto to = plan.column_of(transit.to);
    if (!from || !to) continue;
    const bool is_left = goes_left(*from, *to, plan.lanes.size());
    groups[{is_left ? *from : *from + 1, is_left, transit.label}][label_fate(transit, moment)]
        .push_back(t);
  }
  std::vector<LabelDraft> drafts;
  for (const auto& [key, fates] : groups) {
    const auto& [gap, is_left, label] = key;
    LabelDraft heading{gap, is_left, false, fates.begin()->first, {}, {}};
    heading.lines = wrapped(label, std::max(longest_word(label), label_columns(plan)));
    for (const auto& [fate, transits] : fates) {
      heading.transits.insert(heading.transits.end(), transits.begin(), transits.end());
    }
    drafts.push_back(std::move(heading));
    for (const auto& [fate, transits] : fates) {
      if (fate == Fate::delivered) continue;  // its arrow tells the receiver
      drafts.push_back({gap, is_left, true, fate, transits, {}});
      drafts.back().lines = wrapped(receivers(story, transits, fate), label_columns(plan) - 2);
    }
  }
  return drafts;
}

void place_messages(const Plan& plan, Diagram& diagram) { Messages(plan, diagram).place(); }

}  // namespace scrutineer::diagram
