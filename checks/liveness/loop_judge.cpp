// The judge of loops: the last steps of a trace can be taken again and again, each time some terms
// later; whatever is demanded is done in them, or is not possible at some point; and the goal is
// missed.
//
// In a network that duplicates, a loop that had to list every delivery would be long and say
// little: most copies change no node. So a message counts as delivered if there is a point in the
// loop where it changes no node, or does just what the step there does; and if the same is true of
// the answers to it. A message that is left for later grows old with each round, so it is judged as
// an old one.
//
// With fast messages a round may also end with wider gaps between its terms, if none is narrower.
// Such a round is taken again with real terms, and judged each time.
#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>

#include "checks/liveness/course.h"
#include "checks/liveness/futures.h"
#include "checks/liveness/judges.h"
#include "checks/liveness/term_classes.h"
#include "model/kit/bounds.h"
#include "model/kit/orderly.h"

namespace scrutineer::served {
namespace {

class LoopJudge {
 public:
  LoopJudge(const Settings& settings, const Path<Model>& path, const LivenessQuestion& question,
            const Sequel& sequel)
      : settings_(settings),
        machine_(*settings.machine),
        rules_(machine_.protocol()),
        path_(path),
        question_(question),
        sequel_(sequel),
        orderly_(machine_, kit::terms_max),
        demands_(machine_, question),
        bound_(machine_, false),
        is_fast_(question.assumes(Assumption::fast)),
        has_copies_(machine_.bounds().network == kit::Network::duplicating),
        end_(path.steps.size()),
        begin_(end_ - sequel.round),
        last_point_(sequel.round == 0 ? begin_ : end_ - 1),
        parts_(orderly_.heard(state(begin_))),
        old_term_(terms_of_nodes(rules_, state(begin_), parts_).least - 1) {}

  std::optional<Objection> run() {
    if (auto objection = of_round()) return objection;
    if (auto objection = of_later_rounds()) return objection;
    return of_ways_out();
  }

 private:
  using Messages = std::set<kit::Value>;
  using Found = std::optional<Objection>;

  Found of_round() {
    for (const auto part : {&LoopJudge::of_calm, &LoopJudge::of_closing, &LoopJudge::of_goal,
                            &LoopJudge::of_inputs, &LoopJudge::of_deliveries}) {
      if (auto objection = (this->*part)()) return objection;
    }
    return std::nullopt;
  }

  [[nodiscard]] const State& state(std::size_t k) const { return state_after(path_, k); }
  // The step after that state.
  [[nodiscard]] const Action& action(std::size_t k) const { return path_.steps[k].first; }
  [[nodiscard]] State plain(std::size_t k) const {
    return orderly_.plain(state(k), kit::Weather::calm);
  }
  [[nodiscard]] State stripped(std::size_t k) const {
    State world = state(k);
    orderly_.strip(world, kit::Weather::calm);
    return world;
  }
  [[nodiscard]] Action delivery_of(kit::Value message) const {
    return {machine_.kinds().delivery_of(rules_.envelope(message).type), no_server, message};
  }
  [[nodiscard]] Objection at_step(std::size_t k, std::string_view what) const {
    return {fmt::format("step {}, {}, {}", k + 1, describe(action(k), settings_), what)};
  }
  [[nodiscard]] Objection waits(const Action& one) const {
    Objection objection{fmt::format("{} stays possible and never happens, which is not fair",
                                    describe(one, settings_))};
    if (machine_.after(state(end_), one)) objection.way = {one};
    return objection;
  }
  [[nodiscard]] bool matters(kit::Value message) const {
    const kit::Envelope envelope = rules_.envelope(message);
    return parts_.contains(envelope.to) || rules_.service_of(envelope.type) >= 0;
  }

  // What the delivery of this message alone makes of the k-th state.
  [[nodiscard]] std::optional<State> delivered(std::size_t k, kit::Value message) const {
    State alone = state(k);
    alone.messages = {message};
    return matters(message) ? machine_.after(alone, delivery_of(message)) : std::nullopt;
  }
  [[nodiscard]] Messages sent_by(std::size_t k) const {
    State alone = state(k);
    alone.messages.clear();
    if (machine_.kinds().is_delivery(action(k).kind)) alone.messages = {action(k).message};
    const State next = machine_.after(alone, action(k)).value();
    return {next.messages.begin(), next.messages.end()};
  }
  [[nodiscard]] static bool have_same_nodes(const State& one, const State& other) {
    return one.node == other.node && one.service == other.service;
  }

