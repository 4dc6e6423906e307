// Why a trace ends in a trap, or in a loop, in words: what can follow, who waits for whom, what
// would end it, and which guard is off.
#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/liveness/course.h"
#include "checks/liveness/futures.h"
#include "checks/liveness/judges.h"
#include "model/kit/bounds.h"
#include "model/kit/orderly.h"
#include "model/kit/texts.h"
#include "traces/explain/wording.h"
#include "traces/kit/phrases.h"
#include "traces/text/amounts.h"

namespace scrutineer::served {
namespace {

constexpr std::size_t attempt_steps_max = 40;

class SequelProof {
 public:
  explicit SequelProof(const KitTrace& trace)
      : trace_(trace),
        settings_(as_assumed(trace.settings, question_of(trace))),
        machine_(*settings_.machine),
        sequel_(*trace.sequel),
        question_(question_of(trace)),
        orderly_(machine_, kit::terms_max),
        last_(trace.path.steps.size()),
        begin_(last_ - sequel_.round) {}

  std::vector<Sentence> sentences() && {
    if (!question_.is_of_end()) {
      of_trap();
      return std::move(proof_);
    }
    of_calm();
    of_round();
    of_absent();
    of_leader_without_quorum();
    of_new_terms();
    of_runaway();
    if (sequel_.terms_later == 0) of_refusals(state(last_), "", orderly_.heard(state(last_)));
    of_way_out();
    return std::move(proof_);
  }

 private:
  [[nodiscard]] const State& state(std::size_t k) const { return state_after(trace_.path, k); }
  [[nodiscard]] const Action& action(std::size_t step) const {
    return trace_.path.steps[step - 1].first;
  }
  void say(std::string text, std::vector<std::size_t> steps = {}) {
    std::erase(steps, 0);
    proof_.push_back({std::move(text), std::move(steps)});
  }

  void of_trap() {
    const State trap = after_losses(machine_, state(last_), sequel_);
    const CalmFuture future = calm_future(settings_, trap, question_);
    if (sequel_.losses() > 0) {
      const bool would_help =
          bounded_future(settings_, state(last_), question_, tried_states_max).way.has_value();
      say(fmt::format("{} in flight after step {} are lost{}.",
                      sequel_.loses_all ? "All messages" : "Some messages", last_,
                      would_help ? "; they could still have helped" : ""),
          {last_ + 1});
    }
    of_no_help(trap);
    const std::string_view unrepaired =
        question_.kind == LivenessKind::possible ? "" : " or is repaired";
    if (future.is_endless) {
      say(fmt::format("If nothing fails any more{}, the nodes can go on beyond the bounds; but in "
                      "whichever later terms they meet, {} does not become true.",
                      unrepaired, question_.goal),
          {last_ + sequel_.losses()});
      (void)kit::fault_in([&] { of_attempt(trap); });
      return;
    }
    const std::string following =
        future.states == 1
            ? "no other state can follow"
            : fmt::format("{}{} states can follow{}", future.is_whole ? "" : "more than ",
                          count_text(future.states), question_.bound_text());
    say(fmt::format("If nothing fails any more{}, {}; {} is true in none{}.", unrepaired, following,
                    question_.goal,
                    future.is_whole ? "" : " of the states that were checked again"),
        {last_ + sequel_.losses()});
    // What keeps everybody from acting now may pass; what does so in the end does not.
    if (question_.steps_max > 0) return;
    (void)kit::fault_in([&] {
      Path<Model> path{{machine_.with_faults_spent(trap), {}}};
      while (path.steps.size() < attempt_steps_max && takes_new_step(machine_, path, is_any)) {
      }
      of_ignored(machine_, path);
    });
    const bool goes_on = future.end && future.states > 1;
    of_refusals(future.end.value_or(trap), goes_on ? ", in the end" : "", ServerSet::all());
  }

  void of_no_help(const State& trap) {
    for (const Action& input : machine_.all_inputs()) {
      if (!machine_.kinds().is_no_help[input.kind] || !machine_.after(trap, input)) continue;
      return say(fmt::format("{} is possible, but it is declared no_help, so it does not count.",
                             describe(input, settings_)));
    }
  }

  static bool is_any(const Action&, const State&) { return true; }

  // Adds a step that may help and fits, unless the path has its action already.
  bool takes_new_step(const kit::Machine& machine, Path<Model>& path, const auto& fits) const {
    return extend(machine, path, [&](const Action& action, const State& next) {
      const auto is_same = [&](const auto& step) { return step.first == action; };
      return may_help(machine.kinds(), action.kind, question_) &&
             std::ranges::none_of(path.steps, is_same) && fits(action, next);
    });
  }

