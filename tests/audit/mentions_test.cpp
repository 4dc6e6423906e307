// Lines that prove a leader, a vote or a term in passing count, also where the usual line is
// missing.
#include <fmt/format.h>

#include "tests/audit/log_runs.h"

namespace scrutineer::test {
namespace {

using audit::LogVerdict;

// Logs n1.log, n2.log and so on. Each line comes a second after the one before.
audit::Audit audit_of_lines(const std::vector<std::vector<std::string>>& servers) {
  LogTexts logs;
  for (const auto& lines : servers) {
    std::string& text = logs[fmt::format("n{}.log", logs.size() + 1)];
    for (std::size_t k = 0; k < lines.size(); ++k) {
      text += fmt::format("2026-03-01T10:00:{:02}.{:03}Z {}\n", k, logs.size(), lines[k]);
    }
  }
  return audit_of(logs);
}

std::string wide_report(const audit::Audit& audit) {
  return audit::audit_text(audit, {.columns = 1000});
}

std::string trace_event(int node, const std::string& name, const std::string& rest) {
  return fmt::format(R"({{"msg":"trace","event":{{"name":"{}","nid":"{}",{}}}}})", name, node,
                     rest);
}

std::string ccf_event(int node, const std::string& function, const std::string& rest = "") {
  return fmt::format(R"({{"msg":{{"function":"{}",{}"state":{{"current_view":5,"node_id":"{}"}}}},)"
                     R"("tag":"raft_trace"}})",
                     function, rest, node);
}

const std::string hashicorp_start =
    R"(raft: initial configuration: index=1 servers="[{Suffrage:Voter ID:n1 Address:n1:1} )"
    R"({Suffrage:Voter ID:n2 Address:n2:1}]")";
const std::string hashicorp_follower = "raft: entering follower state: leader=";
const std::vector<std::string> hashicorp_win = {
    hashicorp_start, "raft: entering candidate state: term=5", "raft: election won: tally=2",
    "raft: entering leader state: leader="};

}  // namespace

TEST_CASE("audit: every line that proves a second leader of a term makes the logs illegal") {
  using Lines = std::vector<std::string>;
  const Lines etcd = {"1 became leader at term 5"};
  const Lines rs = {R"(["became leader at term 5"] [raft_id=1])"};
  const Lines c_raft = {"self:1 from:3@c term:5 vote_granted:1 pre_vote:2",
                        "old_state:2 new_state:3"};
  const Lines trace = {trace_event(1, "BecomeLeader", R"("state":{"term":5})")};
  const std::vector<std::pair<Lines, Lines>> rows = {
      {hashicorp_win, {"raft: election won: term=5 tally=2"}},
      {hashicorp_win,
       {"raft: election won: term=5 tally=2", "raft: vote granted", hashicorp_win[3]}},
      {hashicorp_win, {hashicorp_win[1], hashicorp_win[2], hashicorp_follower}},
      {hashicorp_win, {"raft: election won: term=5 tally=2", "raft: election won: term=6 tally=2"}},
      {hashicorp_win,
       {"raft: Node at n2:1 [Candidate] entering Candidate state in term 5",
        "raft: Election won. Tally: 2"}},
      {c_raft,
       {"self:2 from:4@d term:5 vote_granted:1 pre_vote:2",
        "votes quorum reached -> convert to leader"}},
      {c_raft, {"become leader for term 5"}},
      {c_raft,
       {"self:2 from:3@c leader_commit:1 n_entries:0 prev_log_index:1 prev_log_term:1, term:5"}},
      {c_raft, {"self:2 from:3@c conf_index:1 last_index:9 last_term:1 term:5"}},
      {etcd, {"2 [term: 4] received a MsgHeartbeat message with higher term from 3 [term: 5]"}},
      {etcd, {"2 [term: 6] ignored a MsgApp message with lower term from 3 [term: 5]"}},
      {etcd,
       {"2 [term 5] received MsgTimeoutNow from 3 and starts an election to get leadership."}},
      {etcd, {"2 [term 5] starts to transfer leadership to 3"}},
      {etcd, {"2 not forwarding to leader 3 at term 5; dropping proposal"}},
      {etcd, {"2 forgetting leader 3 at term 5"}},
      {rs,
       {R"(["received a message with higher term from 3"] ["msg type"=MsgAppend] )"
        R"([message_term=5] [raft_id=2])"}},
      {rs,
       {R"(["ignored a message with lower term from 3"] ["msg term"=5] )"
        R"(["msg type"=MsgHeartbeat] [raft_id=2])"}},
      {rs, {R"(["[term 5] starts to transfer leadership to 3"] [raft_id=2])"}},
      {rs, {R"(["[term 5] received MsgTimeoutNow from 3 and starts an election"] [raft_id=2])"}},
      {trace, {trace_event(2, "Commit", R"("role":"StateLeader","state":{"term":5})")}},
      {trace, {trace_event(2, "ReceiveAppendEntriesRequest", R"("msg":{"from":"3","term":5})")}},
      {{ccf_event(1, "become_leader")}, {ccf_event(2, "send_append_entries")}},
      {{ccf_event(1, "become_leader")},
       {ccf_event(2, "recv_append_entries", R"("from_node_id":"3","packet":{"term":5},)")}}};
  for (const auto& row : rows) {
    const std::string answer = audit::audit_answer(audit_of_lines({row.first, row.second}));
    CHECK_MESSAGE(answer.starts_with("ILLEGAL: term 5 has 2 leaders"), row.second.back() << "\n"
                                                                                         << answer);
  }
}

