#include "audit/verdict/judgement.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "traces/text/amounts.h"

namespace scrutineer::audit {
namespace {

constexpr std::size_t places_max = 20;

Judgement judgement_on(std::string_view property, std::string_view sentence) {
  Judgement judgement;
  judgement.property = property;
  judgement.sentence = sentence;
  return judgement;
}

// The term in whose middle a log begins: what its server did there before is unknown. `unknown` if
// the log begins with something new.
std::int64_t begun_term(const ClusterNode& node) {
  std::int64_t raised_to = unknown;
  const auto first = std::find_if(node.facts.begin(), node.facts.end(), [&](const Fact& fact) {
    if (fact.kind == FactKind::newer_term) raised_to = fact.term;
    return fact.term != unknown && fact.kind != FactKind::newer_term;
  });
  const bool is_new = first == node.facts.end() || first->kind == FactKind::candidate ||
                      first->kind == FactKind::vote_given || first->term == raised_to;
  return is_new ? unknown : first->term;
}

class LogJudge {
 public:
  explicit LogJudge(const Audit& audit)
      : audit_(audit), cluster_(audit.cluster), history_(audit.history) {
    for (const ClusterNode& node : cluster_.nodes) {
      if (!node.has_log && node.is_member && node.mentions.empty()) absent_.push_back(node.name);
      begun_terms_.push_back(begun_term(node));
      for (const Fact& fact : node.facts) {
        if (fact.kind == FactKind::candidate) candidacies_.insert({fact.node, fact.term});
        if (fact.kind == FactKind::vote_given && (fact.peer == 0 || fact.term == unknown)) {
          vague_vote_ =
              fmt::format("a vote lacks its term or its candidate ({})", place_text(fact.place));
        }
        note_format(fact);
      }
      for (const Mention& mention : node.mentions) note_format(mention.line);
    }
    match_nameless();
  }

  void note_format(const Fact& fact) {
    has_all_votes_ = has_all_votes_ && audit_.logs.formats[fact.format].has_all_votes;
    has_all_terms_ = has_all_terms_ && audit_.logs.formats[fact.format].has_all_terms;
  }

  // Logs whose lines never say whose they are, as many as members without a log, are taken for
  // theirs.
  void match_nameless() {
    const auto count = static_cast<std::size_t>(
        std::count_if(cluster_.nodes.begin(), cluster_.nodes.end(), [](const ClusterNode& node) {
          return node.has_log && !node.is_member && node.is_nameless && !node.has_other_name;
        }));
    if (count >= absent_.size()) absent_.clear();
  }

  std::vector<Judgement> run() const {
    std::vector<Judgement> all = {election_safety(), vote_once(), term_monotonic(),
                                  leader_has_quorum()};
    all.push_back(explained(all));
    for (Judgement& one : all) {
      const std::string why = cluster_.confusion.empty() ? distrust(one) : cluster_.confusion;
      if (why.empty()) continue;
      one.standing = Standing::unchecked;
      one.reason = why;
      one.places.clear();
    }
    return all;
  }

  // Whether every server has a log that lacks no line, and every leader has a term.
  [[nodiscard]] bool shows_every_win() const {
    const auto has_no_term = [](const auto& one) { return one.term == unknown; };
    return absent_.empty() && unseen().empty() && cluster_.confusion.empty() &&
           history_.missing_lines.empty() && std::ranges::none_of(history_.wins, has_no_term) &&
           std::ranges::none_of(history_.seen_leaders, has_no_term, &SeenLeader::line);
  }

 private:
  std::string place_text(const Place& place) const { return audit_.text_of(place); }
  std::string name(Name node) const { return audit_.name_of(node); }

  // Why nothing is violated that rests on the order of lines; empty if something is.
  std::string distrust(const Judgement& judgement) const {
    const bool needs_order =
        judgement.property != "election_safety" && judgement.property != "vote_once";
    if (judgement.standing != Standing::violated || !needs_order) return "";
    const auto node = std::ranges::find_if(
        cluster_.nodes, [](const ClusterNode& one) { return !one.distrust.empty(); });
    return node == cluster_.nodes.end() ? "" : node->distrust;
  }

