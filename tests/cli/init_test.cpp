// What `init node --into` writes, and what it refuses. node_examples.sh builds and checks the
// files.
#include <doctest/doctest.h>

#include <filesystem>
#include <tuple>

#include "tests/run_program.h"

namespace scrutineer::test {
namespace {

ProgramResult init_into(const std::string& language, const std::string& folder) {
  return run_inside({"init", "node", "--language", language, "--into", folder});
}

TEST_CASE("init: --into makes the folder, and writes the page beside the library") {
  const std::string root = SCRUTINEER_SOURCE_DIR;
  for (const auto& [language, extension, library] :
       std::vector<std::tuple<std::string, std::string, std::string>>{
           {"go", ".go", "/wire.go"},
           {"python", ".py", "/wire.py"},
           {"c", ".c", "/wire.h"},
           {"js", ".mjs", "/wire.mjs"}}) {
    const TemporaryFolder parent;
    const std::string folder = parent.path() + "/new/node";
    const ProgramResult result = init_into(language, folder);
    REQUIRE(result.exit_status == 0);
    CHECK(result.out.find("\n  scrutineer sweep --node ") != std::string::npos);
    CHECK(read_file(folder + "/node" + extension) ==
          read_file(root + "/examples/nodes/starter/election" + extension));
    CHECK(read_file(folder + library) == read_file(root + "/adapters/" + language + library));
    CHECK(names_in(folder).size() == (language == "go" ? 3 : 2));
  }
}

TEST_CASE("init: --into overwrites nothing, and then writes nothing") {
  for (const std::string name : {"node.go", "wire.go", "node"}) {
    const TemporaryFolder folder;
    const std::string existing = folder.write(name, "mine");
    const ProgramResult result = init_into("go", folder.path());
    CHECK(result.exit_status == 74);
    CHECK(result.err.find(existing + " exists") != std::string::npos);
    CHECK(read_file(existing) == "mine");
    CHECK(names_in(folder.path()).size() == 1);
  }
  const TemporaryFolder folder;
  std::filesystem::create_symlink("absent", folder.path() + "/wire.py");
  CHECK(init_into("python", folder.path()).exit_status == 74);
  CHECK(init_into("python", folder.write("file", "mine")).exit_status == 74);
  CHECK(names_in(folder.path()) == std::set<std::string>{"file", "wire.py"});
}

TEST_CASE("init: --into adds no go.mod inside a module") {
  const TemporaryFolder folder;
  const std::string module = folder.write("go.mod", "module mine\n");
  CHECK(init_into("go", folder.path() + "/cmd/check").exit_status == 0);
  CHECK(names_in(folder.path() + "/cmd/check") == std::set<std::string>{"node.go", "wire.go"});
  CHECK(init_into("go", folder.path()).exit_status == 0);
  CHECK(read_file(module) == "module mine\n");
}

TEST_CASE("init: --into needs node and a language") {
  const TemporaryFolder folder;
  const std::string into = folder.path() + "/new";
  const ProgramResult result = run_inside({"init", "--into", into});
  CHECK(result.exit_status == 64);
  CHECK(result.err.find("--into is for node programs") != std::string::npos);
  CHECK(run_inside({"init", "node", "--into", into}).exit_status == 64);
  CHECK(names_in(folder.path()).empty());
}

}  // namespace
}  // namespace scrutineer::test
