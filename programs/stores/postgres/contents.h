// All that a database holds at one moment, in a form from which the server can be restored.
//
// Rows and session locks can be read and written back, but an open transaction cannot. So while one
// is open, the contents are an earlier *snapshot* and a *journal* of what has happened since.
// `journal.h` keeps that journal short.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "programs/stores/postgres/statements.h"

namespace scrutineer::postgres {

/// What a session keeps between its transactions.
struct Session {
  struct Lock {
    std::string key;  // These are the arguments of pg_advisory_lock, such as "7" or "1, 2".
    bool is_shared = false;
    int times = 1;
    auto operator<=>(const Lock&) const = default;
  };
  std::vector<Lock> locks = {};
  std::map<std::string, std::string> settings = {};
  std::vector<std::string> prepared = {};  // These are its PREPARE statements.
  bool operator==(const Session&) const = default;
};

/// The keys are qualified names. A table without rows is absent, and the rows are sorted.
using Tables = std::map<std::string, std::vector<Row>>;
/// Each sequence has the value before the one that it gives next.
using Sequences = std::map<std::string, std::int64_t>;

struct Snapshot {
  std::uint64_t schema = 0;  // This is the hash of the catalog (`schemas.h`).
  Tables tables = {};
  std::map<std::string, Session> sessions = {};  // The key is a connection, such as "n1 c1".
  bool operator==(const Snapshot&) const = default;
};

/// Where a statement stops, so that others can overtake it (`stalls.h`).
enum class Stall : std::uint8_t { none, before_write, before_commit };

struct Entry {
  /// `resume` lets a statement go on that has stalled.
  enum class Kind : std::uint8_t { statement, cancel, close, resume };
  Kind kind = Kind::statement;
  std::string connection = {};
  Statement statement = {};
  Error error = {};  // The statement that a cancel ends gets this error.
  Milliseconds from_now = 0;
  Sequences sequences = {};  // The entry has advanced these sequences from these values.
  Stall stall = Stall::none;
  bool operator==(const Entry&) const = default;
};

/// A connection that is in a transaction, or whose statement waits for a lock or has stalled.
struct Activity {
  Connection::Status status = Connection::Status::busy;
  bool holds_locks = false;  // It holds a lock that could keep a writer waiting.
  bool is_deadlocked = false;
  Stall stall = Stall::none;
  std::string isolation = {};
  /// Each limit is 0 if the session has none.
  Milliseconds statement_timeout = 0, lock_timeout = 0, idle_timeout = 0;
  bool operator==(const Activity&) const = default;
  [[nodiscard]] bool waits() const { return status == Connection::Status::busy; }
};

struct Contents {
  Snapshot base = {};
  std::vector<Entry> journal = {};
  Sequences sequences = {};

  // ---- these members follow from the ones above

  /// The rows are the committed ones. A session is as it was before its open transaction.
  Snapshot latest = {};
  std::map<std::string, Activity> activities = {};
  std::vector<std::pair<std::string, std::string>> advisory_locks = {};  // (key, connection)
  std::size_t ended_entries = 0;  // The transactions of this many entries are over.

  bool operator==(const Contents&) const = default;

  /// Returns null if the connection is idle.
  [[nodiscard]] const Activity* activity_of(const std::string& connection) const;
  [[nodiscard]] bool holds_locks(const std::string& connection) const;
  [[nodiscard]] bool knows(const std::string& connection) const;
  /// REQUIRES: no connection has the new name.
  void rename(const std::string& connection, const std::string& name);
};

using TimeVisitor = FunctionRef<void(Milliseconds&)>;
/// A visitor may change the times, but not their order.
void for_each_time(std::vector<Row>& rows, TimeVisitor visit);
void for_each_time(Entry& entry, TimeVisitor visit);
void for_each_time(Contents& contents, TimeVisitor visit);

/// Equal JSON means equal values.
void to_json(nlohmann::json& json, const Entry& entry);
void to_json(nlohmann::json& json, const Contents& contents);

/// Returns a table's name as a user writes it.
[[nodiscard]] std::string short_name_of(const std::string& qualified);

}  // namespace scrutineer::postgres
