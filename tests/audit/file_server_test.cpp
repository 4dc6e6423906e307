// One's own protocol file explains what Raft does, as long as it allows that.
#include "audit/model/server.h"
#include "properties/lua/protocol_file.h"
#include "tests/audit/simulated_logs.h"
#include "tests/paths.h"

namespace scrutineer::test {
namespace {

using audit::Standing;

// `raft.lua` with other texts in place of some.
audit::ModelRules rules_with(const std::map<std::string, std::string>& changes = {}) {
  std::string text = read_file(test_paths::source() + "/examples/protocols/raft.lua");
  for (const auto& [old, now] : changes) {
    const std::size_t at = text.find(old);
    REQUIRE(at != std::string::npos);
    text.replace(at, old.size(), now);
  }
  const ServedProtocol served = read_protocol("my.lua", text);
  audit::ModelRules rules{"my.lua", {}, [served](const kit::Extent& extent) {
                            return served.protocol(extent, {{}, 0, {0}});
                          }};
  audit::require_known_names(rules);
  return rules;
}

}  // namespace

TEST_CASE("audit: each legal run of a real cluster is one of raft.lua, and of weaker rules") {
  const std::vector<audit::ModelRules> all = {rules_with(), audit::rules_of("ignore-higher-term")};
  for (const LogRun& run : all_log_runs()) {
    if (run.expected["verdict"] != "legal") continue;
    for (const audit::ModelRules& rules : all) {
      const audit::Audit audit = audit_of(run.logs, "", rules);
      const audit::Judgement& explained = judgement_in(audit, "explained");
      CHECK_MESSAGE(explained.standing == Standing::satisfied,
                    run.name << " by " << rules.variant << ": " << explained.reason);
    }
  }
}

TEST_CASE("audit: a run by the rules is one of raft.lua in every format") {
  const audit::ModelRules rules = rules_with();
  for (const LogStyle style : {LogStyle::hashicorp, LogStyle::hashicorp_info, LogStyle::own}) {
    for (unsigned seed = 0; seed < 10; ++seed) {
      const LogTexts logs = SimulatedCluster(3 + static_cast<int>(seed % 3), seed, style).run(30);
      const audit::Audit audit = audit_of(logs, "", rules);
      const audit::Judgement& explained = judgement_in(audit, "explained");
      CHECK_MESSAGE(explained.standing == Standing::satisfied, explained.reason);
    }
  }
}

TEST_CASE("audit: what a file has beside raft.lua is kept, and a line against it proves nothing") {
  const LogRun run = example_log_runs()[3];
  REQUIRE(run.name == "paused-leader");
  std::map<std::string, std::string> changes = {
      {"persistent {", "persistent { gave = term,"},
      {"me.voted_for = m.from end", "me.voted_for, me.gave = m.from, me.term end"}};
  const auto explained = [&] {
    return judgement_in(audit_of(run.logs, "", rules_with(changes)), "explained");
  };
  CHECK(explained().standing == Standing::satisfied);
  // Who gave a vote never stands. n1 does, but a member like that may have begun otherwise.
  changes["needs(me.role ~= \"leader\")"] = "needs(me.gave == term_0)";
  const audit::Judgement shy = explained();
  CHECK(shy.standing == Standing::unchecked);
  CHECK_MESSAGE(
      shy.reason.find("my.lua needs me.gave == term_0 (me.gave is 2") != std::string::npos,
      shy.reason);
}

}  // namespace scrutineer::test
