// The parts of the HTML report: why, a card a step, the table of changes.
//
// What belongs to a lane bears `data-lane`, what belongs to a moment `data-moment`, as in the
// diagram (`traces/formats/diagram/svg.h`): the filter and the script of the page go by these.
#pragma once

#include <cstddef>
#include <string>

#include "traces/story/node_details.h"
#include "traces/story/story.h"

namespace scrutineer::html {

/// Proof, broken rule, contrast, counts and outlook. Each sentence links to its steps in `page`, ""
/// for this one.
[[nodiscard]] std::string why(const Story& story, const std::string& page = "");

/// The chart and the events of a lease. REQUIRES: the story has a timeline.
[[nodiscard]] std::string timeline(const Story& story, const std::string& page);

/// `timeline` or `why`, and beside it the source of the blamed step. `finding_style()` has its
/// rules.
[[nodiscard]] std::string finding(const Story& story, const std::string& page = "");

/// The story for a page's diagram. The notes of real code are too long for its narrow column.
[[nodiscard]] Story pictured(Story story);

/// Everything about one moment. `id` is "step-K".
[[nodiscard]] std::string step_card(const Story& story, const DetailsOfSteps& details,
                                    std::size_t moment);

/// A row a moment: action, what changed by lane, and what else happened.
[[nodiscard]] std::string changes_table(const Story& story);

}  // namespace scrutineer::html
