// What is wrong with a command line that the parser does not take, in words of our own.
#pragma once

#include <string>
#include <vector>

namespace CLI {
class App;
class ParseError;
}  // namespace CLI

namespace scrutineer::cli {

/// One line: the unknown option or word with the nearest one, or what is missing. `app` has parsed
/// `words` up to `error`.
[[nodiscard]] std::string usage_fault(const CLI::App& app, const std::vector<std::string>& words,
                                      const CLI::ParseError& error);

/// "unknown command 'chek', did you mean 'check'?; accepted: ..."
[[nodiscard]] std::string unknown_command(const CLI::App& app, const std::string& word);

}  // namespace scrutineer::cli
