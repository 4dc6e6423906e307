// Which program this is: only the same one may take up its cached results.
//
// The version is the same for every build of a day's work. What tells builds apart is the build ID,
// a hash of the program's content that the linker puts into it (`--build-id`): equal sources and
// flags give an equal one, and stripping leaves it. It is read from the program's own memory.
// Rejected: hashing the file of the program, which it may not be allowed to read, or not find.
#pragma once

#include <string>

#include "checks/subject/subject.h"

namespace scrutineer::cli {

/// "scrutineer 0.1.0 4a8d1f...". Empty for a program that was linked without a build ID: it cannot
/// know what is its own. Any thread.
[[nodiscard]] std::string program_identity();

/// The same with the edition of a protocol that a file describes.
[[nodiscard]] std::string identity_with(const Subject& protocol);

}  // namespace scrutineer::cli
