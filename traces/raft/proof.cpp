#include "traces/raft/proof.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "traces/raft/history.h"
#include "traces/raft/surroundings.h"
#include "traces/text/amounts.h"

namespace scrutineer::raft {
namespace {

using Sentences = std::vector<Sentence>;

void append(Sentences& to, Sentences from) {
  for (Sentence& sentence : from) to.push_back(std::move(sentence));
}

// What was wrong with the elections that lack a majority of valid votes.
Sentences flaw_sentences(const History& h, const std::vector<const Election*>& elections) {
  Sentences sentences;
  std::vector<const Election*> too_few;
  std::vector<const Election*> misled;
  for (const Election* e : elections) {
    if (!lacks_majority(h.settings(), *e)) continue;
    Sentences bad = bad_vote_sentences(h, *e);
    if (bad.empty()) (is_misled(h, *e) ? misled : too_few).push_back(e);
    append(sentences, std::move(bad));
  }
  if (!too_few.empty()) sentences.push_back(too_few_sentence(h, too_few));
  if (!misled.empty()) sentences.push_back(misled_sentence(h, misled));
  return sentences;
}

ServerId shared_voter(const Election& a, const Election& b) {
  for (ServerId i = 1; i <= servers_max; ++i) {
    if (a.voters().contains(i) && b.voters().contains(i)) return i;
  }
  return no_server;
}

// Two leaders of one term.
Sentences rival_sentences(const History& h, const Election* a, const Election* b) {
  if (b->step < a->step) std::swap(a, b);
  Sentences sentences = {election_sentence(h, *a), election_sentence(h, *b)};
  append(sentences, removal_sentences(h, {a, b}));
  append(sentences, flaw_sentences(h, {a, b}));
  const ServerId shared = shared_voter(*a, *b);
  if (shared == no_server) return sentences;
  sentences.push_back(double_vote_sentence(h, a->vote_of(shared), b->vote_of(shared)));
  return sentences;
}

Sentences election_safety(const History& h) {
  const int term = disputed_term(h, h.length());
  std::vector<const Election*> rivals;
  for (ServerId i = 1; i <= h.settings().servers; ++i) {
    if (term == 0 || !h.was_elected(h.length(), i, term)) continue;
    if (const Election* e = h.first_election(i, term)) rivals.push_back(e);
  }
  if (rivals.size() < 2) return {};
  return rival_sentences(h, rivals[0], rivals[1]);
}

// Whether and how the leader of the earlier term got word of the later one.
Sentence ignorance_sentence(const History& h, const Election& early, const Election& late) {
  Citations cite = h.citations();
  std::size_t pre_vote = 0;  // the step that delivered one
  for (std::size_t k = h.term_since(early.leader, h.length()) + 1; k <= h.length(); ++k) {
    if (!h.is_delivery(k) || h.actor(k) != early.leader || h.is(k, "ReceiveWrite")) continue;
    const Message m = h.message(k);
    if (m.term <= early.term) continue;
    if (m.type == MessageType::request_pre_vote || m.type == MessageType::pre_vote) {
      pre_vote = k;
      continue;
    }
    const bool is_request = m.type == MessageType::request_vote;
    const bool is_of_leader = m.type == MessageType::heartbeat;
    return cite.sentence(fmt::format("{} did not heed the {} of term {} that it received at {}.",
                                     name_of(early.leader),
                                     is_request     ? "request for a vote"
                                     : is_of_leader ? "heartbeat"
                                                    : "answer",
                                     m.term, cite.step(k)));
  }
  if (pre_vote != 0) {
    return cite.sentence(
        fmt::format("{} heard nothing of term {} by {} except a pre-vote, at {}. A pre-vote does "
                    "not end a term, so it still leads term {}.",
                    name_of(early.leader), h.message(pre_vote).term, cite.step(h.length()),
                    cite.step(pre_vote), early.term));
  }
  return cite.sentence(
      fmt::format("Nothing of term {} has reached {} by {}, so it still leads term {}.", late.term,
                  name_of(early.leader), cite.step(h.length()), early.term));
}

Sentences single_leader(const History& h) {
  const auto leaders = leaders_at(h, h.length());
  if (leaders.size() < 2) return {};
  const Election* a = h.last_election(leaders[0]);
  const Election* b = h.last_election(leaders[1]);
  if (a == nullptr || b == nullptr) return {};
  if (a->term == b->term) return rival_sentences(h, a, b);
  if (b->step < a->step) std::swap(a, b);
  Sentences sentences = {election_sentence(h, *a), election_sentence(h, *b)};
  append(sentences, flaw_sentences(h, {a, b}));
  const bool is_early = a->term < b->term;
  sentences.push_back(ignorance_sentence(h, is_early ? *a : *b, is_early ? *b : *a));
  return sentences;
}

// "n2 remembers no vote in term 1", "n3 is in an earlier term", "n2's vote in term 1 is for n3"
std::string absence_text(const Server& other, ServerId j, int term) {
  if (other.term < term) return fmt::format("{} is in an earlier term", name_of(j));
  if (other.voted_for == no_server) {
    return fmt::format("{} remembers no vote in term {}", name_of(j), term);
  }
  return fmt::format("{}'s vote in term {} is for {}", name_of(j), term,
                     name_of(other.voted_for, j));
}

Sentence standing_sentence(const History& h, const Election& e) {
  Citations cite = h.citations();
  std::vector<std::string> behind;
  std::vector<std::string> absent;
  for (ServerId j = 1; j <= h.settings().servers; ++j) {
    if (stands_behind(h, h.length(), j, e.leader)) {
      behind.push_back(name_of(j));
    } else {
      absent.push_back(absence_text(h.server(h.length(), j), j, e.term));
    }
  }
  std::string who = "nobody does";
  if (!behind.empty()) {
    who = fmt::format("only {} {}", listed(behind), behind.size() == 1 ? "does" : "do");
  }
  const int servers = h.settings().servers;
  return cite.sentence(fmt::format(
      "After {} a majority ({} of {}) should hold a vote for {} in term {} or have left that term, "
      "but {}: {}.",
      cite.step(h.length()), servers / 2 + 1, counted(servers, "server"), name_of(e.leader), e.term,
      who, listed(absent)));
}

// The voters of the election that do not stand behind the leader any more, and why.
Sentences loss_sentences(const History& h, const Election& e) {
  Sentences sentences;
  for (ServerId voter = 1; voter <= h.settings().servers; ++voter) {
    if (!e.voters().contains(voter)) continue;
    if (stands_behind(h, h.length(), voter, e.leader)) continue;
    const voting::Vote given = e.vote_of(voter);
    const auto loss = find_loss(h, given, h.length());
    if (!loss) continue;
    Citations cite = h.citations();
    const std::string vote = fmt::format("{} had voted for {} at {}", name_of(voter),
                                         name_of(e.leader, voter), cite.step(given.cast));
    sentences.push_back(
        cite.sentence(fmt::format("{}, but {}.", vote, loss_clause(h, given, *loss, cite))));
  }
  return sentences;
}

// The least leader with less than a majority behind it, or 0.
ServerId leader_without_majority(const History& h) {
  for (const ServerId i : leaders_at(h, h.length())) {
    int count = 0;
    for (ServerId j = 1; j <= h.settings().servers; ++j) {
      count += stands_behind(h, h.length(), j, i) ? 1 : 0;
    }
    if (count < h.settings().servers / 2 + 1) return i;
  }
  return no_server;
}

Sentences leader_has_quorum(const History& h) {
  const ServerId leader = leader_without_majority(h);
  const Election* e = h.last_election(leader);
  if (e == nullptr) return {};
  Sentences sentences = {election_sentence(h, *e), standing_sentence(h, *e)};
  append(sentences, removal_sentences(h, {e}));
  append(sentences, flaw_sentences(h, {e}));
  append(sentences, loss_sentences(h, *e));
  return sentences;
}

Sentences term_monotonic(const History& h) {
  const std::size_t last = h.length();
  const ServerId i = h.actor(last);  // a step changes the term of no other
  const int before = h.server(last - 1, i).term;
  const int after = h.server(last, i).term;
  Citations cite = h.citations();
  Sentences sentences = {cite.sentence(fmt::format("{} entered term {} at {}.", name_of(i), before,
                                                   cite.step(h.term_since(i, last - 1))))};
  std::string cause = "Its crash";
  if (h.is_delivery(last)) {
    const Message m = h.message(last);
    cause = fmt::format("The heartbeat of term {} that {} sent at {} and that arrived", m.term,
                        name_of(m.from), cite.step(h.sent_at(last)));
  }
  sentences.push_back(cite.sentence(
      fmt::format("{} at {} took it back to term {}.", cause, cite.step(last), after)));
  return sentences;
}

Sentences leader_elected(const History& h) {
  const auto leaders = leaders_at(h, h.length());
  const Election* e = leaders.empty() ? nullptr : h.last_election(leaders[0]);
  if (e == nullptr) return {};
  Sentences sentences = {election_sentence(h, *e)};
  append(sentences, flaw_sentences(h, {e}));
  if (sentences.size() == 1) {
    Citations cite = h.citations();
    sentences.push_back(cite.sentence(fmt::format(
        "That is a majority: {} of {}, all of term {}.", counted(e->voters().size(), "vote"),
        counted(h.settings().servers, "server"), e->term)));
  }
  return sentences;
}

}  // namespace

std::vector<Sentence> proof_of(const History& history, std::string_view property) {
  if (history.length() == 0) return {};
  if (property == "election_safety") return election_safety(history);
  if (property == "single_leader") return single_leader(history);
  if (property == "leader_has_quorum") return leader_has_quorum(history);
  if (property == "term_monotonic") return term_monotonic(history);
  if (property == "vote_once") {  // a step changes the vote of its actor alone
    return lost_vote_sentences(history, history.actor(history.length()));
  }
  if (property == "leader_elected") return leader_elected(history);
  Sentences sentences;
  if (property == "alarm_catches") sentences = election_safety(history);
  append(sentences, surroundings_proof(history, property));
  append(sentences, log_proof(history, property));
  return sentences;
}

namespace {

using Sentences = std::vector<Sentence>;

std::string log_of(const kit::Entries& log) {
  std::vector<std::string> parts;
  for (int k = 1; k <= log.size(); ++k) {
    parts.push_back(fmt::format("{}:n{}", log[k].term, log[k].writer));
  }
  return parts.empty() ? "empty" : fmt::format("[{}]", fmt::join(parts, " "));
}

class Proof {
 public:
  explicit Proof(const History& history) : h_(history), decided_(history.decided(last())) {}

