// What a server did before it was killed, and what it says when it begins anew.
#include <utility>

#include <fmt/format.h>

#include "tests/audit/log_runs.h"

namespace scrutineer::test {
namespace {

using audit::LogVerdict;
using audit::Standing;
using TimedLines = std::vector<std::pair<double, std::string>>;

// Seconds, and what etcd's raft package says then.
std::string timed_log(const TimedLines& lines) {
  std::string text;
  for (const auto& [second, message] : lines) {
    text += fmt::format("2026-01-01T00:00:{:06.3f}Z {}\n", second, message);
  }
  return text;
}

std::string started(const std::string& node, int term, int index) {
  return fmt::format(
      "newRaft {} [peers: [], term: {}, commit: 0, applied: 0, lastindex: {}, "
      "lastterm: 1]",
      node, term, index);
}

// a2 leads term 2 with the vote of a1. Then a1 does `more`, and a3 too.
LogTexts cluster_log(const TimedLines& first, const TimedLines& third = {}) {
  const auto begin = [](const std::string& node) -> TimedLines {
    return {{0, node + " became follower at term 1"},
            {0, node + " switched to configuration voters=(161 162 163)"},
            {0, started(node, 1, 3)}};
  };
  const std::string raised =
      " [term: 1] received a MsgVote message with higher term from a2 "
      "[term: 2]";
  TimedLines a1 = begin("a1");
  a1.insert(a1.end(), {{1.1, "a1" + raised},
                       {1.1, "a1 became follower at term 2"},
                       {1.1,
                        "a1 [logterm: 1, index: 3, vote: 0] cast MsgVote for a2 "
                        "[logterm: 1, index: 3] at term 2"}});
  a1.insert(a1.end(), first.begin(), first.end());
  TimedLines a2 = begin("a2");
  a2.insert(a2.end(), {{1, "a2 became candidate at term 2"},
                       {1, "a2 received MsgVoteResp from a2 at term 2"},
                       {1.2, "a2 received MsgVoteResp from a1 at term 2"},
                       {1.2, "a2 became leader at term 2"}});
  TimedLines a3 = begin("a3");
  a3.insert(a3.end(), {{1.1, "a3" + raised}, {1.1, "a3 became follower at term 2"}});
  a3.insert(a3.end(), third.begin(), third.end());
  return {{"a1.log", timed_log(a1)}, {"a2.log", timed_log(a2)}, {"a3.log", timed_log(a3)}};
}

}  // namespace

TEST_CASE("audit: a term that a server forgot before anybody heard of it cannot be checked") {
  const TimedLines killed = {{5, "a1 became candidate at term 3"},
                             {5, "a1 received MsgVoteResp from a1 at term 3"},
                             {8, "a1 became follower at term 2"},
                             {8, started("a1", 2, 4)}};
  const audit::Audit unheard = audit_of(cluster_log(killed));
  CHECK(unheard.verdict == LogVerdict::unchecked);
  CHECK(judgement_in(unheard, "term_monotonic").reason.starts_with("a1.log:7 is left out"));
  CHECK(audit_json_of(cluster_log(killed))["files"][0]["left_out"][0]["lines"] ==
        nlohmann::json({7, 8}));
  const TimedLines heard = {
      {5.1, "a3 [term: 2] received a MsgVote message with higher term from a1 [term: 3]"},
      {5.1, "a3 became follower at term 3"}};
  CHECK(audit_of(cluster_log(killed, heard)).verdict == LogVerdict::illegal);
  // Whoever refuses the vote has heard of the term too, as has whoever is refused.
  for (const char* refusal :
       {"a3 [logterm: 1, index: 5, vote: a2] rejected MsgVote from a1 [logterm: 1, index: 3] at "
        "term 3",
        "a3 [term: 5] ignored a MsgVote message with lower term from a1 [term: 3]",
        "a3 received MsgVoteResp rejection from a1 at term 3"}) {
    CHECK_MESSAGE(audit_of(cluster_log(killed, {{5.2, refusal}})).verdict == LogVerdict::illegal,
                  refusal);
  }
  // A server waits for its store before it goes on, so that it cannot forget ten seconds.
  TimedLines slow = killed;
  slow.insert(slow.begin() + 2, {15, "a1 became candidate at term 4"});
  slow[3].first = slow[4].first = 20;
  CHECK(audit_of(cluster_log(slow)).verdict == LogVerdict::illegal);
  TimedLines later = killed;
  later.back().second =
      "newRaft a1 [peers: [], term: 2, commit: 0, applied: 0, lastindex: 4, "
      "lastterm: 3]";
  CHECK(audit_of(cluster_log(later)).verdict == LogVerdict::illegal);
  TimedLines shorter = killed;
  shorter.back().second = started("a1", 2, 1);
  CHECK(audit_of(cluster_log(shorter)).verdict == LogVerdict::illegal);
}

TEST_CASE("audit: a server that forgets a term, and wins it, is the second leader of that term") {
  const TimedLines lines = {{0, "b1 became follower at term 3"},
                            {0, started("b1", 3, 9)},
                            {1, "b1 became follower at term 4"},
                            {1,
                             "b1 [logterm: 3, index: 9, vote: 0] cast MsgVote for b2 [logterm: 3, "
                             "index: 9] at term 4"},
                            {1.1, "raft.node: b1 elected leader b2 at term 4"},
                            {8, "b1 became follower at term 3"},
                            {8, started("b1", 3, 9)},
                            {9, "b1 became candidate at term 4"},
                            {9, "b1 received MsgVoteResp from b3 at term 4"},
                            {9, "b1 became leader at term 4"}};
  const audit::Audit audit = audit_of({{"b1.log", timed_log(lines)}});
  CHECK(audit.verdict == LogVerdict::illegal);
  CHECK_MESSAGE(judgement_in(audit, "election_safety").standing == Standing::violated,
                judgement_in(audit, "election_safety").reason);
}

TEST_CASE("audit: a vote that was given with its term is on the disk as long as the term is") {
  const std::string log = "[logterm: 1, index: 3, vote: 0] cast MsgVote for ";
  const auto verdict_if = [&](double taken) {
    const TimedLines lines = {{0, "b1 became follower at term 1"},
                              {0, started("b1", 1, 3)},
                              {taken, "b1 became follower at term 2"},
                              {10, "b1 " + log + "b2 [logterm: 1, index: 3] at term 2"},
                              {30, "b1 became follower at term 2"},
                              {30, started("b1", 2, 3)},
                              {40, "b1 " + log + "b3 [logterm: 1, index: 3] at term 2"}};
    return audit_of({{"b1.log", timed_log(lines)}}).verdict;
  };
  CHECK(verdict_if(10) == LogVerdict::illegal);
  CHECK(verdict_if(5) != LogVerdict::illegal);
}

TEST_CASE("audit: a server that goes on for seconds after a step has not lost it by a crash") {
  TimedLines lines = {{0, "b1 became follower at term 2"},
                      {0, started("b1", 2, 9)},
                      {1, "b1 became candidate at term 3"},
                      {1, "b1 received MsgVoteResp from b1 at term 3"}};
  const auto verdict_after = [&](int questions) {
    TimedLines all = lines;
    for (int k = 0; k < questions; ++k)
      all.push_back({1.9 + 0.9 * k, "b1 became pre-candidate at term 3"});
    all.insert(all.end(), {{20, "b1 became follower at term 2"},
                           {20, started("b1", 2, 9)},
                           {21, "b1 became follower at term 3"},
                           {21,
                            "b1 [logterm: 2, index: 9, vote: 0] cast MsgVote for b2 [logterm: 2, "
                            "index: 9] at term 3"}});
    return audit_of({{"b1.log", timed_log(all)}}).verdict;
  };
  CHECK(verdict_after(0) != LogVerdict::illegal);
  CHECK(verdict_after(8) == LogVerdict::illegal);
}

TEST_CASE("audit: a server that was removed, and is added with an empty store, is a new one") {
  const auto log = [](const std::string& removal) {
    return R"({"time":1700000001,"node":"a","election":"start","term":1,"members":["a","b","c"]}
{"time":1700000001,"node":"b","election":"start","term":1,"members":["a","b","c"]}
{"time":1700000001,"node":"c","election":"start","term":1,"members":["a","b","c"]}
{"time":1700000002,"node":"a","election":"candidate","term":2}
{"time":1700000003,"node":"c","election":"vote_given","term":2,"peer":"a"}
{"time":1700000004,"node":"a","election":"vote_received","term":2,"peer":"c"}
{"time":1700000005,"node":"a","election":"leader","term":2}
)" + removal +
           R"({"time":1700000007,"node":"a","election":"members","members":["a","b","c"]}
{"time":1700000008,"node":"c","election":"start","term":0}
{"time":1700000009,"node":"c","election":"follower","term":2}
)";
  };
  const std::string removal =
      "{\"time\":1700000006,\"node\":\"a\",\"election\":\"members\",\"members\":[\"a\",\"b\"]}\n";
  CHECK(audit_of({{"all.log", log("")}}).verdict == LogVerdict::illegal);
  const audit::Audit replaced = audit_of({{"all.log", log(removal)}});
  CHECK_MESSAGE(replaced.verdict != LogVerdict::illegal, audit::audit_answer(replaced));
}

