// The text of a protocol file, rewritten so that its conditions can be checked and told.
//
// Idea: a condition in a file needs no name and no second text: `me.term < m.term` is its own text.
// So each comparison becomes a call of `prelude.lua`, which checks the kinds of both sides, and can
// say with which values it held. Lines stay where they are. What can be seen in the text alone is
// refused here, with its line.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace scrutineer::script {

/// A condition or a comparison in the text.
struct Site {
  int line = 0;
  std::string text;    // "me.term < m.term"
  std::string denial;  // "me.term >= m.term"
  // Of a comparison: its operator, and its sides where they are no constants.
  std::string comparator = {};
  std::string left = {};
  std::string right = {};
  int last = 0;  // of a decision: the number of the last site in its text
};

/// A name that the text uses and does not declare as `local`, but for `own_names`.
struct FreeName {
  std::string name;
  int line = 0;
  bool is_assigned = false;
  bool is_called = false;  // as a function: `after(node)`
};

/// A parameter of a function is asked for a member: `a.role`.
struct ReadMember {
  std::string name;
  int line = 0;
  int function_line = 0;  // where its parameters are
  int parameter = 0;      // the first is 1
};

struct Rewritten {
  std::string text;         // a chunk; what it is called with is named in rewriting.cpp
  std::string bare;         // what was given, with blanks for comments and sentences
  std::vector<Site> sites;  // by the number that the text gives them, less 1
  std::vector<FreeName> free_names;
  std::vector<FreeName> own_names;  // those that it declares for all that follows
  std::vector<ReadMember> members;
};

/// What errors call a line of the text.
struct Places {
  std::string file;                              // "my-election.lua"
  int lines = 0;                                 // that the file has
  std::vector<std::string> more{};               // each line after these: a question of the user's
  [[nodiscard]] std::string of(int line) const;  // "my-election.lua:12"
};

/// The line with this number, without blanks around it.
[[nodiscard]] std::string line_of(std::string_view text, int number);

/// REQUIRES: a text that Lua accepts. Throws kit::RuleFault, which begins with the place.
[[nodiscard]] Rewritten rewritten(const Places& places, std::string_view text);

// -------------------------------------------------------------------------------------------------
// The text of a protocol file without what only people read.

/// The same text with blanks for comments, and for texts of more than a word: names that stand in
/// the rest are those that the file uses. Lines and columns stay. REQUIRES: a text that Lua
/// accepts.
[[nodiscard]] std::string without_remarks(std::string_view text);

}  // namespace scrutineer::script
