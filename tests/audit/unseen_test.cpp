// What logs do not show, or show in another order: members that come and go, parts that were put
// together, a term that began earlier.
#include "tests/audit/log_runs.h"

namespace scrutineer::test {
namespace {

using audit::LogVerdict;
using audit::Standing;

struct Event {
  int second;
  std::string node;
  std::string election;
  int term;
  std::string peer = "";
};

// In Scrutineer's own format.
LogTexts own_log(const std::vector<Event>& events) {
  std::string text;
  for (const Event& event : events) {
    const nlohmann::json line = {{"time", 1'700'000'000 + event.second},
                                 {"node", event.node},
                                 {"election", event.election},
                                 {"term", event.term},
                                 {"peer", event.peer}};
    text += line.dump() + "\n";
  }
  return {{"all.log", text}};
}

}  // namespace

TEST_CASE("audit: who leads without the votes of a majority is no leader, where all are logged") {
  std::vector<Event> events = {{0, "a", "start", 0},           {0, "b", "start", 0},
                               {0, "c", "start", 0},           {1, "a", "candidate", 1},
                               {1, "c", "vote_given", 1, "a"}, {1, "a", "leader", 1},
                               {2, "a", "candidate", 2},       {3, "a", "leader", 2},
                               {4, "b", "follower", 2},        {4, "c", "follower", 2}};
  events.insert(events.begin() + 6, {1, "a", "follower", 1});
  const audit::Audit alone = audit_of(own_log(events));
  CHECK(alone.verdict == LogVerdict::illegal);
  CHECK(judgement_in(alone, "leader_has_quorum").standing == Standing::violated);
  events.insert(events.begin() + 8, {2, "b", "vote_given", 2, "a"});
  const audit::Audit elected = audit_of(own_log(events));
  CHECK(elected.verdict == LogVerdict::legal);
  CHECK(judgement_in(elected, "leader_has_quorum").standing == Standing::satisfied);
}

TEST_CASE("audit: logs without any vote show no leader that lacks one") {
  const audit::Audit audit = audit_of(own_log({{0, "a", "start", 0},
                                               {0, "b", "start", 0},
                                               {0, "c", "start", 0},
                                               {1, "a", "candidate", 1},
                                               {2, "a", "leader", 1},
                                               {3, "b", "follower", 1},
                                               {3, "c", "follower", 1}}));
  CHECK(audit.verdict == LogVerdict::legal);
  CHECK(judgement_in(audit, "leader_has_quorum").standing == Standing::unchecked);
  CHECK(judgement_in(audit, "vote_once").standing == Standing::unchecked);
  CHECK(judgement_in(audit, "explained").standing == Standing::satisfied);
}

TEST_CASE("audit: logs with a line that no run explains are not called legal") {
  const std::vector<Event> events = {{0, "a", "start", 0},           {0, "b", "start", 0},
                                     {0, "c", "start", 0},           {1, "a", "candidate", 1},
                                     {2, "b", "vote_given", 1, "a"}, {3, "a", "leader", 1},
                                     {4, "c", "candidate", 2},       {5, "b", "follower", 2}};
  CHECK(audit_of(own_log(events)).verdict == LogVerdict::legal);
  // It follows the leader of an earlier term, or one of its own term who never led that.
  for (const int term : {1, 2}) {
    std::vector<Event> more = events;
    more.push_back({6, "b", "leader_seen", term, "a"});
    more.push_back({7, "a", "follower", 2});
    const audit::Audit audit = audit_of(own_log(more));
    CHECK(audit.verdict == LogVerdict::unchecked);
    CHECK_MESSAGE(audit::audit_answer(audit).find("b knows the leader") != std::string::npos,
                  audit::audit_answer(audit));
  }
}

TEST_CASE("audit: whom a candidate asks is a server, and a try that may be one is no candidacy") {
  const audit::Audit asked = audit_of({{"c1.log",
                                        "2026-01-01 00:00:01.1 I | raft: c1 became candidate at "
                                        "term 2\n2026-01-01 00:00:01.1 I | raft: c1 [logterm: 1, "
                                        "index: 3] sent vote request to c2 at term 2\n"
                                        "2026-01-01 00:00:01.1 I | raft: c1 [logterm: 1, index: 3] "
                                        "sent MsgVote request to c3 at term 2\n"}});
  CHECK(asked.cluster.voters == 3);
  const std::string tries =
      "2026-01-01T00:00:01.100Z [INFO]  raft: entering candidate state: node=\"Node at d:1 "
      "[Candidate]\" term=5\n2026-01-01T00:00:03.100Z [INFO]  raft: entering candidate state: "
      "node=\"Node at d:1 [Candidate]\" term=6\n";
  const audit::Audit audit = audit_of({{"d1.log", tries}});
  CHECK(audit.history.candidacies == 0);
  CHECK(audit.history.campaigns == 2);
}

TEST_CASE("audit: of the members the last list counts, also if a start says how it came about") {
  const auto line = [](int second, const std::string& text) {
    return fmt::format("2026-01-01 00:00:{:02}.1 I | raft: a {}\n", second, text);
  };
  const auto members = [&](int second, const std::string& all) {
    return line(second, "switched to configuration voters=(" + all + ")");
  };
  const auto start = [&](int second, int term) {
    return fmt::format(
        "2026-01-01 00:00:{0:02}.1 I | raft: a became follower at term {1}\n"
        "2026-01-01 00:00:{0:02}.1 I | raft: newRaft a [peers: [], term: {1}, commit: 9, applied: "
        "0, lastindex: 9, lastterm: {1}]\n",
        second, term);
  };
  const std::string won = line(2, "became candidate at term 2") +
                          line(2, "received MsgVoteResp from a at term 2") +
                          line(2, "became leader at term 2");
  for (const std::string& changed :
       {members(0, "10 11") + members(0, "10"),
        members(0, "10 11") + members(1, "10 11") + members(1, "10"),
        members(0, "10 11") + members(0, "10 11 12") + members(1, "10 11") + members(1, "10")}) {
    const audit::Audit audit =
        audit_of({{"a.log", start(0, 1) + members(0, "10") + changed + won}});
    CHECK_MESSAGE(audit.verdict != LogVerdict::illegal, audit::audit_answer(audit));
    CHECK(audit.history.wins.at(0).members == 1);
  }
}

TEST_CASE("audit: a leader that is killed led up to its last line, whatever that says") {
  const auto at = [](int second, const std::string& text) {
    return fmt::format("2026-01-01T00:00:{:02}.000Z {}\n", second, text);
  };
  const std::string begin = at(0, "a switched to configuration voters=(10 11 12)") +
                            at(1, "a became candidate at term 2") +
                            at(1, "a received MsgVoteResp from b at term 2") +
                            at(1, "a became leader at term 2");
  const std::string end = at(20, "a became follower at term 2") +
                          at(20,
                             "newRaft a [peers: [], term: 2, commit: 1, applied: 0, lastindex: 9, "
                             "lastterm: 2]");
  const std::string alive = at(10,
                               "a [logterm: 2, index: 5, vote: a] ignored MsgPreVote from c "
                               "[logterm: 2, index: 5] at term 2: lease is not expired");
  const std::string members = at(8, "a switched to configuration voters=(10 11 12)");
  constexpr audit::Time second = 1'000'000;
  for (const auto& [text, length] :
       {std::pair(begin + end, 0), {begin + alive + end, 9}, {begin + members + end, 7}}) {
    const audit::Audit audit = audit_of({{"a.log", text}});
    REQUIRE(audit.history.wins.size() == 1);
    CHECK(audit.history.wins[0].end - audit.history.wins[0].time == length * second);
  }
}

TEST_CASE("audit: a candidate that most servers refuse may give up, and no line tells of that") {
  const audit::Audit audit = audit_of(own_log({{0, "a", "start", 1},
                                               {0, "b", "start", 1},
                                               {0, "c", "start", 1},
                                               {1, "a", "candidate", 2},
                                               {2, "b", "newer_term", 2, "a"},
                                               {2, "b", "follower", 2},
                                               {2, "c", "follower", 2},
                                               {3, "a", "follower", 2},
                                               {4, "b", "candidate", 3},
                                               {5, "a", "vote_given", 3, "b"},
                                               {6, "b", "vote_received", 3, "a"},
                                               {6, "b", "leader", 3}}));
  CHECK_MESSAGE(audit.verdict == LogVerdict::legal, audit::audit_answer(audit));
}

TEST_CASE("audit: a leader leads on in a file that tells nothing of elections") {
  const std::string won =
      "{\"time\":1700000001,\"node\":\"a\",\"election\":\"candidate\",\"term\":2}\n"
      "{\"time\":1700000002,\"node\":\"a\",\"election\":\"leader\",\"term\":2}\n";
  const audit::Audit audit =
      audit_of({{"a.log.1", won}, {"a.log", "{\"time\":1700000009,\"text\":\"all is well\"}\n"}});
  REQUIRE(audit.history.wins.size() == 1);
  constexpr audit::Time second = 1'000'000;
  CHECK(audit.history.wins[0].end - audit.history.wins[0].time == 7 * second);
}

TEST_CASE("audit: of logs from which somebody chose lines nothing is illegal by its order") {
  const auto led = [](const char* node, int minute, int term) {
    return fmt::format("2026-01-01T00:{:02}:00Z {} became leader at term {}\n", minute, node, term);
  };
  const audit::Audit chosen =
      audit_of({{"a.log", led("a", 1, 2) + led("a", 20, 4)}, {"b.log", led("b", 10, 3)}});
  CHECK_MESSAGE(chosen.verdict == LogVerdict::unchecked, audit::audit_answer(chosen));
  const audit::Audit twice =
      audit_of({{"a.log", led("a", 1, 2) + led("a", 20, 4)}, {"b.log", led("b", 10, 4)}});
  CHECK(twice.verdict == LogVerdict::illegal);
}

TEST_CASE("audit: the vote of a server that is no member makes nobody a leader") {
  const auto election = [](const std::string& voter) {
    const std::string members = R"(,"members":["a","b","c"]})";
    return R"({"time":1700000000,"node":"a","election":"start","term":0)" + members + "\n" +
           R"({"time":1700000000,"node":"b","election":"start","term":0)" + members + "\n" +
           R"({"time":1700000000,"node":"c","election":"start","term":0)" + members + "\n" +
           R"({"time":1700000000,"node":"d","election":"start","term":0)" + members + "\n" +
           R"({"time":1700000001,"node":"a","election":"candidate","term":1})" + "\n" +
           R"({"time":1700000002,"node":")" + voter +
           R"(","election":"vote_given","term":1,"peer":"a"})" + "\n" +
           R"({"time":1700000003,"node":"a","election":"vote_received","term":1,"peer":")" + voter +
           "\"}\n" + R"({"time":1700000003,"node":"a","election":"leader","term":1})" + "\n" +
           R"({"time":1700000004,"node":"b","election":"follower","term":1})" + "\n" +
           R"({"time":1700000004,"node":"c","election":"follower","term":1})" + "\n";
  };
  CHECK(audit_of({{"all.log", election("b")}}).verdict == LogVerdict::legal);
  const audit::Audit stranger = audit_of({{"all.log", election("d")}});
  CHECK(stranger.verdict == LogVerdict::illegal);
  CHECK(judgement_in(stranger, "leader_has_quorum").standing == Standing::violated);
  CHECK(judgement_in(stranger, "explained").standing == Standing::violated);
}

