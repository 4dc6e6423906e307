#include "cli/files/trace_source.h"

#include <filesystem>
#include <system_error>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "cli/files/input.h"
#include "cli/files/node_programs.h"
#include "cli/files/protocols.h"
#include "cli/system/errors.h"
#include "model/contract.h"
#include "programs/traces/recording.h"
#include "traces/json/place.h"
#include "traces/judge.h"
#include "traces/text/decoding.h"

namespace scrutineer::cli {
namespace {

constexpr std::uint64_t trace_bytes_max = std::uint64_t{64} << 20U;

std::string text_of(const std::string& name, const Streams& streams) {
  if (name != "-")
    return read_input(name, "a trace file, or - for standard input", trace_bytes_max);
  if (streams.in == nullptr) return "";
  return read_input(*streams.in, shown_name(name), "a trace", trace_bytes_max);
}

// A protocol file as its trace names it: from here, else from where the trace is, else beside it.
std::string place_of_protocol(const std::string& named, const std::string& trace) {
  namespace fs = std::filesystem;
  if (!is_protocol_file(named) || trace == "-") return named;
  const fs::path folder = fs::path(trace).parent_path();
  std::error_code ignored;  // a place that cannot be looked at has no such file
  for (const fs::path& place :
       {fs::path(named), folder / named, folder / fs::path(named).filename()}) {
    if (fs::exists(place, ignored)) return place.string();
  }
  return named;
}

void require_known(const Subject& protocol, const std::string& property) {
  try {
    (void)choose_properties(protocol.properties, std::vector<std::string>{property},
                            protocol.questions);
  } catch (const UnknownProperty& error) {
    throw UsageError(error.what());
  }
}

// Their names; among them may be questions, which are no property of the protocol itself.
std::vector<std::string> properties_in(const nlohmann::json& document) {
  std::vector<std::string> names;
  const auto add = [&](const nlohmann::json& holder, const char* key) {
    if (!holder.is_object() || !holder.contains(key) || !holder[key].is_string()) return;
    names.push_back(holder[key].get<std::string>());
  };
  add(document, "property");
  const auto add_sequel = [&](const nlohmann::json& holder) {
    if (holder.is_object() && holder.contains("sequel")) add(holder["sequel"], "question");
  };
  add_sequel(document);
  if (!document.is_object() || !document.contains("properties")) return names;
  for (const nlohmann::json& one : document["properties"]) {
    add(one, "name");
    add(one, "question");
    if (one.is_object() && one.contains("future")) add_sequel(one["future"]);
  }
  return names;
}

}  // namespace

bool is_trace_name(const std::string& target) {
  if (has_ending(target, ".toml") || is_protocol_file(target)) return false;
  return target == "-" || has_ending(target, ".json") || target.find('/') != std::string::npos;
}

std::string read_trace_text(const std::string& path) {
  return read_input(path, "a trace file", trace_bytes_max);
}

std::string shown_name(const std::string& name) { return name == "-" ? "standard input" : name; }

OpenTrace read_trace(const std::string& name, const std::string& property, const Streams& streams) {
  const std::string text = text_of(name, streams);
  try {
    const nlohmann::json document =
        parse_strictly(text.find_first_not_of(" \t\n") == text.npos ? std::string_view() : text);
    const JsonPlace model = JsonPlace(document).member("model");
    const Subject* protocol = nullptr;
    node::CheckedProgram* program = nullptr;
    if (model.is_string() && model.string() == node::program_reference) {
      const node::ProgramSubject& recorded = recorded_program(document, property);
      protocol = &recorded;
      program = &recorded.program();
    } else if (model.is_string()) {
      protocol = find_protocol(place_of_protocol(model.string(), name));
    }
    if (protocol == nullptr) {
      model.reject(fmt::format("'{}', or a protocol file", fmt::join(protocol_names(), "', '")));
    }
    protocol = &protocol->asking(properties_in(document));
    if (!property.empty()) require_known(*protocol, property);
    return {protocol->open(document, property), protocol, program};
  } catch (const NotATrace& error) {
    throw ConfigurationError(fmt::format("{}: {}", shown_name(name), error.what()));
  }
}

node::Run recorded_run(const OpenTrace& trace) {
  SCRUTINEER_REQUIRES(trace.node_program != nullptr);
  return node::run_of(*trace.node_program,
                      trace.subject->rulebook()->configured(trace.model->settings),
                      served::kit_path(trace.path));
}

const node::ProgramSubject* live_program(const OpenTrace& trace, std::set<std::string> keys) {
  const bool is_typed = node_options().is_typed();
  if (is_typed != (trace.node_program != nullptr)) {
    throw UsageError(
        is_typed
            ? node_options().words()[0] + " goes with the trace of a node program"
            : fmt::format("this needs the node program, and a trace never starts one; accepted: {}",
                          program_options));
  }
  for (const Setting& row : trace.model->settings.table()) keys.emplace(row.key);
  return is_typed ? &typed_program(keys) : nullptr;
}

Settings settings_for(const Subject& program, const TraceFile& trace) {
  Settings values(program.settings);
  const Settings& recorded = trace.model->settings;
  try {
    for (const Setting& row : recorded.table()) {
      if (find_setting(values.table(), row.key) == nullptr && recorded.get(row) == row.usual)
        continue;
      assign_text(values, row.key, value_text(row, recorded));
    }
  } catch (const SettingError& error) {
    throw ConfigurationError(
        fmt::format("the trace's settings do not fit the program: {}", error.what()));
  }
  return values;
}

OpenTrace read_live_trace(const std::string& name, const std::string& property,
                          const Streams& streams, const std::set<std::string>& keys) {
  return with_live_program(read_trace(name, property, streams), name, keys);
}

OpenTrace with_live_program(OpenTrace trace, const std::string& name,
                            const std::set<std::string>& keys) {
  if (trace.model->is_simulated()) {
    throw ConfigurationError(fmt::format(
        "{} is a simulated run, whose real timers no search can continue; accepted: replay, "
        "show without --outlook, or a trace from check or hunt",
        shown_name(name)));
  }
  const node::ProgramSubject* const live = live_program(trace, keys);
  if (live == nullptr) return trace;
  std::vector<std::string> asked = {asked_as(trace.subject->properties, trace.property)};
  if (trace.sequel) asked.push_back(trace.sequel->question);
  trace.subject = &live->asking(asked);
  trace.node_program = &live->program();
  const Settings values = settings_for(*trace.subject, trace);
  try {
    live->program().with_all_words(values, {}, [&] {
      const auto model = trace.subject->model(values, trace.property);
      trace.path = replayed(*model, no_property, actions_of(trace.path));
      trace.model = model;
    });
  } catch (const TraceRejected& error) {
    throw ConfigurationError(
        fmt::format("{} is no run of this program: {}", shown_name(name), error.what()));
  }
  return trace;
}

}  // namespace scrutineer::cli
