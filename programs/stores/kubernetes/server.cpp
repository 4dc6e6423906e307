#include "programs/stores/kubernetes/server.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include "model/kit/condition.h"
#include "model/user_text.h"
#include "programs/stores/kubernetes/validation.h"

namespace scrutineer::stores::kubernetes {
namespace {

Output output_of(const Rejection& rejection) {
  return {0, http::response(rejection.code, "application/json", http::line_of(rejection.status())),
          fmt::format("{} {}", rejection.code, rejection.reason)};
}

// The server's limit on requests answers before it knows the client's format.
Output overload(unsigned count) {
  if (count % 2 == 1) return output_of({500, "InternalError", "etcdserver: leader changed"});
  return {0,
          http::response(429, "text/plain; charset=utf-8",
                         "Too many requests, please try again later.\n", "Retry-After: 1\r\n"),
          "429 TooManyRequests"};
}

Output answer_without_objects(const Resources& resources, const std::string& path) {
  if (path == "/healthz" || path == "/livez" || path == "/readyz")
    return {0, http::response(200, "text/plain; charset=utf-8", "ok"), "200"};
  if (const json found = resources.discovery(path); !found.is_null())
    return {0, http::response(200, "application/json", http::line_of(found)), "200"};
  if (path.starts_with("/apis/"))
    throw Rejection(404, "NotFound", "the server could not find the requested resource");
  throw kit::Refusal(fmt::format(
      "the program calls {}, but no node has that address, and the API server lacks that path; "
      "accepted: discovery, and the paths of objects",
      printable(path)));
}

// An operator may ask whether it has the right to its Lease. Here each client may do anything.
Output answer_to_review(const std::string& path) {
  const json any = {"*"};
  json review = {{"apiVersion", "authorization.k8s.io/v1"},
                 {"metadata", json::object()},
                 {"spec", json::object()}};
  if (path.ends_with("rulesreviews")) {
    const json rule = {{"verbs", any}, {"apiGroups", any}, {"resources", any}};
    review["kind"] = "SelfSubjectRulesReview";
    review["status"] = {{"resourceRules", json::array({rule})},
                        {"nonResourceRules", json::array()},
                        {"incomplete", false}};
  } else {
    review.update({{"kind", "SelfSubjectAccessReview"}, {"status", {{"allowed", true}}}});
  }
  return {0, http::response(201, "application/json", http::line_of(review)), "201 allowed"};
}

void require_readable(const json& object, const json& patch) {
  const auto is_in_metadata = [](const json& step) {
    return text_at(step, {"path"}).starts_with("/metadata/");
  };
  const std::size_t harmless =
      patch.count("metadata") + patch.count("kind") + patch.count("apiVersion");
  if (patch.is_array() ? !std::ranges::all_of(patch, is_in_metadata) : patch.size() > harmless)
    require_json(object, "a patch of more than its metadata");
}

// client-go's rivals compare the times of a Lease only to the second.
std::string second_of_renewal(const Stored* lock) {
  return lock == nullptr ? "" : text_at(lock->object, {"spec", "renewTime"}).substr(0, 19);
}

}  // namespace

Server::Server(const json& options, std::span<const Manifest> manifests, bool explains)
    : epoch_(std::chrono::seconds(options.value("epoch", std::int64_t{1'800'000'000}))),
      explains_(explains) {
  objects_.now = epoch_;
  Effects ignored;
  for (const auto& [path, object] : member_at(options, {"objects"}).items()) {
    std::optional<Target> target = resources_.target_of(path);
    if (target && target->resource.kind.empty()) target->resource.kind = text_at(object, {"kind"});
    try {
      if (!target || target->resource.kind.empty())
        throw Rejection::bad_request("it needs the path of a resource, and a kind");
      resources_.add(target->resource);
      if (!target->name.empty()) objects_.put(*target, object);
    } catch (const Rejection& rejection) {
      throw kit::Refusal(fmt::format("the store's object {} is wrong: {}", printable(path),
                                     printable(rejection.what())));
    }
    publish(ignored);
  }
  for (const char* name : {"default", "kube-system"}) {
    if (options.contains("files"))
      add({"", {{"apiVersion", "v1"}, {"kind", "Namespace"}, {"metadata", {{"name", name}}}}});
  }
  for (const Manifest& one : manifests) {
    add(one);
    publish(ignored);
  }
  publish(ignored);
  has_written_lease_ = false;
}

void Server::add(const Manifest& manifest) try {
  const json& object = manifest.object;
  const std::string api = text_at(object, {"apiVersion"}), kind = text_at(object, {"kind"});
  const std::optional<Resource> resource = resources_.of_kind(api, kind);
  if (api.empty() || kind.empty())
    throw Rejection::bad_request("it needs an apiVersion and a kind");
  if (!resource) {
    throw Rejection::bad_request(fmt::format(
        "the API server has no kind '{}' in '{}'; also name the file that defines it", kind, api));
  }
  Target target{*resource, "", text_at(object, {"metadata", "name"})};
  if (target.name.empty()) target.name = text_at(object, {"metadata", "generateName"}) + "1";
  if (resource->is_namespaced) target.space = text_at(object, {"metadata", "namespace"});
  if (resource->is_namespaced && target.space.empty()) target.space = "default";
  objects_.put(target, object);
  if (!resource->is_one_of("CustomResourceDefinition Lease Namespace")) edited_.push_back(target);
} catch (const Rejection& rejection) {
  throw kit::Refusal(fmt::format("an object in {} is wrong: {}", printable(manifest.file),
                                 printable(rejection.what())));
}

// An edit comes with a node's call and needs no timer. So it costs nothing while the clocks jump,
// and its reconcile is under way during the next calls about the lease.
void Server::edit_next_object(Effects& effects) {
  constexpr std::chrono::seconds pause{3};
  if (edited_.empty() || objects_.now < next_edit_) return;
  next_edit_ = objects_.now + pause;
  const Target& target = edited_[edits_++ % edited_.size()];
  objects_.edit(target);
  for (const Change& change : std::exchange(objects_.changes, {})) history_.add(change, effects);
}

const Stored* Server::held_lock() const {
  // Beside a Lease, an older lock only serves an upgrade.
  const Stored* first = nullptr;
  for (const auto& [key, one] : objects_.all()) {
    if (one->holder.empty()) continue;
    if (key.starts_with("leases.")) return one.get();
    if (first == nullptr) first = one.get();
  }
  return first;
}

Grant Server::grant() const {
  const Stored* const lock = held_lock();
  if (lock == nullptr) return {};
  Grant grant{.holder = lock->writer,
              .name = lock_.resource.plural + '/' + lock_.name,
              .identity = lock->holder};
  if (const json& seconds = member_at(lock->object, {"spec", "leaseDurationSeconds"});
      seconds.is_number())
    grant.left = lock->renewed + std::chrono::seconds(seconds.get<int>()) - objects_.now;
  grant.is_ambiguous = std::ranges::count_if(objects_.all(), [](const auto& one) {
                         return !one.second->holder.empty() && one.first.starts_with("leases.");
                       }) > 1;
  return grant;
}

std::string Server::label_of(std::string_view bytes) const {
  const http::Request request = http::request_in(bytes).value_or(http::Request());
  const std::optional<Target> target = resources_.target_of(request.path);
  if (!target) return printable(request.method + ' ' + request.path);
  std::string label = has_flag(request, "watch") ? "WATCH" : request.method;
  label += ' ' + target->resource.plural;
  for (const std::string& part : {target->name, target->subresource})
    label += part.empty() ? "" : '/' + part;
  try {
    const json body = body_of(request, target->resource);
    if (request.method == "POST") label += '/' + text_at(body, {"metadata", "name"});
    label += summary_of(body);
  } catch (const Rejection&) {
    label += " (malformed)";
  }
  return printable(label);
}

void Server::serve(const Call& call, Effects& effects) {
  const http::Request request = http::request_in(call.bytes).value_or(http::Request());
  const std::optional<Target> target = resources_.target_of(request.path);
  objects_.caller = call.node;
  Output output;
  try {
    if (request.path.starts_with("/apis/authorization.k8s.io/v1/selfsubject")) {
      output = answer_to_review(request.path);
    } else if (!target) {
      output = answer_without_objects(resources_, request.path);
    } else if (call.is_rejected) {
      output = overload(overloads_++ + static_cast<unsigned>(objects_.now.count()));
      effects.has_rejected = true;
    } else if (request.method == "GET" && target->name.empty() && has_flag(request, "watch")) {
      return history_.watch(call.connection, request, *target, objects_, effects);
    } else {
      const std::string before = second_of_renewal(held_lock());
      output = answer(request, *target);
      effects.is_repeat = request.method == "PUT" && target->key() == lock_.key() &&
                          !before.empty() && before == second_of_renewal(held_lock()) &&
                          !text_of_time(objects_.now, false).starts_with(before);
    }
  } catch (const Rejection& rejection) {
    note_rejection(rejection, effects);
    output = output_of(rejection);
  } catch (const json::exception& error) {
    output = output_of(Rejection::bad_request(error.what()));
  }
  output.connection = call.connection;
  output.closes = !request.keeps_alive;
  effects.outputs.push_back(std::move(output));
  publish(effects);
  if (target && target->key() == lock_.key()) edit_next_object(effects);
}

Output Server::answer(const http::Request& request, Target target) {
  if (!target.subresource.empty() && target.subresource != "status") {
    throw kit::Refusal(fmt::format("the program calls {}; accepted: no subresource but status",
                                   printable(request.path)));
  }
  const std::string& method = request.method;
  const std::string format = format_of(request);
  const json body = body_of(request, target.resource);
  if (target.resource.kind.empty() && method != "DELETE")
    target.resource.kind = text_at(body, {"kind"});
  if (target.name.empty() && (method == "GET" || method == "DELETE"))
    return list(request, target, body);
  if (target.resource.is_namespaced == target.space.empty())
    throw Rejection(404, "NotFound", "the server could not find the requested resource");
  std::optional<Objects> for_dry_run;
  if (request.query.contains("dryRun") || (method == "DELETE" && body.contains("dryRun")))
    for_dry_run = objects_;
  Objects& objects = for_dry_run ? *for_dry_run : objects_;
  const bool existed = objects.all().contains(target.key());
  if (method == "PATCH" && existed) require_readable(objects.get(target).object, body);
  json object;
  if ((method == "POST") != target.name.empty() || method == "HEAD" || method == "OPTIONS")
    throw Rejection(405, "MethodNotAllowed", "the server does not allow this method here");
  if (method == "POST") {
    object = objects.create(target, body);
  } else if (method == "PUT") {
    object = objects.update(target, body);
  } else if (method == "DELETE") {
    object = objects.remove(target, member_at(body, {"preconditions"}));
  } else if (method != "PATCH") {
    object = objects.get(target).object;
  } else if (format == apply_format) {
    object =
        objects.apply(target, body, request.parameter("fieldManager"), has_flag(request, "force"));
  } else {
    object = objects.patch(target, body, format);
  }
  const int status = existed ? 200 : 201;
  const Encoder encoder(request, target.resource, {&object});
  return {0, http::response(status, encoder.content_type(), encoder.object(object)),
          explains_ ? printable(std::to_string(status) + summary_of(object)) : ""};
}

// Lists a collection, and deletes it if the request says so.
Output Server::list(const http::Request& request, const Target& target, const json& body) {
  const Selector selector(target, request.parameter("labelSelector"),
                          request.parameter("fieldSelector"));
  const Revision asked = number_in(request, "resourceVersion");
  const auto limit = static_cast<std::size_t>(number_in(request, "limit"));
  if (asked > objects_.revision())
    throw Rejection(504, "Timeout", "Timeout: Too large resource version");
  Revision revision =
      request.parameter("resourceVersionMatch") == "Exact" ? asked : objects_.revision();
  // The token for the next page has the revision of the first page, and the last key.
  std::string last;
  const std::string token = request.parameter("continue");
  if (!token.empty() && !RE2::FullMatch(token, R"((\d+):(.*))", &revision, &last))
    throw Rejection::bad_request("continue key is not valid");
  json metadata = {{"resourceVersion", std::to_string(revision)}};
  const std::map<std::string, Version> all = history_.at(objects_, target.resource, revision);
  std::vector<const json*> items;
  for (const auto& [key, one] : all) {
    const std::string place = key.substr(key.find(' ') + 1);
    if (place <= last || !selector.selects(one->object)) continue;
    if (limit > 0 && items.size() == limit) {
      metadata["continue"] = fmt::format("{}:{}", revision, last);
      break;
    }
    items.push_back(&one->object);
    last = place;
  }
  if (request.method == "DELETE" && !request.query.contains("dryRun") && !body.contains("dryRun")) {
    for (const json* one : items) {
      objects_.remove({target.resource, text_at(*one, {"metadata", "namespace"}),
                       text_at(*one, {"metadata", "name"})},
                      {});
    }
  }
  const Encoder encoder(request, target.resource, items);
  return {0, http::response(200, encoder.content_type(), encoder.list(items, metadata)),
          fmt::format("200 items={}", items.size())};
}

void Server::publish(Effects& effects) {
  for (const Change& change : std::exchange(objects_.changes, {})) {
    const Resource& resource = change.target.resource;
    if (resource.is_custom) resources_.add(resource);
    if (change.after && resource.is_one_of("CustomResourceDefinition"))
      resources_.define(change.after->object);
    if (!resource.is_one_of("Event"))
      effects.written.push_back(resource.kind + ' ' + change.target.space + '/' +
                                change.target.name);
    has_written_lease_ = has_written_lease_ || resource.is_one_of("Lease");
    if (change.after && !change.after->holder.empty()) lock_ = change.target;
    const auto is_lock = [](const Version& one) { return one && !one->holder.empty(); };
    effects.is_work |= (!lock_.name.empty() || !edited_.empty()) &&
                       !resource.is_one_of("Lease Event") && !is_lock(change.before) &&
                       !is_lock(change.after);
    history_.add(change, effects);
  }
}

// If no write of a Lease succeeds, a simulation could only say that nobody leads.
void Server::note_rejection(const Rejection& rejection, Effects& effects) {
  if (std::string_view(rejection.what()).find(demand_on_times) == std::string_view::npos) return;
  effects.notes.emplace_back(demand_on_times);
  if (++bad_times_ < 8 || has_written_lease_) return;
  throw kit::Refusal(fmt::format(
      "the API server rejects each Lease that is written; so does a real one, and no node can "
      "lead: {}",
      demand_on_times));
}

// A restart already drops the history, and the server's etcd loses no write.
bool Server::change(stores::Change change, Effects& effects) {
  if (change != stores::Change::deletion || !objects_.all().contains(lock_.key())) return false;
  objects_.caller = no_server;
  (void)objects_.remove(lock_, {});
  publish(effects);
  return true;
}

void Server::advance(Time now, Effects& effects) {
  objects_.now = epoch_ + now;
  history_.advance(objects_, effects);
}

std::optional<Time> Server::next_timer() const {
  const std::optional<Time> next = history_.next_timer();
  return next ? std::optional(*next - epoch_) : std::nullopt;
}

}  // namespace scrutineer::stores::kubernetes
