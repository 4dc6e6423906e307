// Reads from the server what a replay has left behind.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "programs/stores/postgres/replay.h"
#include "programs/stores/postgres/schemas.h"

namespace scrutineer::postgres {

/// The result of the last entry of a journal.
struct Outcome {
  Contents contents = {};                     // The journal is not shortened yet.
  std::map<std::string, Reply> replies = {};  // The statements of these connections have finished.
  std::string obstacle = {};                  // If set, we cannot play what has happened.
  bool has_departed = false;                  // The journal does not fit; see `Replay::run`.

  // ---- for `journal.h`

  bool has_rows = true;                    // No lock has kept us from reading the tables.
  std::vector<bool> is_open = {};          // The transaction of each entry may still be open.
  std::vector<Reply> replies_so_far = {};  // An entry that has not finished has an empty one.
  bool waits_with_snapshot = false;        // A statement that waits has already read a table.
  /// The locks of the open transactions, and the rows as each of them sees them.
  std::vector<Row> footprint = {};
};

/// The functions throw kit::Refusal if the server fails.
class Observation {
 public:
  /// The arguments must outlive this object. `contents` has the journal that the replay has run.
  Observation(Replay& replay, Connection& restorer, const Contents& contents, Milliseconds present);

  /// Reading a table would wait for such a lock.
  [[nodiscard]] bool is_table_locked() const { return has_table_lock("AccessExclusiveLock"); }
  /// Reads the rows, and the state of each transaction.
  void read(const Schema& schema);
  /// REQUIRES: `read` has run, and no table is locked.
  void add_footprint(const Schema& schema);
  /// Reads the sessions, which releases their locks. REQUIRES: `read` has run.
  [[nodiscard]] Outcome finish(const Schema& schema) &&;

  Outcome outcome;

 private:
  struct Lock {
    std::string connection, type, mode, object;
    bool is_granted = false;
    auto operator<=>(const Lock&) const = default;
  };
  using Settings = std::map<std::string, std::string>;

  [[nodiscard]] bool has_table_lock(std::string_view mode) const;
  [[nodiscard]] bool is_last(const std::optional<Replay::Finished>& finished) const;
  [[nodiscard]] Activity activity_of(const std::string& connection, Replay::Player& player);
  [[nodiscard]] bool is_in_cycle(const std::string& connection);
  [[nodiscard]] Session session_of(const std::string& connection, const Schema& schema);
  void read_settings(const Replay::Player& player, Session& session);
  void refuse_unplayed_timeouts(const Settings& settings);

  Replay& replay_;
  Connection& restorer_;
  const Contents& before_;
  const Milliseconds present_;
  std::set<Lock> locks_;
  bool has_read_ = false;
};

}  // namespace scrutineer::postgres
