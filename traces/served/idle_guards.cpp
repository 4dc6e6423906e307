#include "traces/served/idle_guards.h"

#include <algorithm>
#include <deque>
#include <optional>
#include <set>
#include <tuple>
#include <unordered_set>

#include <boost/container_hash/hash.hpp>

#include "model/kit/tables.h"
#include "traces/served/services.h"
#include "traces/served/twins.h"

namespace scrutineer::served {
namespace {

constexpr std::size_t states_visited = 30'000;
constexpr std::size_t pairs_compared = 10'000;
constexpr std::size_t states_tried = 3'000;  // for an advice, of which there may be many

// Calls ask(state), and see(action) for each step, of the first states that there are, until
// is_done() or a stop is requested. Returns whether those were all.
template <class Ask, class See, class IsDone>
bool visit_first_states(const kit::Machine& machine, std::size_t states_max,
                        const std::atomic<bool>* stop_requested, const Ask& ask, const See& see,
                        const IsDone& is_done) {
  std::unordered_set<State, boost::hash<State>> visited = {machine.initial()};
  std::deque<State> frontier(visited.begin(), visited.end());
  while (!frontier.empty() && !is_done()) {
    const bool is_stopped = stop_requested != nullptr && stop_requested->load();
    if (visited.size() > states_max || is_stopped) break;
    const State state = std::move(frontier.front());
    frontier.pop_front();
    ask(state);
    machine.for_each_step(state, [&](const Action& action, const State& next) {
      see(action);
      if (visited.insert(next).second) frontier.push_back(next);
    });
  }
  return frontier.empty();
}

// The rows of the guards that are off, in their order.
std::vector<const Setting*> guards_off(const scrutineer::Settings& values) {
  std::vector<const Setting*> off;
  for (const Setting& setting : values.table()) {
    const bool is_guard = setting.key.starts_with(guard_prefix);
    if (is_guard && values.get(setting) != setting.usual) off.push_back(&setting);
  }
  return off;
}

// Whether two outcomes are the same but for what only broken rules look at.
bool is_same(const kit::Protocol& rules, kit::Outcome one, kit::Outcome other) {
  one.node = without_aside(rules, one.node);
  other.node = without_aside(rules, other.node);
  return one == other;
}

// Whether an event goes otherwise under other rules.
bool differs(const kit::Protocol& rules, const kit::Protocol& other, ServerId i, kit::Value node,
             const kit::Event& event) {
  const kit::Outcome outcome = rules.turn(i, node, event);
  const bool is_torn = event.kind == kit::Event::Kind::torn;
  if (is_torn && !other.tears(rules.envelope(event.message).type)) return outcome.is_possible;
  return !is_same(rules, outcome, other.turn(i, node, event));
}

// Whether others notice the same of a node, and it the same of them.
bool notices_same(const kit::Protocol& rules, const kit::Protocol& other, ServerId i,
                  kit::Value node) {
  const kit::Heed heed = rules.heeds(i, node);
  const kit::Heed heed_there = other.heeds(i, node);
  return rules.signal(node) == other.signal(node) && heed.least == heed_there.least &&
         heed.of == heed_there.of;
}
bool waits_alike(const kit::Protocol& rules, const kit::Protocol& other) {
  return std::equal(rules.inputs().begin(), rules.inputs().end(), other.inputs().begin(),
                    other.inputs().end(), [](const kit::InputText& a, const kit::InputText& b) {
                      return a.waits_for_silence == b.waits_for_silence &&
                             a.waits_for_isolation == b.waits_for_isolation;
                    });
}

// Whether a rule makes a difference to any local state that a server may have, with any message:
// more than can be reached. Nothing if there are too many to be asked, or others take part in an
// input.
std::optional<bool> may_matter(const Settings& settings, const kit::Protocol& other) {
  constexpr std::size_t turns_max = 400'000;
  const kit::Protocol& rules = *settings.rules;
  const auto tables = kit::tables_of(*settings.machine);
  const bool may_crash = tables->bounds().max_crashes > 0;
  if (!rules.services().empty()) return std::nullopt;
  if (!waits_alike(rules, other)) return true;
  std::vector<kit::Event> events;
  for (unsigned k = 0; k < rules.inputs().size(); ++k) {
    const kit::InputText& input = rules.inputs()[k];
    if (input.has_peer || input.is_common) return std::nullopt;
    for (int amount = 0; amount < std::max(input.amounts, 1); ++amount) {
      kit::Event event;
      event.number = k;
      event.amount = amount;
      events.push_back(event);
    }
  }
  if (may_crash) events.emplace_back().kind = kit::Event::Kind::crash;
  std::size_t turns = 0;
  for (ServerId i = 1; i <= rules.servers(); ++i) {
    std::vector<kit::Event> all = events;
    for (std::size_t m = 0; m < tables->messages().size(); ++m) {
      const kit::Letter& letter = tables->messages()[m];
      if (letter.envelope.to != i) continue;
      for (const std::size_t way : tables->ways_of(m)) {
        const bool is_torn = (way & kit::Way::torn) != 0;
        if (is_torn && !may_crash) continue;
        kit::Event event;
        event.kind = is_torn ? kit::Event::Kind::torn : kit::Event::Kind::delivery;
        event.message = letter.value;
        event.hears = (way & kit::Way::hearing) != 0;
        all.push_back(event);
      }
    }
    for (const kit::Value node : tables->locals(i)) {
      if (!notices_same(rules, other, i, node)) return true;
      for (const kit::Event& event : all) {
        if (++turns > turns_max) return std::nullopt;
        if (differs(rules, other, i, node, event)) return true;
      }
    }
  }
  return false;
}

Settings with_guards_on(const Settings& settings, const std::vector<const Setting*>& guards) {
  scrutineer::Settings values = settings.values;
  for (const Setting* guard : guards) values.set(*guard, guard->usual);
  return with_values(settings, values);
}

// With their premises: a guard that decides whether a property says anything matters.
std::vector<Property<kit::Cluster>> asked_of(const Settings& settings) {
  const auto is_asked = [&](std::string_view name) {
    return std::ranges::find(settings.asked, name) != settings.asked.end();
  };
  auto properties = settings.services->clusters(extent_of(settings));
  std::erase_if(properties, [&](const Property<kit::Cluster>& one) {
    return !is_asked(one.name) && !is_asked(one.premise_of);
  });
  return properties;
}

// Of these rules and others, to whoever sees messages and the answers of the properties asked.
Likeness likeness(const Settings& settings, const Settings& other, std::size_t pairs_max,
                  const std::atomic<bool>* stop_requested) {
  return compare(*settings.machine, *other.machine, asked_of(settings), pairs_max, stop_requested);
}

// Whether properties ask for what is chosen, and say something else then.
bool answers_differ(const Settings& settings, const Settings& other,
                    const std::atomic<bool>* stop_requested) {
  if (extent_of(settings).parts == extent_of(other).parts) return false;
  const auto here = asked_of(settings);
  const auto there = asked_of(other);
  bool is_any = false;
  const auto ask = [&](const State& state) {
    for (std::size_t k = 0; k < here.size(); ++k) {
      if (here[k].holds) {
        is_any |= here[k].holds(state) != there[k].holds(state);
        continue;
      }
      settings.machine->for_each_step(state, [&](const Action&, const State& next) {
        is_any |= here[k].holds_on_step(state, next) != there[k].holds_on_step(state, next);
      });
    }
  };
  (void)visit_first_states(
      *settings.machine, states_tried, stop_requested, ask, [](const Action&) {},
      [&] { return is_any; });
  return is_any;
}

class Inquiry {
 public:
  Inquiry(const Settings& settings, const std::atomic<bool>* stop_requested)
      : settings_(settings), stop_requested_(stop_requested) {
    for (const Setting* guard : guards_off(settings.values)) {
      Off one{guard, with_guards_on(settings, {guard})};
      if (!have_same_layout(settings, one.on)) continue;  // so it matters
      one.changes_nodes = !waits_alike(*settings.rules, *one.on.rules);
      off_.push_back(std::move(one));
    }
    inputs_ = settings.machine->all_inputs();
  }

