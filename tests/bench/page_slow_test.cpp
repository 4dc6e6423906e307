// The commands in the tables of bench/README.md run, and print the counts that stand beside them.
#include <doctest/doctest.h>

#include "tests/docs/reader.h"
#include "tests/sizes.h"

namespace scrutineer::test::manual {

TEST_CASE("measurements: the commands of the tables print their counts") {
  const std::string page = read_file((root / "bench/README.md").string());
  ReaderFolder folder;
  fs::create_directory(folder.path() + "/build");
  for (const ConsoleCommand& command : console_commands(page)) {
    if (command.text.starts_with("awk ")) REQUIRE(folder.run(command.text).exit_status == 0);
  }
  const std::regex row(R"(^\| `(scrutineer [^`]+)` \| (?:(\d+,[\d,]+) \|)?)");
  std::size_t count = 0;
  Sample sample(100);
  for (const std::string& line : lines_of(page)) {
    std::smatch cells;
    if (!std::regex_search(line, cells, row) || sample.skips()) continue;
    const ProgramResult result = folder.run(cells.str(1));
    INFO(line << "\n" << result.out.substr(0, 4000) << result.err);
    CHECK(result.exit_status <= 2);
    std::string digits = cells.str(2);  // as an audit prints them
    std::erase(digits, ',');
    CHECK((has(result.out, cells.str(2)) || has(result.out, digits + " lines")));
    ++count;
  }
  CHECK(count >= sized<std::size_t>(1, 15));
}

}  // namespace scrutineer::test::manual
