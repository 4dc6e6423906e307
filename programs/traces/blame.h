// Finds the line of the user's code behind the step that an explanation blames.
//
// An explanation names a step, and often a member of the view: "the vote changed at step 5". The
// program reports which lines changed what in each step. The finding's site is the line that
// matches both. It may only be near the bug, since a missing check has no line.
#pragma once

#include "programs/checked_program.h"
#include "traces/story/story.h"

namespace scrutineer::node {

/// Returns the site of one step that best fits the culprit. REQUIRES: there is a site.
[[nodiscard]] const Site& best_site(const std::vector<Site>& sites, const Culprit& culprit);

enum class Blamed : std::uint8_t { nothing, violation, recovery };

/// Gives each step of the story its source line. With a finding, it also sets the line that the
/// explanation blames, unless the explanation has one. So the explanation must be final.
void add_sites(Story& story, const Run& run, Blamed finding);

}  // namespace scrutineer::node
