// The notes of an answer that have a place or a reason, and their form in a trace file.
#pragma once

#include <string>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "programs/wire/wire.h"
#include "traces/site.h"

namespace scrutineer::node {

/// What a site may change beside the members of the view.
inline constexpr const char* changes_state = "(state)";
inline constexpr const char* changes_disk = "(disk)";
inline constexpr const char* changes_network = "(network)";

/// Returns the sites of a step, and reads their source from the files. If the node crashes inside
/// the step, the place of that crash point counts, if it has one. `folder`: where the program
/// runs.
[[nodiscard]] std::vector<Site> sites_in(const Answer& answer, std::size_t crash_point,
                                         const std::string& folder);

/// Returns the texts of the notes with `why`, of the step and of that crash point.
[[nodiscard]] std::vector<std::string> reasons_in(const Answer& answer, std::size_t crash_point);

/// Many sites share their lines, so these go into the object `sources`, by file and number.
[[nodiscard]] nlohmann::json sites_json(const std::vector<Site>& sites, nlohmann::json& sources);
/// The inverse. It reads no file. Throws nlohmann's exceptions.
[[nodiscard]] std::vector<Site> recorded_sites(const nlohmann::json& sites,
                                               const nlohmann::json& sources);

}  // namespace scrutineer::node
