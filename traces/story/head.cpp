#include "traces/story/head.h"

#include <fmt/format.h>

#include "model/printable.h"
#include "model/version.h"
#include "traces/json/settings.h"

namespace scrutineer {

Story begin_story(const ProtocolServices& protocol, std::string_view variant,
                  std::string_view description, const Settings& settings) {
  Story story;
  story.program = fmt::format("scrutineer {}", version);
  story.model = protocol.name();
  story.variant = printable(variant);
  story.description = printable(description);
  story.bounds = protocol.bounds_text(settings);
  story.settings = setting_values(settings);
  story.lanes = protocol.lanes(settings);
  return story;
}

}  // namespace scrutineer
