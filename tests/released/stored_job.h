// A checkpoint of a released commit, resumed and compared with a search that was never interrupted.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include <doctest/doctest.h>

#include "tests/released/released_copy.h"

namespace scrutineer::test {

#if defined(SCRUTINEER_SHUFFLED) && SCRUTINEER_SHUFFLED
inline constexpr bool has_released_tables = false;
#else
inline constexpr bool has_released_tables = true;
#endif

struct StoredJob {
  std::string folder;
  std::string command;  // that began it
  std::uint64_t distinct;
  std::string program = {};  // the option that names its node program
};

/// Resumes the job to its end, and returns whether it went on from its states.
inline bool goes_on(const ReleasedCopy& copy, const StoredJob& job,
                    const std::string& launcher = "") {
  INFO(job.folder);
  const std::string results = " --quiet --json result";
  const ProgramResult whole = copy.run("scrutineer " + job.command + job.program + results);
  const std::string expected = read_file(copy.path("result"));
  const ProgramResult resumed = copy.run("rm result && " + launcher + "scrutineer resume " +
                                         job.folder + job.program + " --max-states none" + results);
  REQUIRE_MESSAGE(resumed.exit_status == whole.exit_status, resumed.err);
  auto one = parse_json(read_file(copy.path("result")));
  auto other = parse_json(expected);
  CHECK(one.at("distinct") == job.distinct);
  for (const char* member : {"verdict", "stop", "generated", "depth", "actions", "reductions"})
    CHECK(one.at(member) == other.at(member));
  CHECK(one.at("properties").size() == other.at("properties").size());
  for (auto* result : {&one, &other}) {
    for (auto& property : result->at("properties")) {
      if (property.contains("future")) property["future"].erase("seconds");
    }
  }
  CHECK(one.at("properties") == other.at("properties"));
  CHECK(one["remarks"] == other["remarks"]);
  const bool has_old_states = std::filesystem::exists(copy.path(job.folder + "/states"));
  CHECK(has(resumed.err, "the stored check is searched again\n") == !has_old_states);
  if (!job.program.empty()) CHECK(has(resumed.err, "they come from another version of Scrutineer"));
  return has_old_states;
}

}  // namespace scrutineer::test
