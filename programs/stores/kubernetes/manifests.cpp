#include "programs/stores/kubernetes/manifests.h"

#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>
#include <yaml-cpp/yaml.h>

#include "model/kit/condition.h"
#include "model/user_text.h"

namespace scrutineer::stores::kubernetes {
namespace {

namespace fs = std::filesystem;

json json_of(const YAML::Node& node) {
  json value = node.IsMap() ? json::object() : node.IsSequence() ? json::array() : json();
  for (const auto& one : node) {
    if (node.IsSequence()) {
      value.push_back(json_of(one));
    } else if (one.first.Scalar() != "<<") {
      value[one.first.Scalar()] = json_of(one.second);
    } else {
      const json merged = json_of(one.second);
      for (const json& part : merged.is_array() ? merged : json::array({merged}))
        value.insert(part.begin(), part.end());
    }
  }
  if (!node.IsScalar()) return value;
  if (node.Tag() != "?") return node.Scalar();  // It has quotes.
  if (bool truth = false; YAML::convert<bool>::decode(node, truth)) return truth;
  if (std::int64_t whole = 0; YAML::convert<std::int64_t>::decode(node, whole)) return whole;
  if (double number = 0; YAML::convert<double>::decode(node, number)) return number;
  return node.Scalar();
}

void read_file(const fs::path& file, std::vector<Manifest>& all) try {
  for (const YAML::Node& document : YAML::LoadAllFromFile(file)) {
    const json whole = json_of(document);
    if (whole.is_null()) continue;
    const bool is_list = text_at(whole, {"kind"}) == "List";
    for (const json& one : is_list ? member_at(whole, {"items"}) : json::array({whole}))
      all.push_back({file, one});
  }
} catch (const std::exception& error) {
  throw kit::Refusal(fmt::format("the objects in {} cannot be read: {}", printable(file.string()),
                                 fs::exists(file) ? printable(error.what()) : "no such file"));
}

void add_defaults(json& value, const json& schema) {
  if (value.is_array()) {
    for (json& one : value) add_defaults(one, member_at(schema, {"items"}));
  }
  if (!value.is_object()) return;
  for (const auto& [name, part] : member_at(schema, {"properties"}).items()) {
    if (value.contains(name) && value[name].is_null() && member_at(part, {"nullable"}) != true)
      value.erase(name);
    if (part.contains("default")) value.emplace(name, part["default"]);
    if (value.contains(name)) add_defaults(value[name], part);
  }
  if (const json& of_all = member_at(schema, {"additionalProperties"}); of_all.is_object()) {
    for (json& one : value) add_defaults(one, of_all);
  }
}

}  // namespace

std::vector<Manifest> read_manifests(const fs::path& folder, const json& paths) {
  std::vector<Manifest> all;
  for (const json& one : paths) {
    const fs::path path = (folder / one.get<std::string>()).lexically_normal();
    std::set<fs::path> files;
    std::error_code is_no_folder;
    for (const fs::path& file : fs::directory_iterator(path, is_no_folder)) {
      const fs::path ending = file.extension();
      if ((ending == ".yaml" || ending == ".yml" || ending == ".json") &&
          file.stem() != "kustomization")
        files.insert(file);
    }
    for (const fs::path& file : is_no_folder ? std::set{path} : files) read_file(file, all);
  }
  const auto others = std::ranges::stable_partition(all, [](const Manifest& one) {
    return text_at(one.object, {"kind"}) == "CustomResourceDefinition" &&
           member_at(one.object, {"spec", "versions"}).is_array();
  });
  std::map<std::string, json> schemas;
  for (Manifest& one : std::ranges::subrange(all.begin(), others.begin())) {
    json& spec = one.object["spec"];
    for (json& version : spec["versions"]) {
      schemas[text_at(spec, {"group"}) + '/' + text_at(version, {"name"}) +
              text_at(spec, {"names", "kind"})] = member_at(version, {"schema", "openAPIV3Schema"});
      version.erase("schema");
    }
  }
  for (Manifest& one : others) {
    add_defaults(one.object,
                 schemas[text_at(one.object, {"apiVersion"}) + text_at(one.object, {"kind"})]);
  }
  return all;
}

}  // namespace scrutineer::stores::kubernetes
