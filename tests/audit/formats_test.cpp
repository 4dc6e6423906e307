// Lines as programs, containers and journals write them, mapping files, and lines that are none.
#include <random>

#include "tests/audit/log_runs.h"
#include "tests/audit/packing.h"

namespace scrutineer::test {
namespace {

using audit::Audit;
using audit::FactKind;
using audit::LogVerdict;

struct LineCase {
  std::string line;
  FactKind kind;
  std::string time;
};

// The only fact of a line that is the log of n1.
audit::Fact fact_in(const std::string& line, const std::string& time) {
  const Audit audit = audit_of({{"n1.log", line + "\n"}});
  REQUIRE_MESSAGE(!audit.order.empty(), line);
  CHECK_MESSAGE(audit::time_text(audit.order.front()->time) == time, line);
  return *audit.order.front();
}

std::string format_fault(const std::string& text) {
  try {
    (void)audit::parse_log_format(text, "my.toml");
  } catch (const audit::FormatFault& fault) {
    return fault.what();
  }
  return "";
}

}  // namespace

TEST_CASE("audit: a line is understood whatever stands around it") {
  const std::string won = "9ec7b3ebcbce5a12 became leader at term 7";
  const std::string zap = R"("caller":"etcdserver/zap_raft.go:77","msg":")" + won + "\"}";
  const std::vector<std::pair<std::string, std::string>> lines = {
      {R"({"level":"info","ts":"2024-05-14T20:25:47.051124Z","logger":"raft",)" + zap,
       "2024-05-14T20:25:47.051Z"},
      {R"({"level":"info","ts":"2024-05-14T20:25:47.051+0100",)" + zap, "2024-05-14T19:25:47.051Z"},
      {R"({"level":"info","ts":1531181998.753459,)" + zap, "2018-07-10T00:19:58.753Z"},
      {R"(2022-11-21T02:50:53.905Z stderr F {"level":"info","ts":"2022-11-21T02:50:53.904Z",)" +
           zap,
       "2022-11-21T02:50:53.904Z"},
      {"2021-09-11 14:46:23.606939 I | raft: " + won, "2021-09-11T14:46:23.606Z"},
      {"raft2017/09/14 19:43:50 INFO: " + won, "2017-09-14T19:43:50.000Z"},
      {"(member-2) (19803): raft 2024/02/17 09:53:19 INFO: " + won, "2024-02-17T09:53:19.000Z"},
      {"Apr 29 14:15:09 core-01 etcd[1167]: " + won, "2000-04-29T14:15:09.000Z"},
      {"17:07:59.527067 raft.go:419: raft: " + won, "2000-01-01T17:07:59.527Z"},
      {R"({"log":"raft2017/09/14 19:43:50 INFO: )" + won +
           R"(\n","stream":"stderr","time":"2017-09-14T19:43:51.1Z"})",
       "2017-09-14T19:43:50.000Z"},
      {R"({"MESSAGE":")" + won + R"(","__REALTIME_TIMESTAMP":"1531181998753459"})",
       "2018-07-10T00:19:58.753Z"},
      {"etcd1_1  | 2021-09-11 14:46:23.606939 I | raft: " + won, "2021-09-11T14:46:23.606Z"}};
  for (const auto& [line, time] : lines) {
    const audit::Fact fact = fact_in(line, time);
    CHECK(fact.kind == FactKind::leader);
    CHECK(fact.term == 7);
  }
}

