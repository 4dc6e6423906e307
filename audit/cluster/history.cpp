// Follows each node through its lines, as the rules of Raft allow them. What a format does not log
// is not expected: only formats that log every step of a node are held to every step.
#include <algorithm>

#include <fmt/format.h>

#include "audit/cluster/history.h"
#include "audit/reading/stamp.h"

namespace scrutineer::audit {
namespace {

enum class Role : std::uint8_t { unsure, follower, campaign, candidate, leader };

constexpr std::size_t no_win = static_cast<std::size_t>(-1);

struct NodeState {
  Role role = Role::unsure;
  bool has_facts = false;
  bool has_stood = false;
  std::int64_t term = unknown;      // as its lines say
  bool is_term_sure = false;        // no line since could be missing
  std::int64_t campaign = unknown;  // the term that it stood for last
  std::int64_t stands_for = unknown;
  std::int64_t answered = unknown;  // the last term in which others voted for it: its store had it
  Time answer = no_time;
  std::int64_t stored = unknown;  // that, when it began anew; unknown if its line tells a term
  std::int64_t candidacy = unknown;
  std::size_t win = no_win;  // while it leads
  Time alive = no_time;
  std::int32_t tally = 0;
  Place tally_place;
  std::int32_t needed = 0;
  std::size_t unnamed_votes = 0;
  std::size_t members = 0;
  Time last = no_time;
  Place last_place;
  std::int64_t raised_to = unknown;  // by a message, until the node takes that term
  Name raised_by = 0;
  std::size_t restart = no_win;  // the last one, if the node led before it
};

class HistoryWriter {
 public:
  HistoryWriter(const Logs& logs, const Cluster& cluster)
      : logs_(logs), cluster_(cluster), states_(cluster.nodes.size() + 1) {}

  History run(const std::vector<const Fact*>& order) {
    for (const Fact* const fact : order) {
      NodeState& state = states_[fact->node];
      if (fact->is_after_gap) forget(state);
      if (fact->members != 0) state.members = logs_.member_lists[fact->members].size();
      if (fact->needed != 0) state.needed = fact->needed;
      take(*fact, state);
      state.has_facts = true;
      if (fact->time != no_time) state.last = fact->time;
      state.last_place = fact->place;
    }
    for (NodeState& state : states_) {
      end_campaign(state);
      if (state.win == no_win) continue;
      Win& win = history_.wins[state.win];
      win.end = std::max(win.time, cluster_.node(win.node).last);
    }
    find_voters(logs_, cluster_, order, history_);
    const auto by_node = [](const TermChange& a, const TermChange& b) { return a.node < b.node; };
    std::stable_sort(history_.term_jumps.begin(), history_.term_jumps.end(), by_node);
    std::stable_sort(history_.term_back.begin(), history_.term_back.end(), by_node);
    return std::move(history_);
  }

 private:
  static void forget(NodeState& state) {
    if (state.role != Role::leader) state.role = Role::unsure;
    state.is_term_sure = false;
    state.raised_to = unknown;
    state.tally = state.needed = 0;
  }

  const LogFormat& format_of(const Fact& fact) const { return logs_.formats[fact.format]; }
  const std::string& name_of(Name node) const { return cluster_.node(node).name; }

  void take(const Fact& fact, NodeState& state) {
    switch (fact.kind) {
      case FactKind::start: return take_start(fact, state);
      case FactKind::follower: return take_follower(fact, state);
      case FactKind::campaign: return take_campaign(fact, state);
      case FactKind::candidate: return take_candidate(fact, state);
      case FactKind::leader: return take_leader(fact, state);
      case FactKind::leader_seen:
        expect_term(fact, state, "knows the leader");
        leave_office(fact, state);
        return history_.add_leader(fact.term, fact.peer, fact.place);
      case FactKind::vote_given:
        expect_term(fact, state, "votes");
        leave_office(fact, state);
        if (!format_of(fact).has_exact_steps)
          set_term(fact, state);  // whoever votes takes the term
        return add_own_vote(fact);
      case FactKind::vote_held:
        expect_term(fact, state, "has voted");
        return history_.add_vote(fact.node, fact.term, {fact.peer, fact.place});
      case FactKind::vote_received: return take_vote(fact, state);
      case FactKind::newer_term:
        state.raised_to = fact.term;
        state.raised_by = fact.peer;
        return;
      case FactKind::log: return take_log(fact, state);
      case FactKind::pre_vote:
      case FactKind::members: return;
    }
  }

