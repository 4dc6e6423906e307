// Lines that come twice, or in the order in which somebody joined them.
#include <fmt/format.h>

#include "tests/audit/log_runs.h"
#include "tests/sizes.h"

namespace scrutineer::test {
namespace {

using audit::Audit;
using audit::LogVerdict;

// Of a server that is alone, as etcd writes its elections: in whole seconds.
std::vector<std::string> lone_log() {
  std::vector<std::string> lines;
  const auto add = [&](int second, const std::string& text) {
    lines.push_back(fmt::format("raft2026/01/01 00:00:{:02} INFO: {}", second, text));
  };
  add(1, "1 switched to configuration voters=()");
  add(1, "1 became follower at term 0");
  add(1, "newRaft 1 [peers: [], term: 0, commit: 0, applied: 0, lastindex: 0, lastterm: 0]");
  add(1, "1 became follower at term 1");
  add(1, "1 switched to configuration voters=(1)");
  add(1, "1 became candidate at term 2");
  add(1, "1 received MsgVoteResp from 1 at term 2");
  add(1, "1 became leader at term 2");
  add(9, "1 became follower at term 2");
  add(9, "1 became candidate at term 3");
  add(9, "1 received MsgVoteResp from 1 at term 3");
  add(9, "1 became leader at term 3");
  return lines;
}

void check_elections(const std::vector<std::string>& lines) {
  const Audit audit = audit_of({{"n1.log", joined_lines(lines)}});
  CHECK_MESSAGE(audit.verdict == LogVerdict::legal, audit::audit_answer(audit));
  CHECK(audit.history.wins.size() == 2);
}

}  // namespace

TEST_CASE("audit: a copy of a log is counted once, whatever its name is") {
  for (const LogRun& run : all_log_runs()) {
    const nlohmann::json usual = audit_json_of(run.logs);
    for (const char* name : {"n1.log.bak", "backup/n1.log", "old/server-1.log"}) {
      LogTexts logs = run.logs;
      logs[name] = logs.at("n1.log");
      const nlohmann::json found = audit_json_of(logs);
      CAPTURE(run.name);
      CAPTURE(name);
      for (const char* key : {"verdict", "nodes", "quorum"}) CHECK(found[key] == usual[key]);
      CHECK(found["wins"].size() == usual["wins"].size());
    }
  }
}

TEST_CASE("audit: lines of a log that are in another file too count once") {
  Sample sample(4);
  for (const LogRun& run : all_log_runs()) {
    if (sample.skips()) continue;
    const nlohmann::json usual = audit_json_of(run.logs);
    const std::vector<std::string> lines = log_lines_of(run.logs.at("n1.log"));
    constexpr std::size_t lines_max = 2000;  // longer ones show nothing more
    if (lines.size() > lines_max) continue;
    for (std::size_t part = 1; part < 4; ++part) {
      const auto at = [&](std::size_t quarter) {
        return lines.begin() + static_cast<std::ptrdiff_t>(lines.size() * quarter / 4);
      };
      LogTexts with_tail = run.logs;
      with_tail["half.log"] = joined_lines({at(part), lines.end()});
      LogTexts parts = run.logs;
      parts.erase("n1.log");
      parts["first.log"] = joined_lines({lines.begin(), at(part + 1)});
      parts["second.log"] = joined_lines({at(part), lines.end()});
      // The first line of both is of the same moment.
      LogTexts begin = run.logs;
      begin.erase("n1.log");
      begin["second.log"] = joined_lines({lines.begin(), at(part)});
      begin["first.log"] = joined_lines({lines.begin() + 1, lines.end()});
      for (const LogTexts& logs : {with_tail, parts, begin}) {
        const nlohmann::json found = audit_json_of(logs);
        CAPTURE(run.name);
        CAPTURE(part);
        // C-Raft lists no members, so a part without facts may be the log of another server.
        const bool is_open = run.name.starts_with("craft/") &&
                             std::any_of(found["files"].begin(), found["files"].end(),
                                         [](const auto& file) { return file["facts"] == 0; });
        CHECK(found["verdict"] ==
              (is_open ? nlohmann::json("cannot be checked") : usual["verdict"]));
        CHECK(found["wins"].size() == usual["wins"].size());
      }
    }
  }
}

TEST_CASE("audit: parts of a log with unrelated names make no legal run illegal") {
  Sample sample(7);
  for (const LogRun& run : all_log_runs()) {
    const nlohmann::json usual = audit_json_of(run.logs);
    const std::vector<std::string> lines = log_lines_of(run.logs.at("n1.log"));
    constexpr std::size_t lines_max = 2000;  // longer ones show nothing more
    if (lines.size() > lines_max || usual["verdict"] == "illegal") continue;
    constexpr std::size_t parts = 25;
    for (std::size_t part = 1; part < parts; ++part) {
      if (sample.skips()) continue;
      const auto at = lines.begin() + static_cast<std::ptrdiff_t>(lines.size() * part / parts);
      LogTexts logs = run.logs;
      logs.erase("n1.log");
      logs["monday.log"] = joined_lines({lines.begin(), at});
      logs["tuesday.log"] = joined_lines({at, lines.end()});
      CAPTURE(run.name);
      CAPTURE(part);
      CHECK(audit_json_of(logs)["verdict"] != "illegal");
    }
  }
}

TEST_CASE("audit: logs that begin with their newest line tell the same") {
  for (const LogRun& run : all_log_runs()) {
    LogTexts logs;
    std::size_t lines_of_first = 0;
    for (const auto& [name, text] : run.logs) {
      std::vector<std::string> lines = log_lines_of(text);
      if (logs.empty()) lines_of_first = lines.size();
      std::reverse(lines.begin(), lines.end());
      logs[name] = joined_lines(lines);
    }
    const audit::Audit usual = audit_of(run.logs);
    const audit::Audit found = audit_of(logs);
    CHECK_MESSAGE(found.verdict == usual.verdict, run.name << ": " << audit::audit_answer(found));
    REQUIRE(found.history.wins.size() == usual.history.wins.size());
    const audit::Place& place = usual.order.front()->place;
    if (place.file == 0) CHECK(found.order.front()->place.line == lines_of_first + 1 - place.line);
  }
}

TEST_CASE("audit: logs whose lines a terminal broke at its width tell the same") {
  for (const LogRun& run : all_log_runs()) {
    for (const std::size_t width : {std::size_t{80}, std::size_t{120}}) {
      LogTexts logs;
      for (const auto& [name, text] : run.logs) {
        std::vector<std::string> pieces;
        for (const std::string& line : log_lines_of(text)) {
          for (std::size_t at = 0; at == 0 || at < line.size(); at += width) {
            pieces.push_back(line.substr(at, width));
          }
        }
        logs[name] = joined_lines(pieces);
      }
      const audit::Audit usual = audit_of(run.logs);
      const audit::Audit found = audit_of(logs);
      CAPTURE(run.name);
      CAPTURE(width);
      CHECK_MESSAGE(found.verdict == usual.verdict, audit::audit_answer(found));
      CHECK(found.order.size() == usual.order.size());
    }
  }
}

TEST_CASE("audit: sorted lines make no legal run illegal") {
  for (const LogRun& run : all_log_runs()) {
    const bool is_illegal = run.expected["verdict"] == "illegal";
    LogTexts logs;
    std::vector<std::string> all;
    for (const auto& [name, text] : run.logs) {
      std::vector<std::string> lines = log_lines_of(text);
      std::sort(lines.begin(), lines.end());
      logs[name] = joined_lines(lines);
      all.insert(all.end(), lines.begin(), lines.end());
    }
    std::sort(all.begin(), all.end());
    for (const LogTexts& sorted : {logs, LogTexts{{"all.log", joined_lines(all)}}}) {
      const audit::Audit audit = audit_of(sorted);
      const bool looks_illegal = audit.verdict == LogVerdict::illegal;
      CHECK_MESSAGE((is_illegal || !looks_illegal), run.name << ": " << audit::audit_answer(audit));
    }
  }
}

TEST_CASE("audit: files that a rotation names after its time are those of one server") {
  for (const LogRun& run : all_log_runs()) {
    if (!run.name.starts_with("hashicorp/i-transfer")) continue;
    const nlohmann::json usual = audit_json_of(run.logs);
    const std::vector<std::string> lines = log_lines_of(run.logs.at("n1.log"));
    for (const char* name :
         {"n1.log-20261122", "n1-1795408651000000000.log", "n1-2026-11-22T10-00-00.000.log.gz"}) {
      for (std::size_t cut = 1; cut < lines.size(); ++cut) {
        const auto middle = lines.begin() + static_cast<std::ptrdiff_t>(cut);
        LogTexts logs = run.logs;
        logs[name] = joined_lines({lines.begin(), middle});
        logs["n1.log"] = joined_lines({middle, lines.end()});
        CAPTURE(name);
        CAPTURE(cut);
        CHECK(audit_json_of(logs)["verdict"] == usual["verdict"]);
      }
    }
  }
}

TEST_CASE("audit: what a server calls itself counts, and not what its file is called") {
  for (const LogRun& run : all_log_runs()) {
    if (!run.name.starts_with("hashicorp/i-transfer")) continue;
    const nlohmann::json usual = audit_json_of(run.logs);
    const LogTexts shifted = {{"n0.log", run.logs.at("n1.log")},
                              {"n1.log", run.logs.at("n2.log")},
                              {"n2.log", run.logs.at("n3.log")}};
    const nlohmann::json found = audit_json_of(shifted);
    for (const char* key : {"verdict", "nodes", "quorum"}) CHECK(found[key] == usual[key]);
  }
}

TEST_CASE("audit: a log whose lines do not say whose they are can have a copy of any name") {
  const auto line = [](int time, const std::string& message, const std::string& more) {
    return fmt::format(
        R"({{"@level":"info","@message":"{}","@timestamp":"2026-01-01T00:00:00.{:06}Z"{}}})"
        "\n",
        message, time, more);
  };
  const std::string members =
      R"(,"index":1,"servers":"[{Suffrage:Voter ID:n1 Address:10.0.0.1:7000} )"
      R"({Suffrage:Voter ID:n2 Address:10.0.0.2:7000} )"
      R"({Suffrage:Voter ID:n3 Address:10.0.0.3:7000}]")";
  const auto follower = [&](int time) {
    return line(time, "initial configuration", members) +
           line(time + 1, "entering follower state", "");
  };
  const std::string leader = follower(100) +
                             line(5000, "entering candidate state", R"(,"term":2)") +
                             line(5100, "election won", R"(,"tally":2,"term":2)") +
                             line(5200, "entering leader state", "");
  LogTexts logs = {{"n1.log", leader}, {"n2.log", follower(100)}, {"n3.log", follower(100)}};
  const nlohmann::json usual = audit_json_of(logs);
  logs["n1-copy.log"] = leader;
  const nlohmann::json found = audit_json_of(logs);
  for (const char* key : {"verdict", "nodes", "quorum"}) CHECK(found[key] == usual[key]);
}

TEST_CASE("audit: a block of lines that a collector delivers twice says nothing new") {
  const std::vector<std::string> lines = lone_log();
  for (std::size_t from = 0; from < lines.size(); ++from) {
    for (std::size_t to = from + 1; to <= lines.size(); ++to) {
      if (from < 8 && to > 8) continue;  // those are two seconds
      CAPTURE(from);
      CAPTURE(to);
      std::vector<std::string> twice(lines.begin(),
                                     lines.begin() + static_cast<std::ptrdiff_t>(to));
      twice.insert(twice.end(), lines.begin() + static_cast<std::ptrdiff_t>(from), lines.end());
      check_elections(twice);
    }
  }
}

TEST_CASE("audit: parts that were joined newest first are put in order, also within a second") {
  const std::vector<std::string> lines = lone_log();
  for (std::size_t cut = 1; cut < lines.size(); ++cut) {
    CAPTURE(cut);
    std::vector<std::string> turned = lines;
    std::rotate(turned.begin(), turned.begin() + static_cast<std::ptrdiff_t>(cut), turned.end());
    check_elections(turned);
  }
}

}  // namespace scrutineer::test
