// Plays the commands of Redis 8.4 that compare a key's value, on an older server.
//
// Locks renew and release with them, and Debian's Redis lacks them. Rejected: letting them fail as
// a probe, since code without a fallback would then be judged without its renewal or its release.
#pragma once

#include "programs/stores/redis/server.h"

namespace scrutineer::redis {

/// Returns a script for `SET ... IFEQ`, `SET ... IFNE` or `DELEX` if the server needs one. Returns
/// any other command as it is.
[[nodiscard]] Words with_comparison_as_script(Words command, const Installed& installed);

}  // namespace scrutineer::redis
