#include "traces/kit/terms.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/protocols/kit_subject.h"
#include "checks/safety/kit_check.h"
#include "model/kit/actions.h"
#include "model/packed/tables.h"
#include "model/user_text.h"
#include "traces/kit/phrases.h"
#include "traces/replay/replay_definitions.h"

namespace scrutineer::served {
namespace {

using Tokens = std::vector<std::string>;

// "{n1} {n3 n2}" and "n2 n3 / n1" are the same groups: each in order, and all of them. Nothing
// where the tokens are no groups.
Tokens groups_in(const Tokens& tokens) {
  std::vector<Tokens> groups(1);
  for (const std::string& token : tokens) {
    const bool is_between = token == "{" || token == "}" || token == "/" || token == "|";
    if (is_between) {
      groups.emplace_back();
    } else {
      groups.back().push_back(token);
    }
  }
  if (groups.size() == 1) return {};
  std::erase_if(groups, [](const Tokens& group) { return group.empty(); });
  for (Tokens& group : groups) std::sort(group.begin(), group.end());
  std::sort(groups.begin(), groups.end());
  Tokens all;
  for (const Tokens& group : groups) {
    all.insert(all.end(), group.begin(), group.end());
    all.emplace_back("|");
  }
  return all;
}

// What tells one action from another, whatever it is written with. A last number of 0 may be left
// out. The groups of a partition have no order; what a message says has.
Tokens essence_of(std::string_view words, const kit::ActionKinds& kinds) {
  Tokens tokens = kit::tokens_of(words);
  for (std::string& token : tokens) {
    const bool is_server =
        token.size() > 1 && token[0] == 'n' && token[1] >= '1' && token[1] <= '9';
    if (is_server) token.erase(0, 1);
  }
  if (tokens.size() > 1 && tokens.back() == "0") tokens.pop_back();
  if (tokens.empty() || tokens.front() != kit::lower(kinds.names[kinds.partition])) return tokens;
  if (const Tokens groups = groups_in({tokens.begin() + 1, tokens.end()}); !groups.empty()) {
    tokens.resize(1);
    tokens.insert(tokens.end(), groups.begin(), groups.end());
  }
  return tokens;
}

// Every action that there may be under these settings, in the order of their kinds.
std::vector<Action> all_actions(const Settings& settings) {
  const kit::Machine& machine = *settings.machine;
  const kit::ActionKinds& kinds = machine.kinds();
  const int servers = machine.bounds().servers;
  std::vector<Action> all;
  const auto add_inputs = [&](unsigned begin, unsigned end) {
    for (unsigned kind = begin; kind < end; ++kind) {
      for (const Action& action : machine.all_of(kind)) all.push_back(action);
    }
  };
  const auto tables = kit::tables_of(machine);
  const auto add_deliveries = [&](bool to_services) {
    for (const kit::Letter& letter : tables->messages()) {
      if ((letter.service >= 0) != to_services) continue;
      all.push_back({kinds.delivery_of(letter.envelope.type), no_server, letter.value});
    }
  };
  const auto add_torn = [&] {
    for (const kit::Letter& letter : tables->messages()) {
      if (!settings.rules->tears(letter.envelope.type)) continue;
      all.push_back({kinds.torn, no_server, letter.value});
    }
  };
  add_inputs(0, kinds.first_delivery);
  add_deliveries(false);
  for (const unsigned kind : {kinds.crash, kinds.restart}) {
    for (ServerId i = 1; i <= servers; ++i) all.push_back({kind, i});
  }
  for (const kit::LinkSet& split : kit::partition_splits(servers)) {
    all.push_back({kinds.partition, no_server, 0, split});
  }
  for (const unsigned kind : {kinds.cut_link, kinds.heal_link}) {
    for (const auto& [from, to] : kit::all_links(servers)) {
      kit::LinkSet link;
      link.insert(from, to);
      all.push_back({kind, no_server, 0, link});
    }
  }
  add_inputs(kinds.first_shared, kinds.first_post);
  add_deliveries(true);
  add_torn();
  return all;
}

// "receiveanswer" is "answer" too.
bool is_name_of(const kit::ActionKinds& kinds, unsigned kind, const std::string& word) {
  constexpr std::size_t receive = 7;
  const std::string name = kit::lower(kinds.names[kind]);
  const bool has_short_name = kinds.is_delivery(kind) && kind != kinds.torn;
  return word == name || (has_short_name && word == name.substr(receive));
}

bool is_named(const kit::ActionKinds& kinds, const std::string& word) {
  for (unsigned kind = 0; kind < kinds.count; ++kind) {
    if (is_name_of(kinds, kind, word)) return true;
  }
  return false;
}

// The words as typed; where no action has the first one for a name, with its synonym for it.
std::vector<std::string> typed_essence(std::string_view words, const Settings& settings) {
  const kit::ActionKinds& kinds = settings.machine->kinds();
  std::vector<std::string> tokens = essence_of(words, kinds);
  if (tokens.empty() || is_named(kinds, tokens.front())) return tokens;
  const std::string_view other = settings.services->synonym_of(tokens.front());
  if (!other.empty()) tokens.front() = other;
  return tokens;
}

}  // namespace

const ProtocolServices& services_of(const Settings& settings) { return *settings.services; }

Settings with_values(const Settings& like, const scrutineer::Settings& values) {
  return like.services->configured(values, like.asked, extent_of(like).parts);
}
Settings with_values(const Settings& like, const scrutineer::Settings& values,
                     std::string_view property) {
  return like.services->configured(values, like.services->told_beside(values, property));
}

kit::Extent extent_of(const Settings& settings) { return settings.rules->extent(); }

bool have_same_layout(const Settings& one, const Settings& other) {
  const auto are_same = [](std::span<const kit::FieldPlace> a, std::span<const kit::FieldPlace> b) {
    return std::equal(a.begin(), a.end(), b.begin(), b.end(),
                      [](const kit::FieldPlace& x, const kit::FieldPlace& y) {
                        return x.shift == y.shift && x.limit == y.limit;
                      });
  };
  return are_same(one.rules->node_fields(), other.rules->node_fields()) &&
         are_same(one.rules->message_fields(), other.rules->message_fields());
}

std::string describe(const Action& action, const Settings& settings) {
  return kit::describe(*settings.machine, action);
}

std::string lines_of(const State& state, const Settings& settings) {
  const kit::Machine& machine = *settings.machine;
  std::string text;
  for (ServerId i = 1; i <= machine.bounds().servers; ++i) {
    text += fmt::format("  {}\n", kit::describe(machine.protocol(), i, state.node[at(i)]));
  }
  for (std::size_t k = 0; k < machine.protocol().services().size(); ++k) {
    if (!settings.services->phrases().has_lane(settings, k)) continue;
    const kit::ServiceText& service = machine.protocol().services()[k];
    text += fmt::format("  {}\n", kit::describe(service.name, service.fields, state.service[k]));
  }
  for (unsigned k = 0; k < machine.protocol().records(); ++k) {
    const ServerSet whom = recorded(state, k);
    if (whom.is_empty()) continue;
    text += fmt::format("  {}  {}\n", machine.protocol().record_text(k), kit::names_in(whom));
  }
  for (std::size_t k = 0; k < machine.protocol().sights().size(); ++k) {
    if (((state.seen >> k) & 1U) != 0)
      text += fmt::format("  {}\n", machine.protocol().sights()[k]);
  }
  for (const kit::Value mark : state.marks) {
    const kit::Protocol& protocol = machine.protocol();
    text +=
        fmt::format("  {}\n", kit::describe(protocol.mark_name(), protocol.mark_fields(), mark));
  }
  if (!state.cut.is_empty()) {
    text += fmt::format("  failed links  {}\n",
                        kit::describe(state.cut, machine.bounds().cut, machine.bounds().servers));
  }
  std::vector<std::string> messages;
  for (const kit::Value message : state.messages) {
    messages.push_back(kit::describe(machine.protocol(), message));
  }
  return text +
         fmt::format("  in flight  {}\n",
                     messages.empty() ? "nothing" : fmt::format("{}", fmt::join(messages, "; ")));
}

std::vector<kit::Change> changes_between(const State& before, const State& after,
                                         const Settings& settings) {
  return kit::changes_between(*settings.machine, before, after);
}

kit::ActionConditions conditions_of(const Settings& settings, const State& state,
                                    const Action& action) {
  return kit::conditions_of(*settings.machine, state, action);
}

ServerSet recorded(const State& state, unsigned k) {
  ServerSet servers;
  for (ServerId i = 1; i <= servers_max; ++i) {
    if (((state.records[at(i)] >> k) & 1U) != 0) servers.insert(i);
  }
  return servers;
}

kit::Value without_aside(const kit::Protocol& rules, kit::Value node) {
  for (const kit::FieldPlace& field : rules.node_fields()) {
    if (field.is_aside) node &= ~(field.mask() << field.shift);
  }
  return node;
}

Action action_of_words(std::string_view words, const Settings& settings) {
  const kit::ActionKinds& kinds = settings.machine->kinds();
  const std::vector<std::string> typed = typed_essence(words, settings);
  const std::string name = typed.empty() ? "" : typed.front();
  const std::vector<Action> all = all_actions(settings);
  std::string example;
  for (const Action& action : all) {
    if (!is_name_of(kinds, action.kind, name)) continue;
    const std::string text = describe(action, settings);
    if (example.empty()) example = text;
    const std::vector<std::string> known = essence_of(text, kinds);
    if (std::equal(typed.begin() + 1, typed.end(), known.begin() + 1, known.end())) return action;
  }
  if (!example.empty()) {
    throw kit::UnreadableAction(
        fmt::format("action '{}' is none of this configuration; accepted: as {}", words, example));
  }
  const std::string fault =
      is_named(kinds, name)
          ? fmt::format("action '{}' never happens in this configuration", words)
          : fmt::format("unknown action '{}'{}", words, did_you_mean(name, kinds.all_names()));
  throw kit::UnreadableAction(
      fmt::format("{}; accepted: {}", fault, fmt::join(forms_of_actions(settings), ", ")));
}

bool names_action(std::string_view words, const Settings& settings) {
  const std::vector<std::string> typed = typed_essence(words, settings);
  return !typed.empty() && is_named(settings.machine->kinds(), typed.front());
}

std::vector<std::string> forms_of_actions(const Settings& settings) {
  std::vector<std::string> forms;
  std::optional<unsigned> last;
  for (const Action& action : all_actions(settings)) {
    if (last != action.kind) forms.push_back(describe(action, settings));
    last = action.kind;
  }
  return forms;
}

std::unique_ptr<const Model> model_for(const Settings& settings, const Path<Model>&,
                                       std::string_view) {
  return model_for_questions(settings);
}
std::unique_ptr<const Model> model_for_questions(const Settings& settings) {
  return std::make_unique<const Model>(settings);
}

// In the order in which they are told.
std::vector<Property<State>> properties_told(const Model& model, std::string_view property) {
  const Settings& settings = model.settings();
  std::vector<Property<State>> told;
  const auto all = on_worlds(settings.services->clusters(extent_of(settings)));
  for (const std::string_view name : settings.services->told_beside(settings.values, property)) {
    const auto found =
        std::find_if(all.begin(), all.end(), [&](const auto& one) { return one.name == name; });
    if (found != all.end()) told.push_back(*found);
  }
  return told;
}

Property<State> property_named(const Model& model, std::string_view name) {
  const Settings& settings = model.settings();
  auto all = settings.services->clusters(extent_of(settings));
  std::erase_if(all, [&](const auto& one) { return one.name != name; });
  if (all.empty()) throw UnknownProperty(fmt::format("no property {} here", name));
  return on_worlds(all).front();
}

Path<Model> path_after(const Model& model, const std::vector<std::string>& actions) {
  const auto trace = replayed_trace(model, std::vector<Property<State>>{}, no_property, actions);
  return path_of<Model>(*trace);
}

std::vector<PropertyOutcome<Model>> of_model(
    std::vector<PropertyOutcome<kit::ReadableModel>> properties) {
  return retold<Model>(std::move(properties),
                       [](Path<kit::ReadableModel> path) { return Path<Model>{std::move(path)}; });
}

Trial trial_of(const Settings& settings, std::string_view property) {
  return {kit::ReadableModel(kit::Machine(*settings.machine)),
          property_named(Model(settings), property)};
}

}  // namespace scrutineer::served
