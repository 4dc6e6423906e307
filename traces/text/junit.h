// JUnit XML, in the dialect that Jenkins published as a schema (junit-10.xsd) and that other tools
// read. Suites and audits both write it.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace scrutineer {

struct JunitCase {
  std::string name;
  std::string_view element = {};  // "failure", "error", "skipped", "system-out"; empty: it passed
  std::string_view type = {};
  std::string message = {};
  std::string body = {};
};

struct JunitSuite {
  std::string name;
  double seconds = 0;  // its first case gets all of this time
  std::string timestamp = {};
  std::vector<std::pair<std::string, std::string>> properties = {};
  std::vector<JunitCase> cases = {};
};

/// Returns the whole document. It escapes every text.
[[nodiscard]] std::string junit_document(std::string_view name, double seconds,
                                         const std::vector<JunitSuite>& suites);

}  // namespace scrutineer
