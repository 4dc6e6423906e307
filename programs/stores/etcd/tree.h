// The data of etcd's version 2, which is a tree of keys. It shares nothing with version 3.
#pragma once

#include <nlohmann/json.hpp>

#include "programs/stores/http.h"

namespace scrutineer::stores::etcd {

class Tree {
 public:
  /// A request below /v2/keys, with the parameters of its query and of its form.
  struct Request {
    /// Throws kit::Refusal for what we do not play.
    explicit Request(const http::Request& sent);

    [[nodiscard]] bool has(const char* name) const { return options.contains(name); }
    [[nodiscard]] std::string text(const char* name) const;
    [[nodiscard]] bool is_on(const char* name) const;
    /// Says whether the request waits for an event.
    [[nodiscard]] bool watches() const { return method == "GET" && is_on("wait"); }

    std::string method, key;
    http::Request::Pairs options;
  };

  struct Reply {
    int status;
    nlohmann::json body;
  };

  struct Node {
    std::optional<std::string> value = {};  // A folder has none.
    std::int64_t created = 0, modified = 0;
    std::int64_t first_written = 0;  // Unlike `created`, this survives a plain write.
    ServerId writer = no_server;
    std::optional<Time> end = {};
  };

  /// The clock starts at this Unix time.
  explicit Tree(Time epoch) : epoch_(epoch) {}

  /// REQUIRES: the request does not watch.
  [[nodiscard]] Reply serve(Request request, ServerId node);
  /// Returns the error of a server that has given up on a request.
  [[nodiscard]] static Reply timeout();
  /// Returns the first event of a watch from this index on, or null.
  [[nodiscard]] nlohmann::json event_for(const Request& watch, std::int64_t from) const;
  void advance(Time now);

  std::map<std::string, Node> nodes = {{"/", {}}};
  std::int64_t index = 3;  // A new server has written three keys of its own.

 private:
  [[nodiscard]] nlohmann::json shown(const std::string& key, int depth = 0) const;
  [[nodiscard]] bool passes_condition(const Request& request) const;
  [[nodiscard]] nlohmann::json put(const Request& request, ServerId writer);
  [[nodiscard]] nlohmann::json erase(const Request& request);
  nlohmann::json remove(const std::string& key, const char* action);

  Time epoch_, now_{};
  std::vector<nlohmann::json> events_;
};

}  // namespace scrutineer::stores::etcd
