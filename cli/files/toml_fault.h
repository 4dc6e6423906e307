// What a TOML text may have that toml++ (3.3) cannot take, found before the library sees it.
//
// The library trusts the text in a few places. A key of 200,000 parts becomes as many tables, each
// in the one before, whose removal overflows the stack. Where a table's name or a value has to
// begin it only asserts that none of `[#`, `[[=`, `[}` stands there; without assertions the
// compiler takes it for granted. Letters beyond ASCII outside of quotes are looked up in tables
// that do not have them. All other faults are its own to report.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace scrutineer::cli {

struct TomlFault {
  std::size_t line = 0;
  std::string reason;
};

[[nodiscard]] std::optional<TomlFault> toml_fault(std::string_view text);

}  // namespace scrutineer::cli
