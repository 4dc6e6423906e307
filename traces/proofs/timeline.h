// A behaviour as proofs read it: each server's role, term and vote, and who heard from whom.
//
// Idea: the built-in Raft and all protocols like it call these members `role`, `term` and
// `voted_for`, whatever they call their messages. A message is a vote if its sender had voted for
// the receiver when it sent it. A node has acted on a message if the delivery changed the node.
// Only a protocol's own words know more, and they override the virtual functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "properties/catalogue.h"
#include "traces/explain/wording.h"

namespace scrutineer::proofs {

/// Raft's members of one node.
struct Voter {
  std::string_view role;
  bool leads = false;
  int term = 0;
  ServerId voted_for = no_server;

  [[nodiscard]] bool has_voted(int in_term, ServerId candidate) const {
    return term == in_term && voted_for == candidate;
  }
  /// Whether it has voted for the leader of this term, or has left the term.
  [[nodiscard]] bool stands_behind(int in_term, ServerId leader) const {
    return term > in_term || has_voted(in_term, leader);
  }
};

/// Something that a candidate has counted, or acted on.
struct Ballot {
  enum class Kind : std::uint8_t {
    vote,
    denial,     // an answer from a server that had not voted for the candidate
    message,    // likewise, and the server had not heard from the candidate
    pre_vote,   // an answer to one
    answer,     // nodes have no `voted_for`, so it may be a vote or a denial
    candidacy,  // the candidate's own, where no member shows a vote for itself
  };
  Kind kind = Kind::vote;
  ServerId voter = no_server;
  int term = 0;          // of the voter
  std::size_t cast = 0;  // the step that gave the vote, or sent the answer
  std::size_t counted = 0;

  [[nodiscard]] bool supports(int in_term) const {
    return term == in_term &&
           (kind == Kind::vote || kind == Kind::answer || kind == Kind::candidacy);
  }
};

/// A step that makes a leader; 0 for one that leads from the start.
struct Election {
  std::size_t step = 0;
  ServerId leader = no_server;
  int term = 0;
  bool has_led_on = false;  // it led an earlier term just before the step
  std::vector<Ballot> ballots = {};

  /// This server's first vote of the leader's term, or its last answer; null for none.
  [[nodiscard]] const Ballot* support_of(ServerId voter) const;
  [[nodiscard]] ServerSet voters() const;
};

class Timeline {
 public:
  /// `numbers`: what the steps of `path` are called in texts, by step from 0 on. All arguments must
  /// outlive it.
  Timeline(const Catalogue& catalogue, const kit::Machine& machine, const WorldPath& path,
           const std::vector<std::size_t>& numbers);
  virtual ~Timeline() = default;

  [[nodiscard]] Citations citations() const { return Citations(&numbers_); }
  [[nodiscard]] const kit::Machine& machine() const { return machine_; }
  [[nodiscard]] int servers() const { return machine_.bounds().servers; }
  [[nodiscard]] std::size_t length() const { return path_.steps.size(); }
  /// The member of nodes with this name, or the first part of it; null if they have none.
  [[nodiscard]] const kit::FieldPlace* member(std::string_view name) const;
  [[nodiscard]] bool shows_votes() const { return voted_for_ != nullptr; }
  /// Whether a quorum is a majority of all servers.
  [[nodiscard]] bool counts_all() const;
  [[nodiscard]] bool is_majority(int count) const { return 2 * count > servers(); }

  // ---- the state after step `k`, from 0 on

  [[nodiscard]] const kit::World& world(std::size_t k) const { return state_after(path_, k); }
  [[nodiscard]] kit::Value node(std::size_t k, ServerId i) const { return world(k).node[at(i)]; }
  /// The same, but as the node would be without a crash inside step `k`. That node sent the step's
  /// messages.
  [[nodiscard]] kit::Value sending_node(std::size_t k, ServerId i) const;
  [[nodiscard]] Voter voter(std::size_t k, ServerId i) const { return voter_in(node(k, i)); }
  [[nodiscard]] bool leads(std::size_t k, ServerId i) const { return voter(k, i).leads; }
  [[nodiscard]] std::vector<ServerId> leaders(std::size_t k) const;
  /// The last step up to `k` that changed this server's term; 0 if none did.
  [[nodiscard]] std::size_t term_since(ServerId i, std::size_t k) const;
  /// The last step up to `k` that changed this server's term or vote; 0 if none did.
  [[nodiscard]] std::size_t vote_since(ServerId i, std::size_t k) const;