TEST_CASE("audit: a log without years goes on when one ends, and so do several") {
  const std::string old = "Dec 31 23:59:58 n1 etcd[1]: 1 became leader at term 2\n";
  const std::string now = "Jan  1 00:00:02 n1 etcd[1]: 1 became follower at term 3\n";
  const std::string other = "Jan  1 00:00:01 n2 etcd[1]: 2 became leader at term 3\n";
  const audit::Time second = 1'000'000;
  for (const LogTexts& logs : {LogTexts{{"n1.log", old + now}, {"n2.log", other}},
                               LogTexts{{"n1.log", now}, {"n1.log.1", old}, {"n2.log", other}}}) {
    const Audit audit = audit_of(logs);
    REQUIRE(audit.history.wins.size() == 2);
    CHECK(audit.history.wins[0].term == 2);
    CHECK(audit.history.wins[0].end - audit.history.wins[0].time == 4 * second);
    CHECK(audit.history.wins[1].time - audit.history.wins[0].time == 3 * second);
    CHECK(audit.cluster.nodes[1].clock == audit::ClockBasis::agrees);
  }
  // Logs of a whole year are in their order.
  const std::string june = "Jun  1 00:00:01 n1 etcd[1]: 1 became follower at term 2\n";
  const Audit whole = audit_of({{"n1.log", june + old}, {"n1.log.1", now + june}});
  CHECK(whole.cluster.nodes[0].facts.front().term == 3);
}

TEST_CASE("audit: text and JSON of one product tell the same facts") {
  const std::vector<std::pair<std::string, std::string>> pairs = {
      {"2021-09-29T02:44:22.433Z [INFO]  agent.server.raft: entering candidate state: node=\"Node "
       "at "
       "10.0.0.1:8300 [Candidate]\" term=92",
       R"({"@level":"info","@message":"entering candidate state","@module":"nomad.raft",)"
       R"("@timestamp":"2021-09-29T02:44:22.433000Z","node":{},"term":92})"},
      {"2021-09-29T02:44:22.433Z [DEBUG] raft: vote granted: from=n3 term=92 tally=2",
       R"({"@level":"debug","@message":"vote granted","@module":"raft",)"
       R"("@timestamp":"2021-09-29T02:44:22.433Z","from":"n3","tally":2,"term":92})"}};
  for (const auto& [text, json] : pairs) {
    const audit::Fact a = fact_in(text, "2021-09-29T02:44:22.433Z");
    const audit::Fact b = fact_in(json, "2021-09-29T02:44:22.433Z");
    CHECK(a.kind == b.kind);
    CHECK(a.term == 92);
    CHECK(b.term == 92);
    CHECK(a.peer == b.peer);
  }
}

TEST_CASE("audit: one log of several hosts is that of several servers") {
  const std::string log =
      "Apr 24 23:22:24 c27 consul[17203]: raft: Node at 10.0.0.1:8300 [Candidate] entering "
      "Candidate "
      "state in term 2172\n"
      "Apr 24 23:22:25 c27 consul[17203]: raft: Election won. Tally: 2\n"
      "Apr 24 23:22:25 c27 consul[17203]: raft: Node at 10.0.0.1:8300 [Leader] entering Leader "
      "state\n"
      "Apr 24 23:22:26 c15 consul[880]: raft: Node at 10.0.0.2:8300 [Follower] entering Follower "
      "state (Leader: \"\")\n"
      "Apr 24 23:22:28 c15 consul[880]: raft: Node at 10.0.0.2:8300 [Candidate] entering Candidate "
      "state in term 2172\n"
      "Apr 24 23:22:29 c15 consul[880]: raft: Election won. Tally: 2\n"
      "Apr 24 23:22:29 c15 consul[880]: raft: Node at 10.0.0.2:8300 [Leader] entering Leader "
      "state\n";
  for (const std::string node_from : {"", "^\\w+ +\\d+ [\\d:]+ (\\w+)"}) {
    const Audit audit = audit_of({{"all.log", log}}, node_from);
    CHECK(audit.cluster.nodes.size() == 2);
    CHECK(audit.verdict == LogVerdict::illegal);
    CHECK(judgement_in(audit, "election_safety").reason ==
          "term 2172 has 2 leaders: c27 (all.log:3), c15 (all.log:7)");
  }
}

TEST_CASE("audit: logs of all servers in one file tell what files of their own do") {
  for (const LogRun& run : example_log_runs()) {
    if (run.name.find("lost-disk") != 0 || run.name == "lost-disk-text") continue;
    std::string all;
    for (const auto& [name, text] : run.logs) all += text;
    const Audit audit = audit_of({{"all.log", all}});
    CHECK(audit.cluster.nodes.size() == 3);
    CHECK(audit.verdict == LogVerdict::illegal);
    CHECK(audit.history.wins.size() == run.expected["wins"].size());
  }
}

