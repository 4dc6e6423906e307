#include "model/node/first_walks.h"

#include <array>
#include <map>
#include <random>
#include <set>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "model/node/rules.h"
#include "model/user_text.h"

namespace scrutineer::node {
namespace {

// Goes down into the member that has the most values, as long as there are objects, or lists of
// them.
std::string fastest_member(const std::vector<const Answer*>& answers, const Dialect& dialect) {
  if (!answers.back()->state) {
    return "its history, since the program has no state; each delivery of a copy adds to it, so "
           "choose another network, and give each input a budget (max_inputs.NAME)";
  }
  std::vector<nlohmann::json> values;
  for (const Answer* one : answers) {
    nlohmann::json all = defined_part(*one, dialect);
    values.push_back({{"disk", all["disk"]}, {"state", all["state"]}});
  }
  std::string path;
  std::string name;
  const auto part_of = [](const nlohmann::json& one, const std::string& key) -> nlohmann::json {
    const nlohmann::json::json_pointer place = nlohmann::json::json_pointer() / key;
    return one.is_structured() && one.contains(place) ? one[place] : nullptr;
  };
  const auto has_parts = [](const nlohmann::json& one) {
    return !one.empty() && (one.is_object() || (one.is_array() && one.front().is_object()));
  };
  while (has_parts(values.back())) {
    std::size_t most = 0;
    for (const auto& [key, last] : values.back().items()) {
      std::set<nlohmann::json> seen;
      for (const nlohmann::json& one : values) seen.insert(part_of(one, key));
      if (seen.size() >= most) name = key;
      most = std::max(most, seen.size());
    }
    if (most < values.size() / 4) break;  // it is the object that grows
    path += (path.empty() ? "" : ".") + name;
    for (nlohmann::json& one : values) one = part_of(one, name);
  }
  const std::size_t dot = path.rfind('.');
  // What the view shows, under whatever name, is part of the state that properties judge.
  std::set<std::map<std::string, std::uint64_t>> views;
  for (const Answer* one : answers) views.insert(one->view);
  const bool is_shown =
      views.size() >= answers.size() / 4 || answers.back()->view.contains(path.substr(dot + 1));
  // A place in a list, or in the source, is no member to leave out.
  const std::string last = path.substr(dot + 1);
  const bool is_place = last.find_first_not_of("0123456789") == std::string::npos ||
                        last.find_first_of(":(") != std::string::npos;
  const bool may_go = path.starts_with("state.") && !is_shown && !is_place;
  return printable(fmt::format(
      "the member {}; bound what makes it grow (max_inputs.NAME, max_entries){}",
      path.empty() ? "state" : path,
      may_go ? fmt::format(", or if it does not matter, set leave_out.{}=true", last) : ""));
}

// Without a term in the view, max_term bounds nothing. The walks would notice that only after
// minutes, since messages pile up with the terms. Returns the member that seems to be the term.
std::string hidden_term(const std::vector<const Answer*>& answers, const Dialect& dialect) {
  constexpr std::size_t terms_min = 8;  // no search gets through so many
  if (answers.back()->view.contains("term")) return "";
  std::map<std::string, std::set<nlohmann::json>> values;
  for (const Answer* one : answers) {
    const nlohmann::json members = defined_part(*one, dialect)["state"].flatten();
    for (const auto& [pointer, value] : members.items()) {
      if (!value.is_number() || !letters_of(pointer).ends_with("term")) continue;
      values[pointer].insert(value);
      if (values[pointer].size() == terms_min) return pointer.substr(pointer.rfind('/') + 1);
    }
  }
  return "";
}

// No election takes a log so far by itself; a budget may.
std::size_t endless_log(const kit::Bounds& bounds) {
  std::size_t entries = 24;
  for (const auto& [name, most] : bounds.max_inputs) entries += at(most);
  return entries;
}

// What one walk has seen of one node.
struct Seen {
  // Within bounds on terms and faults, a node passes through a few dozen local states in one run.
  static constexpr std::size_t usual_states_max = 160;
  static constexpr std::size_t repetitions_max = 1000;  // of a counter that has an end

