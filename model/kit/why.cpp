#include "model/kit/why.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace scrutineer::kit {
namespace {

using Conditions = std::vector<Condition>;

Condition is_up(const Machine& machine, const World& world, ServerId i) {
  Condition condition = told(fmt::format("n{} is up", i), fmt::format("n{} is down", i),
                             machine.protocol().is_up(world.node[at(i)]));
  condition.up_server = i;
  return condition;
}

Condition link_works(const World& world, ServerId from, ServerId to) {
  return told(fmt::format("the link n{}>n{} works", from, to),
              fmt::format("the link n{}>n{} has failed", from, to), !world.cut.contains(from, to));
}

Condition opposite(Condition one) {
  std::swap(one.text, one.denial);
  one.holds = !one.holds;
  return one;
}

Condition is_silent(const Machine& machine, const World& world, ServerId i) {
  const ServerId heard = machine.heard_by(world, i);
  const std::string_view who = machine.protocol().signaller();
  return told(fmt::format("n{} hears no {}", i, who),
              fmt::format("n{} hears n{}, a {}", i, heard, who), heard == no_server, "timeouts");
}

Condition is_isolated(const Machine& machine, const World& world, ServerId i) {
  const int linked = machine.company_of(world, i).size();
  const int enough = machine.protocol().company(world.node[at(i)]);
  const std::string text = fmt::format("n{} is linked with {} live server{}, itself included", i,
                                       linked, linked == 1 ? "" : "s");
  return told(fmt::format("{}: fewer than {}", text, enough),
              fmt::format("{}: not fewer than {}", text, enough), linked < enough, "timeouts");
}

// ---- links ----

Conditions may_fail(const Bounds& bounds, CutKind kind) {
  const bool is_groups = bounds.cut == CutKind::groups;
  const Condition by_groups =
      told("links fail by groups", "links fail one by one", is_groups, "cut");
  return {told(fmt::format("links may fail: max_cuts ({}) is above 0", bounds.max_cuts),
               "no link may fail: max_cuts is 0", bounds.max_cuts > 0, "max_cuts"),
          kind == CutKind::groups ? by_groups : opposite(by_groups)};
}

Condition has_cut_left(const Bounds& bounds, const World& world) {
  return below(fmt::format("cuts so far ({}) are", world.cuts), world.cuts, "max_cuts",
               bounds.max_cuts);
}

Conditions enabling_partition(const Bounds& bounds, const World& world, const LinkSet& links) {
  const std::vector<LinkSet> splits = splits_of(bounds);
  const bool is_split = std::find(splits.begin(), splits.end(), links) != splits.end();
  const std::string cut = describe(world.cut, bounds.cut, bounds.servers);
  Conditions all = may_fail(bounds, CutKind::groups);
  all.push_back(bounds.failing_links.empty()
                    ? told("these links split the servers into groups",
                           "these links do not split the servers into groups", is_split)
                    : told("these links are the failing_links",
                           "these links are not the failing_links", is_split, "failing_links"));
  all.push_back(told(fmt::format("the failed links change (they are: {})", cut),
                     fmt::format("these links have already failed ({})", cut),
                     !(links == world.cut)));
  all.push_back(links.is_subset_of(world.cut)
                    ? told("links only heal, which is free", "a link fails", true)
                    : has_cut_left(bounds, world));
  return all;
}

Conditions enabling_link(const Machine& machine, const World& world, const Action& action) {
  const Bounds& bounds = machine.bounds();
  Conditions all = may_fail(bounds, CutKind::links);
  for (const auto& [from, to] : all_links(bounds.servers)) {
    if (!action.links.contains(from, to)) continue;
    const Condition works = link_works(world, from, to);
    if (action.kind == machine.kinds().cut_link) {
      all.push_back(works);
      all.push_back(has_cut_left(bounds, world));
    } else {
      all.push_back(opposite(works));
    }
  }
  return all;
}

// ---- what is lost ----

// `Carry`: told only where links can fail.
void add_loss(const Bounds& bounds, std::string text, Condition has_failed,
              std::vector<Decision>& decisions) {
  if (bounds.max_cuts == 0) return;
  const bool is_lost = bounds.cut_messages == CutMessages::lost;
  decisions.push_back(
      {"loses",
       std::move(text),
       {std::move(has_failed), told("a failed link loses its messages",
                                    "a failed link holds its messages", is_lost, "cut_messages")}});
}

void add_loss_of_sent(const Machine& machine, const World& world, ServerId i, bool is_answer,
                      const Outcome& outcome, std::vector<Decision>& decisions) {
  if (outcome.sent.empty()) return;
  std::vector<std::string> failed;
  for (const Value message : outcome.sent) {
    const Envelope envelope = machine.protocol().envelope(message);
    if (world.cut.contains(i, envelope.to))
      failed.push_back(fmt::format("n{}>n{}", i, envelope.to));
  }
  const std::string names = failed.empty() ? "" : fmt::format(" ({})", fmt::join(failed, " "));
  const ServerId to = machine.protocol().envelope(outcome.sent.front()).to;
  add_loss(machine.bounds(),
           is_answer ? fmt::format("the reply to n{} is lost", to)
                     : fmt::format("a message that n{} sends is lost", i),
           is_answer ? opposite(link_works(world, i, to))
                     : told(fmt::format("a link from n{} has failed{}", i, names),
                            fmt::format("no link from n{} has failed", i), !failed.empty()),
           decisions);
}

void add_loss_in_flight(const Machine& machine, const World& world, const Action& action,
                        std::vector<Decision>& decisions) {
  const LinkSet cut = machine.kinds().cut_after(world.cut, action);
  const auto crossing =
      std::count_if(world.messages.begin(), world.messages.end(), [&](Value message) {
        const Envelope envelope = machine.protocol().envelope(message);
        return cut.contains(envelope.from, envelope.to);
      });
  add_loss(machine.bounds(), "messages in flight are lost",
           told(fmt::format("messages in flight ({}) are on links that are down after this step",
                            crossing),
                "no message in flight is on a link that is down after this step", crossing > 0),
           decisions);
}

// ---- events at a node ----

Condition is_next(const Machine& machine, const World& world, Value message) {
  const std::vector<Value> next = machine.next_messages(world);
  const bool holds = std::find(next.begin(), next.end(), message) != next.end();
  return machine.bounds().has_queues()
             ? told("the message is the first of its queue",
                    "the message is not the first of its queue", holds)
             : told("the message is in flight", "the message is not in flight", holds);
}

// A message to a service arrives whatever has become of its sender.
ActionConditions of_post(const Machine& machine, const World& world,
                         const Machine::NodeEvent& what) {
  TurnNotes notes;
  (void)machine.protocol().turn(what.node, world.node[at(what.node)], what.event, &notes);
  const auto& messages = world.messages;
  const bool is_there =
      std::find(messages.begin(), messages.end(), what.event.message) != messages.end();
  ActionConditions all = {
      {told("the message is on its way", "the message is not on its way", is_there)}, {}};
  all.enabling.insert(all.enabling.end(), notes.needs.begin(), notes.needs.end());
  all.decisions = std::move(notes.decisions);
  return all;
}

ActionConditions of_node(const Machine& machine, const World& world,
                         const Machine::NodeEvent& what) {
  const auto& [i, event] = what;
  const bool is_delivery = event.kind == Event::Kind::delivery || event.kind == Event::Kind::torn;
  if (is_delivery && machine.service_in(what) >= 0) return of_post(machine, world, what);
  const Protocol& protocol = machine.protocol();
  ActionConditions all;
  if (event.kind == Event::Kind::restart) return {{opposite(is_up(machine, world, i))}, {}};
  if (is_delivery) all.enabling.push_back(is_next(machine, world, event.message));
  const bool is_input = event.kind == Event::Kind::input;
  const bool is_for_all = is_input && protocol.inputs()[event.number].is_for_all;
  if (!is_for_all) all.enabling.push_back(is_up(machine, world, i));
  if (is_delivery) {
    all.enabling.push_back(link_works(world, protocol.envelope(event.message).from, i));
  }
  // Whoever is down would not say why not, nor what it would do.
  const Value node = is_for_all || protocol.is_up(world.node[at(i)])
                         ? world.node[at(i)]
                         : protocol.turn(i, world.node[at(i)], {Event::Kind::restart}).node;
  TurnNotes notes;
  const Outcome outcome = protocol.turn(i, node, event, &notes);
  all.enabling.insert(all.enabling.end(), notes.needs.begin(), notes.needs.end());
  all.decisions = std::move(notes.decisions);
  add_loss_of_sent(machine, world, i, !is_input, outcome, all.decisions);
  if (!is_input || !machine.bounds().needs_suspicion || !protocol.is_up(world.node[at(i)])) {
    return all;
  }
  const InputText& input = protocol.inputs()[event.number];
  if (input.waits_for_silence) all.enabling.push_back(is_silent(machine, world, i));
  if (input.waits_for_isolation) all.enabling.push_back(is_isolated(machine, world, i));
  return all;
}

// ---- inputs of all nodes ----

// What a node needs, with its name; and in one condition, whether any node has a use for it.
ActionConditions of_all(const Machine& machine, const World& world, const Machine::Events& events) {
  ActionConditions all;
  std::vector<std::string> texts;
  std::vector<std::string> met;
  std::vector<std::string> denials;
  for (const auto& [i, event] : events) {
    const bool is_for_all = machine.protocol().inputs()[event.number].is_for_all;
    if (event.chosen.is_me && !is_for_all) all.enabling.push_back(is_up(machine, world, i));
    TurnNotes notes;
    (void)machine.protocol().turn(i, world.node[at(i)], event, &notes);
    all.enabling.insert(all.enabling.end(), notes.needs.begin(), notes.needs.end());
    all.decisions.insert(all.decisions.end(), notes.decisions.begin(), notes.decisions.end());
    for (const Condition& one : notes.wants) {
      texts.push_back(one.text);
      denials.push_back(one.denial);
      if (one.is_met()) met.push_back(one.text);
    }
  }
  const bool has_uses = !denials.empty();
  all.enabling.push_back(told(
      has_uses
          ? fmt::format("{}", met.empty() ? fmt::join(texts, ", or ") : fmt::join(met, ", and "))
          : "some node has a use for it",
      has_uses ? fmt::format("{}", fmt::join(denials, ", and ")) : "no node has a use for it",
      !met.empty()));
  return all;
}

}  // namespace