  std::vector<IdleGuard> run() {
    const bool is_complete = visit_first_states(
        *settings_.machine, states_visited, stop_requested_,
        [&](const State& state) { ask(state); }, [](const Action&) {},
        [&] {
          return std::all_of(off_.begin(), off_.end(),
                             [](const Off& one) { return one.changes_nodes; });
        });
    std::vector<IdleGuard> all;
    std::vector<const Setting*> certain;
    for (const Off& one : off_) {
      const Likeness found = one.changes_nodes
                                 ? likeness(settings_, one.on, pairs_compared, stop_requested_)
                                 : Likeness::unknown;
      if (found == Likeness::different || answers_differ(settings_, one.on, stop_requested_)) {
        continue;
      }
      const bool is_certain =
          found == Likeness::alike ||
          (!one.changes_nodes && (is_complete || may_matter(settings_, *one.on.rules) == false));
      all.push_back({std::string(one.guard->key), is_certain});
      if (is_certain) certain.push_back(one.guard);
    }
    if (certain.size() > 1 && !is_idle_together(certain)) {
      std::erase_if(all, [](const IdleGuard& one) { return one.is_certain; });
    }
    return all;
  }

 private:
  struct Off {
    const Setting* guard;
    Settings on;                 // with that guard on
    bool changes_nodes = false;  // seen to: a server knows something else after some event
  };