  // One attempt, after every repair and with every delivery, shows what all later ones lack.
  void of_attempt(const State& trap) {
    constexpr std::size_t steps_max = 16;
    const Settings wide = with_many_terms(settings_);
    const kit::Machine& machine = *wide.machine;
    const kit::ActionKinds& kinds = machine.kinds();
    const kit::Orderly terms(machine, kit::terms_max);
    Path<Model> path{{machine.with_faults_spent(moved(machine_, trap, machine)), {}}};
    const auto take = [&](const auto& fits) {
      return path.steps.size() < steps_max && takes_new_step(machine, path, fits);
    };
    while (take([&](const Action& action, const State&) { return kinds.is_fault(action.kind); })) {
    }
    const bool begins_term = take([&](const Action& action, const State& next) {
      if (!kinds.is_input(action.kind) || action.server == no_server) return false;
      const ServerSet own = ServerSet::only(action.server);
      return terms.latest_term(next, own) > terms.latest_term(end_of(path), own);
    });
    if (!begins_term) return;
    while (
        take([&](const Action& action, const State&) { return kinds.is_delivery(action.kind); })) {
    }
    std::vector<std::string> texts;
    ServerSet changed;
    for (std::size_t k = 0; k < path.steps.size(); ++k) {
      const auto& [action, after] = path.steps[k];
      texts.push_back(describe(action, wide));
      for (ServerId i = 1; i <= machine.bounds().servers; ++i) {
        if (state_after(path, k).node[at(i)] != after.node[at(i)]) changed.insert(i);
      }
    }
    say(fmt::format("One attempt goes like this: {}.", fmt::join(texts, "; ")));
    of_ignored(machine, path);
    for (ServerId i = 1; i <= machine.bounds().servers; ++i) {
      if (!changed.contains(i)) continue;
      say(fmt::format("After it: {}.", describe(*wide.rules, i, end_of(path).node[at(i)])));
    }
  }

  [[nodiscard]] std::string message_text(const kit::Protocol& rules, kit::Value message) const {
    return settings_.rulebook->phrases.message_after(trace_, rules, message);
  }

  // Names the first messages of an attempt that leave their receivers as they are. A copy of a
  // message that has changed its receiver in the trace is no news.
  void of_ignored(const kit::Machine& machine, const Path<Model>& attempt) {
    constexpr std::size_t named_max = 3;
    std::set<std::string> told;
    for (std::size_t k = 1; k <= last_; ++k) {
      if (state(k).node != state(k - 1).node) told.insert(describe(action(k), settings_));
    }
    std::set<std::pair<unsigned, ServerId>> named;  // one of each type for a receiver
    for (std::size_t k = 0; k < attempt.steps.size() && named.size() < named_max; ++k) {
      const auto& [step, after] = attempt.steps[k];
      const State& before = state_after(attempt, k);
      const ServerId i = machine.actor_of(step);
      if (!machine.kinds().is_delivery(step.kind) || i == no_server || before.node != after.node ||
          before.service != after.service || told.contains(kit::describe(machine, step))) {
        continue;
      }
      const kit::Protocol& rules = machine.protocol();
      const kit::Value node = before.node[at(i)];
      const auto sent = rules.turn(i, node, machine.events_of(before, step)[0].event).sent;
      if (!named.emplace(step.kind, i).second) continue;
      const std::string message = message_text(rules, step.message);
      const std::string view = kit::describe("", rules.node_fields(), node);
      say(sent.empty() ? fmt::format("n{} ignores {}, in the state{}.", i, message, view)
                       : fmt::format("n{} answers {} with {}, and stays in the state{}.", i,
                                     message, message_text(rules, sent[0]), view));
    }
  }

  // What nodes might do by themselves and cannot, with one example of each kind: "Timeout(n1) and 2
  // more of its kind, as it hears n2".
  void of_refusals(const State& here, std::string_view when, ServerSet nodes) {
    std::map<unsigned, std::vector<Action>> refused;  // by kind
    for (const Action& input : machine_.helpful_inputs()) {
      const bool is_asked = input.server == no_server || nodes.contains(input.server);
      const bool is_down =
          input.server != no_server && !machine_.protocol().is_up(here.node[at(input.server)]);
      if (!is_asked || is_down || conditions_of(settings_, here, input).is_enabled()) continue;
      refused[input.kind].push_back(input);
    }
    std::vector<std::string> texts;
    for (const auto& [kind, inputs] : refused) {
      const std::string more =
          inputs.size() > 1 ? fmt::format(" and {} more of its kind", inputs.size() - 1) : "";
      texts.push_back(fmt::format("{}{}, as {}", describe(inputs[0], settings_), more,
                                  conditions_of(settings_, here, inputs[0]).refusal()));
    }
    if (texts.empty() || !machine_.protocol().abilities().explains_refusals) return;
    say(fmt::format("Not possible{}: {}.", when, fmt::join(texts, "; ")));
  }

