// A suite's JUnit report on each variant in the product's table.
#include <doctest/doctest.h>

#include "tests/cli/json_run.h"
#include "tests/election/variants.h"

namespace scrutineer::test {
namespace {

std::size_t occurrences(const std::string& text, const std::string& part) {
  std::size_t count = 0;
  for (std::size_t at = text.find(part); at != std::string::npos; at = text.find(part, at + 1)) {
    ++count;
  }
  return count;
}

// The report of this form on a suite with this text.
std::string report_of(const std::string& form, const std::string& suite,
                      const std::string& more = "") {
  const TemporaryFolder folder;
  const std::string gate = folder.write("gate.toml", suite);
  const std::string file = folder.path() + "/report";
  (void)run_line("suite " + gate + " --no-cache --quiet --" + form + " " + file + " " + more);
  return read_file(file);
}

}  // namespace

TEST_CASE("suite: one bug is one failure in JUnit, however many properties it breaks") {
  for (const raft::Variant& variant : raft::variants()) {
    const std::string name(variant.name);
    CAPTURE(name);
    const std::string run = "[[run]]\nallow = ['max_term']\nvariant = '" + name + "'\n";
    for (const std::string expect :
         {"", "expect = { election_safety = 'holds', vote_once = 'holds' }\n"}) {
      const std::string xml = report_of("junit", run + expect);
      const bool is_failed = has(report_of("json", run + expect), "\"status\": \"failed\"");
      CHECK(occurrences(xml, "<failure ") == (is_failed ? 1 : 0));
      CHECK(occurrences(xml, "<error ") == 0);
    }
  }
  // So is one cause that is no bug: a must-fail run that holds, a budget that is too small.
  const std::string holds =
      "[[run]]\nallow = ['max_term']\nexpect = { election_safety = 'violated' }\n";
  CHECK(occurrences(report_of("junit", holds), "<failure ") == 1);
  const std::string tight =
      "[[run]]\nallow = ['max_term']\nservers = 5\nbudget = { states = 100 }\n";
  CHECK(occurrences(report_of("junit", tight), "<failure ") == 0);
  CHECK(occurrences(report_of("junit", tight, "--strict"), "<failure ") == 1);
}

}  // namespace scrutineer::test
