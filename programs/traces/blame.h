// From the step that a proof blames to a line of the user's code.
//
// A proof names a step, and often a member of the view: "the vote changed at step 5". The program
// names the lines at which each step has changed something. The site of a finding is where the two
// meet. It is a fact about the run, and may be beside the bug: nobody knows where a test is
// missing.
#pragma once

#include "programs/checked_program.h"
#include "traces/story/story.h"

namespace scrutineer::node {

/// Gives each moment its site, and the explanation the site of its culprit. Call it once the proof
/// is final. `has_finding`: the trace decides a property, or has a sequel.
void add_sites(Story& story, const Run& run, bool has_finding);

}  // namespace scrutineer::node
