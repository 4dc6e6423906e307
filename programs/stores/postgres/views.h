// What traces and properties see of the database.
#pragma once

#include <string>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "programs/stores/postgres/contents.h"

namespace scrutineer::postgres {

/// Returns "n1" for "n1 c2".
[[nodiscard]] std::string node_of(const std::string& connection);
/// Returns a text such as "n1's connection c2".
[[nodiscard]] std::string connection_text(const std::string& connection);

/// Returns a line for each committed row and each advisory lock that has changed.
[[nodiscard]] std::vector<std::string> changes_between(const Contents& before,
                                                       const Contents& after);

/// Returns the view of an adapter without a query: the advisory locks, and the rows of each table
/// that differ from the first ones.
[[nodiscard]] nlohmann::json usual_view(const Contents& contents, const Contents& first);
/// Returns the member `view` of an answer for the reply to the adapter's query, or `unsupported`.
[[nodiscard]] nlohmann::json view_member(const std::string& sql, const Reply& reply);

}  // namespace scrutineer::postgres
