#include "traces/formats/table_rows.h"

#include <algorithm>
#include <span>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace scrutineer {
namespace {

class Rows {
 public:
  Rows(const Story& story, const RenderOptions& options, std::string_view message_arrow)
      : story_(story),
        options_(options),
        first_(options.first(story)),
        note_options_{message_arrow, options.is_full, first_},
        lanes_(shown_lanes(story, options)) {}

  [[nodiscard]] TableRow row(std::size_t k) const {
    const Moment& moment = story_.moments[k];
    TableRow row;
    row.moment = k;
    row.action = moment.caption();
    row.is_needed = is_needed(story_, k);
    row.is_wide = !moment.actor || !place_of(*moment.actor);
    take_arrow(row, moment);
    for (const std::size_t lane : lanes_) {
      row.cells.push_back(cell(k, lane));
      row.is_up.push_back(moment.lanes[lane].is_up);
      row.is_wide = row.is_wide && !row.cells.back();
    }
    row.notes = notes_on(story_, k, note_options_);
    row.is_alarm = std::any_of(row.notes.begin(), row.notes.end(),
                               [](const Note& note) { return note.kind == Note::Kind::alarm; });
    return row;
  }

 private:
  [[nodiscard]] std::optional<std::size_t> place_of(std::size_t lane) const {
    const auto found = std::find(lanes_.begin(), lanes_.end(), lane);
    if (found == lanes_.end()) return std::nullopt;
    return static_cast<std::size_t>(found - lanes_.begin());
  }

  void take_arrow(TableRow& row, const Moment& moment) const {
    if (moment.delivered.size() != 1) return;
    const Transit& transit = story_.transits[moment.delivered[0]];
    const auto from = place_of(transit.from);
    const auto to = place_of(transit.to);
    if (!from || !to || *from == *to) return;
    row.arrow = TableArrow{*from, *to, letter_of(moment.delivered[0])};
    row.action =
        transit.label + (moment.is_fault && !moment.lanes[transit.to].is_up ? " (crash)" : "");
    row.is_wide = false;
  }

  [[nodiscard]] std::optional<TableCell> cell(std::size_t k, std::size_t lane) const {
    const Moment& moment = story_.moments[k];
    const LaneState& state = moment.lanes[lane];
    if (k == first_ || options_.is_full || state.is_changed || !state.is_read.empty()) {
      TableCell cell{state.text, state.brief, state.rank, state.is_up, false, state.lost};
      cell.is_long = story_.lanes[lane].leading.has_value();
      cell.is_cut = cell.is_long && !options_.is_full;
      if (cell.is_cut && k != first_) {
        cell.text = cell.brief = state.change;
        cell.is_same_view = state.is_same_view;
      }
      cell.is_reminder = cell.is_cut && !state.is_changed && moment.actor != lane;
      cell.is_cut = cell.is_cut && state.is_read.empty();
      return cell;
    }
    if (moment.actor == lane) return TableCell{"(same)", "(same)", -1, true, true};
    return std::nullopt;
  }

  const Story& story_;
  const RenderOptions& options_;
  std::size_t first_;
  NoteOptions note_options_;
  std::vector<std::size_t> lanes_;
};

}  // namespace

std::string cells_key(const Story& story, bool is_full, bool is_brief) {
  const std::string& key = is_brief ? story.brief_key : story.key;
  if (is_full || story.lanes.empty() || !story.lanes[0].leading) return key;
  const auto& names = story.lanes[0].fields;
  const std::span leading(names.data(), *story.lanes[0].leading);
  const std::size_t more = std::min(key.find(';'), key.size());  // on lost entries
  const bool has_read = !story.moments.back().lanes[0].is_read.empty();
  return fmt::format("a cell shows {}{}what the step changed{}{}", fmt::join(leading, ", "),
                     leading.empty() ? "" : " and ",
                     has_read ? "; the last row adds what the property reads" : "",
                     key.substr(more));
}

std::vector<std::size_t> shown_lanes(const Story& story, const RenderOptions& options) {
  std::vector<std::size_t> lanes;
  for (std::size_t lane = 0; lane < story.lanes.size(); ++lane) {
    if (options.lanes.empty() || options.lanes.contains(lane)) lanes.push_back(lane);
  }
  return lanes;
}

std::vector<TableRow> table_rows(const Story& story, const RenderOptions& options,
                                 std::string_view message_arrow) {
  const Rows rows(story, options, message_arrow);
  std::vector<TableRow> all;
  std::size_t folded = 0;
  for (std::size_t k = options.first(story); k <= options.last(story); ++k) {
    if (story.moments[k].is_folded && !options.is_full && !all.empty() && k < options.last(story)) {
      ++folded;
      continue;
    }
    all.push_back(rows.row(k));
    if (folded > 0)
      all.back().action += fmt::format(" ({} {})", std::exchange(folded, 0) + 1,
                                       story.moments[k].action_kind == "Tick" ? "ticks" : "steps");
  }
  return all;
}

std::string left_out_text(const Story& story, const RenderOptions& options) {
  std::vector<std::string> parts;
  const std::size_t first = options.first(story);
  const std::size_t last = options.last(story);
  if (first > 0 || last < story.length()) {
    parts.push_back(fmt::format("steps {} to {} of {}", first, last, story.length()));
  }
  const std::vector<std::size_t> lanes = shown_lanes(story, options);
  if (lanes.size() < story.lanes.size()) {
    std::vector<std::string> names;
    for (const std::size_t lane : lanes) names.push_back(story.lanes[lane].name);
    parts.push_back(
        fmt::format("the columns {} of {}", fmt::join(names, ", "), story.lanes.size()));
  }
  return parts.empty() ? "" : fmt::format("(only {})", fmt::join(parts, ", and "));
}

}  // namespace scrutineer
