// Answers the calls of the patched clients in a search. `docs/wire.md` has their form.
//
// The state is our copy of the keys, and the watches. To run a call, we restore the keys on a
// server, and read back those that it has written.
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
