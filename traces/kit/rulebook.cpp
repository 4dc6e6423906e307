#include "traces/kit/rulebook.h"

#include <algorithm>
#include <charconv>
#include <numeric>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/kit/actions.h"
#include "model/kit/renaming.h"
#include "model/packed/tables.h"
#include "model/reduction/symmetry.h"
#include "model/user_text.h"
#include "properties/ready_premises.h"
#include "traces/judge.h"
#include "traces/kit/phrases.h"

namespace scrutineer::served {
namespace {

const Phrases plain_phrases{};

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

// A message of this type from n1 to n2, in the first term.
kit::Value sample_message(const kit::Protocol& rules, unsigned type) {
  kit::ValueEditor message;
  for (const kit::FieldPlace& field : rules.message_fields()) {
    if (!field.is_of(type)) continue;
    if (field.name == "type") message.set(field, type);
    if (field.name == "from" || (field.name == "term" && field.limit > 0)) message.set(field, 1);
    if (field.name != "to") continue;
    message.set(field, rules.service_of(type) >= 0 || rules.servers() == 1 ? 1 : 2);
  }
  return message.value();
}

// The values that a member may have in these words. Large members are read from the words.
std::set<std::uint64_t> values_to_try(const kit::FieldPlace& field, const Tokens& typed,
                                      const kit::Extent& extent) {
  const auto number = [&](std::size_t k) {
    int found = 0;
    std::from_chars(typed[k].data(), typed[k].data() + typed[k].size(), found);
    return found;
  };
  const bool is_of_pairs =
      field.kind == kit::FieldKind::entries || field.kind == kit::FieldKind::counts;
  std::set<std::uint64_t> values;
  const bool is_peer =
      field.kind == kit::FieldKind::peer || field.name == "from" || field.name == "to";
  for (std::uint64_t one = is_peer ? 1 : 0; one < (is_of_pairs ? 1 : 256); ++one)
    values.insert(one);
  for (std::size_t first = 0; first < typed.size(); ++first) {
    if (field.kind == kit::FieldKind::number) values.insert(static_cast<unsigned>(number(first)));
    kit::Entries entries;
    kit::Counts counts;
    for (std::size_t k = first; is_of_pairs && k + 2 < typed.size() && typed[k + 1] == ":";
         k += 3) {
      const bool is_log = field.kind == kit::FieldKind::entries;
      const int server = number(is_log ? k + 2 : k);
      const int amount = number(is_log ? k : k + 2);
      if (server < 1 || server > extent.servers || entries.size() == kit::Entries::size_max ||
          amount > (is_log ? extent.terms : kit::Counts::most)) {
        break;
      }
      entries.push_back({static_cast<std::uint8_t>(amount), static_cast<std::uint8_t>(server)});
      counts.set(server, amount);
      values.insert(is_log ? entries.mask() : counts.mask());
    }
  }
  values.erase(values.upper_bound(field.limit), values.end());
  return values;
}

// Sets the members of a delivery's message one by one, and keeps the messages whose text agrees
// longest with the words. So only kit::describe knows how a message is written.
Action nearest_delivery(Action action, const Tokens& typed, const Settings& settings) {
  constexpr std::size_t kept_max = 12;
  const kit::Protocol& rules = *settings.rules;
  const unsigned type = rules.envelope(action.message).type;
  const bool is_post = rules.service_of(type) >= 0;
  const auto fields = rules.message_fields();
  const auto to = std::ranges::find(fields, "to", &kit::FieldPlace::name);
  std::vector<std::pair<std::ptrdiff_t, kit::Value>> kept = {{0, action.message}};
  for (const kit::FieldPlace& field : fields) {
    if (!field.is_of(type) || field.name == "type" || (is_post && field.name == "to")) continue;
    const std::set<std::uint64_t> values = values_to_try(field, typed, rules.extent());
    std::set<Tokens> texts;  // a value that no text shows stays as it is
    for (const auto& [score, before] : std::exchange(kept, {})) {
      std::vector<std::uint64_t> tried = {field.number_in(before)};
      tried.insert(tried.end(), values.begin(), values.end());
      for (const std::uint64_t value : tried) {
        kit::ValueEditor message(before);
        if (is_post && field.name == "from") message.set(*to, value);
        action.message = message.set(field, value).value();
        const Tokens text = essence_of(describe(action, settings), settings.machine->kinds());
        const auto [mine, theirs] =
            std::mismatch(text.begin() + 1, text.end(), typed.begin() + 1, typed.end());
        if (mine == text.end() && theirs == typed.end()) return action;
        if (texts.insert(text).second) kept.emplace_back(text.begin() - mine, action.message);
      }
    }
    std::ranges::sort(kept);
    kept.resize(std::min(kept.size(), kept_max));
  }
  return action;
}

// Every action under these settings, in the order of their kinds. One delivery stands for all
// deliveries of its type.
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
  const kit::Protocol& rules = *settings.rules;
  const kit::OpaqueValues* const opaque = rules.abilities().opaque_values;
  const std::set<kit::Value> sent =
      opaque == nullptr ? std::set<kit::Value>() : opaque->sent_messages();
  const auto add_deliveries = [&](bool to_services, bool is_torn = false) {
    for (unsigned type = 0; type < rules.types().size(); ++type) {
      if (!rules.is_used(type) || (rules.service_of(type) >= 0) != to_services) continue;
      if (is_torn && !rules.tears(type)) continue;
      const unsigned first = is_torn ? kinds.torn : kinds.delivery_of(type);
      for (unsigned kind = first; kind < (is_torn ? kinds.count : first + 1); ++kind) {
        if (opaque == nullptr) all.push_back({kind, no_server, sample_message(rules, type)});
        for (const kit::Value message : sent) {
          if (rules.envelope(message).type == type) all.push_back({kind, no_server, message});
        }
      }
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
  for (const kit::LinkSet& links : kit::splits_of(machine.bounds())) {
    const Action named{kinds.partition, no_server, 0, links};
    if (std::ranges::count(all, named) == 0) all.push_back(named);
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
  add_deliveries(false, true);
  return all;
}

// "receiveanswer" is "answer" too.
bool is_name_of(const kit::ActionKinds& kinds, unsigned kind, const std::string& word) {
  constexpr std::size_t receive = 7;
  const std::string name = kit::lower(kinds.names[kind]);
  const bool has_short_name = kinds.is_delivery(kind) && kind < kinds.torn;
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
  const std::string_view other = settings.rulebook->phrases.synonym_of(tokens.front());
  if (!other.empty()) tokens.front() = other;
  return tokens;
}

}  // namespace

Rulebook::Rulebook(const Catalogue& listed, ServedProtocol protocol, const Phrases* words)
    : catalogue(listed),
      described(std::move(protocol)),
      phrases(words != nullptr ? *words : plain_phrases) {
  for (const Setting& guard : catalogue.settings.last(described.guards.size())) {
    guard_keys_.push_back(guard.key);
  }
}

std::shared_ptr<const kit::Protocol> Rulebook::rules_within(
    const kit::Extent& extent, const scrutineer::Settings& values) const {
  kit::GuardList guards{guard_keys_, 0};
  for (std::size_t g = 0; g < guard_keys_.size(); ++g) {
    guards.off |= (values[guard_keys_[g]] == 0 ? 1U : 0U) << g;
  }
  for (const Setting& own : described.settings) guards.settings.push_back(values[own.key]);
  return described.protocol(extent, guards);
}

Settings Rulebook::configured(const scrutineer::Settings& values,
                              std::vector<std::string_view> asked, unsigned parts) const {
  kit::Bounds bounds = kit::bounds_of(values);
  if (described.bounds_of_simulation != nullptr)
    bounds = described.bounds_of_simulation(bounds.servers);
  std::shared_ptr<const kit::Protocol> rules =
      described.rules ? described.rules(values, asked, parts)
                      : rules_within({bounds.servers, kit::max_term_of(values)}, values);
  auto machine = std::make_shared<const kit::Machine>(rules, bounds);
  return {this, values, std::move(asked), std::move(rules), std::move(machine)};
}

Settings Rulebook::for_traces(const scrutineer::Settings& values, std::string_view property) const {
  return configured(values, phrases.shown_properties(catalogue, values, property));
}

std::vector<Property<kit::Cluster>> Rulebook::properties(const Settings& settings) const {
  return described.properties(extent_of(settings));
}

Property<kit::Cluster> Rulebook::property(const Settings& settings, std::string_view name) const {
  PropertyChoice choice;
  choice.names = {name};
  if (std::ranges::count(catalogue.premises, name, &Catalogue::Premise::name) > 0) {
    choice.witnesses = {name};
  }
  auto found = chosen(choice, settings);
  if (found.empty()) throw UnknownProperty(fmt::format("no property {} here", name));
  return std::move(found.front());
}

std::vector<Property<kit::Cluster>> Rulebook::chosen(const PropertyChoice& choice,
                                                     const Settings& settings) const {
  std::vector<Property<kit::Cluster>> all = properties(settings);
  if (described.witnesses && !choice.witnesses.empty()) {
    for (auto& one : described.witnesses(settings.values, extent_of(settings))) {
      all.push_back(std::move(one));
    }
  }
  for (auto& one : ready_premises(settings.rules, choice.witnesses)) all.push_back(std::move(one));
  return chosen_among(std::move(all), choice);
}

std::vector<Property<kit::Cluster>> Rulebook::constraints(const Settings& settings) const {
  if (!described.within) return {};
  return described.within(extent_of(settings));
}

Trace trace_of(const Settings& settings, const Behaviour<State, Action>& path) {
  Trace trace{{{path.initial}, {}}};
  for (const auto& [action, state] : path.steps) {
    trace.steps.emplace_back(TraceAction{describe(action, settings), action}, TraceState{state});
  }
  return trace;
}

Path<Model> kit_path(const Trace& trace) {
  Path<Model> path{{trace.initial.world, {}}};
  for (const auto& [action, state] : trace.steps) path.steps.emplace_back(action.step, state.world);
  return path;
}

Settings with_values(const Settings& like, const scrutineer::Settings& values) {
  return like.rulebook->configured(values, like.asked, extent_of(like).parts);
}

kit::Extent extent_of(const Settings& settings) { return settings.rules->extent(); }

bool have_same_layout(const Settings& one, const Settings& other) {
  const auto are_same = [](std::span<const kit::FieldPlace> a, std::span<const kit::FieldPlace> b) {
    return std::equal(a.begin(), a.end(), b.begin(), b.end(),
                      [](const kit::FieldPlace& x, const kit::FieldPlace& y) {
                        return x.word == y.word && x.shift == y.shift && x.limit == y.limit;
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
    if (!settings.rulebook->phrases.has_lane(settings, k)) continue;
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
    if (field.is_aside) node = kit::ValueEditor(node).set(field, field.made).value();
  }
  return node;
}

Action action_of_words(std::string_view words, const Settings& settings) {
  const kit::ActionKinds& kinds = settings.machine->kinds();
  const std::vector<std::string> typed = typed_essence(words, settings);
  const std::string name = typed.empty() ? "" : typed.front();
  const std::vector<Action> all = all_actions(settings);
  std::string example;
  for (Action action : all) {
    if (!is_name_of(kinds, action.kind, name)) continue;
    if (example.empty()) example = describe(action, settings);
    if (kinds.is_delivery(action.kind) && !settings.rules->has_opaque_values())
      action = nearest_delivery(action, typed, settings);
    const std::string text = describe(action, settings);
    for (const Tokens& known :
         {essence_of(text, kinds), essence_of(kit::without_type(text), kinds)}) {
      if (std::equal(typed.begin() + 1, typed.end(), known.begin() + 1, known.end())) return action;
    }
  }
  if (!example.empty()) {
    throw kit::UnreadableAction(fmt::format(
        "this configuration has no action '{}'; accepted: an action like {}", words, example));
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

std::vector<Property<kit::Cluster>> shown_properties(const Settings& settings,
                                                     std::string_view property) {
  const Rulebook& rulebook = *settings.rulebook;
  const auto all = rulebook.properties(settings);
  std::vector<Property<kit::Cluster>> shown;
  for (const std::string_view name :
       rulebook.phrases.shown_properties(rulebook.catalogue, settings.values, property)) {
    const auto found = std::ranges::find(all, name, &Property<kit::Cluster>::name);
    if (found != all.end()) shown.push_back(*found);
  }
  return shown;
}

// It runs only the named steps, since another step of a node program may be slow, or may fail.
Path<Model> path_after(const Model& model, const std::vector<std::string>& actions) {
  const kit::Machine& machine = model.machine();
  Path<Model> path{{machine.initial(), {}}};
  for (const std::string& text : actions) {
    const std::size_t length = path.steps.size();
    const State before = state_after(path, length);
    for (const Action& action : machine.actions_to_try(before)) {
      if (path.steps.size() > length || !kit::is_same_action(model.describe(action), text))
        continue;
      if (std::optional<State> next = machine.after(before, action))
        path.steps.emplace_back(action, *std::move(next));
    }
    if (path.steps.size() == length)
      throw TraceRejected(fmt::format("no action {} at step {}", text, length + 1));
  }
  return path;
}

Trial trial_of(const Settings& settings, std::string_view property) {
  return {kit::ReadableModel(kit::Machine(*settings.machine)),
          on_worlds({settings.rulebook->property(settings, property)}).front()};
}

// -------------------------------------------------------------------------------------------------
// The needed steps of a trace as text, the same for all traces that differ in nothing but the names
// of servers: the least text under any names.

namespace {

// "ReceiveVote t1 n2>n1 granted". Links are listed, not grouped: the text of a group would name
// servers that have nothing to do with the slice.
std::string step_text(const kit::Machine& machine, const Action& action) {
  if (!machine.kinds().is_of_links(action.kind)) {
    std::string text = kit::without_type(kit::describe(machine, action));
    text.back() = '\n';
    text[text.find('(')] = ' ';
    return text;
  }
  std::string text = machine.kinds().names[action.kind];
  for (const auto& [from, to] : kit::all_links(machine.bounds().servers)) {
    if (action.links.contains(from, to)) text += fmt::format(" n{}/n{}", from, to);
  }
  return text + "\n";
}

// A fingerprint is not worth large tables. Without a closure the states of the trace must tell.
bool are_names_arbitrary(const kit::Machine& machine, const Path<Model>& path) {
  if (machine.protocol().has_opaque_values()) return false;  // nobody can rename its messages
  try {
    const auto tables = kit::tables_of(machine, {{brief_rows(machine.protocol())}});
    return kit::Symmetry(tables).obstacle().empty();
  } catch (const kit::TablesTooLarge&) {
    bool is_same = true;
    for (std::size_t k = 0; k < path.steps.size(); ++k) {
      (void)kit::fails([&] { is_same &= has_symmetric_steps(machine, state_after(path, k)); });
    }
    return is_same;
  }
}

std::string slice_text(const kit::Machine& machine, const std::vector<Action>& steps,
                       const kit::NewNames& to) {
  std::string text;
  for (const Action& step : steps) text += step_text(machine, renamed(machine, step, to));
  return text;
}

}  // namespace

std::string canonical_slice(const kit::Machine& machine, const Path<Model>& path,
                            const std::vector<bool>& is_needed) {
  std::vector<Action> steps;
  for (std::size_t k = 0; k < path.steps.size(); ++k) {
    if (is_needed.empty() || is_needed[k]) steps.push_back(path.steps[k].first);
  }
  kit::NewNames names{};
  std::iota(names.begin(), names.end(), std::uint8_t{0});
  std::string least = slice_text(machine, steps, names);
  if (!are_names_arbitrary(machine, path)) return least;
  const auto end = names.begin() + machine.bounds().servers + 1;
  while (std::next_permutation(names.begin() + 1, end)) {
    least = std::min(least, slice_text(machine, steps, names));
  }
  return least;
}

}  // namespace scrutineer::served