  // Where a format leaves out steps, a line that was lost explains as much as a false one.
  void break_rule(const Fact& fact, const std::string& text, const Place& other) {
    constexpr std::size_t misfits_max = 1000;  // more help nobody
    auto& misfits =
        format_of(fact).has_exact_steps ? history_.broken_rules : history_.missing_lines;
    if (misfits.size() >= misfits_max) return;
    misfits.push_back({fmt::format("{} {}", name_of(fact.node), text), {fact.place, other}});
  }

  // A format that logs every step of a node names no other term than the node's.
  void expect_term(const Fact& fact, const NodeState& state, std::string_view what) {
    if (!format_of(fact).has_exact_steps || !state.is_term_sure || fact.term == state.term) return;
    break_rule(fact, fmt::format("{} in term {}, but its term is {}", what, fact.term, state.term),
               state.last_place);
  }

  // What a node says of its candidacy is of the term that it stands for.
  void expect_campaign(const Fact& fact, NodeState& state) {
    const bool stands = state.role == Role::campaign || state.role == Role::candidate;
    if (!stands || format_of(fact).has_exact_steps || fact.term == unknown) return;
    const std::int64_t term = std::exchange(state.stands_for, fact.term);
    if (term == unknown || fact.term == term) return;
    state.campaign = state.stands_for = std::max(term, fact.term);
    break_rule(fact, fmt::format("mentions term {}, but stands for term {}", fact.term, term),
               state.last_place);
  }

  void end_win(NodeState& state, Ending ending, Time end, const Place& place) {
    if (state.win == no_win) return;
    Win& win = history_.wins[state.win];
    if (ending == Ending::restart) end = std::max(end, state.alive);
    win.ending = ending;
    win.end = std::max(win.time, end);
    win.end_place = place;
    state.win = no_win;
  }

  // Whoever votes in a later term, or has another leader there, leads no more.
  void leave_office(const Fact& fact, NodeState& state) {
    const bool is_later = fact.term != unknown && state.term != unknown && fact.term > state.term;
    if (state.role != Role::leader || !is_later || fact.peer == fact.node) return;
    end_win(state, Ending::stepped_down, fact.time, fact.place);
    state.role = Role::follower;
  }

  void change_term(const Fact& fact, NodeState& state, std::int64_t before) {
    if (fact.term == unknown) return;
    const TermChange change{fact.node,  fact.time,
                            before,     fact.term,
                            fact.place, state.raised_to == fact.term ? state.raised_by : 0};
    if (before != unknown && fact.term < before) history_.term_back.push_back(change);
    if (before != unknown && fact.term > before + 1 && format_of(fact).has_all_terms) {
      history_.term_jumps.push_back(change);
    }
  }

  void set_term(const Fact& fact, NodeState& state) {
    change_term(fact, state, state.term);
    if (fact.term == unknown) return;
    state.term = fact.term;
    state.is_term_sure = true;
    state.raised_to = unknown;
  }

  // Whoever stands for a term was in an earlier one. It can only be there again if its store
  // forgot.
  void expect_memory(const Fact& fact, NodeState& state) {
    if (fact.term == unknown || fact.term != state.stored || fact.time < state.answer) return;
    state.stored = unknown;
    history_.term_back.push_back(
        {fact.node, fact.time, fact.term, fact.term - 1, fact.place, Name{0}});
  }

