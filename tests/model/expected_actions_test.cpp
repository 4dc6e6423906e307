// What reports do not miss really cannot happen.
#include <doctest/doctest.h>

#include <set>

#include "tests/configurations.h"
#include "tests/traces/random_path.h"
#include "traces/raft/check/remarks.h"

namespace scrutineer::test {

TEST_CASE(
    "actions: what a report does not expect never happens, but for a restart after a repair") {
  std::set<std::string> unexpected;
  for (unsigned seed = 0; seed < 400; ++seed) {
    const raft::Settings settings =
        seed % 2 == 0 ? random_mitigated_settings(seed) : random_settings(seed);
    const raft::ReadableModel model(settings);
    CAPTURE(raft::differences_from_default(settings));
    for (const auto& pair : random_path(model, seed, 60).steps) {
      const auto& action = pair.first;
      const bool is_after_repair =
          action.kind == raft::ActionKind::restart && settings.mitigations.max_repairs > 0;
      CHECK_MESSAGE((is_after_repair || raft::is_expected(raft::action_name(action), settings)),
                    model.describe(action));
    }
    for (const std::string_view kind : model.action_kinds()) {
      if (!raft::is_expected(kind, settings)) unexpected.emplace(kind);
    }
  }
  CHECK(unexpected.size() >= 10);  // the test would pass if everything were expected
}

}  // namespace scrutineer::test
