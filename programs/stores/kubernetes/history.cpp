#include "programs/stores/kubernetes/history.h"

#include <charconv>

#include <fmt/format.h>

#include "programs/stores/websocket.h"

namespace scrutineer::stores::kubernetes {

using namespace std::chrono_literals;

std::int64_t number_in(const http::Request& request, std::string_view parameter) {
  const std::string text = request.parameter(parameter);
  std::uint32_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (!text.empty() && (error != std::errc() || *end != '\0'))
    throw Rejection::bad_request(fmt::format("{} is not a number: {}", parameter, text));
  return number;
}

bool has_flag(const http::Request& request, std::string_view parameter) {
  const std::string text = request.parameter(parameter);
  return request.query.contains(parameter) && text != "0" && text != "false" && text != "False";
}

std::string summary_of(const json& object) {
  const std::string version = text_at(object, {"metadata", "resourceVersion"});
  const std::string holder = holder_in(object);
  return (version.empty() ? "" : " version=" + version) +
         (holder.empty() ? "" : " holder=" + holder);
}

const std::deque<Change>& History::changes_since(const Resource& resource,
                                                 Revision revision) const {
  static const Recent none;
  const auto found = recent_.find(resource.full_name());
  const Recent& recent = found == recent_.end() ? none : found->second;
  const Revision oldest = std::max(at_start_, recent.forgotten);
  if (revision >= oldest) return recent.changes;
  throw Rejection(410, "Expired",
                  fmt::format("too old resource version: {} ({})", revision, oldest));
}

std::map<std::string, Version> History::at(const Objects& objects, const Resource& resource,
                                           Revision revision) const {
  std::map<std::string, Version> all(objects.all().lower_bound(resource.full_name() + ' '),
                                     objects.all().lower_bound(resource.full_name() + '!'));
  const std::deque<Change>& changes = changes_since(resource, revision);
  for (auto one = changes.rbegin(); one != changes.rend() && one->revision > revision; ++one) {
    all[one->target.key()] = one->before;
    if (!one->before) all.erase(one->target.key());
  }
  return all;
}

std::string History::Watch::message(std::string_view type, const json& object) const {
  const std::string event = encoder.event(type, object);
  if (!is_websocket) return http::chunk(event);
  // A frame has its own length, so protobuf loses the four bytes in front of each event.
  return encoder.is_protobuf() ? websocket::frame(websocket::Opcode::binary, event.substr(4))
                               : websocket::frame(websocket::Opcode::text, event);
}

Output History::Watch::last_output(ConnectionId connection, std::string bytes,
                                   std::string label) const {
  bytes += is_websocket ? websocket::last_frame() : http::chunk("");
  return {connection, std::move(bytes), std::move(label), is_websocket || !keeps_alive};
}

void History::Watch::send(ConnectionId connection, std::string_view type, const json& object,
                          Effects& effects) const {
  effects.outputs.push_back(
      {connection, message(type, object),
       fmt::format("{} {}{}", type, object.value("/metadata/name"_json_pointer, resource.plural),
                   summary_of(object))});
}

void History::Watch::send(ConnectionId connection, const Change& change, Effects& effects) const {
  if (change.revision <= after || change.target.resource.full_name() != resource.full_name())
    return;
  const bool was_selected = change.before && selector.selects(change.before->object);
  if (change.after && selector.selects(change.after->object)) {
    send(connection, was_selected ? "MODIFIED" : "ADDED", change.after->object, effects);
  } else if (was_selected) {
    json last = change.before->object;
    last["metadata"]["resourceVersion"] = std::to_string(change.revision);
    send(connection, "DELETED", last, effects);
  }
}

json History::Watch::bookmark(Revision revision) const {
  return {{"kind", resource.kind}, {"metadata", {{"resourceVersion", std::to_string(revision)}}}};
}

// The real server sends one each minute, and one shortly before the end.
void History::Watch::plan_bookmark(Time now) {
  next_bookmark = now < end - 2s ? std::min<Time>(now + 1min, end - 2s) : end;
}

void History::watch(ConnectionId connection, const http::Request& request, const Target& target,
                    const Objects& objects, Effects& effects) {
  const Revision from = number_in(request, "resourceVersion");
  const bool asks_for_all = has_flag(request, "sendInitialEvents");
  const bool sends_all = request.query.contains("sendInitialEvents") ? asks_for_all : from == 0;
  const std::chrono::seconds length(number_in(request, "timeoutSeconds"));
  const Time end = objects.now + (length == 0s ? 1800s : length);
  std::vector<const json*> present;
  for (const auto& [key, one] : at(objects, target.resource, objects.revision()))
    present.push_back(&one->object);
  Watch watch{target.resource,
              {target, request.parameter("labelSelector"), request.parameter("fieldSelector")},
              {request, target.resource, present},
              sends_all || from == 0 ? objects.revision() : from,
              end,
              end,
              request.keeps_alive,
              websocket::is_asked_for(request)};
  effects.outputs.push_back(
      watch.is_websocket
          ? Output{connection, websocket::handshake(request), "101 the watch begins"}
          : Output{connection, http::stream_head(200, watch.encoder.content_type(true)),
                   "200 the watch begins"});
  for (const json* one : present) {
    if (sends_all && watch.selector.selects(*one)) watch.send(connection, "ADDED", *one, effects);
  }
  if (has_flag(request, "allowWatchBookmarks")) {
    watch.plan_bookmark(objects.now);
    json last = watch.bookmark(watch.after);
    last["metadata"]["annotations"]["k8s.io/initial-events-end"] = "true";
    if (asks_for_all) watch.send(connection, "BOOKMARK", last, effects);
  }
  try {
    for (const Change& one : changes_since(target.resource, watch.after))
      watch.send(connection, one, effects);
    watches_.insert_or_assign(connection, std::move(watch));
  } catch (const Rejection& too_old) {
    effects.outputs.push_back(watch.last_output(
        connection, watch.message("ERROR", too_old.status()), "ERROR 410 Expired"));
  }
}

void History::add(const Change& change, Effects& effects) {
  for (const auto& [connection, watch] : watches_) watch.send(connection, change, effects);
  Recent& recent = recent_[change.target.resource.full_name()];
  recent.changes.push_back(change);
  // The real cache has room for 100 changes, and grows only for those of the last 75 s.
  while (recent.changes.size() > 100 && recent.changes.front().time + 75s < change.time) {
    recent.forgotten = recent.changes.front().revision;
    recent.changes.pop_front();
  }
}

void History::restart(Revision revision) {
  *this = {};
  at_start_ = revision;
}

void History::advance(const Objects& objects, Effects& effects) {
  for (auto one = watches_.begin(); one != watches_.end();) {
    auto& [connection, watch] = *one;
    if (watch.end <= objects.now) {
      effects.outputs.push_back(watch.last_output(connection, "", "the watch ends"));
      one = watches_.erase(one);
      continue;
    }
    if (watch.next_bookmark <= objects.now) {
      watch.send(connection, "BOOKMARK", watch.bookmark(objects.revision()), effects);
      watch.plan_bookmark(objects.now);
    }
    ++one;
  }
}

std::optional<Time> History::next_timer() const {
  std::optional<Time> first;
  for (const auto& [connection, watch] : watches_)
    first = std::min(first.value_or(watch.next_bookmark), watch.next_bookmark);
  return first;
}

}  // namespace scrutineer::stores::kubernetes
