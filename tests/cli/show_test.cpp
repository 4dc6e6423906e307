// Each format in the product's table, as `check --format` and `show` write it.
#include <doctest/doctest.h>

#include <filesystem>
#include <set>

#include "tests/cli/json_run.h"
#include "traces/formats/format_list.h"

namespace scrutineer::test {
namespace {

namespace fs = std::filesystem;

std::string trace_of(const TemporaryFolder& folder, const std::string& variant) {
  const std::string file = folder.path() + "/" + variant + ".json";
  const ProgramResult result = run_line("check " + variant + " --quiet --trace " + file);
  REQUIRE(fs::exists(file));
  CHECK(result.exit_status == 1);
  return file;
}

// Without the number of shortest ones, which a trace file does not have, and without empty lines.
std::string without_count(const std::string& text) {
  std::string kept;
  for (const std::string& line : lines_of(text)) {
    const bool is_count = line.find(" shortest counterexample") != std::string::npos;
    if (!is_count && !line.empty()) kept += line + "\n";
  }
  return kept;
}

TEST_CASE("show: every format, by check and by show, and as a file, is the same text") {
  const TemporaryFolder folder;
  const std::string trace = trace_of(folder, "split-brain");
  for (const TraceFormat& format : trace_formats()) {
    const std::string name(format.name);
    CAPTURE(name);
    const ProgramResult shown = run_line("show " + trace + " --format " + name);
    CHECK(shown.exit_status == 0);
    CHECK(shown.err.empty());
    CHECK(shown.out.size() > 200);
    const ProgramResult checked = run_line("check split-brain --format " + name);
    CHECK(checked.exit_status == 1);
    CHECK(has(checked.err, "VIOLATED: election_safety in 2 steps"));
    if (name != "text") CHECK(without_count(checked.out) == without_count(shown.out));
    const std::string file = folder.path() + "/out";
    CHECK(run_line("show " + trace + " --format " + name + " --output " + file).out.empty());
    CHECK(read_file(file) == shown.out);
    const ProgramResult written =
        run_line("check split-brain --format " + name + " --output " + file);
    CHECK(has(written.out, "VIOLATED: election_safety in 2 steps"));
    CHECK(read_file(file) == checked.out);
  }
}

TEST_CASE("show: without --format the ending of --output says what is written") {
  const TemporaryFolder folder;
  const std::string trace = trace_of(folder, "split-brain");
  std::set<std::string_view> endings;
  for (const TraceFormat& format : trace_formats()) {
    if (!endings.insert(format.extension).second) continue;  // the first of its ending
    const std::string name(format.name);
    CAPTURE(name);
    const std::string file = folder.path() + "/a.b" + std::string(format.extension);
    CHECK(run_line("show " + trace + " --output " + file).exit_status == 0);
    CHECK(read_file(file) == run_line("show " + trace + " --format " + name).out);
    CHECK(run_line("check split-brain --output " + file).exit_status == 1);
    CHECK(read_file(file) == run_line("check split-brain --format " + name).out);
  }
  CHECK(run_line("show " + trace + " --output " + folder.path() + "/report").exit_status == 0);
  CHECK(has(read_file(folder.path() + "/report"), "step  action"));
  for (const std::string& command : {"show " + trace, std::string("check split-brain"),
                                     std::string("simulate split-brain --walks 10")}) {
    const std::string file = folder.path() + "/x.htm";
    const ProgramResult refused = run_line(command + " --output " + file);
    CHECK(refused.exit_status == 64);
    CHECK(has(refused.err, "accepted: a name that ends in one of .txt, .md, .json, .itf.json, "));
    CHECK(refused.out.empty());
    CHECK_FALSE(fs::exists(file));
    CHECK(run_line(command + " --format html --output " + file).exit_status != 64);
    fs::remove(file);
  }
}

TEST_CASE("list: the formats, each with its sentence") {
  const std::string text = run_line("list formats").out;
  for (const TraceFormat& format : trace_formats()) {
    CHECK(has(text, "  " + std::string(format.name) + " "));
    CHECK(has(text, std::string(format.sentence)));
  }
}

}  // namespace
}  // namespace scrutineer::test
