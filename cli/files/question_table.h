// Questions in files, each with a name and a sentence of its own:
//
//   properties = ["election_safety", "close_terms"]
//   [questions.close_terms]
//   holds = "a.term <= b.term + 1"
//   sentence = "no server is two terms ahead"
//
// The name then stands wherever that of a property does.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include <toml++/toml.h>

#include "properties/lua/question_text.h"

namespace scrutineer::cli {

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

}  // namespace scrutineer::cli
