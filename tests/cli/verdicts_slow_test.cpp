// Reductions on each variant in the product's table.
#include <doctest/doctest.h>

#include "tests/cli/json_run.h"
#include "tests/election/variants.h"

namespace scrutineer::test {

// As a user sees it: traces included, which the judge has replayed with the rules.
TEST_CASE("cli: every variant has the same verdicts and lengths with reductions and without") {
  for (const raft::Variant& variant : raft::variants()) {
    const std::string name(variant.name);
    // Their unreduced spaces are too large to go to the end of; up to the first violation they
    // are small.
    const std::string line = name == "raft" ? name + " --property single_leader" : name;
    CAPTURE(line);
    const auto with = check_json(line);
    const auto without = check_json(line + " --no-reduction");
    CHECK(with.at("verdict") == without.at("verdict"));
    CHECK(with.at("distinct") <= without.at("distinct"));
    REQUIRE(with.at("properties").size() == without.at("properties").size());
    for (std::size_t p = 0; p < with.at("properties").size(); ++p) {
      for (const char* member : {"name", "verdict", "length"}) {
        CHECK(with.at("properties")[p].at(member) == without.at("properties")[p].at(member));
      }
    }
  }
}

}  // namespace scrutineer::test
