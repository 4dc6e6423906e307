// What a user names to be read, in one way for all: a regular file or standard input, whole, and no
// larger than it can be meant to be. The text comes as UTF-8 with LF, however it was saved.
#pragma once

#include <cstdint>
#include <iosfwd>
#include <optional>
#include <string>
#include <string_view>

namespace scrutineer::cli {

/// The text of the file at `path`. `accepted` is what it should be, "a settings file". Throws
/// ConfigurationError, which begins with the path.
[[nodiscard]] std::string read_input(const std::string& path, std::string_view accepted,
                                     std::uint64_t bytes_max);

/// The same, or nothing if there is no such file.
[[nodiscard]] std::optional<std::string> read_input_if_there(const std::string& path,
                                                             std::string_view accepted,
                                                             std::uint64_t bytes_max);

/// All that comes from a stream which an error calls `name`.
[[nodiscard]] std::string read_input(std::istream& in, const std::string& name,
                                     std::string_view accepted, std::uint64_t bytes_max);

}  // namespace scrutineer::cli
