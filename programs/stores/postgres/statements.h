// A node's statement and the server's reply, as `docs/wire.md` has them.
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