bool ActionConditions::is_enabled() const {
  return std::all_of(enabling.begin(), enabling.end(),
                     [](const Condition& condition) { return condition.is_met(); });
}

std::string ActionConditions::refusal() const {
  std::string text;
  for (const Condition& condition : enabling) {
    if (condition.is_met()) continue;
    text += (text.empty() ? "" : ", and ") + condition.denial;
  }
  return text;
}

Condition below(const std::string& what, int value, std::string_view key, int bound) {
  return told(fmt::format("{} below {} ({})", what, key, bound),
              fmt::format("{} not below {} ({})", what, key, bound), value < bound, key);
}

ActionConditions conditions_of(const Machine& machine, const World& world, const Action& action) {
  const Machine::Events events = machine.events_of(world, action);
  ActionConditions all;
  if (!events.empty()) {
    all = machine.common_input(action) != nullptr ? of_all(machine, world, events)
                                                  : of_node(machine, world, events.front());
    if (machine.kinds().is_crash[action.kind]) {
      all.enabling.push_back(below(fmt::format("crashes so far ({}) are", world.crashes),
                                   world.crashes, "max_crashes", machine.bounds().max_crashes));
    }
    for (const std::size_t k : machine.budgets_of(action.kind)) {
      const auto& [name, most] = machine.bounds().max_inputs[k];
      // A condition keeps only a view of its key.
      const std::string_view key =
          own_budget_key(name).empty() ? "max_inputs" : own_budget_key(name);
      all.enabling.push_back(
          below(fmt::format("{} so far ({}) are", budget_text(name), world.spent[k]),
                world.spent[k], key, most));
    }
    return all;
  }
  all.enabling = action.kind == machine.kinds().partition
                     ? enabling_partition(machine.bounds(), world, action.links)
                     : enabling_link(machine, world, action);
  add_loss_in_flight(machine, world, action, all.decisions);
  return all;
}

}  // namespace scrutineer::kit
