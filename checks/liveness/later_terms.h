// A proof that no later term brings the goal about, where terms can rise for ever.
//
// 1. The terms of the situation stay exact. Of all later terms, a node or a message keeps only
//    their order within itself.
// 2. Each node gets the set of all local states that it may reach. Every message that is ever sent
//    may arrive at any time, again and again. A turn is taken with every way in which the later
//    terms of its node and its message can lie among each other, as far as any rule looks ahead.
// 3. These sets are finite, and hold all that can really follow. If no choice of one local state
//    per node has the goal, however their later terms lie, the situation is a trap.
//
// The sets hold more than can happen, so they never show a way to the goal.
//
// Rejected: classes of whole states (`term_classes.h`). Where messages take any time, a candidate
// leaves a request behind in each term, so no gap is ever far.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <tuple>
#include <vector>

#include "checks/liveness/futures.h"
#include "checks/liveness/judges.h"

namespace scrutineer::served {

/// One thread. It refers to what it is made of.
class LaterTerms {
 public:
  LaterTerms(const Settings& settings, const LivenessQuestion& question);
  LaterTerms(const LaterTerms&) = delete;
  LaterTerms& operator=(const LaterTerms&) = delete;

  /// Whether it is proved that the goal is never true after this state of the settings, whatever
  /// the bounds on terms, queues and inputs are. False says nothing.
  [[nodiscard]] bool rules_out_goal(const State& begin);

 private:
  using Values = std::set<kit::Value>;
  // All that may follow a state.
  struct Reach {
    int last = 0;  // the latest term of that state
    kit::LinkSet cut;
    std::array<Values, servers_max + 1> nodes;
    std::array<Values, kit::services_max> services;
    Values messages;

    [[nodiscard]] bool holds(const State& state) const;
    bool operator==(const Reach&) const = default;
  };
  // What one event may make of one local state.
  struct Results {
    Values nodes, services, sent;
  };

  [[nodiscard]] bool prove(const State& begin);
  [[nodiscard]] bool grow(const Reach& known, Reach& next);
  [[nodiscard]] bool add_turns(const Reach& known, ServerId i, kit::Event event, Reach& next);
  [[nodiscard]] std::optional<Results> results_of(int last, ServerId i, kit::Value node,
                                                  const kit::Event& event);
  [[nodiscard]] bool surely_hears(const Reach& reach, ServerId i, kit::Value node) const;
  [[nodiscard]] bool may_have_goal(const Reach& reach);
  [[nodiscard]] bool may_have_goal(int last, const State& cluster) const;

  const kit::Machine& narrow_;
  const LivenessQuestion& question_;
  Settings wide_;
  const kit::Machine& machine_;
  const kit::Protocol& rules_;
  Property<kit::Cluster> goal_;
  TermBound bound_;
  int terms_ahead_ = 1;  // on which all below rests
  std::map<std::tuple<int, ServerId, kit::Value, kit::Event>, std::optional<Results>> turns_;
  std::map<std::pair<int, State>, bool> goals_;
  std::vector<Reach> proved_;
};

}  // namespace scrutineer::served
