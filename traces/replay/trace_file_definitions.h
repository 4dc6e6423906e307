// The definitions of `trace_file.h`, for the files that instantiate them.
#pragma once

#include <array>
#include <span>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <boost/uuid/name_generator_sha1.hpp>
#include <boost/uuid/uuid_io.hpp>

#include "checks/subject/subject.h"
#include "model/user_text.h"
#include "model/version.h"
#include "properties/lua/question_text.h"
#include "traces/json/fields.h"
#include "traces/replay/readable_terms.h"
#include "traces/replay/trace_file.h"
#include "traces/text/decoding.h"

namespace scrutineer {

namespace detail {

inline constexpr std::string_view schema_name = "scrutineer-trace";

// A file's name may have any bytes; JSON has UTF-8 only.
inline std::string text_of(const Json& json, int indent) {
  return json.dump(indent, ' ', false, Json::error_handler_t::replace);
}

// Without the places of steps: a protocol file may get another line above a rule, and its traces
// are the same.
inline std::string digest_of_content(Json content) {
  for (Json& step : content["steps"]) step.erase("place");
  const boost::uuids::name_generator_sha1 generate(boost::uuids::ns::url());
  return boost::uuids::to_string(generate(text_of(content, -1)));
}

template <class Model>
Json path_json(const Path<Model>& path, const typename Model::Settings& settings) {
  Json json = {{"initial", state_json(path.initial, settings)}, {"steps", Json::array()}};
  for (const auto& [action, state] : path.steps) {
    Json step = {{"action", action_json(action, settings)}};
    const std::string place =
        services_of(settings).place_of_step(step["action"]["name"].get<std::string>());
    if (!place.empty()) step["place"] = place;
    step["state"] = state_json(state, settings);
    json["steps"].push_back(std::move(step));
  }
  return json;
}

// Everything but the digest.
template <class Model>
Json content_json(const TraceFileOf<Model>& trace) {
  Json json = Json::object();
  json["schema"] = schema_name;
  json["version"] = trace.sequel ? trace_file_version : 1;
  json["program"] = trace.program.empty() ? fmt::format("scrutineer {}", version) : trace.program;
  json["model"] =
      trace.model.empty() ? services_of(trace.settings).reference() : std::string_view(trace.model);
  json["variant"] = trace.variant;
  json["description"] = trace.description;
  json["settings"] = settings_json(values_of(trace.settings));
  json["property"] = asked_as(services_of(trace.settings).properties(), trace.property);
  if (trace.sequel) json["sequel"] = sequel_json(*trace.sequel, trace.path.steps.size());
  json.update(path_json(trace.path, trace.settings));
  return json;
}

// ---- reading

inline std::vector<std::string_view> property_names(const ProtocolServices& services) {
  std::vector<std::string_view> names;
  for (const PropertyText& text : services.properties()) names.push_back(text.name);
  return names;
}

// A question that has a name is there with all of its text.
inline std::string_view read_property(const JsonPlace& place, const ProtocolServices& services) {
  auto names = property_names(services);
  names.push_back(no_property);
  std::vector<std::string> texts;
  for (const std::string_view name : names) texts.push_back(asked_as(services.properties(), name));
  const std::vector<std::string_view> accepted(texts.begin(), texts.end());
  return names.at(place.choice(accepted));
}

inline std::string read_variant(const JsonPlace& place, const ProtocolServices& services) {
  std::string name = place.string();
  const std::vector<std::string_view> names = services.variant_names();
  if (std::find(names.begin(), names.end(), name) != names.end()) return name;
  if (has_ending(name, ".toml") || !protocol_file_in(name).empty() ||
      name.find('/') != std::string::npos)
    return name;
  place.reject(fmt::format("{}, or a settings file *.toml{}", fmt::join(names, ", "),
                           did_you_mean(name, names)));
}

inline void require_model(const JsonPlace& place, const ProtocolServices& services) {
  const std::string accepted = fmt::format("'{}'", services.reference());
  // A file may be in another folder than where the trace was made.
  const auto name_of = [](std::string_view path) { return path.substr(path.rfind('/') + 1); };
  if (name_of(place.string(accepted)) != name_of(services.reference())) place.reject(accepted);
}

// The behaviour in the members `initial` and `steps`, and what the file calls its actions.
template <class Model>
std::vector<std::string> read_path(const JsonPlace& place, const typename Model::Settings& settings,
                                   Path<Model>& path) {
  std::vector<std::string> texts;
  path.initial = read_state(place.member("initial"), settings);
  const JsonPlace steps = place.member("steps");
  const std::size_t size = steps.size("an array of steps");
  for (std::size_t k = 0; k < size; ++k) {
    // The place of a step is for people, and only a protocol file has some.
    static constexpr std::array<std::string_view, 3> members = {"action", "state", "place"};
    const ProtocolServices& services = services_of(settings);
    const bool has_places = services.reference() != services.name();
    const JsonPlace step = steps.element(k);
    step.allow_members(std::span(members).first(has_places ? 3 : 2));
    const JsonPlace action = step.member("action");
    const auto taken = read_action(action, settings);
    texts.push_back(action.member("text").string());
    path.steps.emplace_back(taken, read_state(step.member("state"), settings));
  }
  return texts;
}

template <class Model>
void read_steps(const JsonPlace& place, TraceReadingOf<Model>& reading) {
  const auto& settings = reading.trace.settings;
  const std::vector<std::string> texts = read_path(place, settings, reading.trace.path);
  for (std::size_t k = 0; k < texts.size(); ++k) {
    const std::string text = describe(reading.trace.path.steps[k].first, settings);
    if (texts[k] == text) continue;
    reading.contradictions.push_back(
        {k + 1, fmt::format("/steps/{}/action/text is {}; accepted: '{}', as its other members say",
                            k, quoted_briefly(texts[k]), text)});
  }
}

// After the steps.
template <class Model>
void read_sequel(const JsonPlace& place, TraceFileOf<Model>& trace) {
  if (place.is_missing() || place.is_null()) return;
  if constexpr (HasSequels<Model>) {
    if (trace.property != no_property) place.reject("none beside a property");
    trace.sequel =
        read_sequel(place, trace.path.steps.size(), values_of(trace.settings)["servers"]);
    if (!is_answerable(trace))
      place.member("question").reject("that which the name stands for, of a reachable property");
  } else {
    place.reject("none; this model has no questions about progress");
  }
}

template <class Model>
TraceReadingOf<Model> reading_of_trace(const JsonPlace& top, std::string_view property,
                                       const typename Model::Settings& like) {
  static constexpr std::array<std::string_view, 12> members = {
      "schema",   "version",  "program", "model",   "variant", "description",
      "settings", "property", "sequel",  "initial", "steps",   "digest"};
  top.allow_members(members);
  const int its_version = top.member("sequel").is_missing() ? 1 : trace_file_version;
  (void)top.member("version").integer(its_version, its_version);
  const ProtocolServices& services = services_of(like);
  const std::string program = top.member("program").string();
  if (!program.starts_with("scrutineer ")) {
    top.member("program").reject("'scrutineer' and its version");
  }
  require_model(top.member("model"), services);
  std::string variant = read_variant(top.member("variant"), services);
  std::string description = top.member("description").string();
  const std::string_view own = read_property(top.member("property"), services);
  const auto settings =
      with_values(like, read_settings(top.member("settings"), services.settings()), own);
  if (!property.empty() && property != own) {
    top.member("property").reject(fmt::format("'{}', which was asked for", property));
  }
  TraceReadingOf<Model> reading{{std::move(variant),
                                 std::move(description),
                                 settings,
                                 std::string(own),
                                 {},
                                 program,
                                 top.member("model").string()},
                                {}};
  read_steps(top, reading);
  read_sequel(top.member("sequel"), reading.trace);
  const std::string given = top.member("digest").string("the digest, a string");
  const std::string digest = digest_of(reading.trace);
  if (given != digest) {
    reading.contradictions.push_back(
        {std::nullopt, fmt::format("/digest is {}; accepted: '{}': the file was changed after it "
                                   "was written, or an earlier version wrote it",
                                   quoted_briefly(given), digest)});
  }
  return reading;
}

// The property of a report: by name, or the first that is violated, or the first with a trace.
inline std::size_t choose_property(const JsonPlace& properties, std::string_view name) {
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
                              with_trace.empty() ? "the result of a check that has found one"
                                                 : fmt::format("{}", fmt::join(with_trace, ", "))));
}

