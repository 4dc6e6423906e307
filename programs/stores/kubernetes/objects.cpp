#include "programs/stores/kubernetes/objects.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include "programs/stores/kubernetes/validation.h"

namespace scrutineer::stores::kubernetes {
namespace {

// Returns the part of a lock that each renewal changes, or else null.
const json& record_of(const json& object, std::string& holder) {
  static const RE2 in_text(R"re((?i)holder_?identity\\*":\s*\\*"([^"\\]+))re");
  static const json none;
  holder = text_at(object, {"spec", "holderIdentity"});
  if (!holder.empty()) return member_at(object, {"spec", "renewTime"});
  const std::string kind = text_at(object, {"kind"});
  if (kind != "ConfigMap" && kind != "Endpoints") return none;
  for (const json* texts :
       {&member_at(object, {"metadata", "annotations"}), &member_at(object, {"data"})}) {
    for (const auto& [name, text] : texts->items()) {
      if (text.is_string() &&
          RE2::PartialMatch(fmt::format(R"({}":"{})", name, text.get<std::string>()), in_text,
                            &holder))
        return text;
    }
  }
  return none;
}

void copy_member(json& to, const json& from, const char* name) {
  if (from.contains(name)) {
    to[name] = from[name];
  } else {
    to.erase(name);
  }
}

json without_metadata(json object, bool has_status) {
  object.erase("metadata");
  if (has_status) object.erase("status");
  return object;
}

void require_place(const Target& target, const json& object) {
  if (text_at(object, {"metadata", "name"}) != target.name)
    throw Rejection::bad_request("the name of the object does not match the name on the URL");
  const std::string space = text_at(object, {"metadata", "namespace"});
  if (!space.empty() && space != target.space && target.resource.is_namespaced)
    throw Rejection::bad_request("the namespace of the object does not match that of the request");
}

bool differs(const json& wanted, const json& old, const char* name) {
  const std::string text = text_at(wanted, {name});
  return !text.empty() && text != text_at(old, {"metadata", name});
}

}  // namespace

std::string holder_in(const json& object) {
  std::string holder;
  record_of(object, holder);
  return holder;
}

Version Objects::find(const Target& target) const {
  const auto found = all_.find(target.key());
  return found == all_.end() ? nullptr : found->second;
}

const Stored& Objects::get(const Target& target) const {
  if (const Version found = find(target)) return *found;
  throw Rejection(404, "NotFound",
                  fmt::format(R"({} "{}" not found)", target.resource.full_name(), target.name));
}

void Objects::put(const Target& target, json object) {
  Target whole = target;
  whole.resource.has_status = false;
  normalise(target.resource, object);
  object["metadata"]["name"] = target.name;
  write(whole, std::move(object));
}

void Objects::edit(const Target& target) {
  if (!find(target)) return;
  Stored next = get(target);
  json& metadata = next.object["metadata"];
  metadata["annotations"]["scrutineer/edit"] = std::to_string(revision_);
  if (metadata.contains("generation")) metadata["generation"] = metadata.value("generation", 0) + 1;
  commit(target, std::move(next));
}

json Objects::create(Target target, json object) {
  normalise(target.resource, object);
  json& metadata = object["metadata"];
  const std::string prefix = text_at(metadata, {"generateName"});
  if (text_at(metadata, {"name"}).empty() && !prefix.empty())
    metadata["name"] = fmt::format("{:.58}{:05x}", prefix, revision_ + 1);
  target.name = text_at(metadata, {"name"});
  require_place(target, object);
  validate(target, object, {});
  if (!text_at(metadata, {"resourceVersion"}).empty())
    throw Rejection(500, "InternalError",
                    "resourceVersion should not be set on objects to be created");
  if (find(target)) {
    throw Rejection(
        409, "AlreadyExists",
        fmt::format(R"({} "{}" already exists)", target.resource.full_name(), target.name));
  }
  return write(target, std::move(object));
}

json Objects::update(const Target& target, json object) {
  normalise(target.resource, object);
  require_place(target, object);
  const Version old = find(target);
  if (!target.subresource.empty() || !target.resource.is_one_of("Lease Endpoints Event Service"))
    (void)get(target);
  if (differs(object["metadata"], old ? old->object : json(), "uid"))
    throw Rejection::conflict(target, "Precondition failed: the UID differs");
  if (old && text_at(object, {"metadata", "resourceVersion"}).empty() &&
      (target.resource.is_custom || target.resource.is_one_of("Lease")))
    throw Rejection::invalid(target, "metadata.resourceVersion: must be specified for an update");
  return write(target, std::move(object));
}

json Objects::patch(const Target& target, const json& patch, std::string_view format) {
  if (format != "application/json-patch+json" && format != "application/merge-patch+json" &&
      (format != "application/strategic-merge-patch+json" || target.resource.is_custom))
    throw Rejection(415, "UnsupportedMediaType", "the body of the request has an unknown format");
  json object = patched(get(target).object, patch, format);
  try {
    normalise(target.resource, object);
  } catch (const Rejection& wrong_type) {
    throw Rejection::invalid(target, wrong_type.what());
  }
  require_place(target, object);
  return write(target, std::move(object));
}

