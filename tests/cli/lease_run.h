// Runs the program on the example's lease, and on its variants in tests/nodes/leases.py.
#pragma once

#include <string>

#include <fmt/format.h>

#include "tests/cli/node_run.h"

namespace scrutineer::test {

// `settings`: "KEY=VALUE KEY=VALUE"; a word that begins with - is an option, and ends them.
inline std::string lease_words(const std::string& mode, const std::string& settings) {
  const std::size_t options = settings.starts_with('-') ? 0 : settings.find(" -");
  std::string words = node_option("leases.py " + mode);
  for (const std::string& one : words_of(settings.substr(0, options))) words += " --set " + one;
  return options == std::string::npos ? words : words + " " + settings.substr(options);
}

inline ProgramResult check_lease(const std::string& mode, const std::string& settings) {
  return run_scrutineer("check --progress none " + lease_words(mode, settings));
}

inline nlohmann::json lease_json(const std::string& command, const std::string& mode,
                                 const std::string& settings) {
  const ProgramResult result =
      run_scrutineer(fmt::format("{} --quiet --json - {}", command, lease_words(mode, settings)));
  REQUIRE_MESSAGE(!result.out.empty(), result.err);
  return parse_json(result.out);
}

}  // namespace scrutineer::test