  std::string absence() const {
    const bool has_nameless = std::ranges::any_of(cluster_.nodes, [](const ClusterNode& node) {
      return node.is_nameless && !node.is_member;
    });
    return fmt::format(
        "there is no log of {}{}", fmt::join(absent_, ", "),
        has_nameless ? " (if the lines have no server IDs, name each file after its server's ID)"
                     : "");
  }

  // Why the servers that have logs may have done more than these show; empty if they have not.
  std::string unseen() const {
    for (std::uint32_t k = 0; k < audit_.logs.files.size(); ++k) {
      if (std::string unseen = unseen_in(audit_, k); !unseen.empty()) return unseen;
    }
    const bool has_members = audit_.logs.member_lists.size() > 1;
    if (!has_members && cluster_.nodes.size() == 1) {
      return "this is the log of one server, and no line says who the others are";
    }
    // A log of warnings only has refusals, and would not have a win.
    for (const ClusterNode& node : cluster_.nodes) {
      if (node.has_log || node.mentions.empty() || (has_members && !node.is_member)) continue;
      return fmt::format("the log of {} shows no start, role or vote, so it may lack a win too",
                         node.name);
    }
    if (!audit_.run.gaps.empty()) {
      const Misfit& gap = audit_.run.gaps.front();
      return fmt::format("{} ({})", gap.text, audit_.text_of(gap.places));
    }
    return "";
  }

  // What keeps every property from being satisfied, even for the servers that have logs; empty for
  // nothing.
  std::string doubt() const {
    if (std::string why = unseen(); !why.empty()) return why;
    for (const Restart& restart : history_.restarts) {
      if (!restart.has_lost_store) continue;
      return fmt::format(
          "{} restarted with a shorter log than it had ({}, {}): it lost its store, and with it "
          "its term and vote",
          name(restart.node), place_text(restart.place), place_text(restart.proof));
    }
    return "";
  }

  void settle(Judgement& judgement, const std::string& lack, const std::string& rests_on) const {
    const std::string why = doubt();
    const bool is_settled = why.empty() && lack.empty();
    judgement.standing = is_settled && absent_.empty() ? Standing::satisfied : Standing::unchecked;
    judgement.reason = !why.empty() ? why : !lack.empty() ? lack : rests_on;
    if (absent_.empty()) return;
    judgement.reason =
        is_settled ? fmt::format("{}; it holds for the other servers: {}", absence(), rests_on)
                   : fmt::format("{}, and {}", absence(), judgement.reason);
  }

  // A server that is in a term before its leader stood for it: somebody else stood, and may have
  // led it too, before the logs began.
  std::string earlier_candidacy(const Win& win) const {
    for (Name node = 1; node <= cluster_.nodes.size(); ++node) {
      if (node == win.node || begun_terms_[node - 1] != win.term) continue;
      for (const Fact* const fact : audit_.order) {
        const bool is_of_term = fact->term == win.term && fact->kind != FactKind::newer_term;
        if (is_of_term && fact->node == win.node) break;
        if (!is_of_term || fact->node != node) continue;
        return fmt::format(
            "{} is in term {} before {} stands for it, so another server may have led it before "
            "the logs began ({}, {})",
            name(node), win.term, name(win.node), place_text(fact->place), place_text(win.place));
      }
    }
    return "";
  }

  std::string lack_of_wins() const {
    if (!history_.wins.empty()) return "";
    if (history_.seen_leaders.empty()) return "no line mentions a leader";
    return std::ranges::any_of(history_.seen_leaders, &SeenLeader::is_own)
               ? "no line shows how a leader won"
               : "only followers mention leaders";
  }

