#include "cli/options/properties.h"

#include <CLI/CLI.hpp>

namespace scrutineer::cli {

std::vector<std::string> PropertyWords::names() const {
  std::vector<std::string> all = named;
  for (const std::string& question : holds) all.push_back("holds: " + question);
  for (const std::string& question : reaches) all.push_back("reaches: " + question);
  for (const std::string& question : within) all.push_back("within: " + question);
  return all;
}

void declare_properties(CLI::App& command, PropertyWords& words) {
  const auto add = [&](const char* option, std::vector<std::string>& where, const char* text) {
    command.add_option(option, where, text)->take_all()->allow_extra_args(false);
  };
  add("--property", words.named,
      "a property to check (see 'list properties'), or 'none' to explore only; repeatable; without "
      "it, those that the list marks");
  add("--holds", words.holds,
      "a question of your own: what is true of all different nodes a, b and c, and of each message "
      "m in flight; repeatable");
  add("--reaches", words.reaches, "the same of what some state has; the answer is the way there");
  add("--within", words.within,
      "go on only from states of which this is true; what then holds is incomplete");
}

}  // namespace scrutineer::cli
