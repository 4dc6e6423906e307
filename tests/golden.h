// Compares a text with its file in tests/golden.
//
// SCRUTINEER_UPDATE_GOLDEN=1 in the environment rewrites the files. A test then fails once, so that
// no run passes on texts that nobody has read; look at what `git diff` says of them.
#pragma once

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <string>

#include <doctest/doctest.h>

#include "tests/paths.h"
#include "tests/run_program.h"

namespace scrutineer::test {

inline const std::filesystem::path golden_folder =
    std::filesystem::path(test_paths::source()) / "tests" / "golden";

/// A failure shows only the first line that differs: a whole trace in a message helps nobody.
inline void expect_golden(const std::filesystem::path& name, const std::string& text) {
  const std::filesystem::path file = golden_folder / name;
  const std::string expected = std::filesystem::exists(file) ? read_file(file.string()) : "";
  const bool is_same = expected == text && !text.empty();
  if (!is_same && std::getenv("SCRUTINEER_UPDATE_GOLDEN") != nullptr) {
    std::filesystem::create_directories(file.parent_path());
    std::ofstream(file, std::ios::binary) << text;
  }
  const auto same =
      static_cast<std::size_t>(std::ranges::mismatch(text, expected).in1 - text.begin());
  const std::size_t begin = same == 0 ? 0 : text.rfind('\n', same - 1) + 1;
  const auto line_of = [&](const std::string& all) {
    return all.substr(begin, std::min<std::size_t>(all.find('\n', begin) - begin, 300));
  };
  CHECK_MESSAGE(is_same, file.string() << "\n- " << line_of(expected) << "\n+ " << line_of(text));
}

}  // namespace scrutineer::test