TEST_CASE("audit: so is one of hashicorp/raft, which went on for a while without knowing") {
  const auto line = [](int second, const std::string& text) {
    return fmt::format("2026-11-23T04:00:{:02}.000Z [INFO]  raft: {}\n", second, text);
  };
  const auto servers = [](const std::vector<int>& numbers) {
    std::string list;
    for (const int k : numbers) {
      list += fmt::format("{{Suffrage:Voter ID:n{0} Address:10.0.0.{0}:8300}} ", k);
    }
    return list;
  };
  const auto begins = [&](int second, int index, const std::vector<int>& numbers) {
    return line(second, fmt::format("initial configuration: index={} servers=\"[{}]\"", index,
                                    servers(numbers))) +
           line(second, "entering follower state: follower= leader-address= leader-id=");
  };
  const auto stands = [&](int second, int term) {
    return line(second, fmt::format("entering candidate state: node= term={}", term)) +
           line(second, fmt::format("voting for self: term={} id=n3", term));
  };
  const auto verdict_if = [&](int index, const std::vector<int>& left) {
    const std::string removal =
        line(4, "updating configuration: command=RemoveServer servers=\"[" + servers(left) + "]\"");
    return audit_of({{"n1.log", begins(1, 1, {1, 2, 3}) + removal},
                     {"n2.log", begins(1, 1, {1, 2, 3})},
                     {"n3.log", begins(1, 1, {1, 2, 3}) + stands(5, 3) + stands(7, 4) +
                                    stands(9, 5) + begins(19, index, {}) + stands(30, 3)}})
        .verdict;
  };
  CHECK(verdict_if(0, {1, 2}) != LogVerdict::illegal);
  CHECK(verdict_if(0, {1, 2, 3}) == LogVerdict::illegal);
  CHECK(verdict_if(1, {1, 2}) == LogVerdict::illegal);
}

