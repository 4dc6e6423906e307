// The digest of a stored trace covers the order of its settings and budgets.
#include <ranges>

#include <doctest/doctest.h>
#include <fmt/ranges.h>

#include "programs/checked_program.h"
#include "programs/subject/program_subject.h"

namespace scrutineer::test::stored_order {
namespace {

TEST_CASE("the settings and budgets of faults have the order of stored traces") {
  const node::ProgramSubject subject(std::make_shared<node::CheckedProgram>(
      nullptr, R"({"events":true,"service":"store","tick":"1s","postgres":{}})",
      std::set<std::string>()));
  Settings values = subject.variants.front().settings;
  const std::vector<std::string_view> stored = {
      "max_preemptions", "max_write_failures", "max_dial_failures", "max_signals",
      "max_delay",       "max_pause",          "max_drift",         "max_ticks",
      "max_failures",    "max_orphans",        "max_breaks",        "linger"};
  std::vector<std::string_view> keys;
  for (const Setting& row : values.table()) {
    if (std::ranges::count(stored, row.key) == 0) continue;
    keys.push_back(row.key);
    values.set(row, 1);
  }
  CHECK(keys == stored);
  const kit::Bounds bounds = kit::bounds_of(values);
  CHECK(fmt::format("{}", fmt::join(bounds.max_inputs | std::views::keys, "")) ==
        "(ticks)(failures)(signals)(write_failures)(dial_failures)(delays)(broken_connections)");
}

}  // namespace
}  // namespace scrutineer::test::stored_order
