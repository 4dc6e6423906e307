// A broken contract is a fault of Scrutineer, and never of the user's rules.
#include "model/contract.h"

#include <doctest/doctest.h>

#include "checks/sweep/plan.h"
#include "model/packed/known.h"

namespace scrutineer::test {

TEST_CASE("contract: a broken one names its function and its condition") {
  const sweep::Axis terms{{"max_term"}, {1, 2}};
  CHECK(sweep::Bounds(1).with(terms, 1).value_on(terms) == 2);
  CHECK_THROWS_WITH_AS((void)sweep::Bounds(1).with(terms, 2),
                       "with requires position < axis.values.size()", BrokenContract);
}

TEST_CASE("contract: it does not pass for a rule that fails") {
  const auto breaks = [] { throw BrokenContract("f", "x > 0"); };
  CHECK_THROWS_AS((void)kit::fails(breaks), BrokenContract);
  CHECK_THROWS_AS((void)kit::fault_in(breaks), BrokenContract);
}

}  // namespace scrutineer::test
