// Terms and votes in a behaviour, for any protocol whose nodes have Raft's members.
//
// Idea: election safety rests on one rule. A vote in term t stands while the voter is in t, and a
// voter that has left t never comes back. The members `role`, `term` and `voted_for` show which
// step first breaks this rule, whatever the protocol calls its messages. So the built-in Raft, Lua
// files and node programs share these sentences.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "traces/explain/wording.h"

namespace scrutineer::voting {

/// Raft's members of one node.
struct Voter {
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

/// Where a protocol's nodes have Raft's members; null for one that they lack.
struct Members {
  explicit Members(const kit::Protocol& protocol);

  [[nodiscard]] bool has_leaders() const { return role != nullptr && term != nullptr; }
  /// REQUIRES: has_leaders().
  [[nodiscard]] Voter voter_in(kit::Value node) const;

  const kit::FieldPlace* role = nullptr;  // one of its words is a leader's
  const kit::FieldPlace* term = nullptr;
  const kit::FieldPlace* voted_for = nullptr;
};

class Timeline {
 public:
  /// `numbers`: what the steps of `path` are called in texts, by step from 0 on. All arguments must
  /// outlive it. REQUIRES of voter() and its callers: the members have leaders.
  Timeline(const kit::Machine& machine, const WorldPath& path,
           const std::vector<std::size_t>& numbers);
  virtual ~Timeline() = default;

  [[nodiscard]] Citations citations() const { return Citations(&numbers_); }
  [[nodiscard]] const kit::Machine& machine() const { return machine_; }
  [[nodiscard]] const Members& members() const { return members_; }
  [[nodiscard]] std::size_t length() const { return path_.steps.size(); }

  // ---- the state after step `k`, from 0 on

  [[nodiscard]] const kit::World& world(std::size_t k) const { return state_after(path_, k); }
  [[nodiscard]] Voter voter(std::size_t k, ServerId i) const {
    return members_.voter_in(world(k).node[at(i)]);
  }
  /// The last step up to `k` that changed this server's term; 0 if none did.
  [[nodiscard]] std::size_t term_since(ServerId i, std::size_t k) const;
  /// The last step up to `k` that changed this server's term or vote; 0 if none did.
  [[nodiscard]] std::size_t vote_since(ServerId i, std::size_t k) const;

  // ---- step `k`, from 1 on

  [[nodiscard]] const kit::Action& action(std::size_t k) const { return path_.steps[k - 1].first; }
  /// "Timeout(n1)".
  [[nodiscard]] std::string text(std::size_t k) const { return kit::describe(machine_, action(k)); }
  [[nodiscard]] ServerId actor(std::size_t k) const { return machine_.actor_of(action(k)); }
  [[nodiscard]] bool is_delivery(std::size_t k) const {
    return machine_.kinds().is_delivery(action(k).kind);
  }
  /// The step that sent the message which step `k` delivers; 0 for none.
  [[nodiscard]] std::size_t sent_at(std::size_t k) const { return sent_at_[k]; }
  /// Only a protocol's own words know which deliveries are a leader's heartbeats.
  [[nodiscard]] virtual bool is_heartbeat(std::size_t /*k*/) const { return false; }

 private:
  const kit::Machine& machine_;
  const WorldPath& path_;
  const std::vector<std::size_t>& numbers_;
  Members members_;
  std::vector<std::size_t> sent_at_;  // by step
};

/// "n3".
[[nodiscard]] std::string name_of(ServerId i);
/// "itself" for `self`, else the name.
[[nodiscard]] std::string name_of(ServerId i, ServerId self);
/// "a majority of 3 servers is 2".
[[nodiscard]] std::string majority_text(int servers);

struct Vote {
  ServerId voter = no_server;
  int term = 0;
  ServerId candidate = no_server;
  std::size_t cast = 0;  // a step
};

/// The first step from the vote's to `last` after which it does not stand; nothing if it always
/// stands. It is the vote's own step if the voter crashes inside that step.
[[nodiscard]] std::optional<std::size_t> find_loss(const Timeline& timeline, const Vote& vote,
                                                   std::size_t last);

/// "its crash at step 6 erased its vote": a clause about the voter. `k`: what find_loss() returns.
[[nodiscard]] std::string loss_clause(const Timeline& timeline, const Vote& vote, std::size_t k,
                                      Citations& cite);

/// "n2 voted twice in term 2: at step 5 for n1, at step 9 for n3, because ...".
/// REQUIRES: both votes have the same voter and term.
[[nodiscard]] Sentence double_vote_sentence(const Timeline& timeline, Vote first, Vote second);

/// When server `i` voted, and how the last step took that vote back. REQUIRES: it had a vote.
[[nodiscard]] std::vector<Sentence> lost_vote_sentences(const Timeline& timeline, ServerId i);

}  // namespace scrutineer::voting
