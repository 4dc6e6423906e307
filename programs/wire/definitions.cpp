#include "programs/wire/definitions.h"

#include <algorithm>

#include <re2/re2.h>

namespace scrutineer::node {
namespace {

using Range = std::pair<std::size_t, std::size_t>;

// A statement of Go, Python or Java goes on while a bracket or a long string is open, or while a
// line ends or begins with an operator.
Range statement_at(std::span<const std::string> file, std::size_t first, std::string& text) {
  constexpr std::size_t lines_max = 12;
  static const RE2 open_end(R"([=+,]\s*$)"), open_beginning(R"(^\s*[+.])");
  static const RE2 long_quote("\"\"\"|\'\'\'|`");
  std::size_t end = first;
  for (bool goes_on = true; goes_on && end < std::min(file.size(), first + lines_max);) {
    text += file[end++] + '\n';
    std::string copy = text;
    goes_on = std::ranges::count(text, '(') > std::ranges::count(text, ')') ||
              RE2::GlobalReplace(&copy, long_quote, "") % 2 == 1 ||
              RE2::PartialMatch(file[end - 1], open_end) ||
              (end < file.size() && RE2::PartialMatch(file[end], open_beginning));
  }
  return {first, end};
}

Range search(std::span<const std::string> file, std::size_t line, int names_left) {
  static const RE2 script(R"(redis\.p?call|(?i)["`'\n]\s*(select|update|insert|delete|with)\s)");
  static const RE2 name(R"(([A-Za-z_]\w*))");
  static const RE2 assignment(R"(^[^"'=]*?(\w+)\s*(?::\s*\w+\s*)?:?=(?:[^=]|$))");
  std::string text;
  const Range own = statement_at(file, line, text);
  if (RE2::PartialMatch(text, script)) return own;
  re2::StringPiece rest = text;
  for (std::string used, assigned; names_left > 0 && RE2::FindAndConsume(&rest, name, &used);) {
    // A local variable is assigned just above, and a constant may stand anywhere.
    for (std::size_t back = 1; back < file.size(); ++back) {
      const std::size_t k = (line + file.size() - back) % file.size();
      if (file[k].find(used) == std::string::npos ||
          !RE2::PartialMatch(file[k], assignment, &assigned) || assigned != used)
        continue;
      if (const Range found = search(file, k, names_left - 1); found.second > found.first)
        return found;
      break;
    }
  }
  return {};
}

}  // namespace

Range definition_of(std::span<const std::string> file, std::size_t line) {
  const Range found = search(file, line, 2);
  // The excerpt of the line itself shows a short statement.
  return found.first == line && found.second <= line + 2 ? Range() : found;
}

}  // namespace scrutineer::node
