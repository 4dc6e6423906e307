// The followed votes agree with the states, and with the steps that they name.
#include "traces/raft/history.h"

#include <doctest/doctest.h>

#include <numeric>

#include "tests/configurations.h"
#include "tests/traces/explain/walks.h"

namespace scrutineer::test {
namespace {

using Kind = raft::Ballot::Kind;

// A random walk and what is read off it.
class Walked {
 public:
  Walked(const raft::Settings& settings, unsigned seed, std::size_t steps)
      : settings_(raft::settings_to_tell(settings, "election_safety")),
        path_(random_walk(raft::ElectionTrial(settings, "election_safety"), seed, steps)),
        numbers_(path_.steps.size() + 1) {
    std::iota(numbers_.begin(), numbers_.end(), std::size_t{0});
  }
  [[nodiscard]] std::size_t length() const { return path_.steps.size(); }
  /// Of its first steps.
  [[nodiscard]] raft::History history(std::size_t steps) {
    part_ = path_;
    part_.steps.resize(steps);
    return {settings_, part_, numbers_};
  }

 private:
  served::Settings settings_;
  WorldPath path_;
  WorldPath part_;
  std::vector<std::size_t> numbers_;
};

// The ballot was cast at the step that it names: that step sent it, or is the voter's own timeout.
void check_cast(const raft::History& h, const ServerId leader, const raft::Ballot& ballot) {
  REQUIRE(ballot.cast <= ballot.counted);
  CHECK(ballot.kind != Kind::pre_vote);
  if (ballot.voter == leader) {
    CHECK(h.is(ballot.cast, "Timeout", leader));
    CHECK(h.server(ballot.cast, leader).term == ballot.term);
    return;
  }
  REQUIRE(h.is(ballot.cast, "ReceiveRequestVote"));
  const raft::Message request = h.message(ballot.cast);
  CHECK(request.from == leader);
  CHECK(request.to == ballot.voter);
  const raft::Server& voter = h.server(ballot.cast, ballot.voter);
  CHECK(voter.term == ballot.term);
  CHECK((ballot.kind == Kind::vote) == (voter.voted_for == leader && request.term == ballot.term));
}

}  // namespace

TEST_CASE(
    "history: the votes followed are as many as those in the states, and of the same voters") {
  std::size_t counted = 0;
  for (unsigned seed = 1; seed <= 300; ++seed) {
    const raft::Settings settings = broken_settings(seed);
    Walked walk(settings, seed, 60);
    for (std::size_t length = 0; length <= walk.length(); ++length) {
      const raft::History h = walk.history(length);
      for (ServerId i = 1; i <= settings.servers; ++i) {
        const raft::Server& server = h.server(length, i);
        CAPTURE(seed);
        CAPTURE(length);
        REQUIRE(static_cast<int>(h.counted_by(i).size()) == server.votes.size());
        for (const raft::Ballot& ballot : h.counted_by(i)) {
          if (settings.guards.count_voters_once) REQUIRE(server.votes.contains(ballot.voter));
          check_cast(h, i, ballot);
          ++counted;
        }
      }
    }
  }
  CHECK(counted > 1000);
}

TEST_CASE("history: every election is one of the states, with enough ballots for its quorum") {
  std::size_t elections = 0;
  for (unsigned seed = 1; seed <= 300; ++seed) {
    const raft::Settings settings = broken_settings(seed);
    Walked walk(settings, seed, 60);
    const raft::History h = walk.history(walk.length());
    std::size_t made = 0;
    for (std::size_t k = 1; k <= h.length(); ++k) {
      const ServerId i = h.actor(k);
      if (i == no_server) continue;
      const bool becomes_leader = h.server(k, i).role == raft::Role::leader &&
                                  h.server(k - 1, i).role != raft::Role::leader;
      if (becomes_leader) ++made;
    }
    CHECK(h.elections().size() == made);
    for (const raft::Election& e : h.elections()) {
      ++elections;
      CAPTURE(seed);
      CAPTURE(e.step);
      CHECK(h.server(e.step, e.leader).term == e.term);
      if (settings.guards.wait_for_quorum) {
        CHECK(static_cast<int>(e.ballots.size()) >= raft::quorum_size(settings));
      }
      for (const raft::Ballot& ballot : e.ballots) check_cast(h, e.leader, ballot);
    }
  }
  CHECK(elections > 200);
}

// With pre-votes, logs and transfers an answer may be counted that is no vote at all.
TEST_CASE("history: with all of Raft too, the votes followed are as many as those in the states") {
  std::size_t pre_votes = 0;
  for (unsigned seed = 1; seed <= 300; ++seed) {
    raft::Settings settings = random_full_settings(seed);
    settings.servers = 3;
    settings.pre_vote = seed % 2 == 0;
    settings.max_transfers = seed % 3 == 0 ? 1 : 0;
    settings.max_entries = 0;
    Walked walk(settings, seed, 40);
    const raft::History h = walk.history(walk.length());
    for (ServerId i = 1; i <= settings.servers; ++i) {
      CAPTURE(seed);
      CHECK(static_cast<int>(h.counted_by(i).size()) == h.server(h.length(), i).votes.size());
      for (const raft::Ballot& ballot : h.counted_by(i))
        pre_votes += ballot.kind == Kind::pre_vote ? 1U : 0U;
    }
  }
  CHECK(pre_votes > 20);
}

}  // namespace scrutineer::test
