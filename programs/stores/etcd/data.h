// All that etcd keeps, and what properties see of it.
#pragma once

#include "programs/stores/etcd/keys.h"
#include "programs/stores/etcd/tree.h"

namespace scrutineer::stores::etcd {

class Data {
 public:
  /// Throws nlohmann::json::exception if the options are malformed.
  explicit Data(const Options& options);

  /// Works as `Keys::serve`.
  [[nodiscard]] json serve(std::string_view method, const json& request, ServerId node, int grant);
  /// See `Store::take`.
  [[nodiscard]] json take(const json& request);
  void advance(Time now);
  [[nodiscard]] std::optional<Time> next_timer() const;

  [[nodiscard]] json view() const;
  [[nodiscard]] Grant grant() const;

  Keys keys;
  Tree tree;

 private:
  struct Holding {
    ServerId node = no_server;
    Time end{};
  };

  Data(const Options& options, const json& hello, const json& greeting);
  [[nodiscard]] Holding oldest_key_with_ttl() const;
  [[nodiscard]] Number ticks_until(Time end) const;
  [[nodiscard]] Number term() const;

  Time tick_;
  bool shows_sessions_;
  std::vector<std::string> nodes_;
  Number puts_per_term_;
  Number puts_ = 0;  // So many revisions have a put.
  // So many leases were revoked in this tick, and would have expired within a tick. Their remaining
  // time alone would not tell a property which of the two has happened.
  int revoked_ = 0;
};

}  // namespace scrutineer::stores::etcd