  void of_calm() {
    const std::size_t from = sequel_.calm_from;
    const std::size_t fault = last_fault(machine_, trace_.path, from);
    if (fault > 0) {
      say(fmt::format("Nothing fails any more after step {}, and nothing is repaired.", fault),
          {fault});
    }
    if (sequel_.chosen == no_server) return;
    say(fmt::format("{} the timer of n{} alone fires{}.",
                    from == 0 ? "From the beginning" : fmt::format("After step {}", from),
                    sequel_.chosen,
                    question_.assumes(Assumption::quiet)
                        ? ", and only when nothing to it or from it is left to deliver"
                        : ""),
        {from});
  }

  [[nodiscard]] bool has_rest() const {
    for (std::size_t k = begin_; k <= last_; ++k) {
      if (orderly_.is_at_rest(state(k))) return true;
    }
    return false;
  }

  void of_round() {
    const bool is_chance = question_.assumes(Assumption::chance);
    if (sequel_.round == 0) {
      say(fmt::format("Nothing more {}, and {} is not true.",
                      is_chance ? "happens" : "has to happen", question_.goal),
          {last_});
    } else {
      std::string text = round_text(sequel_, last_);
      text[0] = 'S';
      if (question_.assumes(Assumption::fast) && !has_rest()) {
        text += ". Some message is always in flight, so no timer gets its turn.";
      } else if (!is_chance) {
        text += sequel_.is_shortest ? ". No shorter round from there meets all assumptions."
                                    : ". It meets all assumptions; a shorter round may do so too.";
      } else if (question_.kind == LivenessKind::settles && sequel_.terms_later > 0) {
        text += ". Whatever else happens, the elections never end.";
      } else if (question_.kind == LivenessKind::settles) {
        text += fmt::format(
            ". No new term begins in them, and whatever else happens, {} does not stay true.",
            question_.goal);
      } else {
        text +=
            fmt::format(". Whatever else happens, {} never becomes true again.", question_.goal);
      }
      say(std::move(text), {begin_ + 1, last_});
    }
    if (!is_chance) say(fmt::format("Assumptions: {}.", question_.fairness.sentences()));
    const bool has_copies = machine_.bounds().network == kit::Network::duplicating;
    if (question_.assumes(Assumption::delivery) && has_copies && !state(last_).messages.empty()) {
      say("Every other message can arrive as well, again and again, without changing this.");
    }
  }

  void of_absent() {
    const State& end = state(last_);
    const ServerSet heard = orderly_.heard(end);
    for (ServerId i = 1; i <= machine_.bounds().servers; ++i) {
      if (!heard.contains(i)) {
        say(fmt::format("n{} is down, or nobody hears it, so it counts as down.", i), {last_});
      }
      for (ServerId j = i + 1; j <= machine_.bounds().servers && heard.contains(i); ++j) {
        const bool is_deaf = end.cut.contains(j, i);
        if (!heard.contains(j) || (!is_deaf && !end.cut.contains(i, j))) continue;
        say(is_deaf && end.cut.contains(i, j)
                ? fmt::format("n{} and n{} do not hear each other.", i, j)
                : fmt::format("n{} does not hear n{}.", is_deaf ? i : j, is_deaf ? j : i));
      }
    }
  }

  [[nodiscard]] bool keeps_hearing(ServerId hearer, ServerId heard) const {
    for (std::size_t k = begin_; k <= last_; ++k) {
      if (!machine_.is_up(state(k).node[at(hearer)]) ||
          machine_.heard_by(state(k), hearer) != heard)
        return false;
    }
    return true;
  }

