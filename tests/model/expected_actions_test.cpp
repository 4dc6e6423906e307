// What reports do not miss really cannot happen.
#include <doctest/doctest.h>

#include <set>

#include "checks/protocols/kit_subject.h"
#include "checks/protocols/raft/subject.h"
#include "checks/vacuity/vacuity.h"
#include "tests/configurations.h"
#include "tests/traces/random_path.h"

namespace scrutineer::test {

TEST_CASE(
    "actions: what a report does not expect never happens, but for a restart after a repair") {
  std::set<std::string> unexpected;
  for (unsigned seed = 0; seed < 400; ++seed) {
    const raft::Settings settings =
        seed % 2 == 0 ? random_mitigated_settings(seed) : random_settings(seed);
    const raft::ReadableModel model(settings);
    CAPTURE(raft::differences_from_default(settings));
    std::set<std::string_view> missed_if_absent;
    const auto configured = raft::subject().rulebook()->configured(raft::values_of(settings));
    const auto kinds = model.action_kinds();
    for (std::size_t kind = 0; kind < kinds.size(); ++kind) {
      if (served::is_expected(configured, kind)) {
        missed_if_absent.insert(kinds[kind]);
      } else {
        unexpected.emplace(kinds[kind]);
      }
    }
    for (const auto& step : random_path(model, seed, 60).steps) {
      const auto& action = step.first;
      const bool is_after_repair =
          action.kind == raft::ActionKind::restart && settings.mitigations.max_repairs > 0;
      CHECK_MESSAGE((is_after_repair || missed_if_absent.contains(raft::action_name(action))),
                    model.describe(action));
    }
  }
  CHECK(unexpected.size() >= 10);  // the test would pass if everything were expected
}

}  // namespace scrutineer::test
