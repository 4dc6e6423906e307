// Reads the address in a system call that the kernel holds, and says where it leads.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

struct seccomp_notif;

namespace scrutineer::node {

struct Destination {
  enum class Kind : std::uint8_t {
    own,      // The call stays among the program's processes.
    probe,    // Code expects that the call may fail, and then does without it.
    server,   // The code wants to talk to somebody.
    unknown,  // We may not read the caller's memory.
  };
  Kind kind = Kind::unknown;
  std::string purpose = {};  // A server has one, such as "connect to 127.0.0.1:5432".
};

[[nodiscard]] Destination destination_of(const seccomp_notif& call);

/// Copies up to `size` bytes from the caller's memory, and returns whether it got any.
bool read_memory(const seccomp_notif& call, std::uint64_t address, void* copy, std::size_t size);

}  // namespace scrutineer::node
