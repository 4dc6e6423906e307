// The options that say what a command checks, and how they become a Check.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "checks/subject/subject.h"
#include "cli/files/protocols.h"
#include "cli/options/command.h"
#include "cli/system/streams.h"

namespace scrutineer::cli {

/// Keys and values as the user typed them, in order.
using TypedSettings = std::vector<std::pair<std::string, std::string>>;

/// TARGET with the options that change it. An empty text means that the option was not given.
struct Target {
  std::string name = default_target();  // a variant, a settings file or a protocol file
  std::string servers;
  std::string max_term;
  std::vector<std::string> assignments;  // of --set
  std::string start;                     // a trace to start from, instead of `name`
  std::string at;                        // the step of that trace; empty for the last
  /// A sweep has chosen these settings. They win over the user's, and their numbers count ticks.
  TypedSettings chosen;
  bool rounds_times = false;  // A bound on delays, pauses or drift may lie between two ticks.

  /// Combines --servers, --max-term and --set. Throws UsageError for a word that is not KEY=VALUE,
  /// and for a key that is given twice.
  [[nodiscard]] TypedSettings settings() const;
};

/// Adds TARGET, --node, --servers, --max-term and --set. `help` replaces the text of TARGET.
void add_target_options(Command& command, Target& target, const std::string& help = {});

/// Adds --node, --go, --python, --java and --node-timeout, whose values are `node_options()`.
void add_node_options(Command& command);

/// Adds --start and --at. `help` replaces the text of --start.
void add_start_options(Command& command, Target& target, const std::string& help = {});

/// Throws UsageError for --at without --start.
void require_start_for_at(const Target& target);

/// Returns the protocol and settings to check; it sets no properties, limits or reductions. Throws
/// UsageError for an unknown variant, and ConfigurationError for a bad setting or file, or for a
/// trace that does not replay under the settings.
[[nodiscard]] Check check_of_target(const Target& target, const Streams& streams);

/// Throws ConfigurationError for a setting that the search would ignore.
/// REQUIRES: the check has its properties.
void require_heeded(const Target& target, const Check& check, bool is_exhaustive);

/// Whether TARGET names a file, not a variant.
[[nodiscard]] bool is_file_name(const std::string& target);

/// What a report says first of `settings`, which began as `variant`: the variant's sentence, where
/// that is still true (`is_named`: where the reader asked for the variant by its name); and every
/// setting that was changed, be it a guard, a mitigation or a bound.
[[nodiscard]] std::string description_of(const Variant& variant, const Settings& settings,
                                         bool is_named);

/// The properties that a command asks for: by name, or as expressions.
struct PropertyWords {
  std::vector<std::string> named;
  std::vector<std::string> holds;
  std::vector<std::string> reaches;
  std::vector<std::string> within;
  std::optional<std::uint64_t> seed, situations;  // of `recovers`

  /// Returns them all in the form that `choose_properties` takes.
  [[nodiscard]] std::vector<std::string> names() const;
};

/// Adds --property, --holds, --reaches and --within.
void add_property_options(Command& command, PropertyWords& words);

/// Adds --seed and --situations.
void add_sample_options(Command& command, PropertyWords& words,
                        const std::string& situations_help = {});

/// Chooses the properties that the user typed, or else those in the settings file. Throws
/// UsageError for an unknown property, and ConfigurationError for one that cannot be asked.
void take_properties(const PropertyWords& typed, Check& check);

}  // namespace scrutineer::cli
