// The audit never guesses: what it leaves out or does not understand is named, and is not legal.
#include <fmt/format.h>

#include "tests/audit/log_runs.h"
#include "tests/cli/running_program.h"

namespace scrutineer::test {
namespace {

using audit::LogVerdict;

// The files in `faults/` whose names begin with `name`, or the files of that folder.
LogTexts fault_logs(const std::string& name) {
  const std::filesystem::path folder = audit_tests_folder / "faults";
  if (std::filesystem::is_directory(folder / name)) return unpacked_files(folder / name);
  LogTexts logs;
  for (const auto& entry : std::filesystem::directory_iterator(folder)) {
    const std::string file = entry.path().filename().string();
    if (file.starts_with(name)) logs[file] = read_file(entry.path().string());
  }
  REQUIRE(!logs.empty());
  return logs;
}

std::string unwrapped_report(const audit::Audit& audit) {
  return audit::audit_text(audit, {.columns = 1000});
}

const std::string own_election = R"({"node":"a","election":"candidate","term":1}
{"node":"b","election":"vote_given","term":1,"peer":"a"}
{"node":"a","election":"vote_received","term":1,"peer":"b"}
{"node":"a","election":"leader","term":1}
)";

}  // namespace

TEST_CASE("audit: each small log with a known fault gets its right answer") {
  struct Row {
    const char* name;
    LogVerdict verdict;
    std::vector<const char*> parts;
  };
  using enum LogVerdict;
  const std::vector<Row> rows = {
      {"term-back-after-hours", illegal, {"went back from 4 to 3"}},
      {"etcd-trace-double-vote", illegal, {"2 voted 2 times in term 2", "3 servers", "10 about"}},
      {"peer-taken-for-self", unchecked, {"3 servers", "1 of kv-0, kv-1 must have voted"}},
      {"no-times-no-overlap", legal, {"30.0 s: 1 in term 2 and 2 in term 3"}},
      {"leader-seen-by",
       unchecked,
       {"10:00:00.000  term 7    2      as leader-seen-by-follower saw", "term 8    1 "}},
      {"only-pre-votes", unchecked, {"3 servers", "asked for pre-votes", "01.000  asks pre-votes"}},
      {"outer-stamp-wins", unchecked, {"10:00:00.618  term 2"}},
      {"utf16", illegal, {"term 2 has 2 leaders"}},
      {"export.csv", illegal, {"term 2 has 2 leaders"}},
      {"logger-without-name", illegal, {"term 2 has 2 leaders"}},
      {"kubectl-prefix", illegal, {"term 2 has 2 leaders: kv-1"}},
      {"hashicorp-json-info", legal, {"3 servers"}},
      {"hashicorp-json-nonvoter", legal, {"3 servers"}},
      {"hashicorp-trace-level", legal, {"3 elections won"}},
      {"dqlite-1.18.4", illegal, {"term 2 has 2 leaders"}},
      {"etcd-snapshot-restore", unchecked, {"all servers started again together", "n2.log:27"}},
      {"tikv-one-region", unchecked, {"format raft-rs", "LEADS 6", "term 6    5 "}},
      {"won-not-counted",
       illegal,
       {"term 2 has 2 leaders: n1 (n1.log:5), n2 (n2.log:4)", "2 elections won"}},
      {"term-without-leader", unchecked, {"It is not known whether 1 term had a leader"}},
      {"dqlite-voter",
       unchecked,
       {"a.log: format c-raft", "2 asked a (server 1) for a vote or pre-vote in term 3"}},
      {"old-consul-term-0",
       unchecked,
       {"led until then, and stepped down", "steps down", "2 more that may have asked"}},
      {"rejected-request",
       unchecked,
       {"format hashicorp", "term ?    192.0.2.3:4647 as rejected-request saw it"}}};
  for (const Row& row : rows) {
    const audit::Audit audit = audit_of(fault_logs(row.name));
    const std::string report = unwrapped_report(audit);
    INFO(report);
    CHECK(audit.verdict == row.verdict);
    CHECK(report.find("term 0") == std::string::npos);
    CHECK(has(report, "not understood") == has(row.name, ".csv"));  // its header
    for (const char* part : row.parts) CHECK_MESSAGE(has(report, part), part);
  }
}

