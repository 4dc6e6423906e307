// Neither a random limit nor an old checkpoint may turn another verdict into "holds".
#include <random>
#include <string>
#include <vector>

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "checks/check.h"
#include "cli/files/checkpoint_folder.h"
#include "cli/files/protocols.h"
#include "tests/cli/node_run.h"
#include "tests/paths.h"
#include "tests/sizes.h"

namespace scrutineer::test {
namespace {

const std::string own = test_paths::source() + "/tests/cli/protocols/";
const std::string members = test_paths::source() + "/examples/protocols/raft-members.lua";

TEST_CASE("earned: no limit on states, memory or time turns another verdict into holds") {
  const std::vector<std::pair<std::string, int>> runs = {
      {"check raft --set guards.wait_for_quorum=false", 1},
      {"check raft --set guards.persist_vote=false --set max_crashes=1", 1},
      {"check raft --max-term 1 --set max_entries=1", 3},
      {"check raft --reaches '#a.votes > 5'", 3},
      {"check " + members + " --max-term 1", 3},
      {"settle " + own + "narrow-window.lua", 1},
      {"settle " + own + "narrow-window.lua --set max_lag=1", 1},
      {"settle " + own + "one-chance.lua", 2},
      {"possible " + own + "compares-ahead.lua", 1},
      {"possible " + own + "asleep.lua --set guards.wake_up=false", 1},
      {"check --max-term 1 " + node_option("slips.py votes-twice"), 1},
      {"check --max-term 1 " + node_option("slips.py expiry=5 forgets=ticks"), 65}};
  std::mt19937 random(53);
  const auto up_to = [&](unsigned bits) { return 1 + random() % (2U << random() % bits); };
  int cut_short = 0;
  for (const auto& run : runs) {
    const std::string& line = run.first;  // clang 14 captures no structured binding
    const int status = run.second;
    CAPTURE(line);
    REQUIRE(run_scrutineer(line).exit_status == status);
    const int rounds = is_sanitized || has(line, "--node") ? 1 : sized(6, 60);
    for (int round = 0; round < rounds; ++round) {
      for (const std::string& limit : {fmt::format("--max-states {}", up_to(11)),
                                       fmt::format("--max-memory {}MiB", 15 + up_to(4)),
                                       fmt::format("--time-limit {}ms", up_to(8))}) {
        CAPTURE(limit);
        const int limited = run_scrutineer(line + " " + limit).exit_status;
        CHECK((limited == status || limited == 2));
        cut_short += limited != status ? 1 : 0;
      }
    }
  }
  CHECK(cut_short >= (is_sanitized ? 5 : 30));
}

TEST_CASE("earned: old states without a digest are of no use where a comparison withheld a step") {
  const auto why_useless = [](const std::string& file) {
    const auto [protocol, variant] = cli::variant_in_file(own + file);
    SavedCheck saved;
    saved.check.protocol = protocol;
    saved.check.settings = variant->settings;
    choose_properties(saved.check, {});
    return cli::bring_up_to_date(saved, {});
  };
  CHECK(why_useless("compares-ahead.lua") == "the tables of the model have changed");
  CHECK(why_useless("asleep.lua").empty());
}

}  // namespace
}  // namespace scrutineer::test
