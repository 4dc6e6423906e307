// The check that a file can be written, and the progress line.
#include <doctest/doctest.h>

#include <sstream>

#include "cli/files/output.h"
#include "cli/run.h"
#include "cli/terminal/progress_report.h"
#include "tests/cli/json_run.h"
#include "tests/sizes.h"

namespace scrutineer::test {

TEST_CASE("cli: a check for a writable file looks at folder and file") {
  const TemporaryFolder folder;
  const std::string file = folder.write("file", "text");
  CHECK_NOTHROW(cli::require_writable(folder.path() + "/new"));
  CHECK_NOTHROW(cli::require_writable(file));
  CHECK_NOTHROW(cli::require_writable("/dev/null"));
  CHECK_NOTHROW(cli::require_writable("new-file-in-the-working-folder"));
  CHECK_THROWS(cli::require_writable(folder.path()));
  CHECK_THROWS(cli::require_writable(folder.path() + "/"));
  CHECK_THROWS(cli::require_writable(folder.path() + "/missing/new"));
  CHECK(names_in(folder.path()).size() == 1);
}

TEST_CASE("cli: progress on a terminal is one line, rewritten and cleared at the end") {
  std::ostringstream out;
  Progress progress;
  progress.distinct = 1234567;
  progress.level = 17;
  progress.frontier = 45678;
  progress.frontier_left = 27407;
  progress.memory_bytes = 47815066;
  progress.elapsed = std::chrono::milliseconds(12300);
  const std::string text =
      "12.3 s  level 17  1,234,567 states  0.10 M/s  frontier 45,678 (60% left)  45.6 MiB";
  CHECK(cli::progress_text(progress) == text);
  {
    cli::ProgressLine line(out, true);
    CHECK(line.interval() == std::chrono::seconds(1));
    line.show(progress);
    CHECK(out.str() == "\r\x1b[K" + text);
    line.show(progress);
    CHECK(out.str() == "\r\x1b[K" + text + "\r\x1b[K" + text);
    out.str("");
  }
  CHECK(out.str() == "\r\x1b[K");
  out.str("");
  {
    const cli::ProgressLine unused(out, true);
  }
  CHECK(out.str().empty());
}

TEST_CASE("cli: progress elsewhere is a plain line now and then") {
  std::ostringstream out;
  Progress progress;  // all zero: the very beginning
  const std::string text = "0.0 s  level 0  0 states  0/s  frontier 0 (0% left)  0 B";
  {
    cli::ProgressLine line(out, false);
    CHECK(line.interval() >= std::chrono::seconds(5));
    line.show(progress);
    line.show(progress);
  }
  CHECK(out.str() == text + "\n" + text + "\n");
}

TEST_CASE("cli: a run shows its progress on a terminal, and none with --quiet") {
  for (const bool is_quiet : {false, true}) {
    CAPTURE(is_quiet);
    std::ostringstream out;
    std::ostringstream err;
    raise_time_limit(1400, [&](int milliseconds) {
      const std::string line = big + (is_quiet ? " --quiet" : "") + " --time-limit " +
                               std::to_string(milliseconds) + "ms";
      CHECK(cli::run(words_of(line), {out, err, true}) == 2);
      return is_quiet || has(err.str(), " s  level ");
    });
    if (is_quiet) {
      CHECK(err.str().empty());
    } else {
      CHECK(err.str().starts_with("\r\x1b[K"));
      CHECK(has(err.str(), " s  level "));
      CHECK(err.str().ends_with("\r\x1b[K"));
    }
    CHECK_FALSE(has(out.str(), "\r"));
  }
}

}  // namespace scrutineer::test
