// The data of etcd's version 3: keys with revisions, leases, and a history for watches.
//
// Requests and responses are etcd's own messages (`messages.cpp` lists them) as JSON objects. Keys
// and values are strings with any bytes, and the value of an enumeration is its name.
#pragma once

#include <map>
#include <stdexcept>

#include "programs/stores/etcd/fencing.h"
#include "programs/stores/store.h"
#include "programs/wire/reading.h"

namespace scrutineer::stores::etcd {

using nlohmann::json;
using node::member_of;
using Number = std::int64_t;

/// Returns 0 if the message lacks the member.
[[nodiscard]] Number number_in(const json& message, const char* name);

/// One of the server's errors. Its text lacks the prefix "etcdserver: ".
struct Error : std::runtime_error {
  /// These are the codes of gRPC.
  enum Code : std::uint8_t {
    invalid_argument = 3,
    not_found = 5,
    failed_precondition = 9,
    out_of_range = 11,
    unavailable = 14,
  };

  Error(Code its_code, const char* text) : std::runtime_error(text), code(its_code) {}
  Code code;
};

/// A single key or, with an end, the half-open range from the key to that end.
struct Span {
  std::string key, end;

  [[nodiscard]] static Span of(const json& request);
  [[nodiscard]] bool is_open_ended() const { return end.size() == 1 && end[0] == '\0'; }
  [[nodiscard]] bool has(const std::string& one) const {
    return end.empty() ? one == key : one >= key && (one < end || is_open_ended());
  }
};

/// The state of a key after one revision. A deletion has only `key` and `modified`.
struct Entry {
  std::string key = {}, value = {};
  Number created = 0, modified = 0, version = 0, lease = 0;

  [[nodiscard]] bool exists() const { return version > 0; }
  [[nodiscard]] json message() const;
};

struct Lease {
  ServerId node;  // This node has asked for the lease.
  Number ttl;
  Time end;
};

/// Says whether any branch of a request of this method puts or deletes, or changes the leases.
[[nodiscard]] bool may_write(std::string_view method, const json& request);

class Keys {
 public:
  /// `method` is Range, Put, DeleteRange, Txn, Compact, or a name that begins with Lease. The node
  /// has heard of `grant`. The response lacks its header. Throws Error, and then changes nothing.
  [[nodiscard]] json serve(std::string_view method, const json& request, ServerId node, int grant);
  /// Returns the events of a WatchCreateRequest from this revision on.
  [[nodiscard]] json events(const json& watch, Number from) const;
  /// Ends a lease as soon as its time is over. etcd may take half a second more, but no client can
  /// count on that. Leases that end together do so in the order of their ids.
  void advance(Time to);
  void restart();

  [[nodiscard]] Number revision() const { return history.empty() ? 1 : history.back().modified; }
  [[nodiscard]] std::vector<std::string> keys_of(Number lease) const;

  /// All changes in order. A compaction only forbids the reads below its revision.
  std::vector<Entry> history;
  Number compacted = -1;
  std::map<std::string, Entry> live;
  std::map<Number, Lease> leases;
  std::map<ServerId, int> granted;  // Each node has got so many leases.
  Fence fence;
  Time now{};

 private:
  [[nodiscard]] std::vector<Entry> in(const Span& span, Number at = 0) const;
  void record(Entry entry);

  [[nodiscard]] json transact(json operation, ServerId node, int grant);
  [[nodiscard]] bool holds(const json& comparison) const;
  void choose_branches(json& operation, std::vector<const json*>& chosen) const;
  void require_lease(Number id) const;
  void require_readable(Number at) const;
  [[nodiscard]] json run(const json& operation, Number next);
  [[nodiscard]] json range(const json& request) const;
  [[nodiscard]] json put(const json& request, Number next);

  [[nodiscard]] json grant_lease(Number id, Number ttl, ServerId node);
  void revoke(Number id);
};

}  // namespace scrutineer::stores::etcd
