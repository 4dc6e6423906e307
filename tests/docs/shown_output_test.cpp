// What a document shows below a command is what the command prints.
#include <doctest/doctest.h>

#include "tests/docs/reader.h"
#include "tests/run_program.h"

namespace scrutineer::test {
namespace {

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

std::vector<std::string> lines_in(const std::string& text) {
  std::vector<std::string> lines;
  std::istringstream stream(text);
  for (std::string line; std::getline(stream, line);) lines.push_back(line);
  return lines;
}

}  // namespace

TEST_CASE("docs: what a page shows below a command is what it prints") {
  std::size_t compared = 0;
  for (const std::string& page : documents_in(SCRUTINEER_SOURCE_DIR)) {
    const ReaderFolder folder;
    for (const ReaderCommand& command :
         CommandsSeen().take_new(reader_commands(SCRUTINEER_SOURCE_DIR, page), shows_output)) {
      INFO(page << ":" << command.line << ": " << command.text);
      const ProgramResult result = folder.run(command.text);
      const std::string printed = result.out + result.err;
      CHECK_MESSAGE(result.exit_status == command.exit_status, printed);
      if (!shows_output(command)) continue;
      CHECK_MESSAGE(matches(command.output, 0, lines_in(printed), 0), printed);
      ++compared;
    }
  }
  CHECK(compared >= 27);
}

TEST_CASE("docs: the pictures are what the program draws") {
  const std::string root = SCRUTINEER_SOURCE_DIR;
  const std::string logs = root + "/examples/logs/split-brain/";
  const std::vector<std::pair<std::string, std::vector<std::string>>> pictures = {
      {"write-up-fix.svg", {"check", "write-up-fix", "--format", "svg"}},
      {"incident-logs.svg",
       {"audit", logs + "n1.log", logs + "n2.log", logs + "n3.log", "--svg", "-"}}};
  for (const auto& pair : pictures) {
    const auto& name = pair.first;
    const auto& words = pair.second;
    const ProgramResult result = run_inside(words);
    CHECK(result.exit_status == 1);
    CHECK_MESSAGE(result.out == read_file(root + "/docs/" + name), name);
  }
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

}  // namespace scrutineer::test