TEST_CASE("audit: packed and rotated logs are read as they were written") {
  for (const LogRun& run : example_log_runs()) {
    const nlohmann::json usual = audit_json_of(run.logs);
    LogTexts packed;
    for (const auto& [name, text] : run.logs) {
      const std::size_t middle = text.find('\n', text.size() / 2) + 1;
      // Two members of one gzip file, as `cat` makes them.
      if (name == "n1.log") {
        packed["n1.log.gz"] = gzipped(text.substr(0, middle)) + gzipped(text.substr(middle));
      } else if (name == "n2.log") {
        packed["n2.log.zst"] = zstd_packed(text);
      } else {
        packed["n3.log"] = text.substr(middle);
        packed["n3.log.1"] = text.substr(0, middle);
      }
    }
    const nlohmann::json found = audit_json_of(packed);
    CHECK_MESSAGE(found["verdict"] == usual["verdict"], run.name);
    CHECK(found["wins"].size() == usual["wins"].size());
    CHECK(found["double_votes"] == usual["double_votes"]);
  }
}

TEST_CASE("audit: a log and a packed copy of it are one run of the server") {
  for (const LogRun& run : example_log_runs()) {
    CAPTURE(run.name);
    const nlohmann::json usual = audit_json_of(run.logs);
    // A copy of the whole log, and one from before it grew.
    const std::string& text = run.logs.at("n1.log");
    const std::size_t middle = text.find('\n', text.size() / 2) + 1;
    for (const std::string& copy : {text, text.substr(0, middle)}) {
      LogTexts logs = run.logs;
      logs["n1.log.gz"] = gzipped(copy);
      const Audit audit = audit_of(logs);
      const nlohmann::json found = nlohmann::json::parse(audit::audit_json(audit));
      for (const char* key : {"verdict", "wins", "restarts", "judgements", "nodes"}) {
        CHECK(found[key] == usual[key]);
      }
      CHECK(found["files"][1]["copy_of"] == "n1.log");
      CHECK(audit::audit_text(audit, {}).find(
                "n1.log.gz: all of its lines are also in n1.log and count once") !=
            std::string::npos);
    }
  }
}

TEST_CASE("audit: equal logs of two servers are no copies") {
  const std::string log =
      "2026-01-01T00:00:00.000Z [INFO]  raft: election won: term=3 tally=1\n"
      "2026-01-01T00:00:00.000Z [INFO]  raft: entering leader state: leader=\n";
  const Audit audit = audit_of({{"n1.log", log}, {"n2.log", log}});
  CHECK_FALSE(audit.logs.files[1].copy_of);
  CHECK(audit.history.wins.size() == 2);
}

TEST_CASE("audit: a packed log that is cut off is told as that") {
  const LogRun run = example_log_runs().front();
  const std::string packed = gzipped(run.logs.at("n1.log"));
  const Audit audit = audit_of({{"n1.log.gz", packed.substr(0, packed.size() / 2)}});
  CHECK(audit.logs.files[0].damage == "the gzip file ends too early");
  CHECK(audit.verdict != LogVerdict::legal);
}

TEST_CASE("audit: Scrutineer's own lines tell an election") {
  const std::vector<std::string> lines = {
      R"({"time":"2026-01-01T00:00:01Z","node":"a","election":"candidate","term":1})",
      R"({"node":"b","election":"vote_given","term":1,"peer":"a"})",
      R"({"node":"a","election":"vote_received","term":1,"peer":"b"})",
      R"({"time":"2026-01-01T00:00:02Z","node":"a","election":"leader","term":1})",
      R"({"node":"b","election":"follower","term":1})",
      R"({"node":"b","election":"vote_given","term":1,"peer":"b"})",
      R"({"node":"b","election":"voted","term":1,"peer":"b"})"};
  const std::string log = joined_lines(lines);
  const Audit audit = audit_of({{"all.ndjson", log}});
  REQUIRE(audit.history.wins.size() == 1);
  CHECK(audit.history.wins[0].voters.size() == 2);
  CHECK(judgement_in(audit, "vote_once").reason ==
        "b voted 2 times in term 1: for a (all.ndjson:2) and b (all.ndjson:6)");
  REQUIRE(audit.logs.files[0].unread.size() == 1);
  CHECK(audit.logs.files[0].unread.begin()->second.line == 7);
}

