// One fact changed in one line of a real log: nothing crashes, and what no run of Raft has is found
// at its line.
#include "tests/audit/log_mutations.h"
#include "tests/sizes.h"

namespace scrutineer::test {
namespace {

using audit::Audit;
using audit::FactKind;
using audit::LogVerdict;
using Lines = std::vector<std::string>;

// Whether some judgement names the line as a reason.
bool cites(const Audit& audit, const std::string& file, std::size_t line) {
  for (const audit::Judgement& judgement : audit.judgements) {
    for (const audit::Place& place : judgement.places) {
      if (place.line == line && audit.logs.files[place.file].path == file) return true;
    }
  }
  return false;
}

struct MutationTally {
  std::size_t all = 0;
  std::size_t found = 0;
};

void mutate_once(const LogRun& run, const LinePlaces& places, std::mt19937& random,
                 MutationTally& tally) {
  const auto mutation = mutated(run, places, random);
  if (!mutation) return;
  const auto& [file, number] = mutation->place;
  const Audit audit = audit_of(mutation->logs);
  ++tally.all;
  const bool is_cited = cites(audit, file, number) || cites(audit, file, number + 1) ||
                        cites(audit, file, number - 1);
  if (is_cited) ++tally.found;
}

std::vector<LogRun> runs_of(const std::string& word) {
  std::vector<LogRun> runs;
  for (LogRun& run : all_log_runs()) {
    const auto& first = run.logs.begin()->second;
    if (first.find(word) != std::string::npos) runs.push_back(std::move(run));
  }
  return runs;
}

}  // namespace

TEST_CASE("audit: random changes of one fact crash nothing, and most are found at their line") {
  std::mt19937 random(1);
  std::map<std::string, MutationTally> tallies;
  for (const LogRun& run : all_log_runs()) {
    if (!run.expected.contains("ids")) continue;
    const Audit audit = audit_of(run.logs);
    const LinePlaces places = places_of_facts(audit);
    const int changes = sized(10, 40);
    MutationTally& tally = tallies[audit::format_name(audit.logs, audit.logs.files[0])];
    for (int k = 0; k < changes; ++k) mutate_once(run, places, random, tally);
  }
  for (const auto& [format, tally] : tallies) {
    MESSAGE(format << ": " << tally.found << " of " << tally.all << " changes found at their line");
    CHECK(tally.all > sized(4U, 20U));
  }
  CHECK(tallies["etcd"].found * 2 > tallies["etcd"].all);
}

TEST_CASE("audit: another term in the line of a new leader is found there") {
  std::size_t count = 0;
  Sample sample(3);
  for (const LogRun& run : runs_of("became follower")) {
    if (sample.skips()) continue;
    for (const auto& [file, text] : run.logs) {
      Lines lines = log_lines_of(text);
      for (std::size_t k = 0; k < lines.size(); ++k) {
        if (lines[k].find(" became leader at term ") == std::string::npos) continue;
        const std::string before = lines[k];
        for (const int by : {1, 5, -1}) {
          if (!change_term(lines[k], by)) continue;
          LogTexts logs = run.logs;
          logs[file] = joined_lines(lines);
          const Audit audit = audit_of(logs);
          CAPTURE(run.name + " " + lines[k]);
          CHECK(audit.verdict == LogVerdict::illegal);
          CHECK(cites(audit, file, k + 1));
          lines[k] = before;
          ++count;
        }
      }
    }
  }
  CHECK(count >= 3);
}

TEST_CASE("audit: a vote for a second candidate of a term is found at its line") {
  std::size_t count = 0;
  Sample sample(3);
  for (const LogRun& run : runs_of("became follower")) {
    if (sample.skips()) continue;
    for (const auto& [file, text] : run.logs) {
      const Lines lines = log_lines_of(text);
      for (std::size_t k = 0; k < lines.size(); ++k) {
        const std::size_t at = lines[k].find("cast MsgVote for ");
        if (at == std::string::npos) continue;
        const std::size_t name = at + 17;
        const std::string id = lines[k].substr(name, lines[k].find(' ', name) - name);
        for (const auto& [node, other] : run.expected["ids"].items()) {
          if (other == id) continue;
          Lines changed = lines;
          std::string second = lines[k];
          second.replace(name, id.size(), other.get<std::string>());
          changed.insert(changed.begin() + static_cast<std::ptrdiff_t>(k) + 1, second);
          LogTexts logs = run.logs;
          logs[file] = joined_lines(changed);
          const Audit audit = audit_of(logs);
          CAPTURE(run.name + " " + second);
          CHECK(judgement_in(audit, "vote_once").standing == audit::Standing::violated);
          CHECK(cites(audit, file, k + 2));
          ++count;
        }
      }
    }
  }
  CHECK(count >= 3);
}

TEST_CASE("audit: a leader without a candidacy before it is found at its line") {
  std::size_t count = 0;
  for (const LogRun& run : runs_of("became follower")) {
    for (const auto& [file, text] : run.logs) {
      Lines lines = log_lines_of(text);
      std::size_t candidacy = 0;
      for (std::size_t k = 0; k < lines.size(); ++k) {
        if (lines[k].find(" became candidate at term ") != std::string::npos) candidacy = k;
        if (lines[k].find(" became leader at term ") == std::string::npos) continue;
        Lines changed = lines;
        const std::string line = changed[k];
        changed.erase(changed.begin() + static_cast<std::ptrdiff_t>(k));
        changed.insert(changed.begin() + static_cast<std::ptrdiff_t>(candidacy), line);
        LogTexts logs = run.logs;
        logs[file] = joined_lines(changed);
        const Audit audit = audit_of(logs);
        CAPTURE(run.name + " " + line);
        CHECK(audit.verdict == LogVerdict::illegal);
        CHECK(cites(audit, file, candidacy + 1));
        ++count;
      }
    }
  }
  CHECK(count >= 3);
}

}  // namespace scrutineer::test
