#include "checks/liveness/term_classes.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "model/kit/condition.h"
#include "model/kit/texts.h"

namespace scrutineer::served {
namespace {

using kit::Weather;

constexpr std::string_view looks_far_text = "a rule looks too many terms ahead";

std::string depends_on_width(const std::string& what) {
  return what + " depends on the exact width of a far gap between terms";
}

// Holds what happens in a plain state against what happens where one far gap is wider.
class GapCheck {
 public:
  GapCheck(const Settings& settings, const kit::Orderly& own, const LivenessQuestion& question)
      : own_(own),
        wide_(with_many_terms(settings)),
        machine_(*wide_.machine),
        rules_(*wide_.rules),
        gaps_(machine_, own.gaps().widths()),
        goal_(goal_of(wide_, question)),
        inputs_(machine_.all_inputs()) {
    for (ServerId i = 1; i <= rules_.servers() && machine_.bounds().max_crashes > 0; ++i) {
      inputs_.insert(inputs_.end(), {{machine_.kinds().crash, i}, {machine_.kinds().restart, i}});
    }
  }

  // A turn reads one node, one message and the services, so most states bring nothing new.
  void look_at(const State& plain, Weather weather) {
    const ServerSet parts = own_.parts(plain, weather);
    const kit::StateTerms terms = own_.gaps().terms_of(plain, parts);
    const kit::Protocol& own = own_.machine().protocol();
    if (terms.all != 1 && terms.latest() + own.terms_ahead() > own.extent().terms) {
      throw NarrowGaps(std::string(looks_far_text), own.extent().terms < room());
    }
    far_ = own_.gaps().far_gaps(terms);
    if (far_ == 0) return;
    latest_ = terms.latest();
    std::optional<State> wide;
    const auto state = [&]() -> const State& {
      return wide ? *wide : wide.emplace(moved(own_.machine(), plain, machine_));
    };
    const auto is_new = [&](ServerId i, kit::Value message) {
      const auto& [first, second, third] = plain.service;
      const std::uint64_t where = std::uint64_t{far_} << 8U | at(i);
      return turns_.insert({where, plain.node[at(i)], message, first, second, third}).second;
    };
    for (ServerId i = 1; i <= machine_.bounds().servers; ++i) {
      if (!parts.contains(i) || !is_new(i, ~kit::Value{0})) continue;
      for (const Action& input : inputs_) {
        if (input.server == i || input.server == no_server) compare_turns(state(), input, i);
      }
    }
    for (const kit::Value message : plain.messages) {
      const kit::Envelope envelope = own_.machine().envelope_of(message);
      if (!is_new(envelope.to, message)) continue;
      const kit::Value same = moved(own.message_fields(), message, rules_.message_fields());
      compare_turns(state(), {machine_.kinds().delivery_of(envelope.type), no_server, same},
                    envelope.to);
    }
    State nodes;
    std::tie(nodes.node, nodes.service, nodes.cut) = std::tie(plain.node, plain.service, plain.cut);
    nodes.records[0] = far_;
    if (clusters_.insert(nodes).second) compare_sights(state(), parts);
  }

 private:
  [[nodiscard]] int room() const { return rules_.extent().terms; }
  // Unlike a goal, a rule cannot look beyond the last term.
  [[nodiscard]] int last_with_room() const { return room() - rules_.terms_ahead(); }

  // Nothing where the handler fails. History does not count.
  [[nodiscard]] std::optional<kit::Outcome> turn(ServerId i, kit::Value node,
                                                 const kit::Event& event) const {
    kit::Outcome outcome;
    if (kit::fault_in([&] { outcome = rules_.turn(i, node, event); })) return std::nullopt;
    if (!outcome.is_possible) {
      outcome = {};
      outcome.is_possible = false;
    }
    outcome.records = 0;
    outcome.marks.clear();
    return outcome;
  }