  Judgement election_safety() const {
    Judgement judgement = judgement_on("election_safety", "a term has at most one leader");
    for (const auto& [term, leaders] : history_.leaders) {
      if (leaders.size() < 2 || judgement.places.size() >= places_max) continue;
      std::vector<std::string> names;
      for (const auto& [node, place] : leaders) {
        names.push_back(fmt::format("{} ({})", name(node), place_text(place)));
        judgement.places.push_back(place);
      }
      judgement.reason +=
          fmt::format("{}term {} has {} leaders: {}", judgement.reason.empty() ? "" : "; ", term,
                      leaders.size(), fmt::join(names, ", "));
    }
    if (!judgement.places.empty()) {
      judgement.standing = Standing::violated;
      return judgement;
    }
    std::string lack = lack_of_wins();
    if (!history_.missing_lines.empty()) {  // that of another leader may be among them
      const Misfit& misfit = history_.missing_lines.front();
      lack = fmt::format("{} ({})", misfit.text, audit_.text_of(misfit.places));
    }
    for (const Win& win : history_.wins) {
      if (win.term > 0 || !lack.empty()) continue;
      lack = fmt::format("the term of the leader {} is unknown ({})", name(win.node),
                         place_text(win.place));
    }
    for (const Win& win : history_.wins) {
      if (lack.empty() && has_all_terms_) lack = earlier_candidacy(win);
    }
    settle(judgement, lack,
           fmt::format("terms with a leader: {}; each had one", history_.leaders.size()));
    return judgement;
  }

  Judgement vote_once() const {
    Judgement judgement = judgement_on("vote_once", "a server votes for one candidate in a term");
    for (const auto& [voter, all] : history_.votes) {
      std::vector<Vote> votes = all;
      std::erase_if(votes, [](const Vote& vote) { return vote.is_former; });
      if (votes.size() < 2 || judgement.places.size() >= places_max) continue;
      std::vector<std::string> candidates;
      for (const Vote& vote : votes) {
        candidates.push_back(fmt::format("{} ({})", name(vote.candidate), place_text(vote.place)));
        judgement.places.push_back(vote.place);
      }
      judgement.reason += fmt::format("{}{} voted {} times in term {}: for {}",
                                      judgement.reason.empty() ? "" : "; ", name(voter.first),
                                      votes.size(), voter.second, fmt::join(candidates, " and "));
    }
    if (!judgement.places.empty()) {
      judgement.standing = Standing::violated;
      return judgement;
    }
    settle(judgement, has_all_votes_ ? vague_vote_ : "voters do not log their votes in this format",
           fmt::format("{}, as their voters log them",
                       count_text(history_.votes.size(), "vote", "votes")));
    return judgement;
  }

  Judgement term_monotonic() const {
    Judgement judgement = judgement_on("term_monotonic", "the term of a server never goes back");
    for (const TermChange& change : history_.term_back) {
      if (judgement.places.size() >= places_max) break;
      judgement.places.push_back(change.place);
      judgement.reason += fmt::format("{}the term of {} went back from {} to {} ({})",
                                      judgement.reason.empty() ? "" : "; ", name(change.node),
                                      change.from, change.to, place_text(change.place));
    }
    if (!judgement.places.empty()) {
      judgement.standing = Standing::violated;
      return judgement;
    }
    settle(judgement, has_all_terms_ ? "" : "followers do not log their terms in this format",
           "the terms that all servers log");
    return judgement;
  }

  // Where every step is logged, so is a candidate's vote for itself.
  [[nodiscard]] bool has_own_vote(const Win& win) const {
    const Fact& first = cluster_.node(win.node).facts.front();
    if (!audit_.logs.formats[first.format].has_exact_steps) return true;
    const auto own = history_.votes.find({win.node, win.term});
    return own != history_.votes.end() &&
           std::none_of(own->second.begin(), own->second.end(),
                        [](const Vote& vote) { return vote.is_implied; });
  }

