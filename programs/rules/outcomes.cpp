// Translates the answer of a node program into an outcome of the kit.
#include "programs/rules/announcements.h"
#include "programs/rules/commits.h"
#include "programs/rules/rules.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "model/user_text.h"

namespace scrutineer::node {
namespace {

// Ignores the number of further choices, which may differ between variants with the same result.
std::uint64_t effect_without_choices(Answer answer) {
  answer.choices = {};
  return effect_of(answer);
}

}  // namespace

kit::Outcome Rules::impossible() {
  kit::Outcome outcome;
  outcome.is_possible = false;
  return outcome;
}

void Rules::require_words(const Transition& transition, AddWords add) const {
  const Answer& answer = *transition.answer;
  if (answer.is_unsupported) throw kit::RuleFault(printable(answer.fault));
  const std::string who = environment().name_of(transition.server);
  if (!answer.fault.empty()) {
    throw kit::RuleFault(fmt::format("{} answers {}, but {}", who,
                                     quoted_line(transition.request.line()),
                                     printable(answer.fault)));
  }
  thread_local Vocabulary more;
  more = words_;
  (more.*add)(transition, bounds_.cluster);
  std::string fault = fault_of_exchange(transition, environment());
  if (more.calls.size() > Vocabulary::calls_max) {
    fault = fmt::format(
        "its calls have more than {} names; accepted: names that are used again, "
        "such as a thread's",
        Vocabulary::calls_max);
  }
  if (!fault.empty()) {
    nlohmann::json shown = defined_part(answer, program_->dialect);
    shown.erase("state");
    throw kit::RuleFault(fmt::format("{} answers {} with {}, but {}", who,
                                     quoted_line(transition.request.line()),
                                     quoted_line(text_of_json(shown)), fault));
  }
  if (more == words_) return;
  const std::lock_guard lock(needed_->mutex);
  (needed_->words.*add)(transition, bounds_.cluster);
  throw kit::RuleFault(
      "the step brings a name that the node program has not used before; only a search can go on");
}

// In most starts, the threads reach the same state in any order. Their preemptions would only
// lengthen each trace (see `begins_down`), so we use them only if one changes the result.
bool Rules::asks_for_choices_of_start(const Transition& start, Choices& known) const {
  constexpr kit::StepVariant delay = kit::StepVariant::delay;
  const std::size_t count = std::min(start.answer->choices[delay], choices_max(delay));
  if (count <= known.of_start || !bounds_.cluster.allows(delay) || !program_->is_live() ||
      !program_->dialect.has_events) {
    return false;
  }
  const std::uint64_t usual = effect_without_choices(*start.answer);
  for (Request other = start.request; ++other.choice <= count;) {
    const Answer& answer = *program_->transition_for(nullptr, other)->answer;
    if (answer.state && effect_without_choices(answer) == usual) continue;
    const std::lock_guard lock(needed_->mutex);
    std::size_t& most = needed_->words.choices[delay].of_start;
    most = std::max(most, count);
    known.of_start = count;
    return true;
  }
  return false;
}

kit::ValueEditor Rules::viewed(const Answer& answer) const {
  kit::ValueEditor node;
  for (std::size_t k = 0; k < members_.size(); ++k) {
    std::uint64_t number = answer.shown(members_[k]);
    if (node_[k].kind == kit::FieldKind::term) number = answer.term;
    if (node_[k].kind == kit::FieldKind::server) number = at(answer.voted_for);
    if (node_[k].kind == kit::FieldKind::choice) {
      number = static_cast<std::uint64_t>(std::ranges::find(roles_, answer.role) - roles_.begin());
    }
    node.set(node_[k], number);
  }
  return node;
}

std::optional<kit::Value> Rules::value_showing(ServerId party, const Answer& answer,
                                               bool runs) const {
  if (party == no_server) return service_->value_after({.request = {}, .answer = &answer});
  if (std::ranges::count(roles_, answer.role) == 0) return std::nullopt;
  return viewed(answer).set(up(), runs ? 1 : 0).value();
}

kit::Value Rules::with_pending(kit::ValueEditor node, const Pending& pending) const {
  calls_.write(node_, pending, node);
  return node.value();
}

void Rules::add_calls(const Transition& transition, std::size_t count, Pending& pending) const {
  pending.slots.resize(calls_.slots());
  for (const Sent& one : std::span(transition.answer->sent).first(count)) {
    if (one.to == no_server) calls_.send(pending, one);
  }
}

void Rules::add_sent(const Transition& transition, std::size_t count, kit::Outcome& outcome) const {
  for (const Sent& one : std::span(transition.answer->sent).first(count)) {
    if (one.to == no_server) continue;
    const auto type = std::ranges::find(types_, one.type) - types_.begin();
    const std::array<std::uint64_t, 5> numbers = {static_cast<std::uint64_t>(type), one.term,
                                                  at(transition.server), at(one.to), one.body};
    outcome.sent.push_back(kit::value_of(message_, numbers));
  }
  const std::lock_guard lock(sending_);
  sent_.insert(outcome.sent.begin(), outcome.sent.end());
}

// A node that has panicked keeps its view, and never moves again.
kit::Outcome Rules::outcome_of(const Transition& transition, kit::Value node,
                               Pending pending) const {
  const Answer& answer = *transition.answer;
  kit::Outcome outcome;
  if (answer.panic) {
    outcome.node = kit::ValueEditor(node).set(panic(), 1).set(up(), 1).set(hidden(), 0).value();
    return outcome;
  }
  if (!answer.exit.empty())
    return ended(transition, answer.sent.size(), answer.disk, node, pending);
  if (answer.due.empty()) pending.overdue = 0;
  add_calls(transition, answer.sent.size(), pending);
  outcome.node = with_pending(viewed(answer).set(hidden(), transition.local), pending);
  outcome.node = with_announced(outcome.node, node, leads(outcome.node));
  if (words_.keeps_announced && !answer.sent.empty() && !leads(outcome.node)) {
    const Ballot told =
        ballot_announced_by(answer.text, transition.server, ballot_in(outcome.node));
    outcome.node = kit::ValueEditor(outcome.node).set(*announced_field(), told.number()).value();
  }
  add_sent(transition, answer.sent.size(), outcome);
  for (unsigned k = 0; k < records() && leads(outcome.node) && !bounds_.has_any_term; ++k) {
    if (at(term_of_record(k)) == answer.term) outcome.records = 1U << k;
  }
  if (!mark_.empty() && !bounds_.has_any_term) add_decided(answer, node, outcome);
  return outcome;
}

// Marks the entries that the step commits.
void Rules::add_decided(const Answer& answer, kit::Value node, kit::Outcome& outcome) const {
  const Answer* const before = answer_in(node);
  const bool keeps_leading =
      before != nullptr && leads(node) && leads(outcome.node) && before->term == answer.term;
  const auto log_in = [&](const Answer& one) {
    return LogView{log_of(one.log, words_.is_literal), one.log_start, one.commit};
  };
  const auto mark = [&](const LogEntry& one, std::uint64_t index) {
    outcome.marks.push_back(kit::value_of(mark_, std::array{one.entry, index, answer.term}));
  };
  for_each_new_commit(before == nullptr ? LogView() : log_in(*before), log_in(answer),
                      keeps_leading, mark);
}

kit::Outcome Rules::gone_down(ServerId me, kit::Value node, std::uint64_t disk,
                              Pending pending) const {
  const Transition* const start =
      program_->transition_for(nullptr, {Request::Kind::start, me, disk});
  if (start == nullptr) return impossible();
  require_words(*start);
  kit::Outcome outcome;
  kit::ValueEditor down =
      start->answer->leaves_it_up() ? viewed(*start->answer) : kit::ValueEditor(node);
  calls_.crash(pending);
  outcome.node = with_pending(down.set(up(), 0).set(hidden(), disk), pending);
  outcome.node = with_announced(outcome.node, node, false);
  return outcome;
}

// Returns the outcome if the node goes down inside the step, after sending `sent` messages.
kit::Outcome Rules::ended(const Transition& transition, std::size_t sent, std::uint64_t disk,
                          kit::Value node, Pending pending) const {
  add_calls(transition, sent, pending);
  kit::Outcome outcome =
      gone_down(transition.server, with_announced(node, node, sent > 0), disk, pending);
  if (!bounds_.cluster.are_messages_lost_in_crash()) add_sent(transition, sent, outcome);
  return outcome;
}

// The kit has only one initial state. So if the first start has variants, the node begins down, and
// the start becomes a step.
bool Rules::begins_down(const Answer& first) const {
  return std::ranges::any_of(kit::step_variants, [&](kit::StepVariant one) {
    const bool counts = one != kit::StepVariant::delay || words_.choices[one].of_start > 0;
    return counts && first.choices[one] > 0 && bounds_.cluster.allows(one);
  });
}

kit::Outcome Rules::begin(ServerId i) const {
  if (service_) require_words(*program_->transition_for(nullptr, first_request(no_server)));
  const Transition& first = *program_->transition_for(nullptr, first_request(i));
  require_words(first);
  if (is_beyond_terms(*first.answer)) {
    throw kit::RuleFault(fmt::format("n{} starts in term {}, and max_term is {}", i,
                                     first.answer->term, bounds_.max_term));
  }
  if (is_beyond_entries(*first.answer)) {
    throw kit::RuleFault(fmt::format("n{} starts with a log of {}, and max_entries is {}", i,
                                     log_length(*first.answer), bounds_.max_entries));
  }
  return begins_down(*first.answer) ? gone_down(i, 0, 0, {}) : outcome_of(first, 0, {});
}

}  // namespace scrutineer::node
