// Our copy of the keys, and what properties see of them: the holder of the lease, and fencing.
//
// For fencing, each new value of the lease is a grant with a number. A reply to the holder has the
// number of its grant, and each call has the latest number that its sender knows. A write counts
// for that grant, unless it carries a token. The tokens come from the user's code: if every call
// that wins the lease raises some counter, we take the values of that counter for tokens.
#pragma once

#include <cstdint>
#include <map>
#include <set>

#include "model/servers.h"
#include "programs/stores/redis/resp.h"
#include "programs/stores/store.h"

namespace scrutineer::redis {

using Milliseconds = std::int64_t;

struct Key {
  std::string type;  // The type "none" says that the key is gone.
  Words parts = {};  // The command that creates the type takes these words.
  std::optional<Milliseconds> left = {};
  std::int64_t ttl_max = 0;     // In a search, the command TTL shows no more than this.
  ServerId writer = no_server;  // Only a key that may be the lease has one.
};
/// A key has a name and the number of a database.
using Keys = std::map<std::pair<std::string, int>, Key>;

/// The adapter's options.
struct Setup {
  /// With this option, the view has `holder` and `ttl`, and not each key. The name "" stands for
  /// the first key that has a ttl.
  std::optional<std::string> lease;
  std::optional<std::string> protects;
  Milliseconds epoch = 0, tick = 0;
};

class Keyspace {
 public:
  struct Call {
    ServerId node;
    int grant;  // The node had heard of this grant.
    const std::vector<Words>& commands;
    bool may_read_lease = false;  // It runs a script whose text is not among the commands.
  };
  struct Outcome {
    bool renews = false;
    int grant = 0;                   // The reply tells its node that it holds this grant.
    std::optional<bool> write = {};  // If the call names the protected key: has it written it?
  };

  explicit Keyspace(Setup options) : setup(std::move(options)) {}

  /// Takes the keys that a call has written.
  Outcome apply(const Call& call, const Keys& written);
  /// Removes the keys that have less than `least` left after this time, and returns them.
  Keys pass(Milliseconds time, Milliseconds least);

  [[nodiscard]] ServerId holder() const;
  [[nodiscard]] stores::Grant grant() const;
  [[nodiscard]] nlohmann::json view() const;
  [[nodiscard]] nlohmann::json state() const;

  const Setup setup;
  Keys keys;

 private:
  using Counters = std::map<std::string, int>;

  [[nodiscard]] bool may_be_lease(const Keys::value_type& entry) const;
  [[nodiscard]] const Key* lease() const;
  [[nodiscard]] Counters counters() const;
  void note_tokens(const Counters& before, ServerId winner);
  [[nodiscard]] int grant_of_write(const Call& call) const;

  int term_ = 0, write_term_ = 0;
  // For each counter, this lists the value and the holder of every grant.
  std::map<std::string, std::vector<std::pair<int, ServerId>>> tokens_;
};

/// Says whether a word of the commands is this name, or one of their scripts contains it.
[[nodiscard]] bool names_key(const std::vector<Words>& commands, const std::string& name);

}  // namespace scrutineer::redis
