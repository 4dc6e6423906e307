// A rule of house style over all headers together: a type is defined once. Two types of one name,
// each in a header of its own, compile and link: the linker keeps one of the functions that the
// compiler made for both, and memory is read as what it is not.
#pragma once

#include <map>
#include <sstream>
#include <string>
#include <vector>

#include "source_tree.h"

namespace scrutineer::tidy {

// Returns the types that a header defines outside of other types, with their namespaces.
inline std::vector<Finding> defined_types(const SourceFile& file) {
  std::vector<Finding> found;
  std::vector<std::string> spaces;
  const std::vector<std::string> raw = split_lines(file.text);
  const std::vector<std::string> lines = code_lines(file.text, Literals::blanked);
  for (std::size_t at = 0; at < lines.size(); ++at) {
    if (lines[at].empty() || lines[at][0] == ' ') continue;  // within something else
    std::istringstream words(lines[at]);
    std::string kind, name;
    words >> kind >> name;
    if (kind == "namespace") spaces.push_back(name == "{" ? "" : name);
    if (raw[at].rfind("}  // namespace", 0) == 0 && !spaces.empty()) spaces.pop_back();
    if (name == "class") words >> name;  // of an enum
    const bool is_type = is_one_of(kind, {"struct", "class", "enum", "union"});
    const bool is_special = lines[at].find('<') != std::string::npos;  // of a template
    if (!is_type || is_special || lines[at].back() == ';') continue;
    std::string full;
    for (const std::string& space : spaces) full += space + "::";
    found.push_back({file.path, at + 1, full + name});
  }
  return found;
}

// Finds two headers that define a type of the same name.
inline Findings check_defined_once(const std::vector<SourceFile>& files) {
  Findings found;
  std::map<std::string, std::string> known;
  for (const SourceFile& file : files) {
    if (!is_cpp(file.path) || !ends_with(file.path, ".h")) continue;
    for (const Finding& type : defined_types(file)) {
      const auto [place, is_new] = known.emplace(type.what, file.path);
      if (is_new) continue;
      found.push_back({file.path, type.line, type.what + " is also defined in " + place->second});
    }
  }
  return found;
}

}  // namespace scrutineer::tidy
