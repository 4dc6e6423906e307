// A behaviour as proofs read it: every server at every moment, and where votes come from.
//
// The states say that n1 leads with a quorum; they do not say whose votes those were, nor of which
// term, since a leader may have cleared them and a counter never knew. So the behaviour is read
// once more with every counted vote followed from the step that cast it (for an answer, the step
// that sent the message; for one's own vote, the candidacy) to the election it made.
#pragma once

#include <array>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "model/raft/protocols.h"
#include "traces/explain/voting.h"
#include "traces/kit/rulebook.h"

namespace scrutineer::raft {

using voting::majority_text;
using voting::name_of;

/// An answer to a request, or one's own vote, as a candidate counted it.
struct Ballot {
  ServerId voter = no_server;
  int term = 0;            // in which it was given
  bool is_granted = true;  // false: a denial, counted all the same
  std::size_t cast = 0;    // step that sent the answer, or began the voter's own candidacy
  std::size_t counted = 0;
  int counted_in = 0;                 // term of the candidate at that moment
  Role counted_as = Role::candidate;  // its role before the step
  bool is_vote = true;                // false: an answer to a pre-vote, counted all the same
  auto operator<=>(const Ballot&) const = default;
};

/// A step that makes a leader.
struct Election {
  std::size_t step = 0;
  ServerId leader = no_server;
  int term = 0;
  bool is_by_timeout = false;   // else by an answer that arrived
  int led_before = 0;           // it led this term already, and nobody elected it to the later one
  std::vector<Ballot> ballots;  // all that it had counted, in that order

  /// Those who granted it a vote of this very term.
  [[nodiscard]] ServerSet voters() const;
  /// The first granted ballot of this term by `voter`. REQUIRES: one of `voters()`.
  [[nodiscard]] const Ballot& ballot_of(ServerId voter) const;
  [[nodiscard]] voting::Vote vote_of(ServerId voter) const {
    return {voter, term, leader, ballot_of(voter).cast};
  }
};

class History final : public voting::Timeline {
 public:
  /// `path`: a behaviour under these settings. `numbers`: what its steps are called in texts, by
  /// step from 0 on. All have to outlive it.
  History(const served::Settings& settings, const WorldPath& path,
          const std::vector<std::size_t>& numbers);

  [[nodiscard]] const Settings& settings() const { return settings_; }

  // ---- the state after step `k`, from 0 on

  [[nodiscard]] const mitigations::Member& member(std::size_t k, ServerId i) const {
    return members_[k][at(i)];
  }
  [[nodiscard]] const Server& server(std::size_t k, ServerId i) const {
    return member(k, i).server;
  }
  /// Whether it was ever leader of this term.
  [[nodiscard]] bool was_elected(std::size_t k, ServerId i, int term) const {
    return ((world(k).records[at(i)] >> (term - 1)) & 1U) != 0;
  }
  /// What leaders took for decided, in any order.
  [[nodiscard]] std::vector<Decided> decided(std::size_t k) const {
    std::vector<Decided> all;
    for (const kit::Value mark : world(k).marks) all.push_back(codec_.decided(mark));
    return all;
  }
  /// REQUIRES of these: something stands around the election.
  [[nodiscard]] mitigations::Lock lock(std::size_t k) const {
    return codec_.service<mitigations::Lock>(world(k).service[0]);
  }
  [[nodiscard]] mitigations::Store store(std::size_t k) const {
    return codec_.service<mitigations::Store>(world(k).service[1]);
  }

  // ---- step `k`, from 1 on

  [[nodiscard]] std::string_view name(std::size_t k) const {
    return machine().kinds().names[action(k).kind];
  }
  /// Whether it is an action of this name, of this server if one is given.
  [[nodiscard]] bool is(std::size_t k, std::string_view name_of_action,
                        ServerId server = no_server) const {
    return name(k) == name_of_action && (server == no_server || action(k).server == server);
  }
  [[nodiscard]] bool is_heartbeat(std::size_t k) const override {
    return is(k, "ReceiveHeartbeat") || is(k, "ReceiveAppend");
  }
  /// What it delivers. REQUIRES: a delivery to a server, or a write.
  [[nodiscard]] Message message(std::size_t k) const { return codec_.message(action(k).message); }
  [[nodiscard]] mitigations::Write write(std::size_t k) const {
    return codec_.write(action(k).message).value();
  }

  // ---- votes

  [[nodiscard]] const std::vector<Election>& elections() const { return elections_; }
  /// The first election of `leader` in `term`, or null.
  [[nodiscard]] const Election* first_election(ServerId leader, int term) const;
  /// The last election of `leader`, or null.
  [[nodiscard]] const Election* last_election(ServerId leader) const;

  /// What this server had counted after the last step; as many as its `votes`.
  [[nodiscard]] const std::vector<Ballot>& ballots(ServerId i) const { return ballots_[at(i)]; }

 private:
  void follow(std::size_t k);
  void count(ServerId candidate, const Ballot& ballot);
  void forget_lost_votes(std::size_t k);

  Settings settings_;
  Codec codec_;
  std::vector<std::array<mitigations::Member, servers_max + 1>> members_;  // by step
  std::vector<std::vector<Ballot>> ballots_;                               // by server
  std::vector<Election> elections_;
};

// ---- what of a state (or step) decides a property

/// A term with more than one leader in its history after step `k`, or 0.
[[nodiscard]] int disputed_term(const History& history, std::size_t k);
/// The servers that are leaders then, ascending.
[[nodiscard]] std::vector<ServerId> leaders_at(const History& history, std::size_t k);
/// Whether server `j` stands behind the leader after step `k`, in the leader's term then.
[[nodiscard]] bool stands_behind(const History& history, std::size_t k, ServerId j,
                                 ServerId leader);

// -------------------------------------------------------------------------------------------------
// An election in words: with whose votes, and what was wrong with them.

/// Whether the votes counted are of too few servers: less than a majority of all granted the leader
/// a vote of this very term. (Not so where nobody was asked.)
[[nodiscard]] bool lacks_majority(const Settings& settings, const Election& election);

/// "n1 became leader of term 1 at step 3 with the votes of n1 (step 1) and n2 (step 2)."
[[nodiscard]] Sentence election_sentence(const History& history, const Election& election);

/// Why the leader, which lacks a majority, was elected all the same: a sentence for each vote that
/// should not have counted. Empty if every vote was good and they were too few.
[[nodiscard]] std::vector<Sentence> bad_vote_sentences(const History& history,
                                                       const Election& election);

/// The sentence for elections whose votes were good but too few. REQUIRES: one or two.
[[nodiscard]] Sentence too_few_sentence(const History& history,
                                        const std::vector<const Election*>& elections);

}  // namespace scrutineer::raft
