#include "programs/stores/kubernetes/resources.h"

#include <sstream>

#include <fmt/format.h>
#include <re2/re2.h>
#include <boost/algorithm/string/case_conv.hpp>

namespace scrutineer::stores::kubernetes {
namespace {

// A kind with * has a status, and one with ^ has no namespace.
constexpr const char* built_in_kinds = R"(
  v1 ConfigMap Endpoints Event Namespace*^ Node*^ PersistentVolume*^ PersistentVolumeClaim* Pod*
    Secret Service* ServiceAccount LimitRange PodTemplate ReplicationController* ResourceQuota*
  admissionregistration.k8s.io/v1 MutatingWebhookConfiguration^ ValidatingWebhookConfiguration^
  apiextensions.k8s.io/v1 CustomResourceDefinition*^
  apps/v1 ControllerRevision DaemonSet* Deployment* ReplicaSet* StatefulSet*
  autoscaling/v2 HorizontalPodAutoscaler*
  batch/v1 CronJob* Job*
  certificates.k8s.io/v1 CertificateSigningRequest*^
  coordination.k8s.io/v1 Lease
  discovery.k8s.io/v1 EndpointSlice
  events.k8s.io/v1 Event
  networking.k8s.io/v1 Ingress* IngressClass^ NetworkPolicy
  node.k8s.io/v1 RuntimeClass^
  policy/v1 PodDisruptionBudget*
  rbac.authorization.k8s.io/v1 ClusterRole^ ClusterRoleBinding^ Role RoleBinding
  resource.k8s.io/v1 DeviceClass^ ResourceClaim* ResourceClaimTemplate ResourceSlice^
  scheduling.k8s.io/v1 PriorityClass^
  storage.k8s.io/v1 CSIDriver^ CSINode^ StorageClass^ VolumeAttachment*^)";

const std::vector<Resource>& built_in_resources() {
  static const std::vector<Resource> all = [] {
    std::vector<Resource> found;
    std::istringstream words(built_in_kinds);
    for (std::string api, word; words >> word;) {
      if (word[0] >= 'a') {
        api = word;
        continue;
      }
      const std::string kind = word.substr(0, word.find_first_of("*^"));
      std::string plural = boost::to_lower_copy(kind);
      if (plural.ends_with('y')) plural.replace(plural.size() - 1, 1, "ie");
      plural += plural.ends_with("ss") ? "es" : plural.ends_with('s') ? "" : "s";
      found.push_back({api, plural, kind, !word.ends_with('^'), word.find('*') != word.npos});
    }
    return found;
  }();
  return all;
}

json resource_list(const std::vector<Resource>& all, std::string_view api) {
  json list;
  for (const Resource& one : all) {
    if (one.api != api) continue;
    json entry = {
        {"name", one.plural},
        {"singularName", boost::to_lower_copy(one.kind)},
        {"namespaced", one.is_namespaced},
        {"kind", one.kind},
        {"verbs",
         {"create", "delete", "deletecollection", "get", "list", "patch", "update", "watch"}}};
    list["resources"].push_back(entry);
    entry.update({{"name", one.plural + "/status"}, {"verbs", {"get", "patch", "update"}}});
    if (one.has_status) list["resources"].push_back(entry);
    list.update({{"kind", "APIResourceList"}, {"apiVersion", "v1"}, {"groupVersion", api}});
  }
  return list;
}

}  // namespace

const json& member_at(const json& object, std::initializer_list<const char*> path) {
  static const json none;
  const json* part = &object;
  for (const char* name : path) {
    const auto found = part->find(name);
    if (found == part->end()) return none;
    part = &*found;
  }
  return *part;
}

std::string text_at(const json& object, std::initializer_list<const char*> path) {
  const json& value = member_at(object, path);
  return value.is_string() ? value.get<std::string>() : "";
}

std::string Resource::group() const {
  return api.find('/') == api.npos ? "" : api.substr(0, api.find('/'));
}

std::string Resource::full_name() const {
  return group().empty() ? plural : plural + '.' + group();
}

bool Resource::is_one_of(std::string_view kinds) const {
  return !is_custom && fmt::format(" {} ", kinds).find(' ' + kind + ' ') != std::string::npos;
}

Rejection Rejection::bad_request(const std::string& message) {
  return {400, "BadRequest", message};
}

Rejection Rejection::invalid(const Target& target, std::string_view cause) {
  return {422, "Invalid",
          fmt::format(R"({} "{}" is invalid: {})", target.resource.kind, target.name, cause)};
}