  // Whether nothing to the chosen server or from it is left to deliver: nothing that would change a
  // node, itself or by its answers.
  [[nodiscard]] bool is_undisturbed(std::size_t k) const {
    Messages known(state(k).messages.begin(), state(k).messages.end());
    for (std::vector<kit::Value> rest = state(k).messages; !rest.empty();) {
      const kit::Value message = rest.back();
      rest.pop_back();
      const kit::Envelope envelope = rules_.envelope(message);
      if (envelope.from != sequel_.chosen && envelope.to != sequel_.chosen) continue;
      const auto next = has_copies_ || !matters(message)
                            ? delivered(k, message)
                            : machine_.after(state(k), delivery_of(message));
      if (!next) continue;
      if (!has_copies_ || !have_same_nodes(*next, state(k))) return false;
      for (const kit::Value sent : next->messages) {
        if (known.insert(sent).second) rest.push_back(sent);
      }
    }
    return true;
  }

  Found of_calm() {
    const State& calm = state(sequel_.calm_from);
    if (!demands_.may_stay_calm(calm))
      return Objection{"the assumptions do not let these failures last"};
    if (!has_majority(machine_, calm)) return Objection{"no majority is up and connected"};
    if (sequel_.chosen != no_server && !demands_.could_be_elected(calm, sequel_.chosen)) {
      return Objection{fmt::format("n{} could not be elected", sequel_.chosen)};
    }
    for (std::size_t k = sequel_.calm_from; k < end_; ++k) {
      if (machine_.kinds().is_fault(action(k).kind)) return at_step(k, "is a fault or a repair");
      if (machine_.kinds().is_no_help[action(k).kind]) return at_step(k, "ends when failures do");
      if (k >= begin_ && !machine_.after(state(k), action(k))) {
        return at_step(k, "comes although its node hears a signal");
      }
      if (!demands_.allows(action(k), sequel_.chosen))
        return at_step(k, "is the timer of another server");
      const bool is_input = machine_.kinds().is_input(action(k).kind);
      const bool is_patient =
          question_.assumes(Assumption::quiet) && demands_.is_timeout(action(k));
      if (is_fast_ ? is_input && k >= begin_ && !orderly_.is_at_rest(state(k))
                   : is_patient && !is_undisturbed(k)) {
        return at_step(k, "comes before a message that it has to wait for");
      }
    }
    return std::nullopt;
  }

  // A message as it is a round later, in the terms of this one; or as it is at once.
  [[nodiscard]] kit::Value aged(kit::Value message, int by) const {
    if (sequel_.terms_later == 0) return message;
    return kit::aged(rules_.message_fields(), message, rules_.envelope(message).type, by,
                     old_term_);
  }

  [[nodiscard]] bool has_only_wider_gaps() const {
    const kit::Orderly order(machine_, kit::terms_max, {1, 1});
    const auto terms_at = [&](std::size_t k) {
      return order.gaps().terms_of(stripped(k), parts_).all;
    };
    return order.plain(state(begin_), kit::Weather::calm) ==
               order.plain(state(end_), kit::Weather::calm) &&
           kit::has_no_gap_shrunk(terms_at(begin_), terms_at(end_));
  }