  // Such a leader achieves nothing, but its signal keeps the others from replacing it.
  void of_leader_without_quorum() {
    const State& end = state(last_);
    const int servers = machine_.bounds().needs_suspicion ? machine_.bounds().servers : 0;
    for (ServerId i = 1; i <= servers; ++i) {
      const ServerSet company = machine_.company_of(end, i);
      std::vector<std::string> linked;
      std::vector<ServerId> hearers;
      for (ServerId j = 1; j <= servers; ++j) {
        if (j != i && company.contains(j)) linked.push_back(fmt::format("n{}", j));
        if (keeps_hearing(j, i)) hearers.push_back(j);
      }
      if (hearers.empty() || machine_.protocol().is_electable(end.node, i, company)) continue;
      say(fmt::format("n{} leads without a quorum: {}.", i,
                      linked.empty() ? "none of its links works both ways"
                                     : "it has a link both ways only with " + listed(linked)));
      for (const ServerId j : hearers) of_hearer(j, i);
    }
  }

  // Names the first message of the round that the node would answer otherwise without the signal.
  void of_hearer(ServerId hearer, ServerId heard) {
    const kit::Protocol& rules = machine_.protocol();
    const std::string text =
        fmt::format("n{} still hears n{}, so its timer never fires", hearer, heard);
    for (std::size_t k = begin_ + 1; k <= last_; ++k) {
      if (!machine_.kinds().is_delivery(action(k).kind) || machine_.actor_of(action(k)) != hearer)
        continue;
      kit::Event event = machine_.events_of(state(k - 1), action(k))[0].event;
      const kit::Value node = state(k - 1).node[at(hearer)];
      const auto sent = rules.turn(hearer, node, event).sent;
      event.hears = false;
      bool is_same = true;
      (void)kit::fault_in([&] { is_same = rules.turn(hearer, node, event).sent == sent; });
      if (is_same) continue;
      return say(fmt::format("{}, and it {} each {} (step {}).", text,
                             sent.empty() ? "ignores" : "refuses",
                             rules.types()[rules.envelope(action(k).message).type], k),
                 {k});
    }
    say(text + ".");
  }

  void of_new_terms() {
    std::vector<std::string> texts;
    std::vector<std::size_t> steps;
    for (std::size_t k = begin_ + 1; k <= last_; ++k) {
      if (terms_between(settings_, state(k - 1), state(k)) <= 0) continue;
      texts.push_back(fmt::format("{} at step {}", describe(action(k), settings_), k));
      steps.push_back(k);
    }
    if (steps.empty()) return;
    say(fmt::format("A new term begins with {}.", fmt::join(texts, ", and with ")),
        std::move(steps));
    for (std::size_t k = begin_ + 1; k <= last_ && machine_.bounds().needs_suspicion; ++k) {
      if (!Demands(machine_, question_).is_timeout(action(k))) continue;
      State linked = state(k - 1);
      linked.cut = {};
      const ServerId i = action(k).server;
      const ServerId unheard = machine_.heard_by(linked, i);
      if (unheard == no_server) continue;
      say(fmt::format("At step {0} n{1} has waited in vain for n{2}, a {3}. A message from n{2} "
                      "would have kept its timer from firing.",
                      k, i, unheard, machine_.protocol().signaller()),
          {k});
    }
  }

  void of_runaway() {
    const ServerSet ahead = running_away(orderly_, state(begin_), state(last_));
    if (ahead.is_empty()) return;
    const ServerSet heard = orderly_.heard(state(last_));
    std::vector<std::string> rising;
    std::vector<std::string> staying;
    for (ServerId i = 1; i <= machine_.bounds().servers; ++i) {
      const int term = orderly_.latest_term(state(last_), ServerSet::only(i));
      if (ahead.contains(i)) rising.push_back(fmt::format("n{}", i));
      if (ahead.contains(i) || !heard.contains(i)) continue;
      staying.push_back(fmt::format("n{} stays in term {}", i, term));
    }
    say(fmt::format("The term of {} runs away: it is further ahead after each round, while {}.",
                    fmt::join(rising, " and "), fmt::join(staying, " and ")),
        {last_});
  }

  // The fewest steps from any point of the loop to the goal.
  void of_way_out() {
    constexpr std::size_t states_max = 2000;
    if (question_.assumes(Assumption::chance)) return;
    const LivenessQuestion asked{LivenessKind::unrepaired, question_.goal};
    std::optional<std::pair<std::size_t, std::vector<Action>>> best;
    for (std::size_t k = begin_; k < std::max(last_, begin_ + 1); ++k) {
      const CalmFuture future =
          bounded_future(settings_, orderly_.without_unheard(state(k)), asked, states_max);
      const auto& way = future.way;
      if (way && (!best || way->size() < best->second.size())) best.emplace(k, *way);
    }
    if (!best || best->second.empty()) return;
    const auto& [after, way] = *best;
    std::vector<std::string> texts;
    for (const Action& one : way) texts.push_back(describe(one, settings_));
    std::string waiting;
    if (machine_.kinds().is_delivery(way.back().kind)) {
      const kit::Envelope envelope = machine_.protocol().envelope(way.back().message);
      waiting = fmt::format("n{} waits for n{}: ", envelope.to, envelope.from);
    }
    const std::string instead =
        after < last_ ? fmt::format("{} comes first", describe(action(after + 1), settings_))
                      : "no assumption makes that happen";
    say(fmt::format("{}{} would be true if {} were followed by {}. But {}.", waiting,
                    question_.goal, after == 0 ? "the first state" : fmt::format("step {}", after),
                    fmt::join(texts, ", "), instead),
        {after});
  }

