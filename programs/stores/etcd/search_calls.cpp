#include "programs/stores/etcd/search_calls.h"

#include <boost/algorithm/hex.hpp>

#include "programs/stores/etcd/messages.h"

namespace scrutineer::stores::etcd {
namespace {

using Names = std::map<std::string, std::string>;

// clang-format off
const Names methods_of_calls = {
    {"Get", "Range"}, {"Delete", "DeleteRange"}, {"Grant", "LeaseGrant"}, {"Revoke", "LeaseRevoke"},
    {"KeepAlive", "LeaseKeepAlive"}, {"TimeToLive", "LeaseTimeToLive"}, {"Leases", "LeaseLeases"}};
const Names operations_of_calls = {
    {"Get", "request_range"}, {"Put", "request_put"}, {"Delete", "request_delete_range"},
    {"Txn", "request_txn"}};
const Names members_of_calls = {
    {"end", "range_end"}, {"ttl", "TTL"}, {"rev", "revision"}, {"if", "compare"},
    {"then", "success"}, {"else", "failure"}, {"sort", "sort_target"}, {"order", "sort_order"},
    {"min_created", "min_create_revision"}, {"max_created", "max_create_revision"},
    {"min_modified", "min_mod_revision"}, {"max_modified", "max_mod_revision"},
    {"with_old", "prev_kv"}, {"with_keys", "keys"}, {"keeps_value", "ignore_value"},
    {"keeps_lease", "ignore_lease"}, {"of", "target"}, {"is", "result"}};
// clang-format on

std::string renamed(const Names& names, const std::string& name) {
  return names.contains(name) ? names.at(name) : name;
}

json request_of(const json& call) {
  json request = {{"ID", number_in(call, "lease")}};
  for (const auto& [name, value] : call.items()) {
    json& into = request[renamed(members_of_calls, name)];
    if (value.is_object())
      into = boost::algorithm::unhex(value.at("hex").get<std::string>());
    else if (!value.is_array())
      into = value;
    for (const json& one : value.is_array() ? value : json::array()) {
      into.push_back(name == "if"
                         ? request_of(one)
                         : json{{operations_of_calls.at(one.at("type")), request_of(one)}});
    }
  }
  if (call.contains("number")) {
    for (const char* name : {"version", "create_revision", "mod_revision", "lease"})
      request[name] = call["number"];
  }
  if (call.contains("no_puts")) request["filters"].push_back("NOPUT");
  if (call.contains("no_deletions")) request["filters"].push_back("NODELETE");
  return request;
}

json entry_on_wire(const json& entry) {
  return {{"key", text_on_wire(entry.at("key"))},   {"value", text_on_wire(entry.at("value"))},
          {"created", entry.at("create_revision")}, {"modified", entry.at("mod_revision")},
          {"version", entry.at("version")},         {"lease", entry.at("lease")}};
}

json reply_of(const json& call, const json& response) {
  const std::string type = call.at("type");
  const Number ttl = number_in(response, "TTL");
  json reply = {{"type", "Yes"},
                {"rev", response.value("/header/revision"_json_pointer, Number{0})},
                {"count", number_in(response, "count") + number_in(response, "deleted")},
                {"more", response.value("more", false)},
                {"ttl", type == "TimeToLive" ? number_in(response, "grantedTTL") : ttl}};
  for (const char* name : {"kvs", "prev_kvs"}) {
    for (const json& one : member_of(response, name)) reply["keys"].push_back(entry_on_wire(one));
  }
  if (response.contains("prev_kv")) reply["keys"].push_back(entry_on_wire(response["prev_kv"]));
  for (const json& one : member_of(response, "keys"))
    reply["keys"].push_back({{"key", text_on_wire(one)}});
  for (const json& one : member_of(response, "leases")) reply["leases"].push_back(one.at("ID"));
  const bool is_yes = response.value("succeeded", type != "KeepAlive" || ttl > 0);
  for (const json& one : member_of(response, "responses")) {
    const json& part = call.at(is_yes ? "then" : "else").at(reply["replies"].size());
    reply["replies"].emplace_back(reply_of(part, one.front()))["to"] = part.at("type");
  }
  if (!is_yes) reply["type"] = "No";
  if (type == "Get" && !call.contains("count_only"))
    reply["type"] = reply.contains("keys") ? "Found" : "Absent";
  if (type == "TimeToLive") reply.update({{"type", ttl < 0 ? "Absent" : "Found"}, {"left", ttl}});
  if (type == "Grant") reply["lease"] = response.at("ID");
  return reply;
}

// A store only answers, so a watch asks for its events. The reply omits the store's revision, so
// that changes of other keys do not multiply the states of a node.
json poll(const json& request, ServerId node, const Keys& keys) {
  json events;
  for (const json& one : keys.events(request, number_in(request, "revision"))) {
    json& event = events.emplace_back(entry_on_wire(one.at("kv")));
    if (one.contains("prev_kv")) event["old"] = entry_on_wire(one["prev_kv"]);
  }
  if (events.is_null()) return {{"type", "No"}};
  return {{"type", "Events"}, {"events", events}, {"grant", keys.fence.reached_by(node)}};
}

}  // namespace

json reply_in_search(const json& call, ServerId node, const Keys& keys, Serve serve) try {
  const std::string type = call.at("type");
  if (type == "Poll") return without_defaults(poll(request_of(call), node, keys));
  // A new watch only needs the revision.
  json reply = reply_of(call, type == "Watch" ? json::object()
                                              : serve(renamed(methods_of_calls, type),
                                                      request_of(call), call.value("grant", 0)));
  reply["rev"] = call.contains("brief") ? 0 : keys.revision();
  if (operations_of_calls.contains(type)) reply["grant"] = keys.fence.reached_by(node);
  return without_defaults(std::move(reply));
} catch (const Error& error) {
  return {{"type", "Error"}, {"error", error.what()}, {"code", error.code}};
}

json state_in_search(const Keys& keys, Time tick) {
  json state = {{"write_term", keys.fence.write_term}, {"granted", keys.granted}};
  for (const Entry& one : keys.history) state["history"].push_back(entry_on_wire(one.message()));
  for (const auto& [id, one] : keys.leases) {
    state["leases"].push_back({{"node", one.node},
                               {"id", id},
                               {"ttl", one.ttl},
                               {"ticks_left", (one.end - keys.now) / tick}});
  }
  for (const Fence::Grant& one : keys.fence.grants)
    state["grants"].push_back({{"node", one.node}, {"key", text_on_wire(one.key)}});
  return without_defaults(std::move(state));
}

json text_on_wire(const std::string& bytes) try {
  json text = bytes;
  (void)text.dump();
  return text;
} catch (const json::type_error&) {
  return {{"hex", boost::algorithm::hex_lower(bytes)}};
}

}  // namespace scrutineer::stores::etcd