  // Ten more, or as many as the rules have terms for. A step is known by the order of its terms.
  Found of_later_rounds() {
    constexpr int rounds_max = 10;
    if (!is_fast_ || (plain(begin_) == plain(end_) && sequel_.terms_later == 0))
      return std::nullopt;
    const Settings wide = with_many_terms(settings_);
    const kit::Machine& machine = *wide.machine;
    const kit::Orderly order(machine, kit::terms_max, {1, 1});
    const bool has_many = wide.rules->extent().terms > kit::terms_max;
    Path<Model> later{{moved(machine_, has_many ? stripped(end_) : plain(end_), machine), {}}};
    Sequel sequel = sequel_;
    sequel.calm_from = 0;
    for (int rounds = 0; rounds < rounds_max; ++rounds) {
      const int needed = order.latest_term(end_of(later), parts_) + sequel_.terms_later;
      if (needed + wide.rules->terms_ahead() > wide.rules->extent().terms) {
        if (rounds > 0 || plain(begin_) == plain(end_)) break;
        return Objection{"its gaps grow, and there is no room for the terms of one more round"};
      }
      for (std::size_t k = begin_; k < end_; ++k) {
        const State goal = order.plain(moved(machine_, state(k + 1), machine), kit::Weather::calm);
        const auto is_same = [&](const Action& one, const State& next) {
          return task_of(one) == task_of(action(k)) &&
                 order.plain(next, kit::Weather::calm) == goal;
        };
        if (!extend(machine, later, is_same)) return at_step(k, "does not repeat in a later round");
      }
      const State& begin = state_after(later, later.steps.size() - sequel.round);
      sequel.terms_later = terms_between(wide, begin, end_of(later));
      if (const Found objection = LoopJudge(wide, later, question_, sequel).of_round()) {
        return Objection{"in a later round, " + objection->text};
      }
    }
    return std::nullopt;
  }

  Found of_closing() {
    const Objection is_open{"the last state does not match the state where the loop begins"};
    const int by = sequel_.terms_later;
    if (by != terms_between(settings_, state(begin_), state(end_))) return is_open;
    if (is_fast_) return plain(begin_) == plain(end_) || has_only_wider_gaps() ? Found() : is_open;
    if (state(begin_).service != state(end_).service || (by > 0 && old_term_ < 1)) return is_open;
    for (ServerId i = 1; i <= rules_.servers(); ++i) {
      const int own = parts_.contains(i) ? by : 0;
      const kit::Value later = state(end_).node[at(i)];
      if (terms_in(rules_.node_fields(), later, {own, 0}).least < own ||
          with_lower_terms(rules_.node_fields(), later, own) != state(begin_).node[at(i)]) {
        return is_open;
      }
    }
    if (has_copies_) return of_messages_used();
    std::array<std::vector<kit::Value>, 2> ends = {state(begin_).messages, state(end_).messages};
    for (auto& all : ends) std::erase_if(all, [&](kit::Value one) { return !matters(one); });
    return ends[0] == ends[1] ? Found() : is_open;
  }

  // Each round has to find the messages that it delivers. Leaves all in `seen_` that any round has.
  Found of_messages_used() {
    Messages flying;
    for (const kit::Value one : state(begin_).messages) flying.insert(aged(one, 0));
    for (std::set<Messages> known; known.insert(flying).second;) {
      for (std::size_t k = begin_; k < end_; ++k) {
        const bool is_delivery = machine_.kinds().is_delivery(action(k).kind);
        if (is_delivery && !flying.contains(aged(action(k).message, 0))) {
          return at_step(k, "delivers a message that is not in flight in a later round");
        }
        for (const kit::Value one : sent_by(k)) flying.insert(aged(one, 0));
      }
      seen_.insert(flying.begin(), flying.end());
      Messages later;
      for (const kit::Value one : flying) later.insert(aged(one, sequel_.terms_later));
      flying = std::move(later);
    }
    return std::nullopt;
  }

  Found of_goal() {
    const Property<kit::Cluster> goal = goal_of(settings_, question_);
    std::size_t with_goal = 0;
    for (std::size_t k = begin_; k <= last_point_; ++k) {
      if (!goal.holds(orderly_.without_unheard(state(k)))) continue;
      ++with_goal;
      if (question_.kind == LivenessKind::settles) continue;
      return Objection{fmt::format("{} is true after step {}", question_.goal, k)};
    }
    if (with_goal <= last_point_ - begin_) return std::nullopt;
    const ServerSet ahead = running_away(orderly_, state(begin_), state(end_));
    bool is_needless = !ahead.is_empty();  // the others have the goal by themselves
    for (std::size_t k = begin_; k <= last_point_ && is_needless; ++k) {
      is_needless = goal.holds(orderly_.without(orderly_.without_unheard(state(k)), ahead));
    }
    const ServerSet counted =
        ServerSet::from_mask(parts_.mask() & ~(is_needless ? ahead.mask() : 0));
    for (std::size_t k = begin_; k < end_; ++k) {
      if (orderly_.latest_term(state(k + 1), counted) > orderly_.latest_term(state(k), counted)) {
        return std::nullopt;
      }
    }
    return Objection{fmt::format("{} stays true, and no new term begins{}", question_.goal,
                                 is_needless ? " but those that run away" : "")};
  }

