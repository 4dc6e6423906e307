#include "cli/suite/kept_trace.h"

#include <filesystem>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "cli/files/toml_file.h"
#include "cli/files/trace_source.h"
#include "cli/system/errors.h"
#include "traces/json/place.h"

namespace scrutineer::cli {
namespace {

void add_settings(KeptTrace& kept, const nlohmann::json& document, const std::string& prefix,
                  const nlohmann::json& values) {
  for (const auto& [key, value] : values.items()) {
    const auto usual = nlohmann::json::json_pointer("/node/hello/settings") / key / "default";
    if (value.is_object()) {
      add_settings(kept, document, key + ".", value);
    } else if (!prefix.empty() || !document.contains(usual) || document[usual] != value) {
      kept.settings.emplace_back(prefix + key,
                                 value.is_string() ? value.get<std::string>() : value.dump());
    }
  }
}

}  // namespace

std::set<std::string> KeptTrace::keys() const {
  std::set<std::string> all;
  for (const auto& [key, value] : settings) all.insert(key);
  return all;
}

bool KeptTrace::is_same_finding(const KeptTrace& other) const {
  return property == other.property && settings == other.settings &&
         schedule.actions == other.schedule.actions && schedule.script == other.schedule.script;
}

KeptTrace kept_trace_in(const std::string& text) {
  const nlohmann::json document = parse_strictly(text);
  const JsonPlace top(document);
  const JsonPlace schema = top.member("schema");
  if (!schema.is_string() || schema.string() != "scrutineer-trace")
    schema.reject("'scrutineer-trace', as in the file that --trace writes");
  KeptTrace kept{"", top.member("model").string(), top.member("property").string(), {}, {}};
  const JsonPlace servers = top.member("settings").member("servers");
  add_settings(kept, document, "", document["settings"]);
  const JsonPlace steps = top.member("steps");
  for (std::size_t k = 0; k < steps.size("an array of steps"); ++k)
    kept.schedule.actions.push_back(steps.element(k).member("action").member("text").string());
  if (const JsonPlace sequel = top.member("sequel"); !sequel.is_missing() && !sequel.is_null()) {
    kept.schedule.sequel =
        read_sequel(sequel, kept.schedule.actions.size(), servers.integer(1, servers_max));
    kept.property = kept.schedule.sequel->question;
  }
  if (document.contains(nlohmann::json::json_pointer("/node/simulation")))
    kept.schedule.script =
        top.member("node").member("simulation").member("script").value("a script").dump();
  if (kept.property == no_property)
    top.member("property").reject("a property that the trace violates");
  return kept;
}

KeptTrace read_kept_trace(const std::string& path, const toml::node& node) {
  const std::string name = scalar_text(path, "trace", node);
  try {
    KeptTrace kept =
        kept_trace_in(read_trace_text(std::filesystem::path(path).parent_path() / name));
    kept.name = name;
    return kept;
  } catch (const ConfigurationError& error) {
    reject_node(path, node, fmt::format("trace is '{}': {}", name, error.what()));
  } catch (const NotATrace& error) {
    reject_node(path, node, fmt::format("trace is '{}': {}", name, error.what()));
  }
}

}  // namespace scrutineer::cli