  // One guard may hide another: then neither makes a difference alone, and both do together.
  [[nodiscard]] bool is_idle_together(const std::vector<const Setting*>& guards) const {
    const Settings on = with_guards_on(settings_, guards);
    return may_matter(settings_, *on.rules) == false ||
           likeness(settings_, on, states_visited, stop_requested_) == Likeness::alike;
  }

  // Every event that may happen to a server here.
  void ask(const State& state) {
    const kit::Machine& machine = *settings_.machine;
    const kit::ActionKinds& kinds = machine.kinds();
    for (ServerId i = 1; i <= machine.bounds().servers; ++i) {
      const kit::Value node = state.node[at(i)];
      if (!noticed_.emplace(i, node).second) continue;
      for (Off& one : off_) {
        one.changes_nodes |= !notices_same(*settings_.rules, *one.on.rules, i, node);
      }
    }
    for (const Action& action : inputs_) ask(state, action);
    const bool may_crash = state.crashes < machine.bounds().max_crashes;
    for (ServerId i = 1; i <= machine.bounds().servers && may_crash; ++i) {
      ask(state, {kinds.crash, i});
    }
    for (const kit::Value message : state.messages) {
      const unsigned type = machine.protocol().envelope(message).type;
      ask(state, {kinds.delivery_of(type), no_server, message});
      if (may_crash && machine.protocol().tears(type)) {
        ask(state, {kinds.torn, no_server, message});
      }
    }
  }

  void ask(const State& state, const Action& action) {
    for (const auto& [i, event] : settings_.machine->events_of(state, action)) {
      const kit::Value node = state.node[at(i)];
      if (!asked_.emplace(i, node, event).second) continue;
      for (Off& one : off_) {
        one.changes_nodes |= differs(*settings_.rules, *one.on.rules, i, node, event);
      }
    }
  }

  const Settings& settings_;
  const std::atomic<bool>* stop_requested_;
  std::vector<Action> inputs_;  // every one
  std::vector<Off> off_;
  std::set<std::tuple<ServerId, kit::Value, kit::Event>> asked_;
  std::set<std::pair<ServerId, kit::Value>> noticed_;
};

}  // namespace

std::vector<IdleGuard> idle_guards(const Settings& settings,
                                   const std::atomic<bool>* stop_requested) {
  if (guards_off(settings.values).empty()) return {};
  return Inquiry(settings, stop_requested).run();
}

bool is_seen_to_matter(const Settings& settings, std::string_view key,
                       const std::atomic<bool>* stop_requested) {
  const Settings on = with_guards_on(settings, {&setting_named(settings.values.table(), key)});
  return !have_same_layout(settings, on) ||
         likeness(settings, on, states_tried, stop_requested) == Likeness::different;
}

std::vector<std::size_t> never_taken(const Settings& settings, std::vector<std::size_t> kinds,
                                     const std::atomic<bool>* stop_requested) {
  const bool is_complete = visit_first_states(
      *settings.machine, states_visited, stop_requested, [](const State&) {},
      [&](const Action& action) { std::erase(kinds, action.kind); }, [&] { return kinds.empty(); });
  return is_complete ? kinds : std::vector<std::size_t>{};
}

bool is_ever_silent(const Settings& settings, const std::atomic<bool>* stop_requested) {
  bool is_any = false;
  const bool is_complete = visit_first_states(
      *settings.machine, states_visited, stop_requested,
      [&](const State& state) { is_any |= !state.messages.empty(); }, [](const Action&) {},
      [&] { return is_any; });
  return is_complete && !is_any;
}

}  // namespace scrutineer::served
