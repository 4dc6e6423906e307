#include "audit/model/needed_steps.h"

#include <algorithm>

#include <fmt/format.h>

namespace scrutineer::audit {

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
      misfits_.push_back({fmt::format("no line tells the term of a {} line of {}",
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
