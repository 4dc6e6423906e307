// The files, suites and pictures that the manual offers are what it says they are.
#include <doctest/doctest.h>

#include <algorithm>
#include <filesystem>
#include <set>

#include "tests/docs/reader.h"
#include "tests/sizes.h"

namespace scrutineer::test::manual {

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
      if (entry.path().filename() == "raft-members.lua") continue;  // scripts/raft_members.txt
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
  const std::size_t begin = text.find("```toml\n[defaults]") + 8;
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
  ReaderFolder folder;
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
  const std::string page = read_file((root / "docs" / "traces.md").string());
  const std::size_t fence = page.find("```text\n");
  REQUIRE(fence != std::string::npos);
  const std::size_t begin = fence + 8;
  const std::string shown = page.substr(begin, page.find("```", begin) - begin);
  CHECK(shown.size() > 500);
  CHECK(run_inside({"check", "write-up-fix"}).out.find(shown) != std::string::npos);
}

TEST_CASE("docs: the pictures are what the program draws") {
  const std::string logs = (root / "examples/logs/split-brain/").string();
  const std::vector<std::pair<std::string, std::vector<std::string>>> pictures = {
      {"write-up-fix.svg", {"check", "write-up-fix", "--format", "svg"}},
      {"incident-logs.svg",
       {"audit", logs + "n1.log", logs + "n2.log", logs + "n3.log", "--svg", "-"}}};
  for (const auto& pair : pictures) {
    const auto& name = pair.first;
    const auto& words = pair.second;
    const ProgramResult result = run_inside(words);
    CHECK(result.exit_status == 1);
    CHECK_MESSAGE(result.out == read_file((root / "docs" / name).string()), name);
  }
}

}  // namespace scrutineer::test::manual
