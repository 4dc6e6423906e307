// A trace with what a reader wants to follow in it: expressions over the state.
#pragma once

#include <string>
#include <vector>

#include "model/settings.h"
#include "traces/story/story.h"

namespace scrutineer {

class ProtocolServices;

/// Adds to the remarks of a story what these expressions are: in the beginning, and where that
/// changes. REQUIRES: the story is one of `protocol` under `settings`. Throws kit::RuleFault.
void add_shown_values(Story& story, const ProtocolServices& protocol, const Settings& settings,
                      const std::vector<std::string>& expressions);

}  // namespace scrutineer
