// The version stands in CMakeLists.txt. Files that are read without a build have to repeat it.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include "model/version.h"
#include "tests/paths.h"
#include "tests/run_program.h"

namespace scrutineer::test {

TEST_CASE("version: the program, the changelog and the adapters' packages have the same one") {
  const auto text_of = [](const char* name) {
    return read_file(fmt::format("{}/{}", test_paths::source(), name));
  };
  CHECK(run_scrutineer("--version").out == fmt::format("scrutineer {}\n", version));
  const std::string changelog = text_of("CHANGELOG.md");
  CHECK(changelog.find(fmt::format("\n## {} (", version)) == changelog.find("\n## "));
  CHECK(text_of("adapters/js/package.json").find(fmt::format(R"("version": "{}")", version)) !=
        std::string::npos);
  CHECK(
      text_of("adapters/python/pyproject.toml").find(fmt::format("\nversion = \"{}\"", version)) !=
      std::string::npos);
}

}  // namespace scrutineer::test
