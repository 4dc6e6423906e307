// Tells from the nodes' calls whether they write anything beside their lease, such as a second key
// or table. Only then does a report have to say that `fencing` is off.
#pragma once

#include <atomic>
#include <cstddef>
#include <mutex>
#include <set>
#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "programs/wire/language.h"
#include "programs/wire/wire.h"

namespace scrutineer::node {

/// The class is thread-safe.
class StoreWrites {
 public:
  /// Reads the calls to the store among these lines of requests.
  void read(std::string_view requests);
  /// Notes what a store with sockets has written (`stores::Effects::written`).
  void note(const std::vector<std::string>& targets);
  /// A call of an unknown form may write anything.
  [[nodiscard]] bool may_go_beyond_lease() const { return may_go_beyond_lease_; }

 private:
  std::atomic<bool> may_go_beyond_lease_ = false;
  std::mutex mutex_;
  std::unordered_set<std::size_t> known_calls_;  // These are hashes.
  std::set<std::string> targets_;
};

/// Says that `fencing` is off, and how this kind of program switches it on.
[[nodiscard]] std::string unchecked_fencing_text(const Environment& environment, const Code& code);

}  // namespace scrutineer::node
