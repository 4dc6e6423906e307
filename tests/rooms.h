// The rooms of the product, and the rule that includes go only down their order.
#pragma once

#include <algorithm>
#include <array>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "source_tree.h"

namespace scrutineer::tidy {

// A room is a top-level folder's own files, or one of its folders with all that lies below. A file
// may include its own room and the rooms before it.
inline constexpr auto rooms = std::to_array<std::string_view>({
    // clang-format off
    "model", "model/kit", "model/packed", "model/reduction", "model/raft", "model/bully",
        "model/lua",
    "properties", "properties/raft", "properties/bully", "properties/lua",
    "explorer/base", "explorer/ranks", "explorer", "explorer/store", "explorer/checkpoint",
        "explorer/graph", "explorer/paths", "explorer/search", "explorer/walks", "explorer/hunt",
    "traces", "traces/text", "traces/json", "traces/story", "traces/explain", "traces/proofs",
        "traces/formats", "traces/replay", "traces/kit", "traces/raft",
    "checks/subject", "checks/safety", "checks/cover", "checks/liveness", "checks/recovery",
        "checks/vacuity", "checks/report", "checks", "checks/suite", "checks/forecast",
        "checks/sweep", "checks/protocols",
    "programs/confinement", "programs/wire", "programs/stores", "programs/clients",
        "programs/cache", "programs/spot_checks", "programs/rules", "programs/properties", "programs",
        "programs/traces", "programs/simulation", "programs/adapter", "programs/recovery",
        "programs/directed", "programs/sweep", "programs/subject",
    "audit", "audit/reading", "audit/cluster", "audit/model", "audit/verdict", "audit/reports",
    "cli/system", "cli/files", "cli/terminal", "cli/options", "cli/launch", "cli/suite",
        "cli/commands", "cli",
    // clang-format on
});

// Returns "checks/suite" for "checks/suite/reports/html.cpp", and "checks" for "checks/check.h".
inline std::string room_of(const std::string& path) {
  const std::size_t second = path.find('/', path.find('/') + 1);
  return second == std::string::npos ? folder_of(path) : path.substr(0, second);
}

// Returns why the file may not include the target, or "" if it may.
inline std::string include_fault(const std::string& path, const std::string& target) {
  const std::string from = folder_of(path);
  const std::string to = folder_of(target);
  const std::string barred = from + "/ may not include from " + to + "/";
  if (from == "examples") return is_ours(target) && to != from ? barred : "";
  if (!is_layer(from) || !is_ours(target)) return "";
  if (!is_layer(to)) return barred;
  const auto own = std::ranges::find(rooms, room_of(path));
  const auto other = std::ranges::find(rooms, room_of(target));
  if (own == rooms.end()) return room_of(path) + "/ is not in the list of tests/rooms.h";
  if (other > own) return room_of(path) + "/ may not include from " + room_of(target) + "/";
  if (from != "explorer") return "";
  if (to == "model" && room_of(target) != "model") {
    return "explorer/ knows no protocol, it may include only model/*.h of model/";
  }
  const bool property = to == "properties" && target != "properties/property.h";
  return property ? "explorer/ may include only properties/property.h of properties/" : "";
}

// Finds includes against the order of the rooms.
inline Findings check_includes(const SourceFile& file) {
  Findings found;
  if (!is_cpp(file.path)) return found;
  static const RE2 include(R"(^\s*#\s*include\s*["<]([^">]+))");
  const std::vector<std::string> lines = split_lines(file.text);
  for (std::size_t at = 0; at < lines.size(); ++at) {
    std::string written;
    if (!RE2::PartialMatch(lines[at], include, &written)) continue;
    std::filesystem::path target = written;
    const bool climbs = *target.lexically_normal().begin() == "..";
    if (climbs) target = std::filesystem::path(file.path).parent_path() / target;
    const std::string name = target.lexically_normal().generic_string();
    const std::string fault = include_fault(file.path, name);
    if (!fault.empty()) found.push_back({file.path, at + 1, name + ": " + fault});
  }
  return found;
}

// Finds downcasts of a subject or a protocol. General code asks for an ability instead.
inline Findings check_casts(const SourceFile& file) {
  Findings found;
  if (!is_cpp(file.path)) return found;
  static const RE2 cast(R"(_cast<(const )?[\w:]*(Subject|Protocol|Rules)\b)");
  const std::vector<std::string> lines = split_lines(file.text);
  for (std::size_t at = 0; at < lines.size(); ++at) {
    if (RE2::PartialMatch(lines[at], cast)) {
      found.push_back({file.path, at + 1, "a cast to a kind; ask for an ability"});
    }
  }
  return found;
}

}  // namespace scrutineer::tidy