TEST_CASE("audit: of many leaders without votes a few are told, and of no term none") {
  std::vector<Event> events = {{0, "a", "start", 0},
                               {0, "b", "start", 0},
                               {0, "c", "start", 0},
                               {0, "b", "vote_given", 1, "c"}};
  for (int term = 1; term <= 100; ++term) {
    for (const char* event : {"candidate", "leader", "follower"}) {
      events.push_back({term, "a", event, term});
    }
  }
  CHECK(judgement_in(audit_of(own_log(events)), "leader_has_quorum").places.size() == 20);
  const std::string termless = R"({"node":"a","election":"start"}
{"node":"b","election":"start"}
{"node":"a","election":"candidate"}
{"node":"a","election":"leader"}
)";
  CHECK(audit_of({{"all.log", termless}}).verdict == LogVerdict::unchecked);
  const std::string late = R"({"time":1700000000,"node":"a","election":"candidate"}
{"time":1700000001,"node":"a","election":"leader"}
{"time":1700000009,"node":"a","election":"vote_received","peer":"b"}
)";
  const audit::Audit counted = audit_of({{"all.log", late}});
  CHECK(counted.history.wins.front().votes() <= 1);  // a late one makes no majority
}

TEST_CASE("audit: of a term that began before the logs nobody is called the only leader") {
  const std::vector<Event> election = {
      {1, "a", "candidate", 2}, {1, "b", "vote_given", 2, "a"}, {2, "a", "leader", 2}};
  const auto verdict_after = [&](std::vector<Event> events) {
    events.insert(events.end(), election.begin(), election.end());
    return audit_of(own_log(events)).verdict;
  };
  CHECK(
      verdict_after({{0, "a", "follower", 1}, {0, "b", "follower", 1}, {0, "c", "follower", 1}}) ==
      LogVerdict::legal);
  CHECK(
      verdict_after({{0, "a", "follower", 1}, {0, "b", "follower", 1}, {0, "c", "follower", 2}}) ==
      LogVerdict::unchecked);
}