  void compare_turns(const State& state, const Action& action, ServerId i) const {
    for (auto [node, event] : machine_.events_of(state, action)) {
      if (node != i) continue;
      compare_turn(i, state.node[at(i)], event);
      if (event.kind != kit::Event::Kind::delivery) continue;
      event.hears = !event.hears;
      if (rules_.listens(rules_.envelope(event.message).type)) {
        compare_turn(i, state.node[at(i)], event);
      }
    }
  }

  void compare_turn(ServerId i, kit::Value node, const kit::Event& event) const {
    const std::optional<kit::Outcome> outcome = turn(i, node, event);
    if (!outcome) return;  // the search meets a failure itself, if any run does
    const int service = machine_.service_in({i, event});
    const auto of_service =
        service < 0 ? std::span<const kit::FieldPlace>() : rules_.services()[at(service)].fields;
    const auto compare = [&](int gap, int by) {
      const auto later = [&](int term) { return term < gap ? term : term + by; };
      const auto widen = [&](kit::Value& message) {
        const unsigned type = rules_.envelope(message).type;
        message = with_terms(rules_.message_fields(), message, later, type);
      };
      kit::Event other = event;
      if (event.kind == kit::Event::Kind::delivery) widen(other.message);
      other.service = with_terms(of_service, event.service, later);
      kit::Outcome expected = *outcome;
      if (expected.is_possible) {
        expected.node = with_terms(rules_.node_fields(), expected.node, later);
        expected.service = with_terms(of_service, expected.service, later);
        std::ranges::for_each(expected.sent, widen);
      }
      const auto found = turn(i, with_terms(rules_.node_fields(), node, later), other);
      if (found == expected) return;
      const bool are_steps = found && found->is_possible && expected.is_possible;
      const kit::FieldPlace* const member =
          are_steps ? first_difference(rules_.node_fields(), found->node, expected.node) : nullptr;
      throw NarrowGaps(depends_on_width(describe_turn(rules_, i, node, event, member)));
    };
    // A rule that looks k terms ahead cannot tell gaps apart that are wider than k. One that counts
    // its way across a gap looks further with each width, until there is no room to follow it.
    const int period = rules_.term_period();
    for (const int gap : kit::terms_in(far_)) {
      for (int by = period; by < rules_.terms_ahead() + period; by += period) {
        const int ahead = rules_.terms_ahead();
        if (latest_ + by > last_with_room()) {
          if (ahead <= 2) break;
          throw NarrowGaps(std::string(looks_far_text));
        }
        compare(gap, by);
        if (rules_.terms_ahead() == ahead || latest_ + by < last_with_room()) continue;
        throw NarrowGaps(depends_on_width(describe_turn(rules_, i, node, event, nullptr)));
      }
    }
  }

  // Nobody knows how far a goal looks, so the first states are tried with every width.
  void compare_sights(const State& state, ServerSet parts) const {
    constexpr std::size_t tried_in_full = 500;
    const bool has_goal = goal_.holds(state);
    const int period = rules_.term_period();
    const int ahead = clusters_.size() <= tried_in_full ? room() : rules_.terms_ahead();
    const kit::StateTerms terms = gaps_.terms_of(state, parts);
    for (const int gap : kit::terms_in(far_)) {
      for (int by = period; by < ahead + period && latest_ + by <= room(); by += period) {
        const State other = gaps_.widened(state, parts, gap, by);
        if (goal_.holds(other) != has_goal) {
          const bool is_first = gap == std::countr_zero(terms.all - 1) && (terms.live & 1U) == 0;
          if (is_first) refuse_named_term();
          throw NarrowGaps(depends_on_width(fmt::format("the goal {}", goal_.name)));
        }
        if (latest_ + by <= last_with_room()) compare_hearing(state, other, parts);
      }
    }
  }

  void compare_hearing(const State& state, const State& other, ServerSet parts) const {
    for (ServerId i = 1; i <= rules_.servers(); ++i) {
      if (!parts.contains(i) || !rules_.is_up(state.node[at(i)])) continue;
      if (machine_.heard_by(other, i) == machine_.heard_by(state, i)) continue;
      throw NarrowGaps(
          depends_on_width(fmt::format("whom {} hears", describe(rules_, i, state.node[at(i)]))));
    }
  }

