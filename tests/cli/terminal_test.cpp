// What a person sees at a terminal: nothing is wider than the window, the verdict stands out, and
// what is typed can be corrected.
#include <doctest/doctest.h>

#include <sstream>

#include "cli/run.h"
#include "cli/terminal/line_editor.h"
#include "cli/terminal/progress_report.h"
#include "tests/cli/json_run.h"
#include "tests/paths.h"
#include "tests/skipping.h"
#include "traces/formats/text/line.h"

namespace scrutineer::test {
namespace {

std::string seen_at(const std::string& line, std::size_t columns, bool may_color) {
  std::ostringstream out;
  std::ostringstream err;
  (void)cli::run(words_of(line), {out, err, false, nullptr, false, {true, columns, may_color}});
  return out.str();
}

std::string without_colors(const std::string& text) {
  std::string result;
  for (std::size_t k = 0; k < text.size(); ++k) {
    if (text[k] == '\x1b') {
      k = text.find('m', k);
    } else {
      result += text[k];
    }
  }
  return result;
}

}  // namespace

TEST_CASE("terminal: no line of a report is wider than the window, whatever the verdict") {
  for (const std::string line :
       {"check raft --servers 2", "check split-brain", "check raft --max-states 1000",
        "check raft --servers 2 --set guards.persist_vote=false",
        "check split-brain --servers 2 --set mitigations.leases=true --max-states 1000",
        "simulate raft --walks 10 --seed 1"}) {
    for (const std::size_t columns : {72U, 110U}) {
      CAPTURE(line);
      CAPTURE(columns);
      const std::string text = seen_at(line, columns, false);
      CHECK_FALSE(text.empty());
      for (const std::string& one : lines_of(text)) {
        CHECK_MESSAGE(columns_of(one) <= columns, one);
      }
      CHECK(without_colors(seen_at(line, columns, true)).size() > text.size() / 2);
    }
  }
}

TEST_CASE("terminal: the verdict has a color of its own where there are colors") {
  CHECK(has(seen_at("check raft --servers 2", 100, true), "\x1b[1mHOLDS"));
  CHECK(has(seen_at("check split-brain", 100, true), "\x1b[1;31mVIOLATED"));
  CHECK_FALSE(has(seen_at("check split-brain", 100, false), "\x1b"));
}

TEST_CASE("terminal: progress stays on its line, however long the run's name is") {
  Progress progress;
  progress.distinct = 12345;
  progress.elapsed = std::chrono::seconds(1);
  for (const std::string& name : {std::string("short"), std::string(200, 'x')}) {
    for (const std::size_t columns : {40U, 80U, 110U}) {
      std::ostringstream out;
      cli::ProgressLine line(out, true, columns);
      line.show(progress, name);
      CHECK(columns_of(out.str()) - 4 < columns);  // without "\r\x1b[K"
      CHECK(has(out.str(), "12,345 states"));
    }
  }
  CHECK(has(cli::progress_text(progress), "  12,345/s  "));
}

TEST_CASE("terminal: Tab goes as far as all that can be meant agree") {
  const std::vector<std::string> offers = {"Timeout(n1)", "Timeout(n2)", "back", "history"};
  CHECK(cli::completed("Ti", offers) == "Timeout(n");
  CHECK(cli::completed("Timeout(n2", offers) == "Timeout(n2)");
  CHECK(cli::completed("b", offers) == "back");
  CHECK(cli::completed("x", offers) == "x");
  CHECK(cli::completed("back", offers) == "back");
}

TEST_CASE("terminal: explore completes, goes back in history, and Ctrl-C empties the line") {
  if (!has_tool("script")) return;
  // Ctrl-C before "state"; "hist" and Tab; the arrow up repeats it.
  // The keys come after the prompt, and their pipe stays open.
  const TemporaryFolder folder;
  const ProgramResult result = run_shell("cd " + folder.path() +
                                         " && mkfifo keys && exec 3<>keys && : >shown; "
                                         "(until grep -q '^> ' shown; do sleep 0.01; done; "
                                         "printf 'nonsense\\003hist\\t\\n\\033[A\\nquit\\n' >&3) & "
                                         "TERM=xterm timeout 600 script -qec '" +
                                         test_paths::program() +
                                         " explore split-brain' /dev/null <&3 >shown; "
                                         "status=$?; kill $! 2>/dev/null; cat shown; exit $status");
  CHECK(result.exit_status == 0);
  CHECK_FALSE(has(result.out, "unknown command"));
  const std::string entry = ">   0  (initial)";
  const std::size_t first = result.out.find(entry);
  REQUIRE(first != std::string::npos);
  CHECK(result.out.find(entry, first + 1) != std::string::npos);
}

}  // namespace scrutineer::test
