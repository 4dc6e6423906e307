// Lines that are missing in the middle of a log are no broken rule.
#include <random>

#include "audit/reports/report.h"
#include "tests/audit/log_runs.h"

namespace scrutineer::test {
namespace {

using audit::LogVerdict;

std::vector<LogRun> legal_runs() {
  std::vector<LogRun> runs = all_log_runs();
  std::erase_if(runs, [](const LogRun& run) { return run.expected["verdict"] != "legal"; });
  return runs;
}

}  // namespace

TEST_CASE("audit: where a term jumps, lines are missing, and nothing can be checked from there") {
  for (const LogRun& run : example_log_runs()) {
    if (run.name != "paused-leader") continue;
    LogTexts logs = run.logs;
    // n1 votes in term 2 and leads term 3; between them its log lost how it came to stand.
    std::vector<std::string> lines = log_lines_of(logs["n1.log"]);
    const auto is_of = [](const char* text) {
      return [text](const std::string& line) { return line.find(text) != std::string::npos; };
    };
    const auto from = std::find_if(lines.begin(), lines.end(), is_of("became candidate at term 3"));
    const auto to = std::find_if(lines.begin(), lines.end(), is_of("became leader at term 3"));
    REQUIRE(from < to);
    lines.erase(from, to);
    logs["n1.log"] = joined_lines(lines);
    const audit::Audit audit = audit_of(logs);
    CHECK(audit.verdict == LogVerdict::unchecked);
    CHECK(judgement_in(audit, "explained").reason.find("lines of n1 are missing") == 0);
    // With nobody who votes for it the line is false.
    for (const char* other : {"n2.log", "n3.log"}) {
      std::vector<std::string> rest = log_lines_of(logs[other]);
      std::erase_if(rest, is_of("erm 3"));
      std::erase_if(rest, is_of("term: 3"));
      logs[other] = joined_lines(rest);
    }
    CHECK(audit_of(logs).verdict == LogVerdict::illegal);
  }
}

TEST_CASE("audit: of logs with a gap, few look illegal") {
  std::mt19937 random(1);
  std::size_t all = 0;
  std::size_t illegal = 0;
  for (const LogRun& run : legal_runs()) {
    const audit::Audit whole = audit_of(run.logs);
    for (int k = 0; k < 12; ++k) {
      const auto& facts = whole.cluster.nodes[random() % run.logs.size()].facts;
      const std::size_t first = 1 + random() % (facts.size() - 2);
      const std::size_t last = std::min(first + 1 + random() % 10, facts.size() - 1);
      const std::string& file = whole.logs.files[facts.front().place.file].path;
      LogTexts logs = run.logs;
      std::vector<std::string> lines = log_lines_of(logs[file]);
      const auto at = [&](std::size_t fact) {
        return lines.begin() + static_cast<std::ptrdiff_t>(facts[fact].place.line) - 1;
      };
      if (facts[last].place.line <= facts[first].place.line) continue;
      lines.erase(at(first), at(last));
      logs[file] = joined_lines(lines);
      ++all;
      const audit::Audit cut = audit_of(logs);
      if (cut.verdict != LogVerdict::illegal) continue;
      ++illegal;
      MESSAGE(run.name << ": " << audit::audit_answer(cut));
    }
  }
  MESSAGE(illegal << " of " << all << " logs with a gap look illegal");
  CHECK(all >= 10);
  CHECK(illegal * 100 <= 2 * all);
}

}  // namespace scrutineer::test
