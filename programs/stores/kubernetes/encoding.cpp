#include "programs/stores/kubernetes/encoding.h"

#include <fmt/format.h>

#include "model/kit/condition.h"
#include "programs/stores/kubernetes/validation.h"
#include "programs/stores/protobuf.h"

namespace scrutineer::stores::kubernetes {
namespace {

constexpr const char* protobuf_type = "application/vnd.kubernetes.protobuf";
constexpr std::string_view magic("k8s\0", 4);

// The numbers are those of the files generated.proto in k8s.io/api and k8s.io/apimachinery.
const protobuf::Schema& schema() {
  static const protobuf::Schema all(R"(
    Envelope { 1 typeMeta TypeMeta  2 raw string }
    TypeMeta { 1 apiVersion string  2 kind string }
    List { 1 metadata ListMeta  2 items []string }
    ListMeta { 2 resourceVersion string  3 continue string  4 remainingItemCount int }
    WatchEvent { 1 type string  2 object Raw }
    Raw { 1 raw string }
    Status { 2 status string  3 message string  4 reason string  6 code int }
    DeleteOptions { 2 preconditions Preconditions  5 dryRun []string }
    Preconditions { 1 uid string  2 resourceVersion string }
    Time { 1 seconds int  2 nanos int }
    ObjectMeta { 1 name string  2 generateName string  3 namespace string  5 uid string
      6 resourceVersion string  7 generation int  8 creationTimestamp Time
      9 deletionTimestamp Time  10 deletionGracePeriodSeconds int  11 labels map[]string
      12 annotations map[]string  13 ownerReferences []Owner  14 finalizers []string }
    Owner { 1 kind string  3 name string  4 uid string  5 apiVersion string  6 controller bool
      7 blockOwnerDeletion bool }
    Lease { 1 metadata ObjectMeta  2 spec LeaseSpec }
    LeaseSpec { 1 holderIdentity string  2 leaseDurationSeconds int  3 acquireTime Time
      4 renewTime Time  5 leaseTransitions int }
    ConfigMap { 1 metadata ObjectMeta  2 data map[]string  3 binaryData map[]bytes
      4 immutable bool }
    Secret { 1 metadata ObjectMeta  2 data map[]bytes  3 type string  4 stringData map[]string
      5 immutable bool }
    Endpoints { 1 metadata ObjectMeta  2 subsets []Subset }
    Subset { 1 addresses []Address  2 notReadyAddresses []Address  3 ports []Port }
    Address { 1 ip string  2 targetRef Reference  3 hostname string  4 nodeName string }
    Port { 1 name string  2 port int  3 protocol string  4 appProtocol string }
    Reference { 1 kind string  2 namespace string  3 name string  4 uid string
      5 apiVersion string  6 resourceVersion string  7 fieldPath string }
    Event { 1 metadata ObjectMeta  2 involvedObject Reference  3 reason string  4 message string
      5 source Source  6 firstTimestamp Time  7 lastTimestamp Time  8 count int  9 type string
      10 eventTime Time  11 series Series  12 action string  13 related Reference
      14 reportingComponent string  15 reportingInstance string }
    NewEvent { 1 metadata ObjectMeta  2 eventTime Time  3 series Series
      4 reportingController string  5 reportingInstance string  6 action string  7 reason string
      8 regarding Reference  9 related Reference  10 note string  11 type string
      12 deprecatedSource Source  13 deprecatedFirstTimestamp Time
      14 deprecatedLastTimestamp Time  15 deprecatedCount int }
    Source { 1 component string  2 host string }
    Series { 1 count int  2 lastObservedTime Time }
    Other { 1 metadata ObjectMeta }
    OtherWithStatus { 1 metadata ObjectMeta  3 status Bytes }
    Bytes { })");
  return all;
}

std::string message_of(const Resource& resource) {
  if (resource.api == "events.k8s.io/v1") return "NewEvent";
  if (resource.is_one_of("Lease ConfigMap Secret Endpoints Event")) return resource.kind;
  return resource.has_status ? "OtherWithStatus" : "Other";
}

bool is_map(std::string_view name) {
  return name == "labels" || name == "annotations" || name == "data" || name.ends_with("Data");
}

bool is_time(std::string_view name) {
  return name.ends_with("Time") || name.ends_with("Timestamp");
}

// Protobuf has every field that is not a pointer in Go, where JSON omits the empty ones.
void to_form_of_json(json& value) {
  for (auto one = value.begin(); value.is_structured() && one != value.end();) {
    const std::string name = value.is_object() ? one.key() : "";
    if (is_time(name) && !one->empty()) {
      *one = text_of_time(std::chrono::seconds(one->value("seconds", std::int64_t{0})) +
                              Time(one->value("nanos", 0) / 1000),
                          name.ends_with("Time"));
    }
    if (!is_map(name)) to_form_of_json(*one);
    const bool is_empty = (is_time(name) && one->empty()) ||
                          (*one == json("") && !name.empty() && name != "holderIdentity");
    one = is_empty ? value.erase(one) : std::next(one);
  }
}

void to_form_of_protobuf(json& value) {
  if (!value.is_structured()) return;
  for (const auto& [name, part] : value.items()) {
    if (is_time(name) && part.is_string()) {
      const Time time = time_of_text(part).value_or(Time());
      const auto seconds = std::chrono::floor<std::chrono::seconds>(time);
      part = {{"seconds", seconds.count()}, {"nanos", (time - seconds).count() * 1000}};
    } else if (!is_map(name)) {
      to_form_of_protobuf(part);
    }
  }
}

bool keeps_bytes(const json& object) {
  return object.contains(protobuf::unknown_fields) ||
         member_at(object, {"status"}).contains(protobuf::unknown_fields);
}

bool fits_protobuf(const Resource& resource, const json& object) {
  if (!message_of(resource).starts_with("Other") || text_at(object, {"kind"}) == "Status")
    return true;
  return std::ranges::all_of(object.get_ref<const json::object_t&>(), [](const auto& one) {
    const auto& [name, part] = one;
    return name == "kind" || name == "apiVersion" || name == "metadata" || part.empty() ||
           name == protobuf::unknown_fields || part.contains(protobuf::unknown_fields);
  });
}

[[noreturn]] void refuse_use(const json& object, std::string_view use) {
  throw kit::Refusal(fmt::format(
      R"(the store has no schema for the protobuf of the {} "{}", which {} needs; accepted: a )"
      "client whose content type is application/json",
      text_at(object, {"kind"}), text_at(object, {"metadata", "name"}), use));
}

std::string in_envelope(std::string_view api, std::string_view kind, const std::string& bytes) {
  return std::string(magic) +
         schema().encode("Envelope",
                         {{"typeMeta", {{"apiVersion", api}, {"kind", kind}}}, {"raw", bytes}});
}

}  // namespace

std::string format_of(const http::Request& request) {
  const std::string type = request.header("content-type");
  return type.substr(0, type.find(';'));
}

json body_of(const http::Request& request, const Resource& resource) {
  if (request.body.empty()) return {};
  const std::string format = format_of(request);
  if (format == protobuf_type && request.body.starts_with(magic)) {
    const json envelope = schema().decode("Envelope", request.body.substr(magic.size()));
    json object =
        schema().decode(request.method == "DELETE" ? "DeleteOptions" : message_of(resource),
                        text_at(envelope, {"raw"}));
    to_form_of_json(object);
    return object;
  }
  json object = json::parse(request.body, nullptr, false);
  if (!object.is_discarded()) return object;
  if (format.ends_with("yaml") || format.ends_with("cbor"))
    throw kit::Refusal("a request to Kubernetes has YAML or CBOR; accepted: JSON or protobuf");
  throw Rejection::bad_request("the body of the request is not valid JSON");
}

void require_json(const json& object, std::string_view use) {
  if (keeps_bytes(object)) refuse_use(object, use);
}

Encoder::Encoder(const http::Request& request, Resource resource,
                 const std::vector<const json*>& objects)
    : resource_(std::move(resource)) {
  const std::string accepted = request.header("accept");
  has_only_metadata_ = accepted.find("as=PartialObjectMetadata") != accepted.npos;
  is_protobuf_ =
      accepted.starts_with(protobuf_type) && !has_only_metadata_ && !resource_.is_custom &&
      std::ranges::all_of(objects, [&](const json* one) { return fits_protobuf(resource_, *one); });
  if (has_only_metadata_) resource_ = {"meta.k8s.io/v1", "", "PartialObjectMetadata"};
}

const char* Encoder::content_type(bool is_watch) const {
  if (!is_protobuf_) return "application/json";
  return is_watch ? "application/vnd.kubernetes.protobuf;stream=watch" : protobuf_type;
}

json Encoder::prepared(json object) const {
  if (text_at(object, {"kind"}) == "Status") return object;
  if (has_only_metadata_) object = {{"kind", resource_.kind}, {"metadata", object["metadata"]}};
  object["apiVersion"] = resource_.api;
  if (is_protobuf_ ? !fits_protobuf(resource_, object) : keeps_bytes(object))
    refuse_use(object, "a mix of JSON and protobuf");
  if (is_protobuf_) to_form_of_protobuf(object);
  return object;
}

std::string Encoder::object(const json& object) const {
  const json ready = prepared(object);
  if (!is_protobuf_) return http::line_of(ready);
  const std::string kind = text_at(ready, {"kind"});
  return in_envelope(text_at(ready, {"apiVersion"}), kind,
                     schema().encode(kind == "Status" ? kind : message_of(resource_), ready));
}

std::string Encoder::list(const std::vector<const json*>& items, json metadata) const {
  json all = {{"kind", resource_.kind + "List"},
              {"apiVersion", resource_.api},
              {"metadata", std::move(metadata)},
              {"items", json::array()}};
  for (const json* one : items) {
    const json ready = prepared(*one);
    all["items"].push_back(is_protobuf_ ? json(schema().encode(message_of(resource_), ready))
                                        : ready);
  }
  if (!is_protobuf_) return http::line_of(all);
  return in_envelope(resource_.api, resource_.kind + "List", schema().encode("List", all));
}

std::string Encoder::event(std::string_view type, const json& object) const {
  // Some clients expect the type first, and our JSON has sorted members.
  if (!is_protobuf_) {
    std::string text = this->object(object);
    text.pop_back();
    return fmt::format("{{\"type\":\"{}\",\"object\":{}}}\n", type, text);
  }
  const std::string bytes =
      schema().encode("WatchEvent", {{"type", type}, {"object", {{"raw", this->object(object)}}}});
  std::string frame;
  for (const unsigned shift : {24U, 16U, 8U, 0U}) frame += static_cast<char>(bytes.size() >> shift);
  return frame + bytes;
}

}  // namespace scrutineer::stores::kubernetes
