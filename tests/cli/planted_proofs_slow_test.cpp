// The proofs of planted bugs in node programs, word by word: tests/golden/nodes/proofs.txt.
//
// That file is also the input. A line "= PROGRAM | OPTIONS" begins a run, "> ACTION" is a step, and
// "?" ends it. The property and the sentences follow. So no test has to search for these runs.
#include <doctest/doctest.h>

#include "tests/cli/node_run.h"
#include "tests/golden.h"
#include "traces/proofs/ready.h"

namespace scrutineer::test {
namespace {

// The numbered sentences below "Why", each in one line.
std::vector<std::string> sentences_in(const std::string& report) {
  std::vector<std::string> sentences;
  for (const std::string& line : lines_of(report.substr(report.find("\nWhy\n") + 5))) {
    if (line.empty()) break;
    if (line.starts_with("     ")) sentences.back() += line.substr(4);
    if (!line.starts_with("     ")) sentences.push_back(line.substr(2));
  }
  return sentences;
}

std::string proof_of(const std::string& run, const std::string& actions) {
  const TemporaryFolder folder;
  const std::string trace = folder.path() + "/trace.json";
  const std::size_t bar = run.find(" | ");
  const ProgramResult saved = run_scrutineer(
      fmt::format("explore {} {} < {}", node_option(run.substr(0, bar)), run.substr(bar + 3),
                  folder.write("steps", fmt::format("{}save {}\n", actions, trace))));
  REQUIRE_MESSAGE(has(saved.out, "; property: "), run << saved.out << saved.err);
  const std::vector<std::string> sentences = sentences_in(run_line("show " + trace).out);
  CHECK(sentences.size() <= proofs::sentences_max);
  std::string text = "? " + saved.out.substr(saved.out.rfind(": ") + 2);
  for (const std::string& one : sentences) text += one + "\n";
  CHECK_FALSE(has(text, "made possible by"));  // as a proof by causes would say
  return text;
}

}  // namespace

TEST_CASE("planted proofs: each names the faulty step in at most five sentences") {
  std::string text;
  std::string run;
  std::string actions;
  int runs = 0;
  for (const std::string& line : lines_of(read_file(golden_folder / "nodes/proofs.txt"))) {
    if (line.starts_with("= ")) run = line.substr(2);
    if (line.starts_with("> ")) actions += line.substr(2) + "\n";
    if (line.starts_with("= ") || line.starts_with("> ")) text += line + "\n";
    if (!line.starts_with("? ")) continue;
    text += proof_of(run, std::exchange(actions, ""));
    ++runs;
  }
  CHECK(runs >= 20);
  expect_golden("nodes/proofs.txt", text);
}

}  // namespace scrutineer::test