TEST_CASE("audit: a message that anybody can send proves no leader") {
  for (const std::string type : {"MsgVote", "MsgAppResp", "MsgHeartbeatResp"}) {
    const audit::Audit audit = audit_of_lines(
        {{"1 became leader at term 5"},
         {"2 [term: 6] ignored a " + type + " message with lower term from 3 [term: 5]"}});
    CHECK(audit.history.leaders.at(5).size() == 1);
  }
}

TEST_CASE("audit: a log without a name is no second leader beside the one that others name") {
  const audit::Audit audit = audit_of_lines(
      {{"beginning of term 5", "old_state:2 new_state:3"},
       {"self:2 from:1@a leader_commit:1 n_entries:0 prev_log_index:1 prev_log_term:1, term:5"}});
  CHECK(audit.history.leaders.at(5).size() == 1);
}

TEST_CASE("audit: every line that proves a second vote makes the logs illegal") {
  const std::string etcd =
      "1 [logterm: 1, index: 1, vote: 0] cast MsgVote for 2 [logterm: 1, index: 1] at term 5";
  const std::string rs =
      R"(["[logterm: 1, index: 1, vote: 0] cast vote for 2 [logterm: 1, index: 1] at term 5"] )"
      R"(["msg type"=MsgRequestVote] [raft_id=1])";
  const std::vector<std::vector<std::string>> rows = {
      {etcd, "1 [logterm: 1, index: 1] sent MsgVote request to 2 at term 5"},
      {etcd, "1 [logterm: 1, index: 1, vote: 3] rejected MsgPreVote from 2 [index: 1] at term 5"},
      {etcd,
       "1 [logterm: 1, index: 1, vote: 3] ignored MsgVote from 2 [index: 1] at term 5: lease"},
      {rs, R"(["[logterm: 1, index: 1, vote: 3] rejected vote from 2 [index: 1] at term 5"] )"
           R"([raft_id=1])"},
      {trace_event(1, "BecomeCandidate", R"("state":{"term":5,"vote":"1"})"),
       trace_event(1, "Ready", R"("state":{"term":5,"vote":"3"})")}};
  for (const auto& lines : rows) {
    const std::string answer = audit::audit_answer(audit_of_lines({lines}));
    CHECK_MESSAGE(answer.find("voted 2 times in term 5") != answer.npos, lines[1] << "\n"
                                                                                  << answer);
  }
}

TEST_CASE(
    "audit: a mention that the server's own steps contradict keeps the logs from being legal") {
  const auto answer = [](const std::vector<std::string>& lines) {
    return audit::audit_answer(audit_of_lines({hashicorp_win, lines}));
  };
  REQUIRE(answer({hashicorp_start, hashicorp_follower}).starts_with("LEGAL"));
  for (const char* line : {"raft: failed to contact quorum of nodes, stepping down",
                           "raft: new leader elected, stepping down",
                           "raft: removed ourself, transitioning to follower",
                           "raft: failed to contact: server-id=n1 time=1s",
                           "raft: added peer, starting replication: peer=n1"}) {
    CHECK(answer({hashicorp_start, hashicorp_follower, line}) ==
          "CANNOT BE CHECKED: n2 acts as a leader, and no line says that it won (n2.log:3, "
          "n2.log:2).");
    // It won before its log begins.
    CHECK(answer({line, hashicorp_follower}).starts_with("LEGAL"));
  }
  CHECK(answer({hashicorp_start, "raft: duplicate requestVote for same term: term=5",
                "raft: entering candidate state: term=5"}) ==
        "CANNOT BE CHECKED: n2 stands for term 5 after it was in term 5 (n2.log:3, n2.log:2).");
}

TEST_CASE("audit: a log that has only mentions may lack a win") {
  const audit::Audit audit = audit_of_lines(
      {hashicorp_win,
       {"raft: rejecting vote request since we have a leader: from=n3 leader=n1:1"}});
  CHECK(audit::audit_answer(audit).starts_with("CANNOT BE CHECKED: the log of n2 shows no start"));
  CHECK(audit.history.seen_leaders.empty());  // the win of n1 has its own line
}

TEST_CASE("audit: a term had no leader only if every log covers it") {
  const std::vector<std::string> winner = {
      "1 became follower at term 4", "1 became candidate at term 5", "1 became candidate at term 6",
      "1 received MsgVoteResp from 2 at term 6", "1 became leader at term 6"};
  std::vector<std::string> voter = {"2 became follower at term 4"};
  const auto has_words = [&](const std::string& words) {
    return wide_report(audit_of_lines({winner, voter})).find(words) != std::string::npos;
  };
  CHECK(has_words("It is not known whether 1 term had a leader"));
  CHECK_FALSE(has_words("had no leader"));
  voter.insert(
      voter.end(),
      {"2 [term: 4] received a MsgVote message with higher term from 1 [term: 6]",
       "2 became follower at term 6",
       "2 [logterm: 1, index: 1, vote: 0] cast MsgVote for 1 [logterm: 1, index: 1] at term 6"});
  CHECK(has_words("1 term had no leader."));
  CHECK_FALSE(has_words("not known"));
}

TEST_CASE("audit: a thousand heartbeats are one mention") {
  const std::vector<std::string> lines(
      1000, "self:2 from:1@a leader_commit:1 n_entries:0 prev_log_index:1 prev_log_term:1, term:5");
  const audit::Audit audit = audit_of({{"n2.log", joined_lines(lines)}});
  CHECK(audit.cluster.nodes.back().mentions.size() == 1);
  CHECK(audit.history.seen_leaders.size() == 1);
}

}  // namespace scrutineer::test
