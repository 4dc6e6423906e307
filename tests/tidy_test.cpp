// Checks the includes, casts and calls of the source tree, and shows that each rule can fail.
#include <doctest/doctest.h>
#include <unistd.h>

#include <fstream>

#include "defined_names.h"
#include "reached_headers.h"
#include "rooms.h"
#include "source_tree.h"
#include "tests/paths.h"

namespace scrutineer::tidy {
namespace {

namespace fs = std::filesystem;

using Check = Findings (*)(const SourceFile&);

// Returns the findings of a check on a snippet, one to a line.
std::string found(Check check, const std::string& path, const std::string& text) {
  std::string all;
  for (const Finding& finding : check({path, text})) all += to_text(finding) + "\n";
  return all;
}

// Returns the files of the real tree, read once.
const std::vector<SourceFile>& real_tree() {
  static const std::vector<SourceFile> files = read_tree(test_paths::source());
  return files;
}

// Fails once for each finding of the check on the real tree, and if the tree was not found.
void expect_clean(Check check) {
  const auto is_this = [](const SourceFile& file) { return file.path == "tests/tidy_test.cpp"; };
  REQUIRE(std::any_of(real_tree().begin(), real_tree().end(), is_this));
  for (const SourceFile& file : real_tree()) {
    for (const Finding& finding : check(file)) FAIL_CHECK(to_text(finding));
  }
}

}  // namespace

TEST_CASE("tidy: includes go only down the rooms") { expect_clean(check_includes); }

TEST_CASE("tidy: no code casts a subject or a protocol down") {
  expect_clean(check_casts);
  const std::string cast = std::string("static_") + "cast<const served::KitSubject&>(one)";
  CHECK(found(check_casts, "cli/a.h", cast) == "cli/a.h:1: a cast to a kind; ask for an ability\n");
}

TEST_CASE("tidy: code that serves every protocol includes no header of Raft") {
  expect_clean(check_raft_includes);
  const std::string text = "#include \"model/raft/state.h\"\n";
  CHECK(check_raft_includes({"traces/a.h", text}).size() == 1);
  CHECK(check_raft_includes({"traces/raft/a.h", text}).empty());
}

TEST_CASE("tidy: the search and what prints or parses do not include each other") {
  for (const Finding& finding : check_search_apart(real_tree())) FAIL_CHECK(to_text(finding));
  const Findings found =
      check_search_apart({{"cli/a.cpp", "#include \"explorer/search/search.h\"\n"},
                          {"explorer/a.h", "#include \"model/b.h\"\n"},
                          {"model/b.h", "#include <nlohmann/json.hpp>\n"}});
  REQUIRE(found.size() == 2);
  CHECK(to_text(found[0]) == "cli/a.cpp: includes explorer/search/search.h");
  CHECK(to_text(found[1]) == "explorer/a.h: includes model/b.h > nlohmann/json.hpp");
}

TEST_CASE("tidy: no two headers define a type of the same name") {
  for (const Finding& finding : check_defined_once(real_tree())) FAIL_CHECK(to_text(finding));
  const std::string text = "namespace a {\nstruct One;\nstruct One {\n};\n}  // namespace a\n";
  const Findings found = check_defined_once({{"model/x.h", text}, {"traces/y.h", text}});
  REQUIRE(found.size() == 1);
  CHECK(to_text(found[0]) == "traces/y.h:3: a::One is also defined in model/x.h");
  CHECK(check_defined_once({{"model/x.h", text}, {"traces/y.h", "struct One {\n};\n"}}).empty());
}

TEST_CASE("tidy: only the command line prints or exits") { expect_clean(check_calls); }

TEST_CASE("tidy: every header begins with a comment and has a guard") {
  expect_clean(check_header);
}

TEST_CASE("tidy: no JSON object begins as null") {
  expect_clean(check_json);
  CHECK(check_json({"traces/a.cpp", "Json json;\n"}).size() == 1);
}

TEST_CASE("tidy: the include rule allows each room itself and the rooms before it") {
  for (std::size_t from = 0; from < rooms.size(); ++from) {
    const std::string path = std::string(rooms[from]) + "/a.h";
    CAPTURE(path);
    for (std::size_t to = 0; to < rooms.size(); ++to) {
      const std::string target = std::string(rooms[to]) + "/property.h";
      const bool is_of_protocols =
          rooms[to].starts_with("model/") || rooms[to].starts_with("properties/");
      const bool is_allowed = to <= from && !(path.starts_with("explorer/") && is_of_protocols);
      CHECK_MESSAGE(include_fault(path, target).empty() == is_allowed, target);
    }
    for (const char* outside : {"tests/a.h", "bench/a.h", "examples/a.h"}) {
      CHECK(include_fault(path, outside) != "");
    }
    CHECK(include_fault(path, "doctest/doctest.h") == "");
    for (const char* user : {"tests/a.h", "bench/a.h"}) CHECK(include_fault(user, path) == "");
    CHECK(include_fault("examples/a.h", path) != "");
  }
  CHECK(include_fault("examples/a.h", "scrutineer/scrutineer.h") == "");
  CHECK(include_fault("explorer/a.h", "properties/a.h") != "");
  CHECK(include_fault("checks/suite/reports/a.h", "checks/suite/a.h") == "");
  CHECK(include_fault("checks/new/a.h", "model/a.h") ==
        "checks/new/ is not in the list of tests/rooms.h");
}

TEST_CASE("tidy: programs/ lies between audit/ and checks/") {
  CHECK(include_fault("programs/wire/a.h", "checks/protocols/a.h") == "");
  CHECK(include_fault("checks/protocols/a.h", "programs/wire/a.h") != "");
  CHECK(include_fault("programs/subject/a.h", "audit/a.h") != "");
  CHECK(include_fault("programs/a.h", "adapters/c/wire.h") != "");
}

TEST_CASE("tidy: the include rule reads includes as the preprocessor does") {
  const std::string fault = ": model/ may not include from cli/\n";
  CHECK(found(check_includes, "model/a.h", "\n#include \"cli/b.h\"\n") ==
        "model/a.h:2: cli/b.h" + fault);
  CHECK(found(check_includes, "model/a.h", " # include <cli/b.h>") ==
        "model/a.h:1: cli/b.h" + fault);
  CHECK(found(check_includes, "model/kit/a.h", "#include \"../../cli/b.h\"") ==
        "model/kit/a.h:1: cli/b.h: model/kit/ may not include from cli/\n");
  CHECK(found(check_includes, "model/a.h", "#include \"b.h\"\n#include <vector>\n") == "");
  CHECK(found(check_includes, "model/a.h", "// #include \"cli/b.h\"\n#include\n") == "");
}

TEST_CASE("tidy: the call rule finds printing and leaving below the command line") {
  const std::string fault = ": only cli/ may print or exit\n";
  for (const char* bad :
       {"std::cout", "std::cerr", "printf", "std::printf", "fprintf", "fmt::print", "std::exit",
        "exit", "abort", "std::abort", "getenv", "std::getenv"}) {
    const std::string text = std::string("\n  return ") + bad + "(x);\n";
    CHECK(found(check_calls, "model/a.cpp", text) == std::string("model/a.cpp:2: ") + bad + fault);
    for (const char* allowed : {"cli/a.cpp", "tests/a.cpp", "bench/a.cpp", "examples/a.cpp"}) {
      CHECK(found(check_calls, allowed, text) == "");
    }
  }
  CHECK(found(check_calls, "traces/a.h", "#define DIE(x) abort()\n") ==
        "traces/a.h:1: abort" + fault);
  CHECK(found(check_calls, "traces/a.h", "fputs(s, stderr)") == "traces/a.h:1: stderr" + fault);
  CHECK(found(check_calls, "explorer/a.h", "// abort()\ns = \"exit(1)\"; assert(a);\n") == "");
  CHECK(found(check_calls, "explorer/a.h", "snprintf(b, 1, f); a.abort(); void exit(int);") == "");
}

TEST_CASE("tidy: the header rule finds a missing comment and a missing guard") {
  const std::string comment = ":1: the header's first line is not a comment\n";
  const std::string guard = ":1: the header has no #pragma once\n";
  CHECK(found(check_header, "model/a.h", "// What a is.\n#pragma once\n") == "");
  CHECK(found(check_header, "model/a.h", "#pragma once\n// Late.\n") == "model/a.h" + comment);
  CHECK(found(check_header, "model/a.hpp", "//\n#pragma once\n") == "model/a.hpp" + comment);
  CHECK(found(check_header, "model/a.h", "// a\n// #pragma once\nint once;\n") ==
        "model/a.h" + guard);
  CHECK(found(check_header, "model/a.cpp", "int a;\n") == "");
}

TEST_CASE("tidy: reading a tree leaves out build folders, git's files and binary files") {
  const fs::path root = fs::temp_directory_path() / ("tidy_test." + std::to_string(getpid()));
  for (const char* path : {"model/a.h", "model/builder/b.h", "docs/build_notes.md", "build2/c.h",
                           "cli/build/d.h", ".git/e.h", ".ci/f.sh"}) {
    fs::create_directories((root / path).parent_path());
    std::ofstream(root / path) << "text\n";
  }
  std::ofstream(root / "model/binary") << '\0' << '\n';
  std::string paths;
  for (const SourceFile& file : read_tree(root)) paths += file.path + ":" + file.text;
  fs::remove_all(root);
  for (const char* kept : {"model/a.h", "model/builder/b.h", "docs/build_notes.md", ".ci/f.sh"}) {
    CHECK(paths.find(std::string(kept) + ":text\n") != std::string::npos);
  }
  CHECK(std::count(paths.begin(), paths.end(), '\n') == 4);
}

}  // namespace scrutineer::tidy
