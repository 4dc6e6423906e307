// The page of a timeline as a reader meets it: opened from a file in a headless Chromium.
#include <fmt/format.h>

#include "tests/audit/log_runs.h"
#include "tests/chromium.h"
#include "tests/sizes.h"

namespace scrutineer::test {

TEST_CASE("audit: the page draws the timeline, lists lines and asks for nothing from elsewhere") {
  const auto program = find_chromium();
  if (!program) return;
  const TemporaryFolder folder;
  Chromium browser(*program);
  Sample sample(3);
  for (const LogRun& run : example_log_runs()) {
    if (sample.skips()) continue;
    const std::string page = folder.write("page.html", audit::audit_page(audit_of(run.logs)));
    browser.open("file://" + page);
    CHECK(browser.requests().size() == 1);
    CHECK(browser.complaints().empty());
    CHECK(browser.evaluate("document.querySelectorAll('#near tr').length").get<int>() > 3);
    CHECK(browser.evaluate("document.getElementById('timeline').height").get<int>() > 100);
    browser.evaluate("document.getElementById('closer').click(), 1");
    CHECK(browser.complaints().empty());
  }
}

TEST_CASE("audit: the page has the logs' own times, and no dead leader still leads") {
  const auto program = find_chromium();
  if (!program) return;
  const auto line = [](const char* time, const char* text) {
    return fmt::format(R"({{"level":"info","ts":"2026-11-23T04:27:{}Z","msg":"{}"}})", time, text) +
           "\n";
  };
  const audit::Audit audit =
      audit_of({{"n1.log", line("10.000900", "a1 became candidate at term 2") +
                               line("10.200100", "a1 became leader at term 2")},
                {"n2.log", line("10.100100", "b2 became follower at term 2") +
                               line("15.000100", "b2 became candidate at term 3") +
                               line("15.300100", "b2 became leader at term 3")}});
  const TemporaryFolder folder;
  Chromium browser(*program);
  browser.open("file://" + folder.write("page.html", audit::audit_page(audit)));
  CHECK(browser.evaluate("data.lanes.map((lane) => lane.roles.at(-1))") == nlohmann::json{4, 3});
  CHECK(browser.evaluate("near.innerText").get<std::string>().find("2026-11-23 04:27:15.300") !=
        std::string::npos);
  CHECK(browser.evaluate("near.querySelector('a').getAttribute('href')")
            .get<std::string>()
            .starts_with("file:///"));
  const audit::Time from = audit.history.wins.at(1).time - 1'000'000;
  browser.open("file://" + folder.write("part.html", audit::audit_page(audit, {.from = from})));
  CHECK(browser.evaluate("stamp(view[0])[1]").get<std::string>().starts_with("04:27:14"));
}

}  // namespace scrutineer::test