TEST_CASE("audit: a quorum is that of the members at the time") {
  const auto log = [](int second, const std::vector<std::string>& messages) {
    std::string text;
    for (const std::string& message : messages) {
      const std::string time = "2024-05-14T20:25:" + std::to_string(second++) + ".0Z";
      text += nlohmann::json{{"level", "info"}, {"ts", time}, {"msg", message}}.dump() + "\n";
    }
    return text;
  };
  const std::string one =
      log(40, {"a1 became follower at term 1", "a1 switched to configuration voters=(161)",
               "a1 became candidate at term 2", "a1 became leader at term 2",
               "a1 switched to configuration voters=(161 162)"});
  const std::string two =
      log(45, {"a2 became follower at term 0",
               "a2 [term: 0] received a MsgHeartbeat message with higher term from a1 [term: 2]",
               "a2 became follower at term 2"});
  const audit::Audit grown = audit_of({{"n1.log", one}, {"n2.log", two}});
  CHECK_MESSAGE(grown.verdict == LogVerdict::legal, judgement_in(grown, "explained").reason);
}

TEST_CASE("audit: parts of a log in the wrong order, or twice, are the same log") {
  for (const LogRun& run : example_log_runs()) {
    if (run.name != "paused-leader") continue;
    const nlohmann::json whole = audit_json_of(run.logs);
    const std::vector<std::string> lines = log_lines_of(run.logs.at("n1.log"));
    const auto wins_after = [&](const std::vector<std::string>& other) {
      LogTexts logs = run.logs;
      logs["n1.log"] = joined_lines(other);
      const nlohmann::json audit = audit_json_of(logs);
      CHECK(audit["verdict"] == whole["verdict"]);
      return audit["wins"].size();
    };
    std::vector<std::string> turned = lines;
    std::rotate(turned.begin(), turned.begin() + static_cast<std::ptrdiff_t>(lines.size() / 2),
                turned.end());
    CHECK(wins_after(turned) == whole["wins"].size());
    std::vector<std::string> twice = lines;
    twice.insert(twice.end(), lines.begin(), lines.end());
    CHECK(wins_after(twice) == whole["wins"].size());
  }
}

}  // namespace scrutineer::test
