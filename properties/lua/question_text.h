// Questions in a line: a property of any protocol, written as an expression over its nodes.
//
//   holds: a.role ~= "leader" or b.role ~= "leader" or a.term ~= b.term
//   reaches: a.up and #a.votes == servers
//
//   within: #a.votes < servers
//
// `a`, `b` and `c` are different nodes, all choices of them; `others` is the list of the others;
// `before` and `after` are one node around a step. Such a text is the name of its property. So
// whatever takes names of properties, or keeps them, takes and keeps questions. The last kind is no
// property but a constraint: states of which it is false are reached, and not gone on from.
//
// A question may have a name and a sentence of its own, which reports then have:
//
//   close_terms = holds: a.term <= b.term + 1 -- no server is two terms ahead
#pragma once

#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "properties/property_choice.h"

namespace scrutineer {

struct QuestionText {
  std::string question;  // "holds: a.term <= b.term + 1"
  std::string name;      // the question, if it has none of its own
  std::string sentence;  // the expression, if it has none
};

/// Questions of a file, by their names.
struct FileQuestion {
  std::string text;
  std::string place;  // "checks.toml:7"
};
using QuestionTable = std::map<std::string, FileQuestion, std::less<>>;

[[nodiscard]] bool is_question(std::string_view text);
/// Whether it is a question of the last kind.
[[nodiscard]] bool is_constraint(std::string_view text);

/// Whether it asks for a state, the second kind.
[[nodiscard]] bool is_sought(std::string_view text);

/// "a.up" of "holds: a.up".
[[nodiscard]] inline std::string expression_of(const std::string& question) {
  return question.substr(question.find(": ") + 2);
}
/// REQUIRES: is_question(text).
[[nodiscard]] QuestionText read_question(const std::string& text);

/// The names of the properties that are asked for: questions by what they are called, constraints
/// left out, all others as they are.
[[nodiscard]] std::vector<std::string> property_names_in(std::span<const std::string> texts);
/// The text that `asking` takes for the property of this name, one of `known`: that of the
/// question, if it has a name of its own; else the name.
[[nodiscard]] std::string asked_as(std::span<const PropertyText> known, std::string_view name);

// -------------------------------------------------------------------------------------------------
// What an expression says of a state.

/// Its value for each choice of nodes, "n1 2, n2 0"; of a truth, the choices of which it is true:
/// "n1, n3".
struct Reading {
  std::string text;
  bool is_true = false;  // a truth, and true of somebody
  bool operator==(const Reading&) const = default;
};

}  // namespace scrutineer
