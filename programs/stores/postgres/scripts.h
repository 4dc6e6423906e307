// Turns a file of SQL, as a tool for migrations or pg_dump writes it, into what the server runs.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace scrutineer::postgres {

/// The server gets this text in one call, so it is one transaction.
struct Script {
  std::string name;  // An error names the script like this.
  std::string sql;
  int first_line = 1;
  std::vector<int> statement_lines = {};
};

/// Returns one script, or one for each statement if the text cannot run in a transaction. It leaves
/// out the parts that undo a migration, and those about roles, since one role owns everything here.
/// Throws kit::Refusal.
[[nodiscard]] std::vector<Script> scripts_in(const std::string& name, const std::string& text);

/// Returns the words and signs of SQL in capitals, with one blank after each. A literal becomes one
/// quote, a name loses its quotes, and comments are left out.
[[nodiscard]] std::string code_of(std::string_view sql);

/// Returns the tables that the code of `code_of` inserts into, updates or deletes from.
[[nodiscard]] std::set<std::string> tables_written_by(std::string code);

}  // namespace scrutineer::postgres