  std::set<kit::Value> locals;
  std::vector<const Answer*> answers;
  std::map<unsigned, std::size_t> inputs;  // how many of the local states each one has brought
  std::size_t states_max = usual_states_max;
};

// The inputs that have brought a large share of the local states.
std::vector<std::string> frequent_inputs(const Seen& seen, const Rules& rules) {
  std::size_t most = 0;
  for (const auto& [input, count] : seen.inputs) most = std::max(most, count);
  std::vector<std::string> names;
  for (const auto& [input, count] : seen.inputs) {
    if (4 * count >= most && 16 * count >= seen.answers.size())
      names.push_back(rules.name_of_input(input));
  }
  return names;
}

// `action` has led to a local state that is new in this walk.
Growth growth_at(const kit::Machine& machine, const kit::Action& action, kit::Value node,
                 Seen& seen, bool is_log_bounded) {
  const auto& rules = dynamic_cast<const Rules&>(machine.protocol());
  const Dialect& dialect = rules.program().dialect;
  const Answer* const answer = seen.answers.emplace_back(rules.answer_in(node));
  const kit::ActionKinds& kinds = machine.kinds();
  const bool is_input = kinds.is_input(action.kind) && !kinds.is_fault(action.kind);
  if (is_input) ++seen.inputs[kinds.input_of(action.kind)];
  const std::uint64_t first = rules.log_length(*seen.answers.front());
  if (!is_log_bounded && rules.log_length(*answer) >= first + endless_log(machine.bounds())) {
    return {"the log; bound it with max_entries", true};
  }
  const std::string term = seen.answers.size() % 16 == 0 ? hidden_term(seen.answers, dialect) : "";
  if (!term.empty()) {
    return {fmt::format("the member {}; show it in the view as term, so that max_term bounds it",
                        printable(term))};
  }
  // A counter may have an end, and then the walk has to go on: a timer runs again in each term.
  if (seen.answers.size() == Seen::usual_states_max && !seen.inputs.empty() && answer->state) {
    const auto most =
        std::ranges::max_element(seen.inputs, {}, [](auto& one) { return one.second; });
    const std::size_t more = rules.repetitions(node, most->first, Seen::repetitions_max);
    if (more < Seen::repetitions_max) seen.states_max += 2 + 4 * more;
  }
  if (seen.answers.size() < seen.states_max) return {};
  return {fastest_member(seen.answers, dialect), false, frequent_inputs(seen, rules)};
}

// A leader may lose its role in every walk before its counter of heartbeats is noticed. So an input
// without a budget gets a trial of its own, once it has brought a few local states.
Growth growth_on_trial(const kit::Machine& machine, const kit::Action& action, kit::Value node,
                       const Seen& seen) {
  constexpr std::size_t few = 8;
  const auto& rules = dynamic_cast<const Rules&>(machine.protocol());
  const kit::ActionKinds& kinds = machine.kinds();
  if (!kinds.is_input(action.kind) || kinds.is_fault(action.kind)) return {};
  const unsigned input = kinds.input_of(action.kind);
  if (seen.inputs.at(input) != few || !machine.budgets_of(action.kind).empty() ||
      rules.repetitions(node, input, Seen::repetitions_max) < Seen::repetitions_max) {
    return {};
  }
  return {
      fastest_member(seen.answers, rules.program().dialect), false, {rules.name_of_input(input)}};
}

}  // namespace

Growth walk_around(const kit::Machine& machine, bool is_log_bounded) {
  constexpr int walks = 12;
  constexpr int patience = 24;  // steps without a new local state
  const auto& rules = dynamic_cast<const Rules&>(machine.protocol());
  std::mt19937_64 random(1);  // its sequence is the same everywhere, unlike a distribution's
  const auto goes_on = [&] { return rules.runaways() == 0 && !rules.program().is_late(); };
  Growth tried;  // a whole walk says more
  for (int walk = 0; walk < walks && goes_on(); ++walk) {
    kit::World world = machine.initial();
    std::array<Seen, servers_max + 1> seen;
    for (int idle = 0; idle < patience && goes_on(); ++idle) {
      std::vector<kit::Action> actions = machine.actions_to_try(world);
      std::optional<kit::World> next;
      kit::Action action;
      while (!actions.empty() && (!next || *next == world) && !rules.program().is_late()) {
        std::swap(actions[random() % actions.size()], actions.back());
        next = machine.after(world, action = actions.back());
        actions.pop_back();
      }
      if (!next || *next == world) break;
      world = *std::move(next);
      for (ServerId i = 1; i <= rules.servers(); ++i) {
        const kit::Value node = world.node[at(i)];
        if (rules.answer_in(node) == nullptr || !seen[at(i)].locals.insert(node).second) continue;
        idle = 0;
        Growth growth = growth_at(machine, action, node, seen[at(i)], is_log_bounded);
        if (!growth.text.empty()) return growth;
        if (tried.text.empty()) tried = growth_on_trial(machine, action, node, seen[at(i)]);
      }
    }
  }
  return tried;
}

}  // namespace scrutineer::node