TEST_CASE("audit: what the text of a line mentions is no member of it") {
  for (const char* text : {"won after term=1 ended", "say \\\"term=1\\\" again", "term=1"}) {
    CAPTURE(text);
    const std::string line = fmt::format(
        R"({{"node":"a","election":"leader","term":2,"msg":"{0}","note":"{0}"}})", text);
    const Audit audit = audit_of({{"a.log", line + "\n"}});
    REQUIRE(audit.history.wins.size() == 1);
    CHECK(audit.history.wins[0].term == 2);
  }
}

TEST_CASE("audit: traces for TLA+ are read as their sources say that they are written") {
  const std::string etcd =
      R"({"level":"debug","tag":"trace","event":{"name":"BecomeLeader","nid":"2",)"
      R"("state":{"term":5,"vote":"2","commit":3},"log":4,"conf":[["1","2"],[]]}})";
  const std::string ccf =
      R"({"h_ts":"1","msg":{"function":"become_leader","state":{"current_view":5,"node_id":"2",)"
      R"("leadership_state":"Leader"}},"tag":"raft_trace"})";
  for (const std::string& line : {etcd, ccf}) {
    const Audit audit = audit_of({{"n2.ndjson", line + "\n"}});
    REQUIRE(audit.history.wins.size() == 1);
    CHECK(audit.history.wins[0].term == 5);
    CHECK(audit.logs.files[0].unread.empty());
  }
}

TEST_CASE("audit: a mapping file that is wrong is refused with its line and the reason") {
  const std::string head = "name = 'mine'\nsentence = 'my format'\n";
  const std::string line = "[[line]]\nfact = 'leader'\ntext = 'won'\n";
  CHECK(format_fault(head + line + "pattern = 'won (?P<term>\\d+)'\n") == "");
  CHECK(format_fault(head) == "my.toml:1: no [[line]]; accepted: one or more");
  CHECK(format_fault(head + line) == "my.toml:3: pattern is missing; accepted: a string");
  CHECK(format_fault(head + line + "pattern = 'won ('\n") ==
        "my.toml:6: pattern: missing ): won (");
  CHECK(format_fault(head + line + "pattern = '(?P<epoch>a)'\n")
            .find("my.toml:6: pattern has a group 'epoch'; accepted: node, self, peer, term") == 0);
  CHECK(format_fault(head + "[[line]]\nfact = 'lead'\n")
            .find("my.toml:4: unknown fact 'lead'; accepted: start, follower") == 0);
  CHECK(format_fault("name = \n").find("my.toml:1: ") == 0);
  CHECK(format_fault(head + "colour = 1\n" + line).find("my.toml:3: unknown key 'colour'") == 0);
}

