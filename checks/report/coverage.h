// Which of the user's code a check never ran: for people, for programs, and for coverage tools.
#pragma once

#include <memory>
#include <span>
#include <string>

#include <nlohmann/json_fwd.hpp>

#include "checks/subject/coverage.h"
#include "checks/subject/outcome.h"

namespace scrutineer {

using SharedCoverage = std::shared_ptr<const Coverage>;

/// What has run in any of these searches; null if none of them knows.
[[nodiscard]] SharedCoverage coverage_in(std::span<const CheckOutcome* const> outcomes);

/// The share that ran, and the first few branches that never did. The label takes `indent`
/// columns. Empty for null. If the coverage is that of only some searches, `searches` names them.
[[nodiscard]] std::string coverage_text(const SharedCoverage& coverage, std::size_t indent,
                                        std::size_t shown_max = 5, std::string_view searches = "");
/// `docs/schemas/common.json` has the members.
[[nodiscard]] nlohmann::ordered_json coverage_json(const Coverage& coverage);
/// A profile for `go tool cover` if all the code is Go; else LCOV.
[[nodiscard]] std::string coverage_file(const Coverage& coverage);

}  // namespace scrutineer
