// Settings that a search would not heed. A verdict must not seem to cover them.
#pragma once

#include <string>
#include <string_view>

#include "model/settings.h"
#include "properties/property_choice.h"

namespace scrutineer {

struct Ignored {
  std::string why = {};   // with what is accepted; empty if the search heeds the setting
  bool misleads = false;  // the verdict would seem to cover it; else a shared file may have it
};
/// Says whether a search for these properties would ignore this setting. A hunt and walks are not
/// exhaustive.
[[nodiscard]] Ignored why_ignored(std::string_view key, const Settings& values,
                                  const PropertyChoice& asked, bool is_exhaustive);

}  // namespace scrutineer