  using Turn = std::array<std::uint64_t, 3 + kit::services_max>;

  const kit::Orderly& own_;
  Settings wide_;
  const kit::Machine& machine_;
  const kit::Protocol& rules_;
  kit::TermGaps gaps_;
  Property<kit::Cluster> goal_;
  std::vector<Action> inputs_;
  StateIndex<Turn> turns_;
  StateIndex<State> clusters_;
  kit::TermSet far_ = 0;  // these two are of the state that is looked at
  int latest_ = 0;
};

}  // namespace

TermClasses::TermClasses(Settings settings, const LivenessQuestion& question, int span,
                         kit::GapWidths widths)
    : settings_(std::move(settings)),
      question_(question),
      machine_(settings_.machine->remembering()),
      rules_(machine_, span, widths),
      goal_(goal_of(settings_, question)) {}

State TermClasses::class_of(const kit::Machine& from, const State& state, Weather weather) const {
  return rules_.plain(moved(from, state, machine()), weather);
}

// Nodes that have run away begin terms for ever. These are no new elections if the nodes behind
// them have the goal by themselves.
TermClasses::From TermClasses::from(const State& plain, Weather weather) const {
  const ServerSet parts = rules_.parts(plain, weather);
  const kit::StateTerms terms = rules_.gaps().terms_of(plain, parts);
  for (const int gap : kit::terms_in(may_run_away() ? rules_.gaps().far_gaps(terms) : 0)) {
    ServerSet ahead;
    ServerSet behind;
    for (ServerId i = 1; i <= machine().bounds().servers; ++i) {
      if (!parts.contains(i)) continue;
      (rules_.latest_term(plain, ServerSet::only(i)) < gap ? behind : ahead).insert(i);
    }
    if (ahead.is_empty() || behind.is_empty()) continue;
    if (!has_goal(rules_.without(plain, ahead))) continue;
    return {plain, weather, terms, behind, rules_.latest_term(plain, behind)};
  }
  return {plain, weather, terms, parts, rules_.latest_term(plain, parts)};
}

void TermClasses::take(const From& from, const State& after, Step& step) const {
  const kit::TermGaps& gaps = rules_.gaps();
  State& next = step.plain = after;
  rules_.strip(next, from.weather);
  const ServerSet parts = rules_.parts(next, from.weather);
  const kit::StateTerms terms = gaps.terms_of(next, parts);
  const kit::TermSet unknown = gaps.narrowed_gaps(from.terms, terms);
  step.rise = may_run_away() ? rise_of(from, next, terms) : Rise::none;
  const std::optional<State> whole = unknown == 0 ? std::nullopt : std::optional(next);
  step.wider.clear();
  step.begins_term = from.weather == Weather::calm && after.node != from.plain.node &&
                     rules_.latest_term(after, from.counted) > from.latest;
  const kit::StateTerms plain_terms = gaps.narrowed(terms);
  step.is_shift = plain_terms.all != terms.all;
  if (step.is_shift) next = gaps.narrowed(std::move(next), parts, terms);
  step.is_beyond = is_beyond(from, plain_terms);
  if (!whole || step.is_beyond) return;
  // Somebody goes on from an old term. Within the bound on the lag, its gap has to be exact.
  if (!may_run_away() && gaps.widths().old <= rules_.terms()) {
    throw NarrowGaps("a node takes up a term that all have left behind");
  }
  step.is_beyond = !may_run_away() || !add_wider(*whole, unknown, step);
}

// A trace may end with more terms in flight than the bound allows. They can still be delivered.
bool TermClasses::is_beyond(const From& from, const kit::StateTerms& plain) const {
  const bool has_fewer = may_run_away() && plain.latest() <= from.terms.latest() &&
                         std::popcount(plain.live) <= std::popcount(from.terms.live);
  return !has_fewer && rules_.is_beyond(plain);
}

TermClasses::Rise TermClasses::rise_of(const From& from, const State& next,
                                       const kit::StateTerms& terms) const {
  if (terms.latest() > from.terms.latest()) return Rise::other;
  Rise rise = Rise::none;
  for (ServerId i = 1; i <= machine().bounds().servers; ++i) {
    const ServerSet own = ServerSet::only(i);
    const int by = rules_.latest_term(next, own) - rules_.latest_term(from.plain, own);
    if (by < 0) return Rise::other;
    if (by > 0) rise = Rise::from_behind;
  }
  return rise;
}

// Returns whether all ends of the fork have room.
bool TermClasses::add_wider(const State& next, kit::TermSet gaps, Step& step) const {
  const ServerSet parts = rules_.parts(next, Weather::calm);
  const kit::Protocol& protocol = machine().protocol();
  const int period = protocol.term_period();
  std::vector<State> all = {next};
  std::vector<int> places = kit::terms_in(gaps);
  std::reverse(places.begin(), places.end());  // so that the lower ones keep their names
  for (const int gap : places) {
    for (std::size_t k = 0, count = all.size(); k < count; ++k) {
      const int latest = rules_.gaps().terms_of(all[k], parts).latest();
      for (int by = period; by < rules_.gaps().widths().live + period - 1; by += period) {
        if (latest + by > protocol.extent().terms) return false;
        all.push_back(rules_.gaps().widened(all[k], parts, gap, by));
      }
    }
  }
  for (State& one : all) {
    one = rules_.gaps().narrowed(std::move(one), parts);
    if (rules_.is_beyond(one, Weather::calm)) return false;
    if (one != step.plain) step.wider.push_back(std::move(one));
  }
  return true;
}

std::optional<StopReason> TermClasses::require_alike(const Graph& states, Weather weather,
                                                     const Effort* effort) const {
  GapCheck check(settings_, rules_, question_);
  for (StepGraph::Node k = 0; k < states.size(); ++k) {
    const bool is_due = effort != nullptr && k % 4096 == 4095;
    if (const auto stop = is_due ? effort->is_over() : std::nullopt) return stop;
    check.look_at(states.state(k), weather);
  }
  return std::nullopt;
}

std::vector<bool> restless_states(const FoundGraph& calm) {
  std::vector<bool> all;
  for (StepGraph::Node k = 0; k < calm.size(); ++k) {
    all.push_back(!calm.has_goal()[k] ||
                  std::ranges::any_of(calm.graph().steps(k), &StepGraph::Step::is_marked));
  }
  return all;
}

std::vector<bool> never_settling(const FoundGraph& calm, const ForkedGraph& forked,
                                 bool is_recurring) {
  std::vector<bool> hopes = calm.has_goal();
  if (!is_recurring) {
    hopes = forked.surely_leading_to(restless_states(calm));
    hopes.flip();
  }
  for (StepGraph::Node k = 0; k < calm.size(); ++k) hopes[k] = hopes[k] || calm.is_at_bound()[k];
  hopes = forked.all().leading_to(hopes);
  hopes.flip();
  return hopes;
}

void ForkList::add(StepGraph::Node from, const TermClasses::Step& step, StepGraph::Step marks,
                   TermClasses::Graph::Expansion& found) {
  found.step(step.plain, marks);
  for (const State& end : step.wider) found.reach(end);
  using Rise = TermClasses::Rise;
  const bool is_fork = !step.wider.empty();
  if (is_fork) forks_.push_back({from, marks, step});
  if (step.rise == Rise::other || (is_fork && step.rise == Rise::none)) {
    setbacks_.emplace_back(from, marks.task);
  }
}

ForkedGraph ForkList::of(const TermClasses::Graph& states) const {
  ForkedGraph::Forks all;
  for (const Fork& fork : forks_) {
    StepGraph::Step step = fork.marks;
    step.to = states.number(fork.step.plain);
    for (const State& end : fork.step.wider) all[{fork.from, step}].push_back(states.number(end));
  }
  return {states.graph(), std::move(all), setbacks_};
}

}  // namespace scrutineer::served
