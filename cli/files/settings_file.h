// Settings from a TOML file: the keys of `list settings`; `variant`, on top of which they are
// applied, or `protocol` for one as it should be; `allow`, `properties` and `questions`.
//
//   variant = "write-up-fix"
//   servers = 3
//   [guards]
//   clear_votes = true
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <set>
#include <string>

#include <toml++/toml.h>

#include "cli/files/protocols.h"
#include "cli/files/question_table.h"

namespace scrutineer::cli {

struct FileSettings {
  const ProtocolServices* protocol = nullptr;
  const Variant* variant = nullptr;
  Settings settings;
  /// By key: the line that gives a setting its value, be it through the variant. Settings that the
  /// file leaves at their defaults have none.
  std::map<std::string, std::size_t, std::less<>> lines;
  std::set<std::string> allowed = {};  // remarks that are accepted: the key `allow`
  /// What is asked where nobody names a property: the key `properties`, else all questions; and
  /// the constraints of the key `within`, which hold in any case.
  std::vector<std::string> properties = {};
  QuestionTable questions = {};
  std::vector<std::string> shown = {};  // expressions that traces tell: the key `show`
};

/// The protocol of a name, or in a file beside this one. Throws ConfigurationError.
[[nodiscard]] const ProtocolServices& protocol_in(const std::string& path, const toml::node& node);

/// The variant that the keys `variant` and `protocol` of a table stand for; by default the first of
/// all. Throws ConfigurationError.
[[nodiscard]] FoundVariant base_variant(const std::string& path, const toml::table& table);

/// Reads the file. Throws ConfigurationError with file, line, key and the accepted values.
[[nodiscard]] FileSettings read_settings_file(const std::string& path);

}  // namespace scrutineer::cli
