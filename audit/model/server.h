// One server under some rules, with terms as large as those of real clusters.
#pragma once

#include <algorithm>
#include <cstdint>
#include <initializer_list>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/container/small_vector.hpp>

#include "audit/fact.h"
#include "audit/model/run.h"
#include "model/kit/turn.h"
#include "model/raft/state.h"

namespace scrutineer::audit {

/// What a line says of two logs: the terms and places of their last entries.
struct LogComparison {
  int term = 0;   // of the other one beside the server's own: -1, 0, 1
  int index = 0;  // the same
};

/// All but its term.
struct ModelServer : raft::Server {
  std::vector<std::int64_t> more = {};  // what only a protocol file has; none: as it begins
  bool operator==(const ModelServer&) const = default;
};

/// What became of a turn.
struct ModelTurn {
  ModelServer server;
  std::int64_t term = 0;
  bool is_possible = false;
  bool grants = false;  // it sent a vote
  std::string refusal;  // the conditions that are not met, where texts were asked for
};

/// The rules, for servers whose terms are given beside them.
class ModelServers {
 public:
  ModelServers() = default;
  ModelServers(const ModelServers&) = delete;
  ModelServers& operator=(const ModelServers&) = delete;
  virtual ~ModelServers() = default;

  struct Event {
    enum class Kind : std::uint8_t { timeout, lost_quorum, crash, message };
    Kind kind = Kind::timeout;
    raft::MessageType type = raft::MessageType::vote;
    std::int64_t term = 0;
    ServerId from = no_server;
    bool granted = false;
    LogComparison log = {};
  };

  /// `decision`: the name of what should come of it, for the refusal; empty for no texts.
  [[nodiscard]] virtual ModelTurn turn(ServerId me, const ModelServer& server, std::int64_t term,
                                       const Event& event,
                                       std::string_view decision = {}) const = 0;
};

/// Those of so many servers.
[[nodiscard]] std::unique_ptr<const ModelServers> servers_under(const ModelRules& rules,
                                                                int servers);

// -------------------------------------------------------------------------------------------------
// Terms of real clusters for handlers that take small ones.
//
// Handlers compare terms, copy them and go on to the next one, and nothing else. So a turn may have
// other terms in the same order: those that are up to two apart stay so, and others come closer,
// but not as close. 0 stays 0, for it may mean "none".
//
// Numbers below 20 are real ones. So texts have their terms put back: whatever has two digits and
// is no smaller is one of them, as nothing else in a turn reaches 20.

class SmallTerms {
 public:
  /// All terms that the turn knows of.
  SmallTerms(std::initializer_list<std::int64_t> terms) {
    for (const std::int64_t term : terms) add(term);
  }
  void add(std::int64_t term);

  /// REQUIRES: the turn knows of it.
  [[nodiscard]] int small(std::int64_t term) const;
  /// Of what a handler left.
  [[nodiscard]] std::int64_t real(int small) const;
  [[nodiscard]] std::string with_real_terms(const std::string& text) const;

  /// The greatest one that a handler can reach which knows of so many terms.
  [[nodiscard]] static constexpr int greatest(int count) { return first_far + far * count; }

 private:
  static constexpr int far = 3;
  static constexpr int first_far = 20;

  boost::container::small_vector<std::int64_t, 4> terms_;  // ascending, above 0
};

// -------------------------------------------------------------------------------------------------
// What may be true of one server, as its lines are taken one by one.
//
// What it did before its log begins is not known. So every vote is a hypothesis, and those that a
// later line contradicts are dropped.

class Hypotheses {
 public:
  using Event = ModelServers::Event;

  /// `rules` must outlive it. `count`: of all servers.
  Hypotheses(const ModelServers& rules, ServerId me, int count)
      : rules_(&rules), me_(me), count_(count) {}

  std::vector<ModelServer> servers;  // none: nothing is known yet
  std::int64_t term = 0;             // the same in all of them
  std::int64_t raised_to = unknown;  // by a message that the next line of a follower is about
  ServerId raised_by = no_server;
  std::uint64_t steps = 0;  // that the rules allowed

  /// Whatever it was before, it is this, and voted for `vote`, or for anybody.
  void believe(raft::Role role, std::int64_t its_term, ServerId vote = no_server);

  /// Keeps the hypotheses under which the event has the result. If there is none, nothing changes.
  template <class IsWanted>
  bool step(const Event& event, const IsWanted& is_wanted) {
    std::vector<ModelServer> kept;
    std::int64_t next_term = term;
    for (const ModelServer& server : servers) {
      ModelTurn turn = rules_->turn(me_, server, term, event);
      if (!turn.is_possible || !is_wanted(turn)) continue;
      next_term = turn.term;
      if (std::find(kept.begin(), kept.end(), turn.server) != kept.end()) continue;
      kept.push_back(std::move(turn.server));
    }
    if (kept.empty()) return false;
    servers = std::move(kept);
    term = next_term;
    ++steps;
    return true;
  }

  /// Why the event does not have what the rules call `decision`. REQUIRES: something is known.
  [[nodiscard]] std::string refusal(const Event& event, std::string_view decision) const {
    return rules_->turn(me_, servers.front(), term, event, decision).refusal;
  }

 private:
  const ModelServers* rules_;
  ServerId me_;
  int count_;
};

// -------------------------------------------------------------------------------------------------
// Servers of a protocol file: one's own rules, held against logs.
//
// Lines speak of a role, a term, a vote, votes that are counted, of requests and answers. So a file
// can be held against them if it has these under the names of `raft.lua`, which `scrutineer init
// raft` writes. What else is in the file is its own: other members of a server are kept from turn
// to turn, and begin as the file has them.
//
// Leaders and candidates may always give up, whether the file says so or not: real ones do so for
// reasons that no line tells.

/// REQUIRES: `rules.file`, with the names that `require_known_names` asks for.
[[nodiscard]] std::unique_ptr<const ModelServers> servers_of_file(const ModelRules& rules,
                                                                  int servers);

/// Throws kit::RuleFault where the file lacks a name that lines need, or where a message of it says
/// what no line tells.
void require_known_names(const ModelRules& rules);

/// Whether servers of the file have members, messages or steps that `raft.lua` has not. No line
/// tells of them, so that a line which does not fit may fit another run.
[[nodiscard]] bool has_more_than_lines_tell(const ModelRules& rules);

}  // namespace scrutineer::audit
