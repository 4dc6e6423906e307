// The interface of the stores that Scrutineer plays for all languages. Begin reading here.
//
// A store knows no language and no fault. It has two ways in, which act on the same data:
//
// - A simulation runs the user's whole client, and hands the store that client's bytes, one whole
//   request at a time. `programs/simulation` decides when they arrive, and whether they do.
// - Bytes never repeat, so a search could not end. It runs patched clients, whose calls are small
//   JSON objects, and it keeps a copy of the store for each state (`party.h`).
#pragma once

#include <chrono>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "model/servers.h"

namespace scrutineer::stores {

using Time = std::chrono::microseconds;
/// No two connections of one run have the same number.
using ConnectionId = int;

/// Describes the first whole request among the bytes that a client has written.
struct Frame {
  std::size_t size = 0;
  /// The request only sets up its connection, as a login does. It shares `max_delay` with the dial
  /// and the first real call.
  bool is_greeting = false;
  bool gets_reply = true;
};

struct Call {
  ConnectionId connection = 0;
  ServerId node = no_server;
  std::string_view address;  // The client has dialled this, as in "redis:6379".
  std::string_view bytes;    // This is one whole request.
  int grant = 0;             // The node had received this `Output::grant` when it sent the request.
  /// Answer with the server's own error, such as READONLY or 429, and change nothing. A request
  /// that the real server never rejects is served as usual.
  bool is_rejected = false;
  /// The request may stop half way, so that others overtake it. It goes on at `next_timer`.
  bool may_stall = false;
  Time stall_time = {};  // Its stalls last this long in all.
};

/// A reply, or an event that the store sends by itself.
struct Output {
  ConnectionId connection = 0;
  std::string bytes = {};
  std::string label = {};  // A trace shows this, as in "OK". Only `Options::explains` needs it.
  bool closes = false;     // The store then closes the connection, and has forgotten it.
  int grant = 0;           // For fencing: the reply tells its node that it holds this grant.
  Time waited = {};        // The reply has waited this long, as for a lock.
};

/// What the store has done since the caller last cleared this.
struct Effects {
  std::vector<Output> outputs;
  std::vector<std::string> notes;  // Traces show these lines. Only `Options::explains` needs them.
  /// The keys, objects or tables that were written. All that ends with a session has one name.
  std::vector<std::string> written;
  bool is_work = false;    // The store knows the grant's record, and the call has written another.
  bool is_repeat = false;  // The call has renewed the grant with the same old time as before.
  bool has_rejected = false;  // A call has got the error that `Call::is_rejected` asks for.
};

/// Who may lead, as far as the store can tell.
struct Grant {
  ServerId holder = no_server;    // This node's call has written the grant.
  std::optional<Time> left = {};  // The grant's record states an end.
  ServerSet sessions = {};        // A session of each of these nodes holds or awaits the grant.
  bool is_ambiguous = false;      // Several keys or locks could be the lease.
  std::string name = {};          // If set, each request about the grant's record has this text.
  std::string identity = {};      // If set, the record calls its holder by this name.
};

/// What may happen to a store without a call of any node.
enum class Change : std::uint8_t {
  deletion,    // Somebody deletes the grant's record, or revokes its session.
  compaction,  // The history of changes is dropped.
  failover,    // A replica takes over, and lacks the writes from the last grant on.
};

struct Options {
  enum class Use : std::uint8_t {
    search,
    ticks,    // The calls of a search, in a stored simulation. Its states need not repeat.
    sockets,  // Only this use has connections, and only the other two have `take`.
  };

  Use use = Use::search;
  std::string hello = {};     // The request `hello` has the values of the settings.
  std::string greeting = {};  // The program's answer describes the store in a member of its name.
  Time tick = std::chrono::seconds(1);
  bool explains = false;  // A search always writes its notes, since it keeps its answers.
};

/// One store, from its start on. Not thread-safe. The functions throw kit::Refusal.
class Store {
 public:
  Store() = default;
  Store& operator=(const Store&) = delete;
  virtual ~Store() = default;

  /// Returns what properties see. Times are in ticks, rounded up.
  [[nodiscard]] virtual nlohmann::json view() = 0;
  /// Only a simulation with sockets asks for it.
  [[nodiscard]] virtual Grant grant() = 0;

  // ---- a search

  /// Takes the request `start`, `tick` or `deliver` (`docs/wire.md`), and returns the whole answer.
  /// Equal values of its member `state` must mean that two stores behave alike.
  [[nodiscard]] virtual nlohmann::json take(const nlohmann::json& request) = 0;
  /// A search keeps a copy for each state, and copies it on several threads at once.
  [[nodiscard]] virtual std::unique_ptr<Store> copy() const = 0;

  // ---- a simulation

  /// Returns nothing until the first request is complete. Refuses bytes of another protocol.
  [[nodiscard]] virtual std::optional<Frame> frame_of(std::string_view written) const = 0;
  /// Returns what a trace shows of a whole request, such as "SET lock n1 NX PX 15000".
  [[nodiscard]] virtual std::string label_of(ConnectionId connection,
                                             std::string_view request) const = 0;
  /// The first call of a connection opens it. A reply may come later, as after a wait for a lock.
  virtual void serve(const Call& call) = 0;
  /// The connection has ended, and so does what belongs to it. It may have had no call.
  virtual void close(ConnectionId connection) = 0;
  /// Keeps the data, and forgets all connections and whatever else the real server forgets.
  virtual void restart() = 0;
  /// Returns false, and does nothing, if this store never has such a change, or has nothing to
  /// lose.
  virtual bool change(Change /*change*/) { return false; }
  /// Moves the clock on, to this time since the start. REQUIRES: it is not beyond `next_timer`.
  virtual void advance(Time now) = 0;
  /// Returns when the store next sends something by itself, or when its holder may change.
  [[nodiscard]] virtual std::optional<Time> next_timer() = 0;

  Effects effects;

 protected:
  Store(const Store&) = default;
};

/// What all stores of one program share, such as a real server. The class is thread-safe.
class Provider {
 public:
  Provider() = default;
  Provider(const Provider&) = delete;
  Provider& operator=(const Provider&) = delete;
  virtual ~Provider() = default;

  /// Returns an empty store, which must not outlive this object. Throws kit::Refusal if the options
  /// are wrong, or a server is missing.
  [[nodiscard]] virtual std::unique_ptr<Store> start(const Options& options) = 0;

  /// These return what a report says about the store.
  [[nodiscard]] virtual std::vector<std::string> assumptions(const Options& options) = 0;
  [[nodiscard]] virtual std::vector<std::string> warnings(const Options& /*options*/) { return {}; }
  /// Returns a sentence for each call that has failed each time under the settings of this `hello`,
  /// or under all settings if it is empty.
  [[nodiscard]] virtual std::vector<std::string> failing_calls(const std::string& /*hello*/) {
    return {};
  }
  /// Sees each answer of a node in a search, which may name the line of such a call.
  virtual void read_answer(std::string_view /*line*/) {}
};

/// `name` is a row of `store_list.cpp`. Paths in the options begin at `folder`.
[[nodiscard]] std::unique_ptr<Provider> provider_of(std::string_view name,
                                                    const std::filesystem::path& folder);

}  // namespace scrutineer::stores
