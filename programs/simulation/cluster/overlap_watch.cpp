#include "programs/simulation/cluster/overlap_watch.h"

#include <algorithm>

#include <fmt/format.h>

#include "programs/simulation/cluster/cluster.h"
#include "traces/text/amounts.h"

namespace scrutineer::simulation {
namespace {

bool has_due_timer(const Cluster& cluster, ServerId i) {
  const Party& party = cluster[i];
  return !party.due.empty() || (party.next_timer && *party.next_timer + party.lag <= cluster.now);
}

bool is_late_write(const Cluster& cluster) {
  return cluster.late_writer != no_server && cluster.steps.back().kind == Step::Kind::arrive;
}

}  // namespace

bool OverlapWatch::see(Cluster& cluster) {
  if (bug) return false;
  pass_time(cluster);
  if (knows_holder_ && cluster.steps.back().is_at_store()) read_grant(cluster);
  if (grant_end_ && *grant_end_ <= now_) holder_ = no_server;
  int leaders = is_late_write(cluster) ? 1 : 0;
  for (ServerId i = 1; i <= cluster.setup.servers; ++i) {
    leaders += cluster.leads(i) ? 1 : 0;
    if (!knows_holder_) continue;
    nodes_[at(i)].is_waiting = cluster.connections->is_held_up(i);
    if (cluster.leads(i) && i != holder_ && !broken_rule_) test_rules(cluster, i);
  }
  if (leaders > 1 && now_ >= cluster.jump_ends_at) {
    judge_overlap(cluster);
  } else {
    overlap_since_.reset();
  }
  if (broken_rule_ && has_overlapped_ && knows_holder_) bug = broken_rule_;
  return bug.has_value();
}

void OverlapWatch::pass_time(const Cluster& cluster) {
  for (ServerId i = 1; i <= cluster.setup.servers; ++i) {
    Node& node = nodes_[at(i)];
    const Time from = std::max({now_, cluster[i].idle_until, cluster[i].frozen_until});
    if (i != holder_ && !node.is_waiting)
      node.without_grant += std::max(cluster.now - from, Time());
  }
  now_ = cluster.now;
}

void OverlapWatch::read_grant(Cluster& cluster) {
  const stores::Grant grant = cluster.connections->grant();
  const Step& step = cluster.steps.back();
  knows_holder_ = !grant.is_ambiguous;
  if (holder_ != no_server && grant.holder != holder_ && step.kind == Step::Kind::arrive)
    note_write(cluster, step.node, grant);
  // A waiter whose session has ended may win before it knows, so it counts as a holder until then.
  for (ServerId i = 1; i <= cluster.setup.servers; ++i) {
    if (sessions_.contains(i) && !grant.sessions.contains(i) && i != holder_)
      nodes_[at(i)] = {.has_had_grant = true};
  }
  sessions_ = grant.sessions;
  identity_ = grant.identity;
  holder_ = knows_holder_ && grant.left.value_or(Time::max()) > Time() ? grant.holder : no_server;
  grant_end_ = grant.left ? std::optional(now_ + *grant.left) : std::nullopt;
  if (holder_ != no_server) nodes_[at(holder_)] = {.has_had_grant = true};
}

// A request of the writer has ended the holder's grant. A rival that reads the holder's timestamp
// may rightly see an earlier end than the store, if that timestamp was rounded or came late.
void OverlapWatch::note_write(const Cluster& cluster, ServerId writer,
                              const stores::Grant& written) {
  const std::string call = cluster.connections->served_call();
  if (writer == holder_) {
    nodes_[at(writer)].release = call;
    return;
  }
  nodes_[at(holder_)].displaced_by = writer;
  const Time slack = std::max<Time>(terms_.length / 10, std::chrono::seconds(1));
  if (broken_rule_ || !grant_end_ || *grant_end_ - now_ <= slack || cluster.late_ticks > 0 ||
      cluster.longest(Fault::slow_call, holder_) > slack / 2)
    return;
  broken_rule_ = {"a node takes away the live lease of another",
                  fmt::format("At {}, n{} takes away the lease of n{}, which has {} left, with {}.",
                              moment_text(cluster.setup.seconds(now_)), writer, holder_,
                              cluster.setup.text_of(*grant_end_ - now_), call),
                  true};
  if (identity_.empty() || written.identity != identity_) return;
  broken_rule_->sentence = fmt::format(
      "n{} and n{} both have the identity \"{}\", so each takes the other's lease for its own. "
      "Give each replica its own identity.",
      holder_, writer, identity_);
}

void OverlapWatch::test_rules(const Cluster& cluster, ServerId i) {
  const Node& node = nodes_[at(i)];
  if (!node.has_had_grant) {
    broken_rule_ = {"a node leads without the lease",
                    fmt::format("At {}, n{} acts as leader, although the store has never given it "
                                "the lease.",
                                moment_text(cluster.setup.seconds(now_)), i),
                    true};
  } else if (node.without_grant > leases_to_stop * terms_.length) {
    broken_rule_ = {"a node leads long after its lease has ended",
                    fmt::format("At {}, n{} acts as leader, although it has had {} to notice that "
                                "its lease or its session has ended.",
                                moment_text(cluster.setup.seconds(now_)), i,
                                cluster.setup.text_of(node.without_grant)),
                    true};
  }
}

bool OverlapWatch::has_excuse_of_time(const Cluster& cluster, ServerId i) const {
  return std::ranges::any_of(faults_of_time, [&](Fault one) {
    const Time usual = one == Fault::slow_call ? terms_.usual_call() : Time();
    return cluster.longest(one, i) > std::max(terms_.demanded[one], usual);
  });
}

void OverlapWatch::judge_overlap(const Cluster& cluster) {
  if (!overlap_since_)
    std::tie(overlap_since_, newcomer_) = std::pair(now_, cluster.steps.back().node);
  std::vector<ServerId> suspects = cluster.leaders();
  // A timer that is due at the end of the lease fires first.
  const auto may_resign = [&](ServerId i) { return i != newcomer_ && has_due_timer(cluster, i); };
  if (is_late_write(cluster)) {
    suspects.push_back(cluster.late_writer);
  } else if (now_ == *overlap_since_ && std::ranges::any_of(suspects, may_resign)) {
    return;
  }
  has_overlapped_ = true;
  std::erase(suspects, holder_);
  // A write that a pause has delayed may make its sender the holder, and an innocent node a
  // suspect.
  const auto is_excused = [&](ServerId i) {
    const ServerId rival = nodes_[at(i)].displaced_by;
    return has_excuse_of_time(cluster, i) ||
           (rival != no_server && has_excuse_of_time(cluster, rival));
  };
  if (std::ranges::any_of(suspects, is_excused)) return;
  if (terms_.goes_with_session &&
      std::ranges::any_of(suspects, [&](ServerId i) { return cluster.has_had_trouble(i); })) {
    session_overlap = std::max(session_overlap, now_ - *overlap_since_);
    return;
  }
  const bool has_demand =
      std::ranges::any_of(terms_.demanded.all, [](Time one) { return one > Time(); });
  bug = {outlasts_lease,
         has_demand ? "No pause, slow call or slow clock in this run is longer than the lease has "
                      "to survive."
                    : "This is a bug: the run has no pause, no slow answer and no wrong clock."};
  for (const ServerId i : suspects) {
    if (const std::string& call = nodes_[at(i)].release; !call.empty()) {
      bug = {"a leader frees its lease before it stops",
             fmt::format("n{} frees its lease while {}, with {}.", i,
                         cluster.leads(i) ? "it still leads" : "that write is on its way", call)};
    }
  }
}

}  // namespace scrutineer::simulation
