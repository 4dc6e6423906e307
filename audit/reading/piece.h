// RE2 with Abseil, as Debian 13 has it, does not take a std::string_view.
#pragma once

#include <string_view>

#include <re2/re2.h>

namespace scrutineer::audit {

[[nodiscard]] inline re2::StringPiece piece(std::string_view text) {
  return {text.data(), text.size()};
}

}  // namespace scrutineer::audit
