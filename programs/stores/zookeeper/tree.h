// ZooKeeper's tree of znodes. It knows sessions only as the numbers that own ephemeral znodes.
#pragma once

#include <map>

#include "programs/stores/zookeeper/requests.h"

namespace scrutineer::stores::zookeeper {

using SessionId = std::int64_t;

struct Znode {
  std::optional<std::string> data = "";
  std::string acl = {};
  SessionId owner = 0;  // Only an ephemeral znode has an owner.
  bool is_sequential = false;
  bool is_container = false;
  std::int64_t czxid = 0, mzxid = 0, pzxid = 0, ctime = 0, mtime = 0;
  std::int32_t version = 0, acl_version = 0;
  std::int32_t creations = 0;  // It has got this many children, and the next one gets this number.
  std::int32_t rank = 0;       // Its parent had got this many children before it.
  std::int32_t children = 0, most_children = 0;

  [[nodiscard]] std::string stat() const;
};

struct Event {
  enum class Type : std::uint8_t { created = 1, deleted, data_changed, children_changed };

  Type type;
  std::string path;
  std::int64_t zxid = -1;
  /// The write has stored or dropped data that outlast a session. A mere folder has no data.
  bool is_of_lasting_data = false;
};

/// The outcome of a request.
struct Result {
  Error error = Error::none;
  std::string body = {};
  std::string label = {};  // If this is empty, a trace shows the name of `error`.
};

[[nodiscard]] std::string parent_of(const std::string& path);
/// Says whether `path` is `top` or lies below it.
[[nodiscard]] bool is_within(std::string_view path, std::string_view top);

class Tree {
 public:
  Tree();

  [[nodiscard]] const Znode* find(const std::string& path) const;
  [[nodiscard]] Result read(const Request& request, SessionId session) const;

  /// Each call of the following three is a transaction, and takes a zxid even if it fails.
  Result write(const Request& request, SessionId session, std::int64_t unix_milliseconds);
  void end_session(SessionId session);
  void reap(const std::string& container);

  /// Returns the containers that have had a child, and have none now.
  [[nodiscard]] std::vector<std::string> empty_containers() const;

  std::map<std::string, Znode> znodes;
  std::int64_t zxid = 0;
  std::vector<Event> events;  // The caller clears them.

 private:
  [[nodiscard]] std::vector<std::string> children_of(const std::string& path) const;
  [[nodiscard]] std::vector<std::string> ephemerals_of(SessionId session) const;
  Result create(const Request& request, SessionId session, std::int64_t time);
  Result change(const Request& request, std::int64_t time);
  Result multi(const Request& request, SessionId session, std::int64_t time);
  void remove(const std::string& path);
  void note(Event::Type type, const std::string& path);
};

}  // namespace scrutineer::stores::zookeeper
