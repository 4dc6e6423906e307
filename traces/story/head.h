// What a story says before its moments.
#pragma once

#include <string_view>
#include <vector>

#include "checks/subject/subject.h"
#include "properties/property.h"

namespace scrutineer {

/// A story of this protocol under these settings: its names, bounds and lanes.
[[nodiscard]] Story begin_story(const ProtocolServices& protocol, std::string_view variant,
                                std::string_view description, const Settings& settings);

/// The properties whose standings it will tell; the first is the one that the trace decides.
template <class State>
void tell_properties(Story& story, const std::vector<Property<State>>& properties) {
  for (const Property<State>& property : properties) {
    story.properties.push_back(property.name);
    story.kinds.push_back(property.kind);
  }
  if (properties.empty()) return;
  story.property = properties[0].name;
  story.kind = properties[0].kind;
  story.sentence = properties[0].sentence;
}

}  // namespace scrutineer
