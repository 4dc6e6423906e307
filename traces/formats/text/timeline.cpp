#include "traces/formats/text/timeline.h"

#include <algorithm>

#include <fmt/format.h>

#include "traces/formats/source.h"
#include "traces/formats/text/line.h"
#include "traces/formats/text/steps.h"
#include "traces/text/amounts.h"

namespace scrutineer {

namespace {

// The events before `first_with_source` go without their source lines.
std::string rows_of(const LeaseTimeline& timeline, const RenderOptions& options,
                    std::size_t first_with_source) {
  constexpr std::size_t indent = 10, source_column = 52;
  const std::size_t columns = std::max(options.columns, indent + 30);
  std::string text;
  for (const LeaseTimeline::Event& event : timeline.events) {
    std::vector<TextLine> lines = wrapped(with_short_ids(event.text), indent, indent + 2, columns,
                                          event.is_fault ? Ink::alarm : Ink::plain);
    lines[0].put(0, fmt::format("{:>8}", moment_text(event.seconds)), Ink::strong);
    if (event.line && &event >= timeline.events.data() + first_with_source) {
      const std::string source = place_with_source(*event.line);
      std::size_t column = std::max(lines.back().width() + 2, source_column);
      if (column + columns_of(source) > columns) {
        lines.emplace_back();
        column = indent + 2;
      }
      // An editor needs the whole path.
      const std::size_t room = std::max(columns - column, columns_of(place_text(*event.line)) + 4);
      lines.back().put(column, cut_to(source, room), Ink::faint);
    }
    for (const TextLine& one : lines) text += one.rendered(options.use_color);
  }
  return text;
}

}  // namespace

// The reason, the source and the verdict have to fit on the same screen.
std::string timeline_rows(const LeaseTimeline& timeline, const RenderOptions& options) {
  constexpr std::ptrdiff_t lines_max = 15;
  std::string text = rows_of(timeline, options, 0);
  for (std::size_t k = 1; k <= timeline.events.size() && std::ranges::count(text, '\n') > lines_max;
       ++k)
    text = rows_of(timeline, options, k);
  return text;
}

}  // namespace scrutineer
