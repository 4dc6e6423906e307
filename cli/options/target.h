// What a command is about: the words for a variant or a file, and settings on top of it.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "checks/report/text.h"
#include "checks/subject/subject.h"
#include "cli/system/streams.h"

namespace scrutineer::cli {

/// A key and its value as they were typed, in order.
using TypedSettings = std::vector<std::pair<std::string, std::string>>;

/// What --servers, --max-term and --set say together; an empty word was not given. Throws
/// UsageError for a word that is no KEY=VALUE, or a key given twice.
[[nodiscard]] TypedSettings typed_settings(const std::string& servers, const std::string& max_term,
                                           const std::vector<std::string>& words);

/// Whether TARGET names a file of settings, not a variant.
[[nodiscard]] bool is_file_name(const std::string& target);

/// What a report says first of `settings`, which began as `variant`: the variant's sentence, where
/// that is still true (`is_named`: where the reader asked for the variant by its name); and every
/// setting that was changed, be it a guard, a mitigation or a bound.
[[nodiscard]] std::string description_of(const Variant& variant, const Settings& settings,
                                         bool is_named);

/// The subject of a check of `target` (a variant's name, a settings file *.toml, or a protocol file
/// *.lua) with `settings` on top of it. Limits and reductions are left as they are. Throws
/// UsageError for an unknown variant, ConfigurationError for a setting or a file that cannot be
/// taken.
[[nodiscard]] Check check_of_target(const std::string& target, const TypedSettings& settings);

/// The subject of a check that begins with a trace: its protocol and settings, with `settings` on
/// top of them, from the state after step `at` on (empty: the last). Throws as the above, and
/// ConfigurationError for a trace that does not replay under them.
[[nodiscard]] Check check_from(const std::string& trace, const std::string& at,
                               const TypedSettings& settings, const Streams& streams);

/// Calls `choose_properties` with the names that were typed, or else with those of the settings
/// file. Throws UsageError for an unknown property, and ConfigurationError for one that cannot be
/// asked.
void take_properties(const std::vector<std::string>& names, Check& check);

}  // namespace scrutineer::cli
