// Answers the calls of the patched clients in a search.
//
// The state is our copy of the keys, and the watches. To run a call, we restore the keys on a
// server, and read back those that it has written.
//
// The answer to hello has "redis":{"lease":KEY,"protects":KEY,"epoch":SECONDS}. With `lease` the
// view has `holder` and `ttl`, and otherwise each key. A call looks like
// {"type":"SET","args":["lock","n1","NX"]}. Bytes that are not UTF-8, or that begin with "hex:",
// are written as "hex:" and their digits. A call may have these further members:
//
//   server, db, protocol   the address, the database, and the version of RESP; by default 0 and 2
//   script                 the text for EVAL or SCRIPT LOAD, which `args` leaves out
//   commands               with the type EXEC: the calls of a whole transaction
//   watch                  "OWNER TOKEN": the watch that a WATCH begins, or an EXEC or UNWATCH
//                          ends. It replaces the owner's last watch, unless the call has `extends`
//   rounds                 -1, 0 or 1: TTL rounds down, is exact, or rounds up. TTL needs it
//   grant                  for fencing: the greatest `grant` that a reply has given the node
//
// A reply of the type `Reply` has the server's bytes in `resp`, and their `value` for traces. One
// of the type `Refused` has `what` and `advice`, or a `key` whose `ttl` in milliseconds does not
// fit the ticks. The node turns it into `unsupported`.
#pragma once

#include "programs/stores/redis/server.h"

namespace scrutineer::redis {

class Calls {
 public:
  /// The pool must outlive this object. Without `is_search`, the calls come from a stored
  /// simulation, which may read the date.
  Calls(Pool& pool, const Setup& setup, bool is_search)
      : keyspace(setup), pool_(pool), is_search_(is_search) {}

  /// See `Store::take`.
  [[nodiscard]] nlohmann::json take(const nlohmann::json& request);

  Keyspace keyspace;

 private:
  // A watch exists only until one of its keys is written. Versions would make the states endless.
  struct Watch {
    std::string token;  // It distinguishes a late call from those of the owner's present watch.
    std::set<std::string> keys;
  };

  [[nodiscard]] nlohmann::json serve(const std::string& node, const nlohmann::json& body,
                                     nlohmann::json& answer);
  [[nodiscard]] nlohmann::json run(const Keyspace::Call& call, const nlohmann::json& body,
                                   nlohmann::json& answer);
  [[nodiscard]] Value reply_of(Server& server, const std::vector<Words>& commands,
                               const nlohmann::json& body) const;
  void break_watches(const Keys& written);

  Pool& pool_;
  bool is_search_;
  Milliseconds now_ = 0;  // The clock of a search stands still.
  std::string address_;
  std::map<std::string, Watch> watches_;  // The key names a node, and a thread or connection.
};

}  // namespace scrutineer::redis
