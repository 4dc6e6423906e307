#include "traces/kit/quorums.h"

#include <algorithm>
#include <tuple>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace scrutineer::served {
namespace {

using voting::Timeline;

// The last step up to `k` at which a leader began to lead its term; 0 if it always has.
std::size_t leads_since(const Timeline& h, ServerId i, std::size_t k) {
  const std::size_t entered = h.term_since(i, k);
  while (k > entered && h.voter(k - 1, i).leads) --k;
  return k;
}

// The vote for this leader that server `i` had after step `k`. A crash inside a delivery may erase
// a vote before any state shows it, so that delivery is also tried to its end.
std::optional<voting::Vote> vote_after(const Timeline& h, std::size_t k, ServerId i,
                                       const Quorum& quorum) {
  voting::Vote vote{i, quorum.term, quorum.leader, h.vote_since(i, k)};
  if (vote.cast > 0 && h.voter(k, i).has_voted(vote.term, vote.candidate)) return vote;
  const kit::Machine& machine = h.machine();
  if (k == 0 || h.action(k).kind < machine.kinds().torn) return std::nullopt;
  kit::Action whole = h.action(k);
  whole.kind = machine.kinds().delivery_of(machine.envelope_of(whole.message).type);
  std::optional<kit::World> next;
  (void)kit::fault_in([&] { next = machine.after(h.world(k - 1), whole); });
  vote.cast = k;
  const bool has_voted =
      next && h.members().voter_in(next->node[at(i)]).has_voted(vote.term, vote.candidate);
  return has_voted ? std::optional(vote) : std::nullopt;
}

// "n3 (step 4), which had voted for it at step 3"
std::string heard_text(const Timeline& h, const Quorum& quorum, const Quorum::Heard& one,
                       Citations& cite) {
  const std::string who = fmt::format("n{} ({})", one.from, cite.step(one.delivered));
  const std::size_t sent = h.sent_at(one.delivered);
  if (one.vote) return fmt::format("{}, which voted for it at {}", who, cite.step(one.vote->cast));
  if (sent == 0 || !quorum.is_election) return who;
  const std::string text = fmt::format("{}, which sent that at {}", who, cite.step(sent));
  if (h.members().voted_for == nullptr) return text;
  const voting::Voter sender = h.voter(sent, one.from);
  if (sender.term != quorum.term) return fmt::format("{}, in term {}", text, sender.term);
  if (sender.voted_for == no_server) return text + ", with no vote cast";
  return fmt::format("{}, with its vote for {}", text, voting::name_of(sender.voted_for, one.from));
}

Sentence quorum_sentence(const Timeline& h, const Quorum& quorum) {
  Citations cite = h.citations();
  const std::string when = cite.step(quorum.step);
  std::vector<std::string> parts;
  for (const Quorum::Heard& one : quorum.heard) parts.push_back(heard_text(h, quorum, one, cite));
  const std::string heard = fmt::format(
      "had heard from {}", fmt::join(parts, parts.size() > 2 ? "; from " : ", and from "));
  if (!quorum.is_election) {
    const std::string start = quorum.since == 0 ? "the start" : cite.step(quorum.since);
    return cite.sentence(fmt::format("n{} has led term {} since {}. Between then and {}, it {}{}.",
                                     quorum.leader, quorum.term, start, when, heard,
                                     parts.empty() ? "nobody" : ""));
  }
  const std::string text =
      fmt::format("n{} became leader of term {} at {}", quorum.leader, quorum.term, when);
  if (!parts.empty()) return cite.sentence(fmt::format("{}. It {}.", text, heard));
  bool has_heard_before = false;
  for (std::size_t k = 1; k <= quorum.since; ++k) {
    has_heard_before |= h.is_delivery(k) && h.actor(k) == quorum.leader;
  }
  return cite.sentence(fmt::format("{}, {}, without having heard from anybody{}.", text,
                                   h.text(quorum.step),
                                   has_heard_before ? " since it entered that term" : ""));
}

// The servers that a quorum's leader had heard from, or only those whose votes it had.
std::vector<ServerId> others_in(const Quorum& quorum, bool only_voters) {
  std::vector<ServerId> others;
  for (const Quorum::Heard& one : quorum.heard) {
    if (one.vote || !only_voters) others.push_back(one.from);
  }
  std::ranges::sort(others);
  return others;
}

std::optional<Sentence> apart_sentence(const Timeline& h, const Quorum& a, const Quorum& b,
                                       bool only_voters) {
  ServerSet seen;
  std::vector<std::string> texts;
  for (const Quorum* quorum : {&a, &b}) {
    std::vector<std::string> names;
    if (seen.contains(quorum->leader)) return std::nullopt;
    seen.insert(quorum->leader);
    for (const ServerId i : others_in(*quorum, only_voters)) {
      if (seen.contains(i)) return std::nullopt;
      seen.insert(i);
      names.push_back(voting::name_of(i));
    }
    texts.push_back(names.empty() ? "nobody else" : listed(names));
  }
  const std::string what = only_voters ? fmt::format("a vote of term {}", a.term) : "heard";
  const std::string text =
      seen.size() == 2
          ? fmt::format("Neither n{} nor n{} had {} from another server", a.leader, b.leader, what)
          : fmt::format("n{} had {} from {}, and n{} from {}", a.leader, what, texts[0], b.leader,
                        texts[1]);
  const std::string majority =
      h.machine().protocol().has_own_quorums()
          ? ""
          : fmt::format(" ({})", voting::majority_text(h.machine().bounds().servers));
  return Sentence{fmt::format("{}: the two quorums do not meet{}.", text, majority), {}};
}

std::optional<voting::Vote> vote_in(const Quorum& quorum, ServerId i) {
  if (i == quorum.leader) return quorum.own_vote;
  const auto found = std::ranges::find(quorum.heard, i, &Quorum::Heard::from);
  return found == quorum.heard.end() ? std::nullopt : found->vote;
}

std::optional<Sentence> pair_sentence(const Timeline& h, const Quorum& a, const Quorum& b) {
  if (auto apart = apart_sentence(h, a, b, false)) return apart;
  const bool are_rivals = a.is_election && b.is_election && a.term == b.term;
  if (!are_rivals || a.leader == b.leader || h.members().voted_for == nullptr) return std::nullopt;
  for (ServerId i = 1; i <= h.machine().bounds().servers; ++i) {
    const auto first = vote_in(a, i);
    const auto second = vote_in(b, i);
    if (first && second) return double_vote_sentence(h, *first, *second);
  }
  return apart_sentence(h, a, b, true);
}

// The quorum behind step `k` of server `i`; nothing unless it leads after that step.
std::optional<Quorum> quorum_at(const Timeline& h, ServerId i, std::size_t k) {
  if (!h.members().has_leaders() || i == no_server || !h.voter(k, i).leads) return std::nullopt;
  const std::size_t elected = leads_since(h, i, k);
  Quorum quorum{i, h.voter(k, i).term, k, elected == k, elected};
  if (quorum.is_election) quorum.since = std::min(h.term_since(i, k), k - 1);
  for (std::size_t step = quorum.since; step <= k; ++step) {
    if (quorum.is_election && !quorum.own_vote) quorum.own_vote = vote_after(h, step, i, quorum);
    if (step == quorum.since || !h.is_delivery(step) || h.actor(step) != i) continue;
    Quorum::Heard one{h.machine().envelope_of(h.action(step).message).from, step, {}};
    if (one.from == i || one.from == no_server) continue;
    if (quorum.is_election) one.vote = vote_after(h, h.sent_at(step), one.from, quorum);
    const auto known = std::ranges::find(quorum.heard, one.from, &Quorum::Heard::from);
    if (known == quorum.heard.end()) {
      quorum.heard.push_back(one);
    } else if (!known->vote) {
      *known = one;
    }
  }
  return quorum;
}

// The quorum that last made `i` a leader; nothing unless a step did, and it leads in the end.
std::optional<Quorum> last_election(const Timeline& h, ServerId i) {
  if (!h.members().has_leaders() || !h.voter(h.length(), i).leads) return std::nullopt;
  const std::size_t elected = leads_since(h, i, h.length());
  return elected == 0 ? std::nullopt : quorum_at(h, i, elected);
}

std::vector<Sentence> quorum_sentences(const Timeline& h, std::vector<Quorum> quorums) {
  const auto key = [](const Quorum& one) {
    return std::tuple(one.is_election, one.step, one.leader);
  };
  std::ranges::sort(quorums, {}, key);
  const auto is_same = [&](const Quorum& a, const Quorum& b) { return key(a) == key(b); };
  quorums.erase(std::unique(quorums.begin(), quorums.end(), is_same), quorums.end());
  std::vector<Sentence> sentences;
  for (const Quorum& one : quorums) sentences.push_back(quorum_sentence(h, one));
  for (std::size_t later = quorums.size(); later-- > 0;) {
    for (std::size_t k = 0; k < later; ++k) {
      auto pair = pair_sentence(h, quorums[k], quorums[later]);
      if (!pair) continue;
      sentences.push_back(*std::move(pair));
      return sentences;
    }
  }
  return sentences;
}

}  // namespace

