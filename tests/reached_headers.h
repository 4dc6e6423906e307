// A rule of house style over all files together: the search and what prints or parses do not
// include each other, not even by way of other headers. Each is slow to compile, and either changes
// without the other. (Both use fmt: the search words its errors.)
#pragma once

#include <map>
#include <regex>
#include <string>
#include <vector>

#include "source_tree.h"

namespace scrutineer::tidy {

using Includes = std::map<std::string, std::vector<std::string>>;  // by the path of a file

// Returns a shortest chain of includes from the file to a barred header, or "" if there is none.
inline std::string chain_to(const Includes& includes, const std::string& path,
                            const std::regex& barred) {
  std::map<std::string, std::string> chains = {{path, ""}};
  std::vector<std::string> frontier = {path};
  for (std::size_t at = 0; at < frontier.size(); ++at) {
    const auto file = includes.find(frontier[at]);
    if (file == includes.end()) continue;  // of a library
    for (const std::string& header : file->second) {
      const auto [chain, is_new] = chains.emplace(header, chains[file->first] + " > " + header);
      if (!is_new) continue;
      if (std::regex_search(header, barred)) return chain->second.substr(3);
      frontier.push_back(header);
    }
  }
  return "";
}

// Finds where the search includes what prints or parses, or the other way round.
inline Findings check_search_apart(const std::vector<SourceFile>& files) {
  const std::string printing = "^(audit|checks/(report|suite)|traces/(formats|json|replay|text))/";
  // `record.h` is for the one source file of the explorer that writes JSON.
  const std::regex searches(
      "^(explorer/(?!checkpoint/record).*[.]h$|"
      "checks/safety/packed_|model/(raft/)?(packed|reduction)/)");
  const std::regex of_printing(printing + "|^(nlohmann|toml|CLI|tao|re2|lua)\\b");
  const std::regex prints(printing + "|^cli/(?!scrutineer)");  // that one compiles a search
  const std::regex of_search("^(explorer/search/search[.]h|model/packed/model[.]h|oneapi/|tbb/)");
  Includes includes;
  for (const SourceFile& file : files) {
    if (!is_cpp(file.path)) continue;
    for (const std::string& line : split_lines(file.text)) {
      if (!line.starts_with("#include ")) continue;
      includes[file.path].push_back(line.substr(10, line.find_first_of("\">", 10) - 10));
    }
  }
  Findings found;
  for (const auto& file : includes) {
    const std::string& path = file.first;
    const bool is_search = std::regex_search(path, searches);
    if (!is_search && !std::regex_search(path, prints)) continue;
    const std::string chain = chain_to(includes, path, is_search ? of_printing : of_search);
    if (!chain.empty()) found.push_back({path, 0, "includes " + chain});
  }
  return found;
}

}  // namespace scrutineer::tidy
