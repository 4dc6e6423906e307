#include "audit/model/silent_steps.h"

#include <algorithm>

#include <fmt/format.h>

#include "audit/model/needed_steps.h"

namespace scrutineer::audit {
namespace {

// The steps of one server, in their order.
class ServerFiller {
 public:
  ServerFiller(const NeededSteps& needs, const Cluster& cluster, Name me, FilledLogs& filled)
      : needs_(needs), cluster_(cluster), me_(me), filled_(filled) {}

  std::vector<Fact> run() {
    const std::vector<LineStep>& steps = needs_.lines(me_);
    needing_.assign(steps.size() + 1, nullptr);
    for (std::size_t k = steps.size(); k-- > 0;) {
      needing_[k] = need_of(steps[k]) == no_need ? needing_[k + 1] : &steps[k];
    }
    for (next_ = 0; next_ < steps.size(); ++next_) {
      const LineStep& step = steps[next_];
      if (step.line->is_after_gap && (next_ == 0 || steps[next_ - 1].line != step.line)) {
        is_known_ = false;
      }
      vote_before(step);
      take(step);
    }
    while (vote_ < needs_.votes(me_).size()) vote_silently();
    return std::move(facts_);
  }

 private:
  enum class Role : std::uint8_t { follower, candidate, leader };

  void add(FactKind kind, std::int64_t term, Name peer, bool is_silent = true) {
    Fact fact = *line_;
    fact.kind = kind;
    fact.node = me_;
    fact.peer = peer;
    fact.term = term;
    fact.members = members_;
    fact.needed = needed_;
    fact.is_after_gap = !is_known_;
    if (is_silent) {
      fact.index = fact.log_term = fact.peer_index = fact.peer_log_term = unknown;
      if (line_->node != me_ && fact.time != no_time) {
        fact.time = cluster_.common_time(*line_) - cluster_.node(me_).offset;
      }
      const bool is_step =
          is_known_ && kind != FactKind::newer_term && kind != FactKind::leader_seen;
      if (is_step) ++filled_.silent_steps;
    }
    is_known_ = true;
    facts_.push_back(fact);
  }

  // The latest term that it can have before its next step that has one.
  [[nodiscard]] std::int64_t next_need() const {
    const auto& votes = needs_.votes(me_);
    const std::int64_t need = needing_[next_] == nullptr ? no_need : need_of(*needing_[next_]);
    return vote_ == votes.size() ? need : std::min(need, votes[vote_].term);
  }

  void begin(std::int64_t term) {
    if (is_known_) return;
    add(FactKind::follower, term, 0);
    term_ = term;
    role_ = Role::follower;
  }

  // A message of the term comes, from `sender` or from whoever can have sent it.
  void reach(std::int64_t term, Name sender = 0) {
    begin(term);
    if (term <= term_) return;
    if (term > 1 || term_ != 0) {  // a new cluster begins in term 1
      if (sender == 0) sender = needs_.sender(term, me_);
      if (sender == 0) {
        filled_.unexplained.push_back(
            {fmt::format("{} comes into term {}, and by the logs nobody else had it",
                         cluster_.node(me_).name, term),
             {line_->place}});
      }
      add(FactKind::newer_term, term, sender);
    }
    add(FactKind::follower, term, 0);
    term_ = term;
    role_ = Role::follower;
  }

  void vote_before(const LineStep& step) {
    const auto& votes = needs_.votes(me_);
    const LineStep* const next = needing_[next_];
    const auto is_due = [&](const SilentVote& vote) {
      if (next == nullptr) return vote.time <= step.time;
      // A server that stands for a term in which it voted has forgotten the vote.
      const bool is_forgotten = next->kind == FactKind::candidate && next->term == vote.term;
      if (is_forgotten) return vote.time <= step.time;
      return vote.term <= need_of(*next) && (next == &step || vote.time <= step.time);
    };
    while (vote_ < votes.size() && is_due(votes[vote_])) vote_silently();
  }

