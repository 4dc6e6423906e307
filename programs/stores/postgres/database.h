// Puts the private server into any state, runs a journal on it, and reads the result.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "programs/stores/postgres/observation.h"
#include "programs/stores/postgres/scripts.h"

namespace scrutineer::postgres {

/// What a result must not depend on.
struct Circumstances {
  Milliseconds present = 0;  // This is a Unix time.
  bool has_other_connections = false;
};

/// Not thread-safe. The functions throw kit::Refusal.
class Database {
 public:
  explicit Database(Server::Use use) : server_(use) {}

  /// Returns an empty database after these scripts.
  [[nodiscard]] Contents create(const std::vector<Script>& scripts, Milliseconds present);

  using WantsFootprint = FunctionRef<bool(const Outcome&)>;
  /// Runs the whole journal. The members that follow from it are as before its last entry.
  [[nodiscard]] Outcome play(const Contents& contents, Circumstances circumstances,
                             WantsFootprint wants_footprint);

  /// REQUIRES: some contents have had this hash.
  [[nodiscard]] const Schema& schema(std::uint64_t hash) const;

  // ---- a simulation runs its statements by itself

  /// Puts the server into the state after these scripts, with the rows in the same places of their
  /// files each time. REQUIRES: no session has a transaction.
  const Contents& begin_run(const std::vector<Script>& scripts, Milliseconds present);
  /// REQUIRES: no table is locked.
  [[nodiscard]] const Schema& latest_schema();
  [[nodiscard]] Server& server() { return server_; }
  [[nodiscard]] Connection& restorer() { return *restorer_; }

 private:
  // A schema is restored by repeating whatever has first led to it.
  struct KnownSchema {
    Schema schema;
    std::vector<Script> scripts = {};
    std::optional<Contents> contents = {};
    Milliseconds present = 0;
  };

  void run_scripts(const std::vector<Script>& scripts, Milliseconds present);
  void reset();
  [[nodiscard]] bool has_new_ddl();
  KnownSchema& read_schema();
  void restore_schema(std::uint64_t hash);
  void restore(const Contents& contents, Milliseconds present, bool truncates = false);
  void note_rows(const Outcome& outcome, const Contents& before);

  Server server_;
  const std::unique_ptr<Connection> restorer_ = server_.connect(restoring_role);
  ConnectionPool usual_pool_{server_}, other_pool_{server_};
  std::map<std::uint64_t, KnownSchema> schemas_;
  const Schema* schema_ = nullptr;  // The server has this schema, unless it has new DDL.
  Text ddl_count_;
  // The server is known to have these rows, as the SQL that has inserted them, and these sequences.
  std::map<std::string, std::string> inserts_;
  Sequences sequences_;
  int restores_ = 0, rebuilds_ = 0, runs_ = 0;
  // The latest run has begun with these contents. The key is empty once the schema has changed.
  Contents first_;
  std::string first_key_;
};

}  // namespace scrutineer::postgres
