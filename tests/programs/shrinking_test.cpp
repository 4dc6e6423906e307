#include "programs/simulation/findings/shrinking.h"

#include <doctest/doctest.h>

namespace scrutineer::simulation {
namespace {

// Code with a timer of 1 ms makes such runs. Work for each pair of their steps would take hours.
TEST_CASE("the shrinking of a very long run ends with its budget") {
  Steps steps(300'000, Step{.kind = Step::Kind::timer, .twist = {.preempt = 1}});
  for (std::uint32_t id = 0; Step & one : steps) one.id = ++id;
  int trials = 0;
  const Steps result = shrunk_steps(steps, 0, false, 3, [&](const Steps&) {
    ++trials;
    return Trial{std::nullopt, 1};
  });
  CHECK(trials == 3);
  CHECK(result.size() == steps.size());
}

}  // namespace
}  // namespace scrutineer::simulation
