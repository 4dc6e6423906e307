// Each variant in the product's table writes a trace that replays.
#include <doctest/doctest.h>
#include <unistd.h>

#include <filesystem>

#include "tests/cli/json_run.h"
#include "tests/election/variants.h"

namespace scrutineer::test {

TEST_CASE("cli: the trace of every variant is written and replays") {
  const TemporaryFolder folder;
  const std::string file = folder.path() + "/trace.json";
  for (const raft::Variant& variant : raft::variants()) {
    CAPTURE(variant.name);
    std::filesystem::remove(file);
    const ProgramResult checked =
        run_inside({"check", std::string(variant.name), "--quiet", "--trace", file});
    CHECK(std::filesystem::exists(file) == (checked.exit_status == 1));
    if (checked.exit_status == 0) {
      CHECK(checked.err == "scrutineer: " + file + " was not written: no property is violated\n");
      continue;
    }
    CHECK(checked.err.empty());
    const ProgramResult replayed = run_inside({"replay", file});
    CHECK(replayed.exit_status == 0);
    CHECK(replayed.err.empty());
    CHECK(replayed.out.starts_with(file + " replays: "));
    // Its length is the one of the verdict.
    const std::string verdict = checked.out.substr(10, checked.out.find_first_of(",\n") - 10);
    const std::size_t in = verdict.find(" in ");
    CHECK(replayed.out.find(verdict.substr(in + 4) + ", " + verdict.substr(0, in)) !=
          std::string::npos);
  }
}

}  // namespace scrutineer::test
