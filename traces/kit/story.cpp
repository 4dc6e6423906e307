// Traces of a protocol of the kit as stories, and why they are as they are.
#include "traces/kit/phrases.h"
#include "traces/kit/proof.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/kit/texts.h"
#include "traces/story/moments.h"
#include "traces/text/amounts.h"
#include "traces/value.h"

namespace scrutineer::served {
namespace {

using kit::FieldKind;
using kit::FieldPlace;

// A lane has `up` as its tone, and a panic has a remark.
bool is_shown(const FieldPlace& field) {
  return field.name != "up" &&
         (field.name != "panic" || std::ranges::count(field.words, "panicked") == 0);
}

LaneState lane_state(const Settings& settings, std::span<const FieldPlace> fields, kit::Value value,
                     Phrases::Signs signs, bool is_up = true) {
  LaneState lane;
  for (const FieldPlace& field : ShownFields(fields).fields) {
    if (!is_shown(field)) continue;
    lane.fields.push_back(settings.rulebook->phrases.text_of(settings, field, value));
    const bool is_tone = lane.tone.empty() && field.kind == FieldKind::choice && !field.is_quiet;
    if (!is_tone) continue;
    lane.tone = lane.fields.back();
    // A node that is down is in no other state that one would speak of.
    if (!is_up && field.number_in(value) == field.made) lane.fields.back() = "down";
  }
  lane.text = std::move(signs.text);
  lane.brief = std::move(signs.brief);
  return lane;
}

// By their places, those of which anything is told.
std::vector<std::size_t> services_with_lanes(const Settings& settings) {
  std::vector<std::size_t> places;
  for (std::size_t k = 0; k < settings.rules->services().size(); ++k) {
    if (settings.rulebook->phrases.has_lane(settings, k)) places.push_back(k);
  }
  return places;
}

// From the first place on at which a log no longer has its entry.
std::vector<std::string> lost_entries(const Settings& settings, kit::Value before,
                                      kit::Value after) {
  std::vector<std::string> lost;
  for (const FieldPlace& field : settings.rules->node_fields()) {
    if (field.kind != FieldKind::entries) continue;
    const auto had = kit::Entries::from_mask(field.number_in(before));
    const auto has = kit::Entries::from_mask(field.number_in(after));
    for (int k = 1; k <= had.size(); ++k) {
      if (had.first(k) == has.first(k)) continue;
      lost.push_back(kit::text_of(field, had.first(k).after(k - 1).mask()));
    }
  }
  return lost;
}

LaneState lane_state(const Settings& settings, ServerId i, kit::Value node) {
  const kit::Protocol& protocol = *settings.rules;
  const bool is_up = protocol.is_up(node);
  LaneState lane = lane_state(settings, protocol.node_fields(), node,
                              settings.rulebook->phrases.signs_of(settings, node), is_up);
  lane.is_up = is_up;
  if (!lane.is_up) lane.tone = "down";
  lane.rank = 0;
  for (const FieldPlace& field : protocol.node_fields()) {
    const bool is_state = field.kind == FieldKind::choice || field.kind == FieldKind::flag;
    if (is_state && is_shown(field) && field.number_in(node) != field.made) lane.rank = 1;
  }
  if (protocol.signal(i, node) > 0) lane.rank = 2;
  return lane;
}

Lane lane_of(const Settings& settings, std::string name, std::span<const FieldPlace> fields) {
  const ShownFields shown(fields);
  Lane lane{std::move(name), {}};
  for (const FieldPlace& field : shown.fields) {
    if (is_shown(field)) lane.fields.emplace_back(field.called());
  }
  if (!settings.rulebook->phrases.has_short_signs()) lane.leading = shown.leading;
  return lane;
}

// "{ type: Str, from: Int }"
std::string record_type(std::span<const FieldPlace> fields) {
  std::vector<std::string> members;
  for (const FieldPlace& field : fields) {
    const std::string type =
        values::variable_type(field.kind).substr(std::string("Int -> ").size());
    members.push_back(fmt::format("{}: {}", values::variable_name(field.name), type));
  }
  return fmt::format("{{ {} }}", fmt::join(members, ", "));
}

std::vector<Variable> variables_of(const Settings& settings) {
  const kit::Machine& machine = *settings.machine;
  const kit::Protocol& protocol = machine.protocol();
  std::vector<Variable> variables;
  for (const FieldPlace& field : protocol.node_fields()) {
    variables.push_back({values::variable_name(field.name), values::variable_type(field.kind)});
  }
  for (const kit::ServiceText& service : protocol.services()) {
    variables.push_back({std::string(service.name), record_type(service.fields)});
  }
  variables.push_back(
      {"msgs", values::messages_type(machine.bounds(), record_type(protocol.message_fields()))});
  variables.push_back({"cut", "Set(<<Int, Int>>)"});
  variables.push_back({"crashes", "Int"});
  variables.push_back({"cuts", "Int"});
  if (protocol.records() > 0) {
    variables.push_back({std::string(protocol.record_name()), "Int -> Set(Int)"});
  }
  if (!protocol.mark_fields().empty()) {
    variables.push_back({std::string(protocol.mark_name()),
                         fmt::format("Set({})", record_type(protocol.mark_fields()))});
  }
  for (const std::string_view sight : protocol.sights()) {
    variables.push_back({std::string(sight), "Bool"});
  }
  for (auto& one : settings.rulebook->phrases.derived(settings, machine.initial())) {
    variables.push_back(std::move(one.variable));
  }
  return variables;
}

Value record_of(std::span<const FieldPlace> fields, kit::Value value) {
  Value::Record record;
  for (const FieldPlace& field : fields) {
    record.fields.push_back(
        {values::variable_name(field.name), values::of_field(field, field.number_in(value))});
  }
  return {std::move(record)};
}

std::vector<NamedValue> values_in(const State& state, const Settings& settings) {
  const kit::Machine& machine = *settings.machine;
  const kit::Protocol& protocol = machine.protocol();
  const int servers = machine.bounds().servers;
  std::vector<NamedValue> all;
  for (const FieldPlace& field : protocol.node_fields()) {
    all.emplace_back(values::variable_name(field.name),
                     values::function(1, servers, [&](ServerId i) {
                       return values::of_field(field, field.number_in(state.node[at(i)]));
                     }));
  }
  for (std::size_t k = 0; k < protocol.services().size(); ++k) {
    const kit::ServiceText& service = protocol.services()[k];
    all.emplace_back(service.name, record_of(service.fields, state.service[k]));
  }
  std::vector<values::Carried> messages;
  for (const kit::Value one : state.messages) {
    const kit::Envelope envelope = protocol.envelope(one);
    messages.push_back({envelope.from, envelope.to, record_of(protocol.message_fields(), one)});
  }
  all.emplace_back("msgs", values::of_messages(machine.bounds(), std::move(messages)));
  all.emplace_back("cut", values::set_of(state.cut, servers));
  all.emplace_back("crashes", values::integer(state.crashes));
  all.emplace_back("cuts", values::integer(state.cuts));
  if (const auto records = static_cast<int>(protocol.records()); records > 0) {
    all.emplace_back(protocol.record_name(), values::function(1, records, [&](int k) {
                       return values::set_of(recorded(state, static_cast<unsigned>(k - 1)));
                     }));
  }
  if (!protocol.mark_fields().empty()) {
    Value::Set marks;
    for (const kit::Value mark : state.marks) {
      marks.elements.push_back(record_of(protocol.mark_fields(), mark));
    }
    all.emplace_back(protocol.mark_name(), Value{std::move(marks)});
  }
  for (std::size_t k = 0; k < protocol.sights().size(); ++k) {
    all.emplace_back(protocol.sights()[k], values::truth(((state.seen >> k) & 1U) != 0));
  }
  for (auto& one : settings.rulebook->phrases.derived(settings, state)) {
    all.emplace_back(std::move(one.variable.name), std::move(one.value));
  }
  return all;
}

std::optional<std::size_t> actor_lane(const Settings& settings, const Action& action) {
  const kit::Machine& machine = *settings.machine;
  const int service =
      machine.kinds().is_delivery(action.kind)
          ? settings.rules->service_of(settings.rules->envelope(action.message).type)
          : -1;
  if (service >= 0) {
    const std::vector<std::size_t> lanes = services_with_lanes(settings);
    const auto place = std::find(lanes.begin(), lanes.end(), static_cast<std::size_t>(service));
    if (place == lanes.end()) return std::nullopt;
    return static_cast<std::size_t>(machine.bounds().servers + (place - lanes.begin()));
  }
  const ServerId i = machine.actor_of(action);
  return i == no_server ? std::nullopt : std::optional(at(i) - 1);
}

void tell_action(Moment& moment, const Action& action, const Settings& settings) {
  const kit::Machine& machine = *settings.machine;
  const kit::ActionKinds& kinds = machine.kinds();
  moment.action = describe(action, settings);
  moment.action_kind = kinds.names.at(action.kind);
  moment.is_fault = kinds.is_fault(action.kind);
  moment.actor = actor_lane(settings, action);
  if (kinds.is_delivery(action.kind)) {
    moment.parameters = {{"m", record_of(machine.protocol().message_fields(), action.message)}};
  } else if (action.kind == kinds.cut_link || action.kind == kinds.heal_link) {
    for (const auto& [from, to] : kit::all_links(machine.bounds().servers)) {
      if (action.links.contains(from, to)) moment.parameters = {{"l", values::link(from, to)}};
    }
  } else if (kinds.is_of_links(action.kind)) {
    moment.parameters = {{"c", values::set_of(action.links, machine.bounds().servers)}};
  } else if (const kit::InputText* const common = machine.common_input(action)) {
    if (common->chosen.empty()) return;
    moment.parameters = {{std::string(common->chosen), values::set_of(action.chosen)}};
  } else {
    moment.parameters = {{"i", values::integer(action.server)}};
    if (action.peer != no_server) {
      moment.parameters.emplace_back("j", values::integer(action.peer));
    }
    const bool has_amount = kinds.is_input(action.kind) &&
                            settings.rules->inputs()[kinds.input_of(action.kind)].amounts > 0;
    if (has_amount) moment.parameters.emplace_back("p", values::integer(action.amount));
  }
}

Moment moment_of(const State* before, const Action* action, const State& state,
                 const Settings& settings) {
  const kit::Machine& machine = *settings.machine;
  Moment moment;
  moment.action = "(initial)";
  if (action != nullptr) tell_action(moment, *action, settings);
  for (ServerId i = 1; i <= machine.bounds().servers; ++i) {
    moment.lanes.push_back(lane_state(settings, i, state.node[at(i)]));
    if (before == nullptr) continue;
    moment.lanes.back().is_changed = before->node[at(i)] != state.node[at(i)];
    moment.lanes.back().lost = lost_entries(settings, before->node[at(i)], state.node[at(i)]);
    ShownFields(machine.protocol().node_fields())
        .set_change(moment.lanes.back(), before->node[at(i)], state.node[at(i)]);
  }
  const Phrases& phrases = settings.rulebook->phrases;
  for (const std::size_t k : services_with_lanes(settings)) {
    const kit::Value value = state.service[k];
    moment.lanes.push_back(lane_state(settings, machine.protocol().services()[k].fields, value,
                                      phrases.signs_of_service(settings, k, value)));
    if (before == nullptr) continue;
    ShownFields(machine.protocol().services()[k].fields)
        .set_change(moment.lanes.back(), before->service[k], value);
    // It may count what it never tells.
    moment.lanes.back().is_changed =
        phrases.signs_of_service(settings, k, before->service[k]).text != moment.lanes.back().text;
  }
  for (const auto& [from, to] : kit::all_links(machine.bounds().servers)) {
    if (state.cut.contains(from, to)) moment.failed_links.emplace_back(at(from) - 1, at(to) - 1);
  }
  if (!state.cut.is_empty()) {
    moment.failed_links_text =
        kit::describe(state.cut, machine.bounds().cut, machine.bounds().servers);
  }
  if (before != nullptr) moment.remarks = phrases.remarks(settings, *before, *action, state);
  moment.variables = values_in(state, settings);
  return moment;
}

// In the end a reader has to see the clash, also at the servers that the last step has not changed.
void show_read_members(Story& story, const KitTrace& trace, std::vector<std::string_view> reads) {
  const std::size_t last = story.length();
  if (last == 0 || !story.lanes[0].leading || trace.property == no_property) return;
  const kit::Protocol& protocol = *trace.settings.rules;
  if (std::ranges::count(reads, protocol.mark_name()) > 0) reads.emplace_back("commit");
  const ShownFields shown(protocol.node_fields());
  for (ServerId i = 1; i <= protocol.servers(); ++i) {
    LaneState& lane = story.moments.back().lanes[at(i) - 1];
    std::set<std::string_view> read = {lane.is_up ? "" : "up"};
    for (const FieldPlace& field : shown.fields) {
      if (!is_shown(field)) continue;
      lane.is_read.push_back(reads.empty() || std::ranges::count(reads, field.name) > 0);
      if (lane.is_read.back()) read.insert(field.name);
    }
    shown.set_change(lane, state_after(trace.path, last - 1).node[at(i)],
                     state_after(trace.path, last).node[at(i)], &read);
  }
}

void explain_losses(Story& story) {
  for (const Moment& moment : story.moments) {
    for (const LaneState& lane : moment.lanes) {
      if (lane.lost.empty()) continue;
      const std::string more = "; " + struck_text(lane.lost.front()) + " lost in this step";
      story.key += more;
      story.brief_key += more;
      return;
    }
  }
}

// Lanes of services are counted as if each had one.
void close_ranks(const Settings& settings, std::vector<Transit>& transits) {
  const std::vector<std::size_t> services = services_with_lanes(settings);
  const auto servers = static_cast<std::size_t>(settings.machine->bounds().servers);
  for (Transit& transit : transits) {
    if (transit.to < servers) continue;
    const auto place = std::find(services.begin(), services.end(), transit.to - servers);
    transit.to = servers + static_cast<std::size_t>(place - services.begin());
  }
}

void tell_sequel(Story& story, const KitTrace& trace) {
  const Sequel& sequel = *trace.sequel;
  LivenessQuestion question = question_of(trace);
  for (const NamedQuestion& one : trace.settings.rulebook->catalogue.questions) {
    if (sequel.name.substr(0, sequel.name.find(' ')) != one.name) continue;
    question.called = one.name;
    question.meaning = one.sentence;
  }
  story.property = sequel.name;
  story.kind = PropertyKind::invariant;
  story.sentence = question.sentence();
  story.properties.insert(story.properties.begin(), story.property);
  story.kinds.insert(story.kinds.begin(), story.kind);
  for (Moment& moment : story.moments) {
    const bool is_last = &moment == &story.moments.back();
    moment.properties.insert(moment.properties.begin(),
                             is_last ? Standing::violated : Standing::holds);
  }
  story.losses = sequel.losses();
  if (sequel.setback && !sequel.setback->down.is_empty()) {
    story.moments.back().remarks.push_back("from here on " + down_text(*sequel.setback));
  }
  if (!question.is_of_end()) return;
  const std::size_t length = story.length();
  story.loop = {length - sequel.round,
                sequel.round > 0 ? round_text(sequel, length) : "it may stay so for ever"};
  story.moments.back().remarks.push_back(story.loop->text);
  if (sequel.calm_from == 0 || sequel.calm_from == length) return;
  story.moments[sequel.calm_from].remarks.push_back(
      sequel.chosen == no_server
          ? "nothing fails any more from here on"
          : fmt::format("from here on only the timer of n{} fires", sequel.chosen));
}

}  // namespace

std::vector<Lane> lanes_of(const Settings& settings) {
  std::vector<Lane> lanes;
  for (ServerId i = 1; i <= settings.machine->bounds().servers; ++i) {
    lanes.push_back(lane_of(settings, fmt::format("n{}", i), settings.rules->node_fields()));
  }
  for (const std::size_t k : services_with_lanes(settings)) {
    const kit::ServiceText& service = settings.rules->services()[k];
    lanes.push_back(lane_of(settings, std::string(service.name), service.fields));
  }
  return lanes;
}

std::optional<std::pair<int, int>> link_of(const kit::Protocol& rules, kit::Value message) {
  const kit::Envelope envelope = rules.envelope(message);
  if (rules.service_of(envelope.type) >= 0) return std::nullopt;
  return std::pair(envelope.from, envelope.to);
}

std::vector<std::pair<std::string, State>> losses_after(const kit::Machine& machine, State state,
                                                        const Sequel& sequel) {
  std::vector<std::pair<std::string, State>> all;
  if (sequel.loses_all) {
    state.messages.clear();
    all.emplace_back("Lose(all)", state);
  }
  for (const auto& link : sequel.lost_links) {
    std::erase_if(state.messages,
                  [&](kit::Value one) { return link_of(machine.protocol(), one) == link; });
    all.emplace_back(fmt::format("Lose(n{}>n{})", link.first, link.second), state);
  }
  return all;
}

LivenessQuestion question_of(const KitTrace& trace) {
  if (trace.sequel->setback) return {LivenessKind::recovers, ""};
  LivenessQuestion question = liveness_question(trace.sequel->question).value();
  if (is_question(question.goal)) question.goal = read_question(question.goal).name;
  return question;
}

Story tell(const KitTrace& trace) {
  const Settings& settings = trace.settings;
  const Rulebook& rulebook = *settings.rulebook;
  const auto properties = on_worlds(shown_properties(settings, trace.property));
  Story story = begin_story(rulebook.catalogue.name, trace.variant,
                            rulebook.catalogue.without_promise(trace.description), settings.values);
  story.bounds = rulebook.phrases.bounds_text(settings.values, std::nullopt);
  story.lanes = lanes_of(settings);  // also of what is there for this property only
  tell_properties(story, properties);
  Phrases::Signs key = rulebook.phrases.key(settings);
  story.key = std::move(key.text);
  story.brief_key = std::move(key.brief);
  story.variables = variables_of(settings);

  story.moments.push_back(moment_of(nullptr, nullptr, trace.path.initial, settings));
  MessageTracing messages(*settings.machine, story, trace.path);
  tell_standings<State>(story.moments.back(), nullptr, properties, nullptr, trace.path.initial);
  const State* before = &trace.path.initial;
  for (const auto& [action, state] : trace.path.steps) {
    Moment moment = moment_of(before, &action, state, settings);
    tell_standings<State>(moment, &story.moments.back(), properties, before, state);
    story.moments.push_back(std::move(moment));
    messages.add_step(*before, &action, state);
    before = &state;
  }
  const auto losses = losses_after(*settings.machine, *before, trace.sequel.value_or(Sequel{}));
  for (const auto& [text, state] : losses) {
    Moment moment = moment_of(nullptr, nullptr, state, settings);
    moment.action = text;
    moment.action_kind = "Lose";
    moment.event = trace.sequel->loses_all ? "all messages are lost" : "";
    moment.is_fault = true;
    moment.properties = story.moments.back().properties;
    story.moments.push_back(std::move(moment));
    messages.add_step(*before, nullptr, state);
    before = &state;
  }
  if (trace.sequel) tell_sequel(story, trace);
  if (!trace.sequel && !properties.empty()) show_read_members(story, trace, properties[0].reads);
  explain_losses(story);
  close_ranks(settings, story.transits);
  return story;
}

Story tell_explained(const KitTrace& trace) {
  Story story = tell(trace);
  if (trace.property == no_property) return story;
  Explained explained = explain(trace.settings, trace.property, trace.path);
  story.explanation = std::move(explained.explanation);
  if (!explained.passing) return story;
  KitTrace passing = trace;
  passing.settings = std::move(explained.passing->settings);
  passing.path = std::move(explained.passing->path);
  story.passing.push_back(tell(passing));
  return story;
}

}  // namespace scrutineer::served
