// The short names of calls and replies in a trace. The notes of the store's step have the rest.
#pragma once

#include <string>

#include <nlohmann/json_fwd.hpp>

#include "programs/stores/postgres/statements.h"

namespace scrutineer::postgres {

/// Returns a text such as "UPDATE lease SET...", "('n1', 7)", "UPDATE 0" or "error 23505".
[[nodiscard]] std::string label_of(const nlohmann::json& body);
[[nodiscard]] std::string label_of(const Statement& statement);
[[nodiscard]] std::string label_of(const Reply& reply);

}  // namespace scrutineer::postgres
