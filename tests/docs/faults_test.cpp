// The manual's table of faults comes from the product's. A failure prints the table to paste in.
#include "model/kit/faults.h"

#include <array>

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "tests/paths.h"
#include "tests/run_program.h"

namespace scrutineer::test::of_faults {
namespace {

std::string_view words_for(kit::Needs needs) {
  switch (needs) {
    case kit::Needs::peers: return "peers";
    case kit::Needs::nothing: return "any";
    case kit::Needs::events: return "code that can meet it";
    case kit::Needs::time: return "ticks";
    case kit::Needs::store: return "a store";
    case kit::Needs::timed_store: return "a store and ticks";
    case kit::Needs::connections: return "PostgreSQL";
    case kit::Needs::own_switch: return "code that has this setting";
  }
  return "";
}

TEST_CASE("the manual lists each fault that has a setting") {
  std::string table =
      "| fault | setting | default | it counts | who has it |\n|---|---|---|---|---|\n";
  for (const kit::FaultRow& row : kit::faults) {
    if (row.sentence.empty() && !row.is_switch()) continue;
    const std::string usual = row.is_switch()         ? "`false`"
                              : row.usual == no_bound ? "`any`"
                                                      : std::to_string(row.usual);
    table += fmt::format("| {} | `{}` | {} | {} | {} |\n", row.name, row.key, usual,
                         row.is_switch() ? "nothing: it is a switch"
                                         : row.sentence.substr(0, row.sentence.rfind(", at most")),
                         words_for(row.needs));
  }
  const std::string page = read_file(test_paths::source() + "/docs/settings.md");
  CHECK_MESSAGE(page.find(table + "\n") != std::string::npos, table);
}

}  // namespace
}  // namespace scrutineer::test::of_faults
