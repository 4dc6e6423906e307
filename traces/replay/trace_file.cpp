#include "traces/replay/trace_file.h"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <boost/uuid/name_generator_sha1.hpp>
#include <boost/uuid/uuid_io.hpp>

#include "model/kit/texts.h"
#include "model/user_text.h"
#include "model/version.h"
#include "properties/lua/question_text.h"
#include "traces/json/fields.h"
#include "traces/text/decoding.h"

namespace scrutineer {
namespace {

constexpr std::string_view trace_schema = "scrutineer-trace";

// A file's name may have any bytes; JSON has UTF-8 only.
std::string dumped(const Json& json, int indent) {
  return json.dump(indent, ' ', false, Json::error_handler_t::replace);
}

// A state lists each message that may still arrive, so the states of a run grow with the square of
// its steps. A long simulated run keeps only its last state, and a reader computes the others.
bool leaves_out_states(const TraceModel& model, const Trace& path) {
  constexpr std::size_t steps_with_states_max = 200;
  return model.is_simulated() && path.steps.size() > steps_with_states_max;
}

Json steps_json(const TraceModel& model, const Trace& path, bool has_all_states) {
  Json json = {{"initial", model.state_json(path.initial)}, {"steps", Json::array()}};
  for (const auto& [action, state] : path.steps) {
    Json step = {{"action", model.action_json(action)}};
    const std::string place =
        model.protocol.place_of_step(step["action"]["name"].get<std::string>());
    if (!place.empty()) step["place"] = place;
    if (has_all_states || &state == &path.steps.back().second)
      step["state"] = model.state_json(state);
    json["steps"].push_back(std::move(step));
  }
  return json;
}

int version_of(const TraceFile& trace) {
  if (leaves_out_states(*trace.model, trace.path)) return trace_file_version;
  if (trace.model->is_simulated()) return 4;
  if (!trace.sequel) return 1;
  return trace.sequel->setback ? 3 : 2;
}

// Returns everything but the recording and the digest.
Json content_json(const TraceFile& trace, int file_version) {
  const Catalogue& protocol = trace.model->protocol;
  Json json = Json::object();
  json["schema"] = trace_schema;
  json["version"] = file_version;
  json["program"] = trace.program.empty() ? fmt::format("scrutineer {}", version) : trace.program;
  json["model"] = trace.reference.empty() ? protocol.reference : std::string_view(trace.reference);
  json["variant"] = trace.variant;
  json["description"] = trace.description;
  json["settings"] = settings_json(trace.model->settings);
  json["property"] = asked_as(protocol.properties, trace.property);
  if (trace.sequel) json["sequel"] = sequel_json(*trace.sequel, trace.length());
  json.update(steps_json(*trace.model, trace.path, file_version < trace_file_version));
  return json;
}

void add_recording(Json& json, const TraceModel& model, const Trace& path) {
  const std::string member(model.protocol.recording_member);
  if (!member.empty()) json[member] = model.recording(path);
}

// ---- reading

// A question that has a name is there with all of its text.
std::string_view read_property(const JsonPlace& place, const Catalogue& protocol) {
  auto names = protocol.property_names();
  names.push_back(no_property);
  std::vector<std::string> texts;
  for (const std::string_view name : names) texts.push_back(asked_as(protocol.properties, name));
  const std::vector<std::string_view> accepted(texts.begin(), texts.end());
  return names.at(place.choice(accepted));
}

std::string read_variant(const JsonPlace& place, const Catalogue& protocol) {
  std::string name = place.string();
  const std::vector<std::string_view> names = protocol.variant_names();
  if (std::find(names.begin(), names.end(), name) != names.end()) return name;
  if (has_ending(name, ".toml") || !protocol_file_in(name).empty() ||
      name.find('/') != std::string::npos)
    return name;
  place.reject(fmt::format("{}, or a settings file *.toml{}", fmt::join(names, ", "),
                           did_you_mean(name, names)));
}

void require_model(const JsonPlace& place, const Catalogue& protocol) {
  const std::string accepted = fmt::format("'{}'", protocol.reference);
  // A file may be in another folder than where the trace was made.
  const auto name_of = [](std::string_view path) { return path.substr(path.rfind('/') + 1); };
  if (name_of(place.string(accepted)) != name_of(protocol.reference)) place.reject(accepted);
}

// After an illegal action the state stays as it is, and `replay` names that step.
TraceState state_of_step(const JsonPlace& place, const TraceFile& trace,
                         const TraceAction& action) {
  const TraceModel& model = *trace.model;
  if (!place.is_missing() || !model.is_simulated()) return model.read_state(place);
  const TraceState& before = state_after(trace.path, trace.length());
  return successor(model, before, action).value_or(before);
}

// Reads the members `initial` and `steps`.
void read_path(const JsonPlace& place, TraceFile& trace) {
  const TraceModel& model = *trace.model;
  // The place of a step is for people, and only a protocol file has places.
  static constexpr std::array<std::string_view, 3> members = {"action", "state", "place"};
  const bool has_places = model.protocol.reference != model.protocol.name;
  trace.path.initial = model.read_state(place.member("initial"));
  const JsonPlace steps = place.member("steps");
  const std::size_t size = steps.size("an array of steps");
  for (std::size_t k = 0; k < size; ++k) {
    const JsonPlace step = steps.element(k);
    step.allow_members(std::span(members).first(has_places ? 3 : 2));
    const TraceAction action = model.read_action(step.member("action"));
    const std::string given = step.member("action").member("text").string();
    trace.path.steps.emplace_back(action, state_of_step(step.member("state"), trace, action));
    if (kit::is_same_action(given, action.text)) continue;
    trace.contradictions.push_back(
        {k + 1,
         fmt::format("/steps/{}/action/text is {}; accepted: '{}', to match its other members", k,
                     quoted_briefly(given), action.text)});
  }
}

// REQUIRES: the path was read.
void add_sequel(const JsonPlace& place, TraceFile& trace) {
  if (place.is_missing() || place.is_null()) return;
  const Settings& settings = trace.model->settings;
  if (trace.property != no_property) place.reject("null, since the trace has a property");
  const bool has_servers = find_setting(settings.table(), "servers") != nullptr;
  trace.sequel = read_sequel(place, trace.length(), has_servers ? settings["servers"] : 0);
  trace.model->require_question(trace, place);
}

std::vector<std::string_view> with_recording(std::vector<std::string_view> members,
                                             const Catalogue& protocol) {
  if (!protocol.recording_member.empty()) members.push_back(protocol.recording_member);
  return members;
}

TraceFile read_own_file(const JsonPlace& top, std::string_view property, const Catalogue& protocol,
                        const ModelMaker& make_model) {
  top.allow_members(
      with_recording({"schema", "version", "program", "model", "variant", "description", "settings",
                      "property", "sequel", "initial", "steps", "digest"},
                     protocol));
  const JsonPlace sequel = top.member("sequel");
  const bool has_setback = !sequel.is_missing() && sequel.value("").contains("down");
  const bool is_simulated =
      top.value("").contains(nlohmann::json::json_pointer("/node/simulation"));
  const int least = is_simulated ? 4 : has_setback ? 3 : sequel.is_missing() ? 1 : 2;
  const int its_version =
      top.member("version").integer(least, is_simulated ? trace_file_version : least);
  TraceFile trace;
  trace.program = top.member("program").string();
  if (!trace.program.starts_with("scrutineer ")) {
    top.member("program").reject("'scrutineer' and its version");
  }
  require_model(top.member("model"), protocol);
  trace.reference = top.member("model").string();
  trace.variant = read_variant(top.member("variant"), protocol);
  trace.description = top.member("description").string();
  trace.property = read_property(top.member("property"), protocol);
  trace.model =
      make_model(read_settings(top.member("settings"), protocol.settings), trace.property);
  if (!property.empty() && property != trace.property) {
    top.member("property").reject(fmt::format("'{}', the requested property", property));
  }
  read_path(top, trace);
  add_sequel(top.member("sequel"), trace);
  const std::string given = top.member("digest").string("the digest, a string");
  if (given != digest_of_content(content_json(trace, its_version))) {
    trace.contradictions.push_back(
        {std::nullopt,
         "the file was changed after it was written, or an earlier version wrote it: "
         "/digest does not match the rest"});
  }
  return trace;
}

// The property of a report: by name, or the first that is violated, or the first with a trace.
std::size_t choose_property(const JsonPlace& properties, std::string_view name) {
  const std::size_t size = properties.size("an array of properties");
  std::optional<std::size_t> witness;
  std::vector<std::string> with_trace;
  for (std::size_t k = 0; k < size; ++k) {
    const JsonPlace one = properties.element(k);
    const JsonPlace trace = one.member("trace");
    if (trace.is_missing() || trace.is_null()) continue;
    with_trace.push_back(one.member("name").string());
    if (!name.empty() && with_trace.back() == name) return k;
    if (name.empty() && one.member("verdict").string() == "violated") return k;
    if (!witness) witness = k;
  }
  if (name.empty() && witness) return *witness;
  throw NotATrace(fmt::format("{} has no trace{}; accepted: {}", properties.pointer(),
                              name.empty() ? "" : fmt::format(" of '{}'", name),
                              with_trace.empty() ? "the result of a check that found a trace"
                                                 : fmt::format("{}", fmt::join(with_trace, ", "))));
}

TraceFile read_result(const JsonPlace& top, std::string_view property, const Catalogue& protocol,
                      const ModelMaker& make_model) {
  TraceFile trace;
  trace.program = "scrutineer " + top.member("version").string();
  require_model(top.member("model"), protocol);
  trace.variant = read_variant(top.member("variant"), protocol);
  const JsonPlace properties = top.member("properties");
  const JsonPlace one = properties.element(choose_property(properties, property));
  // The trace of a question about liveness has settings of its own, and decides no property.
  const JsonPlace future = one.member("future");
  const JsonPlace values = (future.is_missing() ? top : future).member("settings");
  const auto names = protocol.property_names();
  trace.property = future.is_missing() ? names.at(one.member("name").choice(names)) : no_property;
  trace.model = make_model(read_settings(values, protocol.settings), trace.property);
  one.member("trace").allow_members(with_recording({"initial", "steps"}, protocol));
  read_path(one.member("trace"), trace);
  if (!future.is_missing()) add_sequel(future.member("sequel"), trace);
  return trace;
}

}  // namespace

Json TraceModel::recording(const Trace&) const { return {}; }

Json path_json(const TraceModel& model, const Trace& path) {
  Json json = steps_json(model, path, !leaves_out_states(model, path));
  add_recording(json, model, path);
  return json;
}

// The places of steps do not count: a protocol file may get another line above a rule, and its
// traces stay the same. Nor does a recording: its logs may have the time in them.
// Nor does the type in the text of a torn delivery, which version 0.2.0 has only in other members.
std::string digest_of_content(Json content, std::string_view recording_member) {
  for (Json& step : content["steps"]) {
    step.erase("place");
    step["action"]["text"] = kit::without_type(step["action"]["text"].get<std::string>());
  }
  content.erase(std::string(recording_member));
  const boost::uuids::name_generator_sha1 generate(boost::uuids::ns::url());
  return boost::uuids::to_string(generate(dumped(content, -1)));
}

std::string digest_of(const TraceFile& trace) {
  return digest_of_content(content_json(trace, version_of(trace)));
}

std::string trace_file_text(const TraceFile& trace) {
  Json json = content_json(trace, version_of(trace));
  add_recording(json, *trace.model, trace.path);
  json["digest"] = digest_of_content(json, trace.model->protocol.recording_member);
  return dumped(json, 2) + "\n";
}

TraceFile read_trace(const nlohmann::json& document, std::string_view property,
                     const Catalogue& protocol, const ModelMaker& make_model) {
  const JsonPlace top(document);
  const JsonPlace schema = top.member("schema");
  const std::string accepted = fmt::format("'{}', or 1 in a result of check --json", trace_schema);
  if (schema.is_string()) {
    if (schema.string() != trace_schema) schema.reject(accepted);
    return read_own_file(top, property, protocol, make_model);
  }
  if (schema.is_missing() || !document["schema"].is_number_integer()) schema.reject(accepted);
  (void)schema.integer(1, 1);
  return read_result(top, property, protocol, make_model);
}

}  // namespace scrutineer
