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
#include <string_view>
#include <vector>

#include <toml++/toml.h>

#include "cli/files/protocols.h"
#include "model/time_settings.h"
#include "properties/lua/question_text.h"

namespace scrutineer::cli {

// -------------------------------------------------------------------------------------------------
// Questions in files, each with a name and a sentence of its own:
//
//   properties = ["election_safety", "close_terms"]
//   [questions.close_terms]
//   holds = "a.term <= b.term + 1"
//   sentence = "no server is two terms ahead"
//
// The name then stands wherever that of a property does.

/// Those of the key `questions` in the table of a file. Throws ConfigurationError.
[[nodiscard]] QuestionTable read_questions(const std::string& path, const toml::table& table);

/// These names of properties, with the texts of questions in the places of their names, also where
/// one is the goal of a question about what follows.
[[nodiscard]] std::vector<std::string> with_questions(std::vector<std::string> names,
                                                      const QuestionTable& questions);

/// The constraints of the key `within`, a list or one: expressions, or names of such questions.
[[nodiscard]] std::vector<std::string> constraints_in(const std::string& path,
                                                      const toml::node& node,
                                                      const QuestionTable& questions);

/// Adds the lines of those of these texts that are questions without a name, for what is wrong with
/// them. `texts`: those of `node`, a list or one.
void add_places(const std::string& path, const toml::node& node,
                const std::vector<std::string>& texts, QuestionTable& questions);

/// The reason, which begins with the question that it is about, with the place of this question in
/// front; as it is if it is about none of these.
[[nodiscard]] std::string with_place(std::string_view reason, const QuestionTable& questions);

struct FileSettings {
  const Subject* protocol = nullptr;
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
  GivenTimes times = {};
};

/// The protocol of a name, or in a file beside this one. Throws ConfigurationError.
[[nodiscard]] const Subject& protocol_in(const std::string& path, const toml::node& node);

/// The variant that the keys `variant` and `protocol` of a table stand for; by default the first of
/// all. Throws ConfigurationError.
[[nodiscard]] FoundVariant base_variant(const std::string& path, const toml::table& table);

/// Reads the file. `typed_keys`: see `typed_program`. Throws ConfigurationError with file, line,
/// key and the accepted values.
[[nodiscard]] FileSettings read_settings_file(const std::string& path,
                                              const std::set<std::string>& typed_keys = {});

// -------------------------------------------------------------------------------------------------
// The remarks that a user accepts: `allow` in a suite or a file of settings, and --allow.

/// The value of a key `allow`: a word, or a list of them. Throws ConfigurationError for one that no
/// remark is about.
[[nodiscard]] std::set<std::string> allowed_words(const std::string& path, const toml::node& node);

/// The words of --allow, which may have commas. Those of a protocol file are known once it is read.
/// Throws UsageError.
[[nodiscard]] std::set<std::string> allowed_words(const std::vector<std::string>& typed);

}  // namespace scrutineer::cli