json Objects::apply(const Target& target, json wanted, const std::string& manager, bool forces) {
  if (manager.empty())
    throw Rejection::invalid(target, "fieldManager: is required for apply patch");
  if (text_at(wanted, {"kind"}) != target.resource.kind || !wanted.contains("apiVersion"))
    throw Rejection::bad_request("invalid object type");
  const bool is_status = !target.subresource.empty();
  normalise(target.resource, wanted);
  wanted["metadata"].emplace("name", target.name);
  if (target.resource.has_status && !is_status) wanted.erase("status");
  Stored old = is_status || find(target) ? get(target) : Stored{json::object()};
  json object = old.managers.apply(old.object, wanted, manager + target.subresource, forces);
  normalise(target.resource, object);
  require_place(target, object);
  return write(target, std::move(object), std::move(old.managers));
}

// Gives a normalised object the members that belong to the server, and stores it if it is new.
json Objects::write(const Target& target, json object, const std::optional<Managers>& applied) {
  static const Stored none;
  const Version found = find(target);
  const Stored& stored = found ? *found : none;
  const json& old = stored.object;
  const Resource& resource = target.resource;
  if (found && differs(object["metadata"], old, "resourceVersion")) {
    throw Rejection::conflict(target,
                              "the object has been modified; please apply your changes to the "
                              "latest version and try again");
  }
  if (found && differs(object["metadata"], old, "uid"))
    throw Rejection::invalid(target, "metadata.uid: Invalid value: field is immutable");
  if (!target.subresource.empty()) {
    const json given = std::exchange(object, old);
    copy_member(object, given, "status");
  } else if (resource.has_status) {
    copy_member(object, old, "status");
    if (!resource.is_custom) object.emplace("status", json::object());
  }
  json& metadata = object["metadata"];
  metadata["namespace"] = target.space;
  if (target.space.empty()) metadata.erase("namespace");
  if (found) {
    for (const char* name : {"uid", "resourceVersion", "creationTimestamp", "generation",
                             "deletionTimestamp", "deletionGracePeriodSeconds"})
      copy_member(metadata, old["metadata"], name);
  } else {
    metadata["uid"] = fmt::format("00000000-0000-4000-8000-{:012x}", revision_ + 1);
    metadata["creationTimestamp"] = text_of_time(now, false);
  }
  const bool has_generation =
      resource.is_custom || (resource.api == "v1" ? resource.kind == "Pod" : resource.has_status);
  if (has_generation && target.subresource.empty() &&
      (!found ||
       without_metadata(object, resource.has_status) != without_metadata(old, resource.has_status)))
    metadata["generation"] = metadata.value("generation", 0) + 1;
  validate(target, object, old);
  Stored next{object, "", stored.writer, applied.value_or(stored.managers), stored.renewed};
  if (!applied) next.managers.note_write(old, object);
  if (object == old && (!applied || next.managers == stored.managers)) return object;
  std::string old_holder;
  if (record_of(object, next.holder) != record_of(old, old_holder) || next.holder != stored.holder)
    std::tie(next.writer, next.renewed) = std::pair(caller, now);
  const bool ends = metadata.contains("deletionTimestamp") && !metadata.contains("finalizers");
  return commit(target, std::move(next), ends);
}

json Objects::commit(const Target& target, Stored next, bool deletes) {
  Change& change = changes.emplace_back(Change{target, ++revision_, now, find(target), nullptr});
  if (deletes) {
    all_.erase(target.key());
    return next.object;
  }
  next.object["metadata"]["resourceVersion"] = std::to_string(revision_);
  all_[target.key()] = change.after = std::make_shared<const Stored>(std::move(next));
  return change.after->object;
}

json Objects::remove(const Target& target, const json& preconditions) {
  Stored next = get(target);
  for (const char* name : {"uid", "resourceVersion"}) {
    if (differs(preconditions, next.object, name))
      throw Rejection::conflict(target, fmt::format("Precondition failed: the {} differs", name));
  }
  json& metadata = next.object["metadata"];
  if (metadata.contains("deletionTimestamp")) return next.object;
  if (metadata.contains("finalizers")) {
    metadata["deletionTimestamp"] = text_of_time(now, false);
    metadata["deletionGracePeriodSeconds"] = 0;
    if (metadata.contains("generation"))
      metadata["generation"] = metadata.value("generation", 0) + 1;
    return commit(target, std::move(next));
  }
  const json last = commit(target, std::move(next), true);
  if (target.resource.is_one_of("Namespace PersistentVolume PersistentVolumeClaim Pod Service "
                                "ServiceAccount StorageClass"))
    return last;
  return {{"kind", "Status"},
          {"apiVersion", "v1"},
          {"metadata", json::object()},
          {"status", "Success"},
          {"details", {{"name", target.name}, {"uid", last["metadata"]["uid"]}}}};
}

}  // namespace scrutineer::stores::kubernetes
