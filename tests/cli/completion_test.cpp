// What is told of the commands in other forms: completion scripts and the manual page. Both have
// every command and every option, because they come from the parser itself.
#include <doctest/doctest.h>

#include "cli/options/arguments.h"
#include "tests/cli/json_run.h"
#include "tests/skipping.h"

namespace scrutineer::test {

TEST_CASE("completion: every script has every command and every option") {
  const auto tree = cli::command_tree();
  CHECK(tree.size() > 4);
  for (const std::string shell : {"bash", "zsh", "fish"}) {
    CAPTURE(shell);
    const std::string script = run_line("completion " + shell).out;
    for (const cli::CommandText& command : tree) {
      if (command.name.empty()) continue;
      CHECK(has(script, command.name));
      for (const cli::OptionText& option : command.options) {
        CAPTURE(option.name);
        const std::string name = shell == "fish" ? "-l " + option.name.substr(2) : option.name;
        CHECK((option.is_positional || has(script, name)));
      }
    }
  }
  CHECK(run_line("completion tcsh").exit_status == 64);
  CHECK(run_line("completion").exit_status == 64);
}

TEST_CASE("manual: the page has every command and option, and man takes it without a warning") {
  const std::string page = run_line("manual").out;
  CHECK(page.starts_with(".TH SCRUTINEER 1 "));
  if (!has_tool("man")) return;
  const TemporaryFolder folder;
  const std::string file = folder.write("scrutineer.1", page);
  const auto result =
      run_shell("LC_ALL=C.UTF-8 MANWIDTH=200 man --warnings -l '" + file + "' | cat");
  CHECK(result.exit_status == 0);
  CHECK_MESSAGE(result.err.empty(), result.err);
  for (const cli::CommandText& command : cli::command_tree()) {
    CHECK(has(result.out, command.sentence.substr(0, 20)));
    for (const cli::OptionText& option : command.options) {
      if (!command.name.empty()) CHECK(has(result.out, option.name));
    }
  }
  CHECK(has(result.out, "  scrutineer check split-brain  "));
  CHECK(has(result.out, "130, 143 after SIGINT, SIGTERM"));
}

}  // namespace scrutineer::test
