// Lines that are not what a program wrote: binary, cut off, or several in one. What they say is not
// trusted; they count as not understood.
#pragma once

#include <string_view>

#include "audit/reading/format.h"
#include "audit/reading/message.h"

namespace scrutineer::audit {

[[nodiscard]] bool is_binary(std::string_view line);
/// Whether other data may have taken the place of log lines here.
[[nodiscard]] bool is_overwritten(std::string_view line);

/// The line has a JSON object without its end, or without its beginning.
[[nodiscard]] bool is_cut_json(std::string_view line);

/// Why the values that `rule` found in a message cannot be trusted; usually empty. `words` finds
/// the text of any rule. `is_unfinished`: the log ends in this line, without a line end.
[[nodiscard]] std::string_view fault_in(const MessageReader::Message& message, const LineRule& rule,
                                        const Values& values, const re2::RE2& words,
                                        bool is_unfinished);

}  // namespace scrutineer::audit