  static void note_answer(const Fact& fact, NodeState& state) {
    if (fact.term == unknown || fact.term < state.answered) return;
    state.answered = fact.term;
    state.answer = fact.time;
  }

  // It ends without a sign that the server took the term. One that goes on is one.
  void end_campaign(NodeState& state, std::int64_t next = unknown) {
    const bool goes_on = next != unknown && next == state.stands_for;
    if (state.role == Role::campaign && !goes_on) ++history_.campaigns;
  }

  void take_start(const Fact& fact, NodeState& state) {
    end_campaign(state);
    if (fact.is_new_server) {
      end_win(state, Ending::restart, state.last, fact.place);
      state = {};
      for (auto one = history_.votes.lower_bound({fact.node, unknown});
           one != history_.votes.end() && one->first.first == fact.node; ++one) {
        for (Vote& vote : one->second) vote.is_former = true;
      }
    }
    state.stored = fact.term == unknown ? state.answered : unknown;
    if (state.has_facts) {
      const bool has_led = state.role == Role::leader && format_of(fact).has_leader_entry;
      state.restart = has_led ? history_.restarts.size() : no_win;
      history_.restarts.push_back({fact.node, fact.time, fact.term, fact.place, false, {}});
    }
    end_win(state, Ending::restart, state.last, fact.place);
    state.role = Role::follower;
    state.raised_to = unknown;
    set_term(fact, state);
    if (fact.peer != 0) history_.add_vote(fact.node, fact.term, {fact.peer, fact.place});
  }

  void take_follower(const Fact& fact, NodeState& state) {
    if (format_of(fact).has_exact_steps && state.raised_to != unknown &&
        fact.term != state.raised_to) {
      break_rule(
          fact,
          fmt::format("follows in term {} after a message of term {}", fact.term, state.raised_to),
          state.last_place);
    }
    end_campaign(state);
    end_win(state, Ending::stepped_down, fact.time, fact.place);
    state.role = Role::follower;
    set_term(fact, state);
  }

  // Every format says when a leader follows again, or begins anew.
  void expect_no_leader(const Fact& fact, const NodeState& state) {
    if (state.role != Role::leader) return;
    const std::string what = fact.term == unknown ? "election" : fmt::format("term {}", fact.term);
    break_rule(fact, fmt::format("stands for {} while it leads", what), state.last_place);
  }

  void take_campaign(const Fact& fact, NodeState& state) {
    expect_no_leader(fact, state);
    end_campaign(state, fact.term);
    // With pre-votes it can stand for a term again and again, but never for an older one.
    if (!format_of(fact).has_all_terms) change_term(fact, state, state.campaign);
    expect_memory(fact, state);
    end_win(state, Ending::restart, state.last, fact.place);
    state.role = Role::campaign;
    state.has_stood = true;
    state.tally = state.needed = 0;
    if (fact.term != unknown) state.campaign = fact.term;
    state.stands_for = fact.term;
  }

  void take_candidate(const Fact& fact, NodeState& state) {
    const bool is_exact = format_of(fact).has_exact_steps;
    expect_no_leader(fact, state);
    if (is_exact && state.role != Role::leader && state.is_term_sure &&
        fact.term != state.term + 1) {
      break_rule(fact,
                 fmt::format("stands for term {}, but its term was {}", fact.term, state.term),
                 state.last_place);
    }
    end_win(state, Ending::restart, state.last, fact.place);
    if (state.role == Role::campaign || fact.tally > 0) expect_campaign(fact, state);
    expect_memory(fact, state);
    if (fact.term != state.candidacy) {
      add_candidacy(fact.node, fact.term);
      state.unnamed_votes = 0;
    }
    state.role = Role::candidate;
    state.has_stood = true;
    state.candidacy = state.stands_for = fact.term;
    state.campaign = std::max(state.campaign, fact.term);
    state.tally = std::max(fact.tally, 0);
    state.tally_place = fact.place;
    set_term(fact, state);
    history_.add_vote(fact.node, fact.term, {fact.node, fact.place, true});
  }

