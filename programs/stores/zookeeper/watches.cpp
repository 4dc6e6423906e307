#include "programs/stores/zookeeper/watches.h"

#include <algorithm>

namespace scrutineer::stores::zookeeper {

using Type = Event::Type;

// Only `exists` can wait for a znode to appear.
void Watches::add_for_read(const Request& request, Error error) {
  if (!request.watches || (error != Error::none && request.op != Op::exists)) return;
  kinds_[request.path] |=
      request.op == Op::exists || request.op == Op::get_data ? of_data : of_children;
}

Error Watches::serve(const Request& request) {
  if (request.op == Op::add_watch) {
    kinds_[request.path] |= request.mode == 0 ? persistent : recursive;
    return Error::none;
  }
  constexpr std::array kinds_of_mode = {0U, of_children, of_data, ~0U, persistent, recursive};
  const auto mode = static_cast<std::size_t>(request.mode);
  const unsigned kinds = mode < kinds_of_mode.size() ? kinds_of_mode.at(mode) : 0;
  const auto found = kinds_.find(request.path);
  if (found == kinds_.end() || (found->second & kinds) == 0) return Error::no_watcher;
  if (request.op == Op::remove_watches) drop(request.path, kinds);
  return Error::none;
}

// A persistent watch does not learn what has happened while its client was away.
std::vector<Event> Watches::restore(const Request& request, const Tree& tree) {
  const auto& [data, absent, children, lasting, recursing] = request.old_watches;
  std::vector<Event> missed;
  const auto renew = [&](const std::string& path, unsigned kind, std::int64_t Znode::* last_write,
                         Type change) {
    const Znode* const znode = tree.find(path);
    if (znode != nullptr && znode->*last_write <= request.seen_zxid)
      kinds_[path] |= kind;
    else
      missed.push_back({znode == nullptr ? Type::deleted : change, path});
  };
  for (const std::string& path : data) renew(path, of_data, &Znode::mzxid, Type::data_changed);
  for (const std::string& path : absent) {
    if (tree.find(path) == nullptr)
      kinds_[path] |= of_data;
    else
      missed.push_back({Type::created, path});
  }
  for (const std::string& path : children)
    renew(path, of_children, &Znode::pzxid, Type::children_changed);
  for (const std::string& path : lasting) kinds_[path] |= persistent;
  for (const std::string& path : recursing) kinds_[path] |= recursive;
  return missed;
}

bool Watches::take(const Event& event) {
  const bool is_of_children = event.type == Type::children_changed;
  const unsigned once = is_of_children                ? of_children
                        : event.type == Type::deleted ? of_children | of_data
                                                      : of_data;
  const bool fires = std::ranges::any_of(kinds_, [&](const auto& one) {
    return (one.first == event.path && (one.second & (once | persistent)) != 0) ||
           (!is_of_children && (one.second & recursive) != 0 && is_within(event.path, one.first));
  });
  drop(event.path, once);
  return fires;
}

void Watches::drop(const std::string& path, unsigned kinds) {
  const auto found = kinds_.find(path);
  if (found != kinds_.end() && (found->second &= ~kinds) == 0) kinds_.erase(found);
}

}  // namespace scrutineer::stores::zookeeper
