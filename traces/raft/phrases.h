// What Raft says of its own traces.
#pragma once

#include "traces/kit/phrases.h"

namespace scrutineer::raft {

[[nodiscard]] const served::Phrases& phrases();

}  // namespace scrutineer::raft
