// The remarks that a user accepts: `allow` in a suite or a file of settings, and --allow.
#pragma once

#include <set>
#include <string>
#include <vector>

#include <toml++/toml.h>

namespace scrutineer::cli {

/// The value of a key `allow`: a word, or a list of them. Throws ConfigurationError for one that no
/// remark is about.
[[nodiscard]] std::set<std::string> allowed_words(const std::string& path, const toml::node& node);

/// The words of --allow, which may have commas. Those of a protocol file are known once it is read.
/// Throws UsageError.
[[nodiscard]] std::set<std::string> allowed_words(const std::vector<std::string>& typed);

}  // namespace scrutineer::cli
