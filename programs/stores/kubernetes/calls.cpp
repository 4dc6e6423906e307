#include "programs/stores/kubernetes/calls.h"

#include <cmath>

#include "model/function_ref.h"
#include "programs/stores/kubernetes/objects.h"
#include "programs/stores/kubernetes/validation.h"

namespace scrutineer::stores::kubernetes {
namespace {

// On the wire a time is a distance from now. For `Objects`, now is always this date.
constexpr Time present = std::chrono::hours(24 * 365 * 200);

Time distance_of(const json& stamp) {
  return std::chrono::milliseconds(std::llround(stamp.at("now").get<double>() * 1000));
}

json stamp_at(Time distance) {
  return {{"now", std::chrono::duration<double>(distance).count()}, {"form", "aware"}};
}

void for_each_stamp(json& value, FunctionRef<void(json&)> visit) {
  if (member_at(value, {"now"}).is_number()) return visit(value);
  if (!value.is_structured()) return;
  for (json& part : value) for_each_stamp(part, visit);
}

json with_dates(json value, Time age) {
  for_each_stamp(value,
                 [&](json& one) { one = text_of_time(present + distance_of(one) - age, true); });
  return value;
}

json record_in(json object) {
  object.erase("kind");
  object.erase("apiVersion");
  for (const char* own : {"name", "namespace", "uid", "resourceVersion", "creationTimestamp"})
    object["metadata"].erase(own);
  if (object["metadata"].empty()) object.erase("metadata");
  for (const char* name : {"acquireTime", "renewTime"}) {
    const std::optional<Time> time = time_of_text(text_at(object, {"spec", name}));
    if (time > present / 2) object["spec"][name] = stamp_at(*time - present);
  }
  return object;
}

// A client names a version "last seen" or "stale".
void name_versions(json& value, const std::string& last_seen) {
  const auto name = [&](json& version) { version = version == "last seen" ? last_seen : "1"; };
  if (!member_at(value, {"metadata", "resourceVersion"}).is_null())
    name(value["metadata"]["resourceVersion"]);
  for (std::size_t k = 0; value.is_array() && k < value.size(); ++k) {
    if (text_at(value[k], {"path"}) == "/metadata/resourceVersion") name(value[k]["value"]);
  }
}

Target target_of_call(const std::string& name) {
  const std::size_t space = name.find(' ') + 1, slash = name.find('/');
  const bool is_lease = name.starts_with("Lease ");
  return {is_lease ? Resource{"coordination.k8s.io/v1", "leases", "Lease"}
                   : Resource{"v1", "configmaps", "ConfigMap"},
          name.substr(space, slash - space), name.substr(slash + 1)};
}

json holder_of(const std::string& name, json record) {
  record["kind"] = target_of_call(name).resource.kind;
  const std::string holder = holder_in(record);
  return holder.empty() ? json() : json(holder);
}

}  // namespace

// A call's times age in transit, so the store needs twice the memory of a node.
Calls::Calls(const Options& options)
    : tick_(options.tick),
      widest_gap_(2 * json::parse(options.greeting).value("ages", 0) * options.tick),
      repeats_(options.use == Options::Use::search) {}

json Calls::view() const {
  for (const auto& [name, one] : state_.items()) {
    if (json holder = holder_of(name, one["record"]); !holder.is_null())
      return {{"holder", std::move(holder)}};
  }
  return {{"holder", nullptr}};
}

json Calls::take(const json& request) {
  json answer = json::object();
  if (request.at("type") == "start") answer["renews"] = false;
  if (request.at("type") == "deliver") {
    const json reply =
        serve(request.at("src"), request.at("body"), request.value("age", 0) * tick_, answer);
    answer["send"] = json::array({{{"dest", request.at("src")}, {"body", reply}}});
  }
  pass(request.at("type") == "tick" ? tick_ : Time());
  if (repeats_) answer["state"] = state_;
  answer["view"] = view();
  return answer;
}

json Calls::serve(const std::string& node, const json& call, Time age, json& answer) try {
  const std::string name = call.at("name"), type = call.at("type");
  const Target target = target_of_call(name);
  const json old = state_.value(name, json());
  const bool is_current =
      member_at(old, {"bits"}).contains(node) && old["bits"][node] == call.at("bit");
  Objects objects;
  if (!old.is_null()) objects.put(target, with_dates(old["record"], {}));
  objects.changes.clear();
  json given = with_dates(call.value("record", json::object()), age);
  name_versions(given, is_current ? std::to_string(objects.revision()) : "1");
  if (type != "Patch") given["metadata"]["name"] = target.name;
  const bool reads = type == "Get" || type == "Read";
  const json record =
      record_in(reads              ? objects.get(target).object
                : type == "Create" ? objects.create(target, given)
                : type == "Patch"  ? objects.patch(target, given, text_at(call, {"format"}))
                                   : objects.update(target, given));
  // The call omits most dates, so only the client knows whether they equal those that it has seen.
  const std::string dates = call.value("dates", "");
  const bool changes =
      !objects.changes.empty() || dates == "new" || (dates == "seen" && !is_current);
  const json holder = holder_of(name, record);
  if (changes) state_[name] = {{"record", record}, {"bits", json::object()}};
  if (!reads && !old.is_null() && holder == holder_of(name, old["record"]) &&
      (!holder.is_null() || target.resource.kind != "Lease"))
    answer["renews"] = true;
  const json& held = call.at("bit");
  const json other = !repeats_ ? ++last_number_ : held.is_null() || held == 0 ? 1 : 0;
  json reply = {{"type", "OK"}, {"holder", holder}, {"record", record}};
  reply["bit"] = *state_[name]["bits"].emplace(node, call.value("new_bit", other)).first;
  if (!reads && !changes) {
    reply["idle"] = true;
    answer["note"] = json::array(
        {{{"text", "the write changes nothing, so the resourceVersion stays"}, {"why", true}}});
  }
  return reply;
} catch (const Rejection& rejection) {
  if (std::string_view(rejection.what()).find(demand_on_times) != std::string_view::npos)
    answer["note"] = json::array({{{"text", demand_on_times}, {"why", true}}});
  return {{"type", rejection.reason}};
}

// Lets the times age, and narrows the gaps between the past ones.
void Calls::pass(Time length) {
  std::map<Time, Time, std::greater<>> moved;
  for_each_stamp(state_, [&](json& one) { moved[distance_of(one)] = distance_of(one) - length; });
  Time younger{}, excess{};
  for (auto& [before, after] : moved) {
    if (after >= Time() || !repeats_) continue;
    excess += std::max((younger - after) / tick_ * tick_ - widest_gap_, Time());
    younger = std::exchange(after, after + excess);
  }
  for_each_stamp(state_, [&](json& one) { one = stamp_at(moved.at(distance_of(one))); });
}

}  // namespace scrutineer::stores::kubernetes