  // What has to happen in the end if it stays as possible as it is here; by its task.
  std::map<StepGraph::Task, Action> demanded_at(std::size_t k) {
    std::map<StepGraph::Task, Action> all;
    const State here = is_fast_ ? stripped(k) : state(k);
    for (const Action& input : machine_.helpful_inputs()) {
      const ServerId i = input.server;
      if ((i != no_server && !parts_.contains(i)) || !demands_.allows(input, sequel_.chosen))
        continue;
      if (question_.assumes(Assumption::quiet) && demands_.is_timeout(input) &&
          !is_undisturbed(k)) {
        continue;
      }
      const auto next = machine_.after(here, input);
      const kit::Value node = here.node[at(i)];
      // (A trace has a last term, and a loop has none.)
      if (next ? demands_.is_demanded(input, node, next->node[at(i)])
               : bound_.stops(here, input) && demands_.is_demanded(input, node, ~node)) {
        all.try_emplace(task_of(input), input);
      }
    }
    return all;
  }

  Found of_inputs() {
    bool has_rest = !is_fast_;
    auto waiting = demanded_at(begin_);
    for (std::size_t k = begin_; k <= last_point_; ++k) {
      has_rest = has_rest || orderly_.is_at_rest(state(k));
      const auto here = demanded_at(k);
      std::erase_if(waiting, [&](const auto& one) { return !here.contains(one.first); });
      if (k < end_) waiting.erase(task_of(action(k)));
    }
    // Where messages never end, no timer's turn ever comes.
    return waiting.empty() || !has_rest ? Found() : waits(waiting.begin()->second);
  }

  Found of_deliveries() {
    if (!question_.assumes(Assumption::delivery)) return std::nullopt;
    if (has_copies_) return of_copies();
    for (const kit::Value message : state(begin_).messages) {
      bool stays = matters(message);
      for (std::size_t k = begin_; k <= last_point_ && stays; ++k) {
        stays = machine_.after(state(k), delivery_of(message)) &&
                (k == end_ || action(k) != delivery_of(message));
      }
      if (stays) return waits(delivery_of(message));
    }
    return std::nullopt;
  }

  // Chance takes every way that stays open. So none may lead out, in classes of some width.
  Found of_ways_out() {
    if (!question_.assumes(Assumption::chance)) return std::nullopt;
    const Settings wide = with_many_terms(settings_);
    const Objection is_left{
        "another order of its steps leads out of the loop, and chance finds it"};
    for (int width = 1; width <= gap_width_max; ++width) {
      for (const bool may_run_away : {false, true}) {
        try {
          const TermClasses classes(wide, question_, kit::span_max,
                                    gap_widths(width, may_run_away));
          if (const auto is_closed = is_never_left(classes)) return *is_closed ? Found() : is_left;
        } catch (const NarrowGaps&) {  // wider ones may do
        }
      }
    }
    return is_left;
  }

  // Nothing if these classes cannot tell.
  [[nodiscard]] std::optional<bool> is_never_left(const TermClasses& classes) const {
    const bool is_recurring = question_.kind == LivenessKind::recurs;
    TermClasses::Graph all;
    all.add(classes.class_of(machine_, state(begin_), kit::Weather::calm));
    ForkList forks;
    bool is_at_bound = false;
    const auto expand = [&](StepGraph::Node k, TermClasses::Graph::Expansion& found) {
      const State& plain = all.state(k);
      found.has_goal = classes.has_goal(plain);
      const TermClasses::From from = classes.from(plain, kit::Weather::calm);
      TermClasses::Step step;
      const auto note = [&](const Action&, const State& next) {
        classes.take(from, next, step);
        is_at_bound = is_at_bound || step.is_beyond;
        if (!step.is_beyond) forks.add(k, step, {0, step.begins_term}, found);
      };
      classes.rules().for_each_step(plain, kit::Weather::calm, note);
    };
    const auto limit = [&](std::size_t, std::size_t) {
      return is_at_bound ? std::optional(StopReason::max_term) : std::nullopt;
    };
    Workers alone(1);
    if (all.follow(alone, expand, limit) || is_at_bound) return std::nullopt;
    (void)classes.require_alike(all, kit::Weather::calm);
    const ForkedGraph forked = forks.of(all);
    if (never_settling(all, forked, is_recurring).front()) return true;
    return forked.has_forks() ? std::nullopt : std::optional(false);
  }

