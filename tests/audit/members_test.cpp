// Clusters that grow, shrink, or do not say who their members are.
#include <fmt/format.h>

#include "tests/audit/log_runs.h"

namespace scrutineer::test {
namespace {

using audit::LogVerdict;
using audit::Standing;

std::string consul(int second, const std::string& text) {
  return fmt::format("2026-11-23T04:00:{:02}.000Z [INFO]  raft: {}\n", second, text);
}

std::string servers(const std::vector<int>& numbers, int port = 8300) {
  std::string list;
  for (const int k : numbers) {
    const char* const id = port == 8300 ? "n" : "m";
    list += fmt::format("{{Suffrage:Voter ID:{2}{0} Address:10.0.0.{0}:{1}}} ", k, port, id);
  }
  return "[" + list + "]";
}

std::string begins(int second, const std::string& members) {
  return consul(second, "initial configuration: index=1 servers=\"" + members + "\"") +
         consul(second, "entering follower state: follower= leader=");
}

std::string wins(int second, int term, const std::string& votes) {
  return consul(second, fmt::format("entering candidate state: node= term={}", term)) +
         consul(second, "election won: " + votes) +
         consul(second, "entering leader state: leader=");
}

std::string event(int second, const std::string& node, const std::string& what) {
  return fmt::format("{{\"time\":{},\"node\":\"{}\",\"election\":{}}}\n", 1'700'000'000 + second,
                     node, what);
}

}  // namespace

TEST_CASE(
    "audit: without a list of members a leader may have been alone, and needs a vote if not") {
  const std::string leads = event(1, "a", R"("candidate","term":1)") +
                            event(1, "a", R"("leader","term":1)") +
                            event(60, "a", R"("vote_given","term":2,"peer":"b")");
  const auto verdict_if = [&](int second) {
    const std::string other =
        event(second, "b", R"("start","term":0)") + event(60, "b", R"("candidate","term":2)");
    return audit_of({{"a.log", leads}, {"b.log", other}}).verdict;
  };
  CHECK(verdict_if(30) == LogVerdict::legal);
  CHECK(verdict_if(0) == LogVerdict::illegal);
}

TEST_CASE("audit: members that come later do not excuse a leader without a quorum") {
  const std::string five = servers({1, 2, 3, 4, 5});
  LogTexts logs;
  for (const char* name : {"n2.log", "n3.log", "n4.log", "n5.log"}) logs[name] = begins(1, five);
  const std::string more =
      "updating configuration: command=AddVoter servers=\"" + servers({1, 2, 3, 4, 5, 6}) + "\"";
  logs["n6.log"] = consul(20, "initial configuration: index=0 servers=[]");
  logs["n1.log"] = begins(1, five) + wins(3, 2, "tally=2") + consul(20, more);
  CHECK(audit_of(logs).verdict == LogVerdict::illegal);
  logs["n1.log"] = begins(1, five) + wins(3, 2, "tally=3") + consul(20, more);
  CHECK(audit_of(logs).verdict == LogVerdict::legal);
}

TEST_CASE("audit: a server that says how many votes it needs knows the members") {
  const std::string four = servers({1, 2, 3, 4});
  const std::string removes =
      "updating configuration: command=RemoveServer servers=\"" + servers({1, 2, 3}) + "\"";
  LogTexts logs = {{"n1.log", begins(1, four) + wins(2, 2, "tally=3") + consul(4, removes)},
                   {"n3.log", begins(1, four)},
                   {"n4.log", begins(1, four)}};
  logs["n2.log"] = begins(1, four) + consul(9, "entering candidate state: node= term=3") +
                   consul(9, "votes: needed=2") +
                   consul(9, "vote granted: from=n2 term=3 tally=1") +
                   consul(9, "vote granted: from=n3 term=3 tally=2") +
                   consul(9, "election won: tally=2") + consul(9, "entering leader state: leader=");
  const audit::Audit audit = audit_of(logs);
  CHECK_MESSAGE(audit.verdict == LogVerdict::legal, audit::audit_answer(audit));
}

TEST_CASE("audit: a peer of a new cluster that has no log is missed") {
  const std::string empty = consul(1, "initial configuration: index=0 servers=[]");
  LogTexts logs = {{"n1.log", empty + wins(3, 2, "tally=2") +
                                  consul(3, "added peer, starting replication: peer=n2") +
                                  consul(3, "added peer, starting replication: peer=n3")},
                   {"n2.log", empty}};
  CHECK(audit_of(logs).verdict == LogVerdict::unchecked);
  logs["n3.log"] = empty;
  CHECK(audit_of(logs).verdict == LogVerdict::legal);
}

TEST_CASE("audit: two clusters on the same hosts are not judged as one") {
  const auto of_host = [](const std::string& lines, const std::string& host) {
    std::string text;
    for (const std::string& line : log_lines_of(lines)) {
      text += "Nov 23 " + line.substr(11, 8) + " " + host + " agent[11]: " + line + "\n";
    }
    return text;
  };
  const std::string first = begins(1, servers({1, 2, 3}));
  const std::string second = begins(1, servers({1, 2, 3}, 4647));
  const audit::Audit audit =
      audit_of({{"h1.log", of_host(first + second + wins(5, 2, "tally=2"), "h1")},
                {"h2.log", of_host(first + second + wins(6, 2, "tally=2"), "h2")},
                {"h3.log", of_host(first + second, "h3")}});
  CHECK(audit.verdict == LogVerdict::unchecked);
  CHECK(audit::audit_answer(audit).find("come from two clusters") != std::string::npos);
}

TEST_CASE("audit: etcd up to 3.3 says only who joins and who leaves") {
  const auto line = [](const std::string& time, const std::string& text) {
    return "2026-11-23 04:" + time + " I | " + text + "\n";
  };
  const auto joins = [&](const std::string& time, const std::string& node) {
    return line(time, "etcdserver/membership: added member " + node +
                          " [http://10.0.0.1:2380] to cluster cdf818194e3a8c32");
  };
  const auto starts = [&](const std::string& time, const std::string& node) {
    return line(time, "raft: " + node + " became follower at term 0") +
           line(time,
                "raft: newRaft " + node +
                    " [peers: [], term: 0, commit: 0, applied: 0, lastindex: 0, lastterm: 0]") +
           line(time, "raft: " + node + " became follower at term 1") + joins(time, "a1");
  };
  const auto elects = [&](const std::string& before) {
    return starts("00:01.000000", "a1") + before +
           line("00:02.000000", "raft: a1 became candidate at term 2") +
           line("00:02.000000", "raft: a1 received MsgVoteResp from a1 at term 2") +
           line("00:02.000000", "raft: a1 became leader at term 2");
  };
  const std::string other = starts("00:01.500000", "a2") + joins("00:01.500000", "a2");
  const std::string later = joins("10:00.000000", "a2");
  CHECK(audit_of({{"n1.log", elects("") + later}, {"n2.log", other}}).verdict == LogVerdict::legal);
  CHECK(audit_of({{"n1.log", elects(joins("00:01.500000", "a2"))}, {"n2.log", other}}).verdict ==
        LogVerdict::illegal);
}

TEST_CASE("audit: whoever votes in a later term leads no more") {
  const std::string all = event(0, "a", R"("members","members":["a","b","c"])") +
                          event(1, "a", R"("candidate","term":1)") +
                          event(1, "a", R"("vote_received","term":1,"peer":"c")") +
                          event(1, "a", R"("leader","term":1)") +
                          event(20, "b", R"("candidate","term":2)") +
                          event(20, "a", R"("vote_given","term":2,"peer":"b")") +
                          event(21, "b", R"("leader","term":2)") +
                          event(40, "a", R"("vote_given","term":3,"peer":"c")");
  const audit::Audit audit = audit_of({{"all.log", all}});
  REQUIRE(audit.history.wins.size() == 2);
  CHECK(audit.history.wins[0].ending == audit::Ending::stepped_down);
  CHECK(audit.history.overlaps.empty());
}

TEST_CASE("audit: members that are listed later say nothing of an election before") {
  const std::string wins_term = event(0, "a", R"("candidate","term":7)") +
                                event(0, "a", R"("vote_received","term":7,"peer":"b")") +
                                event(0, "a", R"("leader","term":7)");
  const std::string more = event(3600, "a", R"("members","members":["a","b","c","d"])");
  const audit::Audit audit =
      audit_of({{"a.log", wins_term + more},
                {"b.log", event(0, "b", R"("vote_given","term":7,"peer":"a")")},
                {"c.log", event(600, "c", R"("start","term":6)")},
                {"d.log", event(3500, "d", R"("start","term":0)")}});
  CHECK_MESSAGE(audit.verdict == LogVerdict::legal, audit::audit_answer(audit));
}

TEST_CASE("audit: a server that is no member does not stand for one whose log is missing") {
  const std::string all = R"("members","members":["a","b","c"])";
  LogTexts logs = {
      {"a.log", event(0, "a", all) + event(1, "a", R"("candidate","term":1)") +
                    event(1, "a", R"("vote_received","term":1,"peer":"b")") +
                    event(1, "a", R"("leader","term":1)")},
      {"b.log", event(0, "b", all) + event(1, "b", R"("vote_given","term":1,"peer":"a")")},
      {"d.log", event(5, "d", R"("start","term":0)")}};
  CHECK(audit_of(logs).verdict == LogVerdict::unchecked);
  logs["c.log"] = event(0, "c", all);
  CHECK(audit_of(logs).verdict == LogVerdict::legal);
}

TEST_CASE("audit: a leader that has votes only when it leads is not legal") {
  const auto verdict_if = [](int second) {
    std::string all;
    for (const char* name : {"a", "b", "c"}) {
      all += event(0, name, R"("start","term":0,"members":["a","b","c"])");
    }
    all += event(10, "a", R"("candidate","term":1)") + event(11, "a", R"("leader","term":1)");
    for (const char* name : {"b", "c"}) {
      all += event(second, name, R"("vote_given","term":1,"peer":"a")");
    }
    return audit_of({{"all.log", all}}).verdict;
  };
  CHECK(verdict_if(11) == LogVerdict::legal);
  CHECK(verdict_if(15) == LogVerdict::unchecked);
}

TEST_CASE("audit: the peers of a new Consul cluster have names and addresses") {
  const std::string empty = consul(0, "initial configuration: index=0 servers=[]");
  const auto follows = [&](int k) {
    return empty +
           consul(0, fmt::format("entering follower state: follower=\"Node at 10.0.0.{}:8300 "
                                 "[Follower]\" leader=",
                                 k));
  };
  std::string leader = follows(3) + wins(1, 2, "tally=2");
  for (const int k : {1, 2}) {
    leader += consul(1, fmt::format("added peer, starting replication: peer=d656b9b{}", k)) +
              consul(1, fmt::format("pipelining replication: peer=\"{{Voter d656b9b{0} "
                                    "10.0.0.{0}:8300}}\"",
                                    k));
  }
  const audit::Audit audit =
      audit_of({{"c1.log", follows(1)}, {"c2.log", follows(2)}, {"c3.log", leader}});
  CHECK_MESSAGE(audit.verdict == LogVerdict::legal, audit::audit_answer(audit));
  CHECK(audit.cluster.nodes.size() == 3);
}

TEST_CASE("audit: the log of a new server does not stand for that of the one it replaced") {
  const std::string three = servers({1, 2, 3});
  LogTexts logs = {{"n2.log", begins(1, three)},
                   {"n3.log", begins(1, three) + wins(5, 3, "tally=2")},
                   {"n4.log", consul(9, "initial configuration: index=0 servers=[]")}};
  const audit::Audit audit = audit_of(logs);
  CHECK(audit.verdict == LogVerdict::unchecked);
  CHECK(audit::audit_answer(audit).find("there is no log of n1") != std::string::npos);
  logs["n1.log"] = begins(1, three);
  CHECK(audit_of(logs).verdict == LogVerdict::legal);
}

TEST_CASE("audit: votes of a server that was replaced are not those of the new one") {
  const std::string all = R"("members","members":["a","b","c"])";
  const std::string two = R"("members","members":["a","b"])";
  const auto verdict_if = [&](const std::string& removal) {
    return audit_of({{"a.log", event(0, "a", all) + removal + event(30, "a", all) +
                                   event(40, "a", R"("candidate","term":3)") +
                                   event(41, "a", R"("vote_received","term":3,"peer":"c")") +
                                   event(42, "a", R"("leader","term":3)")},
                     {"b.log", event(0, "b", all)},
                     {"c.log", event(0, "c", all) + event(20, "c", R"("candidate","term":3)") +
                                   event(20, "c", R"("start","term":0)") +
                                   event(41, "c", R"("vote_given","term":3,"peer":"a")")}})
        .verdict;
  };
  CHECK(verdict_if(event(10, "a", two)) != LogVerdict::illegal);
  CHECK(verdict_if("") == LogVerdict::illegal);
}

TEST_CASE("audit: what is different in each line is not the name of a server") {
  std::string lines;
  for (int k = 0; k < 3000; ++k) {
    lines += fmt::format("x{} 2026-11-23T04:00:00.000Z [INFO]  raft: entering follower state\n", k);
  }
  const audit::Audit audit = audit_of({{"all.log", lines}}, "^([^ ]+) ");
  CHECK(audit.verdict == LogVerdict::unchecked);
  CHECK(audit::audit_answer(audit).find("3000 server names were found") != std::string::npos);
}

}  // namespace scrutineer::test