  // ---- step `k`, from 1 on

  [[nodiscard]] const kit::Action& action(std::size_t k) const { return path_.steps[k - 1].first; }
  [[nodiscard]] std::string_view name(std::size_t k) const {
    return machine_.kinds().names[action(k).kind];
  }
  /// "Timeout(n1)".
  [[nodiscard]] std::string text(std::size_t k) const { return kit::describe(machine_, action(k)); }
  [[nodiscard]] ServerId actor(std::size_t k) const {
    return k == 0 ? no_server : machine_.actor_of(action(k));
  }
  [[nodiscard]] bool is_crash(std::size_t k) const {
    return machine_.kinds().is_crash[action(k).kind];
  }
  [[nodiscard]] bool is_delivery(std::size_t k) const {
    return machine_.kinds().is_delivery(action(k).kind);
  }
  /// The other server whose message the step delivers to server `i`; else `no_server`.
  [[nodiscard]] ServerId sender_to(ServerId i, std::size_t k) const;
  /// The step that sent the message which step `k` delivers; 0 for none.
  [[nodiscard]] std::size_t sent_at(std::size_t k) const { return sent_at_[k]; }
  /// "Vote t1 n3>n1".
  [[nodiscard]] std::string message_text(std::size_t k) const {
    return kit::describe(machine_.protocol(), action(k).message);
  }
  /// The sender of that message, as it sent it.
  [[nodiscard]] Voter sender(std::size_t k) const;
  /// The term that the message names, or else its sender's.
  [[nodiscard]] int message_term(std::size_t k) const;
  /// The deliveries from other servers that changed server `i`, after step `first` up to `last`.
  [[nodiscard]] std::vector<std::size_t> heeded(ServerId i, std::size_t first,
                                                std::size_t last) const;

  /// " (my-raft.lua:97)" where the rule of the step has a line, and only the first time.
  [[nodiscard]] std::string new_line_of(std::size_t k) const;
  /// "step 6 (my-raft.lua:97)".
  [[nodiscard]] std::string step_and_line(std::size_t k, Citations& cite) const {
    return cite.step(k) + new_line_of(k);
  }
  /// "step 2, Timeout(n1)", or "step 6, on Vote t1 n3>n1, which n3 sent at step 5".
  [[nodiscard]] std::string step_and_cause(std::size_t k, Citations& cite) const;

  // ---- elections

  /// In the order of their steps.
  [[nodiscard]] std::vector<Election> elections() const;
  /// The election by which server `i` leads after step `k`. REQUIRES: it leads then.
  [[nodiscard]] Election election_of(ServerId i, std::size_t k) const;

  // ---- what a protocol's own words may know better

  /// What the message of step `k` is called in a sentence.
  [[nodiscard]] virtual std::string noun(std::size_t k) const;
  /// Whether `ballots` returns what the leader has counted, and not only what it has acted on.
  [[nodiscard]] virtual bool knows_counts() const { return false; }
  [[nodiscard]] virtual std::vector<Ballot> ballots(const Election& election) const;
  /// Why these leaders took too few good votes for enough: a sentence, or "".
  [[nodiscard]] virtual std::string excuse(const std::vector<Election>& /*elections*/,
                                           Citations& /*cite*/) const {
    return {};
  }

 private:
  [[nodiscard]] Voter voter_in(kit::Value node) const;
  [[nodiscard]] bool is_elected_at(ServerId i, std::size_t k) const;
  [[nodiscard]] Ballot ballot_in(std::size_t k) const;
  [[nodiscard]] bool only_follows_vote(const Ballot& ballot) const;

  const Catalogue& catalogue_;
  const kit::Machine& machine_;
  const WorldPath& path_;
  const std::vector<std::size_t>& numbers_;
  const kit::FieldPlace *role_ = nullptr, *term_ = nullptr, *voted_for_ = nullptr;
  std::vector<std::size_t> sent_at_;   // by step
  mutable std::set<unsigned> placed_;  // the kinds of steps whose line is said
};

/// "n3", or "itself" for `self`.
[[nodiscard]] std::string name_of(ServerId i, ServerId self = no_server);
/// "n1, n2 and n3".
[[nodiscard]] std::string names_of(const std::vector<ServerId>& servers);
/// "a majority of 3 servers is 2".
[[nodiscard]] std::string majority_text(int servers);

}  // namespace scrutineer::proofs