  Sentences run(std::string_view property) && {
    if (property == "leader_append_only") tell_changed_log();
    if (property == "leader_completeness") tell_incomplete_leader();
    if (property == "committed_stays") tell_lost_entry();
    if (property == "state_machine_safety") tell_divergence();
    if (property == "log_matching") tell_mismatch();
    return std::move(sentences_);
  }

 private:
  [[nodiscard]] std::size_t last() const { return h_.length(); }
  [[nodiscard]] int servers() const { return h_.settings().servers; }
  [[nodiscard]] const kit::Entries& log(std::size_t k, ServerId i) const {
    return h_.server(k, i).replica.log;
  }
  [[nodiscard]] const kit::Entries& log(ServerId i) const { return log(last(), i); }
  [[nodiscard]] bool had(std::size_t k, ServerId i, const Decided& one) const {
    return one.index <= log(k, i).size() && log(k, i)[one.index] == one.entry[1];
  }
  void add(Citations& cite, std::string text) {
    sentences_.push_back(cite.sentence(std::move(text)));
  }
  // "step 7, ReceiveAppend(...),"
  [[nodiscard]] std::string step_text(Citations& cite, std::size_t k) const {
    return fmt::format("{}, {}", cite.step(k), h_.text(k));
  }

  void tell_changed_log() {
    const ServerId i = h_.actor(last());  // a step changes the log of no other
    const Server& before = h_.server(last() - 1, i);
    Citations cite = h_.citations();
    const std::string when = step_text(cite, last());
    add(cite, fmt::format("{} led term {} with the log {}. After {}, its log is {}.", name_of(i),
                          before.term, log_of(before.replica.log), when, log_of(log(i))));
  }