TEST_CASE("audit: who won a term and stands for it again after a restart has forgotten it") {
  const auto log = [](int second_term) {
    return fmt::format(R"({{"time":1700000000,"node":"a","election":"start"}}
{{"time":1700000000,"node":"b","election":"start"}}
{{"time":1700000000,"node":"c","election":"start"}}
{{"time":1700000001,"node":"a","election":"candidate","term":2}}
{{"time":1700000002,"node":"b","election":"vote_given","term":2,"peer":"a"}}
{{"time":1700000003,"node":"a","election":"vote_received","term":2,"peer":"b"}}
{{"time":1700000004,"node":"a","election":"leader","term":2}}
{{"time":1700000005,"node":"a","election":"start"}}
{{"time":1700000006,"node":"a","election":"candidate","term":{0}}}
{{"time":1700000007,"node":"c","election":"vote_given","term":{0},"peer":"a"}}
{{"time":1700000008,"node":"a","election":"vote_received","term":{0},"peer":"c"}}
{{"time":1700000009,"node":"a","election":"leader","term":{0}}}
)",
                       second_term);
  };
  CHECK(audit_of({{"all.log", log(3)}}).verdict == LogVerdict::legal);
  const audit::Audit again = audit_of({{"all.log", log(2)}});
  CHECK(again.verdict == LogVerdict::illegal);
  CHECK(judgement_in(again, "term_monotonic").reason ==
        "the term of a went back from 2 to 1 (all.log:9)");
}

TEST_CASE("audit: a log that is cut anywhere within a second is read in its order") {
  const std::vector<std::string> lines = {"1 became follower at term 1",
                                          "1 switched to configuration voters=(1)",
                                          started("1", 1, 3),
                                          "1 became candidate at term 2",
                                          "1 received MsgVoteResp from 1 at term 2",
                                          "1 became leader at term 2",
                                          "1 became follower at term 2",
                                          "1 switched to configuration voters=(1)",
                                          started("1", 2, 4),
                                          "1 became candidate at term 3",
                                          "1 received MsgVoteResp from 1 at term 3",
                                          "1 became leader at term 3"};
  for (std::size_t cut = 1; cut < lines.size(); ++cut) {
    LogTexts parts;  // "n1.log" comes before "n1.log.1"
    for (std::size_t k = 0; k < lines.size(); ++k) {
      parts[k < cut ? "n1.log.1" : "n1.log"] += "raft2026/01/01 00:00:05 INFO: " + lines[k] + "\n";
    }
    CAPTURE(cut);
    const audit::Audit audit = audit_of(parts);
    CHECK(audit.verdict == LogVerdict::legal);
    CHECK(audit.history.wins.size() == 2);
  }
}

