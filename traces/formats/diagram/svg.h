// A laid out diagram as SVG elements, for a file of its own and for the HTML report.
//
// What belongs to a lane bears its index in the attribute `data-lane` (a message bears those of
// sender and receiver), what belongs to a moment its number in `data-moment`; colors are classes of
// the style sheet `report/diagram.css`. So whoever embeds the drawing can hide a lane and mark a
// step without knowing how it is drawn.
#pragma once

#include <optional>
#include <string>

#include "traces/formats/diagram/diagram.h"
#include "traces/story/story.h"

namespace scrutineer::diagram {

/// The names of the lanes: elements for the area from y = 0 to diagram.head_height.
[[nodiscard]] std::string draw_head(const Diagram& diagram);

/// All below the names. With a page ("" for this one), number and action of step k are a link to
/// "PAGE#step-k".
[[nodiscard]] std::string draw_body(const Diagram& diagram, const Story& story,
                                    const std::optional<std::string>& page);

/// All of it as an element for a page that has `diagram_style()`, with links as above.
[[nodiscard]] std::string draw_picture(const Story& story, const std::string& page);

/// The class of a lane's state in the style sheets: "rank-0" to "rank-2", "plain", "down".
[[nodiscard]] inline std::string lane_class(int rank, bool is_up) {
  if (!is_up) return "down";
  return rank < 0 ? "plain" : "rank-" + std::to_string(rank);
}

}  // namespace scrutineer::diagram
