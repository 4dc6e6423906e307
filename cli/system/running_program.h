// The running program: the memory that it uses and may use, and the build that it comes from.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "checks/subject/subject.h"

namespace scrutineer::cli {

// -------------------------------------------------------------------------------------------------
// What this process uses, and what it may use.

/// The greatest resident size of this process so far, in bytes; 0 if the system does not tell.
[[nodiscard]] std::uint64_t peak_memory_bytes();

/// Nine tenths of the memory that this process may use (the machine's or the control group's), and
/// under a limit on its address space less than what that leaves beside `threads` threads (0: the
/// default); empty if unknown. A search that would go beyond it ends as incomplete, where it
/// would otherwise be killed without a word. Under a limit on the address space it also keeps the C
/// library from reserving 64 MiB of it for each thread. Call it before threads are started.
/// `processes`: how many share the machine and the control group.
[[nodiscard]] std::optional<std::uint64_t> default_memory_limit(unsigned threads,
                                                                unsigned processes = 1);

/// Where levels go without --spill: $TMPDIR, or /tmp, or /var/tmp if /tmp is itself in memory.
[[nodiscard]] std::string default_level_folder();

// -------------------------------------------------------------------------------------------------
// Which program this is: only the same one may take up its cached results.
//
// The version is the same for every build of a day's work. What tells builds apart is the build ID,
// a hash of the program's content that the linker puts into it (`--build-id`): equal sources and
// flags give an equal one, and stripping leaves it. It is read from the program's own memory.
// Rejected: hashing the file of the program, which it may not be allowed to read, or not find.

/// "scrutineer 0.1.0 4a8d1f...". Empty for a program that was linked without a build ID: it cannot
/// know what is its own. Any thread.
[[nodiscard]] std::string program_identity();

/// The same with the edition of a protocol that a file describes.
[[nodiscard]] std::string identity_with(const Subject& protocol);

}  // namespace scrutineer::cli
