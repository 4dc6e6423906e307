#include "traces/raft/history.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/raft/setting_table.h"
#include "traces/explain/trial.h"

namespace scrutineer::raft {
namespace {

bool is_valid(const Ballot& ballot, int term) {
  return ballot.is_vote && ballot.is_granted && ballot.term == term;
}

// Whether an answer was counted. Where the set already had the voter nothing shows it, but a vote
// of the present term is then as good as counted, and better than an old one of the same voter.
bool is_counted(const Guards& guards, const Server& before, const Server& after, const Message& m) {
  if (before.role != Role::leader && after.role == Role::leader) return true;
  if (after.votes.size() > before.votes.size()) return true;
  const bool is_known =
      guards.count_voters_once && before.votes.contains(m.from) && !before.removed.contains(m.from);
  const bool is_collecting = before.role == Role::candidate ||
                             (before.role == Role::follower && !guards.recheck_before_leading);
  return is_known && is_collecting && m.granted && m.term == before.term;
}

}  // namespace

ServerSet Election::voters() const {
  ServerSet voters;
  for (const Ballot& ballot : ballots) {
    if (is_valid(ballot, term)) voters.insert(ballot.voter);
  }
  return voters;
}

const Ballot& Election::ballot_of(ServerId voter) const {
  return *std::find_if(ballots.begin(), ballots.end(), [&](const Ballot& ballot) {
    return ballot.voter == voter && is_valid(ballot, term);
  });
}

History::History(const served::Settings& settings, const WorldPath& path,
                 const std::vector<std::size_t>& numbers)
    : Timeline(*settings.machine, path, numbers),
      settings_(settings_of(settings.values)),
      codec_(settings.rules->extent()),
      members_(path.steps.size() + 1),
      ballots_(servers_max + 1) {
  for (std::size_t k = 0; k <= length(); ++k) {
    for (ServerId i = 1; i <= settings_.servers; ++i) {
      const bool is_new = k == 0 || world(k).node[at(i)] != world(k - 1).node[at(i)];
      members_[k][at(i)] = is_new ? codec_.member(world(k).node[at(i)]) : members_[k - 1][at(i)];
    }
  }
  for (std::size_t k = 1; k <= length(); ++k) follow(k);
}

void History::follow(std::size_t k) {
  const ServerId i = actor(k);
  if (i == no_server) return forget_lost_votes(k);  // those of the servers that a repair stops
  const Server& b = server(k - 1, i);
  const Server& a = server(k, i);
  const bool stands = a.term > b.term && a.voted_for == i;
  const bool asks_first = a.role == Role::pre_candidate && is(k, "Timeout");
  const bool is_new = stands || asks_first;
  if (is_new && settings_.guards.clear_votes) {
    ballots_[at(i)].clear();
  } else if (is(k, "ReceiveVote") || is(k, "ReceivePreVote")) {
    const Message m = message(k);
    if (is_new || is_counted(settings_.guards, b, a, m)) {
      const bool is_vote = m.type == MessageType::vote;
      count(i, {m.from, m.term, m.granted, sent_at(k), k, a.term, b.role, is_vote});
    }
  }
  if (is_new) count(i, {i, a.term, true, k, k, a.term, b.role, stands});
  const bool leads_on = b.role == Role::leader && a.term > b.term;
  if (a.role == Role::leader && (b.role != Role::leader || leads_on)) {
    elections_.push_back({k, i, a.term, is(k, "Timeout"), leads_on ? b.term : 0, ballots(i)});
  }
  if (a.votes.is_empty()) ballots_[at(i)].clear();
}

void History::forget_lost_votes(std::size_t k) {
  for (ServerId i = 1; i <= settings_.servers; ++i) {
    if (server(k, i).votes.is_empty()) ballots_[at(i)].clear();
  }
}

// A set of voters holds the ballot of a voter that is worth most; a counter holds all.
void History::count(ServerId candidate, const Ballot& ballot) {
  auto& counted = ballots_[at(candidate)];
  if (settings_.guards.count_voters_once) {
    const auto same = std::find_if(counted.begin(), counted.end(),
                                   [&](const Ballot& b) { return b.voter == ballot.voter; });
    if (same != counted.end()) {
      if (is_valid(*same, ballot.counted_in)) return;
      counted.erase(same);
    }
  } else if (static_cast<int>(counted.size()) >= settings_.servers) {
    return;
  }
  counted.push_back(ballot);
}

const Election* History::first_election(ServerId leader, int term) const {
  const auto found = std::find_if(elections_.begin(), elections_.end(), [&](const Election& e) {
    return e.leader == leader && e.term == term;
  });
  return found == elections_.end() ? nullptr : &*found;
}

const Election* History::last_election(ServerId leader) const {
  const auto found = std::find_if(elections_.rbegin(), elections_.rend(),
                                  [&](const Election& e) { return e.leader == leader; });
  return found == elections_.rend() ? nullptr : &*found;
}

int disputed_term(const History& h, std::size_t k) {
  for (int t = 1; t <= h.settings().max_term; ++t) {
    int elected = 0;
    for (ServerId i = 1; i <= h.settings().servers; ++i) elected += h.was_elected(k, i, t) ? 1 : 0;
    if (elected > 1) return t;
  }
  return 0;
}

std::vector<ServerId> leaders_at(const History& h, std::size_t k) {
  std::vector<ServerId> leaders;
  for (ServerId i = 1; i <= h.settings().servers; ++i) {
    if (h.server(k, i).role == Role::leader) leaders.push_back(i);
  }
  return leaders;
}

bool stands_behind(const History& h, std::size_t k, ServerId j, ServerId leader) {
  return h.voter(k, j).stands_behind(h.server(k, leader).term, leader);
}

namespace {

// The ballots that stand for one vote: equal but for when they were counted.
struct Item {
  Ballot ballot;
  std::vector<std::size_t> counted;
};

// What was counted as a vote.
enum class Answer { vote, denial, pre_vote };

Answer answer_of(const Ballot& ballot) {
  if (!ballot.is_vote) return Answer::pre_vote;
  return ballot.is_granted ? Answer::vote : Answer::denial;
}

std::vector<Item> items_of(const Election& election, Answer answer) {
  std::vector<Item> items;
  for (const Ballot& ballot : election.ballots) {
    if (answer_of(ballot) != answer) continue;
    const auto same = std::find_if(items.begin(), items.end(), [&](const Item& item) {
      return item.ballot.voter == ballot.voter && item.ballot.cast == ballot.cast;
    });
    if (same == items.end()) {
      items.push_back({ballot, {ballot.counted}});
    } else {
      same->counted.push_back(ballot.counted);
    }
  }
  std::stable_sort(items.begin(), items.end(),
                   [](const Item& a, const Item& b) { return a.ballot.cast < b.ballot.cast; });
  return items;
}

std::string items_text(const std::vector<Item>& items, int term, Citations& cite) {
  std::vector<std::string> texts;
  for (const Item& item : items) {
    std::string text =
        fmt::format("{} ({}", name_of(item.ballot.voter), cite.step(item.ballot.cast));
    if (item.ballot.term != term) text += fmt::format(", in term {}", item.ballot.term);
    if (item.counted.size() > 1) text += ", counted at " + cite.steps(item.counted);
    texts.push_back(text + ")");
  }
  return listed(texts);
}

std::string ballots_text(const Election& e, Citations& cite) {
  const bool is_alone = e.ballots.size() == 1 && e.voters().contains(e.leader);
  if (is_alone) {
    const std::size_t cast = e.ballots[0].cast;
    return cast == e.step ? "its own vote alone"
                          : fmt::format("its own vote alone ({})", cite.step(cast));
  }
  std::vector<std::string> texts;
  const auto add = [&](Answer answer, std::string_view one, std::string_view several) {
    const std::vector<Item> items = items_of(e, answer);
    if (items.empty()) return;
    texts.push_back(fmt::format("the {} of {}", items.size() == 1 ? one : several,
                                items_text(items, e.term, cite)));
  };
  add(Answer::vote, "vote", "votes");
  add(Answer::denial, "denial", "denials");
  add(Answer::pre_vote, "answer to its pre-vote", "answers to its pre-vote");
  return fmt::format("{}", fmt::join(texts, " and "));
}

// ", a candidate of term 2 since step 2"
std::string standing_text(const History& h, const Election& e, const Ballot& ballot,
                          Citations& cite) {
  const std::size_t since = h.term_since(e.leader, ballot.counted - 1);
  std::string text = fmt::format("it was a {} of term {} by then", role_name(ballot.counted_as),
                                 ballot.counted_in);
  if (since > 0) text += fmt::format(" (since {})", cite.step(since));
  return text;
}

// Votes counted in their own term, but still held in another.
std::optional<Sentence> kept_sentence(const History& h, const Election& e) {
  Citations cite = h.citations();
  std::vector<std::string> kept;
  for (const Ballot& b : e.ballots) {
    if (b.term == e.term || b.counted_in != b.term) continue;
    kept.push_back(b.voter == e.leader
                       ? fmt::format("its own vote of term {} ({})", b.term, cite.step(b.cast))
                       : fmt::format("the vote of {} that it had counted in term {} ({})",
                                     name_of(b.voter), b.term, cite.step(b.counted)));
  }
  if (kept.empty()) return std::nullopt;
  const std::size_t since = h.term_since(e.leader, e.step);
  return cite.sentence(fmt::format("{} entered term {} at {} and still had {}.", name_of(e.leader),
                                   e.term, cite.step(since), listed(kept)));
}

Sentence wrong_term_sentence(const History& h, const Election& e, const Ballot& b) {
  Citations cite = h.citations();
  const std::string when = cite.step(b.counted);
  return cite.sentence(
      fmt::format("At {} {} counted the vote that {} had given it in term {} ({}), although {}.",
                  when, name_of(e.leader), name_of(b.voter), b.term, cite.step(b.cast),
                  standing_text(h, e, b, cite)));
}

// "n1 denied n3 its vote at step 5, having voted for itself at step 1; at step 6 n3 counted ..."
Sentence denial_sentence(const History& h, const Election& e, const Ballot& b) {
  Citations cite = h.citations();
  const Server& voter = h.server(b.cast, b.voter);
  const Message request = h.message(b.cast);
  std::string reason =
      fmt::format("being in term {} when the request was for term {}", voter.term, request.term);
  if (request.term == voter.term && voter.voted_for != no_server) {
    reason = fmt::format("having voted for {} at {}", name_of(voter.voted_for, b.voter),
                         cite.step(h.vote_since(b.voter, b.cast)));
  }
  return cite.sentence(
      fmt::format("{} denied {} its vote at {}, {}, but {} counted the denial as a vote at {}.",
                  name_of(b.voter), name_of(e.leader), cite.step(b.cast), reason, name_of(e.leader),
                  cite.step(b.counted)));
}

Sentence pre_vote_sentence(const History& h, const Election& e, const Ballot& b) {
  Citations cite = h.citations();
  const std::string when = cite.step(b.cast);
  return cite.sentence(fmt::format(
      "At {} {} only answered that it would vote for {}, but {} counted that as a vote at {}.",
      when, name_of(b.voter), name_of(e.leader), name_of(e.leader), cite.step(b.counted)));
}

Sentence repeat_sentence(const History& h, const Election& e, const Item& item) {
  Citations cite = h.citations();
  const std::size_t times = item.counted.size();
  return cite.sentence(
      fmt::format("{} voted once, at {}, but {} counted that vote {}, at {}.",
                  name_of(item.ballot.voter), cite.step(item.ballot.cast), name_of(e.leader),
                  times == 2 ? std::string("twice") : fmt::format("{} times", times),
                  cite.steps(item.counted)));
}

}  // namespace

bool lacks_majority(const Settings& settings, const Election& election) {
  return election.led_before == 0 && election.voters().size() < settings.servers / 2 + 1;
}

Sentence election_sentence(const History& h, const Election& e) {
  Citations cite = h.citations();
  if (e.led_before > 0) {
    return cite.sentence(
        fmt::format("{} already led term {}, and kept leading in term {} at {}, although nobody "
                    "elected it for that term.",
                    name_of(e.leader), e.led_before, e.term, cite.step(e.step)));
  }
  const std::string how = e.is_by_timeout ? "by its timeout at" : "at";
  const std::string when = cite.step(e.step);
  return cite.sentence(fmt::format("{} became leader of term {} {} {} with {}.", name_of(e.leader),
                                   e.term, how, when, ballots_text(e, cite)));
}

std::vector<Sentence> bad_vote_sentences(const History& h, const Election& e) {
  std::vector<Sentence> sentences;
  if (auto kept = kept_sentence(h, e)) sentences.push_back(*std::move(kept));
  for (const Answer answer : {Answer::vote, Answer::denial, Answer::pre_vote}) {
    for (const Item& item : items_of(e, answer)) {
      const Ballot& b = item.ballot;
      const bool is_wrong_term = b.term != e.term && b.counted_in != b.term;
      if (is_wrong_term && answer == Answer::vote) {
        sentences.push_back(wrong_term_sentence(h, e, b));
      }
      if (answer == Answer::denial) sentences.push_back(denial_sentence(h, e, b));
      if (answer == Answer::pre_vote) sentences.push_back(pre_vote_sentence(h, e, b));
      if (item.counted.size() > 1) sentences.push_back(repeat_sentence(h, e, item));
    }
  }
  if (sentences.empty()) return sentences;
  Citations cite = h.citations();
  sentences.push_back(cite.sentence(fmt::format("So {} led with {}, and {}.", name_of(e.leader),
                                                counted(e.voters().size(), "valid vote"),
                                                majority_text(h.settings().servers))));
  return sentences;
}

Sentence too_few_sentence(const History& h, const std::vector<const Election*>& elections) {
  Citations cite = h.citations();
  const int votes = static_cast<int>(elections[0]->ballots.size());
  const Settings& settings = h.settings();
  const bool is_pair = elections.size() == 2;
  const bool is_apart =
      is_pair && (elections[0]->voters().mask() & elections[1]->voters().mask()) == 0;
  const std::string apart = is_apart ? ", and their voters have no server in common" : "";
  if (votes >= quorum_size(settings)) {
    return cite.sentence(fmt::format("The quorum rule asks for {} of {}, but a majority is {}{}.",
                                     counted(quorum_size(settings), "vote"),
                                     counted(settings.servers, "server"), settings.servers / 2 + 1,
                                     apart));
  }
  const std::string who =
      is_pair ? "Neither waited" : name_of(elections[0]->leader) + " did not wait";
  return cite.sentence(
      fmt::format("{} for a quorum: {}{}.", who, majority_text(settings.servers), apart));
}

}  // namespace scrutineer::raft