  // "n1 took the entry 1:n1 at index 1 for decided in term 3, at step 19: n1 and n3 had it."
  void tell_decision(const Decided& one) {
    std::size_t k = 1;
    const auto is_decided = [&](std::size_t step) {
      const std::vector<Decided> all = h_.decided(step);
      return std::any_of(all.begin(), all.end(), [&](const Decided& other) {
        return other.index == one.index && other.entry == one.entry && other.by == one.by;
      });
    };
    while (!is_decided(k)) ++k;
    const ServerId leader = h_.actor(k);
    std::vector<std::string> owners;
    std::vector<std::string> others;  // whose answers it counted
    for (ServerId i = 1; i <= servers(); ++i) {
      const bool has_counted = h_.server(k, leader).replica.match.of(i) >= one.index;
      if (had(k, i, one)) {
        owners.push_back(name_of(i));
      } else if (has_counted) {
        others.push_back(name_of(i));
      }
    }
    Citations cite = h_.citations();
    const std::string when = cite.step(k);
    add(cite,
        fmt::format(
            "{} treated the entry {}:n{} at index {} as decided in term {}, at {}: {} had it{}.",
            name_of(leader), one.entry[1].term, one.entry[1].writer, one.index, one.by, when,
            owners.empty() ? "nobody" : listed(owners),
            others.empty() ? "" : fmt::format("; it also counted {}", listed(others))));
  }

