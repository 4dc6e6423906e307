// Tells from the first bytes on a connection which store its client expects. `init` needs that for
// a client that it does not know.
#pragma once

#include <string_view>

namespace scrutineer::stores {

/// Returns a row of `store_list.cpp`, or "" if no store speaks this protocol.
[[nodiscard]] std::string_view store_addressed_by(std::string_view first_bytes);

}  // namespace scrutineer::stores