  void vote_silently() {
    const SilentVote vote = needs_.votes(me_)[vote_++];
    line_ = vote.line;
    begin(vote.term - 1);
    reach(vote.term, vote.candidate);
    add(FactKind::vote_given, vote.term, vote.candidate);
  }

  void take(const LineStep& step) {
    line_ = step.line;
    if (line_->members != 0) members_ = line_->members;
    if (line_->needed != 0) needed_ = line_->needed;
    switch (step.kind) {
      case FactKind::start: return start(step);
      case FactKind::follower: return follow(step);
      case FactKind::candidate:
        reach(step.term - 1);
        if (role_ == Role::leader) add(FactKind::follower, term_, 0);
        add(FactKind::candidate, step.term, 0, false);
        term_ = step.term;
        role_ = Role::candidate;
        return;
      case FactKind::leader:
        add(FactKind::leader, step.term, 0, false);
        role_ = Role::leader;
        return;
      case FactKind::vote_given:
        begin(step.term - 1);
        reach(step.term, step.peer);
        return add(FactKind::vote_given, step.term, step.peer, false);
      case FactKind::vote_received:
        return add(FactKind::vote_received, step.term, step.peer, step.line->kind != step.kind);
      case FactKind::leader_seen:
        reach(step.term, step.peer);
        return add(FactKind::leader_seen, step.term, step.peer, false);
      default: return;
    }
  }

  void start(const LineStep& step) {
    const std::int64_t need = step.term != unknown ? step.term : next_need();
    if (!is_known_ && need == no_need) return;
    if (is_known_ && step.term != unknown) reach(step.term);
    if (!is_known_ || step.term != unknown) term_ = need;
    if (need < term_) term_ = 0;  // it came back with nothing on its disk
    add(FactKind::start, term_, 0, false);
    role_ = Role::follower;
  }

  // Its line does not say why it follows. A leader hears nobody any more; a candidate hears of
  // another leader, or of a later term.
  void follow(const LineStep& step) {
    if (step.term != unknown) reach(step.term);
    if (!is_known_ || role_ == Role::follower) return;
    if (role_ == Role::candidate) {
      const LineStep* const leader = needs_.leader(term_, me_);
      const std::int64_t later = needs_.next_term(term_, next_need(), me_);
      const bool is_led = leader != nullptr && (later == unknown || leader->time <= step.time);
      if (!is_led && later != unknown && step.term == unknown) return reach(later);
      const Name whom = is_led ? leader->line->node : needs_.absent();
      // Or it was refused by so many that it cannot win.
      if (whom != 0) add(FactKind::leader_seen, term_, whom);
    }
    add(FactKind::follower, term_, 0, false);
    role_ = Role::follower;
  }

  const NeededSteps& needs_;
  const Cluster& cluster_;
  Name me_;
  FilledLogs& filled_;
  std::vector<Fact> facts_;
  std::vector<const LineStep*> needing_;  // by step: it or the next one that needs a term
  std::size_t next_ = 0;                  // step
  std::size_t vote_ = 0;                  // the next silent one
  const Fact* line_ = nullptr;            // that shows the step
  std::uint32_t members_ = 0;             // its last list of them
  std::int32_t needed_ = 0;               // votes, as it said last
  std::int64_t term_ = 0;
  Role role_ = Role::follower;
  bool is_known_ = false;
};

}  // namespace

FilledLogs fill_in_steps(const Logs& logs, const Cluster& cluster) {
  FilledLogs filled;
  filled.cluster = cluster;
  const NeededSteps needs(logs, cluster);
  filled.unexplained = needs.misfits();
  for (Name node = 1; node <= cluster.nodes.size(); ++node) {
    filled.cluster.nodes[node - 1].facts = ServerFiller(needs, cluster, node, filled).run();
  }
  return filled;
}

}  // namespace scrutineer::audit
