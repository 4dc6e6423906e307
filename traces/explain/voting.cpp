#include "traces/explain/voting.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "model/user_text.h"

namespace scrutineer::voting {

Members::Members(const kit::Protocol& protocol) {
  using kit::FieldKind;
  for (const kit::FieldPlace& field : protocol.node_fields()) {
    const bool is_count = field.kind == FieldKind::term || field.kind == FieldKind::number;
    if (field.name == "role" && std::ranges::any_of(field.words, is_leader_word)) role = &field;
    if (field.name == "term" && is_count) term = &field;
    if (field.name == "voted_for" && field.kind == FieldKind::server) voted_for = &field;
  }
}

Voter Members::voter_in(kit::Value node) const {
  return {is_leader_word(role->words[role->number_in(node)]),
          static_cast<int>(term->number_in(node)),
          voted_for == nullptr ? no_server : static_cast<ServerId>(voted_for->number_in(node))};
}

Timeline::Timeline(const kit::Machine& machine, const WorldPath& path,
                   const std::vector<std::size_t>& numbers)
    : machine_(machine),
      path_(path),
      numbers_(numbers),
      members_(machine.protocol()),
      sent_at_(sending_steps(machine, path)) {}

std::size_t Timeline::term_since(ServerId i, std::size_t k) const {
  const int term = voter(k, i).term;
  while (k > 0 && voter(k - 1, i).term == term) --k;
  return k;
}

std::size_t Timeline::vote_since(ServerId i, std::size_t k) const {
  const Voter now = voter(k, i);
  while (k > 0 && voter(k - 1, i).has_voted(now.term, now.voted_for)) --k;
  return k;
}

std::string name_of(ServerId i) { return fmt::format("n{}", i); }

std::string name_of(ServerId i, ServerId self) { return i == self ? "itself" : name_of(i); }

std::string majority_text(int servers) {
  return fmt::format("a majority of {} is {}", counted(servers, "server"), servers / 2 + 1);
}

std::optional<std::size_t> find_loss(const Timeline& h, const Vote& vote, std::size_t last) {
  const bool is_torn = vote.cast > 0 && h.action(vote.cast).kind >= h.machine().kinds().torn;
  for (std::size_t k = vote.cast + (is_torn ? 0 : 1); k <= last; ++k) {
    if (!h.voter(k, vote.voter).stands_behind(vote.term, vote.candidate)) return k;
  }
  return std::nullopt;
}

std::string loss_clause(const Timeline& h, const Vote& vote, std::size_t k, Citations& cite) {
  const Voter before = h.voter(k - 1, vote.voter);
  const Voter after = h.voter(k, vote.voter);
  const bool is_lowered = after.term < before.term;
  const std::string when = cite.step(k);
  if (k == vote.cast) {
    return fmt::format("it crashed inside {}, after it had answered and before it stored its vote",
                       when);
  }
  if (h.action(k).kind == h.machine().kinds().crash) {
    if (!is_lowered) return fmt::format("its crash at {} erased its vote", when);
    return fmt::format("its crash at {} took it back from term {} to term {}", when, before.term,
                       after.term);
  }
  if (h.is_heartbeat(k)) {
    const std::string heartbeat =
        fmt::format("the heartbeat of term {} that it received at {}", after.term, when);
    if (!is_lowered) return heartbeat + " erased its vote";
    return fmt::format("{} took it back from term {}{}", heartbeat, before.term,
                       after.term == vote.term ? ", without its vote" : "");
  }
  if (after.voted_for == no_server || is_lowered) {
    return fmt::format("it forgot its vote at {}, {}", when, h.text(k));
  }
  return fmt::format("it gave its vote to {} at {}, although its vote still stood",
                     name_of(after.voted_for, vote.voter), when);
}

Sentence double_vote_sentence(const Timeline& h, Vote first, Vote second) {
  if (second.cast < first.cast) std::swap(first, second);
  const ServerId i = first.voter;
  Citations cite = h.citations();
  std::string text =
      fmt::format("{} voted twice in term {}: at {} for {}, at {} for {}", name_of(i), first.term,
                  cite.step(first.cast), name_of(first.candidate, i), cite.step(second.cast),
                  name_of(second.candidate, i));
  const auto loss = find_loss(h, first, second.cast);
  if (loss == second.cast) {
    text += ", although its first vote still stood";
  } else if (loss) {
    text += ", because " + loss_clause(h, first, *loss, cite);
    if (h.voter(*loss, i).term < first.term) {
      text += fmt::format(", so term {} was new to it again", first.term);
    }
  }
  return cite.sentence(text + ".");
}

std::vector<Sentence> lost_vote_sentences(const Timeline& h, ServerId i) {
  const std::size_t last = h.length();
  const Voter before = h.voter(last - 1, i);
  const Vote vote{i, before.term, before.voted_for, h.vote_since(i, last - 1)};
  Citations cite = h.citations();
  std::vector<Sentence> sentences = {
      cite.sentence(fmt::format("{} voted for {} in term {} at {}.", name_of(i),
                                name_of(vote.candidate, i), vote.term, cite.step(vote.cast)))};
  const auto loss = find_loss(h, vote, last);
  if (!loss) return sentences;
  const bool is_free = h.voter(last, i).voted_for == no_server;
  std::string clause = loss_clause(h, vote, *loss, cite);
  clause[0] = static_cast<char>(clause[0] - 'a' + 'A');
  const std::string once_more =
      is_free ? fmt::format(", so it can vote again in term {}", vote.term) : "";
  sentences.push_back(cite.sentence(fmt::format("{}{}.", clause, once_more)));
  return sentences;
}

}  // namespace scrutineer::voting
