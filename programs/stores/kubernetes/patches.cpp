#include "programs/stores/kubernetes/patches.h"

namespace scrutineer::stores::kubernetes {
namespace {

using Pointer = json::json_pointer;

// The server's library departs from RFC 6902: a missing member counts as null, and can be replaced.
void take_step(json& object, json step) {
  const Pointer path(step.at("path").get<std::string>());
  const json& parent = object.at(path.empty() ? path : path.parent_pointer());
  if (!parent.is_structured()) throw std::invalid_argument("the path leads into a plain value");
  if (parent.is_object() && !object.contains(path)) {
    if (step.at("op") == "test" && step["value"].is_null()) return;
    if (step.at("op") == "replace") step["op"] = "add";
  }
  object = object.patch(json::array({step}));
}

// Returns the member that identifies an element of this list in a strategic merge. It is "" for a
// set of texts, and nothing for a list that is replaced as a whole.
std::optional<std::string> merge_key(const std::string& list, const json& element) {
  static const std::map<std::string, std::string> keys = {
      {"finalizers", ""},           {"ownerReferences", "uid"}, {"conditions", "type"},
      {"containers", "name"},       {"initContainers", "name"}, {"env", "name"},
      {"volumes", "name"},          {"secrets", "name"},        {"imagePullSecrets", "name"},
      {"volumeMounts", "mountPath"}};
  if (list == "ports") return element.contains("containerPort") ? "containerPort" : "port";
  const auto found = keys.find(list);
  return found == keys.end() ? std::nullopt : std::optional(found->second);
}

void merge_strategically(json& value, const json& patch, const std::string& name);

// The patch's elements come in its order. An element that it does not name keeps its place before
// those that it has preceded.
void merge_lists(json& list, const json& patch, const std::string& key) {
  const auto id = [&](const json& one) -> const json& {
    return key.empty() ? one : member_at(one, {key.c_str()});
  };
  json merged = json::array();
  auto next = list.begin();
  const auto keep_others_before = [&](const json::iterator& end) {
    for (; next < end; ++next) {
      if (std::ranges::count(patch, id(*next), id) == 0) merged.push_back(*next);
    }
  };
  for (const json& one : patch) {
    if (id(one).is_null()) throw Rejection(500, "InternalError", "an element lacks its merge key");
    if (text_at(one, {"$patch"}) == "delete") continue;
    const auto old = std::find_if(list.begin(), list.end(),
                                  [&](const json& other) { return id(other) == id(one); });
    if (old != list.end()) keep_others_before(old);
    merge_strategically(merged.emplace_back(old == list.end() ? json() : *old), one, "");
  }
  keep_others_before(list.end());
  list = std::move(merged);
}

void merge_strategically(json& value, const json& patch, const std::string& name) {
  if (patch.is_array() && value.is_array()) {
    if (const auto key = merge_key(name, patch.empty() ? patch : patch[0]))
      return merge_lists(value, patch, *key);
  }
  if (!patch.is_object()) {
    value = patch;
    return;
  }
  const std::string directive = text_at(patch, {"$patch"});
  if (!value.is_object() || !directive.empty()) value = json::object();
  if (directive == "delete") return;
  for (const auto& [member, part] : patch.items()) {
    if (member.starts_with("$deleteFromPrimitiveList/")) {
      json& list = value[member.substr(member.find('/') + 1)];
      for (const json& one : part) {
        if (list.is_array()) std::erase(list.get_ref<json::array_t&>(), one);
      }
    } else if (member == "$retainKeys") {
      std::erase_if(value.get_ref<json::object_t&>(), [&, &kept = part](const auto& one) {
        return std::ranges::count(kept, json(one.first)) == 0;
      });
    } else if (!member.starts_with('$')) {
      merge_strategically(value[member], part, member);
    }
  }
}

// Each element of a list with a merge key is one field, whose pointer ends with its id.
void add_fields(const json& value, const Pointer& path, std::map<std::string, json>& fields) {
  if (value.is_object()) {
    for (const auto& [name, part] : value.items()) add_fields(part, path / name, fields);
  } else if (value.is_array() && !value.empty() && merge_key(path.back(), value[0])) {
    for (const json& one : value) {
      const std::string key = merge_key(path.back(), one).value_or("");
      fields[(path / (key.empty() ? one : member_at(one, {key.c_str()})).dump()).to_string()] = one;
    }
  } else if (!value.is_null()) {
    fields[path.to_string()] = value;
  }
}

std::map<std::string, json> fields_of(const json& object) {
  std::map<std::string, json> fields;
  add_fields(object, Pointer(), fields);
  for (const char* own : {"/kind", "/apiVersion", "/metadata/name", "/metadata/namespace",
                          "/metadata/uid", "/metadata/resourceVersion"})
    fields.erase(own);
  return fields;
}

void remove_field(json& object, const std::string& field, const json& value) {
  const Pointer path(field);
  json& parent = object.at(path.parent_pointer());
  if (parent.is_array()) std::erase(parent.get_ref<json::array_t&>(), value);
  if (parent.is_object()) parent.erase(path.back());
}

// An element of a list conflicts only in the members that both managers give it.
bool would_change(const json& old, const json& wanted) {
  if (!old.is_object() || !wanted.is_object()) return old != wanted;
  return std::ranges::any_of(wanted.get_ref<const json::object_t&>(), [&](const auto& one) {
    return old.contains(one.first) && would_change(old[one.first], one.second);
  });
}

}  // namespace

json patched(json object, const json& patch, std::string_view format) {
  const bool has_steps = format == "application/json-patch+json";
  const bool is_plain = format == "application/merge-patch+json";
  if (has_steps ? !patch.is_array() : !patch.is_object())
    throw Rejection::bad_request("error decoding patch");
  if (is_plain) object.merge_patch(patch);
  if (!is_plain && !has_steps) merge_strategically(object, patch, "");
  try {
    for (std::size_t k = 0; has_steps && k < patch.size(); ++k) take_step(object, patch[k]);
  } catch (const std::exception&) {
    throw Rejection(422, "Invalid",
                    "the server rejected our request due to an error in our request");
  }
  return object;
}

json Managers::apply(json object, const json& wanted, const std::string& manager, bool forces) {
  const std::map<std::string, json> present = fields_of(object);
  if (fields_.empty()) {
    for (const auto& [field, value] : present) fields_[""].insert(field);
  }
  const std::set<std::string> earlier = std::exchange(fields_[manager], {});
  for (const auto& [field, value] : fields_of(wanted)) {
    const bool changes = present.contains(field) && would_change(present.at(field), value);
    for (auto& [other, owned] : fields_) {
      if (changes && owned.erase(field) > 0 && !forces)
        throw Rejection(409, "Conflict", "Apply failed with a conflict: " + field);
    }
    fields_[manager].insert(field);
  }
  for (const std::string& field : earlier) {
    const auto owns = [&](const auto& one) { return one.second.contains(field); };
    if (present.contains(field) && std::ranges::none_of(fields_, owns))
      remove_field(object, field, present.at(field));
  }
  merge_strategically(object, wanted, "");
  std::erase_if(fields_, [](const auto& one) { return one.second.empty(); });
  if (fields_.size() == 1) fields_.erase("");
  return object;
}

void Managers::note_write(const json& before, const json& after) {
  if (fields_.empty()) return;
  std::map<std::string, json> old = fields_of(before), now = fields_of(after);
  for (auto& [manager, owned] : fields_)
    std::erase_if(owned, [&](const std::string& field) { return old[field] != now[field]; });
  for (const auto& [field, value] : now) {
    if (!value.is_null() && old[field] != value) fields_[""].insert(field);
  }
}

}  // namespace scrutineer::stores::kubernetes
