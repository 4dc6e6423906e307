// The languages whose ordinary code runs on a runtime that Scrutineer supplies.
#pragma once

#include <array>
#include <filesystem>
#include <string>
#include <string_view>

namespace scrutineer::node {

struct Language {
  std::string_view name;  // It is also the option without its dashes, and the key of a file.
  std::string_view adapter_file;  // The adapter has this name if the user names a folder.
  std::string_view comment;       // This begins a comment.
  std::string_view fill_in;       // A draft calls this where it could not guess.
  std::string_view replace;       // An adapter replaces a function with this.
  std::string_view path_rule;     // This says what the key's value must be.
  bool has_debugger = true;
};

inline constexpr std::array<Language, 3> languages = {{
    {"go", "scrutineer.go", "//", "sim.FillIn", "sim.Replace",
     R"(the folder of a package: "election")"},
    {"python", "", "#", "sim.fill_in", "sim.replace",
     R"(the file of an adapter: "scrutineer_adapter.py")"},
    {"java", "ScrutineerAdapter.java", "//", "Sim.fillIn", "Sim.replace",
     R"(the folder of a project, or the file of an adapter: ".")", false},
}};

/// Returns null if no language has this name.
[[nodiscard]] constexpr const Language* find_language(std::string_view name) {
  for (const Language& one : languages) {
    if (one.name == name) return &one;
  }
  return nullptr;
}

/// Ordinary code, as the user names it. Both members are empty for any other node program.
struct Code {
  std::string language = {};
  std::string path = {};

  auto operator<=>(const Code&) const = default;

  [[nodiscard]] bool is_ordinary() const { return !language.empty(); }
  /// REQUIRES: is_ordinary().
  [[nodiscard]] std::filesystem::path adapter() const {
    const std::string_view file = find_language(language)->adapter_file;
    std::error_code absent;
    const bool is_folder = !file.empty() && std::filesystem::is_directory(path, absent);
    return is_folder ? std::filesystem::path(path) / file : std::filesystem::path(path);
  }
};

}  // namespace scrutineer::node