  // Whether all logs have the winner's whole candidacy.
  [[nodiscard]] bool is_wholly_seen(const Win& win) const {
    const auto goes_on = [&](const ClusterNode& node) {
      return win.time == no_time || node.last == no_time ||
             win.time + cluster_.node(win.node).offset <= node.last + node.offset;
    };
    return win.term != unknown && has_own_vote(win) &&
           std::all_of(cluster_.nodes.begin(), cluster_.nodes.end(), goes_on) &&
           candidacies_.contains({win.node, win.term}) &&
           std::all_of(begun_terms_.begin(), begun_terms_.end(),
                       [&](std::int64_t term) { return term < win.term; });
  }

  Judgement leader_has_quorum() const {
    Judgement judgement = judgement_on("leader_has_quorum", "a leader has the votes of a majority");
    std::string lack;
    const bool has_every_vote = has_all_votes_ && has_all_terms_ && absent_.empty() &&
                                doubt().empty() && history_.missing_lines.empty();
    for (const Win& win : history_.wins) {
      const std::size_t votes = win.votes();
      if (votes >= win.quorum && win.leads_early()) {
        lack = fmt::format("according to the clocks, {} led before it got its votes ({})",
                           name(win.node), place_text(win.place));
        continue;
      }
      if (votes >= win.quorum) {
        const bool is_known = win.members != 0 || win.needed != 0 || votes >= cluster_.quorum();
        if (!is_known) {
          lack = fmt::format("no line says who the members were when {} won", name(win.node));
        }
        continue;
      }
      const bool says_so =
          win.tally > 0 && (win.tally < win.needed || (win.tally == 1 && win.members > 1));
      const Place& place = says_so ? win.tally_place : win.place;
      lack = fmt::format("the logs name {} of the {} votes that {} needed in {} ({})", votes,
                         win.quorum, name(win.node), term_words(win.term), place_text(place));
      if (!says_so && (!has_every_vote || !is_wholly_seen(win))) continue;
      judgement.standing = Standing::violated;
      judgement.reason += (judgement.reason.empty() ? "" : "; ") + lack;
      judgement.places.push_back(place);
      if (judgement.places.size() >= places_max) break;
    }
    if (judgement.standing == Standing::violated) return judgement;
    if (history_.wins.empty()) lack = lack_of_wins();
    settle(judgement, lack, "the votes that the winners counted");
    return judgement;
  }

  // No run of the model violates the other properties. Where formats leave out steps, a run that
  // is not found may exist.
  Judgement explained(const std::vector<Judgement>& others) const {
    Judgement judgement =
        judgement_on("explained", "some run of the model explains all of these lines");
    const ModelRun& run = audit_.run;
    const auto other = std::find_if(others.begin(), others.end(), [](const Judgement& one) {
      return one.standing == Standing::violated;
    });
    const bool is_refuted = run.is_filled_in && !run.unexplained.empty() && other != others.end();
    const auto& impossible = is_refuted ? run.unexplained : audit_.impossible_lines();
    if (!impossible.empty()) {
      judgement.standing = Standing::violated;
      if (is_refuted) judgement.reason = "in the nearest run ";
      cite(judgement, impossible);
      cite(judgement, run.gaps);
      if (!run.broken_guards.empty()) {
        judgement.reason += fmt::format("; without {} the model can explain the logs",
                                        fmt::join(run.broken_guards, " and "));
      }
      return judgement;
    }
    for (const auto* const missing : {&run.gaps, &history_.missing_lines, &run.unexplained}) {
      if (missing->empty()) continue;
      if (missing == &run.unexplained)
        judgement.reason = "no run was found, but there may be one: ";
      cite(judgement, *missing);
      return judgement;
    }
    // A server without a log can have voted twice, and no line of its own is at fault.
    if (other != others.end() && run.is_usual) {
      judgement.standing = Standing::violated;
      judgement.reason = fmt::format("in every run, {}", other->sentence);
      judgement.places = other->places;
      return judgement;
    }
    const std::string lack = run.lack.empty() ? doubt() : run.lack;
    judgement.standing = lack.empty() ? Standing::satisfied : Standing::unchecked;
    judgement.is_beyond_logs = run.is_beyond_logs;
    judgement.reason = lack;
    if (!lack.empty()) return judgement;
    judgement.reason =
        fmt::format("a run of {} explains every line", count_text(run.steps, "step", "steps"));
    if (run.silent_steps != 0) {
      judgement.reason += fmt::format("; the logs do not show {} of its steps", run.silent_steps);
    }
    if (!absent_.empty()) {
      judgement.reason +=
          fmt::format("; {}, which may have taken the steps that the run needs", absence());
    }
    return judgement;
  }