  // The answers to a message for each point at which it can arrive without harm to the loop.
  std::vector<Messages> arrivals_of(kit::Value message) {
    std::vector<Messages> all;
    for (std::size_t k = begin_; k <= last_point_; ++k) {
      const ServerId to = rules_.envelope(message).to;
      const auto next = delivered(k, message);
      if (!next) {
        if (!matters(message) || !bound_.stops(to, state(k).node[at(to)], message))
          all.emplace_back();
        continue;
      }
      Messages sent(next->messages.begin(), next->messages.end());
      if (!have_same_nodes(*next, state(k))) {
        if (k == end_ || !machine_.kinds().is_delivery(action(k).kind)) continue;
        sent.insert(action(k).message);
        if (!have_same_nodes(*next, state(k + 1)) || !std::ranges::includes(sent, sent_by(k)))
          continue;
      }
      all.emplace_back();
      for (const kit::Value one : sent) all.back().insert(aged(one, kit::terms_max));
    }
    return all;
  }

  // All messages can arrive, until that is refuted for one, and then for those that it answers.
  Found of_copies() {
    Messages needed;
    for (const kit::Value one : seen_) needed.insert(aged(one, kit::terms_max));
    std::map<kit::Value, std::vector<Messages>> arrivals;
    for (std::vector<kit::Value> rest(needed.begin(), needed.end()); !rest.empty();) {
      const kit::Value message = rest.back();
      rest.pop_back();
      if (arrivals.contains(message)) continue;
      for (const Messages& sent : arrivals[message] = arrivals_of(message)) {
        rest.insert(rest.end(), sent.begin(), sent.end());
      }
    }
    std::map<kit::Value, kit::Value> refuted;  // with the message that is the reason
    for (std::size_t count = 1; count != refuted.size();) {
      count = refuted.size();
      for (auto& [message, ways] : arrivals) {
        kit::Value reason = message;
        std::erase_if(ways, [&](const Messages& sent) {
          const auto bad =
              std::ranges::find_if(sent, [&](auto one) { return refuted.contains(one); });
          if (bad != sent.end()) reason = refuted.at(*bad);
          return bad != sent.end();
        });
        if (ways.empty()) refuted.try_emplace(message, reason);
      }
    }
    for (const kit::Value one : needed) {
      if (refuted.contains(one)) return waits(delivery_of(refuted.at(one)));
    }
    return std::nullopt;
  }

  const Settings& settings_;
  const kit::Machine& machine_;
  const kit::Protocol& rules_;
  const Path<Model>& path_;
  const LivenessQuestion& question_;
  const Sequel& sequel_;
  kit::Orderly orderly_;
  Demands demands_;
  TermBound bound_;
  bool is_fast_, has_copies_;
  std::size_t end_, begin_, last_point_;  // of the states of the loop; the last is like the first
  ServerSet parts_;                       // who is up and heard
  int old_term_;                          // which is over for all of them
  Messages seen_;
};

}  // namespace

std::optional<Objection> objection_to_loop(const Settings& settings, const Path<Model>& path,
                                           const LivenessQuestion& question, const Sequel& sequel) {
  return LoopJudge(as_assumed(settings, question), path, question, sequel).run();
}

ServerSet running_away(const kit::Orderly& rules, const State& before, const State& after) {
  const ServerSet parts = rules.heard(before);
  ServerSet rising;
  for (ServerId i = 1; i <= rules.machine().bounds().servers; ++i) {
    const ServerSet one = ServerSet::only(i);
    if (parts.contains(i) && rules.latest_term(after, one) > rules.latest_term(before, one)) {
      rising.insert(i);
    }
  }
  return rising == parts ? ServerSet() : rising;
}

int terms_between(const Settings& settings, const State& before, const State& after) {
  const kit::Orderly rules(*settings.machine, kit::terms_max);
  return rules.latest_term(rules.without_unheard(after), kit::Weather::calm) -
         rules.latest_term(rules.without_unheard(before), kit::Weather::calm);
}

}  // namespace scrutineer::served