  const KitTrace& trace_;
  Settings settings_;
  const kit::Machine& machine_;
  const Sequel& sequel_;
  LivenessQuestion question_;
  kit::Orderly orderly_;
  std::size_t last_, begin_;
  std::vector<Sentence> proof_;
};

// The same actions under other rules, as far as they are possible there.
KitTrace taken_again(const KitTrace& trace, const Settings& there) {
  KitTrace other = trace;
  other.settings = there;
  other.path = {{there.machine->initial(), {}}};
  for (const auto& step : trace.path.steps) {
    const std::string text = describe(step.first, trace.settings);
    const auto is_same = [&](const Action& action, const State&) {
      return describe(action, there) == text;
    };
    if (!extend(*there.machine, other.path, is_same)) break;
  }
  return other;
}

// Puts these rules right. Returns whether that makes it no counterexample; then the story says so.
bool add_repair(Story& story, const KitTrace& trace, const std::vector<BrokenRule>& rules,
                const RulePlaces& repair, const scrutineer::Settings& right) {
  scrutineer::Settings values = trace.settings.values;
  for (const std::size_t k : repair) {
    values.set(setting_named(values.table(), rules[k].key), right[rules[k].key]);
  }
  KitTrace other = taken_again(trace, with_values(trace.settings, values));
  const std::size_t legal = other.path.steps.size();
  Contrast contrast{
      names_text(rules, repair), std::min(legal + 1, trace.path.steps.size()), "", "", {}};
  if (legal < trace.path.steps.size()) {
    contrast.difference =
        fmt::format("With {}, step {} is not possible: {}.", repair_text(rules, repair), legal + 1,
                    describe(trace.path.steps[legal].first, trace.settings));
    contrast.consequence = "So this schedule does not lead there.";
  } else {
    const std::optional<Objection> objection = objection_to(other);
    if (!objection) return false;
    contrast.difference = fmt::format("With {}, the same steps are possible, but {}.",
                                      repair_text(rules, repair), objection->text);
    contrast.consequence = "So they are not a counterexample.";
    for (const Action& action : objection->way) {
      auto next = other.settings.machine->after(end_of(other.path), action);
      if (!next) break;
      other.path.steps.emplace_back(action, *std::move(next));
    }
  }
  other.sequel.reset();
  story.passing.push_back(tell(other));
  Explanation& explanation = story.explanation;
  std::vector<std::string> texts;
  for (const std::size_t k : repair) {
    texts.push_back(fmt::format("{}; the rule is: {}.", rules[k].state, rules[k].rule));
    explanation.blamed.push_back(rules[k].key);
  }
  explanation.broken_rule = {fmt::format("{}", fmt::join(texts, " ")), {}};
  for (const auto& step : other.path.steps)
    contrast.actions.push_back(describe(step.first, other.settings));
  explanation.contrast = std::move(contrast);
  return true;
}

}  // namespace

void explain_sequel(Story& story, const KitTrace& trace) {
  story.explanation.proof = SequelProof(trace).sentences();
  const Phrases& phrases = trace.settings.rulebook->phrases;
  const scrutineer::Settings& values = trace.settings.values;
  const scrutineer::Settings right = phrases.right(values);
  std::vector<BrokenRule> rules;
  RulePlaces all;
  for (const Setting& row : right.table()) {
    if (right.get(row) == values.get(row)) continue;
    all.push_back(rules.size());
    rules.push_back(phrases.broken(row, values, right));
  }
  const auto explains = [&](const RulePlaces& repair) {
    bool is_told = false;
    // No search has run the repaired rules, so they may fail. They then explain nothing.
    (void)kit::fault_in([&] { is_told = add_repair(story, trace, rules, repair, right); });
    return is_told;
  };
  for (const std::size_t k : all) {
    if (explains({k})) return;
  }
  if (all.size() > 1) (void)explains(all);
}

}  // namespace scrutineer::served
