// Lines that lost something on their way: their own line, or the fractions of their times.
#include "tests/audit/log_runs.h"

namespace scrutineer::test {

using audit::LogVerdict;

TEST_CASE("audit: an answer with several messages in one line is not read as one") {
  const LogRun run = example_log_runs().front();
  LogTexts logs;
  for (const auto& [name, text] : run.logs) {
    nlohmann::json hits = nlohmann::json::array();
    for (const std::string& line : log_lines_of(text)) hits.push_back({{"message", line}});
    logs[name] = nlohmann::json{{"hits", hits}}.dump() + "\n";
  }
  const audit::Audit audit = audit_of(logs);
  CHECK(audit.order.empty());
  CHECK(audit::nothing_read_text(audit.logs).find("several messages in one line") !=
        std::string::npos);
}

TEST_CASE("audit: two leaders of a term are found with whole seconds too") {
  const std::string stands = "Z [INFO]  raft: entering candidate state: node= term=";
  const std::string leads = "Z [INFO]  raft: entering leader state: leader=\n";
  const std::string again = "Z [WARN]  raft: Election timeout reached, restarting election\n";
  const audit::Audit audit =
      audit_of({{"n1.log", "2026-11-23T04:36:38" + stands + "2\n2026-11-23T04:36:38" + leads},
                {"n2.log", "2026-11-23T04:36:34" + stands + "2\n2026-11-23T04:36:34" + leads +
                               "2026-11-23T04:36:37Z [INFO]  raft: entering follower state: "
                               "follower= leader=\n2026-11-23T04:36:39" +
                               stands + "5\n2026-11-23T04:36:40" + again}});
  CHECK(audit.verdict == LogVerdict::illegal);
}

}  // namespace scrutineer::test
