#include "audit/model/silent_steps.h"

#include <algorithm>

#include <fmt/format.h>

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
            {fmt::format("{} enters term {}, but the logs show no other server in that term",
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

std::int64_t need_of(const LineStep& step) {
  if (step.term == unknown || step.kind == FactKind::campaign) return no_need;
  return step.kind == FactKind::candidate ? step.term - 1 : step.term;
}

NeededSteps::NeededSteps(const Logs& logs, const Cluster& cluster)
    : logs_(logs),
      cluster_(cluster),
      lines_(cluster.nodes.size() + 1),
      votes_(cluster.nodes.size() + 1),
      terms_(cluster.nodes.size() + 1) {
  for (Name node = 1; node < lines_.size(); ++node) {
    if (cluster.node(node).facts.empty()) absent_ = node;
    read(node);
    note_terms(node);
  }
  note_votes();
  for (Name node = 1; node < lines_.size(); ++node) stand_where_others_voted(node);
  for (Name node = 1; node < lines_.size(); ++node) stand_again_and_again(node);
  for (Name node = 1; node < lines_.size(); ++node) stand_where_nobody_does(node);
  for (Name node = 1; node < lines_.size(); ++node) check_peers(node);
  for (Name node = 1; node < lines_.size(); ++node) add_votes_of_wins(node);
  const auto by_term = [](const SilentVote& a, const SilentVote& b) { return a.term < b.term; };
  for (auto& votes : votes_) std::stable_sort(votes.begin(), votes.end(), by_term);
}

const LineStep* NeededSteps::leader(std::int64_t term, Name me) const {
  const auto found = wins_.find(term);
  return found == wins_.end() || found->second.line->node == me ? nullptr : &found->second;
}

std::int64_t NeededSteps::next_term(std::int64_t above, std::int64_t most, Name me) const {
  const auto behind = std::pair(above, static_cast<Name>(lines_.size()));
  for (auto one = stood_.upper_bound(behind); one != stood_.end() && one->first <= most; ++one) {
    if (one->second != me) return one->first;
  }
  return unknown;
}

Name NeededSteps::sender(std::int64_t term, Name me) const {
  for (auto one = stood_.lower_bound({term, 0}); one != stood_.end(); ++one) {
    if (one->first != term) break;
    if (one->second != me) return one->second;
  }
  // Before its log begins a server may have sent anything up to its term.
  for (Name node = 1; node < lines_.size(); ++node) {
    if (node != me && first_need(node) != no_need && first_need(node) >= term) return node;
  }
  return absent_ == me ? 0 : absent_;
}

// The first term that the lines of a server know of.
std::int64_t NeededSteps::first_need(Name node) const {
  std::int64_t need = votes_[node].empty() ? no_need : votes_[node].front().term;
  for (const LineStep& step : lines_[node]) {
    if (need_of(step) != no_need) return std::min(need, need_of(step));
  }
  return need;
}

// What is the same candidacy in several lines becomes one step.
void NeededSteps::read(Name node) {
  std::int64_t stood = unknown;
  const auto add = [&](const Fact& fact, FactKind kind) {
    lines_[node].push_back({&fact, kind, fact.term, fact.peer, cluster_.common_time(fact)});
  };
  const auto stand = [&](const Fact& fact) {
    if (fact.term == unknown) {
      misfits_.push_back({fmt::format("no line gives the term of a {} line of {}",
                                      fact_name(fact.kind), cluster_.node(node).name),
                          {fact.place}});
    } else if (fact.term != stood) {
      add(fact, FactKind::candidate);
    }
    stood = fact.term;
    return fact.term != unknown;
  };
  for (const Fact& fact : cluster_.node(node).facts) {
    const bool has_other = fact.peer != 0 && fact.peer != node;
    switch (fact.kind) {
      case FactKind::candidate: (void)stand(fact); break;
      case FactKind::leader:
        if (stand(fact)) add(fact, fact.kind);
        break;
      case FactKind::vote_received:
        if (stand(fact) && has_other) add(fact, fact.kind);
        break;
      case FactKind::vote_given:
        if (fact.term != unknown && fact.peer == node) (void)stand(fact);
        [[fallthrough]];
      case FactKind::leader_seen:
        if (fact.term != unknown && has_other) add(fact, fact.kind);
        break;
      case FactKind::start: stood = unknown; [[fallthrough]];
      case FactKind::campaign:
      case FactKind::follower:
      case FactKind::members: add(fact, fact.kind); break;
      case FactKind::newer_term:  // if the server takes that term, its next step needs it
      case FactKind::vote_held:
      case FactKind::pre_vote:
      case FactKind::log: break;
    }
  }
}

void NeededSteps::note_terms(Name node) {
  auto& terms = terms_[node];
  for (const LineStep& step : lines_[node]) {
    if (need_of(step) == no_need) continue;
    if (terms.empty() || terms.back().term < step.term) {
      terms.push_back({step.term, step.time, step.time});
    }
    terms.back().last = std::max(terms.back().last, step.time);
  }
}

void NeededSteps::note_votes() {
  for (Name node = 1; node < lines_.size(); ++node) {
    for (const LineStep& step : lines_[node]) {
      if (step.kind == FactKind::candidate) stood_.insert({step.term, node});
      if (step.kind == FactKind::leader) {
        wins_.try_emplace(step.term, step);
        led_.insert({step.term, node});
      }
      if (step.kind != FactKind::vote_given) continue;
      voted_.insert({{node, step.term}, step.peer});
      logged_votes_.insert({step.term, step.peer, node});
    }
  }
  for (Name node = 1; node < lines_.size(); ++node) {
    for (const LineStep& step : lines_[node]) {
      if (step.kind == FactKind::vote_received) add_vote(step.peer, node, step);
    }
  }
}

void NeededSteps::add_vote(Name voter, Name candidate, const LineStep& step) {
  const auto [known, is_new] = voted_.insert({{voter, step.term}, candidate});
  if (!is_new && known->second == candidate) return;
  if (cluster_.node(voter).facts.empty()) return;  // it needs no steps of its own
  votes_[voter].push_back({step.term, candidate, step.line, step.time});
}

// C-Raft does not log for which term a server stands. Where nobody answers, only voters have it.
void NeededSteps::stand_where_others_voted(Name node) {
  auto& steps = lines_[node];
  std::int64_t term = 0;        // that a line before the tries tells
  std::int64_t next = unknown;  // that one behind them tells, once it is looked for
  auto vote = logged_votes_.end();
  for (auto step = steps.begin(); step != steps.end(); ++step) {
    if (step->term != unknown) {
      term = step->term;
      next = unknown;
    } else if (step->kind == FactKind::campaign) {
      if (next == unknown) {
        const auto known = std::find_if(step, steps.end(),
                                        [](const LineStep& one) { return one.term != unknown; });
        next = known == steps.end() ? no_need : known->term;
        vote = logged_votes_.lower_bound({term + 1, 0, 0});
      }
      const auto is_earlier = [&] {
        return vote != logged_votes_.end() && std::get<0>(*vote) < next;
      };
      while (is_earlier() && (std::get<0>(*vote) <= term || std::get<1>(*vote) != node)) ++vote;
      if (!is_earlier()) continue;
      term = std::get<0>(*vote);
      step->kind = FactKind::candidate;
      step->term = term;
      stood_.insert({term, node});
    }
  }
}

// Without pre-votes each try takes a term, also if nobody hears of it. So the tries before one with
// a known term have the terms before that, unless others had these.
void NeededSteps::stand_again_and_again(Name node) {
  std::int64_t next = unknown;    // the term of the try behind
  std::int64_t before = unknown;  // that before all tries, once it is looked for
  bool is_own = false;            // the next try is that of the candidacy behind it
  auto& steps = lines_[node];
  const auto has_taken_term = [](const LineStep& one) {
    return one.term != unknown && one.kind != FactKind::campaign;
  };
  for (auto step = steps.rbegin(); step != steps.rend(); ++step) {
    if (has_taken_term(*step)) before = unknown;
    const bool is_try = step->kind == FactKind::campaign && step->term == unknown;
    if (step->kind == FactKind::candidate) {
      next = step->term;
      is_own = true;
    } else if (is_try && std::exchange(is_own, false)) {
      continue;
    } else if (is_try && next != unknown) {
      if (before == unknown) {
        const auto last = std::find_if(step, steps.rend(), has_taken_term);
        before = last == steps.rend() ? 0 : last->term;
      }
      const auto stood = stood_.lower_bound({next - 1, 0});
      const bool is_taken = stood != stood_.end() && stood->first == next - 1;
      if (next - 1 <= before || is_taken) continue;
      step->kind = FactKind::candidate;
      step->term = --next;
      stood_.insert({next, node});
    } else if (step->kind == FactKind::start || step->kind == FactKind::leader) {
      next = unknown;
    }
  }
}

// Some formats say that a server is about to stand, and not that it does. It did if somebody voted
// for it, or if the others got beyond that term and nobody else can have stood for it.
void NeededSteps::stand_where_nobody_does(Name node) {
  const auto stand = [&](LineStep& last) {
    const auto next = stood_.lower_bound({last.term, 0});
    const bool is_needed = next != stood_.end() && next->first != last.term;
    if (stood_.contains({last.term, node}) || voted_.contains({node, last.term})) return;
    const auto vote = logged_votes_.lower_bound({last.term, node, 0});
    const bool has_vote = vote != logged_votes_.end() && std::get<0>(*vote) == last.term &&
                          std::get<1>(*vote) == node;
    if (!is_needed && !has_vote) return;
    last.kind = FactKind::candidate;
    stood_.insert({last.term, node});
  };
  LineStep* last = nullptr;
  for (LineStep& step : lines_[node]) {
    if (step.kind != FactKind::campaign || step.term == unknown) continue;
    if (last != nullptr && last->term != step.term) stand(*last);
    last = &step;
  }
  if (last != nullptr) stand(*last);
}

// Whether the server would have logged what it did then.
bool NeededSteps::has_line_near(Name node, Time time) const {
  const ClusterNode& one = cluster_.node(node);
  if (one.facts.empty()) return false;
  if (one.first == no_time || time == no_time) return true;
  return one.first + one.offset <= time && time <= one.last + one.offset;
}

// Every format logs who stands and who leads; some log each vote.
void NeededSteps::check_peers(Name node) {
  const auto refuse = [&](const LineStep& step, std::string_view says, std::string_view lacks) {
    misfits_.push_back({fmt::format("{} {} {} in term {}, and the log of {} has no such {}",
                                    cluster_.node(node).name, says, cluster_.node(step.peer).name,
                                    step.term, cluster_.node(step.peer).name, lacks),
                        {step.line->place}});
  };
  for (const LineStep& step : lines_[node]) {
    if (step.peer == 0 || step.peer == node || !has_line_near(step.peer, step.time)) continue;
    const std::pair key(step.term, step.peer);
    if (step.kind == FactKind::leader_seen && !led_.contains(key)) {
      refuse(step, "knows the leader", "leadership");
    }
    if (step.kind == FactKind::vote_given && !stood_.contains(key)) {
      refuse(step, "votes for", "candidacy");
    }
    const auto& format = logs_.formats[cluster_.node(step.peer).facts.front().format];
    if (step.kind == FactKind::vote_received && format.has_all_votes &&
        !logged_votes_.contains({step.term, node, step.peer})) {
      refuse(step, "counts a vote of", "vote");
    }
  }
}

// The votes that a leader must have had, though no line of its own names them: first those that
// their voters log.
void NeededSteps::add_votes_of_wins(Name node) {
  std::vector<LineStep> lines;
  std::set<Name> voters;
  std::size_t members = cluster_.voters;
  Time stood = no_time;
  const auto add_votes = [&](const LineStep& win, bool is_logged) {
    for (Name voter = 1; voter < lines_.size() && voters.size() <= members / 2; ++voter) {
      if (!cluster_.can_vote(voter)) continue;
      const auto vote = voted_.find({voter, win.term});
      const bool is_possible = vote == voted_.end() ? !is_logged && can_vote(voter, win, stood)
                                                    : is_logged && vote->second == node;
      if (!is_possible || !voters.insert(voter).second) continue;
      add_vote(voter, node, win);
      lines.push_back({win.line, FactKind::vote_received, win.term, voter, win.time});
    }
  };
  for (const LineStep& step : lines_[node]) {
    if (step.line->members != 0) members = logs_.member_lists[step.line->members].size();
    if (step.line->needed > 0) members = 2 * static_cast<std::size_t>(step.line->needed) - 1;
    if (step.kind == FactKind::candidate) {
      voters = {node};
      stood = step.time;
    }
    if (step.kind == FactKind::vote_received && cluster_.can_vote(step.peer)) {
      voters.insert(step.peer);
    }
    if (step.kind == FactKind::leader) {
      add_votes(step, true);
      add_votes(step, false);
    }
    lines.push_back(step);
  }
  lines_[node] = std::move(lines);
}

// Whether the voter can have been in the term between candidacy and win, and would not have logged
// the vote.
bool NeededSteps::can_vote(Name voter, const LineStep& win, Time stood) const {
  const ClusterNode& node = cluster_.node(voter);
  if (stood_.contains({win.term, voter})) return false;
  if (node.facts.empty()) return node.is_member;
  const bool logs_votes = logs_.formats[node.facts.front().format].has_all_votes;
  const bool has_lines = node.first + node.offset < win.time && stood < node.last + node.offset;
  if (logs_votes && has_lines) return false;
  const auto& terms = terms_[voter];
  const auto is_earlier = [&](const TermTimes& one) { return one.term < win.term; };
  auto next = std::partition_point(terms.begin(), terms.end(), is_earlier);
  if (next != terms.begin() && std::prev(next)->last > win.time) return false;
  if (next != terms.end() && next->term == win.term) ++next;
  return next == terms.end() || next->first >= stood;
}

}  // namespace scrutineer::audit