  void add_candidacy(Name node, std::int64_t term) {
    ++history_.candidacies;
    if (term != unknown) history_.candidates[term].push_back(node);
  }

  void take_leader(const Fact& fact, NodeState& state) {
    const bool is_exact = format_of(fact).has_exact_steps;
    const bool has_stood = state.role == Role::candidate || state.role == Role::campaign;
    if (!has_stood && state.role != Role::unsure && (is_exact || state.has_stood)) {
      break_rule(fact,
                 fmt::format("leads in {} without having stood for it", term_words(fact.term)),
                 state.last_place);
    } else if (is_exact && state.is_term_sure && fact.term != state.term) {
      break_rule(fact,
                 fmt::format("leads in term {}, but stood for term {}", fact.term, state.term),
                 state.last_place);
    }
    end_win(state, Ending::restart, state.last, fact.place);
    state.role = Role::leader;
    state.alive = fact.alive;
    state.win = history_.wins.size();
    history_.wins.push_back({.node = fact.node,
                             .term = fact.term,
                             .place = fact.place,
                             .time = fact.time,
                             .end = fact.time,
                             .end_place = {},
                             .voters = {},
                             .unnamed_votes = state.unnamed_votes,
                             .tally = state.tally,
                             .tally_place = state.tally_place,
                             .needed = state.needed,
                             .members = state.members});
    history_.add_leader(fact.term, fact.node, fact.place);
    if (cluster_.voters > 1) note_answer(fact, state);
    set_term(fact, state);
  }

  void take_vote(const Fact& fact, NodeState& state) {
    expect_term(fact, state, "counts a vote");
    expect_campaign(fact, state);
    if (fact.peer == 0) ++state.unnamed_votes;
    if (fact.peer != 0 && fact.peer != fact.node) note_answer(fact, state);
    // A real vote shows that the term was taken.
    if (state.role == Role::campaign) {
      state.role = Role::candidate;
      if (fact.term != state.candidacy) add_candidacy(fact.node, fact.term);
      state.candidacy = fact.term;
      set_term(fact, state);
      history_.add_vote(fact.node, fact.term, {fact.node, fact.place, true});
    }
    history_.add_vote(fact.peer, fact.term, {fact.node, fact.place});
  }

  // Behind the entry that says who the members are, a leader has at least one of its own.
  void take_log(const Fact& fact, NodeState& state) {
    constexpr std::int64_t entries_of_a_leader = 2;
    if (state.restart == no_win || fact.index == unknown) return;
    if (fact.index < entries_of_a_leader) {
      history_.restarts[state.restart].has_lost_store = true;
      history_.restarts[state.restart].proof = fact.place;
    }
    state.restart = no_win;
  }

  // A vote for one, then another, then the first again is three lines to look at.
  void add_own_vote(const Fact& fact) {
    history_.add_vote(fact.node, fact.term, {fact.peer, fact.place});
    if (fact.peer == 0 || fact.term == unknown) return;
    auto& votes = history_.votes[{fact.node, fact.term}];
    constexpr std::size_t votes_max = 20;
    if (votes.back().candidate == fact.peer || votes.size() >= votes_max) return;
    votes.push_back({fact.peer, fact.place});
  }