TEST_CASE("audit: no expression of a mapping file can hang the program") {
  const std::string text =
      "name = 'mine'\nsentence = 'slow elsewhere'\n[[line]]\nfact = 'leader'\ntext = 'a'\n"
      "pattern = '^(a+)+$'\n";
  audit::LogReader reader({audit::parse_log_format(text, "my.toml")}, "");
  std::istringstream in(std::string(100'000, 'a') + "!\n");
  reader.read(in, "n1.log");
  CHECK(reader.take().facts.empty());
}

TEST_CASE("audit: what a server that is cut off says again and again is kept once") {
  std::string log = "2026-01-01T00:00:00.000Z 1 became follower at term 5\n";
  for (int k = 0; k < 1000; ++k) {
    log +=
        "2026-01-01T00:00:01.000Z 1 became pre-candidate at term 5\n"
        "2026-01-01T00:00:01.500Z 1 became follower at term 5\n";
  }
  audit::LogReader reader(audit::known_log_formats(), "");
  std::istringstream in(log);
  reader.read(in, "n1.log");
  const audit::Logs logs = reader.take();
  CHECK(logs.facts.size() == 2);
  CHECK(logs.files[0].facts == 2001);
}

TEST_CASE("audit: junk between and within lines crashes nothing and invents nothing") {
  std::mt19937 random(1);
  const auto junk = [&](std::size_t size) {
    std::string bytes;
    for (std::size_t k = 0; k < size; ++k) bytes += static_cast<char>(random());
    return bytes;
  };
  for (const LogRun& run : all_log_runs()) {
    LogTexts noisy;
    for (const auto& [name, text] : run.logs) {
      std::string& result = noisy[name];
      for (const std::string& line : log_lines_of(text)) {
        if (random() % 20 == 0) result += junk(random() % 300) + "\n";
        result += line + "\n";
      }
    }
    const Audit audit = audit_of(noisy);
    const bool is_illegal = run.expected["verdict"] == "illegal";
    CHECK_MESSAGE((audit.verdict == LogVerdict::illegal) == is_illegal, run.name);
    CHECK(audit.history.wins.size() == run.expected["wins"].size());
  }
  for (int k = 0; k < 200; ++k) (void)audit_of({{"n1.log", junk(random() % 3000)}});
}

TEST_CASE("audit: a number at the end of an unfinished line can be part of a larger one") {
  const std::string begin =
      "2026-01-01T00:00:01Z a became follower at term 11\n"
      "2026-01-01T00:00:02Z a became candidate at term 12\n2026-01-01T00:00:03Z a became leader at "
      "term 1";
  for (const std::string end : {"", "2026-01-01T00:00:04Z a became follower at term 12\n"}) {
    const audit::Audit audit = audit_of({{"a.log", begin + end}});
    CHECK_MESSAGE(audit.verdict == LogVerdict::unchecked, audit::audit_answer(audit));
    CHECK(audit.history.wins.empty());
    CHECK(audit.logs.files[0].unread.size() == 1);
  }
}

TEST_CASE("audit: one log of several servers that say who they are, but not whose a line is") {
  for (const char* text :
       {"LIBRAFT 1700000000000000000 src/recv_request_vote_result.c:27 self:1 from:2@h:1 term:3 "
        "vote_granted:1 pre_vote:2\nLIBRAFT 1700000001000000000 src/recv_request_vote_result.c:27 "
        "self:3 from:2@h:1 term:1 vote_granted:1 pre_vote:2\n",
        "2026-01-01T00:00:01.185Z [DEBUG] raft: pre-voting for self: term=3 id=n1\n"
        "2026-01-01T00:00:01.693Z [DEBUG] raft: voting for self: term=3 id=n3\n"
        "2026-01-01T00:00:01.693Z [DEBUG] raft: vote granted: from=n3 term=3 tally=1\n"
        "2026-01-01T00:00:01.694Z [INFO]  raft: entering leader state: leader=\"Node at h:1 "
        "[Leader]\"\n"}) {
    const audit::Audit audit = audit_of({{"all.log", text}});
    CHECK(audit.verdict == LogVerdict::unchecked);
    CHECK_MESSAGE(
        audit::audit_answer(audit).find("do not say which server wrote them") != std::string::npos,
        audit::audit_answer(audit));
  }
}

TEST_CASE("audit: lines that are cut anywhere never make a legal run illegal") {
  std::mt19937 random(2);
  for (const LogRun& run : all_log_runs()) {
    if (run.expected["verdict"] != "legal") continue;
    for (const auto& log : run.logs) {
      const std::string& name = log.first;
      const std::string& text = log.second;
      LogTexts logs = run.logs;
      logs[name] = text.substr(0, random() % text.size());
      CHECK_MESSAGE(audit_of(logs).verdict != LogVerdict::illegal, run.name << " " << name);
      logs[name] = text.substr(random() % text.size());
      CHECK_MESSAGE(audit_of(logs).verdict != LogVerdict::illegal, run.name << " " << name);
      logs.erase(name);
      CHECK_MESSAGE(audit_of(logs).verdict != LogVerdict::illegal, run.name << " " << name);
    }
  }
}

}  // namespace scrutineer::test