  void tell_incomplete_leader() {
    for (const ServerId i : leaders_at(h_, last())) {
      const int term = h_.server(last(), i).term;
      for (const Decided& one : decided_) {
        if (one.by >= term || had(last(), i, one)) continue;
        tell_decision(one);
        Citations none = h_.citations();
        add(none, fmt::format("{} leads term {} without it: its log is {}.", name_of(i), term,
                              log_of(log(i))));
        const Election* const election = h_.last_election(i);
        if (election == nullptr) return;
        sentences_.push_back(election_sentence(h_, *election));
        return tell_voters_with(*election, one);
      }
    }
  }
  // Those who had the entry when they voted for one who has not.
  void tell_voters_with(const Election& election, const Decided& one) {
    const ServerId i = election.leader;
    for (ServerId j = 1; j <= servers(); ++j) {
      if (j == i || !election.voters().contains(j)) continue;
      const std::size_t vote = election.ballot_of(j).cast;
      if (!had(vote - 1, j, one)) continue;
      Citations cite = h_.citations();
      const std::string when = cite.step(vote);
      add(cite,
          fmt::format("{} had the entry when it voted, at {}: its log was {}, and {}'s was {}.",
                      name_of(j), when, log_of(log(vote - 1, j)), name_of(i),
                      log_of(log(vote - 1, i))));
    }
  }

  void tell_lost_entry() {
    for (const Decided& one : decided_) {
      std::vector<std::string> owners;
      for (ServerId i = 1; i <= servers(); ++i) {
        if (had(last(), i, one)) owners.push_back(name_of(i));
      }
      if (static_cast<int>(owners.size()) >= servers() / 2 + 1) continue;
      tell_decision(one);
      for (ServerId i = 1; i <= servers(); ++i) tell_loss(i, one);
      Citations none = h_.citations();
      return add(none, fmt::format("In the end {} it, of {} servers.",
                                   owners.empty() ? "nobody has"
                                                  : fmt::format("only {} {}", listed(owners),
                                                                owners.size() > 1 ? "have" : "has"),
                                   servers()));
    }
  }
  void tell_loss(ServerId i, const Decided& one) {
    for (std::size_t k = last(); k > 0; --k) {
      if (had(k, i, one) || !had(k - 1, i, one)) continue;
      Citations cite = h_.citations();
      const std::string when = step_text(cite, k);
      return add(cite, fmt::format("{} lost it at {}.", name_of(i), when));
    }
  }

  void tell_divergence() {
    for (std::size_t k = 0; k < decided_.size(); ++k) {
      const Decided& one = decided_[k];
      for (std::size_t other = 0; other < k; ++other) {
        if (decided_[other].index != one.index || decided_[other].entry == one.entry) continue;
        tell_decision(decided_[other]);
        return tell_decision(one);
      }
      for (ServerId i = 1; i <= servers(); ++i) {
        const int commit = h_.server(last(), i).replica.commit;
        if (one.index > commit || had(last(), i, one)) continue;
        tell_decision(one);
        Citations none = h_.citations();
        return add(none,
                   fmt::format("{} counts {} as committed, but its log is only {}.", name_of(i),
                               count_text(static_cast<std::uint64_t>(commit), "entry", "entries"),
                               log_of(log(i))));
      }
    }
  }

  void tell_mismatch() {
    for (ServerId i = 1; i <= servers(); ++i) {
      for (ServerId j = 1; j < i; ++j) {
        for (int k = std::min(log(i).size(), log(j).size()); k > 0; --k) {
          const bool is_same_term = log(i)[k].term == log(j)[k].term;
          if (!is_same_term || log(i).first(k) == log(j).first(k)) continue;
          for (const ServerId one : {j, i}) tell_log(one);
          Citations none = h_.citations();
          return add(none, fmt::format("Both have an entry of term {} at index {}, but their logs "
                                       "differ up to that index.",
                                       log(i)[k].term, k));
        }
      }
    }
  }
  // "The log of n1 is [2:n1] since step 7, ReceiveAppend(...)."
  void tell_log(ServerId i) {
    std::size_t since = last();
    while (since > 1 && log(since - 1, i) == log(i)) --since;
    Citations cite = h_.citations();
    const std::string when = step_text(cite, since);
    add(cite, fmt::format("The log of {} has been {} since {}.", name_of(i), log_of(log(i)), when));
  }

  const History& h_;
  std::vector<Decided> decided_;
  Sentences sentences_;
};

}  // namespace

Sentences log_proof(const History& history, std::string_view property) {
  return Proof(history).run(property);
}

}  // namespace scrutineer::raft
