#include "programs/adapter/guesses.h"

#include <algorithm>
#include <filesystem>
#include <fstream>

#include <fmt/format.h>

namespace scrutineer::node {

Guesses guesses_of(const Command& command) {
  if (!command.code.is_ordinary()) return {};
  const std::filesystem::path path = command.code.adapter();
  const std::string opening =
      fmt::format("{} guess (", find_language(command.code.language)->comment);
  const std::string_view closing = "): ";
  std::ifstream file(path);
  Guesses all;
  int number = 0;
  for (std::string line; std::getline(file, line);) {
    ++number;
    line.erase(line.find_last_not_of(" \t\r") + 1);
    const std::size_t begin = line.find(opening), end = line.find(closing, begin);
    if (end == line.npos) continue;
    all.push_back({line.substr(0, end).substr(begin + opening.size()),
                   fmt::format("{}:{}", path.filename().string(), number),
                   line.substr(end + closing.size())});
  }
  return all;
}

Guesses guesses_about(const Guesses& all, const Topics& topics) {
  Guesses kept;
  for (const std::string_view topic : topics) {
    std::ranges::copy_if(all, std::back_inserter(kept),
                         [&](const Guess& one) { return one.topic == topic; });
  }
  return kept;
}

}  // namespace scrutineer::node
