// One fact changed in one line of a real log.
#pragma once

#include <optional>
#include <random>
#include <utility>

#include "tests/audit/log_runs.h"

namespace scrutineer::test {

/// Names of files and numbers of lines.
using LinePlaces = std::vector<std::pair<std::string, std::size_t>>;

inline LinePlaces places_of_facts(const audit::Audit& audit) {
  LinePlaces places;
  for (const audit::Fact* fact : audit.order) {
    places.emplace_back(audit.logs.files[fact->place.file].path, fact->place.line);
  }
  return places;
}

// The number behind the last " term " or "term=" or "term\":" of a line, made another one.
inline bool change_term(std::string& line, int by) {
  std::size_t at = line.rfind("term");
  while (at != std::string::npos) {
    const std::size_t from = line.find_first_not_of(" =:\"", at + 4);
    if (from != std::string::npos && line[from] >= '0' && line[from] <= '9') {
      const std::size_t end = line.find_first_not_of("0123456789", from);
      const int term = std::stoi(line.substr(from, end - from)) + by;
      if (term < 0) return false;
      line.replace(from, end == std::string::npos ? end : end - from, std::to_string(term));
      return true;
    }
    at = at == 0 ? std::string::npos : line.rfind("term", at - 1);
  }
  return false;
}

// One name of a node made that of another one.
inline bool change_name(std::string& line, const std::vector<std::string>& names,
                        std::mt19937& random) {
  std::vector<std::pair<std::size_t, std::string>> places;
  for (const std::string& name : names) {
    for (std::size_t at = line.find(name); at != std::string::npos; at = line.find(name, at + 1)) {
      places.emplace_back(at, name);
    }
  }
  if (places.empty()) return false;
  const auto& [at, name] = places[random() % places.size()];
  const std::string& other = names[random() % names.size()];
  line.replace(at, name.size(), other);
  return name != other;
}

struct LogMutation {
  LogTexts logs;
  std::pair<std::string, std::size_t> place;
};

/// Another term, another name, or two facts in the other order; nothing if that changes nothing.
inline std::optional<LogMutation> mutated(const LogRun& run, const LinePlaces& places,
                                          std::mt19937& random) {
  std::vector<std::string> names;
  for (const auto& [node, id] : run.expected["ids"].items()) names.push_back(id);
  LogMutation mutation{run.logs, places[random() % places.size()]};
  const auto& [file, number] = mutation.place;
  std::vector<std::string> lines = log_lines_of(mutation.logs[file]);
  std::string& line = lines[number - 1];
  const std::string before = line;
  bool is_changed = false;
  switch (random() % 3) {
    case 0: is_changed = change_term(line, random() % 2 == 0 ? 1 : -1); break;
    case 1: is_changed = change_name(line, names, random); break;
    default:
      // Only two facts: the order of a fact and another line says nothing.
      if (std::find(places.begin(), places.end(), std::pair(file, number + 1)) == places.end())
        break;
      std::swap(line, lines[number]);
      is_changed = line != before;
  }
  if (!is_changed) return std::nullopt;
  mutation.logs[file] = joined_lines(lines);
  return mutation;
}

}  // namespace scrutineer::test
