// TOML files as people write them: errors name the file, the line and what is accepted.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <toml++/toml.h>

#include "model/time_settings.h"

namespace scrutineer::cli {

inline constexpr std::size_t toml_bytes_max = std::size_t{1} << 20U;

/// The file's table. `kind` is what is accepted, "a settings file". Throws ConfigurationError for a
/// path that is no regular file, is larger than 1 MiB, cannot be read, is not TOML or is empty.
[[nodiscard]] toml::table read_toml(const std::string& path, std::string_view kind);
/// Does the same with a text that is, or will be, that file's.
[[nodiscard]] toml::table parse_toml(const std::string& path, std::string_view kind,
                                     const std::string& text);

/// Throws ConfigurationError with file and line of `node`.
[[noreturn]] void reject_node(const std::string& path, const toml::node& node,
                              const std::string& reason);

/// Throws ConfigurationError if the list is longer than any that is meant. For lists that are read
/// again for each run.
void require_short(const std::string& path, std::string_view key, const toml::array& list);

/// "an integer", "a table", ...
[[nodiscard]] std::string_view toml_type_name(const toml::node& node);

/// A scalar as text: "3", "true", "at-most-once". Throws ConfigurationError for another node.
[[nodiscard]] std::string scalar_text(const std::string& path, const std::string& key,
                                      const toml::node& node);
/// The same of one scalar, or of a list.
[[nodiscard]] std::vector<std::string> scalar_texts(const std::string& path, const std::string& key,
                                                    const toml::node& node);

/// Sets the setting `key`, dotted, to the value of `node`, as `assign_given` does. Throws
/// ConfigurationError.
void apply_setting(Settings& settings, GivenTimes& times, const std::string& path,
                   const std::string& key, const toml::node& node);

// -------------------------------------------------------------------------------------------------
// What a TOML text may have that toml++ (3.3) cannot take, found before the library sees it.
//
// The library trusts the text in a few places. A key of 200,000 parts becomes as many tables, each
// in the one before, whose removal overflows the stack. Where a table's name or a value has to
// begin it only asserts that none of `[#`, `[[=`, `[}` stands there; without assertions the
// compiler takes it for granted. Letters beyond ASCII outside of quotes are looked up in tables
// that do not have them. All other faults are its own to report.

struct TomlFault {
  std::size_t line = 0;
  std::string reason;
};

[[nodiscard]] std::optional<TomlFault> toml_fault(std::string_view text);

}  // namespace scrutineer::cli
