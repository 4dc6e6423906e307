#include "traces/proofs/elections.h"

#include <algorithm>
#include <optional>
#include <utility>

#include <fmt/format.h>

namespace scrutineer::proofs {
namespace {

using Kind = Ballot::Kind;
using Clauses = std::vector<std::string>;

// ---- one election

// The steps that counted the same ballot; empty unless `ballot` is the first of them.
std::vector<std::size_t> countings(const Election& e, const Ballot& ballot) {
  std::vector<std::size_t> steps;
  for (const Ballot& one : e.ballots) {
    if (one.kind != ballot.kind || one.voter != ballot.voter || one.cast != ballot.cast) continue;
    if (&one < &ballot) return {};
    steps.push_back(one.counted);
  }
  return steps;
}

// It arrived in its own term, and the leader has entered a later one since.
bool is_kept(const Timeline& h, const Election& e, const Ballot& ballot) {
  return ballot.term != e.term && h.voter(ballot.counted, e.leader).term == ballot.term;
}

// "the votes of n1 (step 1) and n2 (step 2, in term 1)"
std::string ballots_text(const Timeline& h, const Election& e, Citations& cite) {
  std::vector<const Ballot*> sorted;
  for (const Ballot& one : e.ballots) {
    if (h.knows_counts() || !is_kept(h, e, one)) sorted.push_back(&one);
  }
  std::ranges::stable_sort(sorted, {}, &Ballot::cast);
  if (sorted.size() == 1 && sorted[0] == e.support_of(e.leader) && sorted[0]->kind == Kind::vote) {
    const std::size_t cast = sorted[0]->cast;
    return "its own vote alone" + (cast == e.step ? "" : " (" + cite.step(cast) + ")");
  }
  Clauses groups;
  const auto add = [&](Kind kind, std::string_view noun, std::string_view rest = "") {
    Clauses texts;
    for (const Ballot* one : sorted) {
      const std::vector<std::size_t> steps = countings(e, *one);
      if (one->kind != kind || steps.empty()) continue;
      std::string text = fmt::format("n{} ({}", one->voter, cite.step(one->cast));
      if (one->term != e.term) text += fmt::format(", in term {}", one->term);
      if (steps.size() > 1) {
        text += (h.knows_counts() ? ", counted at " : ", received at ") + cite.steps(steps);
      }
      texts.push_back(text + ")");
    }
    if (texts.empty()) return;
    groups.push_back(
        fmt::format("the {}{}{} of {}", noun, texts.size() > 1 ? "s" : "", rest, listed(texts)));
  };
  add(Kind::vote, "vote");
  add(Kind::denial, h.knows_counts() ? "denial" : "answer");
  add(Kind::pre_vote, "answer", " to its pre-vote");
  add(Kind::answer, "answer");
  add(Kind::message, "message");
  return groups.empty() ? "no answer from anybody in that term" : listed(groups);
}

std::string kept_clause(const Timeline& h, const Election& e, Citations& cite) {
  Clauses kept;
  for (const Ballot& b : e.ballots) {
    if (!is_kept(h, e, b)) continue;
    kept.push_back(b.voter == e.leader
                       ? fmt::format("its own vote of term {} ({})", b.term, cite.step(b.cast))
                       : fmt::format("the {} of n{} {}in term {} ({})",
                                     b.kind == Kind::answer ? "answer" : "vote", b.voter,
                                     h.knows_counts() ? "that it had counted " : "", b.term,
                                     cite.step(b.counted)));
  }
  if (kept.empty()) return "";
  return fmt::format("n{} entered term {} at {} {} {}", e.leader, e.term,
                     h.step_and_line(h.term_since(e.leader, e.step), cite),
                     h.knows_counts() ? "and still had" : "after it had received", listed(kept));
}

// "n1 denied n3 its vote at step 5, having voted for itself at step 1"
std::string denial_clause(const Timeline& h, const Election& e, const Ballot& b, Citations& cite) {
  const Voter voter = h.voter(b.cast, b.voter);
  const int asked = h.sender_to(b.voter, b.cast) == e.leader ? h.message_term(b.cast) : e.term;
  std::string reason;
  if (asked != voter.term && b.kind == Kind::denial) {
    reason = fmt::format(", being in term {} when the request was for term {}", voter.term, asked);
  } else if (voter.voted_for != no_server) {
    reason = fmt::format(", having voted for {} at {}", name_of(voter.voted_for, b.voter),
                         cite.step(h.vote_since(b.voter, b.cast)));
  }
  const std::string when = cite.step(b.cast);
  return h.knows_counts()
             ? fmt::format("n{} denied n{} its vote at {}{}", b.voter, e.leader, when, reason)
             : fmt::format("n{} sent n{} its {} at {} without voting for it{}", b.voter, e.leader,
                           h.noun(b.counted), when, reason);
}

// What should not have counted.
Clauses bad_ballot_clauses(const Timeline& h, const Election& e, Citations& cite) {
  Clauses clauses = {kept_clause(h, e, cite)};
  const std::string_view verb = h.knows_counts() ? "counted" : "acted on";
  for (const Ballot& b : e.ballots) {
    const std::vector<std::size_t> steps = countings(e, b);
    if (steps.empty() || (b.kind == Kind::message && b.counted != e.step)) continue;
    const std::string_view noun = b.kind == Kind::answer ? "answer" : "vote";
    const auto but = [&](std::string_view as_counted) {
      return fmt::format(", but n{} {} {} at {}", e.leader, verb,
                         h.knows_counts() ? as_counted : "that message",
                         h.step_and_line(b.counted, cite));
    };
    if (b.kind == Kind::denial || b.kind == Kind::message) {
      clauses.push_back(denial_clause(h, e, b, cite) + but("the denial as a vote"));
    } else if (b.kind == Kind::pre_vote) {
      clauses.push_back(fmt::format("at {} n{} only answered that it would vote for n{}{}",
                                    cite.step(b.cast), b.voter, e.leader, but("that as a vote")));
    } else if (b.term != e.term && !is_kept(h, e, b)) {
      clauses.push_back(fmt::format(
          "at {} n{} {} the {} that n{} had given it in term {} ({}), although it was a {} of term "
          "{} by then (since {})",
          h.step_and_line(b.counted, cite), e.leader, verb, noun, b.voter, b.term,
          cite.step(b.cast), h.voter(b.counted - 1, e.leader).role,
          h.voter(b.counted, e.leader).term, cite.step(h.term_since(e.leader, b.counted - 1))));
    }
    if (steps.size() == 1) continue;
    clauses.push_back(fmt::format(
        "n{} {} once, at {}, but n{} {} that {} {}, at {}", b.voter,
        noun == "vote" ? "voted" : "answered", cite.step(b.cast), e.leader, verb, noun,
        steps.size() == 2 ? "twice" : fmt::format("{} times", steps.size()), cite.steps(steps)));
  }
  return clauses;
}

// ---- a vote that does not last

struct Vote {
  ServerId voter = no_server;
  int term = 0;
  ServerId candidate = no_server;
  std::size_t cast = 0;  // a step
};

// The first step up to `last` after which the vote does not stand. It is the vote's own step if the
// voter crashes inside that step.
std::optional<std::size_t> find_loss(const Timeline& h, const Vote& vote, std::size_t last) {
  for (std::size_t k = std::max<std::size_t>(vote.cast, 1); k <= last; ++k) {
    if (!h.voter(k, vote.voter).stands_behind(vote.term, vote.candidate)) return k;
  }
  return std::nullopt;
}

// "its crash at step 6 erased its vote". `k`: what find_loss() returns.
std::string loss_clause(const Timeline& h, const Vote& vote, std::size_t k, Citations& cite) {
  const Voter before = h.voter(k - 1, vote.voter);
  const Voter after = h.voter(k, vote.voter);
  const std::string when = h.step_and_line(k, cite);
  cite.blame({k, after.term < before.term && !h.is_crash(k) ? "term" : "voted_for", true});
  if (k == vote.cast) {
    return fmt::format("it crashed inside {}, after it had answered and before it stored its vote",
                       when);
  }
  if (after.voted_for != no_server && after.term >= before.term) {
    return fmt::format("it gave its vote to {} at {}, although its vote still stood",
                       name_of(after.voted_for, vote.voter), when);
  }
  std::string cause = fmt::format("{} at {}", h.is_crash(k) ? "its crash" : h.text(k), when);
  if (h.is_delivery(k) && !h.is_crash(k)) {
    cause =
        fmt::format("the {} of term {} that it received at {}", h.noun(k), h.message_term(k), when);
  }
  if (after.term >= before.term) return cause + " erased its vote";
  return fmt::format("{} took it back from term {} to term {}{}", cause, before.term, after.term,
                     after.term == vote.term ? ", without its vote" : "");
}

// "n2 voted twice in term 2: at step 5 for n1, at step 9 for n3, because ...".
Sentence double_vote_sentence(const Timeline& h, const Vote& first, const Vote& second) {
  const ServerId i = first.voter;
  Citations cite = h.citations();
  std::string text = fmt::format("n{} voted twice in term {}: at {} for {}, at {} for {}", i,
                                 first.term, cite.step(first.cast), name_of(first.candidate, i),
                                 h.step_and_line(second.cast, cite), name_of(second.candidate, i));
  const auto loss = find_loss(h, first, second.cast);
  if (loss == second.cast) {
    text += ", although its first vote still stood";
    cite.blame({second.cast, "voted_for", true});
  } else if (loss) {
    text += ", because " + loss_clause(h, first, *loss, cite);
    if (h.voter(*loss, i).term < first.term) {
      text += fmt::format(", so term {} was new to it again", first.term);
    }
  }
  return cite.sentence(text + ".");
}

// About a server that has supported both of two leaders of one term.
Sentence shared_voter_sentence(const Timeline& h, ServerId i, const Election& a,
                               const Election& b) {
  const Ballot& first = *a.support_of(i);
  const Ballot& second = *b.support_of(i);
  if (second.cast < first.cast) return shared_voter_sentence(h, i, b, a);
  if (first.kind == Kind::vote && second.kind == Kind::vote) {
    return double_vote_sentence(h, {i, a.term, a.leader, first.cast},
                                {i, a.term, b.leader, second.cast});
  }
  Citations cite = h.citations();
  const auto deed = [&](const Ballot& ballot, ServerId leader) {
    const std::string when = h.step_and_line(ballot.cast, cite);
    if (leader == i) return "stood for election at " + when;
    if (ballot.kind == Kind::vote) return fmt::format("voted for n{} at {}", leader, when);
    return fmt::format("sent {} at {}", h.message_text(ballot.counted), when);
  };
  Clauses deeds = {deed(first, a.leader), deed(second, b.leader)};
  for (std::size_t k = first.cast + (first.cast == 0 ? 1 : 0); k < second.cast; ++k) {
    if (h.actor(k) == i && h.is_crash(k))
      deeds.insert(deeds.end() - 1, "crashed at " + cite.step(k));
  }
  if (second.kind == Kind::vote) cite.blame({second.cast, "voted_for"});
  return cite.sentence(fmt::format(
      "Both leaders needed n{0} in term {1}: it {2}; so n{0} supported both{3}.", i, a.term,
      listed(deeds), h.shows_votes() ? "" : ", or a leader took its refusal for a vote"));
}

// About two leaders of one term: the server that helped both, or that there is none.
Sentence rivals_sentence(const Timeline& h, const Election& one, const Election& other) {
  const bool are_both_elected = !one.has_led_on && !other.has_led_on;
  for (ServerId i = 1; i <= h.servers() && are_both_elected; ++i) {
    if (one.support_of(i) && other.support_of(i)) return shared_voter_sentence(h, i, one, other);
  }
  if (one.step == 0 || !are_both_elected) {
    return {fmt::format("So n{} and n{} both led term {}.", one.leader, other.leader, one.term),
            {}};
  }
  return {"The two leaders have no voter in common: their quorums do not meet.", {}};
}

// Whether and how the leader of the earlier term got word of the later one.
Sentence ignorance_sentence(const Timeline& h, const Election& early, const Election& late) {
  const ServerId i = early.leader;
  Citations cite = h.citations();
  std::size_t pre_vote = 0;  // it names a term that its sender has not entered
  for (std::size_t k = h.term_since(i, h.length()) + 1; k <= h.length(); ++k) {
    if (h.sender_to(i, k) == no_server || h.message_term(k) <= early.term) continue;
    pre_vote = k;
    if (h.sender(k).term <= early.term) continue;
    cite.blame({k});
    return cite.sentence(fmt::format("n{} did not heed the {} of term {} that it received at {}.",
                                     i, h.noun(k), h.message_term(k), h.step_and_line(k, cite)));
  }
  const std::string end = cite.step(h.length());
  if (pre_vote == 0) {
    return cite.sentence(
        fmt::format("Nothing of term {} has reached n{} by {}, so it still leads term {}.",
                    late.term, i, end, early.term));
  }
  return cite.sentence(fmt::format(
      "n{} heard nothing of term {} by {} except a {}, at {}, which does not end a term; so it "
      "still leads term {}.",
      i, h.message_term(pre_vote), end, h.noun(pre_vote), cite.step(pre_vote), early.term));
}

// Who has neither voted for the leader nor left its term, and why that is too many.
Sentence standing_sentence(const Timeline& h, const Election& e,
                           const std::vector<ServerId>& behind) {
  Citations cite = h.citations();
  Clauses absent;
  for (ServerId j = 1; j <= h.servers(); ++j) {
    const Voter other = h.voter(h.length(), j);
    if (other.stands_behind(e.term, e.leader)) continue;
    absent.push_back(other.term < e.term ? fmt::format("n{} is in an earlier term", j)
                     : other.voted_for == no_server
                         ? fmt::format("n{} remembers no vote in term {}", j, e.term)
                         : fmt::format("n{}'s vote in term {} is for {}", j, e.term,
                                       name_of(other.voted_for, j)));
  }
  return cite.sentence(
      fmt::format("After {} a majority ({} of {}) should hold a vote for n{} in term {} or have "
                  "left that term, "
                  "but {} {}: {}.",
                  cite.step(h.length()), h.servers() / 2 + 1, counted(h.servers(), "server"),
                  e.leader, e.term, behind.empty() ? "nobody" : "only " + names_of(behind),
                  behind.size() > 1 ? "do" : "does", listed(absent)));
}

}  // namespace

Sentence election_sentence(const Timeline& h, const Election& e) {
  Citations cite = h.citations();
  if (e.step == 0) return {fmt::format("n{} led term {} from the start.", e.leader, e.term), {}};
  const std::string when = h.step_and_line(e.step, cite);
  if (e.has_led_on) {
    cite.blame({e.step, "term"});
    return cite.sentence(fmt::format(
        "n{} already led term {}, and kept leading in term {} at {}, although nobody elected it "
        "for that term.",
        e.leader, h.voter(e.step - 1, e.leader).term, e.term, when));
  }
  std::string how = h.is_delivery(e.step) ? "" : fmt::format("by {} ", h.text(e.step));
  if (kit::lower(h.name(e.step)) == "timeout") how = "by its timeout ";
  return cite.sentence(fmt::format("n{} became leader of term {} {}at {} with {}.", e.leader,
                                   e.term, how, when, ballots_text(h, e, cite)));
}

Sentences election_sentences(const Timeline& h, const std::vector<Election>& all) {
  Sentences sentences;
  for (const Election& e : all) sentences.push_back(election_sentence(h, e));
  return sentences;
}

std::vector<Election> last_elections(const Timeline& h, const std::vector<ServerId>& leaders) {
  std::vector<Election> all;
  for (const ServerId i : leaders) all.push_back(h.election_of(i, h.length()));
  std::ranges::stable_sort(all, {}, &Election::step);
  return all;
}

Sentences flaw_sentences(const Timeline& h, const std::vector<Election>& elections) {
  Sentences sentences;
  Citations cite = h.citations();
  std::vector<Election> unexplained;
  Clauses counts;
  std::optional<Culprit> culprit;
  for (const Election& e : elections) {
    const int votes = e.voters().size();
    if (e.step == 0 || e.has_led_on || h.is_majority(votes)) continue;
    if (!cite.add_to(sentences, bad_ballot_clauses(h, e, cite))) unexplained.push_back(e);
    culprit = Culprit{e.step, "role"};
    const auto denial = std::ranges::find(e.ballots, Kind::denial, &Ballot::kind);
    if (denial != e.ballots.end()) culprit->denial = denial->cast;
    counts.push_back(fmt::format(
        "n{} {}with {}", e.leader, counts.empty() ? "led " : "",
        h.shows_votes() ? counted(votes, "valid vote") : "at most " + counted(votes, "vote")));
  }
  if (!unexplained.empty()) cite.add_to(sentences, {h.excuse(unexplained, cite)});
  if (counts.empty() || !h.counts_all()) return sentences;
  Citations none = h.citations();
  none.blame(*culprit);
  sentences.push_back(
      none.sentence(fmt::format("So {}, but {}.", listed(counts), majority_text(h.servers()))));
  return sentences;
}

Sentences elections_proof(const Timeline& h, const std::vector<Election>& all) {
  Sentences sentences = election_sentences(h, all);
  const Sentences flaws = flaw_sentences(h, all);
  sentences.insert(sentences.end(), flaws.begin(), flaws.end());
  if (all.size() != 2 || all[0].term != all[1].term) return sentences;
  if (!flaws.empty() && h.counts_all() && (all[0].voters().mask() & all[1].voters().mask()) == 0) {
    sentences.back().text.pop_back();
    sentences.back().text += "; the two leaders have no voter in common.";
  } else {
    sentences.push_back(rivals_sentence(h, all[0], all[1]));
  }
  return sentences;
}

Sentences quorum_sentences(const Timeline& h,
                           const std::set<std::pair<std::size_t, ServerId>>& elected,
                           const std::vector<std::size_t>& decisions) {
  std::vector<Election> all;
  for (const auto& [step, leader] : elected) all.push_back(h.election_of(leader, step));
  Sentences sentences = election_sentences(h, all);
  if (all.size() == 2 && all[0].term == all[1].term) {
    sentences.push_back(rivals_sentence(h, all[0], all[1]));
  }
  for (const std::size_t k : decisions) {
    const ServerId i = h.actor(k);
    if (!h.leads(k - 1, i) || !h.leads(k, i)) continue;
    std::set<ServerId> heard = {i};
    for (const std::size_t step : h.heeded(i, h.election_of(i, k).step, k)) {
      heard.insert(h.sender_to(i, step));
    }
    for (const Election& e : all) {
      if (std::ranges::any_of(heard, [&](ServerId j) { return e.support_of(j); })) continue;
      Citations cite = h.citations();
      cite.add_to(sentences,
                  {fmt::format("as leader, n{} had only {} behind it at {}, and none of them "
                               "voted for n{}: the two quorums do not meet",
                               i, names_of({heard.begin(), heard.end()}), cite.step(k), e.leader)});
    }
  }
  return sentences;
}

std::vector<Election> rivals(const Timeline& h) {
  const std::vector<Election> all = h.elections();
  for (auto late = all.begin(); late != all.end(); ++late) {
    const auto early = std::find_if(all.begin(), late, [&](const Election& one) {
      return one.term == late->term && one.leader != late->leader;
    });
    if (early != late) return {*early, *late};
  }
  return {};
}

Sentences of_election_safety(const Timeline& h) { return elections_proof(h, rivals(h)); }

Sentences of_single_leader(const Timeline& h) {
  std::vector<Election> two = last_elections(h, h.leaders(h.length()));
  if (two.size() != 2) return {};
  Sentences sentences = elections_proof(h, two);
  std::ranges::stable_sort(two, {}, &Election::term);
  if (two[0].term < two[1].term) sentences.push_back(ignorance_sentence(h, two[0], two[1]));
  return sentences;
}

Sentences of_three_leaders(const Timeline& h) {
  Sentences sentences = election_sentences(h, last_elections(h, h.leaders(h.length())));
  if (sentences.size() != 3) return {};
  Citations cite = h.citations();
  cite.add_to(sentences, {"all of them lead after " + cite.step(h.length())});
  return sentences;
}

Sentences of_leader_without_quorum(const Timeline& h) {
  for (const Election& e : last_elections(h, h.leaders(h.length()))) {
    Citations cite = h.citations();
    std::vector<ServerId> behind;
    Clauses losses;
    for (ServerId j = 1; j <= h.servers(); ++j) {
      const Ballot* const ballot = e.support_of(j);
      if (h.voter(h.length(), j).stands_behind(e.term, e.leader)) {
        behind.push_back(j);
      } else if (ballot != nullptr && ballot->kind == Kind::vote) {
        const Vote vote{j, e.term, e.leader, ballot->cast};
        losses.push_back(fmt::format("n{} had voted for {} at {}, but {}", j, name_of(e.leader, j),
                                     cite.step(vote.cast),
                                     loss_clause(h, vote, *find_loss(h, vote, h.length()), cite)));
      }
    }
    if (!h.shows_votes() || h.is_majority(static_cast<int>(behind.size()))) continue;
    Sentences sentences = elections_proof(h, {e});
    cite.add_to(sentences, losses);
    sentences.push_back(standing_sentence(h, e, behind));
    return sentences;
  }
  return {};
}

Sentences of_falling_term(const Timeline& h) {
  const std::size_t last = h.length();
  for (ServerId i = 1; i <= h.servers(); ++i) {
    const int before = h.voter(last - 1, i).term;
    const int after = h.voter(last, i).term;
    if (after >= before) continue;
    Sentences sentences;
    Citations cite = h.citations();
    cite.add_to(sentences, {fmt::format("n{} entered term {} at {}", i, before,
                                        cite.step(h.term_since(i, last - 1)))});
    std::string cause = h.is_crash(last) ? "its crash" : h.text(last);
    if (const ServerId from = h.sender_to(i, last); from != no_server && !h.is_crash(last)) {
      cause = fmt::format("the {} of term {} that n{} sent at {} and that arrived", h.noun(last),
                          h.message_term(last), from, cite.step(h.sent_at(last)));
    }
    cite.blame({last, "term"});
    cite.add_to(sentences, {fmt::format("{} at {} took it back to term {}", cause,
                                        h.step_and_line(last, cite), after)});
    return sentences;
  }
  return {};
}

Sentences of_changed_vote(const Timeline& h) {
  const std::size_t last = h.length();
  for (ServerId i = 1; i <= h.servers(); ++i) {
    const Voter before = h.voter(last - 1, i);
    const Voter after = h.voter(last, i);
    const bool is_changed = after.term == before.term && after.voted_for != before.voted_for;
    if (before.voted_for == no_server || !is_changed) continue;
    const Vote vote{i, before.term, before.voted_for, h.vote_since(i, last - 1)};
    Sentences sentences;
    Citations cite = h.citations();
    cite.add_to(sentences,
                {fmt::format("n{} voted for {} in term {} at {}", i, name_of(vote.candidate, i),
                             vote.term, cite.step(vote.cast))});
    std::string loss = loss_clause(h, vote, last, cite);
    if (after.voted_for == no_server) {
      loss += fmt::format(", so it can vote again in term {}", vote.term);
    }
    cite.add_to(sentences, {loss});
    return sentences;
  }
  return {};
}

Sentences of_elected_leader(const Timeline& h) {
  const std::vector<Election> all = last_elections(h, h.leaders(h.length()));
  if (all.empty()) return {};
  const Election& e = all.back();
  Sentences sentences = elections_proof(h, {e});
  if (!h.is_majority(e.voters().size()) || !h.shows_votes()) return sentences;
  sentences.push_back(
      {fmt::format("That is a majority: {} of {}, all of term {}.",
                   counted(e.voters().size(), "vote"), counted(h.servers(), "server"), e.term),
       {}});
  return sentences;
}

}  // namespace scrutineer::proofs
