// A node's statement and the server's reply, as the wire has them in a search.
//
// The answer to hello has "postgres":{"schema":SQL,"migrations":PATH,"view":SQL,"epoch":SECONDS}.
// The default epoch is 1800000000. The name of a call is also the name of its connection.
//
// {"type":"Query","connection":"c1","sql":"..."} runs the SQL, which may have several commands
// unless the body has `args`. `types` has the OIDs of the arguments, `options` the connection's
// settings, and `session` is copied from the last reply. The same with the type `Prepare` asks for
// the `columns`, and for the OIDs of the `parameters`. `Close` ends the connection, and `Cancel`
// its wait for a lock; these two get no reply. A reply has these members:
//
//   type                 Done, Error, Lost if the connection has ended, or Refused. The node copies
//                        a refusal's `unsupported`, `search_only` and `asks` into its answer
//   columns, rows, tag   the last command's result. A column is a name and an OID
//   earlier              the results before it
//   error                `code`, `message` and the server's other fields. The node adds
//                        "failed_sql":{SQL:"file:line"} to its answer, for the report
//   session              `transaction`, `failed`, or `idle` if the connection has locks or
//                        settings. Without it, any connection may reuse the call's name
#pragma once

#include <compare>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/function_ref.h"
#include "programs/stores/postgres/values.h"

namespace scrutineer::postgres {

struct Statement {
  std::string sql = {};
  std::optional<Row> arguments = {};  // Without them, the text may have several statements.
  std::vector<Oid> types = {};
  bool is_prepare = false;  // The client asks only for the types of the parameters and columns.
  std::map<std::string, std::string> options = {};  // The client has connected with these.

  bool operator==(const Statement&) const = default;

  /// Throws nlohmann's exceptions.
  [[nodiscard]] static Statement of(const nlohmann::json& body);
  [[nodiscard]] bool mentions(std::string_view lower_case) const;
  /// Returns the SQL on one line, with the arguments.
  [[nodiscard]] std::string shown() const;
};
void to_json(nlohmann::json& json, const Statement& statement);

/// Returns the SQL on one line of at most about `size` bytes, without comments.
[[nodiscard]] std::string one_line(const std::string& sql, std::size_t size);

using Error = std::map<std::string, std::string>;

inline constexpr std::string_view no_notifications =
    "in a search PostgreSQL never sends a notification; for a proof, let the adapter replace the "
    "function that listens, so that the code polls";

struct Reply {
  struct Part {
    std::optional<std::vector<std::pair<std::string, Oid>>> columns;
    std::vector<Row> rows;
    std::string tag;
    bool operator==(const Part&) const = default;
  };
  std::vector<Part> parts = {};  // Each statement before the error has one.
  std::vector<Oid> parameters = {};
  Error error = {};

  bool operator==(const Reply&) const = default;

  /// Sorts the rows unless the statement has given them an order.
  [[nodiscard]] static Reply of(const std::vector<Result>& results, bool has_order,
                                Milliseconds present);
  [[nodiscard]] bool has_tag(FunctionRef<bool(std::string_view)> fits) const;
  /// Says why we cannot play what the statement has done, or returns "".
  [[nodiscard]] std::string obstacle(const Statement& statement, bool is_simulated = false) const;
  /// Returns a text such as "UPDATE 1", "(7)" or "error 42883: ...".
  [[nodiscard]] std::string shown() const;
};
void to_json(nlohmann::json& json, const Reply& reply);

}  // namespace scrutineer::postgres
