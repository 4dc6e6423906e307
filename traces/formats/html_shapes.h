// Draws each shape of failed links that breaks a property, as servers on a circle.
#pragma once

#include <string>

#include "traces/story/story.h"

namespace scrutineer::html {

/// Returns a section of a page, or nothing if the story has no such shapes.
[[nodiscard]] std::string shapes_section(const Story& story);

}  // namespace scrutineer::html