Rejection Rejection::conflict(const Target& target, std::string_view cause) {
  return {409, "Conflict",
          fmt::format(R"(Operation cannot be fulfilled on {} "{}": {})",
                      target.resource.full_name(), target.name, cause)};
}

json Rejection::status() const {
  json all = {{"kind", "Status"},    {"apiVersion", "v1"}, {"metadata", json::object()},
              {"status", "Failure"}, {"message", what()},  {"code", code}};
  if (code != 500) all["reason"] = reason;
  return all;
}

const Resource* Resources::find(std::string_view api, std::string_view name,
                                std::string Resource::* member) const {
  for (const std::vector<Resource>* list : {&built_in_resources(), &custom_}) {
    for (const Resource& one : *list) {
      if (one.*member == name && one.api == api) return &one;
    }
  }
  return nullptr;
}

std::optional<Target> Resources::target_of(std::string_view path) const {
  static const RE2 parts(R"(/(?:api/(v1)|apis/([^/]+/v\d\w*))(?:/namespaces/([^/]+))?)"
                         R"(/([a-z][a-z0-9-]*)(?:/([^/]+)(?:/(.+?))?)?/?)");
  std::string core, api, plural;
  Target target;
  if (!RE2::FullMatch(re2::StringPiece(path.data(), path.size()), parts, &core, &api, &target.space,
                      &plural, &target.name, &target.subresource))
    return std::nullopt;
  if (plural == "status" && !core.empty())
    return Target{*find(core, "namespaces"), "", target.space, plural};
  const Resource* const known = find(core + api, plural);
  target.resource = known != nullptr
                        ? *known
                        : Resource{core + api, plural, "", !target.space.empty(), false, true};
  return target;
}

std::optional<Resource> Resources::of_kind(std::string_view api, std::string_view kind) const {
  const Resource* const found = find(api, kind, &Resource::kind);
  return found == nullptr ? std::nullopt : std::optional(*found);
}

void Resources::add(const Resource& resource) {
  if (find(resource.api, resource.plural) == nullptr) custom_.push_back(resource);
}

void Resources::define(const json& definition) {
  const json& spec = member_at(definition, {"spec"});
  for (const json& version : member_at(spec, {"versions"})) {
    add({text_at(spec, {"group"}) + '/' + text_at(version, {"name"}),
         text_at(spec, {"names", "plural"}), text_at(spec, {"names", "kind"}),
         text_at(spec, {"scope"}) != "Cluster",
         member_at(version, {"subresources", "status"}).is_object(), true});
  }
}

json Resources::discovery(std::string_view path) const {
  if (path.ends_with('/')) path.remove_suffix(1);
  if (path == "/version") {
    return json::parse(R"({"major": "1", "minor": "34", "gitVersion": "v1.34.0", "gitCommit": "0",
        "gitTreeState": "clean", "buildDate": "2025-08-27T00:00:00Z", "goVersion": "go1.24.6",
        "compiler": "gc", "platform": "linux/amd64"})");
  }
  if (path == "/api") {
    return json::parse(R"({"kind": "APIVersions", "versions": ["v1"], "serverAddressByClientCIDRs":
        [{"clientCIDR": "0.0.0.0/0", "serverAddress": "store:443"}]})");
  }
  std::vector<Resource> all = built_in_resources();
  all.insert(all.end(), custom_.begin(), custom_.end());
  json groups = json::object();
  for (const Resource& one : all) {
    const std::string name = one.group();
    if (path == (name.empty() ? "/api/" : "/apis/") + one.api) return resource_list(all, one.api);
    if (name.empty()) continue;
    const json version = {{"groupVersion", one.api}, {"version", one.api.substr(name.size() + 1)}};
    json& group = groups[name];
    if (group.is_null()) group = {{"name", name}, {"preferredVersion", version}};
    json& versions = group["versions"];
    if (std::ranges::count(versions, version) == 0) versions.push_back(version);
  }
  json list = {{"kind", "APIGroupList"}, {"apiVersion", "v1"}};
  for (json& group : groups) {
    list["groups"].push_back(group);
    group.update({{"kind", "APIGroup"}, {"apiVersion", "v1"}});
    if (path == "/apis/" + text_at(group, {"name"})) return group;
  }
  return path == "/apis" ? list : json();
}

}  // namespace scrutineer::stores::kubernetes
