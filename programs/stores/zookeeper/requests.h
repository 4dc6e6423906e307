// Decodes the requests of ZooKeeper's clients, and words them for traces.
#pragma once

#include <array>

#include "programs/stores/store.h"
#include "programs/stores/zookeeper/jute.h"

namespace scrutineer::stores::zookeeper {

/// These are the protocol's opcodes. The first request of a connection has none.
enum class Op : std::int32_t {
  close_session = -11,
  connect = 0,
  create = 1,
  remove = 2,
  exists = 3,
  get_data = 4,
  set_data = 5,
  get_acl = 6,
  set_acl = 7,
  get_children = 8,
  sync = 9,
  ping = 11,
  get_children2 = 12,
  check = 13,
  multi = 14,
  create2 = 15,
  check_watches = 17,
  remove_watches = 18,
  create_container = 19,
  auth = 100,
  set_watches = 101,
  get_ephemerals = 103,
  count_descendants = 104,
  set_watches2 = 105,
  add_watch = 106,
};

/// A request fails with one of these codes.
enum class Error : std::int32_t {
  none = 0,
  not_tried = -2,  // An earlier part of a multi has failed.
  unimplemented = -6,
  bad_arguments = -8,
  no_node = -101,
  bad_version = -103,
  ephemeral_parent = -108,
  node_exists = -110,
  not_empty = -111,
  invalid_acl = -114,
  no_watcher = -121,
};

struct Request {
  Op op = Op::connect;
  std::int32_t xid = 0;  // The reply repeats this number.
  std::string path = {};
  std::optional<std::string> data = {};  // In a connect, this is the session's password.
  std::string acl = {};                  // The list stays encoded. It is empty if it has no entry.
  std::int32_t version = -1;             // With -1, any version fits.
  std::int32_t mode = 0;                 // A create has flags here, and a watch its kind.
  bool watches = false;
  std::vector<Request> parts = {};  // Only a multi has parts.

  std::int64_t seen_zxid = 0;  // A client that reconnects has seen the writes up to this one.
  /// These are its watches of data, existence and children, and the persistent and recursive ones.
  std::array<std::vector<std::string>, 5> old_watches = {};
  std::int64_t session = 0;  // With 0, a connect asks for a new session.
  std::chrono::milliseconds timeout = {};
  bool has_read_only_flag = false;  // Clients before 3.4 neither send nor expect that byte.

  [[nodiscard]] bool creates() const {
    return op == Op::create || op == Op::create2 || op == Op::create_container;
  }
  /// It may be a part of a multi.
  [[nodiscard]] bool is_part() const {
    return creates() || op == Op::remove || op == Op::set_data || op == Op::check;
  }
  [[nodiscard]] bool is_ephemeral() const { return op != Op::create_container && mode % 2 == 1; }
  [[nodiscard]] bool is_sequential() const { return mode == 2 || mode == 3; }
};

/// These throw kit::Refusal for another protocol, and for an opcode that the store does not play.
[[nodiscard]] std::optional<Frame> first_frame_in(std::string_view written);
[[nodiscard]] Request request_in(std::string_view frame);

[[nodiscard]] std::string label_of(const Request& request);
[[nodiscard]] std::string label_of(Error error);
/// Recipes put a random id into the names of their nodes. A trace shows `*` for it.
[[nodiscard]] std::string label_of_path(std::string path);

}  // namespace scrutineer::stores::zookeeper