template <class Model>
TraceReadingOf<Model> reading_of_report(const JsonPlace& top, std::string_view property,
                                        const typename Model::Settings& like) {
  const ProtocolServices& services = services_of(like);
  const std::string program = "scrutineer " + top.member("version").string();
  require_model(top.member("model"), services);
  std::string variant = read_variant(top.member("variant"), services);
  const JsonPlace properties = top.member("properties");
  const JsonPlace one = properties.element(choose_property(properties, property));
  // The trace of a question about what follows has settings of its own, and decides no property.
  const JsonPlace future = one.member("future");
  const JsonPlace values = (future.is_missing() ? top : future).member("settings");
  const auto names = property_names(services);
  const std::string name(future.is_missing() ? names.at(one.member("name").choice(names))
                                             : no_property);
  const auto settings = with_values(like, read_settings(values, services.settings()), name);
  static constexpr std::array<std::string_view, 2> members = {"initial", "steps"};
  one.member("trace").allow_members(members);
  TraceReadingOf<Model> reading{{std::move(variant), {}, settings, name, {}, program}, {}};
  read_steps(one.member("trace"), reading);
  if (!future.is_missing()) read_sequel(future.member("sequel"), reading.trace);
  return reading;
}

}  // namespace detail

template <class Model>
std::string trace_file_text(const TraceFileOf<Model>& trace) {
  Json json = detail::content_json(trace);
  json["digest"] = detail::digest_of_content(json);
  return detail::text_of(json, 2) + "\n";
}

template <class Model>
std::string digest_of(const TraceFileOf<Model>& trace) {
  return detail::digest_of_content(detail::content_json(trace));
}

template <class Model>
TraceReadingOf<Model> read_trace(const nlohmann::json& document, std::string_view property,
                                 const typename Model::Settings& like) {
  const JsonPlace top(document);
  const JsonPlace schema = top.member("schema");
  const std::string accepted =
      fmt::format("'{}', or 1 in a result of check --json", detail::schema_name);
  if (schema.is_string()) {
    if (schema.string() != detail::schema_name) schema.reject(accepted);
    return detail::reading_of_trace<Model>(top, property, like);
  }
  if (schema.is_missing() || !document["schema"].is_number_integer()) schema.reject(accepted);
  (void)schema.integer(1, 1);
  return detail::reading_of_report<Model>(top, property, like);
}

}  // namespace scrutineer
