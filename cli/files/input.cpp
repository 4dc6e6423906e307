#include "cli/files/input.h"

#include <istream>
#include <system_error>
#include <vector>

#include <fmt/format.h>

#include "cli/errors.h"
#include "explorer/checkpoint/durable_file.h"

namespace scrutineer::cli {

std::optional<std::string> read_input_if_there(const std::string& path, std::string_view accepted,
                                               std::uint64_t bytes_max) {
  try {
    return read_if_there(path, bytes_max);
  } catch (const UnfitFile& error) {
    throw ConfigurationError(fmt::format("{}: {}; accepted: {}", path, error.what(), accepted));
  } catch (const std::system_error& error) {
    throw ConfigurationError(fmt::format("{}: {}", path, error.code().message()));
  }
}

std::string read_input(const std::string& path, std::string_view accepted,
                       std::uint64_t bytes_max) {
  if (auto text = read_input_if_there(path, accepted, bytes_max)) return *std::move(text);
  const auto missing = std::make_error_code(std::errc::no_such_file_or_directory);
  throw ConfigurationError(fmt::format("{}: {}", path, missing.message()));
}

// Block by block: a pipe has no size.
std::string read_input(std::istream& in, const std::string& name, std::string_view accepted,
                       std::uint64_t bytes_max) {
  std::string text;
  std::vector<char> block(std::size_t{1} << 16U);
  while (in) {
    in.read(block.data(), static_cast<std::streamsize>(block.size()));
    text.append(block.data(), static_cast<std::size_t>(in.gcount()));
    if (text.size() > bytes_max) {
      throw ConfigurationError(
          fmt::format("{}: is larger than {} MiB; accepted: {}", name, bytes_max >> 20U, accepted));
    }
  }
  if (in.bad()) throw ConfigurationError(fmt::format("{}: cannot be read", name));
  return text;
}

}  // namespace scrutineer::cli
