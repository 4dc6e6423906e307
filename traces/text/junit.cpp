#include "traces/text/junit.h"

#include <algorithm>
#include <span>

#include <fmt/format.h>

#include "traces/text/escaping.h"

namespace scrutineer {
namespace {

std::string junit_case(const JunitCase& one, const std::string& suite, double seconds) {
  std::string text = fmt::format("    <testcase classname=\"{}\" name=\"{}\" time=\"{:.3f}\"",
                                 markup_text(suite), markup_text(one.name), seconds);
  if (one.element.empty()) return text + "/>\n";
  const std::string message = markup_text(one.message);
  const std::string body = markup_text(one.body);
  if (one.element == "system-out") {
    text += fmt::format(">\n      <system-out>{}{}{}</system-out>\n", message,
                        body.empty() ? "" : "\n", body);
  } else {
    text += fmt::format(">\n      <{0} type=\"{1}\" message=\"{2}\">{3}</{0}>\n", one.element,
                        one.type, message, body);
  }
  return text + "    </testcase>\n";
}

std::string junit_tally(std::span<const JunitSuite> suites, double seconds) {
  std::size_t tests = 0;
  std::ptrdiff_t failures = 0;
  std::ptrdiff_t errors = 0;
  for (const JunitSuite& suite : suites) {
    tests += suite.cases.size();
    failures += std::ranges::count(suite.cases, "failure", &JunitCase::element);
    errors += std::ranges::count(suite.cases, "error", &JunitCase::element);
  }
  return fmt::format("tests=\"{}\" failures=\"{}\" errors=\"{}\" time=\"{:.3f}\"", tests, failures,
                     errors, seconds);
}

std::string junit_suite(const JunitSuite& suite) {
  std::string text =
      fmt::format("  <testsuite name=\"{}\" skipped=\"{}\" {}", markup_text(suite.name),
                  std::ranges::count(suite.cases, "skipped", &JunitCase::element),
                  junit_tally({&suite, 1}, suite.seconds));
  if (!suite.timestamp.empty()) text += fmt::format(" timestamp=\"{}\"", suite.timestamp);
  text += suite.properties.empty() ? ">\n" : ">\n    <properties>\n";
  for (const auto& [name, value] : suite.properties) {
    text += fmt::format("      <property name=\"{}\" value=\"{}\"/>\n", markup_text(name),
                        markup_text(value));
  }
  if (!suite.properties.empty()) text += "    </properties>\n";
  for (const JunitCase& one : suite.cases) {
    text += junit_case(one, suite.name, &one == suite.cases.data() ? suite.seconds : 0);
  }
  return text + "  </testsuite>\n";
}

}  // namespace

std::string junit_document(std::string_view name, double seconds,
                           const std::vector<JunitSuite>& suites) {
  std::string text =
      fmt::format("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites name=\"{}\" {}>\n",
                  markup_text(name), junit_tally(suites, seconds));
  for (const JunitSuite& suite : suites) text += junit_suite(suite);
  return text + "</testsuites>\n";
}

}  // namespace scrutineer
