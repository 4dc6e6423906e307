// Follows each page as a reader does: its commands in order, in a fresh folder. Each must end with
// the exit status and print the lines that the page shows.
#include <doctest/doctest.h>

#include <algorithm>

#include "tests/docs/reader.h"
#include "tests/paths.h"
#include "tests/sizes.h"
#include "tests/skipping.h"

namespace scrutineer::test::manual {
namespace {

// These build Scrutineer, or need another build of it.
bool is_left_to_others(const std::string& command) {
  const auto starts = {"./bootstrap ",    // .ci/run, and setup/bootstrap_test.cpp
                       "cmake ",          // installed_package.sh and fetched_package.sh
                       "ctest ",          // .ci/run
                       "build/example/",  // installed_package.sh
                       "mpirun "};        // cli/mpi_slow_test.cpp
  return std::ranges::any_of(starts, [&](const char* one) { return command.starts_with(one); });
}

// "..." in the pattern stands for any lines.
bool matches(const std::vector<std::string>& pattern, std::size_t p,
             const std::vector<std::string>& lines, std::size_t k) {
  if (p == pattern.size()) return k == lines.size();
  if (pattern[p] == "...") {
    for (std::size_t rest = k; rest <= lines.size(); ++rest) {
      if (matches(pattern, p + 1, lines, rest)) return true;
    }
    return false;
  }
  return k < lines.size() && pattern[p] == lines[k] && matches(pattern, p + 1, lines, k + 1);
}

bool is_as_shown(const ConsoleCommand& command, const ProgramResult& result) {
  const auto shows = [&](const std::string& text) {
    return matches(command.output, 0, lines_of(text), 0);
  };
  // On a slow machine, standard error has lines of progress.
  return result.exit_status == command.exit_status &&
         (command.output.empty() || shows(result.out) || shows(result.out + result.err));
}

bool takes_new_go(ReaderFolder& folder) {
  if (new_go_folder().empty()) {
    report_skipped("Go 1.26 cannot be had");
    return false;
  }
  folder.put_on_path(new_go_folder());
  return true;
}

}  // namespace

TEST_CASE("docs: every command ends as its page says, and prints what it shows") {
  std::size_t count = 0, compared = 0;
  for (const std::string& page : documents_in(root)) {
    ReaderFolder folder;
    for (const ConsoleCommand& command : console_commands(read_file((root / page).string()))) {
      if (is_left_to_others(command.text)) continue;
      if (command.is_slow && !(runs_all() && takes_new_go(folder))) continue;
      INFO(page << ":" << command.line << ": " << command.text);
      const ProgramResult result = folder.run(command.text);
      CHECK_MESSAGE(is_as_shown(command, result),
                    result.out << result.err << "exit " << result.exit_status);
      ++count;
      if (!command.output.empty()) ++compared;
    }
  }
  CHECK(count >= 60);
  CHECK(compared >= 12);
}

TEST_CASE("docs: only Docker and TLC have commands outside of console blocks") {
  const std::regex shell("sh|bash|shell"), untested("docker .*|cd docs/spec|java .*");
  for (const std::string& page : documents_in(root)) {
    for (const MarkdownLine& line : markdown_lines(read_file((root / page).string()))) {
      if (line.fence == "console") continue;
      if (!line.text.starts_with("$ ") && !std::regex_match(line.fence, shell)) continue;
      CHECK_MESSAGE(std::regex_match(line.text, untested), page << ": " << line.text);
    }
  }
}

TEST_CASE("docs: a command that ends or prints otherwise than its page says is noticed") {
  ReaderFolder folder;
  const auto passes = [&](const std::string& lines) {
    const ConsoleCommand command = console_commands("```console\n$ " + lines + "\n```\n").at(0);
    return is_as_shown(command, folder.run(command.text));
  };
  CHECK(passes("scrutineer check split-brain  # exit 1"));
  CHECK_FALSE(passes("scrutineer check split-brain"));
  CHECK(passes("echo one\none"));
  CHECK_FALSE(passes("echo one\ntwo"));
  CHECK_FALSE(passes("cp examples/nothing ."));
}

TEST_CASE("docs: shown output is compared line by line, with dots for what is left out") {
  const std::vector<std::string> lines = {"a", "b", "c"};
  CHECK(matches({"a", "b", "c"}, 0, lines, 0));
  CHECK(matches({"a", "..."}, 0, lines, 0));
  CHECK(matches({"...", "b", "...", "c"}, 0, lines, 0));
  CHECK_FALSE(matches({"a", "b"}, 0, lines, 0));
  CHECK_FALSE(matches({"...", "d"}, 0, lines, 0));
  CHECK_FALSE(matches({"...", "b"}, 0, lines, 0));
  CHECK_FALSE(matches({"a", "b", "c", "d"}, 0, lines, 0));
}

TEST_CASE("docs: commands are read from console blocks with their exit status") {
  const auto commands = console_commands(
      "$ outside of any block\n"
      "```console\n"
      "$ scrutineer check raft\n"
      "HOLDS # exit 0 would be the same\n"
      "$ scrutineer check split-brain    # exit 1\n"
      "$ scrutineer check \\\n"
      "    --set 'a=#b' \\\n"
      "    --quiet  # two leaders, # exit 2; slow\n"
      "$ scrutineer check nothing\n"
      "scrutineer: unknown variant\n"
      "# exit 64\n"
      "```\n"
      "```sh\n"
      "$ not a console\n"
      "```\n"
      "  ~~~ console\n"
      "  $ cmake --build build#1\n"
      "  ~~~\n");
  REQUIRE(commands.size() == 5);
  CHECK(commands[0].text == "scrutineer check raft");
  CHECK(commands[0].exit_status == 0);
  CHECK(commands[0].line == 3);
  CHECK(commands[1].text == "scrutineer check split-brain");
  CHECK(commands[1].exit_status == 1);
  CHECK(commands[2].text == "scrutineer check --set 'a=#b' --quiet");
  CHECK(commands[2].exit_status == 2);
  CHECK(commands[2].is_slow);
  CHECK_FALSE(commands[1].is_slow);
  CHECK(commands[3].text == "scrutineer check nothing");
  CHECK(commands[3].exit_status == 64);
  CHECK(commands[3].output == std::vector<std::string>{"scrutineer: unknown variant"});
  CHECK(commands[4].text == "cmake --build build#1");
  CHECK(commands[4].line == 17);
  CHECK(console_commands("no block at all\n").empty());
}

TEST_CASE("docs: a command runs again only if it is new, or writes what a new one reads") {
  const TemporaryFolder tree;
  CommandsSeen seen;
  const auto new_lines = [&](const std::vector<std::string>& commands) {
    std::string text = "```console\n";
    for (const std::string& command : commands) text += "$ scrutineer " + command + "\n";
    tree.write("page.md", text + "```\n");
    std::string lines;
    for (const ReaderCommand& one : seen.take_new(reader_commands(tree.path(), "page.md"))) {
      lines += std::to_string(one.line - 1);
    }
    return lines;
  };
  fs::create_directories(tree.path() + "/examples/module/node");
  tree.write("examples/module/go.mod", "go 1.19");
  tree.write("examples/module/node/node.go", "one");
  tree.write("examples/script.txt", "save! saved.json\n");
  std::vector<std::string> page = {"init > own.lua",
                                   "check own.lua --checkpoint job",
                                   "check raft --set guards.persist_vote=false",
                                   "resume job --trace found.json",
                                   "show found.json",
                                   "check --go examples/module/node",
                                   "explore <examples/script.txt",
                                   "replay saved.json"};
  CHECK(new_lines(page) == "12345678");
  CHECK(new_lines(page) == "");
  page[2] += "  # exit 3";
  CHECK(new_lines(page) == "3");
  page[4] += " --full";
  CHECK(new_lines(page) == "1245");
  page[0] = "init raft > own.lua";
  CHECK(new_lines(page) == "1245");
  for (const char* file : {"go.mod", "node/node.go"}) {
    tree.write(std::string("examples/module/") + file, "changed");
    CHECK(new_lines(page) == "6");
  }
  tree.write("examples/script.txt", "next\nsave! saved.json\n");
  CHECK(new_lines(page) == "78");
}

}  // namespace scrutineer::test::manual
