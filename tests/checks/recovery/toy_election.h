// A small election for the tests of recovery, with guards that plant bugs.
#pragma once

#include <initializer_list>
#include <string>
#include <vector>

#include "checks/protocols/kit_subject.h"
#include "checks/recovery/nodes.h"
#include "properties/cluster_view.h"
#include "properties/lua/protocol_file.h"

namespace scrutineer::test {

// With three servers, one vote besides its own elects a candidate.
inline constexpr const char* toy_election_text = R"(
protocol("toy", "at most one node leads in a term")
guard("retry", "a candidate tries again")
guard("vote", "a node answers a request")
guard("vote_once", "a node votes only when it enters a term")
guard("heartbeat", "a leader sends heartbeats")

persistent { term = term }
volatile { role = one_of("follower", "candidate", "leader") }
message "Ask" { term = term }
message "Vote" { term = term }
message "Beat" { term = term }

function input.Timeout(me)
  needs(me.role == "follower" or me.role == "candidate" and guards.retry)
  me.term = me.term + 1
  me.role = "candidate"
  broadcast(Ask { term = me.term })
end

function input.Heartbeat(me)
  needs(me.role == "leader" and guards.heartbeat)
  broadcast(Beat { term = me.term })
end

function receive.Ask(me, m)
  local is_new = m.term > me.term
  if is_new then me.term, me.role = m.term, "follower" end
  if guards.vote and (is_new or not guards.vote_once) then send(m.from, Vote { term = m.term }) end
end

function receive.Vote(me, m)
  if me.role == "candidate" and m.term == me.term then me.role = "leader" end
end

function receive.Beat(me, m)
  if m.term >= me.term then me.term, me.role = m.term, "follower" end
end

invariant("one_leader", "at most one node leads in a term", function(a, b)
  return not (a.role == "leader" and b.role == "leader" and a.term == b.term)
end)
)";

// Three servers of that election, with the named guards switched off.
class ToyElection : public recovery::Nodes {
 public:
  explicit ToyElection(std::initializer_list<std::string> guards_off = {})
      : Nodes(settings_without(guards_off)) {}

  [[nodiscard]] Path<served::Model> path_after(const std::vector<std::string>& actions) const {
    return served::path_after(served::Model(settings), actions);
  }
  [[nodiscard]] kit::World after(const std::vector<std::string>& actions) const {
    return state_after(path_after(actions), actions.size());
  }
  [[nodiscard]] std::vector<Property<kit::World>> invariants() const {
    return on_worlds({settings.rulebook->property(settings, "one_leader")});
  }

 private:
  static served::Settings settings_without(std::initializer_list<std::string> guards) {
    static const served::KitSubject subject(read_protocol("toy.lua", toy_election_text));
    Settings values = subject.variants.front().settings;
    assign_text(values, "servers", "3");
    assign_text(values, "max_term", "3");
    assign_text(values, "max_crashes", "1");
    for (const std::string& guard : guards) assign_text(values, "guards." + guard, "false");
    return subject.rulebook()->configured(values);
  }
};

inline const std::vector<std::string> toy_split_vote = {"Timeout(n1)", "Timeout(n2)",
                                                        "Timeout(n3)"};

}  // namespace scrutineer::test
