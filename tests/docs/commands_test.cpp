// The documents' commands work: every `$ scrutineer ...` of a console block is run once, here
// or in `shown_output_test.cpp`. Every other command is of a kind that something else runs, and
// every relative link leads to a file.
#include <doctest/doctest.h>

#include <algorithm>
#include <filesystem>
#include <set>

#include "tests/docs/reader.h"
#include "tests/run_program.h"
#include "tests/sizes.h"

namespace scrutineer::test {
namespace {

namespace fs = std::filesystem;

const fs::path root = SCRUTINEER_SOURCE_DIR;

std::vector<std::string> split_words(const std::string& text) {
  std::istringstream stream(text);
  std::vector<std::string> words;
  for (std::string word; stream >> word;) words.push_back(word);
  return words;
}

// The programs that the projects in examples/ build.
std::set<std::string> example_programs() {
  constexpr std::string_view command = "add_executable(";
  std::set<std::string> names;
  for (const auto& entry : fs::directory_iterator(root / "examples")) {
    const fs::path project = entry.path() / "CMakeLists.txt";
    if (!fs::exists(project)) continue;
    const std::string text = read_file(project.string());
    for (std::size_t at = text.find(command); at != std::string::npos;
         at = text.find(command, at + 1)) {
      const std::size_t begin = at + command.size();
      names.insert(text.substr(begin, text.find(' ', begin) - begin));
    }
  }
  return names;
}

enum class Kind { scrutineer, run_elsewhere, unknown };

Kind kind_of(const std::string& command, const std::set<std::string>& examples) {
  const auto words = split_words(command);
  if (words.empty()) return Kind::unknown;
  if (words[0] == "scrutineer") return Kind::scrutineer;
  const std::string first_two = words[0] + " " + (words.size() > 1 ? words[1] : "");
  for (const char* pair : {"git clone", "sudo apt-get", "sudo apt"}) {
    if (first_two == pair) return Kind::run_elsewhere;
  }
  for (const char* word : {"./bootstrap", "cmake", "cpack", "ctest", "cd", "cp", "mpirun"}) {
    if (words[0] == word) return Kind::run_elsewhere;
  }
  const bool is_bench = words[0].starts_with("bench/") || words[0].starts_with("./bench/");
  const std::size_t slash = words[0].rfind('/');
  const bool is_example =
      slash != std::string::npos && examples.count(words[0].substr(slash + 1)) == 1;
  return is_bench || is_example ? Kind::run_elsewhere : Kind::unknown;
}

}  // namespace

TEST_CASE("docs: every scrutineer command of the documents ends as they say" *
          doctest::test_suite("unsanitized")) {
  CommandsSeen seen;
  for (const std::string& path : documents_in(root)) {
    seen.take_new(reader_commands(root, path), shows_output);
  }
  std::size_t count = 0;
  for (const std::string& path : documents_in(root)) {
    const ReaderFolder folder;
    for (const ReaderCommand& command : seen.take_new(reader_commands(root, path))) {
      INFO(path << ":" << command.line << ": " << command.text);
      const ProgramResult result = folder.run(command.text);
      CHECK_MESSAGE(result.exit_status == command.exit_status, result.err);
      ++count;
    }
  }
  CHECK(count >= 100);
}

TEST_CASE("docs: every other command of the documents is of a kind that is run elsewhere") {
  const std::set<std::string> examples = example_programs();
  for (const std::string& path : documents_in(root)) {
    for (const ConsoleCommand& command : console_commands(read_file((root / path).string()))) {
      CHECK_MESSAGE(kind_of(command.text, examples) != Kind::unknown,
                    path << ":" << command.line << ": nothing runs this: " << command.text);
    }
  }
}

TEST_CASE("docs: every example of settings ends as its head says" *
          doctest::test_suite("unsanitized")) {
  std::size_t count = 0;
  for (const auto& entry : fs::directory_iterator(root / "examples")) {
    if (entry.path().extension() != ".toml") continue;
    const std::string file = entry.path().string();
    CAPTURE(file);
    if (read_file(file).find("in some seconds") != std::string::npos && !runs_all()) continue;
    const bool is_violated = read_file(file).find("(exit status 1)") != std::string::npos;
    CHECK(run_inside({"check", file, "--quiet"}).exit_status == (is_violated ? 1 : 0));
    ++count;
  }
  CHECK(count >= 2);
}

TEST_CASE("docs: every suite of the examples passes a strict gate" *
          doctest::test_suite("unsanitized")) {
  // Each takes seconds, or minutes. The case of the workflow, below, runs raft.toml.
  const std::set<std::string> large = {"incident-split-brain.toml",
                                       "members.toml",
                                       "museum.toml",
                                       "progress.toml",
                                       "raft.toml",
                                       "raft-full.lua"};
  std::size_t count = 0;
  for (const char* folder : {"suites", "protocols"}) {
    for (const auto& entry : fs::directory_iterator(root / "examples" / folder)) {
      const std::string file = entry.path().string();
      if (entry.path().filename() == "raft-members.lua") continue;  // cli/raft_members_test.cpp
      if (large.contains(entry.path().filename().string()) && !runs_all()) continue;
      const auto result = run_inside({"suite", file, "--strict", "--no-cache", "--quiet"});
      CHECK_MESSAGE(result.exit_status == 0, file << "\n" << result.out << result.err);
      ++count;
    }
  }
  CHECK(count >= 12);
}

TEST_CASE("docs: the suite of docs/ci.md is one, and its expectations are right") {
  const std::string text = read_file((root / "docs" / "ci.md").string());
  const std::size_t begin = text.find("```toml\n") + 8;
  const TemporaryFolder folder;
  folder.write("home-made.toml", read_file((root / "examples" / "home-made.toml").string()));
  const std::string file =
      folder.write("gate.toml", text.substr(begin, text.find("```", begin) - begin));
  const auto list = run_inside({"suite", file, "--list"});
  CHECK(std::count(list.out.begin(), list.out.end(), '\n') == 4 + 2 + 1 + 15);
  const auto result = run_inside({"suite", file, "--no-cache", "--quiet"});
  CHECK_MESSAGE(result.exit_status == 0, result.out);
}

// The step of the workflow, in a folder as its head describes it.
TEST_CASE("docs: the command of the workflow for GitHub Actions passes on a good suite") {
  const std::string text = read_file((root / "examples" / "github-actions.yml").string());
  const std::size_t begin = text.find("scrutineer suite ");
  REQUIRE(begin != std::string::npos);
  std::string command = text.substr(begin, text.find("\n\n", begin) - begin);
  std::replace(command.begin(), command.end(), '\n', ' ');
  const ReaderFolder folder;
  fs::copy_file(root / "examples" / "suites" / "raft.toml", folder.path() + "/gate.toml");
  const auto result = folder.run("env GITHUB_ACTIONS=true GITHUB_STEP_SUMMARY=s.md " + command);
  CHECK_MESSAGE(result.exit_status == 0, command << result.err);
  for (const char* name : {"junit.xml", "scrutineer.sarif", "report/index.html", "s.md"}) {
    CHECK(fs::exists(folder.path() + "/" + name));
    CHECK((name == std::string("s.md") ||
           text.find(std::string(name).substr(0, 6)) != std::string::npos));
  }
}

TEST_CASE("docs: the counterexample that a page explains is what the program prints") {
  const std::string page = read_file((root / "docs" / "tutorial.md").string());
  const std::size_t fence = page.find("```text\n");
  REQUIRE(fence != std::string::npos);
  const std::size_t begin = fence + 8;
  const std::string shown = page.substr(begin, page.find("```", begin) - begin);
  CHECK(shown.size() > 500);
  CHECK(run_inside({"check", "write-up-fix"}).out.find(shown) != std::string::npos);
}

TEST_CASE("docs: every relative link leads to a file") {
  std::size_t count = 0;
  for (const std::string& path : documents_in(root)) {
    for (const std::string& link : relative_links(read_file((root / path).string()))) {
      ++count;
      const fs::path target = (root / path).parent_path() / link;
      CHECK_MESSAGE(fs::exists(target), path << " links to " << link);
    }
  }
  CHECK(count > 0);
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
      "    --quiet  # two leaders, # exit 2\n"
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

TEST_CASE("docs: only commands of known kinds are left to others") {
  const std::set<std::string> examples = {"two_phase_commit"};
  CHECK(kind_of("scrutineer list", examples) == Kind::scrutineer);
  for (const char* known : {"./bootstrap demo", "cmake --preset release", "ctest", "cd scrutineer",
                            "git clone https://example.org/x", "sudo apt-get install g++",
                            "bench/run.sh", "build/example/two_phase_commit 3"}) {
    CHECK_MESSAGE(kind_of(known, examples) == Kind::run_elsewhere, known);
  }
  for (const char* unknown : {"", "rm -rf build", "git push", "sudo rm x", "make", "scrutineer2",
                              "two_phase_commit", "build/example/three_phase_commit"}) {
    CHECK_MESSAGE(kind_of(unknown, examples) == Kind::unknown, unknown);
  }
}

TEST_CASE("docs: a command that ends otherwise than it says is noticed") {
  const ReaderFolder folder;
  CHECK(folder.run("scrutineer check split-brain --quiet").exit_status == 1);
  CHECK(folder.run("scrutineer check nothing").exit_status == 64);
  CHECK(folder.run("scrutineer list").exit_status == 0);
}

TEST_CASE("docs: relative links are found, others left alone") {
  const auto links = relative_links(
      "See [a](a.md), ![b](img/b.png) and [c](<c.md#part>).\n"
      "[web](https://example.org/x.md) [mail](mailto:x@y) [here](#there) `[code](no.md)`\n"
      "```\n[fenced](no.md)\n```\n"
      "[ref]: ../d.md\n");
  CHECK(links == std::vector<std::string>{"a.md", "img/b.png", "c.md", "../d.md"});
}

}  // namespace scrutineer::test
