// Reads the catalog of the user's objects, and writes the SQL that saves and restores their rows.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "programs/stores/postgres/contents.h"

namespace scrutineer::postgres {

struct Schema {
  std::uint64_t hash = 0;  // Equal catalogs have the same hash, whatever DDL has made them.
  std::map<std::string, std::string> tables;      // Each table has its stored columns.
  std::map<std::string, std::int64_t> sequences;  // Each sequence has its increment.
  bool has_functions = false;
  bool has_own_sql = false;    // A function, a view or a policy may read what no statement names.
  bool sets_timeouts = false;  // A function may change a timeout of the server.
  std::set<std::string> ordering;  // These functions and views return their rows in an order.

  /// REQUIRES: no transaction has locked a table exclusively.
  [[nodiscard]] static Schema read(Connection& connection);

  /// Says whether the SQL has an ORDER BY, or names something that has one.
  [[nodiscard]] bool orders_rows(const std::string& sql) const;
  /// Returns the rows that this connection sees. `ending` is appended to each SELECT.
  [[nodiscard]] Tables rows(Connection& connection, Milliseconds present,
                            std::string_view ending = "") const;
  [[nodiscard]] Sequences sequence_values(Connection& connection) const;
  /// Returns the SQL that fills an empty table. REQUIRES: there is at least one row.
  [[nodiscard]] std::string insert_sql(const std::string& table, const std::vector<Row>& rows,
                                       Milliseconds present) const;
};

/// Returns the SQL that sets each sequence that exists.
[[nodiscard]] std::string setting_sql(const Sequences& sequences);

}  // namespace scrutineer::postgres