TEST_CASE("audit: a log that only mentions an election cannot be checked, in any form of report") {
  const std::string log = (audit_tests_folder / "faults" / "rejected-request.log").string();
  for (const char* option :
       {"--json", "--junit", "--sarif", "--html", "--svg", "--mermaid", "--shiviz", "--trace"}) {
    CHECK_MESSAGE(run_inside({"audit", log, option, "-"}).exit_status == 2, std::string(option));
  }
}

TEST_CASE("audit: files of pzstd and of zstd --long=31 are read") {
  for (const char* name : {"pzstd", "long31"}) {
    const audit::Audit audit = audit_of(fault_logs(name));
    CHECK(audit.logs.files[0].damage == "");
    CHECK(audit.logs.files[0].unread.empty());
    CHECK(audit.logs.files[0].facts > 5);
  }
}

TEST_CASE("audit: a line that may hide a second leader is named, and nothing is satisfied") {
  REQUIRE(audit_of({{"all.log", own_election}}).verdict == LogVerdict::legal);
  const std::string begin = R"({"node":"b","election":"leader","term":)";
  const std::vector<std::pair<std::string, std::string>> lines = {
      {begin + "1,\"x\":" + std::string(80'000, '[') + std::string(80'000, ']') + "}",
       "nested more than 100"},
      {"{\"x\":\"" + std::string((1U << 20U) - 24, 'x') + "\"," + begin.substr(1) + "1}", "1 MiB"},
      {begin + "1", "cut off"},
      {R"({"node":"b","elec)", "cut off"},
      {begin + "1,}", "not valid"},
      {begin + "1.5}", "not a whole number"},
      {begin + "1}" + begin + "1}", "several messages"},
      {begin + "1}\x01", "binary"},
      {std::string(30, '\0'), "binary"},
      {R"({"node":"b","election":"Leader","term":1})", "no format recognises"},
      {R"({"election":"leader","term":1})", "left out (its server is unknown"}};
  for (const auto& line : lines) {
    const audit::Audit audit = audit_of({{"all.log", own_election + line.first + "\n"}});
    INFO(line.first.substr(0, 60));
    CHECK(audit.verdict == LogVerdict::unchecked);
    CHECK(audit::audit_answer(audit).starts_with("CANNOT BE CHECKED: all.log:5 is "));
    CHECK_MESSAGE(has(audit::audit_answer(audit), line.second), audit::audit_answer(audit));
    for (const audit::Judgement& one : audit.judgements)
      CHECK(one.standing == audit::Standing::unchecked);
    nlohmann::json file = nlohmann::json::parse(audit::audit_json(audit))["files"][0];
    nlohmann::json& named = file[has(line.second, "left out") ? "left_out" : "not_understood"][0];
    CHECK(named["lines"] == nlohmann::json({5}));
    CHECK(named["can_matter"] == true);
  }
}

TEST_CASE("audit: two messages in one line of text are not read as one") {
  const std::string time = "2026-01-01 00:00:00.000000 I | raft: ";
  for (const std::string& next :
       {std::string("2 became leader at term 2"), time + "1 became follower at term 3"}) {
    const audit::Audit audit =
        audit_of({{"n1.log", time + "1 became leader at term 2 " + next + "\n"}});
    CHECK(has(audit::nothing_read_text(audit.logs),
              "n1.log:1: this cannot be read (several messages"));
  }
}

TEST_CASE("audit: harmless lines with words of an election keep a run legal") {
  const std::vector<std::pair<std::string, std::string>> rows = {
      {"paused-leader", R"({"msg":"recovered/added member from store"}
{"msg":"rejected Raft message from removed member 12"}
{"msg":"serving","service":"election","level":"trace"}
rafthttp: dropped MsgVote to 12 since the sending buffer is full
raft: 12 received MsgTimeoutNow from 13 but is not promotable
request {"key":"a"} took too long
)"},
      {"hashicorp/b-leader-killed-n5",
       R"([DEBUG] raft-net: 10.0.0.1:8300 accepted connection from: 10.0.0.2:1
[WARN]  agent: error updating configuration: error="no such file"
[INFO]  raft: pipelining replication: peer="{Nonvoter n9 10.0.0.9:8300}"
)"}};
  int count = 0;
  for (LogRun& run : all_log_runs()) {
    for (const auto& row : rows) {
      if (!run.name.starts_with(row.first)) continue;
      run.logs["n1.log"] = row.second + run.logs["n1.log"] + row.second;
      const audit::Audit audit = audit_of(run.logs);
      CHECK_MESSAGE(audit.verdict == LogVerdict::legal, audit::audit_answer(audit));
      ++count;
    }
  }
  CHECK(count == 2);
}

TEST_CASE("audit: an empty log is no pass, unless a rotation has just begun it") {
  const auto answer = [](const std::string& name, const std::string& text) {
    return audit::audit_answer(audit_of({{"all.log.2", own_election}, {name, text}}));
  };
  for (const char* empty : {"", "\xEF\xBB\xBF \r\n", "[]"}) {
    CHECK(has(answer("c.log", empty), "CANNOT BE CHECKED: c.log is empty"));
    CHECK(has(audit::nothing_read_text(audit_of({{"c.log", empty}}).logs), "c.log is empty"));
  }
  CHECK(has(answer("all.log.1", ""), "CANNOT BE CHECKED: all.log.1 is empty"));
  CHECK(has(answer("c.log", "hello\n"), "CANNOT BE CHECKED: c.log has no line about elections"));
  CHECK(has(answer("c.log.xz", "\xfd\x37zXZ"), "unpack it with 'xz -dc'"));
  CHECK(answer("all.log", "").starts_with("LEGAL"));
}

TEST_CASE("audit: a repeated line is named, and changes nothing") {
  const std::string line =
      R"({"time":1700000000.5,"node":"b","election":"newer_term","term":1,"peer":"a"})"
      "\n";
  const audit::Audit audit = audit_of({{"all.log", line + line + own_election}});
  CHECK(audit.verdict == LogVerdict::legal);
  CHECK(has(unwrapped_report(audit), "1 line left out (it repeats an earlier line), as line 2"));
}

TEST_CASE("audit: a vote without its candidate leaves double votes unchecked") {
  const std::string vote = R"({"node":"b","election":"vote_given","term":1})"
                           "\n";
  const audit::Audit audit = audit_of({{"all.log", own_election + vote}});
  CHECK(judgement_in(audit, "vote_once").standing == audit::Standing::unchecked);
}

TEST_CASE("audit: overlaps are not checked without times") {
  CHECK(has(unwrapped_report(audit_of({{"all.log", own_election}})),
            "not checked  the log of a has no times"));
}

TEST_CASE("audit: the log of a leader does not stand in for the missing log of its peer") {
  LogTexts logs = fault_logs("hashicorp-json-info");
  logs.erase("n1.log");
  CHECK(has(audit::audit_answer(audit_of(logs)), "name each file after its server's ID"));
}

TEST_CASE("audit: two regions of TiKV are not taken for one cluster") {
  LogTexts logs = fault_logs("tikv");
  logs.begin()->second += "[\"became leader at term 6\"] [term=6] [raft_id=9] [region_id=8]\n";
  CHECK(has(audit::audit_answer(audit_of(logs)),
            "CANNOT BE CHECKED: the lines come from 2 Raft groups"));
}

TEST_CASE("audit: no name begins a workflow command or reaches a terminal") {
  const TemporaryFolder folder;
  const std::string hostile =
      R"({"node":"x\n::error::a\u001b```</script>","election":"leader","term":1})";
  const std::string log = folder.write("::stop-commands::a.log",
                                       fault_logs("node-name").begin()->second + hostile + "\n");
  for (const char* option :
       {"--json", "--junit", "--sarif", "--html", "--svg", "--mermaid", "--shiviz", "--trace"}) {
    const ProgramResult result = run_inside({"audit", log, option, "-"});
    INFO(std::string(option));
    CHECK(result.exit_status == 1);
    for (const std::string& line : log_lines_of(result.out + result.err)) {
      const std::string text = line.substr(std::min(line.find_first_not_of(' '), line.size()));
      CHECK_MESSAGE(!(text.starts_with("::") || text.starts_with("```") || has(text, "\x1b")),
                    text);
    }
  }
}

}  // namespace scrutineer::test
