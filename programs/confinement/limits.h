// The limits that the kernel puts on checked code.
//
// Landlock forbids writes outside our folders. A filter of seccomp holds each call that names an
// address, until somebody answers it. Both limits belong to one thread, need no privilege, and pass
// to every process that the thread starts.
//
// Rejected: a network namespace, which leaves Unix sockets open, and which containers and Ubuntu
// deny to ordinary users.
#pragma once

#include <span>
#include <string>

namespace scrutineer::node {

struct KernelLimits {
  int held_calls = -1;  // This descriptor reports the calls that the filter holds.
  std::string lack;     // It says what the kernel has refused, and is empty if all limits apply.
};

/// Limits the calling thread for good. It may then write only in or below these paths.
[[nodiscard]] KernelLimits limit_this_thread(std::span<const std::string> writable);

}  // namespace scrutineer::node