  void cite(Judgement& judgement, const std::vector<Misfit>& misfits) const {
    constexpr std::size_t told_max = 3;
    for (std::size_t k = 0; k < misfits.size() && judgement.places.size() < places_max; ++k) {
      const Misfit& misfit = misfits[k];
      judgement.places.insert(judgement.places.end(), misfit.places.begin(), misfit.places.end());
      if (k >= told_max) continue;
      const bool is_first = judgement.reason.empty() || judgement.reason.back() == ' ';
      judgement.reason += fmt::format("{}{} ({})", is_first ? "" : "; ", misfit.text,
                                      audit_.text_of(misfit.places));
    }
    if (misfits.size() > told_max) {
      judgement.reason += fmt::format("; and {} more", misfits.size() - told_max);
    }
  }

  const Audit& audit_;
  const Cluster& cluster_;
  const History& history_;
  std::vector<std::string> absent_;
  std::string vague_vote_;
  std::vector<std::int64_t> begun_terms_;                // by node
  std::set<std::pair<Name, std::int64_t>> candidacies_;  // that a line tells of
  bool has_all_votes_ = true;
  bool has_all_terms_ = true;
};

}  // namespace

std::vector<Judgement> judgements_on(const Audit& audit) { return LogJudge(audit).run(); }

// A log covers a term if it begins before the first candidacy and goes on until a later term.
// Its own terms show that, or else its times.
LeaderlessTerms leaderless_terms(const Audit& audit) {
  const Cluster& cluster = audit.cluster;
  std::map<std::int64_t, Time> begins;
  std::vector<std::pair<std::int64_t, std::int64_t>> spans(cluster.nodes.size(),
                                                           {unknown, unknown});
  for (const Fact* const fact : audit.order) {
    if (fact->term == unknown || fact->kind == FactKind::campaign) continue;
    begins.try_emplace(fact->term, cluster.common_time(*fact));
    if (fact->kind == FactKind::newer_term) continue;
    auto& [first, last] = spans[fact->node - 1];
    if (first == unknown) first = fact->term;
    last = std::max(last, fact->term);
  }
  const auto is_covered = [&](std::int64_t term) {
    const auto end = begins.upper_bound(term);
    if (end == begins.end()) return false;
    for (std::size_t k = 0; k < spans.size(); ++k) {
      const ClusterNode& node = cluster.nodes[k];
      const bool has_times = node.first != no_time && end->second != no_time;
      const bool is_before = (spans[k].first != unknown && spans[k].first < term) ||
                             (has_times && node.first + node.offset <= begins.at(term));
      const bool is_after =
          spans[k].second > term || (has_times && node.last + node.offset >= end->second);
      if (node.has_log && !(is_before && is_after)) return false;
    }
    return true;
  };
  const bool shows_every_win = LogJudge(audit).shows_every_win();
  LeaderlessTerms terms;
  for (const auto& [term, candidates] : audit.history.candidates) {
    if (audit.history.leaders.contains(term)) continue;
    ++(shows_every_win && is_covered(term) ? terms.known : terms.possible);
  }
  return terms;
}

}  // namespace scrutineer::audit