  const Logs& logs_;
  const Cluster& cluster_;
  History history_;
  std::vector<NodeState> states_;  // by number of a node
};

}  // namespace

void History::add_vote(Name voter, std::int64_t term, const Vote& vote) {
  if (voter == 0 || vote.candidate == 0 || term == unknown) return;
  auto& given = votes[{voter, term}];
  for (Vote& known : given) {
    if (known.candidate != vote.candidate) continue;
    if (known.is_implied) known = vote;
    return;
  }
  given.push_back(vote);
}

void History::add_leader(std::int64_t term, Name node, const Place& place) {
  if (term == unknown || node == 0) return;
  auto& known = leaders[term];
  const auto is_same = [&](const auto& one) { return one.first == node; };
  if (std::ranges::none_of(known, is_same)) known.emplace_back(node, place);
}

std::string term_words(std::int64_t term) {
  return term == unknown ? "a term" : fmt::format("term {}", term);
}

History tell_history(const Logs& logs, const Cluster& cluster,
                     const std::vector<const Fact*>& order) {
  History history = HistoryWriter(logs, cluster).run(order);
  find_one_sided_lines(cluster, order, history);
  history.overlaps = find_overlaps(cluster, history.wins);
  auto between = find_missing_lines(logs, cluster, order);
  history.missing_lines.insert(history.missing_lines.end(), between.begin(), between.end());
  count_mentions(logs, cluster, history);
  return history;
}

// -------------------------------------------------------------------------------------------------
// Two leaders at one time are no fault of the election if their terms differ, and the fault of many
// an application all the same.
//
// An overlap is reported if the stamps prove it. Times are rounded down: 1 ms between two stamps of
// whole milliseconds is more than nothing, but 1 s between stamps of whole seconds can be what one
// line took; these have to differ by more. A leader that was killed says nothing, and its next line
// is that of a new process: its leadership counts up to the last line that speaks of it.

namespace {

struct Reign {
  std::size_t win = 0;
  Time begin = 0;  // by the common clock
  Time end = 0;
};

// The shortest overlap that the stamps of both can prove.
Time provable(const ClusterNode& a, const ClusterNode& b) {
  const Time resolution = std::max(a.resolution, b.resolution);
  const Time least = resolution >= 1000 * millisecond ? 2 * resolution : resolution;
  return std::max(least, millisecond) + a.doubt + b.doubt;
}

}  // namespace

std::string overlaps_lack(const Cluster& cluster) {
  for (const ClusterNode& node : cluster.nodes) {
    const auto is_timeless = [](const Fact& fact) {
      return fact.kind == FactKind::leader && fact.time == no_time;
    };
    if (std::ranges::any_of(node.facts, is_timeless)) {
      return fmt::format("the log of {} has no times in a known form", node.name);
    }
    if (node.clock == ClockBasis::guessed) {
      return fmt::format("nothing connects the clock of {} with those of the others", node.name);
    }
    if (node.resolution >= 1000 * millisecond) {
      return fmt::format(
          "the log of {} has whole seconds only: overlaps of less than {} are not seen", node.name,
          duration_text(2 * node.resolution));
    }
  }
  return "";
}

std::vector<Overlap> find_overlaps(const Cluster& cluster, const std::vector<Win>& wins) {
  std::vector<Reign> reigns;
  for (std::size_t k = 0; k < wins.size(); ++k) {
    const Time offset = cluster.node(wins[k].node).offset;
    if (wins[k].time == no_time || wins[k].end == no_time) continue;
    reigns.push_back({k, wins[k].time + offset, wins[k].end + offset});
  }
  std::stable_sort(reigns.begin(), reigns.end(),
                   [](const Reign& a, const Reign& b) { return a.begin < b.begin; });
  std::vector<Overlap> overlaps;
  std::vector<Reign> open;
  for (const Reign& reign : reigns) {
    std::erase_if(open, [&](const Reign& one) { return one.end <= reign.begin; });
    for (const Reign& one : open) {
      const ClusterNode& a = cluster.node(wins[one.win].node);
      const ClusterNode& b = cluster.node(wins[reign.win].node);
      const Time length = std::min(one.end, reign.end) - reign.begin;
      const bool is_comparable =
          a.clock != ClockBasis::guessed && b.clock != ClockBasis::guessed && &a != &b;
      if (is_comparable && length >= provable(a, b)) {
        overlaps.push_back({one.win, reign.win, length});
      }
    }
    open.push_back(reign);
  }
  return overlaps;
}

}  // namespace scrutineer::audit
