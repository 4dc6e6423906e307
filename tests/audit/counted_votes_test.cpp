// Which votes made a leader: those that it counted before it led.
#include <fmt/format.h>

#include "tests/audit/log_runs.h"

namespace scrutineer::test {
namespace {

using audit::Audit;
using audit::LogVerdict;
using audit::Standing;

// In Scrutineer's own format, by milliseconds.
std::string own_line(int time, const std::string& node, const std::string& election, int term,
                     const std::string& peer = "") {
  return fmt::format(
      R"({{"time":"2026-01-01T00:00:{:06.3f}Z","node":"{}","election":"{}","term":{},"peer":"{}"}})"
      "\n",
      time / 1000.0, node, election, term, peer);
}

// a leads term 1, and counts the votes of the others at these times.
Audit election(int win, const std::vector<int>& votes_of_b, const std::string& more_of_c = "") {
  std::string a = own_line(0, "a", "start", 0) + own_line(1000, "a", "candidate", 1);
  for (const int time : votes_of_b) {
    if (time <= win) a += own_line(time, "a", "vote_received", 1, "b");
  }
  a += own_line(win, "a", "leader", 1);
  for (const int time : votes_of_b) {
    if (time > win) a += own_line(time, "a", "vote_received", 1, "b");
  }
  return audit_of(
      {{"a.log", a + own_line(9000, "a", "follower", 1)},
       {"b.log", own_line(0, "b", "start", 0) + own_line(1001, "b", "follower", 1) +
                     own_line(1001, "b", "vote_given", 1, "a") +
                     own_line(9000, "b", "leader_seen", 1, "a")},
       {"c.log", own_line(0, "c", "start", 0) + more_of_c + own_line(2000, "c", "follower", 1) +
                     own_line(9000, "c", "leader_seen", 1, "a")}});
}

std::string hashicorp_log(int me, const std::vector<std::string>& messages) {
  std::string servers;
  for (int server = 1; server <= 5; ++server) {
    servers += fmt::format("{{Suffrage:Voter ID:n{0} Address:10.0.0.{0}:7000}} ", server);
  }
  const std::string time = "2026-01-01T00:00:01.001Z [DEBUG] raft: ";
  std::string text =
      fmt::format("{}initial configuration: index=1 servers=\"[{}]\"\n", time, servers) +
      fmt::format(
          "{}entering follower state: follower=\"Node at 10.0.0.{}:7000 "
          "[Follower]\" leader=\n",
          time, me);
  for (const std::string& message : messages) text += time + message + "\n";
  return text;
}

// n1 wins term 2 of five servers.
Audit hashicorp_election(const std::vector<std::string>& before, int tally,
                         const std::vector<std::string>& messages_of_n2 = {}) {
  LogTexts logs;
  for (int server = 2; server <= 5; ++server) {
    logs[fmt::format("n{}.log", server)] =
        hashicorp_log(server, server == 2 ? messages_of_n2 : std::vector<std::string>());
  }
  std::vector<std::string> messages = {
      "entering candidate state: node=\"Node at 10.0.0.1:7000 [Candidate]\" term=2"};
  messages.insert(messages.end(), before.begin(), before.end());
  messages.push_back(fmt::format("election won: tally={}", tally));
  messages.emplace_back("entering leader state: leader=\"Node at 10.0.0.1:7000 [Leader]\"");
  logs["n1.log"] = hashicorp_log(1, messages);
  return audit_of(logs);
}

}  // namespace

TEST_CASE("audit: a vote that comes when a server leads did not make it leader, however soon") {
  for (const int delay : {2, 50, 500}) {
    const Audit audit = election(1000, {1000 + delay});
    CHECK(audit.verdict == LogVerdict::illegal);
    CHECK(judgement_in(audit, "leader_has_quorum").reason ==
          "the logs name 1 of the 2 votes that a needed in term 1 (a.log:3)");
  }
  CHECK(election(1003, {1002}).verdict == LogVerdict::legal);
  // The answer of c is lost; by the clocks it voted when a led.
  const std::string c = own_line(1030, "c", "vote_given", 1, "a");
  CHECK(election(1000, {1020}, c).verdict == LogVerdict::illegal);
  CHECK(election(1040, {1020}, c).verdict == LogVerdict::legal);
}

TEST_CASE("audit: a vote whose answer comes twice was counted the first time") {
  const Audit audit = election(1003, {1002, 1200});
  CHECK(audit.verdict == LogVerdict::legal);
  CHECK(judgement_in(audit, "leader_has_quorum").standing == Standing::satisfied);
}

TEST_CASE("audit: a vote that the leader has no line of did not make it leader") {
  const std::string members = R"(,"members":["a","b","c","d","e"]})";
  const auto start = [&](const std::string& node) {
    std::string line = own_line(0, node, "start", 0);
    return line.substr(0, line.rfind('}')) + members + "\n";
  };
  const auto voter = [&](const std::string& node, bool votes) {
    return start(node) + own_line(1001, node, "follower", 1) +
           (votes ? own_line(1001, node, "vote_given", 1, "a") : "") +
           own_line(9000, node, "leader_seen", 1, "a");
  };
  const auto audit_with = [&](const std::vector<std::string>& counted) {
    std::string a = start("a") + own_line(1000, "a", "candidate", 1);
    for (const std::string& node : counted) a += own_line(1002, "a", "vote_received", 1, node);
    a += own_line(1003, "a", "leader", 1) + own_line(9000, "a", "leader_seen", 1, "a");
    return audit_of({{"a.log", a},
                     {"b.log", voter("b", true)},
                     {"c.log", voter("c", true)},
                     {"d.log", voter("d", true)},
                     {"e.log", voter("e", false)}});
  };
  CHECK(audit_with({"b", "c"}).verdict == LogVerdict::legal);
  CHECK(audit_with({}).verdict == LogVerdict::legal);  // it logs no votes that it counts
  // Either it led too early, or a line is missing.
  const Audit audit = audit_with({"b"});
  CHECK(audit.verdict == LogVerdict::unchecked);
  CHECK(judgement_in(audit, "leader_has_quorum").standing == Standing::unchecked);
}

TEST_CASE("audit: a candidate that logs its vote for itself does not show that others log theirs") {
  const auto follower = [](const std::string& node) {
    return own_line(0, node, "start", 0) + own_line(1001, node, "follower", 1) +
           own_line(9000, node, "leader_seen", 1, "a");
  };
  const Audit audit = audit_of(
      {{"a.log", own_line(0, "a", "start", 0) + own_line(1000, "a", "candidate", 1) +
                     own_line(1000, "a", "vote_given", 1, "a") + own_line(1003, "a", "leader", 1) +
                     own_line(9000, "a", "leader_seen", 1, "a")},
       {"b.log", follower("b")},
       {"c.log", follower("c")}});
  CHECK(audit.verdict == LogVerdict::legal);
}

TEST_CASE("audit: a mapping file can say that the vote that wins has its line after the win") {
  const std::string format =
      "name = 'mine'\nsentence = 'mine'\nall_votes = true\nall_terms = true\nnamed_lines = true\n"
      "{}[[line]]\nfact = 'candidate'\ntext = 'stands'\npattern = '(?P<node>.) stands "
      "(?P<term>.)'\n"
      "[[line]]\nfact = 'leader'\ntext = 'leads'\npattern = '(?P<node>.) leads (?P<term>.)'\n"
      "[[line]]\nfact = 'vote_given'\ntext = 'votes'\n"
      "pattern = '(?P<node>.) votes (?P<term>.) for (?P<peer>.)'\n"
      "[[line]]\nfact = 'vote_received'\ntext = 'counts'\n"
      "pattern = '(?P<node>.) counts (?P<term>.) of (?P<peer>.)'\n";
  const auto standing = [&](const std::string& setting) {
    audit::LogReader reader(
        {audit::parse_log_format(fmt::format(fmt::runtime(format), setting), "mine.toml")}, "");
    std::istringstream in("a stands 1\nb votes 1 for a\na leads 1\na counts 1 of b\n");
    reader.read(in, "all.log");
    return judgement_in(audit::audit_logs(reader.take()), "leader_has_quorum").standing;
  };
  CHECK(standing("late_vote = true\n") == Standing::satisfied);
  CHECK(standing("") != Standing::satisfied);
}

TEST_CASE(
    "audit: a server of hashicorp/raft that wins with fewer votes than it needs has no quorum") {
  const auto won_with = [](const std::string& needed, int tally) {
    return hashicorp_election({needed}, tally);
  };
  for (const char* needed :
       {"votes: needed=3", "calculated votes needed: needed=3 term=2", "Votes needed: 3"}) {
    const Audit audit = won_with(needed, 2);
    CHECK(audit.verdict == LogVerdict::illegal);
    CHECK(judgement_in(audit, "leader_has_quorum").reason ==
          "the logs name 2 of the 3 votes that n1 needed in term 2 (n1.log:5)");
    CHECK(won_with(needed, 3).verdict == LogVerdict::legal);
  }
}

TEST_CASE("audit: a tally is compared with the members, unless a line shows that they changed") {
  CHECK(hashicorp_election({}, 2).verdict == LogVerdict::illegal);
  CHECK(hashicorp_election({}, 3).verdict == LogVerdict::legal);
  const Audit audit = hashicorp_election(
      {}, 2,
      {"updating configuration: command=RemoveServer server-id=n5 server-addr= "
       "servers=\"[{Suffrage:Voter ID:n1 Address:10.0.0.1:7000} {Suffrage:Voter ID:n2 "
       "Address:10.0.0.2:7000} {Suffrage:Voter ID:n3 Address:10.0.0.3:7000}]\""});
  CHECK(audit.verdict != LogVerdict::illegal);
  CHECK(judgement_in(audit, "leader_has_quorum").standing == Standing::unchecked);
}

TEST_CASE("audit: a voter that is counted twice has one vote") {
  const auto won_with = [](const std::string& third) {
    return hashicorp_election(
        {"votes: needed=3", "vote granted: from=n1 term=2 tally=1",
         "vote granted: from=n2 term=2 tally=2", "vote granted: from=" + third + " term=2 tally=3"},
        3);
  };
  CHECK(won_with("n3").verdict == LogVerdict::legal);
  CHECK(won_with("n2").verdict == LogVerdict::illegal);
}

}  // namespace scrutineer::test
