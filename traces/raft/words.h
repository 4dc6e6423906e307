// Raft's servers, settings and rules in words.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "model/raft/settings.h"
#include "model/raft/state.h"
#include "model/settings.h"

namespace scrutineer::raft {

// -------------------------------------------------------------------------------------------------
// A server of Raft in a few signs: "candidate t1 >n1 {n1 n2} [1:n1*]".

/// `is_brief`: "C t1 >n1 {n1n2} [1:n1*]".
[[nodiscard]] std::string server_text(const Server& server, const Settings& settings,
                                      bool is_brief);
/// How to read it.
[[nodiscard]] std::string key_text(const Settings& settings, bool is_brief);

/// "n1 n2"
[[nodiscard]] std::string server_names(const ServerSet& set, std::string_view between);
/// The same of gathered votes, or "2 votes" where they are a counter; empty for none.
[[nodiscard]] std::string votes_text(const Server& server, const Settings& settings,
                                     std::string_view between);

// -------------------------------------------------------------------------------------------------
// A configuration of the election model in one line.

/// "servers 3, max_term 2, max_crashes 0, max_cuts 0; network duplicating; ...; guards off: ..."
/// A `max_lag` takes the place of max_term.
[[nodiscard]] std::string bounds_text(const Settings& settings, std::optional<int> max_lag = {});

// -------------------------------------------------------------------------------------------------
// The rules of Raft that the guards stand for, in words.

/// "a candidate forgets the votes of its earlier candidacies (Raft section 5.2)": goes on from "in
/// Raft".
[[nodiscard]] std::string rule_text(const scrutineer::Setting& guard);

}  // namespace scrutineer::raft