TEST_CASE("audit: a log that is rotated while a server stands is one log") {
  const std::string time = "2026-01-01T00:00:00.000Z ";
  const std::string servers =
      time +
      "[INFO]  raft: initial configuration: index=1 servers=\"[{Suffrage:Voter ID:n1 "
      "Address:a:1} {Suffrage:Voter ID:n2 Address:b:1}]\"\n";
  const std::string stands = time +
                             "[INFO]  raft: entering candidate state: node=\"Node at a:1 "
                             "[Candidate]\" term=2\n";
  const std::string wins = time + "[DEBUG] raft: election won: tally=2\n" + time +
                           "[INFO]  raft: entering leader state: leader=\"Node at a:1 [Leader]\"\n";
  const auto verdict = [&](const std::string& older) {
    return audit_of({{older, servers + stands}, {"n1.log", wins}, {"n2.log", servers}}).verdict;
  };
  CHECK(verdict("n1.log.1") == LogVerdict::legal);
  CHECK(verdict("n1.log.2") == LogVerdict::unchecked);  // one is missing between them
}

TEST_CASE("audit: the state that a restarted server says again is that of its start") {
  const audit::Audit audit =
      audit_of(cluster_log({{5, "a1 became follower at term 2"}, {5, started("a1", 2, 4)}},
                           {{5, "a3 became follower at term 2"}, {5, started("a3", 2, 4)}}));
  CHECK_MESSAGE(audit.verdict == LogVerdict::legal, judgement_in(audit, "explained").reason);
  CHECK(judgement_in(audit, "explained").standing == Standing::satisfied);
}

TEST_CASE("audit: the vote that a line names was given before that of the line") {
  const LogTexts logs = cluster_log(
      {{1.3,
        "a1 [logterm: 1, index: 3, vote: a2] cast MsgVote for a3 [logterm: 1, index: 3] at "
        "term 2"}});
  const audit::Audit audit = audit_of(logs, "", audit::rules_of("vote-twice"));
  CHECK(judgement_in(audit, "vote_once").standing == Standing::violated);
  CHECK_MESSAGE(audit.run.unexplained.empty(), judgement_in(audit, "explained").reason);
}

TEST_CASE("audit: a server of C-Raft can win again, though no line tells its new term") {
  const auto line = [](int second, const std::string& text) {
    return fmt::format("LIBRAFT   {}000000000 src/tick.c:1 {}\n", 1'700'000'000 + second, text);
  };
  const auto counted = [](int term) {
    return fmt::format("self:1 from:2@10.0.0.2:9000 term:{} vote_granted:1 pre_vote:2", term);
  };
  const auto request = [&](int second, int term) {
    return line(second, fmt::format("self:2 from:1@10.0.0.1:9000 candidate_id:1 disrupt_leader:0 "
                                    "last_log_index:1 last_log_term:1 pre_vote:0 term:{}",
                                    term)) +
           line(second, "vote granted to 1");
  };
  const std::string start = line(0, "current_term:1 voted_for:0 start_index:1 n_entries:1") +
                            line(0, "old_state:0 new_state:1");
  LogTexts logs = {{"n1.log", start}, {"n2.log", start}, {"n3.log", start}};
  for (const int term : {2, 3}) {
    logs["n1.log"] += line(10 * term, "old_state:1 new_state:2") +
                      line(10 * term + 2, counted(term)) +
                      line(10 * term + 2, "old_state:2 new_state:3") +
                      line(10 * term + 5, "old_state:3 new_state:1");
    logs["n2.log"] += request(10 * term + 1, term);
  }
  // Of a candidacy that gets no answer only the voter has the term.
  logs["n1.log"] += line(40, "old_state:1 new_state:2") + line(43, "start new election") +
                    line(44, counted(5)) + line(44, "old_state:2 new_state:3");
  logs["n2.log"] += request(41, 4) + request(43, 5) + line(50, "old_state:1 new_state:2");
  LogTexts unheard = logs;
  const std::string vote = request(41, 4);
  unheard["n2.log"].erase(unheard["n2.log"].find(vote), vote.size());
  for (const LogTexts& texts : {logs, unheard}) {
    const audit::Audit audit = audit_of(texts);
    CHECK_MESSAGE(audit.verdict == LogVerdict::legal, judgement_in(audit, "explained").reason);
    CHECK(audit.history.wins.size() == 3);
    CHECK(audit.history.wins[0].voters.size() == 2);
  }
}

TEST_CASE("audit: a vote for 0 in a trace of etcd is none") {
  const std::string line =
      R"({"tag":"trace","event":{"name":"InitState","nid":"2","state":{"term":5,"vote":"0",)"
      R"("commit":3},"log":4,"conf":[["1","2"],[]]}})";
  CHECK(audit_of({{"n2.ndjson", line + "\n"}}).cluster.nodes.size() == 2);
}

}  // namespace scrutineer::test
