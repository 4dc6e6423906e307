// The ending of a file's name counts in any letter case.
#pragma once

#include <strings.h>

#include <string_view>

namespace scrutineer {

[[nodiscard]] inline bool has_ending(std::string_view name, std::string_view ending) {
  return name.size() >= ending.size() &&
         strncasecmp(name.data() + name.size() - ending.size(), ending.data(), ending.size()) == 0;
}

/// The FILE of "FILE" or "FILE:VARIANT", if it ends in .lua; otherwise empty.
[[nodiscard]] inline std::string_view protocol_file_in(std::string_view name) {
  while (!has_ending(name, ".lua")) {
    if (name.find(':') == std::string_view::npos) return {};
    name = name.substr(0, name.rfind(':'));
  }
  return name;
}

}  // namespace scrutineer
