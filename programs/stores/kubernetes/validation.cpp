#include "programs/stores/kubernetes/validation.h"

#include <ctime>

#include <fmt/chrono.h>
#include <re2/re2.h>

#include "programs/stores/protobuf.h"

namespace scrutineer::stores::kubernetes {
namespace {

void require_type(bool has_it, std::string_view name) {
  if (!has_it) throw Rejection::bad_request(fmt::format("cannot unmarshal the field {}", name));
}

void drop_nulls(json& value) {
  for (auto one = value.begin(); value.is_structured() && one != value.end();) {
    drop_nulls(*one);
    one = one->is_null() && value.is_object() ? value.erase(one) : std::next(one);
  }
}

void normalise_texts(json& owner, const char* name, json::value_t type) {
  const auto found = owner.find(name);
  if (found == owner.end()) return;
  require_type(found->type() == type && std::ranges::all_of(*found, &json::is_string), name);
  if (found->empty()) owner.erase(found);
}

void keep_only(json& object, std::string_view names) {
  for (auto one = object.begin(); one != object.end();)
    one = names.find(' ' + one.key() + ' ') == names.npos ? object.erase(one) : std::next(one);
}

void normalise_lease(json& spec) {
  static const RE2 decimals(R"(\.\d{6}[Z+-])");
  if (spec.is_null()) spec = json::object();
  require_type(spec.is_object(), "spec");
  keep_only(spec, " holderIdentity leaseDurationSeconds leaseTransitions acquireTime renewTime ");
  for (const auto& [name, value] : spec.items()) {
    require_type(name.starts_with("lease") ? value.is_number_integer() : value.is_string(), name);
    if (!name.ends_with("Time")) continue;
    const std::string text = value;
    const std::optional<Time> time = time_of_text(text);
    if (!time || !RE2::PartialMatch(text, decimals))
      throw Rejection::bad_request(std::string(demand_on_times));
    value = text_of_time(*time, true);
  }
}

}  // namespace

std::string text_of_time(Time time, bool has_decimals) {
  const auto seconds = std::chrono::floor<std::chrono::seconds>(time);
  return fmt::format("{:%FT%T}{}Z", fmt::gmtime(seconds.count()),
                     has_decimals ? fmt::format(".{:06}", (time - seconds).count()) : "");
}

std::optional<Time> time_of_text(const std::string& text) {
  std::tm date{};
  const char* rest = strptime(text.c_str(), "%Y-%m-%dT%H:%M:%S", &date);
  if (rest == nullptr) return std::nullopt;
  Time time = std::chrono::seconds(timegm(&date));
  if (*rest == '.') {
    for (Time unit(100'000); std::isdigit(*++rest) != 0; unit /= 10) time += (*rest - '0') * unit;
  }
  const char* const end = *rest == ' ' ? nullptr : strptime(rest, "%z", &date);
  if (end == nullptr || *end != '\0') return std::nullopt;
  return time - std::chrono::seconds(date.tm_gmtoff);
}

void normalise(const Resource& resource, json& object) {
  require_type(object.is_object(), "at the top");
  drop_nulls(object);
  json& metadata = *object.emplace("metadata", json::object()).first;
  require_type(metadata.is_object(), "metadata");
  keep_only(metadata,
            " name generateName namespace uid resourceVersion labels annotations ownerReferences "
            "finalizers ");
  for (const char* name : {"name", "generateName", "namespace", "uid", "resourceVersion"})
    require_type(!metadata.contains(name) || metadata[name].is_string(), name);
  normalise_texts(metadata, "labels", json::value_t::object);
  normalise_texts(metadata, "annotations", json::value_t::object);
  normalise_texts(metadata, "finalizers", json::value_t::array);
  if (member_at(metadata, {"ownerReferences"}).empty()) metadata.erase("ownerReferences");
  if (resource.is_one_of("Lease")) {
    keep_only(object, " metadata spec ");
    normalise_lease(object["spec"]);
  } else if (resource.is_one_of("Endpoints")) {
    keep_only(object, " metadata subsets ");
  } else if (resource.is_one_of("ConfigMap Secret")) {
    for (const char* name : {"data", "binaryData", "stringData"})
      normalise_texts(object, name, json::value_t::object);
    const bool is_secret = resource.kind == "Secret";
    for (const auto& [name, text] : member_at(object, {"stringData"}).items()) {
      if (is_secret) object["data"][name] = protobuf::to_base64(text.get<std::string>());
    }
    keep_only(object, is_secret ? " metadata data immutable type "
                                : " metadata data binaryData immutable ");
  }
  object["apiVersion"] = resource.api;
  object["kind"] = resource.kind;
}

void validate(const Target& target, const json& object, const json& old) {
  static const RE2 subdomain(R"([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*)"),
      label(R"(([A-Za-z0-9]([-\w.]{0,61}[A-Za-z0-9])?)?)");
  const auto require = [&](bool holds, std::string_view cause) {
    if (!holds) throw Rejection::invalid(target, cause);
  };
  require(!target.name.empty(), "metadata.name: Required value: name or generateName is required");
  require(!old.is_null() ||
              target.resource.is_one_of("Event Role RoleBinding ClusterRole ClusterRoleBinding") ||
              (target.name.size() <= 253 && RE2::FullMatch(target.name, subdomain)),
          "metadata.name: Invalid value: must be a lowercase RFC 1123 subdomain");
  for (const json& value : member_at(object, {"metadata", "labels"}))
    require(RE2::FullMatch(value.get<std::string>(), label), "metadata.labels: Invalid value");
  if (!member_at(old, {"metadata", "deletionTimestamp"}).is_null()) {
    for (const json& one : member_at(object, {"metadata", "finalizers"})) {
      require(std::ranges::count(member_at(old, {"metadata", "finalizers"}), one) > 0,
              "metadata.finalizers: Forbidden: no new finalizers can be added if the object is "
              "being deleted");
    }
  }
  if (target.resource.is_one_of("Lease")) {
    require(object["spec"].value("leaseDurationSeconds", 1) > 0,
            "spec.leaseDurationSeconds: Invalid value: must be greater than 0");
    require(object["spec"].value("leaseTransitions", 0) >= 0,
            "spec.leaseTransitions: Invalid value: must be greater than or equal to 0");
  }
  if (member_at(old, {"immutable"}) != true || target.resource.is_custom) return;
  for (const char* name : {"data", "binaryData", "immutable"}) {
    require(member_at(object, {name}) == member_at(old, {name}),
            "data: Forbidden: field is immutable when `immutable` is set");
  }
}

}  // namespace scrutineer::stores::kubernetes
