#include "programs/stores/etcd/tree.h"

#include <fmt/chrono.h>
#include <fmt/ranges.h>

#include "model/kit/condition.h"

namespace scrutineer::stores::etcd {

using nlohmann::json;

namespace {

struct TreeError : std::runtime_error {
  TreeError(int its_code, const std::string& cause) : std::runtime_error(cause), code(its_code) {}

  [[nodiscard]] Tree::Reply reply(std::int64_t index) const {
    static const std::map<int, std::pair<int, const char*>> all = {
        {100, {404, "Key not found"}},
        {101, {412, "Compare failed"}},
        {102, {403, "Not a file"}},
        {104, {400, "Not a directory"}},
        {105, {412, "Key already exists"}},
        {107, {403, "Root is read only"}},
        {108, {403, "Directory not empty"}},
        {202, {400, "The given TTL in POST form is not a number"}},
        {211, {400, "Value provided on refresh"}},
        {212, {400, "A TTL must be provided on refresh"}},
        {300, {500, "Raft Internal Error"}}};
    const auto [status, text] = all.at(code);
    return {status, {{"errorCode", code}, {"message", text}, {"cause", what()}, {"index", index}}};
  }

  int code;
};

bool is_below(const std::string& key, const std::string& folder) {
  return key != folder && key.starts_with(folder == "/" ? folder : folder + "/");
}

std::string folder_of(const std::string& key) {
  return key.substr(0, std::max<std::size_t>(key.rfind('/'), 1));
}

}  // namespace

Tree::Request::Request(const http::Request& sent)
    : method(sent.method),
      key(std::filesystem::path("/" + sent.path.substr(std::size("/v2/keys") - 1) + "/")
              .lexically_normal()),
      options(http::parameters_of(sent.body)) {
  key = key.substr(key.starts_with("//") ? 1 : 0);
  if (key.size() > 1) key.pop_back();
  options.insert(sent.query.begin(), sent.query.end());
  if (is_on("stream") || has("noValueOnSuccess") ||
      sent.header("content-type").starts_with("multipart") ||
      (method != "GET" && method != "PUT" && method != "POST" && method != "DELETE")) {
    throw kit::Refusal(fmt::format(
        "etcd cannot play this {} of {}; accepted: GET, PUT, POST and DELETE with a plain form, "
        "without `stream` or `noValueOnSuccess`",
        method, sent.path));
  }
}

std::string Tree::Request::text(const char* name) const {
  return has(name) ? options.find(name)->second : "";
}

bool Tree::Request::is_on(const char* name) const {
  const std::string given = text(name);
  return given == "1" || given.starts_with('t') || given.starts_with('T');
}

Tree::Reply Tree::timeout() { return TreeError(300, "etcdserver: request timed out").reply(0); }

Tree::Reply Tree::serve(Request request, ServerId node) try {
  if (request.method == "GET") {
    const int depth = request.is_on("recursive") ? std::numeric_limits<int>::max() : 1;
    return {200, {{"action", "get"}, {"node", shown(request.key, depth)}}};
  }
  if (request.method == "POST") {
    request.key = fmt::format("{}/{:020}", request.key == "/" ? "" : request.key, index + 1);
    request.options["prevExist"] = "false";
  }
  if (request.key == "/") throw TreeError(107, "/");
  json event = request.method == "DELETE" ? erase(request) : put(request, node);
  return {event.contains("prevNode") ? 200 : 201, std::move(event)};
} catch (const TreeError& error) {
  return error.reply(error.code < 200 ? index : 0);
}

json Tree::shown(const std::string& key, int depth) const {
  if (!nodes.contains(key)) {
    const std::string folder = folder_of(key);
    throw shown(folder).contains("dir") ? TreeError(100, key) : TreeError(104, folder);
  }
  const Node& node = nodes.at(key);
  json result = node.value ? json{{"value", *node.value}} : json{{"dir", true}};
  if (key != "/")
    result.update({{"key", key}, {"createdIndex", node.created}, {"modifiedIndex", node.modified}});
  if (node.end) {
    const std::int64_t date = (epoch_ + *node.end).count();
    result["expiration"] =
        fmt::format("{:%FT%T}.{:06}Z", fmt::gmtime(date / 1'000'000), date % 1'000'000);
    if (*node.end > now_)
      result["ttl"] = std::chrono::ceil<std::chrono::seconds>(*node.end - now_).count();
  }
  if (depth == 0 || node.value) return result;
  for (const auto& [one, unused] : nodes) {
    if (one != key && folder_of(one) == key && one[one.rfind('/') + 1] != '_')
      result["nodes"].push_back(shown(one, depth - 1));
  }
  return result;
}

// Returns false if the request has no condition, and throws if one fails.
bool Tree::passes_condition(const Request& request) const {
  const bool tests_index = request.has("prevIndex") && request.text("prevIndex") != "0";
  if (!tests_index && !request.has("prevValue")) return false;
  const json node = shown(request.key);
  if (node.contains("dir")) throw TreeError(102, request.key);
  std::vector<std::string> wrong;
  const auto test = [&](const char* name, const std::string& found) {
    if (request.text(name) != found)
      wrong.push_back(fmt::format("[{} != {}]", request.text(name), found));
  };
  if (request.has("prevValue")) test("prevValue", node.at("value"));
  if (tests_index) test("prevIndex", node.at("modifiedIndex").dump());
  if (!wrong.empty()) throw TreeError(101, fmt::format("{}", fmt::join(wrong, " ")));
  return true;
}

json Tree::put(const Request& request, ServerId writer) {
  const std::string &key = request.key, ttl = request.text("ttl"), value = request.text("value");
  if (ttl.size() > 12 || ttl.find_first_not_of("0123456789") != std::string::npos)
    throw TreeError(202, R"(invalid value for "ttl")");
  if (request.is_on("refresh") && (!value.empty() || ttl.empty()))
    throw TreeError(value.empty() ? 212 : 211, key);
  const std::string action = request.has("prevExist") && !request.is_on("prevExist") ? "create"
                             : passes_condition(request) ? "compareAndSwap"
                             : request.has("prevExist")  ? "update"
                                                         : "set";
  const bool refreshes = request.is_on("refresh") && action != "create";
  const json old = nodes.contains(key) || refreshes || action == "update" ? shown(key) : json();
  if (!old.is_null() && action == "create") throw TreeError(105, key);
  if (old.contains("dir") && (action == "set" || !value.empty())) throw TreeError(102, key);
  for (std::string one = key; (one = folder_of(one)) != "/";) {
    if (nodes.contains(one) && nodes.at(one).value) throw TreeError(104, one);
  }
  ++index;
  for (std::string one = key; one != "/"; one = folder_of(one))
    nodes.try_emplace(one, Node{{}, index, index, index});
  Node& node = nodes.at(key);
  if (old.contains("dir") || request.is_on("dir"))
    node.value.reset();
  else if (!refreshes)
    node.value = value;
  if (action == "set") node.created = index;
  node.modified = index;
  node.writer = writer;
  node.end.reset();
  if (!ttl.empty()) node.end = now_ + std::chrono::seconds(std::stoll(ttl));
  json event = {{"action", action}, {"node", shown(key)}};
  if (!old.is_null()) event["prevNode"] = old;
  if (!refreshes) events_.push_back(event);
  return event;
}

json Tree::erase(const Request& request) {
  const char* const action = passes_condition(request) ? "compareAndDelete" : "delete";
  const json node = shown(request.key, 1);
  if (node.contains("dir") && !request.is_on("recursive") &&
      (node.contains("nodes") || !request.is_on("dir")))
    throw TreeError(request.is_on("dir") ? 108 : 102, request.key);
  return remove(request.key, action);
}

json Tree::remove(const std::string& key, const char* action) {
  const json old = shown(key);
  std::erase_if(nodes,
                [&](const auto& one) { return one.first == key || is_below(one.first, key); });
  json node = {{"key", key}, {"createdIndex", old.at("createdIndex")}, {"modifiedIndex", ++index}};
  if (old.contains("dir")) node["dir"] = true;
  return events_.emplace_back(json{{"action", action}, {"node", node}, {"prevNode", old}});
}

json Tree::event_for(const Request& watch, std::int64_t from) const {
  const auto first = std::partition_point(events_.begin(), events_.end(), [&](const json& one) {
    return one.at("node").at("modifiedIndex") < from;
  });
  const auto found = std::find_if(first, events_.end(), [&](const json& one) {
    const std::string key = one.at("node").at("key");
    return key == watch.key || (watch.is_on("recursive") && is_below(key, watch.key)) ||
           ((one.at("action") == "delete" || one.at("action") == "expire") &&
            is_below(watch.key, key));
  });
  return found == events_.end() ? json() : *found;
}

void Tree::advance(Time now) {
  now_ = now;
  for (auto next = nodes.begin(); next != nodes.end(); ++next) {
    if (!next->second.end || *next->second.end > now) continue;
    remove(std::string(next->first), "expire");
    next = nodes.begin();  // This is the root, which has no ttl.
  }
}

}  // namespace scrutineer::stores::etcd
