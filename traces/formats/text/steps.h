// The steps of code that names its lines, in at most two lines each. The table (`table.h`) says
// more, but it would push the reason and the source off the screen.
//
//    3  n1  gets Answer t1 granted from n2 (step 2): Leader t1
//           election/node.go:142: n.role = Leader
#pragma once

#include <string>

#include "traces/formats/format_list.h"

namespace scrutineer {

/// Each line ends with a newline. Only a path makes one wider than `options.columns`.
[[nodiscard]] std::string step_list(const Story& story, const RenderOptions& options);

/// Returns step `k` in plain words, without its actor: "gets Answer t1 from n2 (step 2): Leader
/// t1".
[[nodiscard]] std::string step_text(const Story& story, std::size_t k, std::size_t columns);

/// Cuts each random id, such as a UUID, after its first digits.
[[nodiscard]] std::string with_short_ids(std::string text);

}  // namespace scrutineer
