// What lines may leave out: terms, names, and what a server had on its disk.
#include <fmt/format.h>

#include "tests/audit/log_runs.h"

namespace scrutineer::test {
namespace {

using audit::Audit;
using audit::LogVerdict;

// In Scrutineer's own format: each log begins with a start that tells the members, and has the
// lines whose "node" is the server.
Audit own_audit(const std::string& start, const std::vector<std::string>& events) {
  LogTexts logs;
  for (const std::string node : {"a", "b", "c"}) {
    logs[node + ".log"] =
        fmt::format(R"({{"time":"2026-01-01T00:00:00Z","node":"{}","election":"start",)"
                    R"("members":["a","b","c"]{}}})"
                    "\n",
                    node, start);
  }
  int time = 1000;
  for (const std::string& event : events) {
    logs[event.substr(0, 1) + ".log"] +=
        fmt::format(R"({{"time":"2026-01-01T00:00:{:06.3f}Z","node":"{}","election":{}}})"
                    "\n",
                    time++ / 1000.0, event.front(), event.substr(2));
  }
  return audit_of(logs);
}

// a is elected in term 1; then `more`.
Audit elected(const std::vector<std::string>& more) {
  std::vector<std::string> events = {R"(a "candidate","term":1)",
                                     R"(b "follower","term":1)",
                                     R"(b "vote_given","term":1,"peer":"a")",
                                     R"(a "vote_received","term":1,"peer":"b")",
                                     R"(a "leader","term":1)",
                                     R"(c "follower","term":1)"};
  events.insert(events.end(), more.begin(), more.end());
  return own_audit(R"(,"term":0)", events);
}

}  // namespace

TEST_CASE("audit: null is no server, and neither are 0 and -1 where none is called so") {
  for (const char* nobody : {"null", "0", "-1", "\"\""}) {
    CAPTURE(nobody);
    const Audit voted = elected({fmt::format(R"(c "start","term":1,"vote":{})", nobody),
                                 R"(c "vote_given","term":1,"peer":"a")"});
    CHECK(voted.verdict == LogVerdict::legal);
    CHECK(voted.cluster.nodes.size() == 3);
  }
  for (const char* nobody : {"null", "-1", "\"\""}) {
    const Audit led = elected({fmt::format(R"(c "leader_seen","term":1,"peer":{})", nobody)});
    CHECK(led.verdict == LogVerdict::legal);
  }
  const Audit twice =
      elected({R"(c "start","term":1,"vote":"b")", R"(c "vote_given","term":1,"peer":"a")"});
  CHECK(twice.verdict == LogVerdict::illegal);
}

TEST_CASE("audit: where a line must be missing, that of a second leader can be missing too") {
  const Audit audit = elected({R"(a "start","term":1)", R"(a "leader","term":1)"});
  CHECK(audit.verdict == LogVerdict::unchecked);
  CHECK(judgement_in(audit, "election_safety").reason ==
        "a leads in term 1 without having stood for it (a.log:6, a.log:5)");
}

TEST_CASE("audit: a candidate whose line has no term does not stand for its last one again") {
  const Audit audit = own_audit(
      R"(,"term":0)",
      {R"(a "candidate","term":1)", R"(b "candidate","term":1)", R"(b "candidate")",
       R"(a "follower","term":2)", R"(a "vote_given","term":2,"peer":"b")",
       R"(b "vote_received","peer":"a")", R"(b "leader","term":2)", R"(c "follower","term":2)"});
  CHECK_MESSAGE(audit.verdict == LogVerdict::legal, audit::audit_answer(audit));
  REQUIRE(audit.history.wins.size() == 1);
  CHECK(audit.history.wins.front().voters.size() == 2);
  const Audit termless =
      own_audit(R"(,"term":0)",
                {R"(b "candidate")", R"(a "vote_given","term":1,"peer":"b")",
                 R"(b "vote_received","peer":"a")", R"(b "leader")", R"(c "follower","term":1)"});
  CHECK(audit::audit_answer(termless) ==
        "CANNOT BE CHECKED: the term of the leader b is unknown (b.log:4).");
}

TEST_CASE("audit: a term that a server hears of after its start was not begun before the logs") {
  const std::vector<std::string> events = {R"(a "candidate","term":1)",
                                           R"(b "newer_term","term":1,"peer":"a")",
                                           R"(b "follower","term":1)",
                                           R"(c "candidate","term":1)",
                                           R"(a "follower","term":1)",
                                           R"(b "vote_given","term":1,"peer":"c")",
                                           R"(c "vote_received","term":1,"peer":"b")",
                                           R"(c "leader","term":1)"};
  const Audit audit = own_audit("", events);
  CHECK_MESSAGE(audit.verdict == LogVerdict::legal, audit::audit_answer(audit));
}

TEST_CASE(
    "audit: a server of hashicorp/raft wins the term that it stood for, however long it took") {
  const auto log = [](int me, int stands, int wins) {
    const auto line = [](int time, const std::string& text) {
      return fmt::format("2026-01-01T00:00:{:06.3f}Z [INFO]  raft: {}\n", time / 1000.0, text);
    };
    const std::string state = "entering {0} state: {0}=\"Node at 10.0.0.{1}:7000 [{2}]\"{3}";
    const auto enter = [&](const char* name, const char* role, const char* more) {
      return fmt::format(fmt::runtime(state), name, me, role, more);
    };
    std::string text = line(0,
                            "initial configuration: index=1 servers=\"[{Suffrage:Voter ID:n1 "
                            "Address:10.0.0.1:7000} {Suffrage:Voter ID:n2 Address:10.0.0.2:7000} "
                            "{Suffrage:Voter ID:n3 Address:10.0.0.3:7000}]\"") +
                       line(0, enter("follower", "Follower", " leader="));
    if (stands == 0) return text;
    return text + line(stands, enter("candidate", "Candidate", " term=2")) +
           line(wins, "election won: tally=2") + line(wins, enter("leader", "Leader", "")) +
           line(9000, enter("follower", "Follower", " leader="));
  };
  for (const int length : {50, 200, 900}) {
    const Audit audit = audit_of({{"n1.log", log(1, 1000, 1000 + length)},
                                  {"n2.log", log(2, 1200, 1200 + length)},
                                  {"n3.log", log(3, 0, 0)}});
    CHECK(judgement_in(audit, "election_safety").reason ==
          "term 2 has 2 leaders: n1 (n1.log:5), n2 (n2.log:5)");
  }
}

}  // namespace scrutineer::test
