#include "traces/proofs/timeline.h"

#include <algorithm>

#include <fmt/format.h>

#include "model/user_text.h"

namespace scrutineer::proofs {

const Ballot* Election::support_of(ServerId voter) const {
  const Ballot* found = nullptr;
  for (const Ballot& one : ballots) {
    const bool is_open = found == nullptr || found->kind == Ballot::Kind::answer;
    if (is_open && one.voter == voter && one.supports(term)) found = &one;
  }
  return found;
}

ServerSet Election::voters() const {
  ServerSet voters;
  for (const Ballot& one : ballots) {
    if (one.supports(term)) voters.insert(one.voter);
  }
  return voters;
}

Timeline::Timeline(const Catalogue& catalogue, const kit::Machine& machine, const WorldPath& path,
                   const std::vector<std::size_t>& numbers)
    : catalogue_(catalogue),
      machine_(machine),
      path_(path),
      numbers_(numbers),
      sent_at_(sending_steps(machine, path)) {
  using kit::FieldKind;
  for (const kit::FieldPlace& field : machine.protocol().node_fields()) {
    const bool is_count = field.kind == FieldKind::term || field.kind == FieldKind::number;
    if (field.name == "role" && std::ranges::any_of(field.words, is_leader_word)) role_ = &field;
    if (field.name == "term" && is_count) term_ = &field;
    if (field.name == "voted_for" && field.kind == FieldKind::server) voted_for_ = &field;
  }
}

const kit::FieldPlace* Timeline::member(std::string_view name) const {
  const auto fields = machine_.protocol().node_fields();
  const auto found = std::ranges::find_if(
      fields, [&](const kit::FieldPlace& one) { return one.name == name || one.member == name; });
  return found == fields.end() ? nullptr : &*found;
}

bool Timeline::counts_all() const {
  return !machine_.protocol().has_own_quorums() && member("members") == nullptr;
}

// Without a term, or without a role that can lead, nobody leads here.
Voter Timeline::voter_in(kit::Value node) const {
  const auto number = [&](const kit::FieldPlace* field) {
    return field == nullptr ? 0 : static_cast<int>(field->number_in(node));
  };
  const std::string_view role = role_ == nullptr ? "server" : role_->words[at(number(role_))];
  return {role, term_ != nullptr && is_leader_word(role) && machine_.protocol().is_up(node),
          number(term_), number(voted_for_)};
}

kit::Value Timeline::sending_node(std::size_t k, ServerId i) const {
  if (k == 0 || action(k).kind < machine_.kinds().torn || !is_crash(k)) return node(k, i);
  kit::Action whole = action(k);
  whole.kind = machine_.kinds().delivery_of(machine_.envelope_of(whole.message).type);
  std::optional<kit::World> next;
  (void)kit::fault_in([&] { next = machine_.after(world(k - 1), whole); });
  return next ? next->node[at(i)] : node(k, i);
}

std::vector<ServerId> Timeline::leaders(std::size_t k) const {
  std::vector<ServerId> all;
  for (ServerId i = 1; i <= servers(); ++i) {
    if (leads(k, i)) all.push_back(i);
  }
  return all;
}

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

// A message to a service is from its node to itself.
ServerId Timeline::sender_to(ServerId i, std::size_t k) const {
  if (k == 0 || !is_delivery(k)) return no_server;
  const kit::Envelope envelope = machine_.envelope_of(action(k).message);
  return envelope.to == i && envelope.from != i ? envelope.from : no_server;
}

Voter Timeline::sender(std::size_t k) const {
  return voter_in(sending_node(sent_at(k), machine_.envelope_of(action(k).message).from));
}

int Timeline::message_term(std::size_t k) const {
  const auto fields = machine_.protocol().message_fields();
  const auto term = std::ranges::find(fields, "term", &kit::FieldPlace::name);
  const std::uint64_t named = term == fields.end() ? 0 : term->number_in(action(k).message);
  return named > 0 ? static_cast<int>(named) : sender(k).term;
}

std::vector<std::size_t> Timeline::heeded(ServerId i, std::size_t first, std::size_t last) const {
  std::vector<std::size_t> steps;
  for (std::size_t k = first + 1; k <= last; ++k) {
    if (sender_to(i, k) != no_server && node(k, i) != node(k - 1, i)) steps.push_back(k);
  }
  return steps;
}

std::string Timeline::new_line_of(std::size_t k) const {
  const std::string line = k == 0 ? "" : catalogue_.place_of_step(name(k));
  return !line.empty() && placed_.insert(action(k).kind).second ? " (" + line + ")" : "";
}

std::string Timeline::step_and_cause(std::size_t k, Citations& cite) const {
  if (k == 0) return cite.step(k);
  if (!is_delivery(k) || is_crash(k)) return fmt::format("{}, {}", step_and_line(k, cite), text(k));
  const kit::Envelope way = machine_.envelope_of(action(k).message);
  std::string words = fmt::format("{}, on {}, which n{} sent at {}", step_and_line(k, cite),
                                  message_text(k), way.from, cite.step(sent_at(k)));
  const int term = voter(k - 1, way.to).term;
  if (message_term(k) >= term) return words;
  return fmt::format("{} in term {}, although n{} had reached term {} before it arrived", words,
                     message_term(k), way.to, term);
}

std::string Timeline::noun(std::size_t k) const {
  return std::string(machine_.protocol().types()[machine_.envelope_of(action(k).message).type]);
}

bool Timeline::is_elected_at(ServerId i, std::size_t k) const {
  return leads(k, i) && (k == 0 || !leads(k - 1, i) || term_since(i, k) == k);
}

std::vector<Election> Timeline::elections() const {
  std::vector<Election> all;
  for (std::size_t k = 0; k <= length(); ++k) {
    for (ServerId i = 1; i <= servers(); ++i) {
      if (is_elected_at(i, k)) all.push_back(election_of(i, k));
    }
  }
  return all;
}

Election Timeline::election_of(ServerId i, std::size_t k) const {
  while (!is_elected_at(i, k)) --k;
  Election election{k, i, voter(k, i).term, k > 0 && leads(k - 1, i)};
  if (k > 0) election.ballots = ballots(election);
  return election;
}

Ballot Timeline::ballot_in(std::size_t k) const {
  const kit::Envelope way = machine_.envelope_of(action(k).message);
  const Voter from = sender(k);
  Ballot ballot{shows_votes() ? Ballot::Kind::message : Ballot::Kind::answer, way.from, from.term,
                sent_at(k), k};
  for (std::size_t step = 1; step <= ballot.cast && shows_votes(); ++step) {
    if (sender_to(way.from, step) == way.to) ballot.kind = Ballot::Kind::denial;
  }
  if (from.voted_for != way.to) return ballot;
  ballot.kind = Ballot::Kind::vote;
  const bool is_stored = voter(ballot.cast, way.from).has_voted(from.term, way.to);
  if (is_stored) ballot.cast = vote_since(way.from, ballot.cast);
  return ballot;
}

// Returns whether the message is not the one with which its sender gave the vote, but a later one
// such as a health check.
bool Timeline::only_follows_vote(const Ballot& ballot) const {
  if (ballot.kind != Ballot::Kind::vote || ballot.cast == 0) return false;
  const std::vector<kit::Value> sent =
      sent_by(machine_, world(ballot.cast - 1), action(ballot.cast));
  return !sent.empty() && std::ranges::count(sent, action(ballot.counted).message) == 0;
}

// With a majority of its own term, nothing else that the leader has heard matters. Without one, the
// votes of its earlier terms may.
std::vector<Ballot> Timeline::ballots(const Election& election) const {
  const ServerId i = election.leader;
  const std::size_t entered = term_since(i, election.step);
  Election found = election;
  std::size_t k = election.step;  // a crash may have taken the term back since its own vote
  while (k > 0 && !voter(k, i).has_voted(election.term, i)) --k;
  if (voter(k, i).has_voted(election.term, i)) {
    k = vote_since(i, k);
    found.ballots.push_back({Ballot::Kind::vote, i, election.term, k, k});
  } else if (!election.has_led_on &&
             (voter(entered, i).role != voter(0, i).role || !shows_votes())) {
    found.ballots.push_back({Ballot::Kind::candidacy, i, election.term, entered, entered});
  }
  std::vector<Ballot> later;
  for (const std::size_t step : heeded(i, std::min(entered, election.step - 1), election.step)) {
    const Ballot one = ballot_in(step);
    (only_follows_vote(one) ? later : found.ballots).push_back(one);
  }
  // Such a message shows a vote that has not arrived, but it does not repeat one.
  for (const Ballot& one : later) {
    const auto is_same = [&](const Ballot& other) {
      return other.voter == one.voter && other.cast == one.cast;
    };
    if (std::ranges::none_of(found.ballots, is_same)) found.ballots.push_back(one);
  }
  // A vote of this term may also have come early, or to a set that had its voter already.
  for (std::size_t step = 1; step <= election.step; ++step) {
    if (sender_to(i, step) == no_server || found.support_of(sender_to(i, step))) continue;
    const Ballot other = ballot_in(step);
    if (other.kind == Ballot::Kind::vote && other.supports(election.term))
      found.ballots.push_back(other);
  }
  std::vector<Ballot> all;
  if (is_majority(found.voters().size())) {
    std::ranges::copy_if(found.ballots, std::back_inserter(all),
                         [&](const Ballot& one) { return &one == found.support_of(one.voter); });
    return all;
  }
  for (const std::size_t step : heeded(i, 0, std::max<std::size_t>(entered, 1) - 1)) {
    const Ballot old = ballot_in(step);
    if (old.supports(voter(step, i).term) && old.term < election.term && counts_all() &&
        found.support_of(old.voter) == nullptr) {
      all.push_back(old);
    }
  }
  all.insert(all.end(), found.ballots.begin(), found.ballots.end());
  return all;
}

std::string name_of(ServerId i, ServerId self) {
  return i == self ? "itself" : fmt::format("n{}", i);
}

std::string names_of(const std::vector<ServerId>& servers) {
  std::vector<std::string> names;
  for (const ServerId i : servers) names.push_back(name_of(i));
  return listed(names);
}

std::string majority_text(int servers) {
  return fmt::format("a majority of {} is {}", counted(servers, "server"), servers / 2 + 1);
}

}  // namespace scrutineer::proofs
