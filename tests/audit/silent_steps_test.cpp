// Formats leave out steps, logs are lost, and a legal run stays one that the model has.
#include "tests/audit/simulated_logs.h"

namespace scrutineer::test {
namespace {

using audit::Audit;
using audit::LogVerdict;
using audit::Standing;

constexpr std::array styles = {LogStyle::hashicorp, LogStyle::hashicorp_info, LogStyle::own};

Standing explained(const Audit& audit) { return judgement_in(audit, "explained").standing; }

}  // namespace

TEST_CASE("audit: each legal run of a real cluster is explained") {
  std::size_t count = 0;
  for (const LogRun& run : all_log_runs()) {
    if (run.expected["verdict"] != "legal") continue;
    const Audit audit = audit_of(run.logs);
    CHECK_MESSAGE(explained(audit) == Standing::satisfied,
                  run.name << ": " << judgement_in(audit, "explained").reason);
    ++count;
  }
  CHECK(count >= 1);
}

TEST_CASE("audit: a run by the rules is explained in every format, also if a log is missing") {
  for (const LogStyle style : styles) {
    for (const int servers : {3, 4, 5, 7}) {
      for (unsigned seed = 0; seed < 10; ++seed) {
        CAPTURE(servers);
        CAPTURE(seed);
        LogTexts logs = SimulatedCluster(servers, seed, style).run(30);
        const Audit whole = audit_of(logs);
        CHECK(whole.verdict == LogVerdict::legal);
        CHECK_MESSAGE(explained(whole) == Standing::satisfied,
                      judgement_in(whole, "explained").reason);
        logs.erase(logs.begin());
        const Audit part = audit_of(logs);
        CHECK(part.verdict == LogVerdict::unchecked);
        const bool knows_absent = style != LogStyle::own;  // these logs have no list of members
        if (knows_absent) CHECK(explained(part) == Standing::satisfied);
      }
    }
  }
}

TEST_CASE("audit: lines that are lost make no legal run illegal") {
  std::mt19937 random(1);
  for (const LogStyle style : styles) {
    for (unsigned seed = 0; seed < 60; ++seed) {
      LogTexts logs = SimulatedCluster(3, seed, style).run(20);
      std::string& text = logs[fmt::format("n{}.log", 1 + random() % 3)];
      std::vector<std::string> lines = log_lines_of(text);
      const auto first = static_cast<std::ptrdiff_t>(random() % lines.size());
      const auto left = static_cast<std::ptrdiff_t>(lines.size()) - first;
      const auto count = std::min<std::ptrdiff_t>(left, 1 + static_cast<int>(random() % 10));
      lines.erase(lines.begin() + first, lines.begin() + first + count);
      text = joined_lines(lines);
      const Audit audit = audit_of(logs);
      CHECK_MESSAGE(audit.verdict != LogVerdict::illegal, audit::audit_answer(audit));
    }
  }
}

TEST_CASE("audit: terms that nobody can have sent are no crash, and explain nothing") {
  const std::string alone =
      R"({"time":1700000000,"node":"a","election":"start","term":0,"members":["a"]}
{"time":1700000001,"node":"a","election":"candidate","term":0}
{"time":1700000002,"node":"a","election":"candidate","term":9}
{"time":1700000003,"node":"a","election":"leader","term":9}
)";
  const Audit audit = audit_of({{"all.log", alone}});
  CHECK(explained(audit) == Standing::unchecked);
  CHECK(audit.verdict != LogVerdict::illegal);
}

TEST_CASE("audit: a server without a log cannot have voted twice either") {
  const std::string lines =
      R"({"time":1700000000,"node":"a","election":"start","term":0,"members":["a","b","c"]}
{"time":1700000000,"node":"b","election":"start","term":0}
{"time":1700000001,"node":"a","election":"candidate","term":1}
{"time":1700000001,"node":"b","election":"candidate","term":1}
{"time":1700000002,"node":"a","election":"vote_received","term":1,"peer":"c"}
{"time":1700000002,"node":"b","election":"vote_received","term":1,"peer":"c"}
)";
  const Audit audit = audit_of({{"all.log", lines}});
  CHECK(judgement_in(audit, "vote_once").standing == Standing::violated);
  CHECK(explained(audit) == Standing::violated);
}

TEST_CASE("audit: a leader without votes is explained by the rule that it breaks") {
  const std::string lines = R"({"time":1700000000,"node":"a","election":"start","term":0}
{"time":1700000000,"node":"b","election":"start","term":0}
{"time":1700000000,"node":"c","election":"start","term":0}
{"time":1700000001,"node":"a","election":"candidate","term":1}
{"time":1700000001,"node":"a","election":"leader","term":1}
{"time":1700000002,"node":"b","election":"candidate","term":1}
{"time":1700000002,"node":"b","election":"leader","term":1}
{"time":1700000003,"node":"a","election":"candidate","term":2}
{"time":1700000003,"node":"c","election":"vote_given","term":2,"peer":"a"}
)";
  const Audit audit = audit_of({{"all.log", lines}});
  CHECK(audit.verdict == LogVerdict::illegal);
  const std::string& reason = judgement_in(audit, "explained").reason;
  CHECK_MESSAGE(reason.ends_with("without wait_for_quorum the model can explain the logs"), reason);
}

}  // namespace scrutineer::test
