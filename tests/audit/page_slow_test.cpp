// The page of a timeline as a reader meets it: opened from a file in a headless Chromium.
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

}  // namespace scrutineer::test
