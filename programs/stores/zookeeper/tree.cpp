#include "programs/stores/zookeeper/tree.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

namespace scrutineer::stores::zookeeper {
namespace {

constexpr std::array built_in_paths = {"/", "/zookeeper", "/zookeeper/quota", "/zookeeper/config"};

bool is_valid(const std::string& path) {
  static const RE2 flaw(R"(^[^/]|./$|//|/\.\.?(/|$)|[\x00-\x1f\x7f])", RE2::Latin1);
  return !path.empty() && !RE2::PartialMatch(path, flaw);
}

std::string acl_for_anyone(int permissions) {
  return Writer().int32(1).int32(permissions).text("world").text("anyone").bytes;
}

// Returns where Java's HashSet keeps an ASCII name, if it has had up to `most` members.
std::uint32_t bucket_of(const std::string& name, int most) {
  std::uint32_t hash = 0, buckets = 8;
  for (const char one : name) hash = 31 * hash + static_cast<unsigned char>(one);
  while (static_cast<std::uint32_t>(most) > buckets / 4 * 3) buckets *= 2;
  return (hash ^ hash >> 16U) % buckets;
}

}  // namespace

std::string parent_of(const std::string& path) {
  return path.substr(0, std::max<std::size_t>(path.rfind('/'), 1));
}

bool is_within(std::string_view path, std::string_view top) {
  return path.starts_with(top) && (top == "/" || path == top || path[top.size()] == '/');
}

// Clients see a cversion that counts both the creations and the deletions of children.
std::string Znode::stat() const {
  Writer out;
  out.int64(czxid).int64(mzxid).int64(ctime).int64(mtime);
  out.int32(version).int32(2 * creations - children).int32(acl_version).int64(owner);
  return out.int32(data ? std::ssize(*data) : 0).int32(children).int64(pzxid).bytes;
}

Tree::Tree() {
  constexpr int may_read = 1, may_do_all = 31;
  for (const char* const path : built_in_paths) {
    Znode& made = znodes[path] = {.acl = acl_for_anyone(may_do_all)};
    if (znodes.size() > 1) made.rank = znodes.at(parent_of(path)).children++;
  }
  Znode& config = znodes.at("/zookeeper/config");
  std::tie(config.acl, config.acl_version) = std::pair(acl_for_anyone(may_read), -1);
}

const Znode* Tree::find(const std::string& path) const {
  const auto found = znodes.find(path);
  return found == znodes.end() ? nullptr : &found->second;
}

// A sorted list would hide the mistake of taking the first child for the oldest. So the names have
// the order of the real server's hash table.
std::vector<std::string> Tree::children_of(const std::string& path) const {
  std::map<std::pair<std::uint32_t, std::int32_t>, std::string> ordered;
  for (const auto& [other, one] : znodes) {
    if (other == "/" || parent_of(other) != path) continue;
    const std::string name = other.substr(other.rfind('/') + 1);
    ordered[{bucket_of(name, znodes.at(path).most_children), one.rank}] = name;
  }
  std::vector<std::string> names;
  for (auto& [place, name] : ordered) names.push_back(std::move(name));
  return names;
}

std::vector<std::string> Tree::ephemerals_of(SessionId session) const {
  std::vector<std::string> paths;
  for (const auto& [path, one] : znodes) {
    if (one.owner == session) paths.push_back(path);
  }
  return paths;
}

std::vector<std::string> Tree::empty_containers() const {
  std::vector<std::string> paths;
  for (const auto& [path, one] : znodes) {
    if (one.is_container && one.creations > 0 && one.children == 0) paths.push_back(path);
  }
  return paths;
}

Result Tree::read(const Request& request, SessionId session) const {
  const std::string& path = request.path;
  Writer out;
  if (request.op == Op::sync) return {{}, out.text(path).bytes};
  if (request.op == Op::get_ephemerals) {
    std::vector<std::string> paths = ephemerals_of(session);
    std::erase_if(paths, [&](const std::string& one) { return !one.starts_with(path); });
    return {{}, out.texts(paths).bytes};
  }
  const Znode* const znode = find(path);
  if (znode == nullptr) return {Error::no_node};
  if (request.op == Op::count_descendants) {
    const auto is_counted = [&](const auto& one) { return is_within(one.first, path); };
    return {{}, out.int32(std::ranges::count_if(znodes, is_counted) - 1).bytes};
  }
  if (request.op == Op::get_children || request.op == Op::get_children2) {
    const std::vector<std::string> names = children_of(path);
    out.texts(names).raw(request.op == Op::get_children2 ? znode->stat() : "");
    return {{}, out.bytes, fmt::format("[{}]", fmt::join(names, ", "))};
  }
  if (request.op == Op::get_data) out.buffer(znode->data);
  if (request.op == Op::get_acl) out.raw(znode->acl);
  return {{}, out.raw(znode->stat()).bytes};
}

Result Tree::write(const Request& request, SessionId session, std::int64_t unix_milliseconds) {
  ++zxid;
  if (request.op == Op::multi) return multi(request, session, unix_milliseconds);
  return request.creates() ? create(request, session, unix_milliseconds)
                           : change(request, unix_milliseconds);
}

void Tree::end_session(SessionId session) {
  ++zxid;
  for (const std::string& path : ephemerals_of(session)) remove(path);
}

void Tree::reap(const std::string& container) {
  ++zxid;
  remove(container);
}

// The order of the tests decides which error a request with several flaws gets.
Result Tree::create(const Request& request, SessionId session, std::int64_t time) {
  constexpr int container_mode = 4;  // The modes after it have a TTL, and another opcode.
  std::string path = request.path;
  if (request.mode < 0 || request.mode > container_mode || path.find('/') == path.npos)
    return {Error::bad_arguments};
  if (request.acl.empty()) return {Error::invalid_acl};
  const auto found = znodes.find(parent_of(path));
  if (found == znodes.end()) return {Error::no_node};
  Znode& parent = found->second;
  if (request.is_sequential()) path += fmt::format("{:010}", parent.creations);
  if (!is_valid(path)) return {Error::bad_arguments};
  if (znodes.contains(path)) return {Error::node_exists};
  if (parent.owner != 0) return {Error::ephemeral_parent};
  Znode& made = znodes[path] = {request.data, request.acl, request.is_ephemeral() ? session : 0,
                                request.is_sequential(), request.op == Op::create_container};
  made.czxid = made.mzxid = made.pzxid = parent.pzxid = zxid;
  made.ctime = made.mtime = time;
  made.rank = parent.creations++;
  parent.most_children = std::max(parent.most_children, ++parent.children);
  note(Event::Type::created, path);
  return {{}, Writer().text(path).raw(request.op == Op::create ? "" : made.stat()).bytes, path};
}

Result Tree::change(const Request& request, std::int64_t time) {
  const std::string& path = request.path;
  if (request.op == Op::remove
          ? path.find('/') == path.npos || std::ranges::count(built_in_paths, path) > 0
          : !is_valid(path))
    return {Error::bad_arguments};
  if (request.op == Op::set_acl && request.acl.empty()) return {Error::invalid_acl};
  if (!znodes.contains(path)) return {Error::no_node};
  Znode& znode = znodes.at(path);
  std::int32_t& version = request.op == Op::set_acl ? znode.acl_version : znode.version;
  if (request.version != -1 && request.version != version) return {Error::bad_version};
  if (request.op == Op::check) return {};
  if (request.op == Op::remove) {
    if (znode.children > 0) return {Error::not_empty};
    remove(path);
    return {};
  }
  ++version;
  if (request.op == Op::set_acl) {
    znode.acl = request.acl;
  } else {
    std::tie(znode.data, znode.mzxid, znode.mtime) = std::tie(request.data, zxid, time);
    note(Event::Type::data_changed, path);
  }
  return {{}, znode.stat()};
}

// A multi that fails has no error of its own. It lists one for each part.
Result Tree::multi(const Request& request, SessionId session, std::int64_t time) {
  const auto head = [](Writer& out, int op, Error error) -> Writer& {
    return out.int32(op).flag(false).int32(static_cast<int>(error));
  };
  const auto ended = [](Writer& out) { return out.int32(-1).flag(true).int32(-1).bytes; };
  Tree draft = *this;
  Writer out;
  for (const Request& part : request.parts) {
    const Result result =
        part.creates() ? draft.create(part, session, time) : draft.change(part, time);
    if (result.error == Error::none) {
      const Op op = part.op == Op::create_container ? Op::create2 : part.op;
      head(out, static_cast<int>(op), Error::none).raw(result.body);
      continue;
    }
    out = {};
    for (const Request& one : request.parts) {
      const Error error = &one < &part    ? Error::none
                          : &one == &part ? result.error
                                          : Error::not_tried;
      head(out, -1, error).int32(static_cast<int>(error));
    }
    return {{}, ended(out), label_of(result.error)};
  }
  *this = std::move(draft);
  return {{}, ended(out)};
}

void Tree::remove(const std::string& path) {
  note(Event::Type::deleted, path);
  Znode& parent = znodes.at(parent_of(path));
  --parent.children;
  parent.pzxid = zxid;
  znodes.erase(path);
}

void Tree::note(Event::Type type, const std::string& path) {
  const Znode& znode = znodes.at(path);
  const bool is_change = type == Event::Type::data_changed;
  events.push_back(
      {type, path, zxid, znode.owner == 0 && (is_change || !znode.data.value_or("").empty())});
  if (!is_change) events.push_back({Event::Type::children_changed, parent_of(path), zxid});
}

}  // namespace scrutineer::stores::zookeeper
