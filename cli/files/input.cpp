#include "cli/files/input.h"

#include <array>
#include <istream>
#include <system_error>
#include <vector>

#include <fmt/format.h>

#include "cli/system/errors.h"
#include "explorer/base/durable_file.h"
#include "traces/text/decoding.h"

namespace scrutineer::cli {
namespace {

std::string decoded_input(std::string_view bytes, const std::string& name,
                          std::string_view accepted) {
  if (bytes.starts_with("\x1f\x8b") || bytes.starts_with("\x28\xb5\x2f\xfd")) {
    throw ConfigurationError(fmt::format("{}: is compressed; accepted: {}", name, accepted));
  }
  TextDecoder decoder([&](char* to, std::size_t size) {
    const std::size_t count = bytes.copy(to, size);
    bytes.remove_prefix(count);
    return count;
  });
  std::string text;
  std::array<char, 4096> block{};
  while (const std::size_t count = decoder.read(block.data(), block.size())) {
    text.append(block.data(), count);
  }
  if (decoder.damage().empty()) return text;
  throw ConfigurationError(fmt::format("{}: {}; accepted: {}", name, decoder.damage(), accepted));
}

}  // namespace

std::optional<std::string> read_input_if_there(const std::string& path, std::string_view accepted,
                                               std::uint64_t bytes_max) {
  try {
    const std::optional<std::string> bytes = read_if_there(path, bytes_max);
    return bytes ? decoded_input(*bytes, path, accepted) : bytes;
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
  return decoded_input(text, name, accepted);
}

}  // namespace scrutineer::cli
