// Names the code that has tried to connect.
//
// Two sources help. The top of the native stack shows the shared library that has called the C
// library. And the runtimes of Go, Python and Java each print their stacks at SIGQUIT, which show
// the package and the user's line.
#pragma once

#include <string>

struct seccomp_notif;

namespace scrutineer::node {

/// Returns a text such as "psycopg2 (through libpq.so.5), called at app.py:22,". Kills the caller.
[[nodiscard]] std::string end_and_name_culprit(int held_calls, const seccomp_notif& call);

}  // namespace scrutineer::node
