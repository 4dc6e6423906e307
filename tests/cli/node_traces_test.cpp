// The traces of node programs, compared with their golden files.

#include <doctest/doctest.h>

#include "tests/cli/node_run.h"
#include "tests/golden.h"
#include "tests/paths.h"
#include "traces/formats/text/line.h"

namespace scrutineer::test {
namespace {

const std::string lost_write = "--servers 2 --set max_crashes=1 --holds 'not a.acked or b.stored' ";

// The trace of a lost write, as `show` tells it without the program.
class LostWrite {
 public:
  explicit LostWrite(const std::string& how)
      : report(check_node("stores_late.py " + how, lost_write + "--trace " + file_)) {
    REQUIRE_MESSAGE(report.exit_status == 1, report.out << report.err);
  }
  [[nodiscard]] std::string shown(const std::string& options) const {
    return run_line("show " + file_ + " " + options).out;
  }

 private:
  TemporaryFolder folder_;
  std::string file_ = folder_.path() + "/trace.json";

 public:
  const ProgramResult report;
};

// The cards of the steps, without the style, the drawing and the trace file around them.
std::string cards_of(const std::string& page) {
  const std::size_t begin = page.find("<article");
  return page.substr(begin, page.rfind("</article>") - begin) + "</article>\n";
}

}  // namespace

TEST_CASE("node traces: a message arrives even if its receiver crashes inside the step") {
  const LostWrite trace("plain");
  expect_golden("nodes/stores-late.txt", trace.shown(""));
  expect_golden("nodes/stores-late.svg", trace.shown("--format svg"));
  CHECK(has(trace.shown("--ascii"), "sends Put: a>n2 arrives at 2\n   2  Put (crash)"));
  const std::string page = trace.shown("--format html");
  CHECK(has(page, "CrashInReceive(n1&gt;n2, type Put)"));
  CHECK_FALSE(has(page, "still in flight"));
  CHECK_FALSE(has(trace.report.out, "no acknowledged write is lost"));
  CHECK_FALSE(has(page.substr(0, page.find("<main>")), "no acknowledged write is lost"));
}

TEST_CASE("node traces: they have notes, changes of state, and short forms of long messages") {
  const LostWrite trace("talkative");
  const std::string brief = trace.shown("");
  const std::string full = trace.shown("--full");
  expect_golden("nodes/talkative-full.txt", full);
  expect_golden("nodes/talkative-cards.html", cards_of(trace.shown("--format html")));
  CHECK(has(brief, "onAck at store.py:12"));
  CHECK(has(brief, "reply={revision=7 status=accepted}"));
  CHECK(has(full, "state.cache.keys: [] -> [colour]"));
  CHECK_FALSE(has(brief, "state.cache"));
  CHECK_FALSE(has(full, "sent_at"));
  CHECK(has(trace.shown("--format requests --server n2"), "sent_at"));
  CHECK(has(trace.report.out, brief.substr(brief.find("\nstep  "), 600)));
  for (const std::string& line : lines_of(trace.report.out + full)) {
    CHECK_MESSAGE((columns_of(line) <= 100 || has(line, test_paths::source())), line);
  }
  CHECK(has(trace.shown("--show a.acked"), "a.acked: "));
}

}  // namespace scrutineer::test
