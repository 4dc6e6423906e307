// What the built-in Raft knows of a behaviour beyond any timeline: which votes were counted.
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
#include "traces/kit/rulebook.h"
#include "traces/proofs/timeline.h"

namespace scrutineer::raft {

using proofs::Ballot;
using proofs::Election;
using proofs::name_of;
using proofs::names_of;

class History final : public proofs::Timeline {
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
  /// REQUIRES of these: something stands around the election.
  [[nodiscard]] mitigations::Lock lock(std::size_t k) const {
    return codec_.service<mitigations::Lock>(world(k).service[0]);
  }
  [[nodiscard]] mitigations::Store store(std::size_t k) const {
    return codec_.service<mitigations::Store>(world(k).service[1]);
  }

  // ---- step `k`, from 1 on

  /// Whether it is an action of this name, of this server if one is given.
  [[nodiscard]] bool is(std::size_t k, std::string_view name_of_action,
                        ServerId server = no_server) const {
    return name(k) == name_of_action && (server == no_server || action(k).server == server);
  }
  /// What it delivers. REQUIRES: a delivery to a server, or a write.
  [[nodiscard]] Message message(std::size_t k) const { return codec_.message(action(k).message); }
  [[nodiscard]] mitigations::Write write(std::size_t k) const {
    return codec_.write(action(k).message).value();
  }

  // ---- votes

  /// What this server had counted after the last step; as many as its `votes`.
  [[nodiscard]] const std::vector<Ballot>& counted_by(ServerId i) const { return ballots_[at(i)]; }

  [[nodiscard]] std::string noun(std::size_t k) const override;
  [[nodiscard]] bool knows_counts() const override { return true; }
  [[nodiscard]] std::vector<Ballot> ballots(const Election& election) const override {
    return counted_at_[election.step];
  }
  [[nodiscard]] std::string excuse(const std::vector<Election>& elections,
                                   Citations& cite) const override;

 private:
  void follow(std::size_t k);
  void count(ServerId candidate, const Ballot& ballot);
  [[nodiscard]] std::string removals_text(const Election& election, Citations& cite) const;

  Settings settings_;
  Codec codec_;
  std::vector<std::array<mitigations::Member, servers_max + 1>> members_;  // by step
  std::vector<std::vector<Ballot>> ballots_;                               // by server
  std::vector<std::vector<Ballot>> counted_at_;  // by step: what its server had counted by then
};

}  // namespace scrutineer::raft