// That is a vote which the step takes back within its term.
bool QuorumProof::takes_last_change(ServerId i, const kit::FieldPlace* member) {
  if (!is_on_ || member != timeline_.members().voted_for) return false;
  const std::size_t last = timeline_.length();
  const voting::Voter before = timeline_.voter(last - 1, i);
  const voting::Voter after = timeline_.voter(last, i);
  const std::size_t cast = timeline_.vote_since(i, last - 1);
  if (before.voted_for == no_server || before.term != after.term || cast == 0) return false;
  lost_votes_ = lost_vote_sentences(timeline_, i);
  if (after.voted_for == no_server) return true;
  lost_votes_ = {double_vote_sentence(timeline_, {i, before.term, before.voted_for, cast},
                                      {i, after.term, after.voted_for, last})};
  return true;
}

bool QuorumProof::takes_record(ServerId i, std::size_t k) {
  const auto quorum = is_on_ ? quorum_at(timeline_, i, k) : std::nullopt;
  if (quorum) quorums_.push_back(*quorum);
  return quorum && quorum->is_election && timeline_.machine().protocol().record_name() == "elected";
}

bool QuorumProof::takes_members(ServerId i, const std::vector<const kit::FieldPlace*>& members,
                                std::size_t k) {
  if (!is_on_) return false;
  const voting::Members& known = timeline_.members();
  const bool has_role = std::ranges::count(members, known.role) > 0;
  const bool has_others = std::ranges::any_of(
      members, [&](const kit::FieldPlace* one) { return one != known.role && one != known.term; });
  std::optional<Quorum> quorum;
  if (has_role) quorum = last_election(timeline_, i);
  if (!quorum && has_others && timeline_.is_delivery(k)) quorum = quorum_at(timeline_, i, k);
  if (quorum) quorums_.push_back(*quorum);
  return !has_others && (quorum || (!has_role && !lost_votes_.empty()));
}

void QuorumProof::note_decision(std::size_t k) {
  const auto quorum = is_on_ ? quorum_at(timeline_, timeline_.actor(k), k) : std::nullopt;
  if (quorum) quorums_.push_back(*quorum);
}

bool QuorumProof::has_one_of(ServerId leader) const {
  return std::ranges::count(quorums_, leader, &Quorum::leader) > 0;
}

std::vector<Sentence> QuorumProof::sentences() const {
  std::vector<Sentence> all = quorum_sentences(timeline_, quorums_);
  all.insert(all.end(), lost_votes_.begin(), lost_votes_.end());
  return all;
}

}  // namespace scrutineer::served
