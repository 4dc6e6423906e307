// The paths of the user's files, as reports print them.
#pragma once

#include <filesystem>
#include <string>

namespace scrutineer {

/// Returns a path that an editor opens from the working folder: the way from there if the file lies
/// below it, and otherwise the whole path.
[[nodiscard]] inline std::string path_from_here(const std::filesystem::path& path) {
  std::error_code error;
  // A file that is a link keeps the name by which the user knows it.
  const std::filesystem::path folder = std::filesystem::absolute(path, error).parent_path();
  const std::filesystem::path near =
      (std::filesystem::proximate(folder, error) / path.filename()).lexically_normal();
  return (error || near.empty() || *near.begin() == ".." ? path : near).string();
}

}  // namespace scrutineer
